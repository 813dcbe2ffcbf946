// The schemas of the masking options. Masking replaces private values with pseudonyms while records are written to a slice (an extract of a
// cluster) or copied to another topic. Example: `{ rules: [{ field: 'value.customer.email', as: 'email' }] }` masks that field.
import { z } from 'zod'
import { tryParsePath } from './fields/field-path.ts'
import { topicName } from './calls/common.ts'
import { pseudonymKinds, timeChoices, unmaskableChoices } from './views/masking.ts'
import { partitionerIds } from './partitioners.ts'

/**
 * Matches `key`, `value[]`, `value.a.b` and `header.id`. After a dot, any text is accepted, since it may be the literal name of a field.
 */
const dottedField = /^(?:(?:key|value)(?:\[\])*(?:\..+)?|header\..+)$/s
/** Matches the start of `value[0].id` or `header["user.id"]`. */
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

/** The properties with which a rule selects its field. */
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
  /** The kind of pseudonym. If null, the kind is chosen from the name of the field. */
  as: z.enum(pseudonymKinds).nullable().default(null),
  isOptional: fieldOfTopic.isOptional,
  /**
   * A name shared by related fields. Equal values in the same domain get equal pseudonyms, also in different runs, so that an order's
   * `customerId` still matches the key of its customer.
   */
  domain: z.string().min(1).max(200).optional(),
})

/** Exempts a field from masking. */
export const keepRule = z.strictObject(fieldOfTopic)

const rulesMax = 1_000

const names = z.array(z.string().max(1_000)).max(100_000).readonly()
const pathOrDomain = z.string().max(50_000)

/**
 * A JSON property name can itself be private data, like `ada` in `{"visits": {"ada": 3}}`. This lists the names in a topic's schemaless
 * JSON that the user has confirmed to be ordinary field names, like `visits`.
 */
const confirmedNames = z.strictObject({ topic: fieldOfTopic.topic, keep: names })

/** The result of reviewing a topic's names. Unlike `confirmedNames`, it does not cover other names: those stop the run again. */
const nameAnswer = z.strictObject({
  topic: topicName,
  keep: names,
  replace: names,
  /** The paths of the objects whose keys are always replaced, as in `NameGroup.object`. */
  maps: z.array(pathOrDomain).max(100_000).readonly(),
})

/** An answer that may also take back earlier ones: the declaration of a map, or the names to `forget`. */
export const nameReview = nameAnswer.extend({ notMaps: nameAnswer.shape.maps.optional(), forget: names.optional() })

/** What to mask. A rules file has the same properties. */
export const maskingRules = z
  .strictObject({
    /**
     * Set for an older rules file, whose pseudonyms must not change. With 1, all fields with the same kind of pseudonym share one domain.
     * With 1 and 3, a field's name does not join it to another topic, and each spelling of an email address gets an unrelated pseudonym.
     */
    version: z.literal([1, 3]).optional(),
    /** Masks every key, value field and header value. */
    anonymize: z.boolean().optional(),
    /** Masks every field that looks private. */
    proposed: z.boolean().optional(),
    /** With `anonymize`, leaves envelope metadata, standard codes and a few fields such as `status` unmasked, unless a rule masks them. */
    keepSafe: z.boolean().optional(),
    /** Fields that stay unmasked. If one rule keeps an object and another masks a field in it, or the reverse, the field's rule wins. */
    keep: z.array(keepRule).max(rulesMax).readonly().optional(),
    /** For each topic listed here, the property names of masked objects are masked too, except for the confirmed ones. */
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
    /** What happens to a record that cannot be masked. By default, a copy fails, and a slice replaces it with a placeholder. */
    unmaskable: z.enum(unmaskableChoices).optional(),
    /** Whether all times are shifted into the past by a secret amount. By default, they are in an anonymized slice, but not in a copy. */
    times: z.enum(timeChoices).optional(),
    /** The host adds the answers that it remembers. */
    answers: z.array(nameAnswer).readonly().optional(),
  })
  .refine(it => it.times !== 'shift' || it.anonymize === true, {
    message: 'can only be shifted with anonymize, because any unmasked time would reveal the shift',
    path: ['times'],
  })

/** The secret from which a command derives its pseudonyms, because its environment may name another one than the app's. */
export const commandMaskingSecret = z.string().min(1).optional()

/** The decisions that a masked copy made before it started writing. They are saved, so that a resumed copy masks in the same way. */
export const maskingState = z.object({
  /** Set if the copy has the pseudonyms of this version of the rules file, and not those of an older one. */
  version: z.literal(4).optional(),
  /**
   * Without a `domain` in its rule, a field has a domain that is named after its topic and path. Fields that were found to hold the same
   * values share one. For example, `['orders:value.customerid', 'customers:key']` makes the first field use the domain of the second.
   */
  joins: z.array(z.tuple([pathOrDomain, pathOrDomain])).max(100_000),
  /** The paths of the JSON objects whose property names are data. It is empty, unless release 0.2.0 started the copy. */
  maps: z.array(pathOrDomain).max(100_000),
  /** The paths of the names that a release up to 0.7.0 guessed to be fields. It replaced the others. These still need a review. */
  fields: z.array(pathOrDomain).max(200_000).optional(),
  /** The topics whose partitioner is neither murmur2 nor CRC32. */
  partitioners: z
    .array(z.tuple([z.string().max(1_000), z.enum(partitionerIds)]))
    .max(10_000)
    .optional(),
  /** The domains whose values are hexadecimal. Releases up to 0.3.0 stored neither this nor the two options below. */
  hexDomains: z.array(pathOrDomain).max(100_000).optional(),
  unmaskable: z.enum(unmaskableChoices).optional(),
  times: z.enum(timeChoices).optional(),
})

export type MaskRule = z.output<typeof maskRule>
export type KeepRule = z.output<typeof keepRule>
export type NameAnswer = z.output<typeof nameAnswer>
export type NameReview = z.output<typeof nameReview>
export type Masking = z.output<typeof masking>
export type MaskingState = z.output<typeof maskingState>
