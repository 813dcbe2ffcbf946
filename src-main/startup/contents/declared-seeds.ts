import { describeTopicConfigs } from '../../../broker-core/client/admin/configs.ts'
import { offsetRanges } from '../../../broker-core/client/admin/offsets.ts'
import { describeTopics, type TopicToCreate } from '../../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { partitionOfKey } from '../../../broker-core/client/producer/partitioners.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import { topicConfig, topicConfigText } from '../../../broker-core/kafka/model/topic-configs.ts'
import { badInput, refused } from '../../base/failures.ts'
import { isReservedTopic } from '../../base/internal-topics.ts'
import { createInFlightLimiter } from '../../records/produce/run.ts'
import type { Seed } from '../../settings/project/cluster-description.ts'
import { formatBytes, plural } from '../../shared/text/numbers.ts'
import { type ApplyContext, prefixOrigin } from './contents-target.ts'
import type { DeclaredVersion, SchemaIds } from './declared-schemas.ts'
import { SeedEncoders } from './seed-encoders.ts'
import { findSeededIds, type SeedLedger, type SeedRun } from './seed-ledger.ts'
import { type EncodedSeed, SeedCollector } from './seed-records.ts'

export interface PreparedSeeds {
  readonly topics: readonly string[]
  readonly usesSchemas: boolean
  listRecords(topic: string): readonly EncodedSeed[]
  /** Produces the records that the ledger does not know, or all records without one. Returns the topics that cannot be seeded. */
  apply(context: ApplyContext, schemaIds: SchemaIds, ledger: SeedLedger | undefined): Promise<ReadonlySet<string>>
}

/** Reads, generates and encodes all seed records. Throws BAD_INPUT. */
export async function prepareSeeds(
  seeds: readonly Seed[],
  versions: readonly DeclaredVersion[],
  topics: readonly TopicToCreate[],
  properties: Readonly<Record<string, string>>,
): Promise<PreparedSeeds> {
  const reserved = seeds.find(it => isReservedTopic(it.topic))
  if (reserved !== undefined)
    throw badInput(prefixOrigin(reserved.origin, `the internal topic ${reserved.topic} cannot be seeded`))
  const encoders = new SeedEncoders(versions)
  const collector = new SeedCollector(encoders)
  for (const seed of seeds) await collector.add(seed)
  const { byTopic } = collector
  for (const { name, partitions, configs = {} } of topics) {
    const readConfig = (config: string) => configs[config] ?? properties[topicConfig(config)?.brokerProperty ?? '']
    const limits = toLimits(name, partitions ?? Number(properties['num.partitions'] ?? 1), readConfig)
    const problem = findRejection(byTopic.get(name)?.records ?? [], limits)
    if (problem !== undefined) throw badInput(problem)
  }
  const names = [...byTopic.keys()]
  return {
    topics: names,
    usesSchemas: encoders.isUsed,
    listRecords: topic => byTopic.get(topic)?.records ?? [],
    async apply({ client, host, report, hasLocalHistory }, schemaIds, ledger) {
      encoders.stampIds(schemaIds)
      const seededIds = ledger && (await findSeededIds(client, ledger, names))
      await client.refresh(names)
      // A topic that could not be created has been reported.
      const available = hasLocalHistory ? (await describeTopics(client, names)).map(it => it.name) : names
      const blocked = new Set<string>()
      const pending = await Promise.all(
        [...byTopic].map(async ([name, { records, notes, schemaIndexes }]) => {
          if (records.length === 0) report.notes.push(...notes)
          if (schemaIndexes.some(index => schemaIds[index] === undefined)) blocked.add(name)
          const missing = available.includes(name) ? records.filter(it => seededIds?.has(it.id) !== true) : []
          return missing.length === 0 ? [] : [{ ...(await fetchLimits(client, name)), records: missing, notes }]
        }),
      )
      const accepted: (TopicSeeds & { readonly notes: readonly string[] })[] = []
      for (const topic of pending.flat()) {
        const problem = blocked.has(topic.name)
          ? `${topic.name} needs a schema that is not registered`
          : findRejection(topic.records, topic)
        if (problem === undefined) accepted.push(topic)
        else {
          blocked.add(topic.name)
          report.skipped.push(`${problem}, so the topic was not seeded.`)
        }
      }
      requireSpace(accepted, host)
      if (accepted.length > 0) await produceSeeds(client, accepted, ledger)
      for (const topic of accepted) {
        report.changes.push(`Seeded ${topic.name} with ${plural(topic.records.length, 'record')}.`)
        report.notes.push(...topic.notes)
      }
      return blocked
    },
  }
}

interface TopicLimits {
  readonly name: string
  readonly partitionCount: number
  readonly isCompacted: boolean
  readonly batchBytesMax: number
}

interface TopicSeeds extends TopicLimits {
  readonly topicId: string
  readonly records: readonly EncodedSeed[]
}

function toLimits(name: string, partitionCount: number, readConfig: (name: string) => string | null | undefined): TopicLimits {
  const read = (config: string) => readConfig(config) ?? topicConfigText({}, config)
  const batchBytesMax = Math.min(Number(read('max.message.bytes')), Number(read('segment.bytes')))
  return { name, partitionCount, isCompacted: read('cleanup.policy').includes('compact'), batchBytesMax }
}

export async function fetchLimits(client: KafkaClient, name: string) {
  const [{ topicId, partitions }, configs] = await Promise.all([client.topic(name), describeTopicConfigs(client, name)])
  return { ...toLimits(name, partitions.length, config => configs.find(it => it.name === config)?.value), topicId }
}

function findRejection(records: readonly EncodedSeed[], { name, partitionCount, isCompacted, batchBytesMax }: TopicLimits) {
  for (const { key, partition, batchBytes, origin } of records) {
    if (isCompacted && key === null) return prefixOrigin(origin, `${name} is compacted, but the record has no key or keyField`)
    if (partition !== null && partition >= partitionCount)
      return prefixOrigin(
        origin,
        `the record is for partition ${partition}, but ${name} has ${plural(partitionCount, 'partition')}`,
      )
    if (batchBytes > batchBytesMax)
      return prefixOrigin(
        origin,
        `the record needs ${formatBytes(batchBytes)}, more than max.message.bytes or segment.bytes of ${name} allows`,
      )
  }
  return undefined
}

/** The brokers let seeds into the disk's reserve, so that a reset works on a full disk. Only small ones may use that. */
const reserveBytesMax = 1_048_576

function requireSpace(topics: readonly TopicSeeds[], host: ApplyContext['host']): void {
  const replicas = Math.min(3, host.shape.ports.length)
  const bytes = replicas * topics.reduce((sum, { records }) => records.reduce((total, it) => total + it.batchBytes, sum), 0)
  const disk = bytes > reserveBytesMax ? host.measureDisk() : undefined
  if (disk !== undefined && bytes > disk.freeBytes - disk.reserveBytes)
    throw refused(
      `the seed records need up to ${formatBytes(bytes)}, but the disk has only ${formatBytes(disk.freeBytes)} free, including its reserve`,
      'Free some space, for example with brokerbench snapshots remove.',
    )
}

function splitByPartition({ name: topic, topicId, partitionCount, records }: TopicSeeds) {
  const partitions = Array.from({ length: partitionCount }, (_, partition) => ({
    topic,
    topicId,
    partition,
    records: [] as EncodedSeed[],
  }))
  for (const record of records) {
    const { partition, key, index } = record
    partitions[partition ?? (key === null ? index % partitionCount : partitionOfKey(key, partitionCount))]?.records.push(record)
  }
  return partitions.filter(it => it.records.length > 0)
}

/** The records get the current time, because retention would soon delete them if they had a file's old timestamps. */
async function produceSeeds(client: KafkaClient, topics: readonly TopicSeeds[], ledger: SeedLedger | undefined): Promise<void> {
  const partitions = topics.flatMap(splitByPartition)
  const sizeLimits = topics.map(it => it.batchBytesMax)
  const bufferBytes = Math.max(33_554_432, ...sizeLimits)
  const properties = {
    'linger.ms': 20,
    'batch.size': Math.min(65_536, ...sizeLimits),
    'max.request.size': bufferBytes,
    'buffer.memory': bufferBytes,
    'max.in.flight.requests.per.connection': 1,
  }
  // After any failure, each partition must have a prefix of its records.
  const producer = new KafkaProducer(properties, client, {}, { stopsAtFailure: true })
  try {
    const [{ producerId }, ranges] = await Promise.all([
      producer.ready(),
      offsetRanges(client, partitions, { isolation: 'read_uncommitted' }),
    ])
    const startedAtMs = Date.now()
    const runs = partitions.map(({ topicId, partition, records }, index): SeedRun => {
      const ids = records.map(it => it.id).join(' ')
      return { topicId, partition, producerId, startedAtMs, fromOffset: ranges[index]?.endOffset ?? 0, ids }
    })
    ledger?.runs.push(...runs)
    await ledger?.save()
    const inFlight = createInFlightLimiter()
    for (const [index, { topic, partition, records }] of partitions.entries()) {
      const finishRun = ({ offset }: { readonly offset: number }) => {
        if (offset >= 0) (runs[index] as SeedRun).lastOffset = offset
      }
      for (const record of records) {
        await inFlight.waitForRoom()
        const sending = producer.send({ topic, partition, key: record.key, value: record.value, headers: record.headers })
        inFlight.add(record === records.at(-1) ? sending.then(finishRun) : sending, record.batchBytes)
      }
    }
    await Promise.all([producer.flush(), inFlight.drain()])
    await ledger?.save()
  } finally {
    await producer.close()
  }
}
