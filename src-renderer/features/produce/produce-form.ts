import { isJson, minifyJson } from '../../../src-main/shared/json/json-scanner.ts'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { SavedRecord } from '../../../src-main/contract/calls/saved.ts'
import { hasPlaceholder } from '../../../src-main/shared/placeholders.ts'
import type { PartEncoding } from '../../../src-main/contract/views/records.ts'
import type { TopicSchemas } from '../../../src-main/contract/views/registry.ts'
import { otherEncodings } from '../../../src-main/shared/text/decode-text.ts'
import { editableDraft, isJsonDocument } from '../../common/records/bytes-text.ts'
import type { DraftText, EditedText, ProduceDraft } from '../../common/records/produce-draft.ts'
import { texts } from './texts.ts'
import { parseTime, type ParsedTime } from '../../../src-main/shared/time/parse-time.ts'
import { type Envelope, findEnvelopePart, type ProtobufMessage } from '../../../src-main/contract/envelope.ts'

/**
 * The state of the Produce form, and its conversions: from an existing record (a "draft") or a saved one, and to the produce
 * request. A "part" is a key, a value or a header's value: some text, plus the encoding that turns it into bytes. An "envelope"
 * says how a record refers to its schema, for example by a schema id in front of the payload.
 * A part that was copied from an existing record remembers the original. For example, an Avro value is shown as JSON. If the user
 * leaves it unchanged, the original bytes are sent. Otherwise, the edited JSON is encoded with the same schema.
 */

type ProduceInput = InputOf<'records.produce'>
export type Encoding = NonNullable<ProduceInput['key']>['encoding']
export type Acks = NonNullable<ProduceInput['acks']>
export type CompressionChoice = NonNullable<ProduceInput['compression']>

/** A key, value or header value in the form. */
export interface PartField {
  readonly encoding: Encoding
  readonly text: string
  /** Sends null, but keeps the text in the form. */
  readonly isNull: boolean
  /** The name of the local schema for the encoding `schema`, or of the custom decoder for `custom`. */
  readonly schema: string
  /** The subject in the registry, for the encoding `registry`. */
  readonly subject: string
  /** A message of the subject's Protobuf schema. Null for the first one, and for other schemas. */
  readonly message: ProtobufMessage | null
  /** The chosen version of the subject. Default: that of the envelope, or else the latest. */
  readonly version?: number | undefined
  /** The framing and schema of an existing record. Default: the topic's usual framing. */
  readonly envelope?: Envelope | undefined
  /** Why an existing record is shown as bytes. */
  readonly whyBytes?: string
  /** Set for an existing record, whose exact bytes are sent unless the user edits the text. */
  readonly original?: OriginalPart
  /** Set if the text came from a record that was on one line in this encoding. */
  readonly oneLineIn?: Encoding
}

interface OriginalPart {
  /** What the form showed at first. */
  readonly shown: EditedText
  /** The record's exact content. */
  readonly sent: DraftText
}

export interface HeaderField {
  readonly id: number
  readonly name: string
  readonly value: PartField
}

export interface ProduceForm {
  readonly key: PartField
  readonly value: PartField
  readonly headers: readonly HeaderField[]
  /** `auto`, or the partition that the user chose. See `resolvePartition`. */
  readonly partition: string
  /** The partition and key of a record that is resent. */
  readonly copiedFrom?: { readonly partition: number; readonly key: PartData } | undefined
  /** Empty for the current time. */
  readonly timestamp: string
  readonly acks: Acks
  readonly compression: CompressionChoice
  /** For a single record. If false, `{{uuid}}` is sent as it is. */
  readonly fillPlaceholders: boolean
}

/** In requests and saved records, this prefix precedes the name of a local schema. */
const schemaPrefix = 'schema:'

const emptyPart: PartField = { encoding: 'text', text: '', isNull: false, schema: '', subject: '', message: null }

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

/** Typing into a null field makes it a value. */
export const withText = (part: PartField, text: string): PartField => ({ ...part, text, isNull: part.isNull && text === '' })

/** When producing from a file, sets the value to `{{line}}`, unless the template already uses that placeholder. */
export function withLinePlaceholder(form: ProduceForm): ProduceForm {
  const isUsed = listParts(form).some(part => !part.isNull && /\{\{\s*line\b/.test(part.text))
  return isUsed ? form : { ...form, value: withText(form.value, '{{line}}') }
}

/** Selects a subject of the registry. */
const withSubject = (part: PartField, subject: string): PartField => ({
  ...part,
  encoding: 'registry',
  subject,
  message: null,
  isNull: false,
})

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
  const filledForm = {
    ...form,
    partition: 'auto',
    copiedFrom: draft.partition === null ? undefined : { partition: draft.partition, key: partInput(draftToPart(draft.key)) },
    key: draftToPart(draft.key),
    value: draftToPart(draft.value),
    headers: draft.headers.map(({ name, value }, index) => ({ id: index + 1, name, value: draftToPart(value) })),
    timestamp: '',
  }
  // If an existing record contains text such as `{{uuid}}`, that is its data, and must not be replaced.
  return { ...filledForm, fillPlaceholders: !hasPlaceholders(filledForm) }
}

/** A copy of an existing record, with its headers. Its key determines the partition. */
export const formFromRecord = (draft: ProduceDraft): ProduceForm => applyDraft(emptyProduceForm, { ...draft, partition: null })

/** Selects the subjects of the topic for the parts that do not use the registry yet. Returns the same form if there are none. */
export function withSubjects(form: ProduceForm, subjects: Pick<TopicSchemas, 'key' | 'value'>): ProduceForm {
  const applySubject = (name: 'key' | 'value'): PartField => {
    const subject = subjects[name]?.subject
    return subject === undefined || form[name].encoding === 'registry' ? form[name] : withSubject(emptyPart, subject)
  }
  const key = applySubject('key')
  const value = applySubject('value')
  if (key === form.key && value === form.value) return form
  // Deserializers prefer a schema id in a header to the one in the payload, so drop the header along with the part that it described.
  const isOutdated = ({ name }: HeaderField): boolean =>
    (key !== form.key && findEnvelopePart(name) === 'key') || (value !== form.value && findEnvelopePart(name) === 'value')
  return { ...form, key, value, headers: form.headers.filter(header => !isOutdated(header)) }
}

/** Switches a part to the encoding of the topic's records. For the registry, plain text is quoted as a JSON string. */
export function withEncoding(
  part: PartField,
  { encoding, subject = '', schema, message, version, envelope }: PartEncoding,
): PartField {
  const looksLikeJson = () => isJson(part.text) || /^\s*[{[]/.test(part.text)
  const isPlainText = encoding === 'registry' && !looksLikeJson() && !hasPlaceholder(part.text)
  const text = isPlainText ? JSON.stringify(part.text) : part.text
  return {
    ...emptyPart,
    encoding,
    text,
    subject,
    schema: schema?.slice(schemaPrefix.length) ?? '',
    message: message ?? null,
    version,
    envelope,
  }
}

/** The envelope and the version belong to one schema, so another choice drops them. */
export const withSchemaChoice = (
  part: PartField,
  choice: Partial<Pick<PartField, 'encoding' | 'schema' | 'subject' | 'message'>>,
): PartField => ({
  ...part,
  ...choice,
  envelope: undefined,
  version: undefined,
})

/** `auto` or a partition number. A resent record stays in its partition only as long as its key is the same. */
export function resolvePartition({ partition, copiedFrom, key }: ProduceForm): string {
  const isSameKey = copiedFrom !== undefined && JSON.stringify(partInput(key)) === JSON.stringify(copiedFrom.key)
  return partition === 'auto' && isSameKey ? String(copiedFrom.partition) : partition
}

function draftToPart(draft: DraftText | null): PartField {
  if (draft === null) return { ...emptyPart, isNull: true }
  // `encoding` and `text` are the exact content. `editableText` is a more readable form for the user to edit, if there is one.
  const { encoding, text, edited: editableText } = editableDraft(draft)
  if (editableText === undefined)
    return { ...emptyPart, encoding, text, ...(draft.whyBytes !== undefined && { whyBytes: draft.whyBytes }) }
  const oneLineOption = isOneLine({ encoding, text }) ? { oneLineIn: editableText.encoding } : {}
  return { ...emptyPart, ...editableText, ...oneLineOption, original: { shown: editableText, sent: { encoding, text } } }
}

/** Whether the part comes from an existing record, and the user has changed neither its text nor how it is encoded. */
function isUnchanged({ original, encoding, text, schema, subject, message, version }: PartField): boolean {
  if (original === undefined) return false
  const { shown: initial } = original
  const isSameVersion = version === undefined || version === initial.envelope?.version
  const isSameSchema =
    (initial.schema ?? '') === schema && (initial.subject ?? '') === subject && initial.message?.name === message?.name
  return isSameVersion && isSameSchema && initial.encoding === encoding && initial.text === text
}

/** If the original JSON was on one line, the edited one is sent on one line too. */
const buildTextToSend = ({ oneLineIn, encoding, text }: PartField): string =>
  oneLineIn === encoding && keepsLayout(encoding) && isJsonDocument(text) ? minifyJson(text) : text

const isOneLine = ({ encoding, text }: DraftText): boolean => !(encoding === 'base64' ? atob(text) : text).includes('\n')

/** In these encodings, the text is sent as it is, with its line ends. */
const keepsLayout = (encoding: Encoding): boolean => encoding === 'json' || otherEncodings.some(name => name === encoding)

/** Whether the user enters JSON for this encoding. */
export const takesJson = (encoding: Encoding): boolean =>
  ['json', 'msgpack', 'cbor', 'schema', 'registry', 'custom'].includes(encoding)

/** Validation errors, by field. */
export interface FormProblems {
  readonly key?: string
  readonly value?: string
  readonly timestamp?: string
}

/** Finds obvious mistakes. The main process checks everything again, including templates. */
export function validateForm(form: ProduceForm, timeZone: string): FormProblems {
  const keyProblem = partProblem(form.key, isTemplate(form, form.key))
  const valueProblem = partProblem(form.value, isTemplate(form, form.value))
  const time = parseTimestamp(form.timestamp, timeZone)
  return {
    ...(keyProblem === undefined ? {} : { key: keyProblem }),
    ...(valueProblem === undefined ? {} : { value: valueProblem }),
    ...(time !== null && 'problem' in time ? { timestamp: time.problem } : {}),
  }
}

/** Returns why the part cannot be sent. With `isFilledLater`, the text still has placeholders, so only the schema choice is checked. */
export function partProblem(part: PartField, isFilledLater = false): string | undefined {
  const { encoding, text, isNull, schema, subject } = part
  if (isNull || isUnchanged(part)) return undefined
  if (encoding === 'schema' && schema === '') return texts.problems.noSchema
  if (encoding === 'registry' && subject === '' && part.envelope === undefined) return texts.problems.noSubject
  if (isFilledLater) return undefined
  if (takesJson(encoding)) return jsonProblem(text)
  return encoding === 'hex' && !isHex(text) ? texts.problems.notHex : undefined
}

/** Accepts pairs of hex digits, with any `0x` prefixes and separators. */
function isHex(text: string): boolean {
  const digits = text.replace(/0x|[\s:,-]/gi, '')
  return digits.length % 2 === 0 && !/[^0-9a-f]/i.test(digits)
}

export function jsonProblem(text: string): string | undefined {
  if (text.trim() === '') return texts.problems.emptyJson
  try {
    JSON.parse(text)
    return undefined
  } catch (error) {
    return texts.problems.notJson((error as Error).message)
  }
}

type PartData = NonNullable<ProduceInput['key']> | null

/** Converts a part to its form in a request. */
export const partInput = (part: PartField): PartData => {
  if (part.isNull) return null
  if (part.original !== undefined && isUnchanged(part)) return part.original.sent
  const { encoding, subject, message, version, envelope } = part
  const envelopeOption = envelope && { envelope }
  const text = buildTextToSend(part)
  if (encoding === 'registry')
    return {
      encoding,
      text,
      ...(subject !== '' && { subject }),
      ...(version && { version }),
      ...(message && { message }),
      ...envelopeOption,
    }
  if (encoding === 'custom') return { encoding, text, decoder: part.schema, ...envelopeOption }
  return encoding === 'schema'
    ? { encoding, text, schema: `${schemaPrefix}${part.schema}`, ...envelopeOption }
    : { encoding, text }
}

/** The input of `records.produceMany`, which has no timestamp. */
export const recordInput = (form: ProduceForm) => ({
  partition: resolvePartition(form) === 'auto' ? null : Number(resolvePartition(form)),
  key: partInput(form.key),
  value: partInput(form.value),
  headers: form.headers.map(({ name, value }) => ({ name, value: partInput(value) })),
  acks: form.acks,
  compression: form.compression,
})

export const produceInput = (connection: string, topic: string, form: ProduceForm, timeZone: string): ProduceInput => ({
  connection,
  topic,
  ...recordInput(form),
  timestampMs: parseTimestampMs(form.timestamp, timeZone) ?? null,
  ...(form.fillPlaceholders && hasPlaceholders(form) ? { fillPlaceholders: true } : {}),
})

export const formToSaved = (form: ProduceForm, name: string, topic: string): SavedRecord => ({
  ...recordInput({
    ...form,
    copiedFrom: undefined,
    key: toSavablePart(form.key, `${topic}-key`),
    value: toSavablePart(form.value, `${topic}-value`),
  }),
  name,
  topic,
  // False is only saved if there are placeholders that it applies to.
  fillPlaceholders: form.fillPlaceholders || !hasPlaceholders(form),
})

/** A copied part with a schema is saved as the JSON that the form shows, because its bytes may name a schema id of this cluster. */
function toSavablePart(part: PartField, defaultSubject: string): PartField {
  const { original: _original, envelope, ...partAsShown } = part
  if (part.encoding === 'registry')
    return { ...partAsShown, subject: part.subject || defaultSubject, version: part.version ?? envelope?.version }
  return part.encoding === 'schema' ? partAsShown : { ...part, envelope: undefined }
}

export const formFromSaved = (record: SavedRecord): ProduceForm => ({
  key: savedToPart(record.key),
  value: savedToPart(record.value),
  headers: record.headers.map(({ name, value }, index) => ({ id: index + 1, name, value: savedToPart(value) })),
  partition: record.partition === null ? 'auto' : String(record.partition),
  timestamp: '',
  acks: record.acks,
  compression: record.compression,
  fillPlaceholders: record.fillPlaceholders,
})

function savedToPart(part: SavedRecord['key']): PartField {
  if (part === null) return { ...emptyPart, isNull: true }
  const { encoding, text, subject = '', message, version } = part
  const schema = part.decoder ?? part.schema?.slice(schemaPrefix.length) ?? ''
  return {
    ...emptyPart,
    encoding,
    text,
    subject,
    schema,
    ...(version && { version }),
    message: message === undefined ? null : { name: message.name },
  }
}

/**
 * Parses a record timestamp, or returns null for empty text. A number of up to seven digits counts as seconds since the epoch, so
 * `0` is 1970. That is handy for testing old records.
 */
function parseTimestamp(text: string, timeZone: string, nowMs = Date.now()): ParsedTime | null {
  const trimmedText = text.trim()
  if (trimmedText === '') return null
  if (/^\d{1,7}$/.test(trimmedText)) return { timestampMs: Number(trimmedText) * 1_000, note: null }
  return parseTime(trimmedText, { timeZone, nowMs })
}

/** In milliseconds. Null for an empty text, undefined for an invalid one. */
export function parseTimestampMs(text: string, timeZone: string): number | null | undefined {
  const parsed = parseTimestamp(text, timeZone)
  if (parsed === null) return null
  return 'problem' in parsed ? undefined : parsed.timestampMs
}
