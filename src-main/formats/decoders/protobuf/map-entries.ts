// A compiled .proto file (a descriptor) has no maps. It represents `map<string, int32> stock = 1;` as a field and an "entry message":
//   repeated StockEntry stock = 1;
//   message StockEntry { option map_entry = true; string key = 1; int32 value = 2; }
// Registries and Java serializers keep that form when they convert a descriptor to text. "Folding" turns it back into the map field.
import type { DocumentField, DocumentMessage, ProtoDocument } from './parsing/proto-document.ts'

const keyFieldNumber = 1
const valueFieldNumber = 2

/** Returns the message with `map<…>` fields in place of its own entry messages. */
export function foldMapEntries(message: DocumentMessage): DocumentMessage {
  const entries = message.messages.filter(isMapEntry)
  if (entries.length === 0) return message
  const foldedEntries = new Set<DocumentMessage>()
  const fields = message.fields.map((field): DocumentField => {
    if (field.label !== 'repeated') return field
    const entry = entries.find(candidate => hasEntryType(field, message, candidate))
    if (entry === undefined) return field
    const key = entry.fields.find(it => it.number === keyFieldNumber)
    const value = entry.fields.find(it => it.number === valueFieldNumber)
    if (key === undefined || value === undefined) return field
    foldedEntries.add(entry)
    return { ...field, label: undefined, keyType: key.type, type: value.type }
  })
  return { ...message, fields, messages: message.messages.filter(it => !foldedEntries.has(it)) }
}

/** Folds the entry messages of all messages in the file, including nested ones. */
export function foldAllMapEntries(document: ProtoDocument): ProtoDocument {
  const fold = (message: DocumentMessage): DocumentMessage => foldMapEntries({ ...message, messages: message.messages.map(fold) })
  return { ...document, messages: document.messages.map(fold) }
}

const isMapEntry = ({ options }: DocumentMessage): boolean =>
  options.some(({ name, value }) => name === 'map_entry' && 'text' in value && value.text === 'true')

/** The field's type may be written as `StockEntry`, or with its parent, as in `Order.StockEntry` and `.shop.Order.StockEntry`. */
const hasEntryType = ({ type }: DocumentField, parent: DocumentMessage, entry: DocumentMessage): boolean =>
  type === entry.name || `.${type}`.endsWith(`.${parent.name}.${entry.name}`)
