// Decides whether a single value is masked (replaced by a pseudonym) or kept. Usually its field decides, with `node.isMasked`. That flag
// comes from the user's explicit `node.rule` or, if there is none, from the default for the topic. There are two exceptions:
// - In a field that is masked only by default, a value that looks safe, such as `status: "PAID"`, is kept if the user has asked for that.
// - In a kept field, a value is masked if it may quote a part of the record that cannot be decoded.
// A "copy" is a masked value that also occurs in a kept one, like `Ada` in `{"name": "Ada", "error": "No account for Ada"}`.
import { mayBeEncoded, type MaskedValue } from './copies.ts'
import type { LeafType } from './pseudonyms/domain.ts'
import type { AsciiType, FieldNode } from './survey/field-node.ts'
import { findPrivacySignInName } from './survey/private-fields.ts'
import { findPrivacySignInValue, mayHoldPrivate } from './survey/private-values.ts'
import type { SafeFields } from './survey/safe-fields.ts'

const isMaskedByDefault = ({ isMasked, rule }: FieldNode): boolean => isMasked && rule === undefined
const isKeptByRule = ({ isMasked, rule }: FieldNode): boolean => !isMasked && rule !== undefined

/**
 * Decides about a value in a masked field. `safeFields` is undefined unless the user wants to keep safe values. `copiedValues` are the
 * masked values that have copies in this record.
 */
export function mustMaskValue(
  node: FieldNode,
  text: string,
  safeFields: SafeFields | undefined,
  copiedValues: readonly MaskedValue[],
): boolean {
  const looksSafe = isMaskedByDefault(node) && safeFields?.isSafeValue(node, text) === true
  return !looksSafe || containsPrivateCopy(text, copiedValues)
}

/** Whether a text contains a masked value from a field with a private name, such as `email`. */
function containsPrivateCopy(text: string, copiedValues: readonly MaskedValue[]): boolean {
  return copiedValues.some(({ node, original }) => {
    const hasPrivateName = findPrivacySignInName(node.path) !== undefined
    return hasPrivateName && text.toLowerCase().includes(original.toLowerCase())
  })
}

export function mustMaskEnumOrBoolean(node: FieldNode, safeFields: SafeFields | undefined): boolean {
  const looksSafe = isMaskedByDefault(node) && safeFields?.keepsEnumOrBoolean(node) === true
  return node.isMasked && !looksSafe
}

/** A text that is long, or has whitespace, quotes or assignments, may quote a record. */
const quotationPattern = /[\s"=]|^.{100}/

/**
 * Decides about a value in a kept field, if the record's key, value or a header cannot be decoded. Kept fields often quote other parts of
 * their record, as the exception in a dead-letter header does, and the copies of undecoded values cannot be found. So the value stays
 * unmasked only if a rule keeps it and it looks harmless. Bytes (the type `hex`) never count as harmless.
 */
export function mayRevealUndecodedPart(node: FieldNode, text: string, type: LeafType): boolean {
  if (!isKeptByRule(node) || type === 'hex') return true
  return quotationPattern.test(text) || findPrivacySignInValue(text) !== undefined
}

/**
 * Whether the bytes of a value in a kept field can be passed on without being decoded and checked. A check is needed if the value may look
 * private, or if it may contain a copy, even in Base64 or URL encoding.
 */
export function canKeepUnchecked(
  bytes: Buffer,
  from: number,
  to: number,
  type: AsciiType,
  copiedValues: readonly MaskedValue[],
): boolean {
  if (copiedValues.length > 0 || mayHoldPrivate(bytes, from, to)) return false
  const mayHideCopy = type === 'text' && mayBeEncoded(bytes, from, to)
  return !mayHideCopy
}
