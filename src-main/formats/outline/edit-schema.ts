// Edits the source text of an Avro, JSON or Protobuf schema. Each function returns the new text. A range is a pair of positions in
// the text, and `to` is exclusive.
import type { NewField, SchemaField, SchemaType } from '../../contract/views/registry.ts'
import { parseDocument } from '../decoders/protobuf/parsing/parse-document.ts'
import type { DocumentMessage, Reserved } from '../decoders/protobuf/parsing/proto-document.ts'
import { itemsOf, type JsonTreeNode, parseJsonTree, memberOf, textOf } from '../json/json-tree.ts'
import { formatSchemaJson } from './schema-fields.ts'

type TextRange = Pick<SchemaField, 'from' | 'to'>

export const textAt = (schema: string, { from, to }: TextRange): string => schema.slice(from, to)
export const replaceRange = (schema: string, { from, to }: TextRange, text: string): string =>
  schema.slice(0, from) + text + schema.slice(to)

/** Removes a field or list item, along with its comma or line. */
export function withoutPart(type: SchemaType, schema: string, { from, to }: TextRange): string {
  const before = schema.slice(0, from).trimEnd()
  const after = schema.slice(to)
  if (type === 'PROTOBUF') return before + after
  // In JSON, remove the comma before the part. The first item of a list has none, so remove the comma after it.
  return before.endsWith(',') ? before.slice(0, -1) + after : before + after.replace(/^\s*,/, '')
}

/** Inserts a field after a sibling, with the same indentation. */
export function insertAfter(type: SchemaType, schema: string, sibling: TextRange, text: string): string {
  const lineStart = schema.lastIndexOf('\n', sibling.from) + 1
  const indent = /^[ \t]*/.exec(schema.slice(lineStart))?.[0] ?? ''
  // If the sibling is followed by a `//` comment on the same line, insert after that comment.
  const trailingComment = /^[ \t]*\/\/[^\r\n]*/.exec(schema.slice(sibling.to))?.[0] ?? ''
  const at = sibling.to + trailingComment.length
  return replaceRange(schema, { from: at, to: at }, `${type === 'PROTOBUF' ? '' : ','}\n${indent}${text}`)
}

/** Adds an item to a JSON list, or a member to an object. */
function appendChild(schema: string, node: JsonTreeNode, text: string): string {
  const isEmpty = schema.slice(node.from + 1, node.to - 1).trim() === ''
  return replaceRange(schema, { from: node.to - 1, to: node.to - 1 }, isEmpty ? text : `,${text}`)
}

/** Makes an Avro field nullable, with null as its default. */
export function optionalAvroField(field: string): string {
  const tree = parseJsonTree(field)
  const type = memberOf(tree, 'type')
  if (tree === undefined || type === undefined) return field
  const branches = (type.kind === 'array' ? type.items : [type]).filter(it => textOf(it) !== 'null')
  const union = `["null",${branches.map(it => textAt(field, it)).join()}]`
  // The default is added at the end, so the position of `type` stays valid.
  return replaceRange(appendChild(field, tree, '"default":null'), type, union)
}

const fieldTypeSyntax: Readonly<Record<NewField['type'], Readonly<Record<SchemaType, string>>>> = {
  text: { AVRO: '"string"', JSON: '{"type":"string"}', PROTOBUF: 'string' },
  integer: { AVRO: '"long"', JSON: '{"type":"integer"}', PROTOBUF: 'int64' },
  number: { AVRO: '"double"', JSON: '{"type":"number"}', PROTOBUF: 'double' },
  boolean: { AVRO: '"boolean"', JSON: '{"type":"boolean"}', PROTOBUF: 'bool' },
}

/** Adds an optional field to the record, the object or the first message of a schema. Throws an Error if there is none. */
export function withOptionalField(type: SchemaType, schema: string, field: NewField): string {
  const name = JSON.stringify(field.name)
  const fieldType = fieldTypeSyntax[field.type][type]
  if (type === 'PROTOBUF') return withProtoField(schema, `${fieldType} ${field.name}`)
  const tree = parseJsonTree(schema)
  const container = memberOf(tree, type === 'AVRO' ? 'fields' : 'properties')
  if (type === 'AVRO') {
    if (container?.kind !== 'array') throw new Error('the schema is not a record')
    return formatSchemaJson(appendChild(schema, container, optionalAvroField(`{"name":${name},"type":${fieldType}}`)))
  }
  if (tree?.kind !== 'object') throw new Error('the schema is not an object')
  const member = `${name}:${fieldType}`
  return formatSchemaJson(
    container?.kind === 'object' ? appendChild(schema, container, member) : appendChild(schema, tree, `"properties":{${member}}`),
  )
}

function withProtoField(schema: string, declaration: string): string {
  const { syntax, messages } = parseDocument(schema)
  const [message] = messages
  if (message === undefined) throw new Error('the schema has no message')
  // `syntax` is a keyword with its value, such as ['syntax', 'proto3']. Only proto2, the default, requires a label on a field.
  const isProto2 = (syntax?.[1] ?? 'proto2') === 'proto2'
  const line = `${isProto2 ? 'optional ' : ''}${declaration} = ${findFreeFieldNumber(message)};`
  const lastField = message.fields.at(-1)
  if (lastField !== undefined) return insertAfter('PROTOBUF', schema, lastField.range, line)
  const closingBraceAt = message.range.to - 1
  return `${schema.slice(0, closingBraceAt).trimEnd()}\n  ${line}\n${schema.slice(closingBraceAt)}`
}

/** The range of field numbers that is reserved for Protobuf's implementation. */
const reservedNumbers = [19_000, 19_999] as const

/** Picks a number above all existing fields, because a gap may be a removed field that old records still contain. */
function findFreeFieldNumber({ fields, oneofs, reserved, extensions }: DocumentMessage): number {
  const allFields = [...fields, ...oneofs.flatMap(oneof => oneof.fields)]
  const forbiddenRanges = [reservedNumbers, ...reserved.flat(), ...extensions.flatMap(({ numbers }) => numbers)]
    .flatMap(toNumberRanges)
    .sort(([a], [b]) => a - b)
  let candidate = allFields.reduce((highest, { number }) => Math.max(highest, number), 0) + 1
  for (const [from, to] of forbiddenRanges) {
    if (candidate >= from && candidate <= to) candidate = to + 1
  }
  return candidate
}

/** A reservation is a field name, which blocks no number, or a single number, or an inclusive range. */
function toNumberRanges(reservation: Reserved): (readonly [from: number, to: number])[] {
  if (typeof reservation === 'string') return []
  if (typeof reservation === 'number') return [[reservation, reservation]]
  return [reservation]
}

/** Appends values to a JSON member that holds a list, such as `"symbols": ["OPEN"]`. */
export function withValues(schema: string, member: TextRange, values: readonly string[]): string | undefined {
  // A member is not valid JSON by itself, so it is parsed inside an object.
  const tree = parseJsonTree(`{${textAt(schema, member)}}`)
  const [parsedMember] = tree?.kind === 'object' ? tree.members : []
  if (parsedMember?.value.kind !== 'array') return undefined
  const allValues = [...itemsOf(parsedMember.value).map(textOf), ...values]
  return replaceRange(schema, member, `${JSON.stringify(parsedMember.name)}:${JSON.stringify(allValues)}`)
}
