// Formats a line of `browse --json`, from which an import can restore the record.
import { isUtf8 } from 'node:buffer'
import type { Envelope } from '../../contract/envelope.ts'
import type { PrintedRecord } from '../../contract/views/browse.ts'
import type { RecordSchema } from '../../contract/views/records.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { describeSchemas } from '../messages/record-schemas.ts'
import { describeLine, describePart, type PartDescription } from './describe-line.ts'

const plainText: PartDescription = { decodedAs: 'text' }

/** Extends `view`, because copying it would take longer than describing the record. */
export function formatJsonLine(view: PrintedRecord, record: LogRecord, decoding: Decoding): string {
  const schemas = describeSchemas(record, decoding.identifySchema)
  const key = describeKeyOrValue('key', view.key, schemas.keySchema, record, decoding)
  const value = describeKeyOrValue('value', view.value, schemas.schema, record, decoding)
  return JSON.stringify(Object.assign(view, schemas, describeLine(record, key, value, describeHeaders(view, record, decoding))))
}

function describeKeyOrValue(
  part: 'key' | 'value',
  text: string | null,
  schema: RecordSchema | undefined,
  record: LogRecord,
  decoding: Decoding,
): PartDescription | undefined {
  const bytes = record[part]
  if (bytes === null || text === null) return undefined
  // Text that is not valid UTF-8 is printed with replacement characters.
  if (schema === undefined && !decoding.isBinary(part, bytes, record) && !text.includes('\uFFFD')) return undefined
  const description = describePart({ part, bytes, text, record, decoding })
  // Without a description, an import would encode the text with the line's schema.
  if (description === undefined) return schema === undefined ? undefined : plainText
  const { envelope, decodedAs } = description
  return decodedAs === undefined && envelope !== undefined && isImplied(envelope, schema) ? undefined : description
}

/** Whether `deriveEnvelope` gives an envelope with the same effect. */
const isImplied = ({ framing, id, format, message, messageNaming }: Envelope, schema: RecordSchema | undefined): boolean =>
  framing === 'confluent' &&
  id?.kind === 'id' &&
  (format !== 'PROTOBUF' || (messageNaming === 'indexes' && message?.indexes?.length === 1)) &&
  typeof schema?.subject === 'string'

function describeHeaders(
  view: PrintedRecord,
  record: LogRecord,
  decoding: Decoding,
): (PartDescription | undefined)[] | undefined {
  let descriptions: (PartDescription | undefined)[] | undefined
  for (const [index, { value }] of record.headers.entries()) {
    if (value === null || isUtf8(value)) continue
    descriptions ??= []
    descriptions[index] = describePart({ part: 'header', bytes: value, text: view.headers[index]?.[1] ?? '', record, decoding })
  }
  return descriptions
}
