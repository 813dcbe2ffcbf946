import type { DocumentField, DocumentMessage, ProtoDocument } from './proto-document.ts'

// A compiled .proto file (a descriptor) has no maps. It represents `map<string, int32> stock = 1;` as a field and an "entry message":
//   repeated StockEntry stock = 1;
//   message StockEntry { option map_entry = true; string key = 1; int32 value = 2; }
// Registries and Java serializers keep that form when they convert a descriptor to text. "Folding" turns it back into the map field.

const keyFieldNumber = 1
const valueFieldNumber = 2

/** Returns the message with `map<…>` fields in place of its own entry messages. */
export function foldMapEntries(message: DocumentMessage): DocumentMessage {
  const entries = message.messages.filter(isMapEntry)
  if (entries.length === 0) return message
  const foldedEntries = new Set<DocumentMessage>()
  const fields = message.fields.map((field): DocumentField => {
    if (field.label !== 'repeated') return field
    const entry = entries.find(it => refersTo(field, message, it))
    const key = entry?.fields.find(it => it.number === keyFieldNumber)
    const value = entry?.fields.find(it => it.number === valueFieldNumber)
    if (entry === undefined || key === undefined || value === undefined) return field
    foldedEntries.add(entry)
    return { ...field, label: undefined, keyType: key.type, type: value.type }
  })
  return { ...message, fields, messages: message.messages.filter(it => !foldedEntries.has(it)) }
}

export function foldAllMapEntries(document: ProtoDocument): ProtoDocument {
  const fold = (message: DocumentMessage): DocumentMessage => foldMapEntries({ ...message, messages: message.messages.map(fold) })
  return { ...document, messages: document.messages.map(fold) }
}

const isMapEntry = ({ options }: DocumentMessage): boolean =>
  options.some(({ name, value }) => name === 'map_entry' && 'text' in value && value.text === 'true')

const refersTo = ({ type }: DocumentField, parent: DocumentMessage, entry: DocumentMessage): boolean =>
  type === entry.name || `.${type}`.endsWith(`.${parent.name}.${entry.name}`)
