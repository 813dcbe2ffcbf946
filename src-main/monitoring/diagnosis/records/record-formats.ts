import { isUtf8 } from 'node:buffer'
import type { HttpAddress } from '../../../connections/http/http-address.ts'
import { registrySchemas, registrySubjects } from '../../../connections/registry/registry-schemas.ts'
import { DecodeError } from '../../../formats/decoders/decoder.ts'
import { type Framing, readPrefixFraming, readHeaderFraming } from '../../../formats/decoders/schemas/framings.ts'
import { framedDecoder, isSchema, type Schemas } from '../../../formats/decoders/schemas/schemas.ts'
import type { LogRecord } from '../../../formats/log-record.ts'
import type { Format, RecordFormats } from './odd-records.ts'

/** This runs in the main process, so larger values are not parsed. */
const parsedBytesMax = 65_536
/** Other binary data can also begin with a zero byte. Registries count their ids from 1, or from 100,001. */
const plausibleId = /^schema (\d{1,7}|.{36})$/

/** Reads the subjects of a registry, and returns a function that classifies records with its schemas. */
export async function openFormatReader(registry: HttpAddress | null) {
  const subjects = new Set(registry === null ? [] : await registrySubjects(registry))
  const schemas = registry === null || subjects.size === 0 ? undefined : registrySchemas(registry)
  async function classify(topic: string, part: 'key' | 'value', record: LogRecord): Promise<Format> {
    const bytes = record[part]
    if (bytes === null || bytes.length === 0) return { kind: bytes === null ? 'null' : 'empty' }
    const subject = `${topic}-${part}`
    const framing = readHeaderFraming(part, record.headers, subject, false) ?? readPrefixFraming(bytes, subject, false)
    if (framing === undefined || !plausibleId.test(framing.name)) return { kind: classifyPlain(bytes) }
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

function checkFramed(bytes: Uint8Array, framing: Framing, schemas: Schemas | undefined) {
  const found = schemas?.get(framing.schema)
  if (!isSchema(found)) return found === 'missing' ? 'unknown' : 'other'
  try {
    if (bytes.length <= parsedBytesMax) framedDecoder(framing, found, bytes).decode(bytes)
    return found.type === 'AVRO' ? 'avro' : 'other'
  } catch (error) {
    return error instanceof DecodeError ? 'mismatch' : 'other'
  }
}

function classifyPlain(bytes: Uint8Array): Exclude<Format['kind'], 'framed'> {
  if (!isUtf8(bytes)) return 'binary data'
  const text = Buffer.from(bytes.subarray(0, parsedBytesMax)).toString('utf8')
  if (/[^\P{Cc}\t\n\r]/u.test(text)) return 'binary data'
  if (!/^\s*(\{|\[\s*[{["\]])/.test(text)) return 'text'
  try {
    if (bytes.length <= parsedBytesMax) JSON.parse(text)
    return 'JSON'
  } catch {
    return 'malformed JSON'
  }
}
