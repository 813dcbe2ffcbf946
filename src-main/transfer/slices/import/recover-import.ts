// Cleans up after a crash during the import of a slice (an extract of another cluster). An import notes each step in a journal file,
// and keeps its topics closed to producers (`max.message.bytes=0`). After the last record, it notes an `open` step and opens them.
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
import { removePath } from '../../../base/files/file-operations.ts'
import { deleteSchemas } from '../../../connections/registry/changes.ts'
import type { RegistryClient } from '../../../connections/registry/client.ts'
import { subjectPath } from '../../../connections/registry/subjects.ts'
import { modePath, restoreMode, unlessMissing } from './import-schemas.ts'

/**
 * Rolls back an import that was interrupted by a crash, or completes it if all records were imported. Returns log messages. Idempotent:
 * the journal is kept until nothing remains to be done.
 */
export async function recoverImport(
  journalPath: string,
  target: { readonly client: KafkaClient; readonly registry: RegistryClient | undefined },
): Promise<string[]> {
  const { client, registry } = target
  const steps = await readImportJournal(journalPath)
  const { unfinished, inUse } = await classifyTopics(client, steps)
  const [openStep] = stepsOfKind(steps, 'open')
  if (openStep !== undefined) {
    const closedTopics = openStep.topics.filter(({ name }) => unfinished.includes(name))
    for (const { name, settings } of closedTopics) await openToProducers(client, name, settings)
    await removePath(journalPath)
    return closedTopics.map(({ name }) => `All records of ${name} had arrived, so the topic is now open to producers.`)
  }
  await removeTopics(client, unfinished)
  const groups = await removeGroups(client, steps, unfinished)
  if (registry !== undefined) await restoreModes(registry, steps)
  // A topic that was imported again or opened manually still needs the schemas.
  const subjects = registry === undefined || inUse.length > 0 ? [] : await removeSchemas(registry, steps)
  // A `mode` step means that the import has changed the schema registry. Without a registry, that cannot be undone yet.
  const needsRegistry = registry === undefined && stepsOfKind(steps, 'mode').length > 0
  if (!needsRegistry) await removePath(journalPath)
  const removed = [
    ...describeNames('topic', unfinished),
    ...describeNames('group', groups),
    ...describeNames('new schema versions of subject', subjects),
  ]
  if (removed.length === 0) return []
  return [
    `Removed ${removed.join('; ')}. Import the slice again.`,
    ...(needsRegistry ? ['Its schemas will be removed at the next start with a schema registry.'] : []),
  ]
}

const describeNames = (kind: string, names: readonly string[]): string[] =>
  names.length === 0 ? [] : [`${kind}${names.length === 1 ? '' : 's'} ${names.join(', ')}`]

/** A topic is `unfinished` if it has the journaled id and is still closed to producers. Any other is `inUse`, and must be kept. */
async function classifyTopics(client: KafkaClient, steps: readonly ImportStep[]) {
  const journaledIds = new Map(stepsOfKind(steps, 'topic').map(step => [step.name, step.topicId]))
  const unfinished: string[] = []
  const inUse: string[] = []
  for (const { name, topicId } of journaledIds.size === 0 ? [] : await describeTopics(client, [...journaledIds.keys()])) {
    // The journal has no id if the crash happened while the topic was being created.
    const isSameTopic = (journaledIds.get(name) ?? topicId) === topicId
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
    if (registered?.id !== id) continue
    await deleteSchemas(registry, { subject, version, isPermanent: true }, AbortSignal.timeout(30_000))
    subjects.add(subject)
  }
  return [...subjects]
}
