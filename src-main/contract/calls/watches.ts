import { z } from 'zod'
import type { WatchNotification, WatchState } from '../views/watches.ts'
import { call, noInput, onConnection, onGroup, stream } from './common.ts'
import { filter, scanRecords } from './search.ts'

const { group } = onGroup.shape

const condition = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('problem') }),
  z.object({ kind: z.literal('caught-up'), group }),
  z.object({ kind: z.literal('lag'), group, limit: z.number().int().min(0) }),
  scanRecords
    .pick({ topic: true, partitions: true, isolation: true, keyDecoder: true, valueDecoder: true })
    .extend({ kind: z.literal('match'), filter: filter.nullable().default(null) }),
])

export type WatchCondition = z.output<typeof condition>

/** The UI derives it from what is watched, so that all windows share one watch. */
const watchId = z.string().min(1).max(1_000_000)
const notificationId = z.number().int()

export const watchCalls = {
  /** Does nothing if a watch with this id is running. */
  'watches.start': call<null>()(onConnection.extend({ id: watchId, condition }), { writes: false }),
  'watches.stop': call<null>()(z.object({ id: watchId }), { writes: false }),
  'watches.state': stream<WatchState>()(noInput, { writes: false }),
  /** Takes over what is pending for a notification. Only the first caller gets it, and the others get null. */
  'watches.claim': call<WatchNotification['pending']>()(z.object({ id: notificationId }), { writes: false }),
  'watches.dismiss': call<null>()(z.object({ ids: z.array(notificationId).max(100) }), { writes: false }),
} as const
