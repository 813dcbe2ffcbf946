// A tombstone in `__consumer_offsets` may mean that the topic was deleted, or only that the group was deleted or its offsets expired.
import type { TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import type { LogProbe } from '../log-probe.ts'

/** The last offset before a tombstone, from a commit without a topic id. */
export interface DeletedOffset extends TopicPartition {
  readonly offset: number
  readonly atMs: number
}

export const toDeletionKey = ({ topic, atMs }: DeletedOffset): string => `${topic} ${atMs}`

/** Takes the offsets of one deletion. Their topic has outlived it if the consumed records still exist, and are all older. */
export async function hasTopicSurvived(
  probe: LogProbe,
  deleted: readonly DeletedOffset[],
  signal: AbortSignal,
): Promise<boolean> {
  const [bounds] = await probe.readBounds([(deleted[0] as DeletedOffset).topic], signal)
  const logs = new Map(bounds?.partitions.filter(it => it.failure === undefined).map(it => [it.partition, it]))
  const fitsLogs = deleted.every(it => it.offset <= (logs.get(it.partition)?.endOffset ?? -1))
  const remaining = deleted.filter(it => it.offset > (logs.get(it.partition)?.startOffset ?? Infinity))
  if (!fitsLogs || remaining.length === 0) return false
  const newer = await probe.findOffsets(
    remaining.map(it => ({ ...it, timestampMs: it.atMs })),
    signal,
  )
  return newer.every((it, index) => it === null || ('offset' in it && it.offset >= (remaining[index] as DeletedOffset).offset))
}
