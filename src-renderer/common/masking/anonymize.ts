import type { Masking } from '../../../src-main/contract/masking.ts'

export const anonymizeTexts = {
  label: 'Anonymize',
  hint: 'Masks every key, value field and header, except the fields that you keep.',
}

/** The kept fields are optional, because they come from a sample that may have other fields than the selected records. */
export const anonymizeExcept = (keptByTopic: Iterable<readonly [topic: string, fields: readonly string[]]>): Masking => ({
  anonymize: true,
  keep: [...keptByTopic].flatMap(([topic, fields]) => fields.map(field => ({ topic, field, isOptional: true }))),
  rules: [],
})

/** Drops the `value.` prefix that most fields have, unless the rest would look like a key, value or header path. */
export const shortField = (field: string): string => field.replace(/^value\.(?!(?:key|value|header)\b)/, '')
