// Finds the schemas that belong in a slice (a selection of records that is taken from another cluster), and fetches them.
// A key or value refers to its schema by a *framing*: a prefix of a zero byte and a 4-byte id, or a header. Numbers can look like that too:
// the 64-bit key 20,000,000 is `00 00 00 00 01 31 2d 00`, which reads as id 1. Such false ids are dropped once the schemas are known.
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { SlicedSchema } from '../../contract/slice-contents.ts'
import type { SchemaKey } from '../../formats/decoders/schemas/schema-keys.ts'
import { isApicurio, registryClient } from '../../connections/registry/client.ts'
import { schemasById, type FetchedSchemas } from '../../connections/registry/schemas-by-id.ts'
import { countDataRecords, isUnreadable } from './read-topic.ts'
import type { SliceContext } from './slice-source.ts'
import { indexSchemas, type SchemaLookUp } from './source-schemas.ts'
import { hasSchemasTopic, readStoredRegistry } from './stored-schemas.ts'
import type { Compression } from '../../../broker-core/kafka/env/codec.ts'
import { getUint32 } from '../../../broker-core/kafka/base/bytes/big-endian.ts'
import { openRecords, type RecordCursor } from '../../../broker-core/kafka/records/record-reader.ts'
import { type Framing, readPrefixFraming, readHeaderFraming } from '../../formats/decoders/schemas/framings.ts'
import { hasTopicSubject, isNumberSize, SchemaIdFinder } from '../../formats/decoders/schemas/schema-ids.ts'
import { formatList } from '../../shared/text/lists.ts'

type KeyAndValueUsage = readonly [keys: SchemaUsage, values: SchemaUsage]

export interface SchemaCollector {
  /** Collects the schema ids that the records reference. */
  see(topic: string, batches: readonly Uint8Array[]): void
  /** Fetches the collected schemas. Those that cannot be fetched are reported as notes for the user. */
  fetch(): Promise<SlicedSchema[]>
}

/**
 * Schemas come from the registry, or else from the source's `_schemas` topic. A slice of all topics of a broker's log directory
 * includes every schema in `_schemas`, and not only the used ones.
 */
export async function createSchemaCollector(context: SliceContext, takesAllTopics: boolean): Promise<SchemaCollector> {
  const { registry, client, directory } = context
  const usesSchemasTopic = registry === null && (await hasSchemasTopic(context))
  if (usesSchemasTopic && takesAllTopics && directory !== null)
    return { see: () => undefined, fetch: async () => (await readStoredRegistry(context)).all() }
  const hasRegistry = registry !== null || usesSchemasTopic
  // Apicurio's registry has global ids, which may take 8 bytes.
  const hasGlobalIds = registry !== null && isApicurio(registry)
  const usagesByTopic = new Map<string, KeyAndValueUsage>()
  return {
    see(topic, batches) {
      // Without a registry, only one batch per topic is inspected, to warn that schemas may be missing.
      if (!hasRegistry && usagesByTopic.has(topic)) return
      const dataBatches = batches.filter(it => countDataRecords(it) > 0)
      for (const batch of hasRegistry ? dataBatches : dataBatches.slice(0, 1)) {
        const usages = usagesByTopic.get(topic) ?? [
          new SchemaUsage(topic, 'key', hasGlobalIds),
          new SchemaUsage(topic, 'value', hasGlobalIds),
        ]
        usagesByTopic.set(topic, usages)
        collectSchemaIds(batch, usages, client.env.compression)
      }
    },
    async fetch() {
      const usages = [...usagesByTopic.values()].flat()
      const fetched = hasRegistry ? await fetchUsedSchemas(context, usages) : undefined
      if (fetched === undefined) noteNoRegistry(context, usagesByTopic)
      else for (const usage of usages) noteProblems(context, usage, fetched.problems)
      return [...(fetched?.schemas ?? [])]
    },
  }
}

/** Fetches all candidates, uses them to drop the false ids, and fetches again without those if there were any. */
async function fetchUsedSchemas(context: SliceContext, usages: readonly SchemaUsage[]) {
  const listSchemaKeys = () => usages.flatMap(usage => usage.all().map(([key]) => key))
  const candidates = listSchemaKeys()
  const fetched = candidates.length === 0 ? undefined : await fetchByKeys(context, candidates)
  if (fetched === undefined) return undefined
  const lookUp = await indexSchemas(fetched.schemas)
  const missingKeys = new Set(fetched.problems.filter(it => it.isMissing).map(it => it.key))
  for (const usage of usages) usage.dropNumbers(lookUp, key => missingKeys.has(key))
  const used = listSchemaKeys()
  return used.length === candidates.length ? fetched : await fetchByKeys(context, used)
}

/** Returns undefined if there is no registry and the user isn't allowed to read `_schemas`. */
async function fetchByKeys(context: SliceContext, keys: readonly SchemaKey[]) {
  const { registry, signal } = context
  if (registry !== null) return await schemasById(registryClient(registry), keys, signal)
  try {
    return (await readStoredRegistry(context)).named(keys)
  } catch (error) {
    if (error instanceof KafkaClientError && error.code === 'TOPIC_AUTHORIZATION_FAILED') return undefined
    throw error
  }
}

function noteNoRegistry({ note }: SliceContext, usagesByTopic: ReadonlyMap<string, KeyAndValueUsage>): void {
  for (const [topic, [, values]] of usagesByTopic)
    if (values.all().length > 0)
      note(`The values of ${topic} seem to name schemas, but no registry was given to fetch them from.`)
}

function noteProblems({ note }: SliceContext, usage: SchemaUsage, problems: FetchedSchemas['problems']): void {
  const names = new Map(usage.all())
  const ownProblems = problems.filter(({ key }) => names.has(key))
  const listNames = (subset: typeof problems) => formatList(subset.flatMap(({ key }) => names.get(key) ?? []))
  const missing = ownProblems.filter(it => it.isMissing)
  const failed = ownProblems.filter(it => !it.isMissing)
  if (missing.length > 0)
    note(`The registry does not have what records seem to name for ${usage.subject}: ${listNames(missing)}.`)
  if (failed.length > 0)
    note(`The slice lacks ${listNames(failed)} of ${usage.subject}. The registry failed: ${failed[0]?.problem}.`)
  if (usage.isFull) note(`Records seem to name thousands of schemas for ${usage.subject}, and only the first were looked for.`)
}

/** The limit for a topic's keys or values. Further schemas are ignored, because binary data can look like any number of ids. */
const schemasMax = 5_000
const samplesMax = 16
/** A zero byte and a 4-byte id. */
const prefixBytes = 5

interface UsedSchema {
  readonly framing: Framing
  /** The number of records that refer to the schema. */
  records: number
  /** Samples of keys or values with this id that may be numbers or UUIDs (8 or 16 bytes). Undefined once the id is known to be real. */
  numbers: Uint8Array[] | undefined
}

/** Tracks the schemas that either the keys or the values of one topic reference. */
class SchemaUsage {
  readonly subject: string
  readonly #topic: string
  readonly #part: 'key' | 'value'
  readonly #hasGlobalIds: boolean
  readonly #usedSchemas = new Map<SchemaKey, UsedSchema>()
  /** Caches the schema of the previous record. */
  #previous: { readonly id: number; readonly found: UsedSchema } | undefined

  constructor(topic: string, part: 'key' | 'value', hasGlobalIds: boolean) {
    this.subject = `${topic}-${part}`
    this.#topic = topic
    this.#part = part
    this.#hasGlobalIds = hasGlobalIds
  }

  get isFull(): boolean {
    return this.#usedSchemas.size >= schemasMax
  }

  /** Returns the schemas with their display names, most frequent first. */
  all(): (readonly [SchemaKey, name: string])[] {
    return [...this.#usedSchemas].sort(([, a], [, b]) => b.records - a.records).map(([key, { framing }]) => [key, framing.name])
  }

  /** Drops ids that are really the first bytes of numbers, so that a slice doesn't include unrelated schemas. */
  dropNumbers(lookUp: SchemaLookUp, isMissing: (key: SchemaKey) => boolean): void {
    const finder = new SchemaIdFinder(this.#topic, lookUp)
    const wrapInRecord = (bytes: Uint8Array) => ({ key: null, value: null, headers: [], [this.#part]: bytes })
    // The finder tells real ids from coincidences. It has to observe all samples before it can judge any.
    for (const { numbers = [] } of this.#usedSchemas.values()) for (const bytes of numbers) finder.observe(wrapInRecord(bytes))
    for (const [key, { framing, numbers }] of this.#usedSchemas) {
      if (numbers === undefined) continue
      const schema = lookUp(framing)
      if (schema === undefined) {
        // If the registry has no such id, it is a number. If the request merely failed, the id stays, so that the failure is reported.
        if (isMissing(key)) this.#usedSchemas.delete(key)
        continue
      }
      const isRealId =
        hasTopicSubject(schema, this.#topic, this.#part) || numbers.some(bytes => finder.find(wrapInRecord(bytes)).length > 0)
      if (!isRealId) this.#usedSchemas.delete(key)
    }
  }

  /** Counts the schema in the prefix of a key or value. It runs for every record, so it avoids allocating while the id stays the same. */
  addBytes(bytes: Uint8Array, at: number, length: number): void {
    if (length < prefixBytes || bytes[at] !== 0) return
    const id = getUint32(bytes, at + 1)
    let usedSchema = id === this.#previous?.id ? this.#previous.found : undefined
    // Ids start at 1. But four zero bytes may be the first half of an 8-byte global id, so they are parsed each time and never cached.
    if (usedSchema === undefined && (id > 0 || this.#hasGlobalIds)) {
      usedSchema = this.#getOrAddSchema(readPrefixFraming(bytes.subarray(at, at + length), this.subject, this.#hasGlobalIds))
      this.#previous = usedSchema === undefined || id === 0 ? undefined : { id, found: usedSchema }
    }
    if (usedSchema === undefined) return
    usedSchema.records += 1
    if (!isNumberSize(length)) usedSchema.numbers = undefined
    else if (usedSchema.numbers !== undefined && usedSchema.numbers.length < samplesMax)
      usedSchema.numbers.push(new Uint8Array(bytes.subarray(at, at + length)))
  }

  /** Counts the schema that the current record's headers refer to. An id in a header is always real. */
  addHeaders(cursor: RecordCursor): void {
    const headers = cursor.headers().map(({ key, value }) => ({ name: key, value }))
    const usedSchema = this.#getOrAddSchema(readHeaderFraming(this.#part, headers, this.subject, this.#hasGlobalIds))
    if (usedSchema === undefined) return
    usedSchema.records += 1
    usedSchema.numbers = undefined
  }

  #getOrAddSchema(framing: Framing | undefined): UsedSchema | undefined {
    if (framing === undefined) return undefined
    if (!this.#usedSchemas.has(framing.schema) && !this.isFull)
      this.#usedSchemas.set(framing.schema, { framing, records: 0, numbers: [] })
    return this.#usedSchemas.get(framing.schema)
  }
}

/** Collects the schema ids in a batch. Unreadable batches are ignored. */
function collectSchemaIds(batch: Uint8Array, [keys, values]: KeyAndValueUsage, compression: Compression) {
  try {
    const cursor = openRecords(batch, 0, compression)
    const { bytes } = cursor
    let mayHaveSchemaHeaders: boolean | undefined
    while (cursor.next()) {
      keys.addBytes(bytes, cursor.keyAt, cursor.keyLength)
      values.addBytes(bytes, cursor.valueAt, cursor.valueLength)
      if (cursor.headerCount === 0) continue
      mayHaveSchemaHeaders ??= hasSchemaHeaderName(bytes)
      if (!mayHaveSchemaHeaders) continue
      keys.addHeaders(cursor)
      values.addHeaders(cursor)
    }
  } catch (error) {
    if (!isUnreadable(error)) throw error
  }
}

/** Searching a whole batch is much faster than decoding the headers of each record. */
function hasSchemaHeaderName({ buffer, byteOffset, length }: Uint8Array): boolean {
  const bytes = Buffer.from(buffer, byteOffset, length)
  return bytes.includes('_schema_id') || bytes.includes('apicurio.')
}
