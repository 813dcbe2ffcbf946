import { listOffsets, type OffsetSpec } from '../../../broker-core/client/admin/offsets.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'

/**
 * Returns the topics that a search across topics can skip, because they certainly have no record at or after `fromMs`. If `fromMs` is
 * null, those are the topics without any record. This needs one Metadata request, and one or two ListOffsets for each broker.
 * A topic with any error is not returned. It is then searched as usual, which retries and reports what could not be read.
 */
export async function findEmptyTopics(
  client: KafkaClient,
  names: readonly string[],
  fromMs: number | null,
  signal: AbortSignal,
): Promise<ReadonlySet<string>> {
  // Don't retry: this lookup is only a shortcut.
  const options = { signal, timeoutMs: 0 }
  try {
    const { topics } = await client.refresh(names, options)
    const partitions = names.flatMap(topic => {
      const metadata = topics.get(topic)
      return metadata?.error === 'NONE' ? metadata.partitions.map(({ partition }) => ({ topic, partition })) : []
    })
    const lookUp = (at: OffsetSpec) =>
      listOffsets(
        client,
        partitions.map(({ topic, partition }) => ({ topic, partition, at })),
        options,
      )
    // Every topic counts as empty until one of its partitions has a record or an error.
    const emptyTopics = new Set(partitions.map(it => it.topic))
    if (fromMs === null) {
      const [starts, ends] = await Promise.all([lookUp('earliest'), lookUp('latest')])
      for (const [index, start] of starts.entries()) {
        const end = ends[index]
        const isEmpty = start.error === 'NONE' && end?.error === 'NONE' && end.offset === start.offset
        if (!isEmpty) emptyTopics.delete(start.topic)
      }
    } else {
      // The offset is -1 if no record is that recent.
      for (const { topic, error, offset } of await lookUp({ timestampMs: fromMs }))
        if (error !== 'NONE' || offset >= 0) emptyTopics.delete(topic)
    }
    return emptyTopics
  } catch (error) {
    signal.throwIfAborted()
    if (error instanceof KafkaClientError) return new Set()
    throw error
  }
}
