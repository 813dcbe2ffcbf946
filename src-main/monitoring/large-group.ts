// Describes a consumer group with thousands of partitions from the background sampler's last sample, because requesting all its
// offsets at each refresh of the page would be too expensive. Only the partitions with the highest lag are listed.
// The sampler polls the cluster, and knows three things about a group: its entry in ListGroups, its members (the *description*), and its
// lag. The lag is kept by the group's *tracker*, whose `now` is the latest sample. `sampler.now.value` is the latest sample of the cluster.
import { oncePer } from '../base/once.ts'
import { createTimeSlicer } from '../base/scheduling/time-slicer.ts'
import { wholePartitionsMax } from '../contract/limits.ts'
import type { GroupDetail } from '../contract/views/groups.ts'
import type { ListedSampledGroup } from '../sampling/cluster-sample.ts'
import type { ConnectionMonitor } from '../sampling/connection-monitor.ts'
import { isAwaitingFirstSample } from '../sampling/groups/first-sample.ts'
import type { GroupLag, GroupLagTracker } from '../sampling/groups/group-lag.ts'
import type { DescribedGroup } from '../sampling/polling/probe.ts'
import { summarizeGroup } from '../admin/groups/group-views.ts'
import { abridgeDetail } from './abridged-group.ts'
import { buildSampledDetail } from '../diagnosis/collectors/sampled-detail.ts'

/** Whether the group has too many partitions to list them all. Those without a committed offset count too. */
const isLarge = ({ lags, uncommitted }: GroupLag): boolean => lags.partitions.length + uncommitted.length > wholePartitionsMax

/**
 * Describes a group from its last sample, if it is too large to be requested at each refresh, or if its size is still unknown. Returns
 * undefined for any other group.
 */
export async function describeLargeGroup(monitor: ConnectionMonitor, group: string): Promise<GroupDetail | undefined> {
  const { sampler } = monitor
  const listedGroup = sampler.listed(group)
  const tracker = sampler.group(group)
  if (listedGroup === undefined || tracker === undefined) return undefined
  const mayBeLarge = isLarge(tracker.now) || isAwaitingFirstSample(monitor, group)
  if (!mayBeLarge) return undefined
  const description = listedGroup.state === 'Empty' ? undefined : sampler.description(group)
  const pendingDetail = getOrBuildDetail(monitor, listedGroup, tracker, description)
  const memberCount = listedGroup.state === 'Empty' ? 0 : (description?.members.length ?? null)
  const summary = summarizeGroup(listedGroup, tracker, memberCount)
  const detail = await pendingDetail
  const staleReason = tracker.now.isStale ? 'the coordinator is not responding' : null
  const problem = sampler.now.value.failure?.message ?? listedGroup.error ?? staleReason
  return {
    ...detail,
    // Like the detail, the summary names only the topics of the listed partitions.
    summary: { ...summary, topics: detail.summary.topics },
    // The sampled detail has 0 where a log start offset was never requested. Report null there instead.
    partitions: detail.partitions.map(it => ({ ...it, startOffset: sampler.topic(it.topic)?.start(it.partition) ?? null })),
    missing: problem === null ? [] : [`current offsets (${problem})`],
  }
}

interface CachedDetail {
  readonly lag: GroupLag
  readonly description: DescribedGroup | undefined
  readonly detail: Promise<GroupDetail>
}

/**
 * Returns the cache for a group's last detail, one per tracker. It pays off because a large group is sampled rarely, while its page is
 * refreshed often.
 */
const getCache = oncePer((_tracker: GroupLagTracker): { last?: CachedDetail } => ({}))

/** Rebuilds the detail only if there are new offsets or members. The sampler then has new objects, so comparing identities is enough. */
function getOrBuildDetail(
  monitor: ConnectionMonitor,
  group: ListedSampledGroup,
  tracker: GroupLagTracker,
  description: DescribedGroup | undefined,
): Promise<GroupDetail> {
  const cache = getCache(tracker)
  if (cache.last?.lag === tracker.now && cache.last.description === description) return cache.last.detail
  const pauseIfDue = createTimeSlicer(monitor.client.env)
  const fullDetail = buildSampledDetail(monitor, group, tracker, description?.members ?? [])
  // Building and abridging are both slow for a large group, so the event loop gets a chance to run between them.
  cache.last = { lag: tracker.now, description, detail: pauseIfDue().then(() => abridgeDetail(fullDetail)) }
  return cache.last.detail
}
