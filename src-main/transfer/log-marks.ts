// Before an interrupted import or copy resumes, this checks that the logs still have the records that it has already transferred.
// The transfer keeps a mark for each partition: the offset of the last record that it wrote to the target, or read from the source.
import { offsetRanges } from '../../broker-core/client/admin/offsets.ts'
import { KafkaClientError } from '../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { isDamaged } from '../../broker-core/client/reading/fetched-batch.ts'
import type { FetchedChunk } from '../../broker-core/client/reading/read-ranges.ts'
import { refused } from '../base/failures.ts'
import { formatCount } from '../shared/text/numbers.ts'
import type { ImportPosition } from '../contract/views/transfer.ts'
import { toReadRange } from '../records/search/record-selection.ts'
import { TopicReader } from '../records/reading/topic-reader.ts'

/**
 * An offset, with the producer id or the leader epoch of its batch. If the log was rolled back and has grown again, the batch at that
 * offset has another producer and a higher epoch.
 */
type LogMark = { readonly partition: number; readonly offset: number } & (
  | { readonly producerId: number }
  | { readonly leaderEpoch: number }
)

interface MarkedTopic {
  readonly client: KafkaClient
  readonly topic: string
  readonly role: 'source' | 'target'
  readonly signal: AbortSignal
}

/** Returns a mark for the last acknowledged record of each partition of the target. */
export const listWrittenMarks = ({ partitions }: ImportPosition): LogMark[] =>
  partitions.flatMap(({ partition, last }) => (last === undefined ? [] : { partition, ...last }))

/**
 * Throws REFUSED if a partition was rolled back past its mark, by a restore or an unclean leader election. Neither changes the id of the
 * cluster or the topic, and resuming would skip the records that were lost.
 */
export async function assertNotRolledBack(markedTopic: MarkedTopic, marks: readonly LogMark[]): Promise<void> {
  if (marks.length === 0) return
  const { client, topic, role, signal } = markedTopic
  const bounds = await offsetRanges(
    client,
    marks.map(({ partition }) => ({ topic, partition })),
    { signal },
  )
  const retainedMarks = marks.filter(({ offset }, index) => offset >= (bounds[index]?.startOffset ?? 0))
  const lostMark =
    marks.find(({ offset }, index) => offset >= (bounds[index]?.endOffset ?? 0)) ??
    (await findReplacedMark(markedTopic, retainedMarks))
  if (lostMark === undefined) return
  throw refused(
    `cannot resume: ${topic}-${lostMark.partition} in the ${role} no longer has the record that was at offset ${formatCount(lostMark.offset)}`,
    'A snapshot was restored, or the log was truncated. Start again from the beginning.',
    'OUTDATED_CHECKPOINT',
  )
}

/** Fetches the batch at each mark, and returns the first mark whose batch is no longer the same. */
async function findReplacedMark({ client, topic, signal }: MarkedTopic, marks: readonly LogMark[]): Promise<LogMark | undefined> {
  let replaced: LogMark | undefined
  const onChunk = ({ partition, batches: [batch] }: FetchedChunk) => {
    const mark = marks.find(it => it.partition === partition) as LogMark
    // Without the marked batch, which compaction may have removed, there is nothing to compare. Returning true continues reading.
    if (batch === undefined || isDamaged(batch) || batch.header.baseOffset > mark.offset) return true
    const isSame =
      'producerId' in mark ? batch.header.producerId === mark.producerId : batch.header.leaderEpoch === mark.leaderEpoch
    if (!isSame) replaced ??= mark
    return true
  }
  const ranges = marks.map(({ partition, offset }) => toReadRange({ partition, fromOffset: offset, toOffset: offset + 1 }))
  try {
    await new TopicReader(client, { topic, isolation: 'read-uncommitted' }).readRanges({ ranges, signal, onChunk })
  } catch (error) {
    // A user who may only produce cannot read the batches. The caller's check of the end offsets then has to suffice.
    if (!(error instanceof KafkaClientError) || error.code !== 'TOPIC_AUTHORIZATION_FAILED') throw error
  }
  return replaced
}
