// Tests a record's key, value and headers as text. A search must find whatever the user can see, so every form in which the app shows a
// part is tried: its raw text, its one-line row, and its decoded and pretty-printed text. The cheapest forms come first.
import { matchesPreview, type SearchScope, withoutEscapes } from '../../../shared/text/text-search.ts'
import { DecodeError } from '../../../formats/decoders/decoder.ts'
import type { Decoding, Part } from '../../../formats/decoders/decoding.ts'
import { createPlainTextTest, oneLine } from '../../../formats/decoders/text.ts'
import { Needles } from '../../../formats/fields/needles.ts'
import type { LogRecord } from '../../../formats/log-record.ts'
import type { RecordFilter } from './combine-filters.ts'
import type { HexBytes } from '../../../shared/text/hex-bytes.ts'
import { type Needle, needleSearch } from '../screens/needle-search.ts'
import { classifyNeedle, compilePlainValueTextTest } from '../screens/plain-records.ts'
import type { RecordFields } from '../record-fields.ts'
import { includesBytes } from './hex-operand.ts'
import { extractHex } from '../../../formats/decoders/binary.ts'

/** A text predicate, which is tried on every form in which a row, a column or the inspector may display a record. */
export interface TextTest {
  readonly test: (text: string) => boolean
  /** Whether the result may depend on whitespace, which differs between those forms. */
  readonly dependsOnLayout: boolean
  /** A part also matches if it contains these bytes. */
  readonly hexId?: HexBytes | undefined
  /** An optional shortcut that avoids decoding. */
  readonly provesAbsence?: AbsenceTest | undefined
  /** An optional shortcut that also avoids reading the bytes as text. */
  readonly rulesOutValue?: ValueScreen | undefined
  /** An optional shortcut that avoids building a hex dump. */
  readonly rulesOutHexDump?: HexDumpScreen | undefined
}

/** Proves, without decoding a key or value, that no decoded form of it can match. `raw` is its bytes as UTF-8. */
type AbsenceTest = (part: 'key' | 'value', record: LogRecord, raw: string) => boolean

/**
 * `needle` is a text that every match must contain, such as `paid`. So a part cannot match if the needle is neither in its raw text nor
 * in any of its decoded fields. `fields` checks the latter by walking over the encoded bytes, which is cheaper than decoding them.
 */
export function createAbsenceTest(needle: Needle | undefined, fields: RecordFields): AbsenceTest | undefined {
  if (needle === undefined) return undefined
  const text = Buffer.from(needle.bytes).toString()
  const needleIds = { key: fields.key.addNeedle(text), value: fields.value.addNeedle(text) }
  const rawSearch = new Needles()
  rawSearch.add(text)
  const noNeedleFound = 0
  return (part, record, raw) => {
    const hasWalkedPart = fields[part].read(record)
    const isAbsentFromFields = hasWalkedPart && !fields[part].mayContainWhenDecoded(needleIds[part])
    return isAbsentFromFields && rawSearch.findIn(raw) === noNeedleFound
  }
}

/** Returns true only if no form of the value can match. */
type ValueScreen = (bytes: Uint8Array, record: LogRecord) => boolean

/** A smaller value is read as text in about the time that it takes to prepare a search of its bytes. */
const screenedBytesMin = 4_096

/**
 * Applies a term's screen to a large value. Many records reach a term without having passed its screen: the sample for the hints, those
 * that another term has let through, and all records if the term is negated.
 */
export function createValueScreen(needle: Needle | undefined, fields: RecordFields): ValueScreen | undefined {
  if (needle === undefined) return undefined
  const text = Buffer.from(needle.bytes).toString()
  // U+FFFD stands for invalid UTF-8 in decoded text, so it cannot be found in the bytes.
  if (text.includes('\uFFFD')) return undefined
  const needleBit = fields.value.addNeedle(text)
  const createSearch = needleSearch(needle)
  const createTextTest = compilePlainValueTextTest(needle)
  return (bytes, record) => {
    if (bytes.length < screenedBytesMin || createSearch(bytes)(0) < bytes.length) return false
    if (fields.decoding.isBinary('value', bytes, record))
      return fields.value.read(record) && !fields.value.mayContainWhenDecoded(needleBit)
    // A chosen decoder may reject malformed text, which must be reported.
    return fields.decoding.origin.choice.value === 'auto' && createTextTest(bytes, createPlainTextTest(bytes))(0, bytes.length)
  }
}

/** Returns true only if a hex dump of these bytes cannot match. `raw` is the bytes as UTF-8. */
type HexDumpScreen = (bytes: Uint8Array, raw: string) => boolean

const unicodeEscape = /\\u[\da-f]{4}/i

/** A word that does not look like hex digits can only be in a dump's column of characters, which shows the bytes themselves. */
export function createHexDumpScreen(needle: Needle | undefined): HexDumpScreen | undefined {
  if (needle === undefined) return undefined
  const text = Buffer.from(needle.bytes).toString('latin1')
  // A dump is also searched with its escapes resolved, such as `\/` and `\u0041`.
  if (classifyNeedle(needle, text).mayBeInHexDump || text.includes('/')) return undefined
  const createSearch = needleSearch(needle)
  return (bytes, raw) => createSearch(bytes)(0) >= bytes.length && !unicodeEscape.test(raw)
}

const utf8Decoder = new TextDecoder('utf-8')

/** The returned predicate throws DecodeError if nothing matched and some part couldn't be decoded. */
export function createShownTextMatcher(scope: SearchScope, decoding: Decoding, textTest: TextTest): RecordFilter['matches'] {
  return (_partition, record) => {
    let firstDecodeError: unknown
    const matchesPart = (part: Part, bytes: Uint8Array | null): boolean => {
      try {
        return matchesAnyShownForm(part, bytes, record, decoding, textTest)
      } catch (error) {
        if (!(error instanceof DecodeError)) throw error
        firstDecodeError ??= error
        return false
      }
    }
    if ((scope === 'value' || scope === 'any') && matchesPart('value', record.value)) return true
    if ((scope === 'key' || scope === 'any') && matchesPart('key', record.key)) return true
    const searchesHeaders = scope === 'headers' || scope === 'any'
    if (searchesHeaders && record.headers.some(({ name, value }) => textTest.test(name) || matchesPart('header', value)))
      return true
    if (firstDecodeError !== undefined) throw firstDecodeError
    return false
  }
}

/** Whether any displayed form of a key, value or header matches. */
function matchesAnyShownForm(
  part: Part,
  bytes: Uint8Array | null,
  record: LogRecord,
  decoding: Decoding,
  { test, dependsOnLayout, hexId, provesAbsence, rulesOutValue, rulesOutHexDump }: TextTest,
): boolean {
  if (bytes === null || bytes.length === 0) return false
  if (part === 'value' && rulesOutValue?.(bytes, record) === true) return false
  const raw = utf8Decoder.decode(bytes)
  if (test(raw) || (hexId !== undefined && includesBytes(bytes, hexId.bytes))) return true
  // Plain text has no other form that could match, unless the test depends on whitespace.
  if (!dependsOnLayout && isPlainText(part, bytes, record, decoding)) return false
  if (part !== 'header' && provesAbsence?.(part, record, raw) === true) return false
  const preview = decoding.preview(part, bytes, record)
  if (matchesPreview(test, preview.text)) return true
  if (preview.decoder === 'hex' && rulesOutHexDump?.(bytes, raw) === true && decoding.isHexDump(part, bytes, record)) return false
  const text = decoding.text(part, bytes, record)
  // After a step such as `gunzip`, a hex dump shows other bytes than the stored ones.
  if (hexId !== undefined && preview.decoder === 'hex' && extractHex(text).includes(hexId.digits)) return true
  return matchesDecodedText(text, test, dependsOnLayout)
}

/** Whether the app shows the bytes as they are: they need no decoder, and have no control characters or escapes. */
function isPlainText(part: Part, bytes: Uint8Array, record: LogRecord, decoding: Decoding): boolean {
  if (decoding.isBinary(part, bytes, record)) return false
  const isRangePlainText = createPlainTextTest(bytes)
  return isRangePlainText(0, bytes.length)
}

function matchesDecodedText(text: string, test: TextTest['test'], dependsOnLayout: boolean): boolean {
  if (test(text)) return true
  // A column shows a JSON string on one line, without quotes and escapes.
  const unescaped = text.includes('\\') ? withoutEscapes(text) : text
  if (unescaped !== text && test(unescaped)) return true
  return dependsOnLayout && test(oneLine(unescaped))
}
