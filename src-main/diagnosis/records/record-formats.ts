// Classifies the keys and values of records, so that the diagnosis can find one whose format differs from its neighbours'. A *framed*
// key or value names a schema of the registry, in a header or in its first bytes (a zero byte and the id). All others are plain.
import { isUtf8 } from 'node:buffer'
import type { HttpAddress } from '../../connections/http/http-address.ts'
import { registrySchemas, registrySubjects } from '../../connections/registry/registry-schemas.ts'
import { DecodeError } from '../../formats/decoders/decoder.ts'
import { type Framing, readPrefixFraming, readHeaderFraming } from '../../formats/decoders/schemas/framings.ts'
import { framedDecoder, isSchema, type Schemas } from '../../formats/decoders/schemas/schemas.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import type { Format, RecordFormats } from './odd-records.ts'

/** This runs in the main process, so larger values are not parsed. */
const parsedBytesMax = 65_536
/**
 * Other binary data can also begin with a zero byte, so only a realistic id counts: a GUID of 36 characters, or a number of up to 7
 * digits, because registries count from 1 or from 100,001. A framing's name is like `schema 5`.
 */
const plausibleSchemaName = /^schema (\d{1,7}|.{36})$/
/** Apicurio's global ids are not considered here. */
const hasGlobalIds = false
/** Matches a control character other than a tab or a line break. */
const controlCharacter = /[^\P{Cc}\t\n\r]/u
/** Matches `{`, or `[` before an object, an array, a string or `]`. A log line such as `[INFO] …` does not count. */
const jsonStart = /^\s*(\{|\[\s*[{["\]])/

/** Reads the subjects of a registry, and returns a function that classifies records with its schemas. */
export async function openFormatReader(registry: HttpAddress | null) {
  const subjects = new Set(registry === null ? [] : await registrySubjects(registry))
  const schemas = registry === null || subjects.size === 0 ? undefined : registrySchemas(registry)
  async function classify(topic: string, part: 'key' | 'value', record: LogRecord): Promise<Format> {
    const bytes = record[part]
    if (bytes === null || bytes.length === 0) return { kind: bytes === null ? 'null' : 'empty' }
    const subject = `${topic}-${part}`
    const framing =
      readHeaderFraming(part, record.headers, subject, hasGlobalIds) ?? readPrefixFraming(bytes, subject, hasGlobalIds)
    if (framing === undefined || !plausibleSchemaName.test(framing.name)) return { kind: classifyPlain(bytes) }
    await schemas?.load([framing.schema])
    return { kind: 'framed', schema: framing.name, state: checkFramed(bytes, framing, schemas) }
  }
  async function readFormats(topic: string, records: readonly LogRecord[]): Promise<RecordFormats[]> {
    const formats: RecordFormats[] = []
    for (const record of records)
      formats.push({
        offset: record.offset,
        key: await classify(topic, 'key', record),
        value: await classify(topic, 'value', record),
      })
    return formats
  }
  return { subjects, readFormats }
}

/**
 * Tries to decode a framed key or value. Returns `avro` for valid Avro, `unknown` if the registry has no such schema, and `mismatch` if
 * the bytes don't fit the schema. `other` is for any other schema type, and for a check that could not be made.
 */
function checkFramed(bytes: Uint8Array, framing: Framing, schemas: Schemas | undefined) {
  const lookup = schemas?.get(framing.schema)
  if (!isSchema(lookup)) return lookup === 'missing' ? 'unknown' : 'other'
  try {
    if (bytes.length <= parsedBytesMax) {
      const decoder = framedDecoder(framing, lookup, bytes)
      decoder.decode(bytes)
      if (decoder.layout?.(bytes)?.format === 'avro-json') return 'avro-json'
    }
    return lookup.type === 'AVRO' ? 'avro' : 'other'
  } catch (error) {
    return error instanceof DecodeError ? 'mismatch' : 'other'
  }
}

function classifyPlain(bytes: Uint8Array): Exclude<Format['kind'], 'framed'> {
  if (!isUtf8(bytes)) return 'binary data'
  const text = Buffer.from(bytes.subarray(0, parsedBytesMax)).toString('utf8')
  if (controlCharacter.test(text)) return 'binary data'
  if (!jsonStart.test(text)) return 'text'
  try {
    if (bytes.length <= parsedBytesMax) JSON.parse(text)
    return 'JSON'
  } catch {
    return 'malformed JSON'
  }
}
