// Converts between the Produce form and a saved record, which the user can load again by its name. A "part" is a record's key, its value,
// or the value of a header.
import type { SavedRecord } from '../../../src-main/contract/calls/saved.ts'
import { emptyPart, type PartField, schemaPrefix } from './fields/part-field.ts'
import { hasPlaceholders, type ProduceForm, recordInput } from './produce-form.ts'

export const formToSaved = (form: ProduceForm, name: string, topic: string): SavedRecord => ({
  ...recordInput({
    ...form,
    // A record that is resent stays in the partition that it was copied from. A saved record does not.
    copiedFrom: undefined,
    key: toSavablePart(form.key, `${topic}-key`),
    value: toSavablePart(form.value, `${topic}-value`),
  }),
  name,
  topic,
  // Whether placeholders such as `{{uuid}}` are filled in. In a record without any, that makes no difference, so the default is saved.
  fillPlaceholders: form.fillPlaceholders || !hasPlaceholders(form),
})

/**
 * A part that was copied from an existing record remembers that record's bytes (`original`) and its reference to a schema (`envelope`).
 * The envelope may contain a schema id that is valid only in this cluster, so it is never saved. If the part has a registered or local
 * schema, the original bytes may contain that id too. They are then dropped, and the JSON that the form shows is saved instead.
 */
function toSavablePart(part: PartField, defaultSubject: string): PartField {
  const { original: _original, envelope, ...partAsShown } = part
  const hasRegisteredSchema = part.encoding === 'registry'
  // Subject and version identify the schema in place of its id.
  if (hasRegisteredSchema)
    return { ...partAsShown, subject: part.subject || defaultSubject, version: part.version ?? envelope?.version }
  const hasLocalSchema = part.encoding === 'schema'
  return hasLocalSchema ? partAsShown : { ...part, envelope: undefined }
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
  const { encoding, text, subject = '', message: protobufMessage, version } = part
  const localSchemaName = part.schema?.slice(schemaPrefix.length)
  // The form's field `schema` holds either the name of a custom decoder or that of a local schema.
  const schema = part.decoder ?? localSchemaName ?? ''
  return {
    ...emptyPart,
    encoding,
    text,
    subject,
    schema,
    ...(version && { version }),
    message: protobufMessage === undefined ? null : { name: protobufMessage.name },
  }
}
