import { beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { nodeCompression } from '../../../broker-core/kafka/env/node/codecs/compression.ts'
import { listOffsets } from '../../../broker-core/kafka/protocol/messages/02-list-offsets.ts'
import { readBatchHeader } from '../../../broker-core/kafka/records/batch-header.ts'
import { batchesIn } from '../../../broker-core/kafka/records/batch-iterator.ts'
import { recordsOf } from '../../../broker-core/kafka/records/record-reader.ts'
import { type ApacheKafka, apacheKafkaMissing, startApacheKafka } from '../../helpers/clusters/apache-kafka.ts'
import { createBrokerRequester, createTopic, fetchFrom, produceTo } from '../../helpers/clients/broker-requests.ts'
import { startCluster } from '../../helpers/clusters/in-process-cluster.ts'
import { createOddBatch, listOddCases, topicConfigs } from '../../helpers/data/odd-batches.ts'
import { seededRandom } from '../../helpers/simulation/sim-random.ts'

const missing = apacheKafkaMissing()
if (missing !== undefined) console.log(`odd-batches: not run, ${missing}`)

const seed = Number(process.env.PROPERTY_SEED ?? 1)
const maxTimestampQuery = -3
/** When Kafka recompresses, it also writes a new header, and takes the header's word for append times. We keep what was sent. */
const normalizedByRecompression = new Set(['base timestamp 0', 'log append time', 'delete horizon', 'unused batch attribute'])

/** Returns a function that produces a batch, and reports everything that a client can then learn about it. */
async function openProbe(port: number, name: string, configs: Readonly<Record<string, string>>) {
  const talk = createBrokerRequester()
  onTestFinished(() => talk.close())
  const topic = await createTopic(talk, port, { name, partitions: 2, replicationFactor: 1, configs })
  const lookUp = async (timestamp: number) => {
    const topics = [{ name, partitions: [{ partitionIndex: 0, currentLeaderEpoch: -1, timestamp }] }]
    return (await talk.call(port, listOffsets, { ...listOffsets.request.zero, replicaId: -1, topics })).topics[0]?.partitions[0]
  }
  return async (batch: Uint8Array, partition: number) => {
    const { error, baseOffset, logAppendTimeMs, recordErrors } = await produceTo(talk, port, topic, batch, { partition })
    if (error !== 'NONE' || partition !== 0) return { error, indexes: recordErrors.map(({ batchIndex }) => batchIndex) }
    const [stored] = batchesIn((await fetchFrom(talk, port, topic, baseOffset)).bytes)
    // Each broker has its own append time, and its own compressor.
    const toRelative = (timestampMs: number) => timestampMs - Math.max(0, logAppendTimeMs)
    const { crc, sizeBytes, ...header } = readBatchHeader(stored!)
    const records = [...recordsOf(stored!, nodeCompression)]
    const found = []
    const times = records.flatMap(({ timestampMs }) => (timestampMs < 0 ? [] : [timestampMs, timestampMs + 1]))
    if (logAppendTimeMs < 0) for (const time of [maxTimestampQuery, ...times]) found.push(await lookUp(time))
    return {
      error,
      header: { ...header, maxTimestampMs: toRelative(header.maxTimestampMs) },
      content: Object.keys(configs).length === 0 ? { crc, sizeBytes } : undefined,
      records: records.map(record => ({ ...record, timestampMs: toRelative(record.timestampMs) })),
      found,
    }
  }
}

describe.runIf(missing === undefined)(`odd batches on our broker and on Apache Kafka, seed ${seed}`, () => {
  let kafka: ApacheKafka
  beforeAll(async () => {
    kafka = await startApacheKafka(1)
    return () => kafka.close()
  })

  it.each([...topicConfigs.entries()])('get the same errors and are read back alike (%i: %o)', async (column, configs) => {
    const cluster = await startCluster({ brokers: 1 })
    onTestFinished(() => cluster.close())
    const probeOurs = await openProbe(cluster.bootstrap[0]!.port, `odd-${column}`, configs)
    const probeKafka = await openProbe(Number(kafka.bootstrap.split(':')[1]), `odd-${column}`, configs)
    const random = seededRandom(seed).fork(String(column))
    const startMs = Date.now() - 86_400_000
    for (const [index, { oddity, codec, ourError, kafkaError }] of listOddCases(column).entries()) {
      // The time ranges of neighbouring batches overlap.
      const batch = createOddBatch(oddity, codec, random, startMs + index * 20_000)
      // What the brokers store differently goes to the second partition, which is not read.
      const differs = ourError !== kafkaError || ('compression.type' in configs && normalizedByRecompression.has(oddity))
      const [ours, theirs] = await Promise.all([probeOurs, probeKafka].map(probe => probe(batch, differs ? 1 : 0)))
      expect.soft(theirs?.error, `Kafka: ${oddity}, ${codec}`).toBe(kafkaError)
      expect.soft(ours, `${oddity}, ${codec}`).toEqual({ ...theirs, error: ourError })
    }
  })
})
