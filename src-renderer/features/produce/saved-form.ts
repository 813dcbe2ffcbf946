// Converts between the Produce form and a saved record, which the user can load again by its name. A "part" is a record's key, its value,
// or the value of a header.
import type { SavedRecord } from '../../../src-main/contract/calls/saved.ts'
import { emptyPart, type PartField, schemaPrefix } from './part-field.ts'
import { hasPlaceholders, type ProduceForm, recordInput } from './produce-form.ts'

export const formToSaved = (form: ProduceForm, name: string, topic: string): SavedRecord => ({
  ...recordInput({
    ...form,
    copiedFrom: undefined,
    key: toSavablePart(form.key, `${topic}-key`),
    value: toSavablePart(form.value, `${topic}-value`),
  }),
  name,
  topic,
  // Filling in placeholders is on by default. It is saved as off only if the record contains placeholders.
  fillPlaceholders: form.fillPlaceholders || !hasPlaceholders(form),
})

/**
 * A part that was copied from an existing record has that record's bytes (`original`) and its reference to a schema (`envelope`). Both may
 * contain a schema id that is valid only in this cluster. So a part with a schema is saved as the JSON that the form shows.
 */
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
  // The form has one field for the name of a custom decoder or of a local schema. The saved record has the latter with a prefix.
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
