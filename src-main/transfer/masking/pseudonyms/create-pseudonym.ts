// Chooses a pseudonym that is valid wherever its original was: `ORD-00017` may become `KXA-00042`, and a date stays a date.
// `createPseudonym` tries the `replace…` functions in turn. Each handles one kind of value, and returns undefined for the others.
// Most of them describe the set of texts that look like the original (its shape), such as all three-digit numbers, and pick from it.
// An `Original` is the value to replace (`text`), along with:
// - its `type`: `text`, `number`, `hex` for bytes, or the unit of a time, such as `days` since 1970;
// - its `domain`: the group of fields in which equal values get equal pseudonyms, so that they can still be joined. In a domain that
//   `mustBeUnique`, as one of ids does, different values must also get different pseudonyms;
// - its `partitionFilter`: for a record key, this accepts only the candidates that hash to the same partition as the original. On
//   average, finding one takes `expectedTries` candidates, such as 6 for 6 partitions.
// An "alphabet" is the set of characters allowed at one position. `drawTexts` generates candidates from a list of alphabets, and
// `findAcceptable` takes the first that passes the filter.
// Users join masked data with that of earlier runs, so no change in this file may alter a pseudonym.
import { restoreClasses } from './character-classes.ts'
import { anyPartition, emailDomain, hexIdDomain, type CandidateFilter, type Domain } from './domain.ts'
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

/** A text such as `--` has nothing to hide. The four ranges cover ASCII from the tab to `~`, except for digits and letters. */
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

const optionalTraceVersion = String.raw`(?:[\da-f]{2}-)?`
/** A trace id of 16 or 32 hex digits, and a span id of 16. */
const traceAndSpanId = String.raw`(?:[\da-f]{16}){1,2}[-:][\da-f]{16}`
const traceFlagsOrParentId = String.raw`[-:](?:[\da-f]{1,2}|[\da-f]{16})`
/** The tracing headers of W3C, Zipkin and Jaeger, such as `00-<trace id>-<span id>-01`. */
const traceContextPattern = new RegExp(`^${optionalTraceVersion}${traceAndSpanId}(?:${traceFlagsOrParentId}){0,2}$`)

/** Splits the text between two ids into the words to mask, and what is kept around them: `/items/0x` gives `/`, `items` and `/0x`. */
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

  // A key's partition depends on its whole text, so the words are masked without regard to it. At the end, a few characters are
  // inserted that make the whole key hash to its original partition. They go after the first masked words, so that no id changes.
  const wordContext = { ...original, domain: withoutRange(domain), partitionFilter: anyPartition }
  let result = scheme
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

/** A domain may limit its integers to a range, such as 1 to 12 for months. That does not apply to a number within a longer text. */
const withoutRange = (domain: Domain): Domain => ({ ...domain, range: undefined })

/** Inserts characters between the two parts, so that the key keeps its partition. Replacing characters could make two keys equal. */
function extendToKeepPartition(original: Original, front: string, back: string): string {
  const { expectedTries } = original.partitionFilter
  if (!mustKeepPartition(original.partitionFilter)) return front + back
  // The insertion is of the same kind as the character before it: digits after a digit, for example.
  const alphabet = listPlainAlphabets(front.slice(-1)).find(characters => characters.length > 1) ?? lowercase
  // It is long enough to provide a new candidate for every try. For 240 tries, that takes three digits.
  const triesMax = expectedTries * triesFactor
  const length = Math.ceil(Math.log(triesMax) / Math.log(alphabet.length))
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
  // Few short numbers hash to each partition, so the partition of a short key would nearly reveal it. `widen` appends digits to it.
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

const numberUpTo255 = String.raw`(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)`
const innerDotOrEnd = String.raw`(?:\.(?!$)|$)`
export const ipv4Pattern = new RegExp(`^(?:${numberUpTo255}${innerDotOrEnd}){4}$`)
/** Groups of hex digits with at least two colons, such as `fe80::1` or `00:1a:2b:3c:4d:5e`. */
const ipv6OrMacPattern = /^(?=.*:.*:)[\da-f]{0,4}(?::[\da-f]{0,4}){2,7}$/i
/** Such as `P1DT15M`. */
const isoDurationPattern = /^P(?=.*\d)(?:\d+[YMWD])*(?:T(?:[\d.]+[HMS])+)?$/
/** Such as `52.52, 13.40`. */
const coordinatesPattern = /^-?\d+\.\d+, ?-?\d+\.\d+$/
/** The start of a URL or URN, if something follows it. */
const schemePattern = /^(?:(?:https?|wss?|ftp|s3|file):\/\/|urn:uuid:|urn:)(?=.)/

/** Handles the formats that random letters and digits would make invalid, such as `10.0.0.1`, `PT15M` and URLs. */
function replaceKnownFormat(original: Original): string | undefined {
  const { text, domain } = original
  // A constant hides a boolean. If the two values must stay distinct, they are masked like ids instead.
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

/** The scheme is empty unless the text is a URL. In a URL, `%` becomes `-`, because masking could turn `%2F` into the invalid `%7Q`. */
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

/** Replaces a name or a free text with invented words. Two values may get the same words, so this is not used for ids. */
const replaceWords = ({ text, domain, secretKey }: Original): string | undefined =>
  domain.mustBeUnique ? undefined : inventWords(text, domain.kind, secretKey)

/** Replaces each letter by a letter and each digit by a digit. */
function replaceId(original: Original): string {
  const { text, partitionFilter } = original
  if (/[\u0080-\uffff]/.test(text)) return replaceNonAsciiId(original)
  // Ids such as `C-1044` and `C-1045` normally still share a prefix after masking. Record keys cannot: with a fixed prefix, there may
  // be too few numbers that hash to the right partition, and some keys would become equal.
  const withSharedPrefix = mustKeepPartition(partitionFilter) ? undefined : replacePrefixedId(original)
  if (withSharedPrefix !== undefined) return withSharedPrefix
  const shape = createTextShape(text, listPlainAlphabets(text))
  const hasNoAlternative = shape.size === 1
  return hasNoAlternative ? text : pickWidenedIfNeeded(original, shape, listPlainAlphabets)
}

/** The pseudonym of a non-ASCII id is drawn at random, so two ids could get the same one. This minimum length makes that unlikely. */
const nonAsciiIdCharsMin = 12

/** Draws an ASCII pseudonym. `restoreClasses` then puts accents or emoji where the original has them: `Zoë` → `Kwb` → `Kwà`. */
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
  const maskedNumber = replaceNumber({ ...original, text: number, domain: withoutRange(original.domain) })
  return maskedPrefix + zeros + maskedNumber
}
