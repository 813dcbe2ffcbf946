// Estimates a partition's lag in time: the age of the next record that the group will consume. The offsets have just been fetched,
// but ages come from the group's last periodic sample. For example, a sample taken 2 s ago found offset 100 to be 30 s old. If the
// group is still at offset 100, its lag is now 32 s.
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import type { GroupLag } from '../../sampling/groups/group-lag.ts'
import type { OffsetHistory } from '../../sampling/offset-history.ts'

export interface SampledAges {
  /** The group's last sample, which is older than the offsets that were just fetched. */
  readonly sample: Pick<GroupLag, 'asOfMs' | 'lags'> | undefined
  /** Returns a topic's end offsets over time, which tell when an offset was appended. */
  readonly findHistory?: ((topic: string) => Pick<OffsetHistory, 'appendedAtMs'> | undefined) | undefined
  readonly nowMs: number
}

interface FreshOffsets extends TopicPartition {
  /** The offset at which a consumer would resume. */
  readonly next: number
  readonly endOffset: number | null
}

/** If the sample is at most this old, a record that arrived after it is assumed to have arrived halfway between then and now. */
const recentSampleMs = 10_000

/** Returns the age of the next record to consume, or null if it is unknown. */
export function estimateLagMs(freshOffsets: FreshOffsets, { sample, findHistory, nowMs }: SampledAges): number | null {
  const sampledLag = sample?.lags.find(freshOffsets)
  if (sampledLag === undefined) return null
  const elapsedMs = Math.max(0, nowMs - (sample?.asOfMs ?? nowMs))
  // `removed` counts the unread records that retention has deleted, which a consumer skips.
  const sampledNextOffset = sampledLag.offset + sampledLag.removed
  const isSameRecord = freshOffsets.next === sampledNextOffset
  // The group is still waiting at the sampled record, which has only become older.
  if (isSameRecord && sampledLag.isBehind) return sampledLag.lagMs === null ? null : sampledLag.lagMs + elapsedMs
  const hasReachedSampledEnd = freshOffsets.next >= (sampledLag.endOffset ?? Number.POSITIVE_INFINITY)
  const hadNoLagAtSameOffset = isSameRecord && sampledLag.lagMs === 0
  if (hasReachedSampledEnd || hadNoLagAtSameOffset) {
    // Whatever is waiting now has arrived since the sample.
    if (freshOffsets.endOffset === sampledLag.endOffset) return 0
    return elapsedMs <= recentSampleMs ? elapsedMs / 2 : null
  }
  const appendedAtMs = findHistory?.(freshOffsets.topic)?.appendedAtMs(freshOffsets.partition, freshOffsets.next)
  return appendedAtMs === undefined ? null : Math.max(0, nowMs - appendedAtMs)
}
