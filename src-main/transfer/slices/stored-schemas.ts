import { isDamaged } from '../../../broker-core/client/reading/fetched-batch.ts'
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { recordsOf } from '../../../broker-core/kafka/records/record-reader.ts'
import { schemasTopic } from '../../base/internal-topics.ts'
import type { SlicedSchema } from '../../contract/slice-contents.ts'
import type { SchemaKey } from '../../formats/decoders/schemas/schema-keys.ts'
import { parseRegistryRecord, type StoredVersion } from '../../schema-registry/storage/records.ts'
import { RegistryState } from '../../schema-registry/storage/registry-state.ts'
import { contextPrefix } from '../../connections/registry/schema-reader.ts'
import type { FetchedSchemas } from '../../connections/registry/schemas-by-id.ts'
import { countDataRecords, readChunks } from './read-topic.ts'
import { planTopics } from './plan-slice.ts'
import type { SliceContext } from './slice-source.ts'

/** The schemas of the default context only: other contexts reuse the same ids, and a slice has one schema per id. */
interface StoredRegistry {
  all(): SlicedSchema[]
  named(keys: readonly SchemaKey[]): Pick<FetchedSchemas, 'schemas' | 'problems'>
}

/** Confluent's registry and Brokerbench's both store their schemas in a topic. */
export async function hasSchemasTopic({ client, signal }: SliceContext): Promise<boolean> {
  return (await client.refresh([schemasTopic], { signal })).topics.get(schemasTopic)?.error === 'NONE'
}

/** Rebuilds a registry's state from the source's `_schemas` topic. */
export async function readStoredRegistry(context: SliceContext): Promise<StoredRegistry> {
  const { note } = context
  const state = await readState(context)
  const subjects = state.subjects().filter(subject => contextPrefix(subject) === '')
  if (subjects.length < state.subjects().length) note('Schemas in other contexts than the default one are not in the slice.')
  const versions = subjects.flatMap(subject => state.versionsOf(subject))
  const byId = groupedBy(versions, it => it.id)
  const idOf = (key: SchemaKey) => {
    const [, id, guid] = /^\/schemas\/(?:ids\/(\d+)|guids\/(.+))/.exec(key) ?? []
    return guid === undefined ? Number(id) : (state.withGuid(guid)[0]?.id ?? -1)
  }
  return {
    all: () => withReferences(state, byId, [...byId.keys()]),
    named: keys => ({
      schemas: withReferences(state, byId, keys.map(idOf)),
      problems: keys.filter(key => !byId.has(idOf(key))).map(key => ({ key, problem: 'it is not there', isMissing: true })),
    }),
  }
}

async function readState(context: SliceContext): Promise<RegistryState> {
  const state = new RegistryState()
  const text = new TextDecoder()
  const everything = { topics: null, partitions: null, start: { kind: 'oldest' }, untilMs: null } as const
  for (const topic of await planTopics(context, [schemasTopic], everything))
    await readChunks(context, topic, 30_000, async ({ batches }) => {
      for (const batch of batches) {
        if (isDamaged(batch)) context.note(`${schemasTopic} is damaged, so schemas may be missing.`)
        if (isDamaged(batch) || batch.outcome === 'aborted' || countDataRecords(batch.bytes) === 0) continue
        for (const { key, value } of recordsOf(batch.bytes, context.client.env.compression)) {
          const change = key && parseRegistryRecord({ key: text.decode(key), value: value && text.decode(value) })
          if (change) state.apply(change)
        }
      }
      return await Promise.resolve(true)
    })
  return state
}

function withReferences(state: RegistryState, byId: ReadonlyMap<number, readonly StoredVersion[]>, ids: readonly number[]) {
  const schemas: SlicedSchema[] = []
  const seen = new Set<number>()
  const referenced = new Set<StoredVersion>()
  const add = (id: number) => {
    const [first] = byId.get(id) ?? []
    if (first === undefined || seen.has(id)) return
    seen.add(id)
    const { type, schema, references } = first.content
    for (const needed of references.flatMap(it => state.version(it.subject, it.version) ?? [])) {
      referenced.add(needed)
      add(needed.id)
    }
    schemas.push({ id, type, schema, references: [...references], versions: [] })
  }
  for (const id of ids.toSorted((a, b) => a - b)) add(id)
  // Deleted versions are not registered again, unless another schema needs them.
  const versionsOf = (id: number) => (byId.get(id) ?? []).filter(it => !it.isDeleted || referenced.has(it))
  return schemas.map(it => ({ ...it, versions: versionsOf(it.id).map(({ subject, version }) => ({ subject, version })) }))
}
