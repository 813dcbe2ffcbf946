import { type ClusterMetadata, noMetadata } from '../../broker-core/client/metadata/cluster-metadata.ts'
import type { Failure } from '../contract/failure.ts'
import { isConsumerProtocol, type Lag, sumLags, unknownLag } from '../contract/lag.ts'
import type { RateSample, SamplingProgress } from '../contract/views/cluster.ts'
import type { GroupTotals } from './groups/group-lag.ts'
import type { SampledGroup } from './polling/probe.ts'
import type { TrackedGroup } from './groups/tracked-groups.ts'

export type ConsumeRates = Required<Pick<RateSample, 'recordsOutPerSecond' | 'recordsReadPerSecond'>>

export interface ListedSampledGroup extends SampledGroup {
  /** Increases with every change of the group, its lag or its members. */
  readonly revision: number
}

/** The state of a cluster after the poll at `asOfMs`. While that is 0, only `cluster` and the names of `groups` may be known. */
export interface ClusterSample extends ConsumeRates {
  readonly asOfMs: number
  /** Why the last poll failed, or null. The other fields, except `lag` and the consume rates, are from the last successful poll. */
  readonly failure: Failure | null
  readonly cluster: ClusterMetadata
  /** The leader of the metadata quorum, or -1 if it is not known. Without a quorum, the controller that the cluster metadata names. */
  readonly controllerId: number
  /** Sorted by name. Later polls update these objects. */
  readonly groups: readonly ListedSampledGroup[]
  /** Why `groups` may be outdated or incomplete, or null. */
  readonly groupsFailure: Failure | null
  /** The total of all groups. */
  readonly lag: Lag
  readonly recordsInPerSecond: number | null
  /** Null if the poll has read the whole cluster. */
  readonly progress: SamplingProgress | null
}

export const noConsumeRates: ConsumeRates = { recordsOutPerSecond: null, recordsReadPerSecond: null }

export const emptySample: ClusterSample = {
  asOfMs: 0,
  failure: null,
  cluster: noMetadata,
  controllerId: -1,
  groups: [],
  groupsFailure: null,
  lag: unknownLag,
  recordsInPerSecond: null,
  ...noConsumeRates,
  progress: null,
}

/** Sums the lag of all groups. A group that is known to have no committed offsets counts only while it has consumers. */
export function sumClusterLag(groups: readonly TrackedGroup[], areAllListed: boolean): Lag {
  // Groups that could not be listed make the total a lower bound.
  const lags = areAllListed ? [] : [unknownLag]
  for (const { state, protocolType, lag } of groups) {
    const { now } = lag
    const isUnknown = now.asOfMs === null || now.isStale
    const hasConsumers = state !== 'Empty' && isConsumerProtocol(protocolType)
    if (now.topics.length > 0 || isUnknown || hasConsumers) lags.push(now.lag)
  }
  return sumLags(lags)
}

/**
 * `recordsOutPerSecond` is the sum of all groups' commit rates. For `recordsReadPerSecond`, each topic counts once, with the mean of its
 * groups, so that it equals the produce rate while all groups keep up. Two groups that each commit 100 records/s in one topic → 200 and 100.
 */
export function sumConsumeRates(
  groups: readonly Pick<GroupTotals, 'committedPerSecond' | 'topics' | 'topicRates'>[],
): ConsumeRates {
  let recordsOutPerSecond: number | null = null
  const byTopic = new Map<string, { sum: number; count: number }>()
  for (const { committedPerSecond, topics, topicRates } of groups) {
    if (committedPerSecond !== null) recordsOutPerSecond = (recordsOutPerSecond ?? 0) + committedPerSecond
    for (const [index, topic] of topics.entries()) {
      const perSecond = topicRates[index] ?? null
      if (perSecond === null) continue
      const total = byTopic.get(topic)
      if (total === undefined) byTopic.set(topic, { sum: perSecond, count: 1 })
      else {
        total.sum += perSecond
        total.count += 1
      }
    }
  }
  let recordsReadPerSecond: number | null = null
  for (const { sum, count } of byTopic.values()) recordsReadPerSecond = (recordsReadPerSecond ?? 0) + sum / count
  return { recordsOutPerSecond, recordsReadPerSecond }
}

/** Says how complete and how old the figures of a large cluster are. */
export function describeProgress(groups: readonly TrackedGroup[], topicsAsOfMs: number): SamplingProgress {
  let unreadGroups = 0
  let oldestMs = Number.POSITIVE_INFINITY
  for (const { lag } of groups) {
    if (lag.now.asOfMs === null) unreadGroups += 1
    else oldestMs = Math.min(oldestMs, lag.now.asOfMs)
  }
  return { groups: groups.length, unreadGroups, lagAsOfMs: Number.isFinite(oldestMs) ? oldestMs : null, topicsAsOfMs }
}
