import type { ParsedOf } from '../../contract/contract.ts'
import type { SchemaUse, SchemaUses } from '../../contract/views/registry.ts'
import { reasonOf } from '../../base/failures.ts'
import { mapConcurrently } from '../../base/scheduling/async.ts'
import { sampleNewestByPartition } from '../reading/newest-records.ts'
import { findFramedParts, schemaIdOf, type RecordPartToCheck, findVersionsByIds } from './framed-parts.ts'
import type { CheckSources } from './check-records.ts'

const recordsPerTopic = 100
const topicConcurrency = 4

/** Finds topics whose newest records use a version of a subject. Their consumers still need the schema. */
export async function findSchemaUses(
  { client, registry, schemas }: CheckSources,
  { subject, version, topics }: ParsedOf<'registry.uses'>,
  signal: AbortSignal,
): Promise<SchemaUses> {
  const missing: string[] = []
  const hasGlobalIds = schemas.hasGlobalIds === true
  const found = await mapConcurrently(topics, topicConcurrency, async topic => {
    try {
      const { taken, missing: unread } = await sampleNewestByPartition(client, topic, { count: recordsPerTopic, signal })
      missing.push(...unread)
      return { topic, framed: findFramedParts(taken, { topic, parts: ['key', 'value'], hasGlobalIds }) }
    } catch (error) {
      signal.throwIfAborted()
      missing.push(`${topic}: ${reasonOf(error)}`)
      return { topic, framed: [] }
    }
  })
  const ids = new Set(found.flatMap(({ framed }) => framed.flatMap(it => schemaIdOf(it.framing) ?? [])))
  const versions = await findVersionsByIds(registry, subject, ids, signal)
  const uses = found.flatMap(({ topic, framed }) => usesIn(topic, framed, versions))
  return { uses: uses.filter(use => version === null || use.version === version), topics: topics.length, missing }
}

function usesIn(
  topic: string,
  framed: readonly RecordPartToCheck[],
  versions: ReadonlyMap<number, number>,
): readonly SchemaUse[] {
  const uses = new Map<string, SchemaUse>()
  for (const { part, framing, taken } of framed) {
    const version = versions.get(schemaIdOf(framing) ?? -1)
    if (version === undefined) continue
    const key = `${part} ${version}`
    const { records, timestampMs } = uses.get(key) ?? { records: 0, timestampMs: 0 }
    const newestMs = Math.max(timestampMs, taken.record.timestampMs)
    uses.set(key, { topic, part, version, records: records + 1, timestampMs: newestMs })
  }
  return [...uses.values()]
}
