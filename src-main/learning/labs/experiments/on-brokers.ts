// Helpers with which lab experiments inspect and disturb their brokers. A `Stage` is the environment of one run: its cluster, its clients
// and `report`, which shows a step to the user. A *tile* is one record in the picture that goes with such a step.
import { createClient } from '../../../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { KafkaClientError, type TopicDescription } from '../../../../broker-core/client/node/index.ts'
import { nodeEnv } from '../../../../broker-core/kafka/env/node/node-env.ts'
import { listOffsets } from '../../../../broker-core/kafka/protocol/messages/02-list-offsets.ts'
import { waitFor } from '../../../base/scheduling/wait-for.ts'
import { recreateBrokers } from '../lab-room.ts'
import type { Stage } from './experiment.ts'
import { isDamaged, type FetchedBatch } from '../../../../broker-core/client/reading/fetched-batch.ts'
import { readPartition } from '../../../../broker-core/client/reading/read-partition.ts'
import type { Compression } from '../../../../broker-core/kafka/env/codec.ts'
import { batchIsControl, readBatchHeader } from '../../../../broker-core/kafka/records/batch-header.ts'
import { recordsOf } from '../../../../broker-core/kafka/records/record-reader.ts'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { partitionDirectoryName } from '../../../../broker-core/kafka/model/file-names.ts'
import { brokerDirectory } from '../../../local-cluster/cluster-shape.ts'
import { partitionFiles } from '../../../log-files/partition-files.ts'
import type { LabRecord, PictureTile } from '../../../contract/views/labs.ts'

/** A record as stored in the log, including transaction markers and aborted records. */
export interface LogEntry {
  readonly key: string
  readonly value: string
  readonly record: LabRecord
}

const bytesMax = 1_048_576

/** Reads a topic up to the high watermark, by partition and offset. For what a consumer would get, see `storedRecords`. */
export async function logEntries(stage: Stage, topic: string): Promise<readonly LogEntry[]> {
  const client = kafkaClient(stage)
  const [description] = await stage.admin.describeTopics([topic])
  const entries: LogEntry[] = []
  for (const { partition } of description?.partitions ?? []) {
    let offset = 0
    // The end offset is known only after the first fetch. It starts at 1, so that this fetch is made.
    let end = 1
    while (offset < end) {
      const at = { topic, partition, offset }
      const fetched = await readPartition(client, { ...at, isolation: 'read_uncommitted', bytesMax, signal: stage.signal })
      for (const batch of fetched.batches) if (!isDamaged(batch)) entries.push(...toLogEntries(batch, at, client.env.compression))
      end = fetched.batches.length === 0 ? 0 : fetched.endOffset
      offset = fetched.nextOffset
    }
  }
  return entries
}

function toLogEntries(
  { header, bytes, outcome }: Pick<FetchedBatch, 'header' | 'bytes' | 'outcome'>,
  { topic, partition, offset }: { readonly topic: string; readonly partition: number; readonly offset: number },
  compression: Compression,
): readonly LogEntry[] {
  const isMarker = batchIsControl(bytes, 0)
  const { leaderEpoch, producerId: id, producerEpoch: epoch } = header
  return [...recordsOf(bytes, compression)]
    .filter(record => record.offset >= offset)
    .map(record => ({
      key: isMarker ? '' : decodeText(record.key),
      value: isMarker ? '' : decodeText(record.value),
      record: {
        topic,
        partition,
        offset: record.offset,
        timestampMs: record.timestampMs,
        leaderEpoch,
        producer: id < 0 ? null : { id, epoch, sequence: record.sequence },
        transaction: outcome,
        isMarker,
      },
    }))
}

/**
 * The tiles for partition 0 of a topic without transactions, named by key or else by value. They are read from a broker's files, so
 * they include unreplicated records, and the broker may be dead.
 */
export function replicaTiles(stage: Stage, topic: string, brokerId: number): readonly (PictureTile & { record: LabRecord })[] {
  const directory = join(brokerDirectory(stage.brokers.shape.dataDirectory, brokerId), partitionDirectoryName(topic, 0))
  if (!existsSync(directory)) return []
  const { compression } = kafkaClient(stage).env
  const entries: LogEntry[] = []
  for (const bytes of partitionFiles(directory, () => undefined).batches(0)) {
    const batch = { header: readBatchHeader(bytes, 0), bytes, outcome: 'none' } as const
    entries.push(...toLogEntries(batch, { topic, partition: 0, offset: 0 }, compression))
  }
  return entries.map(({ key, value, record }) => {
    const text = key || value
    // The first number in the text picks the colour, so that `order-2` has the same colour on every broker.
    return { text, colour: Number(/\d+/.exec(text)?.[0] ?? 1) - 1, record }
  })
}

/** The tile for a transaction marker. */
export const markerTile = ({ record }: LogEntry): PictureTile => ({
  text: record.transaction === 'aborted' ? 'abort marker' : 'commit marker',
  tone: record.transaction === 'aborted' ? 'bad' : 'good',
  record,
})

type PartitionState = TopicDescription['partitions'][number]

export async function partitionState({ admin }: Stage, topic: string, partition = 0): Promise<PartitionState> {
  const [description] = await admin.describeTopics([topic])
  const state = description?.partitions[partition]
  if (state === undefined) throw new Error(`The topic ${topic} has no partition ${partition}.`)
  return state
}

export interface RecordInLog {
  readonly partition: number
  readonly offset: number
  readonly key: string
  readonly value: string
}

/** All records that a new consumer finds in a topic, sorted by partition and offset. */
export async function storedRecords(
  stage: Stage,
  topic: string,
  isolation: 'read_uncommitted' | 'read_committed' = 'read_uncommitted',
): Promise<readonly RecordInLog[]> {
  const [description] = await stage.admin.describeTopics([topic])
  const partitions = (description?.partitions ?? []).map(({ partition }) => ({ topic, partition }))
  const consumer = stage.consumer({ 'auto.offset.reset': 'earliest', 'isolation.level': isolation })
  const ends = await consumer.endOffsets(partitions)
  consumer.assign(partitions)
  const records: RecordInLog[] = []
  const hasReadAll = () => ends.every(end => end.offset === 0 || (consumer.position(end) ?? 0) >= end.offset)
  while (!hasReadAll()) {
    stage.signal.throwIfAborted()
    for (const { partition, offset, key, value } of await consumer.poll(100))
      records.push({ partition, offset, key: decodeText(key), value: decodeText(value) })
  }
  await consumer.close()
  return records.toSorted((a, b) => a.partition - b.partition || a.offset - b.offset)
}

const decodeText = (bytes: Uint8Array | null): string => (bytes === null ? '' : new TextDecoder().decode(bytes))

/** The error code with which the brokers reject an action; null if they accept it. */
export async function errorCodeOf(action: Promise<unknown>): Promise<string | null> {
  try {
    await action
    return null
  } catch (error) {
    if (error instanceof KafkaClientError) return error.code
    throw error
  }
}

export const brokerName = (brokerId: number): string => `Broker ${brokerId}`

/** Stops the broker as a crash would. */
export async function killBroker(stage: Stage, brokerId: number, text: string): Promise<void> {
  stage.signal.throwIfAborted()
  await stage.brokers.broker(brokerId).kill()
  stage.report({ actor: brokerName(brokerId), text, tone: 'bad', isDown: true })
}

export async function restartBroker(stage: Stage, brokerId: number, text: string): Promise<void> {
  stage.signal.throwIfAborted()
  await stage.brokers.broker(brokerId).start()
  stage.report({ actor: brokerName(brokerId), text, tone: 'good', isDown: false })
}

const clientsByRun = new WeakMap<AbortSignal, KafkaClient>()

/** The run's client for requests that the admin client does not offer. It is closed when the run ends. */
export function kafkaClient({ bootstrap, signal, atEnd }: Stage): KafkaClient {
  const existingClient = clientsByRun.get(signal)
  if (existingClient !== undefined) return existingClient
  const env = nodeEnv({ logger: { write: () => undefined } })
  const client = createClient({ bootstrap, clientId: 'lab', requestTimeoutMs: 2_000 }, env)
  clientsByRun.set(signal, client)
  atEnd(() => client.close())
  return client
}

/** With this replica id, followers respond too, not only the leader. Kafka's own debugging tools use it. */
const debuggingReplica = -2
const latestTimestamp = -1

/** Returns a function that fetches a broker's log end offset for partition 0. */
export function replicaEnds(stage: Stage, topic: string): (brokerId: number) => Promise<number> {
  const client = kafkaClient(stage)
  const partitions = [{ partitionIndex: 0, currentLeaderEpoch: -1, timestamp: latestTimestamp }]
  const request = {
    ...listOffsets.request.zero,
    replicaId: debuggingReplica,
    topics: [{ name: topic, partitions }],
  }
  return brokerId =>
    waitFor(stage, `the log end of broker ${brokerId}`, async () => {
      await client.refresh([])
      const result = await client.send(listOffsets, request, { to: 'broker', nodeId: brokerId }).catch(() => undefined)
      const found = result?.topics[0]?.partitions[0]
      return found?.errorCode === 0 ? found.offset : undefined
    })
}

/** After `slowDownFollowers`, followers replicate a record of this size immediately, and smaller ones only after 10 seconds. */
export const largeValue = 'x'.repeat(10_000)
const slowFollowerProperties = { 'replica.fetch.min.bytes': String(largeValue.length), 'replica.fetch.wait.max.ms': '10000' }

/**
 * Keeps small records on the leader alone for a while, so that the experiment does not depend on luck. Call it before anything is
 * stored, since it empties the brokers. They are back to normal after the run.
 */
export async function slowDownFollowers(stage: Stage): Promise<void> {
  stage.report({ actor: 'Broker 1', text: 'The brokers restart, with slow followers', tone: 'warn' })
  stage.brokers.setProperties(slowFollowerProperties)
  await recreateBrokers(stage.brokers)
}
