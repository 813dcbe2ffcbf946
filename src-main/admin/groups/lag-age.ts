import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import type { GroupLag } from '../../sampling/groups/group-lag.ts'
import type { OffsetHistory } from '../../sampling/offset-history.ts'

export interface SampledAges {
  /** The group's last sample, which is older than the offsets that were just fetched. */
  readonly sample: Pick<GroupLag, 'asOfMs' | 'lags'> | undefined
  readonly findHistory?: ((topic: string) => Pick<OffsetHistory, 'appendedAtMs'> | undefined) | undefined
  readonly nowMs: number
}

interface FreshOffsets extends TopicPartition {
  /** The offset at which a consumer would resume. */
  readonly next: number
  readonly endOffset: number | null
}

/** Records that arrived after a sample of at most this age are dated halfway. */
const recentSampleMs = 10_000

/** Returns the age of the next record to consume, or null. The sampled age holds only while the group is still at the same record. */
export function estimateLagMs(fresh: FreshOffsets, { sample, findHistory, nowMs }: SampledAges): number | null {
  const sampled = sample?.lags.find(fresh)
  if (sampled === undefined) return null
  const elapsedMs = Math.max(0, nowMs - (sample?.asOfMs ?? nowMs))
  const isSameRecord = fresh.next === sampled.offset + sampled.removed
  if (isSameRecord && sampled.isBehind) return sampled.lagMs === null ? null : sampled.lagMs + elapsedMs
  const wasCaughtUp = fresh.next >= (sampled.endOffset ?? Number.POSITIVE_INFINITY) || (isSameRecord && sampled.lagMs === 0)
  if (wasCaughtUp) {
    // Whatever is waiting now has arrived since the sample.
    if (fresh.endOffset === sampled.endOffset) return 0
    return elapsedMs <= recentSampleMs ? elapsedMs / 2 : null
  }
  const appendedAtMs = findHistory?.(fresh.topic)?.appendedAtMs(fresh.partition, fresh.next)
  return appendedAtMs === undefined ? null : Math.max(0, nowMs - appendedAtMs)
}
