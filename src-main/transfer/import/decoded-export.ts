// Restores the bytes of a record from a line of `browse --json` or of a decoded export. See `LineDecoding`.
import { crc32 } from 'node:zlib'
import type { z } from 'zod'
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { FailureError } from '../../contract/failure.ts'
import { applySpacing, type DecodedAs, decodedParts, reverseDecoder } from '../../records/browse/line-decoding.ts'
import type { ByteCheck, TextWithEnvelope } from '../../records/produce/write-check/exported-envelopes.ts'
import { tryParseJson } from '../../shared/json/try-parse-json.ts'
import { base64Bytes, type ImportedHeader, type ImportedRecord, utf8 } from '../imported-record.ts'
import type { ImportedFields } from './known-fields.ts'

export const exactExportHint = 'For an exact copy, export again and choose “For importing” (the format raw).'

/** The JSON text of the members of a `LineDecoding`. */
interface DecodingMembers {
  get(name: 'keyEnvelope' | 'valueEnvelope' | 'decodedAs'): string | undefined
}

/**
 * `record` has the line's text in each part. A part that names its schema stays text, and gets an entry in `envelopes`.
 * The members only apply to a part that the import takes from the field of the same name. Throws if a part cannot be restored.
 */
export function restoreRecord(record: ImportedRecord, members: DecodingMembers, fields: ImportedFields): ImportedRecord {
  const decodedAsJson = members.get('decodedAs')
  const keyEnvelope = members.get('keyEnvelope')
  const valueEnvelope = members.get('valueEnvelope')
  if (decodedAsJson === undefined && keyEnvelope === undefined && valueEnvelope === undefined) return record
  const decodedAs = decodedAsJson === undefined ? {} : parseDecodedParts(decodedAsJson)
  const key = fields.key === 'key' ? restorePart('key', record.key, decodedAs.key, keyEnvelope) : { bytes: record.key }
  const hasOwnValue = typeof fields.value === 'object' && fields.value.field === 'value'
  const value = hasOwnValue ? restorePart('value', record.value, decodedAs.value, valueEnvelope) : { bytes: record.value }
  const hasEnvelope = (key.envelope ?? value.envelope ?? key.alternative ?? value.alternative) !== undefined
  return {
    ...record,
    key: key.bytes,
    value: value.bytes,
    headers: fields.headers === 'headers' ? restoreHeaders(record.headers, new Map(decodedAs.headers)) : record.headers,
    ...(hasEnvelope && {
      envelopes: {
        key: key.envelope,
        value: value.envelope,
        byteChecks: { key: key.byteCheck, value: value.byteCheck },
        alternatives: { key: key.alternative, value: value.alternative },
      },
    }),
  }
}

function parseDecodedParts(json: string): z.infer<typeof decodedParts> {
  const parsed = decodedParts.safeParse(tryParseJson(json))
  if (!parsed.success) throw new Error(`“decodedAs” is not valid. ${exactExportHint}`)
  return parsed.data
}

interface RestoredPart {
  readonly bytes: Uint8Array | null
  readonly envelope?: string | undefined
  readonly byteCheck?: ByteCheck | undefined
  readonly alternative?: TextWithEnvelope | undefined
}

function restorePart(
  name: string,
  printed: Uint8Array | null,
  decodedAs: DecodedAs | undefined,
  envelope?: string,
): RestoredPart {
  if (printed === null) return { bytes: null }
  if (decodedAs === undefined) return { bytes: printed, envelope }
  const text = Buffer.from(printed).toString()
  const reject = (problem: string) => new Error(`${problem}. To write its text as it is, remove it from “decodedAs”`)
  if (decodedAs === 'lossy') {
    if (envelope !== undefined) return { bytes: printed, envelope, byteCheck: decodedAs }
    throw reject(
      `the line lacks the bytes of the ${name}, whose text cannot be encoded again. Print the record with browse --editable, or if that is rejected too, copy it or export it as raw`,
    )
  }
  if (typeof decodedAs === 'string')
    try {
      const bytes = reverseDecoder(decodedAs, text, `the ${name}`)
      if (bytes === undefined) throw reject(`the ${name} is not a valid hex dump`)
      return { bytes }
    } catch (error) {
      throw error instanceof FailureError ? reject(error.failure.message) : error
    }
  if ('spacing' in decodedAs && envelope === undefined) return { bytes: utf8(applySpacing(text, decodedAs.spacing)) }
  if ('spacing' in decodedAs || 'prefix' in decodedAs) return { bytes: printed, envelope, byteCheck: decodedAs }
  const isUnedited = crc32(text) === decodedAs.textCrc
  if ('bytesCrc' in decodedAs && envelope !== undefined)
    return { bytes: printed, envelope, byteCheck: isUnedited ? decodedAs.bytesCrc : undefined }
  if ('bytesCrc' in decodedAs) throw reject(`the ${name} was decoded with a schema that the line no longer names`)
  // Without its checksum, nothing could tell whether the target's registry has the same schema under that id.
  const alternative = envelope?.includes('"schemaCrc"') ? { text, envelope } : undefined
  if (isUnedited) return { bytes: base64Bytes(decodedAs.base64), alternative }
  if (envelope !== undefined) return { bytes: printed, envelope }
  throw reject(`the ${name} has been edited, and cannot be encoded in its original format`)
}

function restoreHeaders(
  headers: readonly ImportedHeader[],
  entriesByName: ReadonlyMap<string, readonly (DecodedAs | null)[]>,
): readonly ImportedHeader[] {
  if (entriesByName.size === 0) return headers
  const headersByName = groupedBy(headers, header => header.key)
  return headers.map(header => {
    const entries = entriesByName.get(header.key)
    if (entries === undefined) return header
    const namesakes = headersByName.get(header.key) ?? []
    if (namesakes.length !== entries.length)
      throw new Error(
        `“decodedAs” describes ${entries.length} of the header “${header.key}”, but the line has ${namesakes.length}`,
      )
    const decodedAs = entries[namesakes.indexOf(header)] ?? undefined
    return { key: header.key, value: restorePart(`header “${header.key}”`, header.value, decodedAs).bytes }
  })
}
