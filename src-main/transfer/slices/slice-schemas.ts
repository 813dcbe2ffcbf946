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

export interface SchemaCollector {
  /** Collects the schema ids that the records reference. */
  see(topic: string, batches: readonly Uint8Array[]): void
  /** Fetches the collected schemas. Failures are reported as notes. */
  fetch(): Promise<SlicedSchema[]>
}

/** Schemas come from the registry, or else from the `_schemas` topic. With `takesAll`, all schemas of a directory are included. */
export async function createSchemaCollector(context: SliceContext, takesAll: boolean): Promise<SchemaCollector> {
  const { registry, client, directory } = context
  const isStored = registry === null && (await hasSchemasTopic(context))
  if (isStored && takesAll && directory !== null)
    return { see: () => undefined, fetch: async () => (await readStoredRegistry(context)).all() }
  const hasRegistry = registry !== null || isStored
  const hasGlobalIds = registry !== null && isApicurio(registry)
  const named = new Map<string, readonly [SchemaUsage, SchemaUsage]>()
  return {
    see(topic, batches) {
      // Without a registry, only one batch per topic is inspected, to warn that schemas may be missing.
      if (!hasRegistry && named.has(topic)) return
      for (const batch of batches.filter(it => countDataRecords(it) > 0).slice(0, hasRegistry ? undefined : 1)) {
        const parts = named.get(topic) ?? [
          new SchemaUsage(topic, 'key', hasGlobalIds),
          new SchemaUsage(topic, 'value', hasGlobalIds),
        ]
        named.set(topic, parts)
        collectSchemaIds(batch, parts, client.env.compression)
      }
    },
    async fetch() {
      const parts = [...named.values()].flat()
      const fetched = hasRegistry ? await fetchUsed(context, parts) : undefined
      if (fetched === undefined) noteNoRegistry(context, named)
      else for (const part of parts) noteProblems(context, part, fetched.problems)
      return [...(fetched?.schemas ?? [])]
    },
  }
}

/** Telling ids from numbers requires the schemas, so all candidates are fetched first, and then only the real ones. */
async function fetchUsed(context: SliceContext, parts: readonly SchemaUsage[]) {
  const namedKeys = () => parts.flatMap(part => part.all().map(([key]) => key))
  const candidates = namedKeys()
  const fetched = candidates.length === 0 ? undefined : await fetchNamed(context, candidates)
  if (fetched === undefined) return undefined
  const lookUp = await indexSchemas(fetched.schemas)
  const missing = new Set(fetched.problems.filter(it => it.isMissing).map(it => it.key))
  for (const part of parts) part.dropNumbers(lookUp, key => missing.has(key))
  const used = namedKeys()
  return used.length === candidates.length ? fetched : await fetchNamed(context, used)
}

/** Returns undefined if there is no registry and the user isn't allowed to read `_schemas`. */
async function fetchNamed(context: SliceContext, keys: readonly SchemaKey[]) {
  const { registry, signal } = context
  if (registry !== null) return await schemasById(registryClient(registry), keys, signal)
  try {
    return (await readStoredRegistry(context)).named(keys)
  } catch (error) {
    if (error instanceof KafkaClientError && error.code === 'TOPIC_AUTHORIZATION_FAILED') return undefined
    throw error
  }
}

function noteNoRegistry({ note }: SliceContext, named: ReadonlyMap<string, readonly [SchemaUsage, SchemaUsage]>): void {
  for (const [topic, [, values]] of named)
    if (values.all().length > 0)
      note(`The values of ${topic} seem to name schemas, but no registry was given to fetch them from.`)
}

function noteProblems({ note }: SliceContext, part: SchemaUsage, problems: FetchedSchemas['problems']): void {
  const names = new Map(part.all())
  const own = problems.filter(({ key }) => names.has(key))
  const listed = (some: typeof own) => formatList(some.flatMap(({ key }) => names.get(key) ?? []))
  const missing = own.filter(it => it.isMissing)
  const failed = own.filter(it => !it.isMissing)
  if (missing.length > 0) note(`The registry does not have what records seem to name for ${part.subject}: ${listed(missing)}.`)
  if (failed.length > 0) note(`The slice lacks ${listed(failed)} of ${part.subject}. The registry failed: ${failed[0]?.problem}.`)
  if (part.isFull) note(`Records seem to name thousands of schemas for ${part.subject}, and only the first were looked for.`)
}

/** The limit for a topic's keys or values. Further schemas are ignored, because binary data can look like any number of ids. */
const schemasMax = 5_000
const samplesMax = 16

interface UsedSchema {
  readonly framing: Framing
  records: number
  /** Samples of keys or values with this id. Undefined once one of them doesn't have the size of a number. */
  numbers: Uint8Array[] | undefined
}

/** Tracks the schemas that either the keys or the values of one topic reference. */
class SchemaUsage {
  readonly subject: string
  readonly #topic: string
  readonly #part: 'key' | 'value'
  readonly #hasGlobalIds: boolean
  readonly #found = new Map<SchemaKey, UsedSchema>()
  #last: { readonly id: number; readonly found: UsedSchema } | undefined

  constructor(topic: string, part: 'key' | 'value', hasGlobalIds: boolean) {
    this.subject = `${topic}-${part}`
    this.#topic = topic
    this.#part = part
    this.#hasGlobalIds = hasGlobalIds
  }

  get isFull(): boolean {
    return this.#found.size >= schemasMax
  }

  /** Returns the schemas with their display names, most frequent first. */
  all(): (readonly [SchemaKey, name: string])[] {
    return [...this.#found].sort(([, a], [, b]) => b.records - a.records).map(([key, { framing }]) => [key, framing.name])
  }

  /** Drops ids that are really the first bytes of numbers, so that a slice doesn't include unrelated schemas. */
  dropNumbers(lookUp: SchemaLookUp, isMissing: (key: SchemaKey) => boolean): void {
    const finder = new SchemaIdFinder(this.#topic, lookUp)
    const recordOf = (bytes: Uint8Array) => ({ key: null, value: null, headers: [], [this.#part]: bytes })
    for (const { numbers = [] } of this.#found.values()) for (const bytes of numbers) finder.observe(recordOf(bytes))
    for (const [key, { framing, numbers }] of this.#found) {
      if (numbers === undefined) continue
      const source = lookUp(framing)
      const isNeeded =
        source === undefined
          ? !isMissing(key)
          : hasTopicSubject(source, this.#topic, this.#part) || numbers.some(bytes => finder.find(recordOf(bytes)).length > 0)
      if (!isNeeded) this.#found.delete(key)
    }
  }

  /** Runs for every record, so it allocates nothing while the id stays the same. */
  addBytes(bytes: Uint8Array, at: number, length: number): void {
    if (length < 5 || bytes[at] !== 0) return
    const id = getUint32(bytes, at + 1)
    let found = id === this.#last?.id ? this.#last.found : undefined
    if (found === undefined && (id > 0 || this.#hasGlobalIds)) {
      found = this.#entryFor(readPrefixFraming(bytes.subarray(at, at + length), this.subject, this.#hasGlobalIds))
      this.#last = found === undefined || id === 0 ? undefined : { id, found }
    }
    if (found === undefined) return
    found.records += 1
    if (!isNumberSize(length)) found.numbers = undefined
    else if (found.numbers !== undefined && found.numbers.length < samplesMax)
      found.numbers.push(new Uint8Array(bytes.subarray(at, at + length)))
  }

  addHeaders(cursor: RecordCursor): void {
    const headers = cursor.headers().map(({ key, value }) => ({ name: key, value }))
    const found = this.#entryFor(readHeaderFraming(this.#part, headers, this.subject, this.#hasGlobalIds))
    if (found === undefined) return
    found.records += 1
    found.numbers = undefined
  }

  #entryFor(framing: Framing | undefined): UsedSchema | undefined {
    if (framing === undefined) return undefined
    if (!this.#found.has(framing.schema) && !this.isFull) this.#found.set(framing.schema, { framing, records: 0, numbers: [] })
    return this.#found.get(framing.schema)
  }
}

/** Collects the schema ids in a batch. Unreadable batches are ignored. */
function collectSchemaIds(batch: Uint8Array, [keys, values]: readonly [SchemaUsage, SchemaUsage], compression: Compression) {
  try {
    const cursor = openRecords(batch, 0, compression)
    const { bytes } = cursor
    let mayNameInHeaders: boolean | undefined
    while (cursor.next()) {
      keys.addBytes(bytes, cursor.keyAt, cursor.keyLength)
      values.addBytes(bytes, cursor.valueAt, cursor.valueLength)
      if (cursor.headerCount === 0 || !(mayNameInHeaders ??= hasSchemaHeaderName(bytes))) continue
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
