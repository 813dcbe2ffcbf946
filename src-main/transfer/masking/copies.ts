// Finds and replaces copies: masked values that a record repeats in a field that is kept. For example, if `name` is masked from
// "Ada" to "Kim", the kept field `error`, "no account for Ada", becomes "no account for Kim". The replacement is called a pseudonym.
// Most records have no copies, so a cheap test comes first: a masked value can only occur in the kept text if all its trigrams
// (sequences of three bytes) do.
import { escape as escapeQuery } from 'node:querystring'
import { percentSign, plusSign } from './ascii.ts'
import { decodeReadableText } from './formats/mask-json.ts'
import type { LeafType } from './pseudonyms/domain.ts'
import type { AsciiType, FieldNode } from './survey/field-node.ts'
import { findPrivacySignInName } from './survey/private-fields.ts'
import { findPrivacySignInValue } from './survey/private-values.ts'
import { Trigrams } from './survey/trigrams.ts'

/** What happened to one value of the current record. */
export interface DecodedOutcome {
  readonly isDecoded: true
  /** The value's field. */
  readonly node: FieldNode
  readonly before: string
  /** Undefined if the value was kept. */
  readonly after: string | undefined
  readonly type: LeafType | 'enum or boolean' | 'opaque' | 'schema id'
}

/** An ASCII value that was never decoded, given as a range of bytes. It was replaced if its field is masked, and kept otherwise. */
interface AsciiOutcome {
  readonly isDecoded: false
  readonly node: FieldNode
  readonly type: AsciiType
  readonly bytes: Buffer
  readonly from: number
  readonly to: number
}

export type MaskingOutcome = DecodedOutcome | AsciiOutcome

/** A value that was masked in the current record. */
export interface MaskedValue {
  readonly node: FieldNode
  readonly original: string
  readonly pseudonym: string
}

const searchableCharsMin = 4

/** Whether a value is long enough to search for. Shorter values occur in other fields by chance. */
export function isSearchable(text: string): boolean {
  if (text.length >= searchableCharsMin) return true
  return text.length > 1 && shortWordPattern.test(text)
}

/** Three letters, or two characters beyond ASCII, as in a Chinese name. */
const shortWordPattern = /^\p{L}{3}$|[^\p{ASCII}]{2}/u

/** The Base64 of four bytes, without padding. */
const base64CharsMin = 6
const isBase64 = (text: string): boolean => text.length >= base64CharsMin && /^[A-Za-z\d+/]+={0,2}$/.test(text)
const isBase64Byte = Uint8Array.from({ length: 256 }, (_, byte) => Number(/[A-Za-z\d+/=]/.test(String.fromCharCode(byte))))

/** Whether text in ASCII may be in Base64 or URL-encoded, so that a copy in it would have other bytes. */
export function mayBeEncoded(bytes: Buffer, from: number, to: number): boolean {
  let mayBeBase64 = to - from >= base64CharsMin
  for (let at = from; at < to; at += 1) {
    const byte = bytes[at] as number
    if (byte === percentSign || byte === plusSign) return true
    if (isBase64Byte[byte] === 0) mayBeBase64 = false
  }
  return mayBeBase64
}

/** Lists the ways in which a text may be quoted: as it is, in a URL, in a form, and in JSON. */
function listSpellings(text: string): string[] {
  // The round trip through UTF-8 replaces lone surrogates, which cannot be escaped.
  const inUrl = escapeQuery(Buffer.from(text).toString())
  const inForm = String(new URLSearchParams({ '': text })).slice('='.length)
  const inJson = JSON.stringify(text).slice(1, -1)
  return [...new Set([text, inUrl, inForm, inJson])]
}

const wasMasked = (outcome: MaskingOutcome): boolean => (outcome.isDecoded ? outcome.after !== undefined : outcome.node.isMasked)

/** Enums and booleans come from a fixed set, so they neither quote a value nor are searched for. */
const isMaskedData = (outcome: MaskingOutcome): boolean => wasMasked(outcome) && outcome.type !== 'enum or boolean'
const isKeptData = (outcome: MaskingOutcome): boolean => !wasMasked(outcome) && outcome.type !== 'enum or boolean'

const readOriginal = (outcome: MaskingOutcome): string =>
  outcome.isDecoded ? outcome.before : outcome.bytes.toString('latin1', outcome.from, outcome.to)

/** Returns the text of a kept value in which to search for copies. Bytes and Base64 are decoded. */
function readKeptText(outcome: MaskingOutcome): string {
  if (outcome.type === 'hex') return Buffer.from(outcome.before, 'hex').toString()
  const text = readOriginal(outcome)
  if (outcome.type === 'number' || !isBase64(text)) return text
  return `${text}\n${Buffer.from(text, 'base64').toString()}`
}

const hasEscapes = (text: string): boolean => /[%+\\]/.test(text)

/** Returns the masked values that may occur in what the record keeps. It may return too many, but never too few. */
export function findCopies(
  outcomes: readonly MaskingOutcome[],
  getPseudonym: (node: FieldNode, text: string, type: LeafType) => string,
): readonly MaskedValue[] {
  const candidates = findCandidates(outcomes)
  if (candidates.length === 0) return []
  const keptText = outcomes.filter(isKeptData).map(readKeptText).join('\n').toLowerCase()
  const mayHaveEscapes = hasEscapes(keptText)
  const copies: MaskedValue[] = []
  for (const candidate of candidates) {
    const original = readOriginal(candidate)
    if (original.length > keptText.length || !isSearchable(original)) continue
    const spellings = mayHaveEscapes ? listSpellings(original) : [original]
    if (!spellings.some(spelling => keptText.includes(spelling.toLowerCase()))) continue
    const { node } = candidate
    const pseudonym = candidate.isDecoded ? (candidate.after as string) : getPseudonym(node, original, candidate.type)
    copies.push({ node, original, pseudonym })
  }
  return copies
}

/** The trigrams of what the current record keeps. The set is reused for every record. */
const keptTrigrams = new Trigrams()

/** Rules out most masked values without decoding them: a copy would have the same sequences of three bytes. */
function findCandidates(outcomes: readonly MaskingOutcome[]): MaskingOutcome[] {
  const candidates: MaskingOutcome[] = []
  if (!outcomes.some(isKeptData)) return candidates
  const mayHaveEscapes = collectKeptTrigrams(outcomes) === 'has escapes'
  for (const outcome of outcomes) {
    // An escaped copy has other trigrams than its original, so nothing can be ruled out then.
    if (isMaskedData(outcome) && (mayHaveEscapes || hasOnlyKeptTrigrams(outcome))) candidates.push(outcome)
  }
  return candidates
}

/** Fills `keptTrigrams`, and tells whether any kept value has escapes. A value that may have them is always decoded. */
function collectKeptTrigrams(outcomes: readonly MaskingOutcome[]): 'has escapes' | 'no escapes' {
  let hasFoundEscapes = false
  keptTrigrams.clear()
  for (const outcome of outcomes) {
    if (!isKeptData(outcome)) continue
    if (outcome.isDecoded) {
      const text = readKeptText(outcome)
      hasFoundEscapes ||= hasEscapes(text)
      keptTrigrams.add(Buffer.from(text.toLowerCase()))
    } else {
      keptTrigrams.add(outcome.bytes, outcome.from, outcome.to)
    }
  }
  return hasFoundEscapes ? 'has escapes' : 'no escapes'
}

function hasOnlyKeptTrigrams(outcome: MaskingOutcome): boolean {
  if (outcome.isDecoded) return keptTrigrams.hasAll(Buffer.from(outcome.before.toLowerCase()))
  return keptTrigrams.hasAll(outcome.bytes, outcome.from, outcome.to)
}

/** A shorter value only counts as a whole word, so that "Ada" is not found in "Canada". */
const substringCharsMin = 8

/** Returns the class of characters that must not adjoin a copy. Undefined if the copy counts wherever it occurs. */
function findForbiddenNeighbors(spelling: string): string | undefined {
  // Other scripts may have no spaces between words.
  if (/[^\p{Script=Latin}\p{ASCII}]/u.test(spelling)) return undefined
  if (spelling.length < substringCharsMin) return String.raw`[\p{L}\d]`
  // A long number must not be part of an even longer one.
  return /^\d+$/.test(spelling) ? String.raw`\d` : undefined
}

/** Longer values are searched without a regular expression, whose size is limited. */
const patternCharsMax = 1_000

function createSearchPattern(spelling: string): RegExp | string {
  if (spelling.length > patternCharsMax) return spelling
  const escaped = spelling.replace(/[$()*+.?[\\\]^{|}/]/g, String.raw`\$&`)
  const neighbors = findForbiddenNeighbors(spelling)
  return new RegExp(neighbors === undefined ? escaped : `(?<!${neighbors})${escaped}(?!${neighbors})`, 'giu')
}

/** Replaces each copy by its pseudonym, also inside of Base64. Returns undefined if the text has none. */
export function replaceCopies(text: string, copies: readonly MaskedValue[]): string | undefined {
  const longestFirst = copies.toSorted((a, b) => b.original.length - a.original.length)
  let result = text
  for (const { original, pseudonym } of longestFirst)
    for (const spelling of listSpellings(original)) {
      const replacement = spelling === original ? pseudonym : escapeQuery(pseudonym)
      result = result.replaceAll(createSearchPattern(spelling), () => replacement)
    }
  if (result !== text) return result
  return isBase64(text) ? replaceCopiesInBase64(text, copies) : undefined
}

function replaceCopiesInBase64(base64: string, copies: readonly MaskedValue[]): string | undefined {
  const bytes = Buffer.from(base64, 'base64')
  const decoded = decodeReadableText(bytes)
  const replaced = decoded === undefined ? overwriteCopies(bytes, copies) : replaceCopies(decoded, copies)
  if (replaced === undefined) return undefined
  const encoded = Buffer.from(replaced).toString('base64')
  const isPadded = base64.length % 4 === 0
  return isPadded ? encoded : encoded.replaceAll('=', '')
}

/** Fewer bytes would often occur in binary data by chance. */
const binaryCopyBytesMin = 4

/** Overwrites each copy with `x`, which keeps the lengths on which binary formats depend. Returns undefined if there is none. */
function overwriteCopies(bytes: Buffer, copies: readonly MaskedValue[]): Buffer | undefined {
  const toSearchText = (source: Buffer) => source.toString('latin1').toLowerCase()
  const searchedText = toSearchText(bytes)
  const originals = copies.map(copy => toSearchText(Buffer.from(copy.original)))
  const foundOriginals = originals.filter(original => original.length >= binaryCopyBytesMin && searchedText.includes(original))
  for (const original of foundOriginals)
    for (let at = searchedText.indexOf(original); at >= 0; at = searchedText.indexOf(original, at + 1))
      bytes.fill('x', at, at + original.length)
  return foundOriginals.length === 0 ? undefined : bytes
}

/**
 * Whether a copy is replaced even in a field that the user's rule keeps. That is the case inside a sentence, or if the value or
 * the name of its field looks private. Otherwise it may be an ordinary word that is part of an enum or class name.
 */
export function isPrivateCopy({ node, original }: MaskedValue, keptText: string): boolean {
  if (original === keptText) return false
  const isInSentence = keptText.includes(' ')
  if (isInSentence) return true
  const doesValueLookPrivate = findPrivacySignInValue(original) !== undefined
  return doesValueLookPrivate || findPrivacySignInName(node.path) !== undefined
}
