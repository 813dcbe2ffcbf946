// The equivalent of kafka-replica-verification.sh. In each round, it fetches the same offsets from all replicas and compares the batches.
import { setTimeout as sleep } from 'node:timers/promises'
import { listOffsets, type OffsetSpec } from '../../../../broker-core/client/admin/offsets.ts'
import { KafkaClientError } from '../../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { fetchPartitions } from '../../../../broker-core/client/reading/fetch-partitions.ts'
import { partitionName, type TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import { unsupportedApi } from '../../../../broker-core/client/unsupported-api.ts'
import { fetch } from '../../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { command, type CommandContext } from '../../shell/command.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { javaDate } from '../../shell/java-compat.ts'
import { text, integer } from '../../shell/options.ts'
import { topicMatcher } from '../../shell/topic-pattern.ts'
import { batchLastOffset, readBatchHeader } from '../../../../broker-core/kafka/records/batch-header.ts'
import { batchesIn } from '../../../../broker-core/kafka/records/batch-iterator.ts'

/** The fetch response of one replica of a partition. */
interface ReplicaResponse {
  readonly brokerId: number
  readonly highWatermark: number
  readonly records: Uint8Array
}

interface ReplicaComparison {
  /** All replicas have been compared up to here. */
  readonly nextOffset: number
  /** Worded like Kafka's tool, without the name of the partition. */
  readonly differences: readonly string[]
  /** True if the batches have different offsets, so that nothing after them can be compared. */
  readonly hasDiverged: boolean
}

/** Compares the batches that all replicas have below their high watermarks, by their offsets and stored checksums. */
export function compareReplicas(responses: readonly ReplicaResponse[], fromOffset: number): ReplicaComparison {
  const [first, ...others] = responses.map(({ brokerId, highWatermark, records }) => ({
    brokerId,
    batches: [...batchesIn(records)]
      .map(batch => ({ lastOffset: batchLastOffset(batch, 0), crc: readBatchHeader(batch).crc }))
      .filter(it => it.lastOffset < highWatermark),
  }))
  const differences: string[] = []
  let nextOffset = fromOffset
  const commonBatchCount = Math.min(...others.map(it => it.batches.length))
  for (const [index, { lastOffset, crc }] of first?.batches.slice(0, commonBatchCount).entries() ?? []) {
    for (const { brokerId, batches } of others) {
      const other = batches[index]
      if (other?.lastOffset !== lastOffset) {
        const text = `: replica ${first?.brokerId}'s offset ${lastOffset} doesn't match replica ${brokerId}'s offset ${other?.lastOffset}`
        return { nextOffset, differences: [...differences, text], hasDiverged: true }
      }
      if (other.crc !== crc)
        differences.push(
          ` has unmatched checksum at offset ${lastOffset}; replica ${first?.brokerId}'s checksum ${crc}; replica ${brokerId}'s checksum ${other.crc}`,
        )
    }
    nextOffset = lastOffset + 1
  }
  return { nextOffset, differences, hasDiverged: false }
}

const options = {
  'broker-list': text('HOST:PORT,…', 'the same as --bootstrap-server'),
  'topics-include': text('PATTERN', 'the topics to compare (default: all)'),
  time: integer('MS', 'the start time; -1 for the latest offset (default), -2 for the earliest'),
  'fetch-size': integer('BYTES', 'the maximum per partition in a fetch response (default: 1048576)'),
  'max-wait-ms': integer('MS', 'how long a broker waits for new records (default: 1000)'),
  'report-interval-ms': integer('MS', 'how often the largest lag is printed (default: 30000)'),
}

type Context = CommandContext<typeof options>

interface PartitionProgress extends TopicPartition {
  readonly name: string
  readonly replicas: readonly number[]
  /** Everything before it has been compared. */
  offset: number
  /** The highest high watermark of the replicas. */
  endOffset: number
  /** Why the last round could not compare it. Printed when it changes. */
  problem?: string | undefined
}

const formatTime = javaDate('yyyy-MM-dd HH:mm:ss,SSS')
/** Limits the memory of one round to this much for each broker. */
const responseBytesMax = 52_428_800
const stalledPauseMs = 100

export const replicaVerification = command({
  summary: 'Compares the replicas of partitions batch by batch, until Ctrl-C.',
  options,
  examples: ['--topics-include orders --time -2 --report-interval-ms 5000'],
  async run(context) {
    const { given, io } = context
    const clusterOption = given['broker-list'] ?? given['bootstrap-server'] ?? given.connection ?? given['command-config']
    if (clusterOption === undefined) throw new UsageFailure('Missing required argument "[broker-list]"')
    const client = await context.connect({ topics: null, bootstrap: given['broker-list'] ?? given['bootstrap-server'] })
    const allProgress = await findStartOffsets(client, given)
    if (allProgress.some(it => it.replicas.length > 1)) await requireFollowerFetching(client)
    const log = (line: string) => io.write(`${formatTime(Date.now())}: ${line}\n`)
    await log('verification process is started')
    let reportedAtMs = Date.now()
    while (!io.signal.aborted) {
      if (!(await compareOnce(client, allProgress, context, log))) return 1
      if (Date.now() - reportedAtMs <= (given['report-interval-ms'] ?? 30_000)) continue
      const worst = allProgress.reduce((highest, it) => (computeLag(it) > computeLag(highest) ? it : highest))
      await log(
        `max lag is ${computeLag(worst)} for partition ${worst.name} at offset ${worst.offset} among ${allProgress.length} partitions`,
      )
      reportedAtMs = Date.now()
    }
    return 0
  },
})

/** Fetching from followers needs Fetch v11 (KIP-392). Older followers reject every fetch, which would be reported as lag. */
async function requireFollowerFetching(client: KafkaClient): Promise<void> {
  const versions = await client.retry(() => client.versionsOf(fetch, { to: 'any' }))
  const maxVersion = versions?.[1] ?? 0
  if (maxVersion < 11) throw unsupportedApi(fetch.name, 11)
}

const computeLag = ({ offset, endOffset }: PartitionProgress): number => Math.max(0, endOffset - offset)

async function findStartOffsets(client: KafkaClient, given: Context['given']): Promise<PartitionProgress[]> {
  const isSelected = topicMatcher(given['topics-include'] ?? '.*')
  const partitions = [...client.cluster().topics.values()]
    .filter(it => isSelected(it.name))
    .flatMap(({ name: topic, partitions }) => partitions.map(({ partition, replicas }) => ({ topic, partition, replicas })))
  if (partitions.length === 0) throw new CommandFailure(`No topics found: none matches ${given['topics-include'] ?? '.*'}`)
  const { time = -1 } = given
  const offsetsAt = (at: OffsetSpec) =>
    listOffsets(
      client,
      partitions.map(({ topic, partition }) => ({ topic, partition, at })),
    )
  const ends = await offsetsAt('latest')
  const starts = time === -1 ? ends : await offsetsAt(time === -2 ? 'earliest' : { timestampMs: time })
  return partitions.map((it, index) => {
    const [start = -1, end = -1] = [starts[index]?.offset, ends[index]?.offset]
    // The start offset is -1 if no record is as new as `time`. The comparison then starts at the end.
    const offset = start < 0 ? Math.max(0, end) : start
    return { ...it, name: partitionName(it.topic, it.partition), offset, endOffset: end }
  })
}

/** Runs one round, and updates the progress of each partition in place. Returns false if replicas have diverged. */
async function compareOnce(
  client: KafkaClient,
  allProgress: PartitionProgress[],
  context: Context,
  log: (line: string) => Promise<void>,
) {
  const brokerIds = [...new Set(allProgress.flatMap(it => it.replicas))]
  const responses = new Map(
    await Promise.all(brokerIds.map(async id => [id, await fetchFromBroker(client, id, allProgress, context)] as const)),
  )
  let hasAdvanced = false
  for (const progress of allProgress) {
    // Each replica yields a response, or a string that says why there is none.
    const replicaResults = progress.replicas.map(
      brokerId => responses.get(brokerId)?.(progress.name) ?? `replica ${brokerId} did not answer`,
    )
    const validResponses = replicaResults.filter(response => typeof response !== 'string')
    const problem = replicaResults.find(response => typeof response === 'string')
    if (problem !== undefined && problem !== progress.problem && !context.io.signal.aborted)
      context.io.printError(`WARNING: partition ${progress.name} cannot be compared at offset ${progress.offset}: ${problem}`)
    progress.problem = problem
    progress.endOffset = Math.max(progress.endOffset, ...validResponses.map(response => response.highWatermark))
    if (problem !== undefined) continue
    const { nextOffset, differences, hasDiverged } = compareReplicas(validResponses, progress.offset)
    for (const difference of differences) await log(`partition ${progress.name}${difference}`)
    if (hasDiverged) return false
    hasAdvanced ||= nextOffset > progress.offset
    progress.offset = nextOffset
  }
  // A response may only have room for the first partitions, so rotate their order.
  allProgress.push(...allProgress.splice(0, 1))
  if (!hasAdvanced) await sleep(stalledPauseMs)
  return true
}

/** Returns a lookup by partition name, which yields the broker's response, an error text, or undefined if the whole fetch failed. */
async function fetchFromBroker(
  client: KafkaClient,
  brokerId: number,
  allProgress: readonly PartitionProgress[],
  { given, io }: Context,
) {
  const bytesMax = given['fetch-size'] ?? 1_048_576
  const positions = allProgress.filter(it => it.replicas.includes(brokerId)).map(it => ({ ...it, bytesMax }))
  const limits = { isolation: 'read_uncommitted', waitMs: given['max-wait-ms'] ?? 1_000, bytesMax: responseBytesMax } as const
  try {
    const fetched = await fetchPartitions(client, brokerId, positions, { ...limits, signal: io.signal })
    const byName = new Map(fetched.map(it => [partitionName(it.topic, it.partition), it]))
    return (name: string): ReplicaResponse | string | undefined => {
      const response = byName.get(name)
      // A follower that does not know the leader's high watermark yet responds with this error.
      if (response === undefined || response.error === 'OFFSET_NOT_AVAILABLE')
        return { brokerId, highWatermark: -1, records: new Uint8Array(0) }
      return response.error === 'NONE' ? { ...response, brokerId } : `replica ${brokerId} answered ${response.error}`
    }
  } catch (error) {
    if (!(error instanceof KafkaClientError) || !(error.retriable || error.code === 'CANCELLED')) throw error
    return () => undefined
  }
}
