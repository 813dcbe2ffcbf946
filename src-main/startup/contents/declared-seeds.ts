import { describeTopics, type TopicToCreate } from '../../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { DeliveryCallback } from '../../../broker-core/client/producer/producer-types.ts'
import { badInput, refused } from '../../base/failures.ts'
import { isReservedTopic } from '../../base/internal-topics.ts'
import { deferWasmOptimization } from '../../base/process/heap-trimmer.ts'
import { mapConcurrently } from '../../base/scheduling/async.ts'
import { InFlightLimiter } from '../../records/produce/in-flight-limiter.ts'
import { CheckedProducer } from '../../records/produce/write-check/checked-producer.ts'
import type { AdmittedRecord } from '../../records/produce/write-check/write-gate.ts'
import { bareSubject } from '../../schema-registry/subject-name.ts'
import type { Seed } from '../../settings/project/cluster-description.ts'
import { formatBytes, plural } from '../../shared/text/numbers.ts'
import { joinHint } from '../../shared/wording/failure-text.ts'
import { type AdmittedSeeds, admitSeeds, checkDeclaredLimits, largeSeedCount, measureBatchBytes } from './admit-seeds.ts'
import { type ApplyContext, prefixOrigin } from './contents-target.ts'
import type { DeclaredVersion, SchemaIds } from './declared-schemas.ts'
import { SeedEncoders } from './seed-encoders.ts'
import { findSeededIds, type IdList, type SeedLedger, type SeedRun } from './seed-ledger.ts'
import { collectSeeds } from './seed-records.ts'
import type { SeedList } from './seed-store.ts'

export interface PreparedSeeds {
  readonly topics: readonly string[]
  readonly usesSchemas: boolean
  findRecords(topic: string): SeedList | undefined
  /** Produces the records that the ledger does not know, or all records without one. Returns the topics that cannot be seeded. */
  apply(context: ApplyContext, schemaIds: SchemaIds, ledger: SeedLedger | undefined): Promise<ReadonlySet<string>>
}

/** Each topic looks up its subjects. Thousands of lookups at once would each open a connection, and might time out. */
const concurrentTopicsMax = 8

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
  const { store, byTopic } = await collectSeeds(seeds, encoders)
  if (store.count >= largeSeedCount) deferWasmOptimization()
  for (const topic of topics) {
    const records = byTopic.get(topic.name)?.records
    if (records !== undefined) checkDeclaredLimits(topic, properties, records)
  }
  // Every test begins with the same records, even if an earlier one has registered a subject for these topics.
  const plainTopics = new Set<string>()
  const names = [...byTopic.keys()]
  return {
    topics: names,
    usesSchemas: encoders.isUsed,
    findRecords: topic => byTopic.get(topic)?.records,
    async apply(context, schemaIds, ledger) {
      const { client, host, report, hasLocalHistory, isEphemeral } = context
      store.schemaIds = schemaIds
      const seededIds = ledger && (await findSeededIds(client, ledger, names))
      await client.refresh(names)
      // A topic that could not be created has been reported.
      const available = new Set(hasLocalHistory ? (await describeTopics(client, names)).map(it => it.name) : names)
      const lacksSubject = await listSubjectsIfNew(context)
      const blocked = new Set<string>()
      const pending = await mapConcurrently(
        [...byTopic],
        concurrentTopicsMax,
        async ([name, { records, notes, schemaIndexes }]) => {
          if (records.count === 0) report.notes.push(...notes)
          if (schemaIndexes.some(index => schemaIds[index] === undefined)) blocked.add(name)
          const isSeeded = markSeeded(records, seededIds?.get(name) ?? [])
          if (!available.has(name) || !isSeeded.includes(0)) return []
          const verdict = blocked.has(name)
            ? { problem: `${name} needs a schema that is not registered` }
            : await admitSeeds(context, name, records, {
                encodesText: !plainTopics.has(name),
                isMissing: it => isSeeded[it] === 0,
                lacksSubject,
              })
          return [{ name, notes, verdict }]
        },
      )
      const accepted: TopicSeeds[] = []
      for (const { verdict, ...topic } of pending.flat())
        if ('problem' in verdict) {
          // Nobody reads a test cluster's report, and its tests would run without their seeds.
          if (isEphemeral) throw badInput(verdict.problem, verdict.hint)
          blocked.add(topic.name)
          report.skipped.push(joinHint({ message: `${verdict.problem}, so the topic was not seeded.`, hint: verdict.hint }))
        } else {
          accepted.push({ ...topic, ...verdict })
          if (isEphemeral && !verdict.hasEncodedText) plainTopics.add(topic.name)
        }
      requireSpace(accepted, host)
      if (accepted.length > 0) await produceSeeds(client, accepted, ledger)
      for (const topic of accepted) {
        report.changes.push(`Seeded ${topic.name} with ${plural(topic.count, 'record')}.`)
        report.notes.push(...topic.notes)
      }
      return blocked
    },
  }
}

/** Saves two lookups for each topic. Only a project's new cluster is known to have no aliases, which the list of subjects leaves out. */
async function listSubjectsIfNew({ registry, isProject, hasLocalHistory }: ApplyContext) {
  if (registry === undefined || isProject !== true || hasLocalHistory) return undefined
  // Test clusters without schemas start without that code.
  const { fetchSubjectNames } = await import('./declared-schemas.ts')
  const subjects = await fetchSubjectNames(registry).catch(() => undefined)
  // The write checks decide whether an outage matters.
  if (subjects === undefined) return undefined
  const bareNames = new Set([...subjects].map(bareSubject))
  return (name: string): boolean => !bareNames.has(name)
}

/** Returns 1 at the index of each record that one of the runs has, and otherwise 0. */
function markSeeded(records: SeedList, idsOfRuns: readonly IdList[]): Uint8Array {
  const isSeeded = new Uint8Array(records.count)
  for (const ids of idsOfRuns)
    for (const id of ids) {
      const index = records.findIndex(id)
      if (index !== undefined) isSeeded[index] = 1
    }
  return isSeeded
}

interface TopicSeeds extends AdmittedSeeds {
  readonly name: string
  readonly notes: readonly string[]
}

/** The brokers let seeds into the disk's reserve, so that a reset works on a full disk. Only small ones may use that. */
const reserveBytesMax = 1_048_576

function requireSpace(topics: readonly TopicSeeds[], host: ApplyContext['host']): void {
  const replicas = Math.min(3, host.shape.ports.length)
  const bytes = replicas * topics.reduce((sum, it) => sum + it.bytes, 0)
  const disk = bytes > reserveBytesMax ? host.measureDisk() : undefined
  if (disk !== undefined && bytes > disk.freeBytes - disk.reserveBytes)
    throw refused(
      `the seed records need up to ${formatBytes(bytes)}, but the disk has only ${formatBytes(disk.freeBytes)} free, including its reserve`,
      'Free some space, for example with brokerbench snapshots remove.',
    )
}

/** The records get the current time, because retention would soon delete them if they had a file's old timestamps. */
async function produceSeeds(client: KafkaClient, topics: readonly TopicSeeds[], ledger: SeedLedger | undefined): Promise<void> {
  const partitions = topics.flatMap(it => it.partitions)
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
  const producer = new CheckedProducer(properties, client, { stopsAtFailure: true })
  try {
    const { producerId } = await producer.ready()
    const startedAtMs = Date.now()
    const inFlight = new InFlightLimiter()
    const senders = new Map(
      partitions.map(seeds => {
        const { topicId, partition, fromOffset, ids, followsTopic } = seeds
        const run = {
          topicId,
          partition,
          producerId,
          startedAtMs,
          fromOffset,
          ids,
          ...(followsTopic && { followsTopic }),
        }
        ledger?.runs.push(run)
        return [seeds, createRunSender(producer, inFlight, run)]
      }),
    )
    await ledger?.save()
    for (const topic of topics)
      await topic.readmit((record, target) => {
        senders.get(target)?.(record)
        return inFlight.hasRoom ? undefined : inFlight.waitForRoom()
      })
    await Promise.all([producer.flush(), inFlight.drain()])
    await ledger?.save()
  } finally {
    await producer.close()
  }
}

/**
 * Returns a function that sends the records of a run, and completes the run with the last acknowledgement. They share a callback,
 * because one for each would live long enough to fill the old generation with garbage.
 */
function createRunSender(producer: CheckedProducer, inFlight: InFlightLimiter, run: SeedRun) {
  const unacknowledgedSizes: number[] = []
  let acknowledgedCount = 0
  const onDelivery: DeliveryCallback = (error, metadata) => {
    if (metadata === undefined) return inFlight.fail(error)
    acknowledgedCount += 1
    if (acknowledgedCount === run.ids.count && metadata.offset >= 0) run.lastOffset = metadata.offset
    inFlight.remove(unacknowledgedSizes.shift() ?? 0)
  }
  return (record: AdmittedRecord): void => {
    const bytes = measureBatchBytes(record)
    unacknowledgedSizes.push(bytes)
    inFlight.add(bytes)
    producer.sendTo(run.partition, record, onDelivery)
  }
}
