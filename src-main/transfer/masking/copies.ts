import { escape as escapeQuery } from 'node:querystring'
import type { AsciiType, FieldNode } from './survey/field-node.ts'
import { readableText } from './formats/mask-json.ts'
import { signOfName, signOfValue } from './survey/private-fields.ts'
import type { LeafType } from './pseudonyms/pseudonyms.ts'
import { Trigrams } from './survey/trigrams.ts'

/** What happened to one value of the current record. `after` is undefined if it was kept. */
export interface DecodedOutcome {
  readonly node: FieldNode
  readonly before: string
  readonly after: string | undefined
  readonly type: LeafType | 'choice' | 'opaque' | 'schema id'
}

/** A value that took the fast path. It was replaced if its field is masked, and kept otherwise. */
interface AsciiOutcome {
  readonly node: FieldNode
  readonly before: undefined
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

/** Shorter values occur in other fields by chance. */
export const isSearchable = (text: string): boolean =>
  text.length >= 4 || (text.length > 1 && /^\p{L}{3}$|[^\p{ASCII}]{2}/u.test(text))

/** The Base64 of four bytes, without padding. */
const base64CharsMin = 6
const isBase64 = (text: string): boolean => text.length >= base64CharsMin && /^[A-Za-z\d+/]+={0,2}$/.test(text)
const isBase64Byte = Uint8Array.from({ length: 256 }, (_, byte) => Number(/[A-Za-z\d+/=]/.test(String.fromCharCode(byte))))

/** Whether text in ASCII may be in Base64 or URL-encoded, so that a copy in it would have other bytes. */
export function mayBeEncoded(bytes: Buffer, from: number, to: number): boolean {
  let mayBeBase64 = to - from >= base64CharsMin
  for (let at = from; at < to; at += 1) {
    const byte = bytes[at] as number
    if (byte === 0x25 || byte === 0x2b) return true
    if (isBase64Byte[byte] === 0) mayBeBase64 = false
  }
  return mayBeBase64
}

/** Adds the decoded form of a text that may be in Base64. */
const withDecoded = (text: string): string => (isBase64(text) ? `${text}\n${Buffer.from(text, 'base64').toString()}` : text)

/** The ways in which a value is quoted: as it is, in a URL, in a form, and in JSON. */
const spellingsOf = (text: string): string[] => [
  ...new Set([
    text,
    escapeQuery(Buffer.from(text).toString()),
    String(new URLSearchParams({ '': text })).slice(1),
    JSON.stringify(text).slice(1, -1),
  ]),
]

const isMasked = (it: MaskingOutcome): boolean => (it.before === undefined ? it.node.isMasked : it.after !== undefined)

const textOf = (it: MaskingOutcome): string => it.before ?? it.bytes.toString('latin1', it.from, it.to)

const keptTextOf = (it: MaskingOutcome): string =>
  it.type === 'hex' ? Buffer.from(it.before, 'hex').toString() : it.type === 'number' ? textOf(it) : withDecoded(textOf(it))

const hasEscapes = (text: string): boolean => /[%+\\]/.test(text)

/** Returns the masked values that may occur in what the record keeps. It errs towards more. */
export function findCopies(
  outcomes: readonly MaskingOutcome[],
  getPseudonym: (node: FieldNode, text: string, type: LeafType) => string,
): readonly MaskedValue[] {
  const candidates = findCandidates(outcomes)
  if (candidates.length === 0) return []
  const kept = outcomes.filter(it => !isMasked(it) && it.type !== 'choice')
  const haystack = kept.map(keptTextOf).join('\n').toLowerCase()
  const isEscaped = hasEscapes(haystack)
  return candidates.flatMap(it => {
    const original = textOf(it)
    if (original.length > haystack.length || !isSearchable(original)) return []
    if (!(isEscaped ? spellingsOf(original) : [original]).some(spelling => haystack.includes(spelling.toLowerCase()))) return []
    const pseudonym = it.before === undefined ? getPseudonym(it.node, original, it.type) : (it.after as string)
    return [{ node: it.node, original, pseudonym }]
  })
}

const keptTrigrams = new Trigrams()

/** Rules out most values without decoding them: a copy would have the same sequences of three bytes. */
function findCandidates(outcomes: readonly MaskingOutcome[]): MaskingOutcome[] {
  const candidates: MaskingOutcome[] = []
  let keepsAny = false
  let isEscaped = false
  keptTrigrams.clear()
  for (const it of outcomes) {
    if (isMasked(it) || it.type === 'choice') continue
    keepsAny = true
    if (it.before === undefined) keptTrigrams.add(it.bytes, it.from, it.to)
    else {
      const text = keptTextOf(it)
      isEscaped ||= hasEscapes(text)
      keptTrigrams.add(Buffer.from(text.toLowerCase()))
    }
  }
  if (!keepsAny) return candidates
  for (const it of outcomes) {
    if (!isMasked(it) || it.type === 'choice') continue
    const mayOccur =
      isEscaped ||
      (it.before === undefined
        ? keptTrigrams.hasAll(it.bytes, it.from, it.to)
        : keptTrigrams.hasAll(Buffer.from(it.before.toLowerCase())))
    if (mayOccur) candidates.push(it)
  }
  return candidates
}

/** A short value counts only as a whole word, and a number only if no digits adjoin it. */
function patternOf(spelling: string): string {
  const edge = spelling.length < 8 ? String.raw`[\p{L}\d]` : /^\d+$/.test(spelling) ? String.raw`\d` : undefined
  const escaped = spelling.replace(/[$()*+.?[\\\]^{|}/]/g, String.raw`\$&`)
  return edge === undefined || /[^\p{Script=Latin}\p{ASCII}]/u.test(spelling) ? escaped : `(?<!${edge})${escaped}(?!${edge})`
}

/** Longer values are searched without a regular expression, whose size is limited. */
const patternCharsMax = 1_000

/** Replaces each copy by its pseudonym, also inside of Base64. Returns undefined if the text has none. */
export function replaceCopies(text: string, copies: readonly MaskedValue[]): string | undefined {
  let result = text
  for (const { original, pseudonym } of copies.toSorted((a, b) => b.original.length - a.original.length))
    for (const spelling of spellingsOf(original)) {
      const replacement = spelling === original ? pseudonym : escapeQuery(pseudonym)
      result = result.replaceAll(
        spelling.length > patternCharsMax ? spelling : new RegExp(patternOf(spelling), 'giu'),
        () => replacement,
      )
    }
  if (result !== text) return result
  if (!isBase64(text)) return undefined
  const bytes = Buffer.from(text, 'base64')
  const decoded = readableText(bytes)
  const replaced = decoded === undefined ? overwriteCopies(bytes, copies) : replaceCopies(decoded, copies)
  const encoded = replaced === undefined ? undefined : Buffer.from(replaced).toString('base64')
  return text.length % 4 === 0 ? encoded : encoded?.replaceAll('=', '')
}

/** Keeps the length of each copy, on which binary formats depend. Three bytes would often match by chance. */
function overwriteCopies(bytes: Buffer, copies: readonly MaskedValue[]): Buffer | undefined {
  const toLowerCase = (it: Buffer) => it.toString('latin1').toLowerCase()
  const haystack = toLowerCase(bytes)
  const needles = copies.map(it => toLowerCase(Buffer.from(it.original))).filter(it => it.length >= 4 && haystack.includes(it))
  for (const needle of needles)
    for (let at = haystack.indexOf(needle); at >= 0; at = haystack.indexOf(needle, at + 1))
      bytes.fill('x', at, at + needle.length)
  return needles.length === 0 ? undefined : bytes
}

/** Whether a copy is masked even in a field that a rule keeps. An ordinary word may be part of a kept enum or class name. */
export const isPrivateCopy = ({ node, original }: MaskedValue, keptText: string): boolean =>
  original !== keptText && (keptText.includes(' ') || (signOfValue(original) ?? signOfName(node.path)) !== undefined)
