// Chooses a pseudonym that is valid wherever its original was: `ORD-00017` may become `KXA-00042`, and a date stays a date.
// `createPseudonym` tries the `replace…` functions in turn. Each handles one kind of value, and returns undefined for the others.
// Most of them describe the set of texts that look like the original (its shape), such as all three-digit numbers, and pick from it.
// An `Original` is the value to replace, along with:
// - its `domain`: the group of fields in which equal values get equal pseudonyms, so that they can still be joined;
// - its `partitionFilter`: for a record key, this accepts only the candidates that hash to the same partition as the original.
// An "alphabet" is the set of characters allowed at one position. `drawTexts` generates candidates from a list of alphabets, and
// `findAcceptable` takes the first that passes the filter.
// Users join masked data with that of earlier runs, so no change in this file may alter a pseudonym.
import { restoreClasses } from './character-classes.ts'
import { anyPartition, emailDomain, hexIdDomain, type CandidateFilter } from './domain.ts'
import { isHexText, splitAtHexIds } from './hex-ids.ts'
import { inventWords } from './invented-words.ts'
import {
  drawTexts,
  findAcceptable,
  isTooNarrow,
  isZero,
  mustKeepPartition,
  pickFromShape,
  pickWidenedIfNeeded,
  triesFactor,
  widen,
  type Original,
} from './pick-candidate.ts'
import { replaceTime } from './replace-time.ts'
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
} from './same-shape.ts'

/** Matches a text without letters, digits and non-ASCII characters, which has nothing to hide. */
const asciiPunctuationPattern = /^[\t-/:-@[-`{-~]*$/

export function createPseudonym(original: Original): string {
  const { text, type, domain } = original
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
    replaceWords(original) ??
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

/** The tracing headers of W3C, Zipkin and Jaeger, such as `00-<trace id>-<span id>-01`. The version and the flags are optional. */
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
  // The version and flags stay: they describe no person, and tracing tools would drop a trace with other values.
  if (traceContextPattern.test(text)) return text.replace(/[\da-f]{16,}/g, replaceHexId)
  const { scheme, rest: afterScheme } = splitScheme(text)
  const pieces = splitAtHexIds(afterScheme)
  if (pieces === undefined) return undefined

  // The partition depends on the whole text, so it is ignored for the words, and restored at the end.
  const wordContext = { ...original, domain: { ...domain, range: undefined }, partitionFilter: anyPartition }
  let result = scheme
  // Characters that restore the partition must not go into an id, so they are inserted after the first masked words.
  let firstWordsEnd: number | undefined
  for (const { text: piece, isId } of pieces) {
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

/** Inserts characters between the two parts, so that the key keeps its partition. Replacing characters could make two keys equal. */
function extendToKeepPartition(original: Original, front: string, back: string): string {
  const { expectedTries } = original.partitionFilter
  if (!mustKeepPartition(original.partitionFilter)) return front + back
  // The insertion is of the same kind as the character before it, and long enough to provide a new candidate for every try.
  const alphabet = listPlainAlphabets(front.slice(-1)).find(characters => characters.length > 1) ?? lowercase
  const length = Math.ceil(Math.log(expectedTries * triesFactor) / Math.log(alphabet.length))
  const nextInsertion = drawTexts(original, Array<string>(length).fill(alphabet))
  return findAcceptable(() => front + nextInsertion() + back, original)
}

function replaceNumber(original: Original): string | undefined {
  const { text, type, domain, partitionFilter } = original
  const exponentAt = type === 'number' ? text.search(/e/i) : -1
  // In a number such as 1.5e30, the exponent stays.
  if (exponentAt > 0) return createPseudonym({ ...original, text: text.slice(0, exponentAt) }) + text.slice(exponentAt)
  const shape = createNumberShape(text)
  if (shape === undefined) return undefined
  const isDecimal = !integerPattern.test(text)
  // Decimals are amounts, which need not stay distinct unless they are keys.
  if (isDecimal) return pickFromShape(original, shape, { mustBeUnique: mustKeepPartition(partitionFilter) })
  if (domain.range !== undefined) return replaceInRange(original, domain.range)
  // A short key has too few alternatives to reach its partition, so `widen` appends digits.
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

const octetShifts = [24n, 16n, 8n, 0n]
const formatIpv4Address = (address: bigint): string => octetShifts.map(shift => (address >> shift) & 0xffn).join('.')

const replaceEachNumber = (original: Original): string =>
  original.text.replace(/-?\d+(?:\.\d+)?/g, number =>
    createPseudonym({ ...original, text: number, partitionFilter: anyPartition }),
  )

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

/** Handles a value such as `3fa9` in a field that is known to be hexadecimal. */
function replaceShortHex(original: Original): string | undefined {
  const { text, domain } = original
  if (domain.isHex !== true || !isHexText(text)) return undefined
  return pickWidenedIfNeeded(original, createTextShape(text, listShortHexAlphabets(text)), listShortHexAlphabets)
}

/** Two values may get the same invented words, so these are not used for ids. */
const replaceWords = ({ text, domain, secretKey }: Original): string | undefined =>
  domain.mustBeUnique ? undefined : inventWords(text, domain.kind, secretKey)

/** Replaces each letter by a letter and each digit by a digit. */
function replaceId(original: Original): string {
  const { text, partitionFilter } = original
  if (/[\u0080-\uffff]/.test(text)) return replaceNonAsciiId(original)
  // Record keys don't keep a common prefix: if only the number could change to reach the partition, some keys would become equal.
  const withCommonPrefix = mustKeepPartition(partitionFilter) ? undefined : replacePrefixedId(original)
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
