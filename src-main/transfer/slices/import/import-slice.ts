// Imports a slice into the local cluster. A slice is an extract of another cluster: a range of offsets (`from`, `to`) of each partition of
// some topics, with their schemas and committed offsets. Records keep their offsets. If a schema gets another id in the local registry,
// the ids in the records are rewritten ("renumbered"). Each step is first written to a journal, so that it can be rolled back.
import { listGroups } from '../../../../broker-core/client/admin/groups.ts'
import { createTopics, describeTopics } from '../../../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { toClientError, cancelled, badInput, refused } from '../../../base/failures.ts'
import { discardPath, removePath } from '../../../base/files/file-operations.ts'
import type { SliceContents, SlicedGroup, SlicedTopic } from '../../../contract/slice-contents.ts'
import { waitForMetadataSync, pollUntil } from '../../../local-cluster/metadata-sync.ts'
import type { ClusterHost } from '../../../local-cluster/cluster-host.ts'
import type { Slice } from '../bundle/slice.ts'
import { newImportJournalPath } from '../../../settings/directories.ts'
import { type RegistryClient, orFailure } from '../../../connections/registry/client.ts'
import { indexSchemas, type SchemaLookUp } from '../source-schemas.ts'
import { checkImport, checkDiskSpace } from './check-import.ts'
import { ImportJournal, stepsOfKind } from './import-journal.ts'
import { SchemaImporter } from './import-schemas.ts'
import { openToProducers, importedSettings, settingsDuringImport } from './import-settings.ts'
import { BatchRenumberer } from './renumber-batches.ts'
import { removeGroups, removeSchemas, removeTopics, restoreModes } from './recover-import.ts'
import { alterGroupOffsets } from '../../../../broker-core/client/admin/group-offsets.ts'
import { alterShareOffsets } from '../../../../broker-core/client/admin/share-offsets.ts'
import { offsetRanges } from '../../../../broker-core/client/admin/offsets.ts'
import type { KafkaErrorName } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import { PartitionImport } from './partition-import.ts'

/** The local cluster. */
export interface ImportTarget {
  readonly host: Pick<ClusterHost, 'broker' | 'shape'>
  readonly client: KafkaClient
  /** Undefined if the cluster runs without a schema registry. */
  readonly registry: RegistryClient | undefined
}

export interface ImportOptions {
  /** Maps topics of the slice to different local names. */
  readonly names?: Readonly<Record<string, string>>
  readonly signal?: AbortSignal
  /** `fraction` ranges from 0 to 1. */
  readonly onProgress?: (progress: { readonly records: number; readonly fraction: number }) => void
}

/**
 * Imports the topics, schemas and committed offsets of a slice into the local cluster, and returns notes on how they differ from the
 * source. Rolls back if it fails or is cancelled; after a crash, the next start does. Throws FailureError or KafkaClientError.
 */
export async function importSlice(slice: Slice, target: ImportTarget, options: ImportOptions = {}): Promise<readonly string[]> {
  const job = new SliceImport(slice, target, options)
  try {
    return await job.run()
  } catch (error) {
    // Report the original error rather than a follow-up error from the rollback.
    await job.undo().catch(() => undefined)
    throw options.signal?.aborted === true ? cancelled(options.signal) : error
  }
}

class SliceImport {
  readonly #slice: Slice
  readonly #contents: SliceContents
  readonly #target: ImportTarget
  readonly #localNames: ReadonlyMap<string, string>
  readonly #signal: AbortSignal
  readonly #onProgress: ImportOptions['onProgress']
  readonly #journal: ImportJournal
  readonly #schemaImporter: SchemaImporter | undefined
  readonly #topics: LocalTopic[] = []
  readonly #notes: string[] = []
  readonly #imported = { records: 0, bytes: 0 }
  #schemaLookUp: SchemaLookUp | undefined

  constructor(slice: Slice, target: ImportTarget, { names = {}, onProgress, signal }: ImportOptions) {
    this.#slice = slice
    this.#contents = slice.contents
    this.#target = target
    this.#localNames = new Map(Object.entries(names))
    this.#signal = signal ?? new AbortController().signal
    this.#onProgress = onProgress
    this.#journal = new ImportJournal(newImportJournalPath(target.host.shape.dataDirectory))
    this.#schemaImporter =
      target.registry && new SchemaImporter(target.registry, this.#journal, subject => this.#localSubject(subject))
  }

  async run(): Promise<readonly string[]> {
    const { groups, topics } = this.#contents
    await checkImport(this.#target, { topics: topics.map(topic => this.#localName(topic.name)), groups })
    await this.#createTopics()
    await this.#importSchemas()
    for (const topic of this.#topics) await this.#importTopicRecords(topic)
    await this.#importGroups()
    this.#signal.throwIfAborted()
    await this.#openTopics()
    // If the file is locked and stays behind, the next start sees from it that the import was complete.
    await discardPath(this.#journal.path)
    return this.#notes
  }

  /** Rolls back the import. If that fails too, the journal is left for the next start. */
  async undo(): Promise<void> {
    const { client, registry } = this.#target
    const { path, steps } = this.#journal
    // Once the topics are being opened to producers, they may hold new records and must not be deleted.
    if (stepsOfKind(steps, 'open').length > 0) return
    const names = this.#topics.map(topic => topic.name)
    await removeTopics(client, names)
    await removeGroups(client, steps, names)
    if (registry !== undefined) {
      await restoreModes(registry, steps)
      await removeSchemas(registry, steps)
    }
    await removePath(path)
  }

  #localName(topic: string): string {
    return this.#localNames.get(topic) ?? topic
  }

  /** Subjects are named after their topic, so `orders-value` is renamed if `orders` is. */
  #localSubject(subject: string): string {
    return subject.replace(/^.+(?=-(?:key|value)$)/, topic => this.#localName(topic))
  }

  /** Creates the topics with configs that reject producers until `#openTopics`. */
  async #createTopics(): Promise<void> {
    const { client, host } = this.#target
    let replicationFactor = 1
    for (const source of this.#contents.topics) {
      this.#signal.throwIfAborted()
      const name = this.#localName(source.name)
      await this.#journal.add({ kind: 'topic', name })
      const [created] = await createTopics(client, [
        { name, partitions: source.partitions.length, configs: settingsDuringImport },
      ])
      if (created?.error !== 'NONE')
        throw toClientError(created?.error ?? 'UNKNOWN_SERVER_ERROR', created?.message ?? 'it was not created', { topic: name })
      this.#topics.push({ name, topicId: created.topicId, source })
      await this.#journal.add({ kind: 'topic', name, topicId: created.topicId })
      replicationFactor = created.replicationFactor
    }
    await checkDiskSpace(host.shape.dataDirectory, replicationFactor * this.#slice.bytes)
  }

  async #importSchemas(): Promise<void> {
    const { schemas } = this.#contents
    const importer = this.#schemaImporter
    if (importer === undefined) {
      if (schemas.length > 0) this.#notes.push('The schemas were left out, because no schema registry runs beside this cluster.')
      return
    }
    await orFailure('register the schemas of the slice', () => importer.run(schemas, this.#signal))
    for (const [id, newId] of importer.newIds)
      this.#notes.push(`The id ${id} belongs to another schema here, so that of the slice is now ${newId}, also in the records.`)
  }

  async #importTopicRecords(topic: LocalTopic): Promise<void> {
    const imported = this.#imported
    const onPiece = (records: number, bytes: number) => {
      imported.records += records
      imported.bytes += bytes
      this.#onProgress?.({ records: imported.records, fraction: Math.min(1, imported.bytes / this.#slice.bytes) })
    }
    const renumberer = await this.#createRenumberer(topic)
    const endOffsets = await importRecords(
      { ...this.#target, slice: this.#slice, renumberer, signal: this.#signal, onPiece },
      topic,
    )
    if (renumberer?.hasRejected === true)
      this.#notes.push(`Some records of ${topic.name} begin like a schema id but don't match that schema, so they are unchanged.`)
    if (topic.source.partitions.some(({ to }, partition) => endOffsets[partition] !== to))
      this.#notes.push(`${topic.name} ends within a transaction. Its abort marker takes an offset after the slice.`)
  }

  async #createRenumberer({ source }: LocalTopic): Promise<BatchRenumberer | undefined> {
    const newIds = this.#schemaImporter?.newIds
    if (newIds === undefined || newIds.size === 0) return undefined
    this.#schemaLookUp ??= await indexSchemas(this.#contents.schemas)
    return new BatchRenumberer(source.name, this.#schemaLookUp, newIds, this.#target.client.env)
  }

  async #importGroups(): Promise<void> {
    const { client } = this.#target
    const { groups } = this.#contents
    const existing = new Set(groups.length === 0 ? [] : (await listGroups(client)).groups.map(group => group.groupId))
    for (const group of groups) {
      if (!existing.has(group.name)) await this.#journal.add({ kind: 'group', name: group.name, isShare: group.kind === 'share' })
      this.#notes.push(...(await importGroup(client, group, this.#topics)))
    }
  }

  /** The point of no return: producers may write as soon as a topic has its final configs. */
  async #openTopics(): Promise<void> {
    const { client } = this.#target
    const topics = this.#topics.map(({ name, source }) => ({ name, ...importedSettings(source.settings) }))
    await this.#journal.add({ kind: 'open', topics: topics.map(({ name, settings }) => ({ name, settings })) })
    for (const { name, refused, settings } of topics) {
      if (refused.length > 0) this.#notes.push(`${name} lacks settings that these brokers do not take: ${refused.join(', ')}.`)
      await openToProducers(client, name, settings)
    }
    await waitForMetadataSync(client)
  }
}

interface RecordImport {
  readonly slice: Slice
  readonly client: KafkaClient
  readonly host: Pick<ClusterHost, 'broker'>
  /** Undefined if all schemas have kept their ids. */
  readonly renumberer: BatchRenumberer | undefined
  readonly signal: AbortSignal
  /** Reports progress after each piece, which is a few megabytes of whole batches. */
  readonly onPiece: (records: number, bytes: number) => void
}

/** A newly created, empty topic, and the slice's topic that is imported into it. */
interface LocalTopic {
  readonly name: string
  readonly topicId: string
  readonly source: SlicedTopic
}

/** Resolves with the end offset of each partition, once all in-sync replicas have the records. Throws FailureError. */
async function importRecords(job: RecordImport, topic: LocalTopic): Promise<readonly number[]> {
  if (job.renumberer !== undefined) await observeAllRecords(job, topic.source, job.renumberer)
  const endOffsets: number[] = []
  for (const partition of topic.source.partitions.keys()) endOffsets.push(await importPartition(job, topic, partition))
  const partitions = endOffsets.map((_end, partition) => ({ topic: topic.name, partition }))
  const isReplicated = async () =>
    (await offsetRanges(job.client, partitions, { signal: job.signal })).every(it => it.endOffset === endOffsets[it.partition])
  await pollUntil(isReplicated, `the followers have not copied ${topic.name}`)
  return endOffsets
}

/** The renumberer has to see all records of a topic before it rewrites any, so that it treats equal keys alike. */
async function observeAllRecords(
  { slice, signal }: RecordImport,
  { name, partitions }: SlicedTopic,
  renumberer: BatchRenumberer,
) {
  for (const partition of partitions.keys())
    for await (const piece of slice.batchesOf(name, partition)) {
      signal.throwIfAborted()
      reportErrorsAsDamage(`${name}-${partition}`, () => renumberer.observe(piece))
    }
}

/** Appends the partition's batches to its leader, and returns the new end offset. */
async function importPartition(job: RecordImport, topic: LocalTopic, partition: number): Promise<number> {
  const { client, renumberer, onPiece, slice } = job
  const offsetRange = topic.source.partitions[partition] as SlicedTopic['partitions'][number]
  const partitionImport = new PartitionImport(offsetRange, client.env)
  const append = createLeaderAppender(job, topic, partition)
  for await (const piece of slice.batchesOf(topic.source.name, partition)) {
    const { endOffset, records: recordsBefore } = partitionImport
    const batches = reportErrorsAsDamage(`${topic.source.name}-${partition}`, () => {
      const renumbered = renumberer?.renumber(piece) ?? piece
      // Validates the batches, rewrites their producer ids in place, and advances `endOffset` and `records`.
      partitionImport.take(renumbered)
      return renumbered
    })
    await append({ endOffset, batches, isLast: false })
    onPiece(partitionImport.records - recordsBefore, piece.length)
  }
  const { endOffset } = partitionImport
  // The ending aborts transactions that are still open, or fills the last offsets if they have no records.
  await append({ endOffset, batches: partitionImport.ending(), isLast: true })
  return partitionImport.endOffset
}

function reportErrorsAsDamage<T>(partition: string, check: () => T): T {
  try {
    return check()
  } catch (error) {
    throw badInput(`the records of ${partition} are damaged: ${(error as Error).message}`, 'Take the slice again.')
  }
}

/** Appends batches to a log that currently ends at `endOffset`. */
type Append = (next: { readonly endOffset: number; readonly batches: Uint8Array; readonly isLast: boolean }) => Promise<void>

/** Appends to the new partition, waiting for a leader if necessary. After a leader change, the log must end at the expected offset. */
function createLeaderAppender({ client, host, signal }: RecordImport, { name, topicId }: LocalTopic, partition: number): Append {
  // -1 while the leader is unknown. `place` writes batches directly into a broker's log, at their own offsets.
  let leader = -1
  return next =>
    pollUntil(async () => {
      signal.throwIfAborted()
      if (leader < 0) leader = (await describeTopics(client, [name], { signal }))[0]?.partitions[partition]?.leaderId ?? -1
      const error = leader < 0 ? 'NOT_LEADER_OR_FOLLOWER' : await host.broker(leader).place({ topicId, partition, ...next })
      if (error === 'NOT_LEADER_OR_FOLLOWER') leader = -1
      else if (error !== 'NONE') throw createAppendFailure(error, `${name}-${partition}`, leader)
      return error === 'NONE'
    }, `${name}-${partition} has got no leader`)
}

function createAppendFailure(error: KafkaErrorName, partition: string, leader: number): Error {
  if (error === 'KAFKA_STORAGE_ERROR') return refused(`broker ${leader} could not write ${partition}`, 'Its disk may be full.')
  const reason = error === 'BROKER_NOT_AVAILABLE' ? `broker ${leader} has ended` : 'its leader has changed'
  return refused(`${partition} could not be filled, because ${reason}`, 'Try again when all brokers run.')
}

/** Maps committed offsets to the local topics. Offsets outside the slice are clamped, because `auto.offset.reset` would otherwise apply. */
function toLocalOffsets({ positions }: SlicedGroup, topics: readonly LocalTopic[]) {
  const bySource = new Map(topics.map(topic => [topic.source.name, topic]))
  return positions.flatMap(position => {
    const topic = bySource.get(position.topic)
    const offsetRange = topic?.source.partitions[position.partition]
    if (topic === undefined || offsetRange === undefined) return []
    const offset = Math.min(Math.max(position.offset, offsetRange.from), offsetRange.to)
    return [{ ...position, topic: topic.name, offset, isMoved: offset !== position.offset }]
  })
}

/** Commits a group's offsets, and returns notes for the user. */
async function importGroup(client: KafkaClient, group: SlicedGroup, topics: readonly LocalTopic[]): Promise<string[]> {
  const positions = toLocalOffsets(group, topics)
  if (positions.length === 0) return []
  if (group.kind === 'share') await alterShareOffsets(client, group.name, positions)
  else {
    const failed = (await alterGroupOffsets(client, group.name, positions)).find(it => it.error !== 'NONE')
    if (failed !== undefined) throw toClientError(failed.error, 'its position could not be set', { group: group.name })
  }
  const clampedCount = positions.filter(it => it.isMoved).length
  const partitionsText = clampedCount === 1 ? '1 partition' : `${clampedCount} partitions`
  return clampedCount === 0
    ? []
    : [`${group.name} was outside of the slice in ${partitionsText}, and now stands at its nearest end.`]
}
