import type { SchemaField } from '../../contract/views/registry.ts'
import { declaredType, inFileOrder } from '../decoders/protobuf/proto-document.ts'
import type { Definitions, DocumentField, DocumentMessage, ProtoDocument } from '../decoders/protobuf/proto-document.ts'
import type { ProtoPlace } from '../decoders/protobuf/proto-tokens.ts'

/** The messages and enums of a .proto file with their fields. */
export const protoFields = (document: ProtoDocument, text: string): readonly SchemaField[] =>
  typesIn(document, { text, scope: '' })

interface Reading {
  readonly text: string
  /** The path of the enclosing message. */
  readonly scope: string
}

const typesIn = ({ messages, enums }: Definitions, reading: Reading): readonly SchemaField[] =>
  inFileOrder([...messages, ...enums]).map(part =>
    'values' in part
      ? { ...lineOf(part, 'enum', reading), values: part.values.map(({ name }) => name) }
      : { ...lineOf(part, 'message', reading), fields: membersOf(part, reading) },
  )

/** The fields first, followed by the nested types that explain them. */
function membersOf(message: DocumentMessage, outer: Reading): readonly SchemaField[] {
  const reading = { ...outer, scope: pathOf(message.name, outer) }
  const fields = inFileOrder([...message.fields, ...message.oneofs]).map(part =>
    'number' in part
      ? fieldOf(part, reading)
      : { ...lineOf(part, 'oneof', reading), fields: part.fields.map(field => fieldOf(field, reading)) },
  )
  return [...fields, ...typesIn(message, reading)]
}

const fieldOf = (field: DocumentField, reading: Reading): SchemaField => ({
  ...lineOf(field, declaredType(field), reading),
  number: field.number,
  fields: field.body === undefined ? [] : membersOf(field.body, reading),
})

const pathOf = (name: string, { scope }: Reading): string => (scope === '' ? name : `${scope}.${name}`)

const lineOf = ({ name, place }: Pick<DocumentField, 'name' | 'place'>, type: string, reading: Reading): SchemaField => ({
  ...{ name, path: pathOf(name, reading), type, number: null, fallback: null, values: [], fields: [] },
  ...{ doc: commentOf(place, reading.text), from: place.from, to: place.to },
})

const comments = /\/\/[^\r\n]*|\/\*[^]*?\*\//g
const restOfLine = /(?:[ \t]*(?:\/\/[^\r\n]*|\/\*[^]*?\*\/))*/y

function commentsBehind(text: string, at: number): string {
  restOfLine.lastIndex = at
  return restOfLine.exec(text)?.[0] ?? ''
}

/** The comments above a part and behind it. One that begins on the line of the previous part belongs to that. */
function commentOf({ previousTo, from, to }: ProtoPlace, text: string): string {
  const above = text.slice(previousTo === 0 ? 0 : previousTo + commentsBehind(text, previousTo).length, from)
  return (`${above}\n${commentsBehind(text, to)}`.match(comments) ?? []).map(bareComment).join(' ')
}

const bareComment = (comment: string): string =>
  (comment.startsWith('//') ? comment : comment.slice(2, -2))
    .split('\n')
    .map(line =>
      line
        .trim()
        .replace(/^[/*]+/, '')
        .trim(),
    )
    .filter(line => line !== '')
    .join(' ')
