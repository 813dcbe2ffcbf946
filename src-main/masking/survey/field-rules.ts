// A masking rule tells whether to mask or to keep the field at a path. This file matches that path against nested fields, name by name.
// Example: the rule `value.user.email` starts with its whole path remaining. After the name `value`, `user.email` remains. After
// `user` and `email`, nothing remains, so the rule applies to that field.
import type { PseudonymKind } from '../../contract/views/masking.ts'
import { everyMember, tryParsePath } from '../../contract/fields/field-path.ts'

export interface FieldRule {
  readonly field: string
  /** True for a rule that keeps its field, and false for one that masks it. */
  readonly isKept: boolean
  readonly kind?: PseudonymKind | null
  /** Fields whose rules name the same domain get the same pseudonyms for equal values. */
  readonly domain?: string | undefined
  /** True for a rule without a topic. Its field gets the same pseudonyms in every topic. */
  readonly appliesToAllTopics?: boolean
  /** Called when a record or its schema has the field. */
  readonly onMatch: () => void
}

/** A rule, with the part of its path that remains to be matched. */
export interface PendingRule {
  readonly rule: FieldRule
  /** Empty once the whole path has matched. */
  readonly remainingPath: string
}

/** Drops case, underscores and `[]`, so that `firstName` matches `first_name`, and `items.note` matches `items[].note`. */
export const normalizeName = (name: string): string =>
  name
    .normalize()
    .toLowerCase()
    .replace(/_|\[\]/g, '')

export const startMatching = (rule: FieldRule): PendingRule[] =>
  listDottedPaths(rule.field).map(remainingPath => ({ rule, remainingPath }))

/**
 * Returns the paths that a rule matches. For `items[0].note`, there are two:
 * - `items[0].note`, as it was written, because flattened JSON can have a field with exactly this name.
 * - `items.note`, without the array index. A rule for one element therefore applies to all elements.
 */
function listDottedPaths(field: string): readonly string[] {
  const steps = tryParsePath(field)
  // For an invalid path, the parser returns the position of the error.
  if (typeof steps === 'number') return [normalizeName(field)]
  const withWildcards = steps.map(step => (step === everyMember ? '*' : step))
  // Only names are strings, so this drops the array steps.
  const names = withWildcards.filter(step => typeof step === 'string')
  return [...new Set([normalizeName(field), normalizeName(names.join('.'))])]
}

/** Removes a field's name from the start of the remaining path, where `*` matches any name. Returns undefined if it does not match. */
export function advanceRule({ rule, remainingPath }: PendingRule, name: string): PendingRule | undefined {
  if (remainingPath === '*' || remainingPath === name) return { rule, remainingPath: '' }
  // A rule that masks `user` also masks the flattened name `user.email`.
  if (!rule.isKept && name.startsWith(`${remainingPath}.`)) return { rule, remainingPath: '' }
  if (remainingPath.startsWith(`${name}.`)) return { rule, remainingPath: remainingPath.slice(name.length + 1) }
  if (remainingPath.startsWith('*.')) return { rule, remainingPath: remainingPath.slice('*.'.length) }
  return undefined
}
