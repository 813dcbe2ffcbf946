import { z } from 'zod'
import { tryParsePath } from '../shared/fields/field-path.ts'
import { topicName } from './calls/common.ts'
import { pseudonymKinds, timeChoices, unmaskableChoices } from './views/masking.ts'

/** After a dot, any text is accepted, since it may be the literal name of a field. */
const dottedField = /^(?:(?:key|value)(?:\[\])*(?:\..+)?|header\..+)$/s
const bracketedFieldStart = /^(?:key\[|value\[|header\[["'])/

/** `tryParsePath` returns a number, the position of the error, for an invalid path. */
const isValidPath = (text: string): boolean => typeof tryParsePath(text) !== 'number'

const isField = (text: string): boolean => dottedField.test(text) || (bracketedFieldStart.test(text) && isValidPath(text))

/** Field statistics and links write `headers.NAME`. Masking accepts that too, but stores and reports `header.NAME`. */
const normalizeHeaderPath = (text: string): string => text.replace(/^headers(?=[.[])/, 'header')

/** `key`, `value` or `header`, then a field path: `key.id`, `value.items[*].note`, `value.contacts.*.phone` or `header.user-id`. */
const field = z
  .string()
  .max(1_000)
  .overwrite(normalizeHeaderPath)
  .refine(isField, 'must look like key, value.customer.email or header.user-id')

const fieldOfTopic = {
  /** Null means every topic. */
  topic: topicName.nullable().default(null),
  field,
  /** If false, a rule whose field occurs in no record is treated as a typo and rejected. */
  isOptional: z.boolean().default(false),
}

/** Strict, because a misspelt property must not change what is hidden. */
export const maskRule = z.strictObject({
  topic: fieldOfTopic.topic,
  field,
  /** Null chooses by the name of the field. */
  as: z.enum(pseudonymKinds).nullable().default(null),
  isOptional: fieldOfTopic.isOptional,
  /** Fields with the same domain are joined: equal values get equal pseudonyms, also in different runs. */
  domain: z.string().min(1).max(200).optional(),
})

export const keepRule = z.strictObject(fieldOfTopic)

const rulesMax = 1_000

/** The names in the plain JSON of a topic that a user has confirmed to be field names. */
const confirmedNames = z.strictObject({ topic: fieldOfTopic.topic, keep: z.array(z.string().max(1_000)).max(100_000).readonly() })

/** What to mask. A rules file has the same properties. */
export const maskingRules = z
  .strictObject({
    /** Set if the rules come from a file of version 1, which joins all fields of the same kind. */
    version: z.literal(1).optional(),
    /** Masks every key, value field and header value. */
    anonymize: z.boolean().optional(),
    /** Masks every field that looks private. */
    proposed: z.boolean().optional(),
    /** With `anonymize`: keeps the booleans, enums and envelope metadata that look safe, unless a rule masks them. */
    keepSafe: z.boolean().optional(),
    /** Exceptions from all of the others. The innermost rule for a field counts. */
    keep: z.array(keepRule).max(rulesMax).readonly().optional(),
    /** In the masked objects of these topics, every other name is replaced. */
    names: z.array(confirmedNames).max(rulesMax).readonly().optional(),
    rules: z.array(maskRule).max(rulesMax).readonly().default([]),
  })
  .refine(it => it.anonymize === true || it.proposed === true || it.rules.length > 0, {
    message: 'needs at least one rule',
    path: ['rules'],
  })

/** The masking option of slices and copies. Omit it to mask nothing. */
export const masking = maskingRules
  .safeExtend({
    /** What happens to a record that cannot be masked. By default, a copy skips it and a slice has a placeholder. */
    unmaskable: z.enum(unmaskableChoices).optional(),
    /** Whether timestamps and event times move into the past. By default, they do in an anonymized slice, but not in a copy. */
    times: z.enum(timeChoices).optional(),
  })
  .refine(it => it.times !== 'shift' || it.anonymize === true, {
    message: 'can only be shifted with anonymize, because any unmasked time would reveal the shift',
    path: ['times'],
  })

const name = z.string().max(50_000)

/** What a masked copy decided before it started writing. A resumed run must decide the same. */
export const maskingState = z.object({
  /** The domains of joined fields. */
  joins: z.array(z.tuple([name, name])).max(100_000),
  /** The JSON objects whose names are data. Only the later 0.2.0 filled it. */
  maps: z.array(name).max(100_000),
  /** The paths of the unreviewed names in JSON that stay. Missing in the state of the later 0.2.0. */
  fields: z.array(name).max(200_000).optional(),
  /** The domains whose values are hexadecimal. 0.3.0 and earlier releases stored neither this nor the options below. */
  hexDomains: z.array(name).max(100_000).optional(),
  unmaskable: z.enum(unmaskableChoices).optional(),
  times: z.enum(timeChoices).optional(),
})

export type MaskRule = z.output<typeof maskRule>
export type KeepRule = z.output<typeof keepRule>
export type Masking = z.output<typeof masking>
export type MaskingState = z.output<typeof maskingState>
