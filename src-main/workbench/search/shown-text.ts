import { plainParts } from '../../formats/decoders/plain-text.ts'
import { DecodeError } from '../../formats/decoders/decoder.ts'
import type { Decoding, Part } from '../../formats/decoders/decoding.ts'
import { oneLine } from '../../formats/decoders/text.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import type { RecordFilter } from './record-filter.ts'

/** Finds text in the parts of records, in each form in which a row, a column or the inspector may show them. */
export interface TextTest {
  readonly test: (text: string) => boolean
  /** True if white space that only some forms have may decide. */
  readonly dependsOnLayout: boolean
}

export type Place = 'key' | 'value' | 'headers' | 'any'

const utf8 = new TextDecoder('utf-8')

/** Throws DecodeError if nothing was found and a part could not be decoded. */
export function inShownText(where: Place, decoding: Decoding, wanted: TextTest): RecordFilter['matches'] {
  return (_partition, record) => {
    let problem: unknown
    const found = (part: Part, bytes: Uint8Array | null): boolean => {
      try {
        return isShown(part, bytes, record, decoding, wanted)
      } catch (error) {
        if (!(error instanceof DecodeError)) throw error
        problem ??= error
        return false
      }
    }
    if ((where === 'value' || where === 'any') && found('value', record.value)) return true
    if ((where === 'key' || where === 'any') && found('key', record.key)) return true
    if (
      (where === 'headers' || where === 'any') &&
      record.headers.some(({ name, value }) => wanted.test(name) || found('header', value))
    )
      return true
    if (problem !== undefined) throw problem
    return false
  }
}

/** Whether a part is shown with the wanted text anywhere. */
export function isShown(
  part: Part,
  bytes: Uint8Array | null,
  record: LogRecord,
  decoding: Decoding,
  { test, dependsOnLayout }: TextTest,
): boolean {
  if (bytes === null || bytes.length === 0) return false
  if (test(utf8.decode(bytes))) return true
  if (!dependsOnLayout && !decoding.isBinary(part, bytes, record) && plainParts(bytes)(0, bytes.length)) return false
  if (test(decoding.preview(part, bytes, record).text)) return true
  const text = decoding.text(part, bytes, record)
  if (test(text)) return true
  // A column shows a string of JSON on one line, without its quotes and escapes.
  const unescaped = text.includes('\\') ? withoutEscapes(text) : text
  return (unescaped !== text && test(unescaped)) || (dependsOnLayout && test(oneLine(unescaped)))
}

const escape = /\\(?:u[\da-fA-F]{4}|.)/g

function withoutEscapes(text: string): string {
  return text.replaceAll(escape, written => {
    try {
      return String(JSON.parse(`"${written}"`))
    } catch {
      return written
    }
  })
}
