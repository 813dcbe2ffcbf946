// `ClusterSample` is what the sampler publishes after each poll of a cluster: its metadata, its groups, and totals such as the lag of
// all groups. The functions below compute those totals.
import { type ClusterMetadata, noMetadata } from '../../broker-core/client/metadata/cluster-metadata.ts'
import type { Failure } from '../contract/failure.ts'
import { isConsumerProtocol, type Lag, sumLags, unknownLag } from '../contract/lag.ts'
import type { SamplingProgress } from '../contract/views/cluster.ts'
import type { GroupLagTracker, GroupTotals } from './groups/group-lag.ts'
import type { SampledGroup } from './polling/probe.ts'
import type { TrackedGroup } from './groups/tracked-groups.ts'

export interface ListedSampledGroup extends SampledGroup {
  /** Increases with every change of the group, its lag or its members. */
  readonly revision: number
  readonly lag: GroupLagTracker
  /** When its offsets last advanced while it had no members, oldest first. */
  readonly standaloneCommitsMs?: readonly number[] | undefined
}

export interface ClusterSample {
  /** The time of the last successful poll. It is 0 before the first, when at most `cluster` and the names of `groups` are known. */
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
  /** True if `groups` lacks the stopped groups, except those that were seen running or opened by name. */
  readonly hidesStoppedGroups?: boolean
  /** The total of all groups. */
  readonly lag: Lag
  readonly recordsInPerSecond: number | null
  readonly recordsReadPerSecond: number | null
  /** How complete and how old the figures are, in a cluster that is too large to be read in one poll. Otherwise null. */
  readonly progress: SamplingProgress | null
}

export const emptySample: ClusterSample = {
  asOfMs: 0,
  failure: null,
  cluster: noMetadata,
  controllerId: -1,
  groups: [],
  groupsFailure: null,
  lag: unknownLag,
  recordsInPerSecond: null,
  recordsReadPerSecond: null,
  progress: null,
}

/** `areAllListed` is false if the cluster may have more groups than these. */
export function sumClusterLag(groups: readonly TrackedGroup[], areAllListed: boolean): Lag {
  // An unknown lag for the groups that could not be listed makes the total a lower bound.
  const lags: Lag[] = areAllListed ? [] : [unknownLag]
  for (const group of groups) if (countsTowardsClusterLag(group)) lags.push(group.lag.now.lag)
  return sumLags(lags)
}

/** Every group counts, except one that is known to have neither committed offsets nor consumers. */
function countsTowardsClusterLag(group: TrackedGroup): boolean {
  const { topics, asOfMs, isStale } = group.lag.now
  const hasCommittedOffsets = topics.length > 0
  const areOffsetsUnknown = asOfMs === null || isStale
  const hasConsumers = group.state !== 'Empty' && isConsumerProtocol(group.protocolType)
  return hasCommittedOffsets || areOffsetsUnknown || hasConsumers
}

type GroupRates = Pick<GroupTotals, 'topics' | 'topicRates'>

/** Each topic counts once, with the mean commit rate of its groups, so that the sum equals the produce rate while all groups keep up. */
export const sumReadRate = (groups: readonly GroupRates[]): number | null => sumKnownRates(listMeanRatePerTopic(groups))

/** Returns null if none of the rates is known. */
function sumKnownRates(rates: readonly (number | null)[]): number | null {
  const knownRates = rates.filter(rate => rate !== null)
  return knownRates.length === 0 ? null : knownRates.reduce((sum, rate) => sum + rate, 0)
}

/** Returns, for each topic, the mean commit rate of the groups whose rate in it is known. */
function listMeanRatePerTopic(groups: readonly GroupRates[]): number[] {
  const totalsByTopic = new Map<string, { sum: number; groupCount: number }>()
  for (const { topics, topicRates } of groups)
    for (let index = 0; index < topics.length; index++) {
      const topic = topics[index] as string
      const perSecond = topicRates[index] ?? null
      if (perSecond === null) continue
      const total = totalsByTopic.get(topic) ?? { sum: 0, groupCount: 0 }
      if (total.groupCount === 0) totalsByTopic.set(topic, total)
      total.sum += perSecond
      total.groupCount += 1
    }
  return [...totalsByTopic.values()].map(({ sum, groupCount }) => sum / groupCount)
}

/** Says how complete and how old the figures of a large cluster are. */
export function describeProgress(groups: readonly TrackedGroup[], topicsAsOfMs: number): SamplingProgress {
  let unreadGroups = 0
  let oldestMs = Number.POSITIVE_INFINITY
  for (const group of groups) {
    const { asOfMs } = group.lag.now
    if (asOfMs === null) unreadGroups += 1
    else oldestMs = Math.min(oldestMs, asOfMs)
  }
  return { groups: groups.length, unreadGroups, lagAsOfMs: Number.isFinite(oldestMs) ? oldestMs : null, topicsAsOfMs }
}
