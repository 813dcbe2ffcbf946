import { describeTopicConfigs } from '../../../broker-core/client/admin/configs.ts'
import { listOffsets } from '../../../broker-core/client/admin/offsets.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { OffsetRange } from '../../contract/views/search.ts'

/**
 * Whether a search from some timestamp to the end of a topic may have missed records because compaction or retention had removed them.
 * `scanned` has the offsets that the search covered. It has no range for a partition without records after that timestamp.
 */
export async function mayHaveRemovedRecords(
  client: KafkaClient,
  topic: string,
  scanned: readonly OffsetRange[],
  signal: AbortSignal,
): Promise<boolean> {
  const configs = await describeTopicConfigs(client, topic, { signal })
  const mayBeCompacted = configs.find(({ name }) => name === 'cleanup.policy')?.value !== 'delete'
  if (mayBeCompacted) return true
  const { partitions } = await client.topic(topic, { signal })
  const listOffsetsAt = (at: 'earliest' | 'latest') =>
    listOffsets(
      client,
      [...partitions.keys()].map(partition => ({ topic, partition, at })),
      { signal },
    )
  const [logStarts, logEnds] = await Promise.all([listOffsetsAt('earliest'), listOffsetsAt('latest')])
  return logStarts.some(({ error, offset: logStart }, partition) => {
    const scanStart = scanned.find(range => range.partition === partition)?.fromOffset ?? logEnds[partition]?.offset ?? 0
    const hasDeletedRecords = logStart > 0
    // Retention deletes the oldest records first. If one from before the scanned range is still there, nothing in the range was deleted.
    const hasOlderRecord = logStart < scanStart
    return error !== 'NONE' || (hasDeletedRecords && !hasOlderRecord)
  })
}
