import { documentText } from '../../formats/compatibility/protobuf/document-text.ts'
import { parseDocument } from '../../formats/decoders/protobuf/parse-document.ts'
import type { DocumentField, DocumentMessage, OptionValue, ProtoOption } from '../../formats/decoders/protobuf/proto-document.ts'
import { fieldEntity, recordAt, type Retag } from './tagged-part.ts'

/** Paths leave out the package: `Order.Line.price`. Tags are in the options `confluent.message_meta` and `confluent.field_meta`. */
export function retaggedProto(text: string, retag: Retag): string {
  const retagMessage = (message: DocumentMessage, scope: string): DocumentMessage => {
    const path = `${scope}${message.name}`
    const retagField = (field: DocumentField, within = path): DocumentField => {
      const names = [fieldEntity(`${path}.${field.name}`), fieldEntity(`${within}.${field.name}`)] as const
      return { ...field, options: retaggedOptions(field.options, 'field_meta', tags => retag(names, tags)) }
    }
    return {
      ...message,
      options: retaggedOptions(message.options, 'message_meta', tags => retag([recordAt(path)], tags)),
      oneofs: message.oneofs.map(it => ({ ...it, fields: it.fields.map(field => retagField(field, `${path}.${it.name}`)) })),
      fields: message.fields.map(field => retagField(field)),
      messages: message.messages.map(inner => retagMessage(inner, `${path}.`)),
    }
  }
  const document = parseDocument(text)
  return documentText({ ...document, messages: document.messages.map(message => retagMessage(message, '')) })
}

const itemsOf = (value: OptionValue): readonly OptionValue[] => (value.kind === 'list' ? value.items : [value])

/** The option may be written whole or member by member. When its tags change, it is written whole. */
function retaggedOptions(
  options: readonly ProtoOption[],
  meta: string,
  retag: (tags: readonly string[]) => readonly string[],
): readonly ProtoOption[] {
  const pattern = new RegExp(`^\\(\\.?confluent\\.${meta}\\)(?:\\.(\\w+))?$`)
  const members = new Map<string, OptionValue>()
  for (const { name, value } of options.filter(it => pattern.test(it.name))) {
    const member = pattern.exec(name)?.[1]
    const written = member === undefined ? (value.kind === 'members' ? [...value.members] : []) : [[member, value] as const]
    for (const [key, next] of written) {
      const known = members.get(key)
      members.set(key, known === undefined ? next : { kind: 'list', items: [...itemsOf(known), ...itemsOf(next)] })
    }
  }
  const before = itemsOf(members.get('tags') ?? { kind: 'list', items: [] }).flatMap(it => ('text' in it ? [it.text] : []))
  const after = retag(before)
  if (after === before) return options
  if (after.length === 0) members.delete('tags')
  else members.set('tags', { kind: 'list', items: after.map(text => ({ kind: 'text', text })) })
  const others = options.filter(it => !pattern.test(it.name))
  return members.size === 0 ? others : [...others, { name: `(confluent.${meta})`, value: { kind: 'members', members } }]
}
