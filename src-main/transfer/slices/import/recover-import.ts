// Cleans up after a crash during the import of a slice (an extract of another cluster). An import notes each step in a journal file,
// and keeps its topics closed to producers (`max.message.bytes=0`). After the last record, it notes an `open` step and opens them.
import { existsSync } from 'node:fs'
import { z } from 'zod'
import { describeTopics, deleteTopics } from '../../../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { type ImportStep, readImportJournal, stepsOfKind } from './import-journal.ts'
import { isClosedToProducers, openToProducers } from './import-settings.ts'
import { committedOffsets } from '../../../../broker-core/client/admin/group-offsets.ts'
import { deleteGroups } from '../../../../broker-core/client/admin/groups.ts'
import { shareOffsets } from '../../../../broker-core/client/admin/share-offsets.ts'
import { KafkaClientError } from '../../../../broker-core/client/client-error.ts'
import { toClientError } from '../../../base/failures.ts'
import { discardPath, removePath } from '../../../base/files/file-operations.ts'
import { deleteSchemas } from '../../../connections/registry/changes.ts'
import type { RegistryClient } from '../../../connections/registry/client.ts'
import { subjectPath } from '../../../connections/registry/subjects.ts'
import { toReplacedMarkerPath } from '../../../settings/directories.ts'
import { modePath, restoreMode, unlessMissing } from './import-schemas.ts'

interface ImportTarget {
  readonly client: KafkaClient
  /** Undefined if the app is running without a schema registry. */
  readonly registry: RegistryClient | undefined
}

/**
 * Rolls back an import that was interrupted by a crash, or completes it if all records were imported. Returns log messages. Idempotent:
 * the journal is kept until nothing remains to be done.
 */
export async function recoverImport(journalPath: string, target: ImportTarget): Promise<string[]> {
  const steps = await readApplicableSteps(journalPath)
  const topics = await classifyTopics(target.client, steps)
  const [openStep] = stepsOfKind(steps, 'open')
  if (openStep === undefined) return await rollBackImport(journalPath, target, steps, topics)
  // All records had been imported, so it only remains to open the topics that are still closed.
  const closedTopics = openStep.topics.filter(({ name }) => topics.unfinished.includes(name))
  for (const { name, settings } of closedTopics) await openToProducers(target.client, name, settings)
  await removeJournal(journalPath)
  return closedTopics.map(({ name }) => `All records of ${name} had arrived, so the topic is now open to producers.`)
}

/**
 * Leaves out the schemas and groups if the cluster has been replaced, because those of the new cluster may have the same names and ids.
 * If a snapshot brings back the unfinished import, its schemas and groups are therefore kept too. The other steps still apply, because
 * they affect only topics that are still closed and subjects that are still in IMPORT mode.
 */
async function readApplicableSteps(journalPath: string): Promise<ImportStep[]> {
  const steps = await readImportJournal(journalPath)
  const isClusterReplaced = existsSync(toReplacedMarkerPath(journalPath))
  return isClusterReplaced ? steps.filter(({ kind }) => kind !== 'schema' && kind !== 'group') : steps
}

/** The marker is removed last, so that a crash cannot leave the journal without it. */
async function removeJournal(journalPath: string): Promise<void> {
  await removePath(journalPath)
  await discardPath(toReplacedMarkerPath(journalPath))
}

/** Removes the topics, groups and schemas that the import has created, as far as nobody is using them. Returns log messages. */
async function rollBackImport(
  journalPath: string,
  { client, registry }: ImportTarget,
  steps: readonly ImportStep[],
  topics: JournaledTopics,
): Promise<string[]> {
  await removeTopics(client, topics.unfinished)
  const removedGroups = await removeGroups(client, steps, topics.unfinished)
  let cleanedSubjects: string[] = []
  if (registry !== undefined) {
    await restoreModes(registry, steps)
    // A topic that is in use still needs the schemas.
    if (topics.inUse.length === 0) cleanedSubjects = await removeSchemas(registry, steps)
  }
  // The import puts a subject into IMPORT mode before it adds schemas, and notes that as a `mode` step. Without a registry, these changes
  // cannot be undone yet, so the journal is kept for a later start.
  const hasChangedRegistry = stepsOfKind(steps, 'mode').length > 0
  const isRegistryCleanupPending = hasChangedRegistry && registry === undefined
  if (!isRegistryCleanupPending) await removeJournal(journalPath)
  const removed = [
    ...describeNames('topic', topics.unfinished),
    ...describeNames('group', removedGroups),
    ...describeNames('new schema versions of subject', cleanedSubjects),
  ]
  if (removed.length === 0) return []
  const isSchemaRemovalPending = isRegistryCleanupPending && stepsOfKind(steps, 'schema').length > 0
  return [
    `Removed ${removed.join('; ')}. Import the slice again.`,
    ...(isSchemaRemovalPending ? ['Its schemas will be removed at the next start with a schema registry.'] : []),
  ]
}

const describeNames = (kind: string, names: readonly string[]): string[] =>
  names.length === 0 ? [] : [`${kind}${names.length === 1 ? '' : 's'} ${names.join(', ')}`]

/** The names of the topics in the journal that exist now. */
interface JournaledTopics {
  /** The topics that this import has created, and that are still closed to producers. */
  readonly unfinished: readonly string[]
  /** The topics that have since been opened, or created again under the same name. They must be kept. */
  readonly inUse: readonly string[]
}

async function classifyTopics(client: KafkaClient, steps: readonly ImportStep[]): Promise<JournaledTopics> {
  // A topic is noted twice: before it is created, and then with its id. The map keeps the later step.
  const journaledIds = new Map(stepsOfKind(steps, 'topic').map(step => [step.name, step.topicId]))
  const existingTopics = journaledIds.size === 0 ? [] : await describeTopics(client, [...journaledIds.keys()])
  const unfinished: string[] = []
  const inUse: string[] = []
  for (const { name, topicId } of existingTopics) {
    const journaledId = journaledIds.get(name)
    // The journal has no id if the crash happened while the topic was being created. The name must then suffice.
    const isSameTopic = journaledId === undefined || journaledId === topicId
    const isUnfinished = isSameTopic && (await isClosedToProducers(client, name))
    if (isUnfinished) unfinished.push(name)
    else inUse.push(name)
  }
  return { unfinished, inUse }
}

/** Deleting a topic also deletes its committed offsets. */
export async function removeTopics(client: KafkaClient, names: readonly string[]): Promise<void> {
  const outcomes = names.length === 0 ? [] : await deleteTopics(client, names)
  const failed = outcomes.find(({ error }) => error !== 'NONE' && error !== 'UNKNOWN_TOPIC_OR_PARTITION')
  if (failed !== undefined) throw toClientError(failed.error, 'it could not be deleted', { topic: failed.name })
}

/** Deletes the groups that an import created, unless they now have members or offsets in other topics. Returns their names. */
export async function removeGroups(
  client: KafkaClient,
  steps: readonly ImportStep[],
  topics: readonly string[],
): Promise<string[]> {
  const unused: string[] = []
  for (const { name, isShare } of stepsOfKind(steps, 'group')) {
    const offsets = await (isShare ? shareOffsets(client, name) : committedOffsets(client, name)).catch(ignoreMissingGroup)
    if (offsets.every(({ topic }) => topics.includes(topic))) unused.push(name)
  }
  return (await deleteGroups(client, unused)).filter(({ error }) => error === 'NONE').map(({ groupId }) => groupId)
}

function ignoreMissingGroup(error: unknown): [] {
  if (error instanceof KafkaClientError && error.code === 'GROUP_ID_NOT_FOUND') return []
  throw error
}

/** Takes subjects out of import mode, in which producers cannot register schemas. */
export async function restoreModes(registry: RegistryClient, steps: readonly ImportStep[]): Promise<void> {
  for (const { subject, before } of stepsOfKind(steps, 'mode')) {
    const current = await unlessMissing(registry.request(modePath(subject)), z.object({ mode: z.string() }))
    if (current?.mode === 'IMPORT') await restoreMode(registry, subject, before)
  }
}

/** Deletes the schema versions that an import added, in reverse order because of references. Returns their subjects. */
export async function removeSchemas(registry: RegistryClient, steps: readonly ImportStep[]): Promise<string[]> {
  const subjects = new Set<string>()
  for (const { subject, version, id } of stepsOfKind(steps, 'schema').toReversed()) {
    const path = `${subjectPath(subject)}/versions/${version}?deleted=true`
    const registered = await unlessMissing(registry.request(path), z.object({ id: z.number() }))
    // The version may not exist, or may hold a schema that is not from this import.
    if (registered?.id !== id) continue
    await deleteSchemas(registry, { subject, version, isPermanent: true }, AbortSignal.timeout(30_000))
    subjects.add(subject)
  }
  return [...subjects]
}
