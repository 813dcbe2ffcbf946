import type { RecordCursor } from '../../../broker-core/kafka/records/record-reader.ts'
import { CorruptRecords, VarintReader } from '../../../broker-core/kafka/records/record-varint.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { plainParts } from '../../formats/decoders/plain-text.ts'
import { needleSearch } from './needle-search.ts'
import type { Needle } from './record-filter.ts'

/** Prepares the check of a batch. The function that it returns says whether the record at the cursor may match. */
export type NeedleCheck = (cursor: RecordCursor) => () => boolean

type IsPlain = (from: number, to: number) => boolean

const someText = new TextEncoder().encode('text')

/**
 * Excludes records by the bytes of their batch, which is much faster than creating and decoding them. Only plain text can be excluded in this
 * way. Undefined if nothing can.
 */
export function needleCheck(
  needle: Needle | undefined,
  decoding: Pick<Decoding, 'isBinary' | 'needsSchemas'>,
): NeedleCheck | undefined {
  if (needle === undefined || needle.decodedParts.some(part => decoding.isBinary(part, someText))) return undefined
  const searchIn = needleSearch(needle)
  const plainIn = plainRecords(needle, decoding.needsSchemas)
  return cursor => {
    const [search, isPlain] = [searchIn(cursor.bytes), plainIn(cursor)]
    let foundAt = -1
    return () => {
      if (foundAt < cursor.start) foundAt = search(cursor.start)
      return foundAt < cursor.end || !isPlain()
    }
  }
}

/** Digits and the like could come from a binary format or from a hex dump, and letters beyond ASCII from another encoding. */
const mayBeBinary = /^[\da-f+-]*$|[^!-~]|\./i

/** Whether the decoded parts of the record at the cursor are plain text. */
function plainRecords({ bytes, decodedParts }: Needle, needsSchemas: boolean): (cursor: RecordCursor) => () => boolean {
  if (decodedParts.length === 0) return () => () => true
  const [hasKey, hasValue] = [decodedParts.includes('key'), decodedParts.includes('value')]
  // A header that names the schema of a key or value is never text.
  const hasHeaders = needsSchemas || decodedParts.includes('header')
  const text = Buffer.from(bytes).toString('latin1')
  const isWord = !mayBeBinary.test(text)
  return cursor => {
    const isPlain = plainParts(cursor.bytes)
    const isValuePlain = isWord ? plainJson(cursor.bytes, isPlain, text.includes('/')) : isPlain
    const numbers = new VarintReader(cursor.bytes, 0, cursor.bytes.length)
    return () => {
      const { keyAt, keyLength, valueAt, valueLength } = cursor
      if (hasKey && keyLength > 0 && !isPlain(keyAt, keyAt + keyLength)) return false
      if (hasValue && valueLength > 0 && !isValuePlain(valueAt, valueAt + valueLength)) return false
      return !hasHeaders || cursor.headerCount === 0 || areHeadersPlain(cursor, numbers, isPlain)
    }
  }
}

function areHeadersPlain({ headersAt, headerCount, end }: RecordCursor, numbers: VarintReader, isPlain: IsPlain): boolean {
  numbers.at = headersAt
  for (let index = 0; index < headerCount * 2; index += 1) {
    const length = Math.max(0, numbers.next())
    if (numbers.at + length > end) throw new CorruptRecords('header exceeds its record')
    if (!isPlain(numbers.at, numbers.at + length)) return false
    numbers.at += length
  }
  return true
}

const [openBrace, openBracket, backslash, slash, letterU] = [0x7b, 0x5b, 0x5c, 0x2f, 0x75]
/** No binary format that is recognised has a bracket and so many characters at its start. */
const startBytes = 16

/** Faster for JSON: what starts like it is shown as text or in hex, so only its start matters, and escapes that may be part of a word. */
function plainJson(bytes: Uint8Array, isPlain: IsPlain, hasSlash: boolean): IsPlain {
  // Much faster than the same method of the Uint8Array.
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  const escapeFrom = (from: number) => {
    const next = buffer.indexOf(backslash, from)
    return next === -1 ? bytes.length : next
  }
  let escapeAt = -1
  return (from, to) => {
    const first = bytes[from]
    if ((first !== openBrace && first !== openBracket) || to - from < startBytes) return isPlain(from, to)
    if (escapeAt < from) escapeAt = escapeFrom(from)
    for (; escapeAt < to; escapeAt = escapeFrom(escapeAt + 1)) {
      const kind = bytes[escapeAt + 1]
      if (kind === slash ? hasSlash : kind === letterU && mayBeAscii.test(buffer.toString('latin1', escapeAt + 2, escapeAt + 6)))
        return false
    }
    return isPlain(from, from + startBytes)
  }
}

/** ASCII, and the letters that equal one of its own if case is ignored. */
const mayBeAscii = /^(?:00[0-7].|0130|017f|212a)/i
