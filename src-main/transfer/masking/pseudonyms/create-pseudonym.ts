// Chooses a pseudonym that is valid wherever its original was: `ORD-00017` may become `KXA-00042`, and a date stays a date.
// `createPseudonym` tries the `replace…` functions in turn. Each handles one kind of value, and returns undefined for the others.
// Most of them describe a shape, which is the set of texts that look like the original, such as all three-digit numbers. They take
// candidates from it in an order that depends on the masking secret, until one is acceptable.
// Joins with earlier runs depend on the exact results, so no change in this file may alter one.
import { digitZero } from '../ascii.ts'
import { restoreClasses } from './character-classes.ts'
import { replaceDateText } from './date-text.ts'
import { guessUnit, scrambleTime, shiftTime } from './dates.ts'
import {
  anyPartition,
  emailDomain,
  hexIdDomain,
  isTimeUnit,
  type CandidateFilter,
  type Domain,
  type LeafType,
  type PartitionTarget,
} from './domain.ts'
import { isHexText, splitAtHexIds } from './hex-ids.ts'
import { inventWords } from './invented-words.ts'
import type { DomainKey } from './keyed.ts'
import {
  createCandidates,
  createNumberShape,
  createRangeShape,
  createTextShape,
  integerPattern,
  listHexAlphabets,
  listPlainAlphabets,
  listShortHexAlphabets,
  lowercase,
  usesFf1,
  type Candidates,
  type Shape,
} from './same-shape.ts'

/** A value, with everything that its pseudonym depends on. */
interface Original {
  readonly text: string
  readonly type: LeafType
  /** The group of fields in which equal values get equal pseudonyms, so that they can still be joined. */
  readonly domain: Domain
  /** The domain's cryptographic key, which is derived from the masking secret. */
  readonly secretKey: DomainKey
  /** If the value may be a record key, this accepts only the candidates that hash to the same partitions. */
  readonly target: PartitionTarget
  /** If the value turns out to be a time, it is shifted by this many days. With 0, it gets an unrelated time instead. */
  readonly shiftDays: number
  readonly replaceHexId: (id: string) => string
}

const mustKeepPartition = ({ expectedTries }: PartitionTarget): boolean => expectedTries > 1

/** Also true for `0.00`, the nil UUID and MySQL's `0000-00-00`. */
export const isZero = (text: string): boolean => text.charCodeAt(0) <= digitZero && /^-?0[0.:-]*$/.test(text)

const asciiPunctuationPattern = /^[\t-/:-@[-`{-~]*$/

export function createPseudonym(original: Original): string {
  const { text, type, domain, secretKey } = original
  // A zero is kept, except for day 0 (1970-01-01), which may be a birthday.
  if (isZero(text) && type !== 'days') return text
  if (asciiPunctuationPattern.test(text)) return text
  if (domain === emailDomain) return replaceEmailAddress(original)
  if (domain === hexIdDomain || type === 'hex') return replaceHexDigits(original)
  return (
    replaceAroundIds(original) ??
    replaceTime(original) ??
    replaceNumber(original) ??
    replaceKnownFormat(original) ??
    replaceShortHex(original) ??
    (domain.mustBeUnique ? undefined : inventWords(text, domain.kind, secretKey)) ??
    replaceId(original)
  )
}

const emailLocalPartChars = 15
const emailAlphabets = Array.from({ length: emailLocalPartChars }, () => lowercase)

function replaceEmailAddress(original: Original): string {
  const nextLocalPart = drawTexts(original, emailAlphabets)
  // RFC 2606 reserves this domain, so no mail reaches anybody.
  return findAcceptable(() => `${nextLocalPart()}@example.invalid`, original)
}

const replaceHexDigits = (original: Original): string =>
  pickFromShape(original, createTextShape(original.text, listHexAlphabets(original.text)))

/** Ids with a version or flags, as in the tracing headers of W3C, Zipkin and Jaeger. */
const traceContextPattern = /^(?:[\da-f]{2}-)?(?:[\da-f]{16}){1,2}[-:][\da-f]{16}(?:[-:](?:[\da-f]{1,2}|[\da-f]{16})){0,2}$/

/** Splits the text between two ids into the words to mask, and the punctuation and `0x` around them, which are kept. */
const betweenIdsPattern = /^(?<before>[^\p{L}\d]*)(?<words>.*?)(?<after>[^\p{L}\d]?(?:0x)?)$/su

/**
 * Handles a text that contains UUIDs or hashes, such as `order/<UUID>`. Each id gets the pseudonym that it has on its own, so
 * that it can still be joined. The words around the ids are masked separately.
 */
function replaceAroundIds(original: Original): string | undefined {
  const { text, type, domain, replaceHexId } = original
  if (type !== 'text') return undefined
  // The version and flags stay: they describe no person, and other ones would drop the trace.
  if (traceContextPattern.test(text)) return text.replace(/[\da-f]{16,}/g, replaceHexId)
  const { scheme, rest: afterScheme } = splitScheme(text)
  const pieces = splitAtHexIds(afterScheme)
  if (pieces === undefined) return undefined

  // The partition depends on the whole text, so it is ignored for the words, and restored at the end.
  const wordContext = { ...original, domain: { ...domain, range: undefined }, target: anyPartition }
  let result = scheme
  let firstWordsEnd: number | undefined
  for (const [index, piece] of pieces.entries()) {
    const isId = index % 2 === 1
    if (isId) {
      result += replaceHexId(piece)
      continue
    }
    const match = betweenIdsPattern.exec(piece) as RegExpExecArray
    const { before, words, after } = match.groups as Record<'before' | 'words' | 'after', string>
    result += before + createPseudonym({ ...wordContext, text: words })
    if (words !== '') firstWordsEnd ??= result.length
    result += after
  }
  if (firstWordsEnd === undefined) return result
  return extendToKeepPartition(original, result.slice(0, firstWordsEnd), result.slice(firstWordsEnd))
}

/** Makes a key hash to its partition by inserting characters between two parts. Changing some instead could merge different keys. */
function extendToKeepPartition(original: Original, front: string, back: string): string {
  const { expectedTries } = original.target
  if (!mustKeepPartition(original.target)) return front + back
  // The insertion is of the same kind as the character before it, and long enough to provide a new candidate for every try.
  const alphabet = listPlainAlphabets(front.slice(-1)).find(characters => characters.length > 1) ?? lowercase
  const length = Math.ceil(Math.log(expectedTries * triesFactor) / Math.log(alphabet.length))
  const nextInsertion = drawTexts(original, Array<string>(length).fill(alphabet))
  return findAcceptable(() => front + nextInsertion() + back, original)
}

const epochMillisDigits = 13

/** An event time is shifted, which keeps the order of events. Any other time is scrambled: it becomes an unrelated time nearby. */
function replaceTime(original: Original): string | undefined {
  const { text, type, secretKey } = original
  const shifted = shiftNumericTime(original)
  if (shifted !== undefined) return shifted
  if (isTimeUnit(type)) return scrambleTime(text, type, secretKey)
  return replaceFormattedTime(original) ?? scrambleTimeOfUnknownUnit(original)
}

/** Handles a time such as `2026-03-09`. A number such as 20260309 only counts in a field that is known to hold dates. */
function replaceFormattedTime({ text, type, domain, secretKey, shiftDays }: Original): string | undefined {
  const isDateField = domain.kind === 'date'
  return type === 'text' || isDateField ? replaceDateText(text, secretKey, isDateField, shiftDays) : undefined
}

function scrambleTimeOfUnknownUnit({ text, domain, secretKey, target }: Original): string | undefined {
  // Whatever its field is called, such a number is most likely a time of this century in milliseconds.
  const looksLikeMillis = !mustKeepPartition(target) && text.length === epochMillisDigits && text.startsWith('1')
  const unit = domain.kind === 'date' || looksLikeMillis ? guessUnit(text) : undefined
  return unit && scrambleTime(text, unit, secretKey)
}

function shiftNumericTime({ text, type, domain, shiftDays }: Original): string | undefined {
  if (shiftDays === 0) return undefined
  if (isTimeUnit(type)) return shiftTime(text, type, shiftDays)
  const isNamedLikeEventTime = domain.eventTimes === 'by name'
  const unit = isNamedLikeEventTime ? guessUnit(text) : undefined
  return unit && shiftTime(text, unit, shiftDays)
}

function replaceNumber(original: Original): string | undefined {
  const { text, type, domain, target } = original
  const exponentAt = type === 'number' ? text.search(/e/i) : -1
  if (exponentAt > 0) return createPseudonym({ ...original, text: text.slice(0, exponentAt) }) + text.slice(exponentAt)
  const shape = createNumberShape(text)
  if (shape === undefined) return undefined
  const isDecimal = !integerPattern.test(text)
  // Decimals are amounts, which need not stay distinct unless they are keys.
  if (isDecimal) return pickFromShape(original, shape, { mustBeUnique: mustKeepPartition(target) })
  if (domain.range !== undefined) return replaceInRange(original, domain.range)
  const widenedShape = isTooNarrow(shape, original) ? createNumberShape(widen(text)) : undefined
  return pickFromShape(original, widenedShape ?? shape)
}

/** The pseudonym is in the range, and has the sign of the original. */
function replaceInRange(original: Original, [low, high]: readonly [number, number]): string {
  const { text, secretKey, domain } = original
  const value = Number(text)
  const clamped = Math.min(high, Math.max(low, value))
  const shape = createRangeShape(BigInt(clamped), BigInt(low), BigInt(high))
  const sameSign: CandidateFilter = { expectedTries: 1, accepts: candidate => Number(candidate) * value > 0 }
  return findAcceptable(createCandidates(shape, text, secretKey, domain.mustBeUnique), original, sameSign)
}

/** If fewer values of a shape hash to each partition, the partition of a masked key would nearly reveal the original. */
const valuesPerPartitionMin = 100

/** Whether the shape of a key has too few values per partition, and no schema forbids a longer pseudonym. */
const isTooNarrow = ({ size }: Shape, { target, domain }: Original): boolean =>
  mustKeepPartition(target) && size < target.expectedTries * valuesPerPartitionMin && domain.hasSchemaLimits !== true

/** Nine digits fit into 32 bits. */
const widenedDigits = 9
const addedDigitsMin = 3

/** Appends digits. The last one says how many were added, which keeps `1` (`100000008`) and `10` (`100000007`) apart. */
function widen(text: string): string {
  const digitCount = text.replace(/\D/g, '').length
  const addedDigits = Math.max(addedDigitsMin, widenedDigits - digitCount)
  return text + String(addedDigits).padStart(addedDigits, '0')
}

export const ipv4Pattern = /^(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(?:\.(?!$)|$)){4}$/
const ipv6OrMacPattern = /^(?=.*:.*:)[\da-f]{0,4}(?::[\da-f]{0,4}){2,7}$/i
const isoDurationPattern = /^P(?=.*\d)(?:\d+[YMWD])*(?:T(?:[\d.]+[HMS])+)?$/
const coordinatesPattern = /^-?\d+\.\d+, ?-?\d+\.\d+$/
const schemePattern = /^(?:(?:https?|wss?|ftp|s3|file):\/\/|urn:uuid:|urn:)(?=.)/

/** Handles the formats that random letters and digits would make invalid, such as `10.0.0.1`, `PT15M` and URLs. */
function replaceKnownFormat(original: Original): string | undefined {
  const { text, domain } = original
  if (text === 'true' || text === 'false') return domain.mustBeUnique ? undefined : 'false'
  if (ipv4Pattern.test(text)) return replaceIpv4Address(original)
  if (ipv6OrMacPattern.test(text)) return replaceHexDigits(original)
  if (isoDurationPattern.test(text) || coordinatesPattern.test(text)) return replaceEachNumber(original)
  return replaceUrl(original)
}

const highestIpv4Address = 2n ** 32n - 1n

function replaceIpv4Address(original: Original): string {
  const octets = Buffer.from(original.text.split('.').map(Number))
  return pickFromShape(original, createRangeShape(BigInt(octets.readUInt32BE()), 0n, highestIpv4Address, formatIpv4Address))
}

const formatIpv4Address = (address: bigint): string => [24n, 16n, 8n, 0n].map(shift => (address >> shift) & 255n).join('.')

const replaceEachNumber = (original: Original): string =>
  original.text.replace(/-?\d+(?:\.\d+)?/g, number => createPseudonym({ ...original, text: number, target: anyPartition }))

function replaceUrl(original: Original): string | undefined {
  const { scheme, rest } = splitScheme(original.text)
  if (scheme === '') return undefined
  const nextRest = drawTexts(original, listPlainAlphabets(rest))
  return findAcceptable(() => scheme + nextRest(), original)
}

/** The scheme is empty unless the text is a URL. A URL loses its percent signs, because other characters after them would be invalid. */
function splitScheme(text: string): { readonly scheme: string; readonly rest: string } {
  const scheme = schemePattern.exec(text)?.[0] ?? ''
  return { scheme, rest: scheme === '' ? text : text.slice(scheme.length).replaceAll('%', '-') }
}

function replaceShortHex(original: Original): string | undefined {
  const { text, domain } = original
  if (domain.isHex !== true || !isHexText(text)) return undefined
  return pickWidenedIfNeeded(original, createTextShape(text, listShortHexAlphabets(text)), listShortHexAlphabets)
}

/** Replaces each letter by a letter and each digit by a digit. */
function replaceId(original: Original): string {
  const { text, target } = original
  if (/[\u0080-\uffff]/.test(text)) return replaceNonAsciiId(original)
  // Keys can't keep a common prefix: reaching the partition by changing only the number would merge some of them.
  const withCommonPrefix = mustKeepPartition(target) ? undefined : replacePrefixedId(original)
  if (withCommonPrefix !== undefined) return withCommonPrefix
  const shape = createTextShape(text, listPlainAlphabets(text))
  const hasNoAlternative = shape.size === 1
  return hasNoAlternative ? text : pickWidenedIfNeeded(original, shape, listPlainAlphabets)
}

/** Letters that replace other scripts are drawn at random, so an id needs this many to stay distinct. */
const nonAsciiIdCharsMin = 12

function replaceNonAsciiId(original: Original): string {
  const { text, domain } = original
  const padded = domain.mustBeUnique ? text.padEnd(nonAsciiIdCharsMin, 'a') : text
  const nextAscii = drawTexts(original, listPlainAlphabets(padded))
  return findAcceptable(() => restoreClasses(text, nextAscii()), original)
}

const prefixedIdPattern = /^(?<prefix>[A-Za-z]+[-_:#/ ]?)(?<zeros>0*)(?<number>[1-9]\d{0,39})$/

/** In ids such as C-1044 and ORD-00017, the prefix and the number are replaced separately, so that the ids still share a prefix. */
function replacePrefixedId(original: Original): string | undefined {
  const match = prefixedIdPattern.exec(original.text)
  if (match === null) return undefined
  const { prefix, zeros, number } = match.groups as Record<'prefix' | 'zeros' | 'number', string>
  const maskedPrefix = replaceId({ ...original, text: prefix })
  const maskedNumber = replaceNumber({ ...original, text: number, domain: { ...original.domain, range: undefined } })
  return maskedPrefix + zeros + maskedNumber
}

/** Returns a source of pseudorandom candidates. `alphabets` has the possible characters for each position. */
const drawTexts = ({ text, secretKey }: Original, alphabets: readonly string[]): Candidates =>
  createTextShape(text, alphabets).draw(bytes => secretKey.random(text, bytes))

function pickWidenedIfNeeded(original: Original, shape: Shape, listAlphabets: (text: string) => string[]): string {
  if (!isTooNarrow(shape, original)) return pickFromShape(original, shape)
  const widened = widen(original.text)
  return pickFromShape(original, createTextShape(widened, listAlphabets(widened)))
}

/**
 * Each candidate from FF1, the format-preserving cipher, takes 0.1 ms. If a key is expected to need more candidates than this,
 * its partition is ignored, so its pseudonym may hash to another one.
 */
const ff1TriesMax = 1_000

function pickFromShape(
  original: Original,
  shape: Shape,
  { mustBeUnique }: Pick<Domain, 'mustBeUnique'> = original.domain,
): string {
  const { text, secretKey, target } = original
  const isTooSlow = target.expectedTries > ff1TriesMax && usesFf1(shape, mustBeUnique)
  return findAcceptable(createCandidates(shape, text, secretKey, mustBeUnique), original, isTooSlow ? anyPartition : target)
}

/** After this many times the expected number of tries, it is safe to assume that no candidate is acceptable. */
const triesFactor = 40

/** Returns the first candidate that passes the filter and is neither the original nor zero, or else the very first. */
function findAcceptable(
  nextCandidate: Candidates,
  original: Original,
  { expectedTries, accepts }: CandidateFilter = original.target,
): string {
  const first = nextCandidate()
  let candidate = first
  for (let tries = 0; tries < expectedTries * triesFactor; tries += 1) {
    if (candidate !== original.text && !isZero(candidate) && accepts(candidate)) return candidate
    candidate = nextCandidate()
  }
  return first
}
