// The state of the Produce form: a record's key, value and headers, and its delivery options. The functions here edit the form,
// fill it from an existing record (a "draft"), and convert it to the produce request. A "part" is the key, the value or a header's
// value. Its text may have placeholders such as `{{uuid}}`, which are filled in when the record is sent. `partInput` converts a part
// from the form (`PartField`) to the request (`PartData`).
import type { InputOf } from '../../../src-main/contract/contract.ts'
import { hasPlaceholder } from '../../../src-main/shared/placeholders.ts'
import type { TopicSchemas } from '../../../src-main/contract/views/registry.ts'
import type { ProduceDraft } from '../../common/records/produce-draft.ts'
import type { ParsedTime } from '../../../src-main/shared/time/parse-time.ts'
import { parseFrom } from '../../../src-main/shared/time/pasted-time.ts'
import { findEnvelopePart } from '../../../src-main/contract/envelope.ts'
import { draftToKey, draftToPart, emptyPart, type PartData, type PartField, partInput, withText } from './fields/part-field.ts'

type ProduceInput = InputOf<'records.produce'>
export type Acks = NonNullable<ProduceInput['acks']>
export type CompressionChoice = NonNullable<ProduceInput['compression']>

export interface HeaderField {
  readonly id: number
  readonly name: string
  readonly value: PartField
  /** Set if an existing record has this header without a name. */
  readonly isCopied?: boolean | undefined
}

export interface ProduceForm {
  readonly key: PartField
  readonly value: PartField
  readonly headers: readonly HeaderField[]
  /** `auto`, or the partition that the user chose. See `resolvePartition`. */
  readonly partition: string
  /** The partition and key of a record that is resent. */
  readonly copiedFrom?: { readonly partition: number; readonly key: PartData } | undefined
  /** The record that is resent, whatever its partition, key and topic become. */
  readonly resendOf?: ProduceDraft['resendOf']
  /** Empty for the current time. */
  readonly timestamp: string
  readonly acks: Acks
  readonly compression: CompressionChoice
  /** Whether placeholders are filled in when a single record is produced. If false, `{{uuid}}` is sent as it is. */
  readonly fillPlaceholders: boolean
}

export const emptyProduceForm: ProduceForm = {
  key: { ...emptyPart, isNull: true },
  value: emptyPart,
  headers: [],
  partition: 'auto',
  timestamp: '',
  acks: 'all',
  compression: 'none',
  fillPlaceholders: true,
}

const listParts = (form: ProduceForm): PartField[] => [form.key, form.value, ...form.headers.map(header => header.value)]

export const hasPlaceholders = (form: ProduceForm): boolean =>
  listParts(form).some(part => !part.isNull && hasPlaceholder(part.text))

/** Whether the part's final text is known only when the record is sent. */
export const isTemplate = (form: ProduceForm, part: PartField): boolean =>
  form.fillPlaceholders && !part.isNull && hasPlaceholder(part.text)

/** When producing from a file, sets the value to `{{line}}`, unless the template already uses that placeholder. */
export function withLinePlaceholder(form: ProduceForm): ProduceForm {
  const isUsed = listParts(form).some(part => !part.isNull && /\{\{\s*line\b/.test(part.text))
  return isUsed ? form : { ...form, value: withText(form.value, '{{line}}') }
}

/** Appends an empty header. */
export const withHeader = (form: ProduceForm): ProduceForm => ({
  ...form,
  headers: [...form.headers, { id: Math.max(0, ...form.headers.map(header => header.id)) + 1, name: '', value: emptyPart }],
})

export const changedHeader = (form: ProduceForm, updatedHeader: HeaderField): ProduceForm => ({
  ...form,
  headers: form.headers.map(header => (header.id === updatedHeader.id ? updatedHeader : header)),
})

export const withoutHeader = (form: ProduceForm, id: number): ProduceForm => ({
  ...form,
  headers: form.headers.filter(header => header.id !== id),
})

/** Fills the form with an existing record. Acks and compression stay as they are. */
export function applyDraft(form: ProduceForm, draft: ProduceDraft): ProduceForm {
  const key = draftToKey(draft.key)
  const filledForm = {
    ...form,
    partition: 'auto',
    copiedFrom: draft.partition === null ? undefined : { partition: draft.partition, key: partInput(key) },
    resendOf: draft.resendOf,
    key,
    value: draftToPart(draft.value),
    headers: draft.headers.map(({ name, value }, index) => ({
      id: index + 1,
      name,
      value: draftToPart(value),
      ...(name === '' && { isCopied: true }),
    })),
    timestamp: '',
  }
  // If an existing record contains text such as `{{uuid}}`, that is its data, and must not be replaced.
  return { ...filledForm, fillPlaceholders: !hasPlaceholders(filledForm) }
}

/** Creates a form from an existing record, with its headers. Only a record with a key stays in its partition. */
export const formFromRecord = (draft: ProduceDraft): ProduceForm =>
  applyDraft(emptyProduceForm, { ...draft, partition: draft.key === null ? null : draft.partition })

/** Switches the key and the value to the topic's registry subjects, unless they use the registry already. May return the same form. */
export function withSubjects(form: ProduceForm, subjects: Pick<TopicSchemas, 'key' | 'value'>): ProduceForm {
  let nextForm = form
  for (const partName of ['key', 'value'] as const) {
    const subject = subjects[partName]?.subject
    if (subject === undefined || form[partName].encoding === 'registry') continue
    // Some serializers put the schema id in a header, which deserializers prefer to the id in the payload. So such headers must go.
    const namesSchemaOfPart = (header: HeaderField) => findEnvelopePart(header.name) === partName
    const headers = nextForm.headers.filter(header => !namesSchemaOfPart(header))
    nextForm = { ...nextForm, [partName]: { ...emptyPart, encoding: 'registry', subject }, headers }
  }
  return nextForm
}

/** Returns `auto` or a partition number. A resent record stays in its partition only as long as its key is the same. */
export function resolvePartition({ partition, copiedFrom, key }: ProduceForm): string {
  const isSameKey = copiedFrom !== undefined && JSON.stringify(partInput(key)) === JSON.stringify(copiedFrom.key)
  return partition === 'auto' && isSameKey ? String(copiedFrom.partition) : partition
}

/** A row that was added and left empty. An existing record's header is kept, even if it is empty too. */
const isBlank = ({ name, value, isCopied }: HeaderField): boolean =>
  name === '' && value.text === '' && !value.isNull && isCopied !== true

/** The fields that the requests for one record and for many records have in common. */
export const recordInput = (form: ProduceForm) => ({
  partition: resolvePartition(form) === 'auto' ? null : Number(resolvePartition(form)),
  key: partInput(form.key),
  value: partInput(form.value),
  headers: form.headers.filter(header => !isBlank(header)).map(({ name, value }) => ({ name, value: partInput(value) })),
  acks: form.acks,
  compression: form.compression,
})

export const produceInput = (connection: string, topic: string, form: ProduceForm, timeZone: string): ProduceInput => ({
  connection,
  topic,
  ...recordInput(form),
  partitioner: 'auto',
  timestampMs: parseTimestampMs(form.timestamp, timeZone) ?? null,
  ...(form.fillPlaceholders && hasPlaceholders(form) ? { fillPlaceholders: true } : {}),
})

/**
 * Parses a record timestamp, or returns null for empty text. A number of up to seven digits counts as seconds since the epoch, so
 * `0` is 1970. That is handy for testing old records.
 */
export function parseTimestamp(text: string, timeZone: string, nowMs = Date.now()): ParsedTime | null {
  const trimmedText = text.trim()
  if (trimmedText === '') return null
  if (/^\d{1,7}$/.test(trimmedText)) return { timestampMs: Number(trimmedText) * 1_000, note: null }
  // A record may be dated later today on purpose.
  return parseFrom(trimmedText, { timeZone, nowMs, seeksPast: false })
}

/** Returns the timestamp in milliseconds, null for an empty text, and undefined for an invalid one. */
export function parseTimestampMs(text: string, timeZone: string): number | null | undefined {
  const parsed = parseTimestamp(text, timeZone)
  if (parsed === null) return null
  return 'problem' in parsed ? undefined : parsed.timestampMs
}
