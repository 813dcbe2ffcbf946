// Chooses a pseudonym that is valid wherever its original was: `ORD-00017` may become `KXA-00042`, and a date stays a date.
// `createPseudonym` tries the `replace…` functions in turn. Each handles one kind of value, and returns undefined for the others.
// Most of them describe the set of texts that look like the original (its shape), such as all three-digit numbers, and pick from it.
// An `Original` is the value to replace (`text`), along with:
// - its `type`: `text`, `number`, `hex` for bytes, or the unit of a time, such as `days` since 1970;
// - its `domain`: the group of fields in which equal values get equal pseudonyms, so that they can still be joined. In a domain that
//   `mustBeUnique`, as one of ids does, different values must also get different pseudonyms;
// - its `partitionFilter`: for a record key, this accepts only the candidates that hash to the same partition as the original.
// An "alphabet" is the set of characters allowed at one position. `drawTexts` generates candidates from a list of alphabets, and
// `findAcceptable` takes the first that passes the filter.
// Users join masked data with that of earlier runs, so no change in this file may alter a pseudonym.
import { anyPartition, emailDomain, hexIdDomain } from './domain.ts'
import { isHexText } from './hex-ids.ts'
import { inventWords } from './invented-words.ts'
import { drawTexts, findAcceptable, isZero, pickFromShape, pickWidenedIfNeeded, type Original } from './pick-candidate.ts'
import { replaceAroundIds, splitUrlScheme } from './replace-around-ids.ts'
import { replacePlainId } from './replace-id.ts'
import { replacePlainNumber } from './replace-number.ts'
import { replaceTime } from './replace-time.ts'
import {
  createRangeShape,
  createTextShape,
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
    // The words around the UUIDs in a text are replaced by a recursive call.
    replaceAroundIds(original, createPseudonym) ??
    replaceTime(original) ??
    replaceNumberWithExponent(original) ??
    replacePlainNumber(original) ??
    replaceKnownFormat(original) ??
    replaceShortHex(original) ??
    replaceWords(original) ??
    // This replaces each letter by a letter and each digit by a digit, so it handles any text.
    replacePlainId(original)
  )
}

const emailLocalPartChars = 15
const emailAlphabets = Array.from({ length: emailLocalPartChars }, () => lowercase)

function replaceEmailAddress(original: Original): string {
  const nextLocalPart = drawTexts(original, emailAlphabets)
  // RFC 2606 reserves this domain, so no mail reaches anybody.
  return findAcceptable(() => `${nextLocalPart()}@example.invalid`, original)
}

/**
 * Changes the case of some letters in `pseudonym`, which is that of the original in lower case. Spellings of one address thus match if
 * case is ignored, but remain different keys, each in its own partition.
 */
export function varyEmailCase(original: Original, pseudonym: string): string {
  const alphabets = Array.from(pseudonym.slice(0, emailLocalPartChars), letter => letter + letter.toUpperCase())
  const nextLocalPart = drawTexts(original, alphabets)
  const { expectedTries, accepts } = original.partitionFilter
  return findAcceptable(() => nextLocalPart() + pseudonym.slice(emailLocalPartChars), original, {
    expectedTries,
    accepts: candidate => candidate !== pseudonym && accepts(candidate),
  })
}

const replaceHexDigits = (original: Original): string =>
  pickFromShape(original, createTextShape(original.text, listHexAlphabets(original.text)))

/** In a number such as 1.5e30, the exponent stays. */
function replaceNumberWithExponent(original: Original): string | undefined {
  const { text, type } = original
  const exponentAt = type === 'number' ? text.search(/e/i) : -1
  if (exponentAt <= 0) return undefined
  return createPseudonym({ ...original, text: text.slice(0, exponentAt) }) + text.slice(exponentAt)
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

/** The address is treated as a 32-bit number, and replaced with another one. */
function replaceIpv4Address(original: Original): string {
  const octets = Buffer.from(original.text.split('.').map(Number))
  return pickFromShape(original, createRangeShape(BigInt(octets.readUInt32BE()), 0n, highestIpv4Address, formatIpv4Address))
}

const octetShifts = [24n, 16n, 8n, 0n]
const formatIpv4Address = (address: bigint): string => octetShifts.map(shift => (address >> shift) & 0xffn).join('.')

/** A partition depends on the whole text, so the filter cannot be applied to each number. `anyPartition` accepts every candidate. */
const replaceEachNumber = (original: Original): string =>
  original.text.replace(/-?\d+(?:\.\d+)?/g, number =>
    createPseudonym({ ...original, text: number, partitionFilter: anyPartition }),
  )

/** Keeps a scheme such as `https://`, and replaces the letters and digits after it. */
function replaceUrl(original: Original): string | undefined {
  const { scheme, rest } = splitUrlScheme(original.text)
  if (scheme === '') return undefined
  const nextRest = drawTexts(original, listPlainAlphabets(rest))
  return findAcceptable(() => scheme + nextRest(), original)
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
