import { z } from 'zod'
import type {
  ClientSnippet,
  ClusterEvent,
  ClusterFeatures,
  ClusterOverview,
  ClusterStatus,
  RateSample,
  SampleShopView,
} from '../views/cluster.ts'
import { call, onConnection, stream } from './common.ts'

const shopRate = z.object({ ordersPerSecond: z.number().min(0.1).max(5_000) })

export const clusterCalls = {
  'cluster.overview': call<ClusterOverview>()(onConnection),
  'cluster.features': call<ClusterFeatures>()(onConnection),
  'cluster.snippets': call<readonly ClientSnippet[]>()(onConnection),
  'cluster.status': stream<ClusterStatus>()(onConnection),
  /** First one item with the samples of the last 15 minutes, then each new one. */
  'cluster.rates': stream<readonly RateSample[]>()(onConnection),

  /** First one item with the last events (at most 1,000), then each new one. */
  'cluster.events': stream<readonly ClusterEvent[]>()(onConnection),

  'sampleShop.watch': stream<SampleShopView>()(onConnection),
  'sampleShop.start': call<null>()(onConnection.extend({ ordersPerSecond: shopRate.shape.ordersPerSecond.default(20) })),
  'sampleShop.rate': call<null>()(onConnection.extend(shopRate.shape)),
  /** Makes the shop's consumers leave their groups, so that offsets can be reset, or join them again. Its producers continue. */
  'sampleShop.read': call<null>()(onConnection.extend({ isReading: z.boolean() })),
  /** Stops the shop and deletes its topics and groups. */
  'sampleShop.stop': call<null>()(onConnection),
} as const
