// Masking replaces some values of a record with pseudonyms, and keeps the others. A kept value may contain a "copy" of a masked one: if
// `name` is masked, the kept field `error` may still say "no account for Ada". This file finds copies, and replace-copies.ts replaces them.
//
// The input has an "outcome" for each value of the record, in one of two forms:
// - A decoded outcome has the value's text in `before`, and its pseudonym in `after`. `after` is undefined if the value was kept.
// - For speed, plain ASCII is not decoded. Its outcome has a range of `bytes`, and the value was masked if its field (`node`) is.
//
// Most records have no copies, so a cheap test comes first: a masked value can only occur in the kept text if all its trigrams
// (sequences of three bytes) do. Only the values that pass this test are searched for.
import { percentSign, plusSign } from './ascii.ts'
import { hasEscapes, listUnescapedForms, unescapeText } from './escapes.ts'
import type { MaskingOutcome } from './reports/outcomes.ts'
import type { LeafType } from './pseudonyms/domain.ts'
import type { FieldNode } from './survey/field-node.ts'
import { Trigrams } from './survey/trigrams.ts'

/** A value that was masked in the current record. */
export interface MaskedValue {
  /** The value's field. */
  readonly node: FieldNode
  readonly original: string
  readonly pseudonym: string
}

/** Returns the masked values that may occur in what the record keeps. It may return too many, but never too few. */
export function findCopies(
  outcomes: readonly MaskingOutcome[],
  getPseudonym: (node: FieldNode, text: string, type: LeafType) => string,
): readonly MaskedValue[] {
  const candidates = findCandidates(outcomes)
  if (candidates.length === 0) return []
  const keptText = outcomes.filter(isKeptData).map(readKeptText).join('\n').toLowerCase()
  const unescapedText = hasEscapes(keptText) ? unescapeText(keptText).toLowerCase() : undefined
  const copies: MaskedValue[] = []
  for (const candidate of candidates) {
    const original = readOriginal(candidate)
    if (original.length > keptText.length || !isSearchable(original)) continue
    const lowerCase = original.toLowerCase()
    const isEscaped = unescapedText !== undefined && listUnescapedForms(lowerCase).some(form => unescapedText.includes(form))
    if (!isEscaped && !keptText.includes(lowerCase)) continue
    const { node } = candidate
    const pseudonym = candidate.isDecoded ? (candidate.after as string) : getPseudonym(node, original, candidate.type)
    copies.push({ node, original, pseudonym })
  }
  return copies
}

/** The trigrams of what the current record keeps. The set is reused for every record. */
const keptTrigrams = new Trigrams()

/** Returns the masked values that pass the trigram test. */
function findCandidates(outcomes: readonly MaskingOutcome[]): MaskingOutcome[] {
  const candidates: MaskingOutcome[] = []
  if (!outcomes.some(isKeptData)) return candidates
  const mayHaveEscapes = fillKeptTrigrams(outcomes) === 'has escapes'
  for (const outcome of outcomes) {
    // An escaped copy, such as `Ada%20L` for `Ada L`, has other trigrams than its original. So with escapes, nothing can be ruled out.
    if (isMaskedData(outcome) && (mayHaveEscapes || hasOnlyKeptTrigrams(outcome))) candidates.push(outcome)
  }
  return candidates
}

/**
 * Fills `keptTrigrams`, and tells whether any kept value has escapes. Undecoded values need no check for escapes, because the masker
 * decodes every kept value that may have some.
 */
function fillKeptTrigrams(outcomes: readonly MaskingOutcome[]): 'has escapes' | 'no escapes' {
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

const wasMasked = (outcome: MaskingOutcome): boolean => (outcome.isDecoded ? outcome.after !== undefined : outcome.node.isMasked)

/** Enums and booleans come from a fixed set of values. So they are not searched for, and cannot contain a copy. */
const isMaskedData = (outcome: MaskingOutcome): boolean => wasMasked(outcome) && outcome.type !== 'enum or boolean'
const isKeptData = (outcome: MaskingOutcome): boolean => !wasMasked(outcome) && outcome.type !== 'enum or boolean'

const readOriginal = (outcome: MaskingOutcome): string =>
  outcome.isDecoded ? outcome.before : outcome.bytes.toString('latin1', outcome.from, outcome.to)

/** Returns the text in which to search for copies. For a value that looks like Base64, that is both the value and its decoded form. */
function readKeptText(outcome: MaskingOutcome): string {
  // The type `hex` is for bytes, which the outcome has in hexadecimal.
  if (outcome.type === 'hex') return Buffer.from(outcome.before, 'hex').toString()
  const text = readOriginal(outcome)
  if (outcome.type === 'number' || !looksLikeBase64(text)) return text
  return `${text}\n${Buffer.from(text, 'base64').toString()}`
}

const searchableCharsMin = 4
/** Three letters, or two characters beyond ASCII, as in a Chinese name. */
const shortWordPattern = /^\p{L}{3}$|[^\p{ASCII}]{2}/u

/** Whether a value is long enough to search for. Shorter values occur in other fields by chance, unless they are short words. */
function isSearchable(text: string): boolean {
  if (text.length >= searchableCharsMin) return true
  return text.length > 1 && shortWordPattern.test(text)
}

/** The Base64 of four bytes, without padding. */
const base64CharsMin = 6
export const looksLikeBase64 = (text: string): boolean => text.length >= base64CharsMin && /^[A-Za-z\d+/]+={0,2}$/.test(text)
/** A lookup table by byte: 1 for the characters of Base64, and 0 for the others. */
const isBase64Byte = Uint8Array.from({ length: 256 }, (_, byte) => Number(/[A-Za-z\d+/=]/.test(String.fromCharCode(byte))))

/** Whether ASCII text may be Base64 or URL-encoded. Such a value must be decoded, because a copy in it would have other bytes. */
export function mayBeEncoded(bytes: Buffer, from: number, to: number): boolean {
  let mayBeBase64 = to - from >= base64CharsMin
  for (let at = from; at < to; at += 1) {
    const byte = bytes[at] as number
    if (byte === percentSign || byte === plusSign) return true
    if (isBase64Byte[byte] === 0) mayBeBase64 = false
  }
  return mayBeBase64
}
