import { offsetRanges } from '../../broker-core/client/admin/offsets.ts'
import { KafkaClientError } from '../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { isDamaged } from '../../broker-core/client/reading/fetched-batch.ts'
import type { FetchedChunk } from '../../broker-core/client/reading/read-ranges.ts'
import { refused } from '../base/failures.ts'
import { formatCount } from '../shared/text/numbers.ts'
import type { ImportPosition } from '../contract/views/transfer.ts'
import { readRange } from '../records/search/record-selection.ts'
import { TopicReader } from '../records/reading/topic-reader.ts'

/** Identifies the batch that held an offset: a log that was rolled back continues with a higher epoch, and without our producer. */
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

export const marksOfWritten = ({ partitions }: ImportPosition): LogMark[] =>
  partitions.flatMap(({ partition, last }) => (last === undefined ? [] : { partition, ...last }))

/**
 * Throws REFUSED if a partition was rolled back past its mark, by a restore or an unclean leader election. Neither changes the id of the
 * cluster or the topic, and resuming would skip the records that were lost.
 */
export async function assertNotRolledBack(marked: MarkedTopic, marks: readonly LogMark[]): Promise<void> {
  if (marks.length === 0) return
  const { client, topic, role, signal } = marked
  const bounds = await offsetRanges(
    client,
    marks.map(({ partition }) => ({ topic, partition })),
    { signal },
  )
  const retained = marks.filter(({ offset }, index) => offset >= (bounds[index]?.startOffset ?? 0))
  const lost =
    marks.find(({ offset }, index) => offset >= (bounds[index]?.endOffset ?? 0)) ?? (await findReplaced(marked, retained))
  if (lost === undefined) return
  throw refused(
    `cannot resume: ${topic}-${lost.partition} in the ${role} no longer has the record that was at offset ${formatCount(lost.offset)}`,
    'A snapshot was restored, or the log was truncated. Start again from the beginning.',
  )
}

async function findReplaced({ client, topic, signal }: MarkedTopic, marks: readonly LogMark[]): Promise<LogMark | undefined> {
  let replaced: LogMark | undefined
  const onChunk = ({ partition, batches: [batch] }: FetchedChunk) => {
    const mark = marks.find(it => it.partition === partition) as LogMark
    // Compaction may have removed the marked batch.
    if (batch === undefined || isDamaged(batch) || batch.header.baseOffset > mark.offset) return true
    const isSame =
      'producerId' in mark ? batch.header.producerId === mark.producerId : batch.header.leaderEpoch === mark.leaderEpoch
    if (!isSame) replaced ??= mark
    return true
  }
  const ranges = marks.map(({ partition, offset }) => readRange({ partition, fromOffset: offset, toOffset: offset + 1 }))
  try {
    await new TopicReader(client, { topic, isolation: 'read-uncommitted' }).readRanges({ ranges, signal, onChunk })
  } catch (error) {
    // For a user who may only produce, the end offsets are all there is to check.
    if (!(error instanceof KafkaClientError) || error.code !== 'TOPIC_AUTHORIZATION_FAILED') throw error
  }
  return replaced
}
