// In a large cluster, the groups and topics ("items") take turns being sampled in the background. This file decides whose turn it is.
// Each item is scored by the time since its last sample, multiplied by a weight, and the highest scores come first.
// Example: a group on screen (weight 4) that was sampled 20 s ago comes before an ordinary one (weight 1) that has waited for 40 s.
import type { Clock } from '../../../broker-core/kafka/env/clock.ts'
import { takeHighest } from '../../base/take-highest.ts'
import type { ClusterOffsets } from '../cluster-offsets.ts'
import { fallingBehindLagMs } from '../groups/group-lag.ts'
import type { TrackedGroups } from '../groups/tracked-groups.ts'
import { type GroupOrTopic, isGroup } from './batch-builder.ts'
import type { OnScreen } from './on-screen.ts'
import { hasSamplesForRate } from './warm-up.ts'

const intervalMinMs = 5_000
/** More items than this do not fit into the traffic budget of one batch of requests. */
const itemsMax = 3_000
/** `takeHighest` leaves out the items with this score. */
const skippedScore = 0

/** An item with the weight 4 is sampled four times as often as an ordinary one. */
const weights = { ordinary: 1, mayBeFallingBehind: 3, onScreen: 4, lastSampleFailed: 8, awaitedByDiagnosis: 8 } as const

interface SelectionSources {
  readonly groups: TrackedGroups
  readonly offsets: ClusterOffsets
  readonly onScreen: OnScreen
  readonly clock: Pick<Clock, 'monotonicMs'>
}

/** Returns the items to sample next, highest score first. */
export function listLongestWaiting({ groups, offsets, onScreen, clock }: SelectionSources): GroupOrTopic[] {
  const items = [...groups.all, ...offsets.topics.values()]
  return takeHighest(items, itemsMax, item => {
    const waitedMs = clock.monotonicMs() - item.sampledAtMs
    if (waitedMs < intervalMinMs) return skippedScore
    // A new item comes first, until it has the two samples that a rate needs.
    if (!hasSamplesForRate(item)) return Number.POSITIVE_INFINITY
    return waitedMs * findWeight(item, onScreen) * findJitter(item)
  })
}

function findWeight(item: GroupOrTopic, onScreen: OnScreen): number {
  if (!isGroup(item)) return onScreen.topics.has(item.metadata.name) ? weights.onScreen : weights.ordinary
  if (item.isAwaitedByDiagnosis) return weights.awaitedByDiagnosis
  if (onScreen.groups.has(item.group)) return weights.onScreen
  const { isStale: hasLastSampleFailed, lagMs: timeLagMs } = item.lag.now
  // Retrying soon helps if a broker did not respond. It does not help after an error such as a missing permission.
  if (hasLastSampleFailed) return item.error === null ? weights.lastSampleFailed : weights.ordinary
  const isKnownToKeepUp = timeLagMs !== null && timeLagMs < fallingBehindLagMs
  return isKnownToKeepUp || item.state === 'Empty' ? weights.ordinary : weights.mayBeFallingBehind
}

/**
 * Varies the sampling interval by a factor between 0.75 and 1.25. Lag is a sawtooth: it rises between commits, and falls with each one.
 * At a fixed interval, each sample could hit a slightly later point of that sawtooth, and a steady lag would seem to grow.
 */
function findJitter({ sampleCount }: GroupOrTopic): number {
  // The fractional parts of the multiples of the golden ratio are spread evenly between 0 and 1.
  const goldenRatio = 0.618_034
  const fraction = (sampleCount * goldenRatio) % 1
  return 0.75 + fraction / 2
}
