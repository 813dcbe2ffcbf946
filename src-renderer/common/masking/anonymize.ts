// The texts and helpers of the Anonymize option, which masks private data when records are taken from a cluster as a slice or a copy.
import type { Masking } from '../../../src-main/contract/masking.ts'

export const anonymizeTexts = {
  label: 'Anonymize',
  hint: 'Masks every key, value field and header, except the fields that you keep.',
  keepSafe: 'Keep values that look safe',
  keepSafeHint:
    'Guesses which values are safe: type headers, envelope metadata, and booleans and enums with common names such as status.',
  howToReview: 'Choose Review names when you anonymize.',
  howToMask: 'If one is private, keep single fields instead.',
  shiftTimes: 'Shift times into the past',
  placeholders: 'Write placeholders for records that cannot be masked',
}

export const rulesFileName = 'masking-rules.json'

/** Whether times are shifted, and what happens to records that cannot be masked. Slices and copies have different defaults for these. */
export type Treatment = Required<Pick<Masking, 'times' | 'unmaskable'>>

type ByTopic = readonly (readonly [topic: string, items: readonly string[]])[]

/**
 * Returns masking options that mask everything except `keptFields`. `confirmedNames` are the JSON property names that the user has
 * confirmed to be field names rather than data. Kept fields are marked optional, because the selected records may lack a sampled field.
 */
export const anonymizeExcept = (keptFields: ByTopic, confirmedNames: ByTopic, keepSafe: boolean): Masking => ({
  anonymize: true,
  ...(keepSafe && { keepSafe }),
  keep: keptFields.flatMap(([topic, fields]) => fields.map(field => ({ topic, field, isOptional: true }))),
  ...(confirmedNames.length > 0 && { names: confirmedNames.map(([topic, keep]) => ({ topic, keep })) }),
  rules: [],
})

/** Drops the `value.` prefix that most fields have, unless the rest would look like a key, value or header path. */
export const shortField = (field: string): string => field.replace(/^value\.(?!(?:key|value|header)\b)/, '')
