// Masking replaces the private fields of a record with pseudonyms, and keeps the other fields. A kept field may still repeat a private
// value, which is called a "copy". This file replaces such copies, also inside URLs, JSON strings and Base64.
// Example: `name` is masked from "Ada" to "Kim". The kept field `error`, "no account for Ada", then becomes "no account for Kim".
import { escape as escapeQuery } from 'node:querystring'
import { looksLikeBase64, type MaskedValue } from './copies.ts'
import { hasEscapes, listUnescapedForms, replaceUnescaped } from './escapes.ts'
import { decodeReadableText } from './formats/mask-json.ts'
import type { LeafType } from './pseudonyms/domain.ts'
import type { FieldNode } from './survey/field-node.ts'
import { findPrivacySignInName } from './survey/private-fields.ts'
import { findPrivacySignInValue } from './survey/private-values.ts'
import { Unmaskable } from './unmaskable.ts'

/**
 * Returns the value `text` of the field `node` with its copies replaced, or undefined if it stays as it is. `copies` are the values to
 * look for: those masked elsewhere in the record, each with its pseudonym. Throws Unmaskable.
 */
export function replaceCopiesInKeptValue(
  node: FieldNode,
  text: string,
  type: LeafType,
  copies: readonly MaskedValue[],
): string | undefined {
  if (copies.length === 0 || node.isMasked) return undefined
  // A field is kept either by default, or because the user has written a rule that says so.
  const isKeptByRule = node.rule !== undefined
  return isKeptByRule ? replacePrivateCopies(node, text, type, copies) : replaceAllCopies(text, type, copies)
}

function replaceAllCopies(text: string, type: LeafType, copies: readonly MaskedValue[]): string | undefined {
  if (type === 'text') return replaceCopies(text, copies)
  if (type === 'hex') checkBinaryHasNoCopy(Buffer.from(text, 'hex').toString(), copies)
  if (type !== 'number') return undefined
  // A number is replaced only as a whole, and only by another number.
  const pseudonym = findExactCopy(text, type, copies)?.pseudonym
  const isPseudonymNumeric = pseudonym !== undefined && /^-?[\d.]+$/.test(pseudonym)
  return isPseudonymNumeric ? pseudonym : undefined
}

/**
 * The user has asked to keep this field, so only the copies that look private are replaced. A copy that is the field's whole value is not
 * replaced. Instead, a warning for the user is stored in `node`.
 */
function replacePrivateCopies(node: FieldNode, text: string, type: LeafType, copies: readonly MaskedValue[]): string | undefined {
  const privateCopies = copies.filter(copy => isPrivateCopy(copy, text))
  if (type === 'hex') checkBinaryHasNoCopy(Buffer.from(text, 'hex').toString(), privateCopies)
  const exactCopy = findExactCopy(text, type, copies)
  if (exactCopy !== undefined) node.stats.warning ??= `it repeats ${exactCopy.node.path}`
  return type === 'text' ? replaceCopies(text, privateCopies) : undefined
}

/**
 * Whether a copy is replaced even in a field that the user's rule keeps. In a sentence, it always is. A text without spaces may be an enum
 * or class name that contains the value by chance. There, the masked value must look private, or the name of the masked field must.
 */
function isPrivateCopy({ node: maskedField, original }: MaskedValue, keptText: string): boolean {
  const isExactCopy = original === keptText
  if (isExactCopy) return false
  const isInSentence = keptText.includes(' ')
  if (isInSentence) return true
  const doesValueLookPrivate = findPrivacySignInValue(original) !== undefined
  return doesValueLookPrivate || findPrivacySignInName(maskedField.path) !== undefined
}

/** A number with fewer digits than this may equal a masked value by chance, so it does not count as a copy. */
const copiedDigitsMin = 6

function findExactCopy(text: string, type: LeafType, copies: readonly MaskedValue[]): MaskedValue | undefined {
  const mayBeEqualByChance = type !== 'text' && text.length < copiedDigitsMin
  return mayBeEqualByChance ? undefined : copies.find(copy => copy.original === text)
}

/** Binary data of an unknown format cannot be changed safely, so a copy in it makes the record unmaskable. */
export function checkBinaryHasNoCopy(decoded: string, copies: readonly MaskedValue[]): void {
  if (replaceCopies(decoded, copies) !== undefined) throw new Unmaskable('has a copy of a masked value in binary data')
}

/** Replaces each copy by its pseudonym, also inside of Base64. Returns undefined if the text has none. */
function replaceCopies(text: string, copies: readonly MaskedValue[]): string | undefined {
  const longestFirst = copies.toSorted((a, b) => b.original.length - a.original.length)
  let result = text
  for (const { original, pseudonym } of longestFirst) {
    result = result.replaceAll(createSearchPattern(original), () => pseudonym)
    if (!hasEscapes(result)) continue
    // URL escaping is valid in a URL, a form and a JSON string alike.
    for (const form of listUnescapedForms(original))
      result = replaceUnescaped(result, createSearchPattern(form), escapeQuery(pseudonym))
  }
  if (result !== text) return result
  return looksLikeBase64(text) ? replaceCopiesInBase64(text, copies) : undefined
}

/** Longer values are searched without a regular expression, whose size is limited. */
const patternCharsMax = 1_000
const regexSpecialCharacter = /[$()*+.?[\\\]^{|}/]/g

function createSearchPattern(spelling: string): RegExp | string {
  if (spelling.length > patternCharsMax) return spelling
  const escaped = spelling.replace(regexSpecialCharacter, String.raw`\$&`)
  const neighbors = findForbiddenNeighbors(spelling)
  return new RegExp(neighbors === undefined ? escaped : `(?<!${neighbors})${escaped}(?!${neighbors})`, 'giu')
}

/** A shorter value only counts as a whole word, so that "Ada" is not found in "Canada". */
const substringCharsMin = 8

/** Returns the class of characters that must not adjoin a copy. Undefined if the copy counts wherever it occurs. */
function findForbiddenNeighbors(spelling: string): string | undefined {
  // Scripts other than Latin may have no spaces between words, so word boundaries cannot be required.
  if (/[^\p{Script=Latin}\p{ASCII}]/u.test(spelling)) return undefined
  if (spelling.length < substringCharsMin) return String.raw`[\p{L}\d]`
  // A long number must not be part of an even longer one.
  return /^\d+$/.test(spelling) ? String.raw`\d` : undefined
}

function replaceCopiesInBase64(base64: string, copies: readonly MaskedValue[]): string | undefined {
  const bytes = Buffer.from(base64, 'base64')
  const decoded = decodeReadableText(bytes)
  const isBinary = decoded === undefined
  const replaced = isBinary ? overwriteCopies(bytes, copies) : replaceCopies(decoded, copies)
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
