// Finds out which topics still use a schema, from a sample of their newest records. A key or value is *framed* if it names its schema,
// usually by an id in its first bytes.
import type { ParsedOf } from '../../contract/contract.ts'
import type { SchemaUse, SchemaUses } from '../../contract/views/registry.ts'
import { reasonOf } from '../../base/failures.ts'
import { mapConcurrently } from '../../base/scheduling/async.ts'
import { sampleNewestByPartition } from '../reading/newest-records.ts'
import { findFramedParts, schemaIdOf, type RecordPartToCheck, findVersionsByIds } from './framed-parts.ts'
import type { CheckSources } from './check-records.ts'

const recordsPerTopic = 100
const topicConcurrency = 4

/** Finds the topics whose newest records use `version` of a subject, or any of its versions if that is null. */
export async function findSchemaUses(
  { client, registry, schemas }: CheckSources,
  { subject, version, topics }: ParsedOf<'registry.uses'>,
  signal: AbortSignal,
): Promise<SchemaUses> {
  // Describes what could not be read, for the user.
  const missing: string[] = []
  // Apicurio has a second kind of schema id, which changes how the framing is read.
  const hasGlobalIds = schemas.hasGlobalIds === true
  const samples = await mapConcurrently(topics, topicConcurrency, async topic => {
    try {
      const { taken: records, missing: readProblems } = await sampleNewestByPartition(client, topic, {
        count: recordsPerTopic,
        signal,
      })
      missing.push(...readProblems)
      return { topic, framed: findFramedParts(records, { topic, parts: ['key', 'value'], hasGlobalIds }) }
    } catch (error) {
      signal.throwIfAborted()
      missing.push(`${topic}: ${reasonOf(error)}`)
      return { topic, framed: [] }
    }
  })
  const schemaIds = new Set(samples.flatMap(({ framed }) => framed.flatMap(it => schemaIdOf(it.framing) ?? [])))
  const versionsById = await findVersionsByIds(registry, subject, schemaIds, signal)
  const uses = samples.flatMap(({ topic, framed }) => countUses(topic, framed, versionsById))
  return { uses: uses.filter(use => version === null || use.version === version), topics: topics.length, missing }
}

/** Returns one entry for each schema version in the topic's keys and in its values, with the record count and the newest timestamp. */
function countUses(
  topic: string,
  framed: readonly RecordPartToCheck[],
  versionsById: ReadonlyMap<number, number>,
): readonly SchemaUse[] {
  const uses = new Map<string, SchemaUse>()
  for (const { part, framing, taken: sampled } of framed) {
    const schemaId = schemaIdOf(framing)
    const version = schemaId === undefined ? undefined : versionsById.get(schemaId)
    if (version === undefined) continue
    const key = `${part} ${version}`
    const { records, timestampMs } = uses.get(key) ?? { records: 0, timestampMs: 0 }
    const newestMs = Math.max(timestampMs, sampled.record.timestampMs)
    uses.set(key, { topic, part, version, records: records + 1, timestampMs: newestMs })
  }
  return [...uses.values()]
}
