// Tests a record's key, value and headers as text. A search must find whatever the user can see, so every form in which the app shows a
// part is tried: its raw text, its one-line row, and its decoded and pretty-printed text. The cheapest forms come first.
import { matchesPreview, type SearchScope, withoutEscapes } from '../../shared/text/text-search.ts'
import { DecodeError } from '../../formats/decoders/decoder.ts'
import type { Decoding, Part } from '../../formats/decoders/decoding.ts'
import { createPlainTextTest, oneLine } from '../../formats/decoders/text.ts'
import { Needles } from '../../formats/fields/needles.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import type { RecordFilter } from './combine-filters.ts'
import type { Needle } from './needle-search.ts'
import type { RecordFields } from './record-fields.ts'

/** A text predicate, which is tried on every form in which a row, a column or the inspector may display a record. */
export interface TextTest {
  readonly test: (text: string) => boolean
  /** Whether the result may depend on whitespace, which differs between those forms. */
  readonly dependsOnLayout: boolean
  /** An optional shortcut that avoids decoding. */
  readonly provesAbsence?: AbsenceTest | undefined
}

/** Proves, without decoding a key or value, that no decoded form of it can match. `raw` is its bytes as UTF-8. */
type AbsenceTest = (part: 'key' | 'value', record: LogRecord, raw: string) => boolean

/**
 * `needle` is a text that every match contains. The test passes if neither the raw text nor any decoded field has it. `fields` can check
 * the latter by walking the encoded bytes. A search for several needles identifies each by a bit, and a result of 0 means none was found.
 */
export function createAbsenceTest(needle: Needle | undefined, fields: RecordFields): AbsenceTest | undefined {
  if (needle === undefined) return undefined
  const text = Buffer.from(needle.bytes).toString()
  const needleBits = { key: fields.key.addNeedle(text), value: fields.value.addNeedle(text) }
  const rawSearch = new Needles()
  rawSearch.add(text)
  const isAbsentFromRaw = (raw: string) => rawSearch.findIn(raw) === 0
  // `read` returns false if it cannot walk this part, and then nothing is proven.
  return (part, record, raw) =>
    fields[part].read(record) && !fields[part].mayContainWhenDecoded(needleBits[part]) && isAbsentFromRaw(raw)
}

const utf8Decoder = new TextDecoder('utf-8')

/** The returned predicate throws DecodeError if nothing matched and some part couldn't be decoded. */
export function createShownTextMatcher(scope: SearchScope, decoding: Decoding, textTest: TextTest): RecordFilter['matches'] {
  return (_partition, record) => {
    let problem: unknown
    const matchesPart = (part: Part, bytes: Uint8Array | null): boolean => {
      try {
        return matchesAnyShownForm(part, bytes, record, decoding, textTest)
      } catch (error) {
        if (!(error instanceof DecodeError)) throw error
        problem ??= error
        return false
      }
    }
    if ((scope === 'value' || scope === 'any') && matchesPart('value', record.value)) return true
    if ((scope === 'key' || scope === 'any') && matchesPart('key', record.key)) return true
    const searchesHeaders = scope === 'headers' || scope === 'any'
    if (searchesHeaders && record.headers.some(({ name, value }) => textTest.test(name) || matchesPart('header', value)))
      return true
    if (problem !== undefined) throw problem
    return false
  }
}

/** Whether any displayed form of a key, value or header matches. */
export function matchesAnyShownForm(
  part: Part,
  bytes: Uint8Array | null,
  record: LogRecord,
  decoding: Decoding,
  { test, dependsOnLayout, provesAbsence }: TextTest,
): boolean {
  if (bytes === null || bytes.length === 0) return false
  const raw = utf8Decoder.decode(bytes)
  if (test(raw)) return true
  // Plain text has no other form that could match, unless the test depends on white space.
  const isShownAsIs = !dependsOnLayout && !decoding.isBinary(part, bytes, record) && createPlainTextTest(bytes)(0, bytes.length)
  if (isShownAsIs) return false
  if (part !== 'header' && provesAbsence?.(part, record, raw) === true) return false
  if (matchesPreview(test, decoding.preview(part, bytes, record).text)) return true
  const text = decoding.text(part, bytes, record)
  if (test(text)) return true
  // A column shows a JSON string on one line, without quotes and escapes.
  const unescaped = text.includes('\\') ? withoutEscapes(text) : text
  return (unescaped !== text && test(unescaped)) || (dependsOnLayout && test(oneLine(unescaped)))
}
