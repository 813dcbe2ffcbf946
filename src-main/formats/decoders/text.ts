import { isUtf8 } from 'node:buffer'
import { DecodeError, type Decoder } from './decoder.ts'

const backslash = 0x5c
const del = 0x7f
const highBits = 0x8080_8080 | 0

/**
 * Creates a test for whether a range of these bytes is plain text, which every automatic decoder shows unchanged: UTF-8 without control
 * characters or backslashes (JSON's escapes). It runs for every record of a search, so it checks four bytes at a time.
 */
export function createPlainTextTest(bytes: Uint8Array): (from: number, to: number) => boolean {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  return (from, to) => {
    let found = 0
    for (let at = from; at + 4 <= to; at += 4) found |= specialBits(view.getInt32(at, true))
    // The last four bytes may overlap with the ones before.
    const hasSpecial = to - from < 4 || ((found | specialBits(view.getInt32(to - 4, true))) & highBits) !== 0
    return !hasSpecial || isPlain(bytes, from, to)
  }
}

/** Sets the highest bit of each byte that is below 0x20, above 0x7e, or a backslash. It may set others too if there is such a byte. */
function specialBits(four: number): number {
  const escapes = four ^ 0x5c5c_5c5c
  const controls = (four - 0x2020_2020) | 0
  const aboveTilde = four | ((four + 0x0101_0101) | 0)
  const backslashes = ((escapes - 0x0101_0101) | 0) & ~escapes
  return controls | aboveTilde | backslashes
}

function isPlain(bytes: Uint8Array, from: number, to: number): boolean {
  let isAscii = true
  for (let at = from; at < to; at += 1) {
    const byte = bytes[at] as number
    if (byte === backslash || isControl(byte)) return false
    if (byte >= 0x80) isAscii = false
  }
  return isAscii || isUtf8(bytes.subarray(from, to))
}

/** Whether a range is UTF-8. It runs for every record of a scan, and most of them are ASCII or nearly so. */
export function isUtf8Range(view: DataView, bytes: Uint8Array, from: number, to: number): boolean {
  let at = from
  while (at < to) {
    while (at + 16 <= to && (readHighBits(view, at) | readHighBits(view, at + 8)) === 0) at += 16
    while (at + 4 <= to && (view.getInt32(at, true) & highBits) === 0) at += 4
    if (at === to) break
    const byte = bytes[at] as number
    // Characters of one or two bytes are checked here. The rest of the range goes to the native check.
    if (byte < 0x80) at += 1
    else if (byte >= 0xc2 && byte < 0xe0 && at + 1 < to && ((bytes[at + 1] as number) & 0xc0) === 0x80) at += 2
    else return isUtf8(bytes.subarray(at, to))
  }
  return true
}

/** Returns 0 if the next eight bytes are ASCII. */
const readHighBits = (view: DataView, at: number): number => (view.getInt32(at, true) | view.getInt32(at + 4, true)) & highBits

/** Tabs and line breaks are part of text. */
const isControl = (byte: number): boolean => (byte < 0x20 ? byte !== 0x09 && byte !== 0x0a && byte !== 0x0d : byte === del)

/** Except in UTF-16, text has no other control characters. */
export const hasControlBytes = (bytes: Uint8Array): boolean => bytes.some(isControl)

const strict = new TextDecoder('utf-8', { fatal: true })
const lenient = new TextDecoder('utf-8')

/** Log lines may start with a bracket too, but not with a quoted name. */
export const startsLikeJson = (characters: string): boolean => /^\s*(?:\[\s*)?\{\s*"/.test(characters)

export const textDecoder: Decoder = {
  name: 'text',
  language: 'plaintext',
  recognise(bytes, isWhole) {
    const characters = readText(bytes, isWhole)
    if (characters === undefined || hasControls(characters)) return undefined
    // The JSON decoder has been tried before.
    return startsLikeJson(characters) ? 'starts like JSON, but is not one valid JSON value' : 'readable UTF-8'
  },
  decode(bytes) {
    const characters = readText(bytes, true)
    if (characters === undefined) throw new DecodeError('not UTF-8')
    return characters
  },
  preview: (bytes, isWhole) => oneLine(withControlSymbols(readText(bytes, isWhole) ?? lenient.decode(bytes))),
}

/** ANSI escape sequences, and the separators of FIX, Hive, HL7, JSON text sequences and ASCII itself. */
// oxlint-disable-next-line no-control-regex -- the pattern is meant to match control characters
const textControls = /\u001B(?:\[[0-?]*[ -/]*(?:[@-~]|$)|\(B|$)|[\u0001\u000B\u000C\u001C-\u001F]/g

/** Text with colour codes or separators. Binary formats use the same bytes, so this is tried after them. */
export const separatedText: Decoder = {
  ...textDecoder,
  recognise(bytes, isWhole) {
    const characters = readText(bytes, isWhole) ?? ''
    const visible = characters.replace(textControls, '')
    const separators = characters.length - visible.length
    const isText = visible.length >= 4 && (characters.includes('\u001B[') || visible.length > separators)
    return isText && !hasControls(visible) ? 'UTF-8 with colour codes or separators' : undefined
  },
}

/** Replaces control characters by their symbols, such as ␁, because a table cell would hide them. */
const withControlSymbols = (characters: string): string =>
  characters.replace(allControls, control => (control === '\u007F' ? '␡' : String.fromCharCode(0x2400 + control.charCodeAt(0))))

export const xml: Decoder = {
  name: 'xml',
  language: 'xml',
  recognise(bytes, isWhole) {
    const characters = readText(bytes, isWhole)?.trimStart()
    return characters !== undefined && /^<(\?xml|!DOCTYPE|!--|[A-Za-z_][\w:.-]*[\s/>])/.test(characters)
      ? 'starts with <'
      : undefined
  },
  decode: textDecoder.decode,
  preview: textDecoder.preview,
}

/** Caches the last result, because several decoders inspect the same bytes before one is chosen. */
let last: { readonly bytes: Uint8Array; readonly isWhole: boolean; readonly text: string | undefined } | undefined
const cachedBytesMax = 65_536

/** Decodes UTF-8; undefined for other bytes. An incomplete character at the end of a part is left out. */
export function readText(bytes: Uint8Array, isWhole: boolean): string | undefined {
  if (last?.bytes === bytes && last.isWhole === isWhole) return last.text
  const read = decodeUtf8(bytes, isWhole)
  last = bytes.length > cachedBytesMax ? undefined : { bytes, isWhole, text: read }
  return read
}

function decodeUtf8(bytes: Uint8Array, isWhole: boolean): string | undefined {
  for (let cut = 0; cut <= (isWhole ? 0 : 3); cut += 1) {
    // Checked first, because most binary values get here, and letting TextDecoder throw takes a hundred times as long.
    const part = bytes.subarray(0, bytes.length - cut)
    if (isUtf8(part)) return strict.decode(part)
  }
  return undefined
}

/** Collapses all whitespace into single spaces. */
export const oneLine = (characters: string): string => characters.replace(/\s+/g, ' ').trim()

// oxlint-disable-next-line no-control-regex -- the pattern is meant to match control characters
const allControls = /[\u0000-\u0008\u000B\u000C\u000E-\u001F\u007F]/g

const hasControls = (characters: string): boolean => characters.search(allControls) >= 0
