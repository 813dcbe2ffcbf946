// Turns a group's rebuilt past into the samples that the sampler would have taken, so that the same checks can judge it.
import { findFirstIndex } from '../../../broker-core/kafka/base/find-first-index.ts'
import type { Stall } from '../../contract/views/groups.ts'
import type { PastGroupEvent } from '../../contract/views/past-lag.ts'
import type { SampledPartition } from '../progress/partition-waits.ts'
import type { GroupProgress, OffsetSample } from '../progress/progress.ts'
import { defaultStallThresholdMs, isStall } from '../progress/stall-rule.ts'
import { isInRange } from '../../shared/past-lag.ts'
import { findCommitted } from './commits/group-past.ts'
import type { CheckedPeriod } from './compute-samples.ts'
import type { PartitionPoints } from './end-offsets/check-ends.ts'
import { sortMoments } from './moments.ts'
import { findPastStalls } from './past-stalls.ts'

/** Samples times partitions. A larger group is replayed only at the moments whose end offsets were looked up. */
const replayedOffsetsMax = 200_000
/** Rebuilt points lie on whole seconds. */
const edgeMs = 1_000

const toSecond = (ms: number): number => Math.ceil(ms / 1_000) * 1_000
const isMembershipEvent = ({ kind }: PastGroupEvent): boolean => kind !== 'reset'

/** `isEmpty` is the group's state after its last event. */
export function* listPastSamples(
  { period, moments, partitions }: CheckedPeriod,
  events: readonly PastGroupEvent[],
  { isEmpty, coordinatorId }: { readonly isEmpty: boolean; readonly coordinatorId: number | null },
): Generator<OffsetSample> {
  const steps = partitions.flatMap(it => it.commits.steps)
  const jumpTimes = new Set(steps.filter(it => it.isReset ?? it.isSkip).map(it => toSecond(it.atMs)))
  const rebalanceTimes = new Set(events.filter(isMembershipEvent).map(it => toSecond(it.atMs)))
  const lastRebalanceMs = Math.max(0, ...rebalanceTimes)
  const fewest = sortMoments([...moments, ...jumpTimes, ...rebalanceTimes])
  const all = sortMoments([...fewest, ...steps.map(it => toSecond(it.atMs))])
  for (const atMs of all.length * partitions.length > replayedOffsetsMax ? fewest : all) {
    if (!isInRange(period, atMs)) continue
    const settledState = isEmpty && atMs >= lastRebalanceMs ? 'Empty' : 'Stable'
    const isRebalancing = rebalanceTimes.has(atMs) && settledState === 'Stable'
    yield {
      atMs,
      state: isRebalancing ? 'CompletingRebalance' : settledState,
      coordinatorId,
      partitions: partitions.flatMap(it => samplePartition(it, atMs) ?? []),
      isReset: jumpTimes.has(atMs),
      // However far apart the moments are, no commit between them is missed.
      wasQueued: true,
    }
  }
}

function samplePartition(
  { log: { topic, partition }, commits, points }: PartitionPoints,
  atMs: number,
): SampledPartition | undefined {
  const offset = findCommitted(commits, atMs)
  if (typeof offset !== 'number') return undefined
  const index = findFirstIndex(points, it => it.atMs > atMs)
  const before = points[index - 1]
  const after = before?.atMs === atMs ? before : points[index]
  if (typeof before?.end !== 'number' || typeof after?.end !== 'number') return { topic, partition, offset, lag: null }
  const fraction = (atMs - before.atMs) / Math.max(1, after.atMs - before.atMs)
  const end = Math.floor(before.end + fraction * (after.end - before.end))
  return { topic, partition, offset, lag: Math.max(0, end - offset) }
}

/** A stall that has lasted until the end of the period. */
export interface OpenStall extends Stall {
  /** Set if the commits before `fromMs` are unknown, or the records that were waiting then have been deleted. */
  readonly isStartBound: boolean
  /** `same`: no member has joined or left since. `evicted`: members were stuck, and then left. `changed`: the stall may be an outage. */
  readonly members: 'same' | 'evicted' | 'changed'
}

export function listOpenStalls(
  group: string,
  checked: CheckedPeriod,
  events: readonly PastGroupEvent[],
  replayed: GroupProgress,
): OpenStall[] {
  const { period, partitions } = checked
  // A stall would otherwise be cut at the start of the period.
  const { stalls, possibleStalls } = findPastStalls(group, { ...checked, period: { ...period, fromMs: 0 } })
  const partitionsByKey = new Map(partitions.map(it => [`${it.log.topic} ${it.log.partition}`, it]))
  return [...stalls, ...possibleStalls]
    .filter(stall => stall.untilMs > period.toMs - edgeMs)
    .map(stall => {
      const consumed = partitionsByKey.get(`${stall.topic} ${stall.partition}`)
      const steps = consumed?.commits.steps ?? []
      const isFirstRecordDeleted = stall.offset < (consumed?.log.startOffset ?? 0)
      const index = findFirstIndex(steps, it => it.atMs > stall.fromMs) - 1
      const isAfterUnknown = (steps[index - 1]?.offset ?? 'unknown') === 'unknown'
      const later = events.filter(it => isMembershipEvent(it) && it.atMs > stall.fromMs)
      return {
        ...stall,
        isStartBound: isFirstRecordDeleted || (isAfterUnknown && steps[index]?.atMs === stall.fromMs),
        members: classifyMembers(stall, later, replayed.of(stall)?.waits.map(it => it.untilMs - it.fromMs) ?? []),
      }
    })
}

function classifyMembers(
  { fromMs, untilMs }: Stall,
  events: readonly PastGroupEvent[],
  waitsMs: readonly number[],
): OpenStall['members'] {
  const [first] = events
  if (first === undefined) return 'same'
  const stays = events.filter((it, index) => it.kind === 'left' && events[index - 1]?.kind === 'joined').length
  const hasHung = first.kind === 'left' && isStall(first.atMs - fromMs, waitsMs)
  return hasHung || (stays > 1 && untilMs - fromMs >= defaultStallThresholdMs) ? 'evicted' : 'changed'
}
