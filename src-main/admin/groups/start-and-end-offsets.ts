// Fetches the start and end offsets of partitions for a group's details. The details are still useful while a broker is down, so nothing
// is thrown: offsets that cannot be fetched are left out, and described in a text such as "end offsets of orders-1 (LEADER_NOT_AVAILABLE)".
import { listOffsets } from '../../../broker-core/client/admin/offsets.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { type TopicPartition, partitionName } from '../../../broker-core/kafka/model/ids.ts'
import { reasonOf } from '../../base/failures.ts'
import { toPartitionKey } from '../../sampling/polling/probe.ts'
import { formatList } from '../../shared/text/lists.ts'

const baseTimeoutMs = 3_000
/** The timeout of ListOffsets grows with the number of partitions, so that a very large response can arrive over a slow link. */
const timeoutMsPerPartition = 0.3

/** The keys are those of `toPartitionKey`. */
type OffsetsByPartition = ReadonlyMap<string, number>

interface StartAndEndOffsets {
  readonly startOffsets: OffsetsByPartition
  readonly endOffsets: OffsetsByPartition
  /** Describes the offsets that could not be fetched. The UI lists these texts in a banner. */
  readonly missing: string[]
}

export async function fetchStartAndEndOffsets(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  signal: AbortSignal,
): Promise<StartAndEndOffsets> {
  const missing: string[] = []
  const reportMissing = (description: string) => missing.push(description)
  const [startOffsets, endOffsets] = await Promise.all([
    fetchLogOffsets({ client, signal }, partitions, 'earliest', reportMissing),
    fetchLogOffsets({ client, signal }, partitions, 'latest', reportMissing),
  ])
  return { startOffsets, endOffsets, missing }
}

/** Returns the start or end offsets, and calls `reportMissing` with a description of those that failed. */
async function fetchLogOffsets(
  { client, signal }: { readonly client: KafkaClient; readonly signal: AbortSignal },
  partitions: readonly TopicPartition[],
  at: 'earliest' | 'latest',
  reportMissing: (description: string) => void,
): Promise<OffsetsByPartition> {
  if (partitions.length === 0) return new Map()
  const queries = partitions.map(({ topic, partition }) => ({ topic, partition, at }))
  const offsetsLabel = `${at === 'latest' ? 'end' : 'start'} offsets`
  const timeoutMs = baseTimeoutMs + Math.round(queries.length * timeoutMsPerPartition)
  const results = await listOffsets(client, queries, { signal, timeoutMs }).catch((error: unknown) => {
    reportMissing(`${offsetsLabel} (${reasonOf(error)})`)
    return []
  })
  const failed = results.filter(it => it.error !== 'NONE')
  const failedNames = formatList(failed.map(it => partitionName(it.topic, it.partition)))
  // A partition usually fails both requests, so it is reported only for the end offsets.
  if (failed[0] !== undefined && at === 'latest') reportMissing(`${offsetsLabel} of ${failedNames} (${failed[0].error})`)
  return new Map(results.filter(it => it.error === 'NONE').map(it => [toPartitionKey(it.topic, it.partition), it.offset]))
}
