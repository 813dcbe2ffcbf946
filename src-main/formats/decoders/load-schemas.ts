// Fetches the schemas that a batch of records refers to, from the schema registry (`schemas`) or AWS Glue (`glue`), before it is decoded.
// It also caches "envelopes": the prefix or headers by which a key or value names its schema. For example, after one value that starts
// with 00 00 00 00 07 (schema id 7), later values with that prefix take a "shortcut": they are decoded without detecting their format.
import { readGlueVersion } from './aws-glue.ts'
import type { DecodingChoice, PartReader } from './decoding.ts'
import { hasInternalDecoder } from './internal-topics.ts'
import type { RegistryHints } from './registry-hints.ts'
import { findSchemaDecoders, detectFraming, hasPlausibleId } from './schemas/find-decoders.ts'
import type { KnownEnvelope, KnownEnvelopes } from './schemas/known-envelopes.ts'
import { glueKey, type SchemaKey } from './schemas/schema-keys.ts'
import { isSchema, type Schemas } from './schemas/schemas.ts'
import { tryToShare } from './shortcuts.ts'
import type { RecordToDecode } from './topic-format/guess.ts'

/** Whether the keys or values may be decoded by their known envelope, without detecting the format of each. */
export const hasShortcuts = (choice: DecodingChoice, part: 'key' | 'value'): boolean =>
  choice.isPlain !== true && !hasInternalDecoder(choice.topic) && ['auto', 'avro', 'protobuf'].includes(choice[part])

type ByPart<T> = Readonly<Record<'key' | 'value', T>>

/** Some envelopes, such as compressed ones, cannot be cached. After this many failures, a schema is skipped for the rest of the batch. */
const failedAttemptsMax = 3

/** Loads the schemas of records, and remembers their envelopes. Returns false if a schema could not be loaded. */
export async function loadSchemas(
  choice: DecodingChoice,
  readers: ByPart<PartReader>,
  envelopes: ByPart<KnownEnvelopes>,
  records: readonly RecordToDecode[],
  hints: ByPart<RegistryHints>,
): Promise<boolean> {
  const { schemas, glue } = choice
  // Without a registry, nothing can be loaded. That counts as a failure only if a value seems to have a schema id.
  if (schemas === undefined && glue === undefined) return !records.some(({ value }) => value !== null && hasPlausibleId(value))
  const { keys, newEnvelopes } = findReferencedSchemas(choice, readers, envelopes, records)
  await Promise.all([schemas?.load(keys.schemas), glue?.load(keys.glue)])
  cacheEnvelopes(choice, newEnvelopes, envelopes, hints)
  return areLoaded(schemas, keys.schemas) && areLoaded(glue, keys.glue)
}

interface ReferencedSchemas {
  /** The schemas to load from each registry. Keys may repeat, and the most frequent are loaded first. */
  readonly keys: Readonly<Record<KnownEnvelope['registry'], readonly SchemaKey[]>>
  readonly newEnvelopes: readonly NewEnvelope[]
}

function findReferencedSchemas(
  choice: DecodingChoice,
  readers: ByPart<PartReader>,
  envelopes: ByPart<KnownEnvelopes>,
  records: readonly RecordToDecode[],
): ReferencedSchemas {
  const keys = { schemas: [] as SchemaKey[], glue: [] as SchemaKey[] }
  const knownEnvelopes = new Set<KnownEnvelope>()
  const newEnvelopes: NewEnvelope[] = []
  for (const record of records)
    for (const part of ['key', 'value'] as const) {
      const bytes = record[part]
      if (bytes === null) continue
      const envelope = envelopes[part].find(bytes, record.headers)
      if (envelope !== undefined) {
        knownEnvelopes.add(envelope)
        continue
      }
      // These are the bytes that may start with a schema id, after any steps that the user chose, such as Base64.
      const framed = readers[part].framed(bytes, record)
      if (framed === undefined) continue
      const framing = detectFraming(choice, part, framed, record)
      if (framing !== undefined) keys.schemas.push(framing.schema)
      const glueVersion = choice.glue === undefined ? undefined : readGlueVersion(framed)
      const glueSchema = glueVersion === undefined ? undefined : glueKey(glueVersion, choice.topic)
      if (glueSchema !== undefined) keys.glue.push(glueSchema)
      const schema = glueSchema ?? framing?.schema
      if (schema === undefined || !hasShortcuts(choice, part)) continue
      const registry = glueSchema === undefined ? 'schemas' : 'glue'
      const isInHeaders = framing?.isInHeaders === true
      newEnvelopes.push({ part, record, bytes: framed, source: { registry, schema, isInHeaders } })
    }
  // The schemas of known envelopes may have been evicted from the cache, and decoding without shortcuts still needs them.
  for (const { registry, schema } of knownEnvelopes) keys[registry].push(schema)
  return { keys, newEnvelopes }
}

/** A key or value that names a schema, in an envelope that is not known yet. */
interface NewEnvelope {
  readonly part: 'key' | 'value'
  readonly record: RecordToDecode
  readonly bytes: Uint8Array
  readonly source: Pick<KnownEnvelope, 'registry' | 'schema' | 'isInHeaders'>
}

/** Adds to `envelopes` each candidate whose schema is loaded, and whose decoder can be reused for other records. */
function cacheEnvelopes(
  choice: DecodingChoice,
  candidates: readonly NewEnvelope[],
  envelopes: ByPart<KnownEnvelopes>,
  hints: ByPart<RegistryHints>,
): void {
  const failureCounts = new Map<SchemaKey, number>()
  for (const { part, record, bytes, source } of candidates) {
    const failureCount = failureCounts.get(source.schema) ?? 0
    const isCached = () => envelopes[part].find(bytes, record.headers) !== undefined
    if (failureCount >= failedAttemptsMax || isCached()) continue
    const isLoaded = isSchema(choice[source.registry]?.get(source.schema))
    // A shared decoding is a decoder, with the envelope's layout, that also works for other records with this envelope.
    const sharedDecoding = isLoaded ? tryToShare(findSchemaDecoders(choice, part, bytes, record)[0], bytes) : undefined
    const matchesChosenFormat = choice[part] === 'auto' || choice[part] === sharedDecoding?.layout.format
    // An id may mean two schemas; the second is the "rival". Until the user has been warned of that, each value is tried with both.
    const needsRivalCheck = sharedDecoding?.hasRival === true && !hints[part].hasAmbiguity
    if (sharedDecoding !== undefined && matchesChosenFormat && !needsRivalCheck)
      envelopes[part].add(bytes, record.headers, { ...source, layout: sharedDecoding.layout, decoder: sharedDecoding.decoder })
    if (!isCached()) failureCounts.set(source.schema, failureCount + 1)
  }
}

const areLoaded = (schemas: Schemas | undefined, keys: readonly SchemaKey[]): boolean =>
  [...new Set(keys)].every(key => isSchema(schemas?.get(key)))
