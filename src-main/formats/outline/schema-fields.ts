// Presents a registry schema to the user in two ways: as pretty-printed text, and as a tree of its fields (`SchemaField`), each with its
// position in the text. JSON is parsed into `JsonTreeNode`s, which keep their position as `from` and `to`.
import type { SchemaField, SchemaType } from '../../contract/views/registry.ts'
import { shortNameOf } from '../decoders/avro/avro-type.ts'
import { parseDocument } from '../decoders/protobuf/parse-document.ts'
import {
  declaredType,
  inFileOrder,
  type Definitions,
  type DocumentField,
  type DocumentMessage,
  type ProtoDocument,
} from '../decoders/protobuf/proto-document.ts'
import type { ProtoRange } from '../decoders/protobuf/proto-tokens.ts'
import { itemsOf, parseJsonTree, memberOf, textOf, type JsonTreeNode } from '../json/json-tree.ts'
import { jsonSchemaFields } from './json-schema-fields.ts'

const lineCharsMax = 88

/**
 * Formats a schema for reading, because registries store JSON without spaces. Parts that fit stay on one line, so that a field
 * takes one line. Only whitespace changes. Text that is not JSON is returned as it is.
 */
export function formatSchemaJson(schema: string): string {
  const tree = parseJsonTree(schema)
  if (tree === undefined) return schema
  const oneLineTexts = new Map<JsonTreeNode, string>()
  collectOneLineTexts(tree, schema, oneLineTexts)
  return formatNode(tree, { schema, flat: oneLineTexts, indent: '', before: 0 })
}

/** Returns the one-line text of a node, or undefined if that is too long. Also stores these texts in `oneLineTexts`, at all levels. */
function collectOneLineTexts(node: JsonTreeNode, schema: string, oneLineTexts: Map<JsonTreeNode, string>): string | undefined {
  const children = listChildren(node).map(({ label, value }) => {
    const valueText = collectOneLineTexts(value, schema, oneLineTexts)
    return valueText === undefined ? undefined : `${formatLabel(label, schema)}${valueText}`
  })
  const text = joinOnOneLine(node, schema, children)
  if (text === undefined || text.length > lineCharsMax) return undefined
  oneLineTexts.set(node, text)
  return text
}

function joinOnOneLine(node: JsonTreeNode, schema: string, children: readonly (string | undefined)[]): string | undefined {
  if (node.kind !== 'object' && node.kind !== 'array') return schema.slice(node.from, node.to)
  if (children.length === 0) return node.kind === 'object' ? '{}' : '[]'
  if (children.includes(undefined)) return undefined
  return node.kind === 'object' ? `{ ${children.join(', ')} }` : `[${children.join(', ')}]`
}

/** The position of an object member's quoted name. Array items have no label. */
interface Label {
  readonly from: number
  readonly to: number
}

const formatLabel = (label: Label | undefined, schema: string): string =>
  label === undefined ? '' : `${schema.slice(label.from, label.to)}: `

function listChildren(node: JsonTreeNode): readonly { readonly label: Label | undefined; readonly value: JsonTreeNode }[] {
  if (node.kind === 'array') return node.items.map(value => ({ label: undefined, value }))
  if (node.kind !== 'object') return []
  return node.members.map(({ from, nameTo, value }) => ({ label: { from, to: nameTo }, value }))
}

interface FormatState {
  readonly schema: string
  /** The one-line text of each node that is short enough to have one. */
  readonly flat: ReadonlyMap<JsonTreeNode, string>
  readonly indent: string
  /** The number of characters already on the line, after the indent. */
  readonly before: number
}

function formatNode(node: JsonTreeNode, { schema, flat: oneLineTexts, indent, before: usedChars }: FormatState): string {
  const line = oneLineTexts.get(node)
  const fitsOnLine = line !== undefined && indent.length + usedChars + line.length <= lineCharsMax
  // The root object is always expanded, even if it would fit.
  const isRootObject = indent === '' && usedChars === 0 && node.kind === 'object'
  if (fitsOnLine && !isRootObject) return line
  const children = listChildren(node)
  if (children.length === 0) return schema.slice(node.from, node.to)
  const childIndent = `${indent}  `
  const lines = children.map(({ label, value }) => {
    const name = formatLabel(label, schema)
    return `${childIndent}${name}${formatNode(value, { schema, flat: oneLineTexts, indent: childIndent, before: name.length })}`
  })
  const [open, close] = node.kind === 'object' ? ['{', '}'] : ['[', ']']
  return `${open}\n${lines.join(',\n')}\n${indent}${close}`
}

/** Formats a schema of any type. Protobuf is not JSON, so it stays as it is. */
export const formatSchema = (type: SchemaType, schema: string): string =>
  type === 'PROTOBUF' ? schema : formatSchemaJson(schema)

/** The fields of a schema as a tree. Empty if the text cannot be parsed. */
export function schemaFields(type: SchemaType, schema: string): readonly SchemaField[] {
  if (type === 'PROTOBUF') {
    const document = tryParseProto(schema)
    return document === undefined ? [] : buildProtoTree(document, schema)
  }
  const tree = parseJsonTree(schema)
  if (tree === undefined) return []
  return [type === 'AVRO' ? buildAvroTree(tree, schema) : jsonSchemaFields(tree, schema)]
}

/** Indexes the fields at all nesting levels by path. */
export function fieldsByPath(type: SchemaType, schema: string): ReadonlyMap<string, SchemaField> {
  const all = new Map<string, SchemaField>()
  const add = (field: SchemaField): void => {
    if (!all.has(field.path)) all.set(field.path, field)
    field.fields.forEach(add)
  }
  schemaFields(type, schema).forEach(add)
  return all
}

function tryParseProto(schema: string): ProtoDocument | undefined {
  try {
    return parseDocument(schema)
  } catch {
    // An invalid draft has no fields. The schema check reports its error.
    return undefined
  }
}

/** Returns the root of an Avro schema's field tree. The schema need not be valid, and may use the types of other schemas. */
function buildAvroTree(tree: JsonTreeNode, schema: string): SchemaField {
  const { text, records, values } = summarizeAvroType(tree)
  return {
    name: shortNameOf(textOf(memberOf(tree, 'name')) ?? text),
    type: textOf(memberOf(tree, 'type')) ?? '',
    doc: textOf(memberOf(tree, 'doc')) ?? '',
    path: '',
    number: null,
    fallback: null,
    values,
    from: tree.from,
    to: tree.to,
    fields: records.flatMap(record => listAvroFields(record, schema, '')),
  }
}

/** Lists the fields of an Avro record. `prefix` is the path of the enclosing field with a trailing dot, or empty at the root. */
const listAvroFields = (record: JsonTreeNode, schema: string, prefix: string): readonly SchemaField[] =>
  itemsOf(memberOf(record, 'fields')).map(field => {
    const { text, records, values } = summarizeAvroType(memberOf(field, 'type'))
    const name = textOf(memberOf(field, 'name')) ?? ''
    const fallback = memberOf(field, 'default')
    return {
      name,
      path: prefix + name,
      type: text,
      number: null,
      values,
      from: field.from,
      to: field.to,
      fallback: fallback === undefined ? null : schema.slice(fallback.from, fallback.to),
      doc: textOf(memberOf(field, 'doc')) ?? '',
      fields: records.flatMap(inner => listAvroFields(inner, schema, `${prefix}${name}.`)),
    }
  })

interface TypeSummary {
  /** The type in words, such as `array of string or null`. */
  readonly text: string
  /** Records defined inside this type. */
  readonly records: readonly JsonTreeNode[]
  /** The symbols of an enum. */
  readonly values: readonly string[]
}

const toSimpleType = (text: string): TypeSummary => ({ text, records: [], values: [] })

/** An Avro type is a name (a JSON string), a union (an array), or an object with a `type`. */
function summarizeAvroType(node: JsonTreeNode | undefined): TypeSummary {
  if (node?.kind === 'string') return toSimpleType(shortNameOf(node.value))
  if (node?.kind === 'array') {
    // Null comes last: `string or null` reads better than `null or string`.
    const branches = node.items.map(summarizeAvroType).sort((a, b) => Number(a.text === 'null') - Number(b.text === 'null'))
    return {
      text: branches.map(({ text }) => text).join(' or '),
      records: branches.flatMap(({ records }) => records),
      values: branches.flatMap(({ values }) => values),
    }
  }
  const type = memberOf(node, 'type')
  const kind = textOf(type)
  // If `type` is not a name, it is a nested type or missing.
  if (node === undefined || kind === undefined) return type === undefined ? toSimpleType('') : summarizeAvroType(type)
  const name = shortNameOf(textOf(memberOf(node, 'name')) ?? '')
  switch (kind) {
    case 'record':
    case 'error':
      return { text: name, records: [node], values: [] }
    case 'enum':
      return { text: name, records: [], values: itemsOf(memberOf(node, 'symbols')).map(it => textOf(it) ?? '') }
    case 'array':
      return wrapInContainer('array of', summarizeAvroType(memberOf(node, 'items')))
    case 'map':
      return wrapInContainer('map of', summarizeAvroType(memberOf(node, 'values')))
    default:
      return toSimpleType(formatLogicalType(node) ?? (name === '' ? shortNameOf(kind) : name))
  }
}

const wrapInContainer = (words: string, inner: TypeSummary): TypeSummary => ({ ...inner, text: `${words} ${inner.text}` })

function formatLogicalType(node: JsonTreeNode): string | undefined {
  const logical = textOf(memberOf(node, 'logicalType'))
  if (logical !== 'decimal') return logical
  const [precision, scale] = ['precision', 'scale'].map(name => {
    const value = memberOf(node, name)
    // A `word` is an unquoted JSON value, here a number.
    return value?.kind === 'word' ? value.value : '0'
  })
  return `decimal(${precision}, ${scale})`
}

/** The messages and enums of a .proto file with their fields. */
const buildProtoTree = (document: ProtoDocument, text: string): readonly SchemaField[] =>
  listProtoTypes(document, { text, scope: '' })

interface OutlineContext {
  readonly text: string
  /** The path of the enclosing message. */
  readonly scope: string
}

/** Lists the messages and enums of a file or a message. Only an enum has `values`. */
const listProtoTypes = ({ messages, enums }: Definitions, context: OutlineContext): readonly SchemaField[] =>
  inFileOrder([...messages, ...enums]).map(part =>
    'values' in part
      ? { ...toProtoEntry(part, 'enum', context), values: part.values.map(({ name }) => name) }
      : { ...toProtoEntry(part, 'message', context), fields: listMessageMembers(part, context) },
  )

/** Lists a message's fields and oneofs first, then its nested types. Only a field has a `number`. */
function listMessageMembers(message: DocumentMessage, outer: OutlineContext): readonly SchemaField[] {
  const context = { ...outer, scope: qualifyName(message.name, outer) }
  const fields = inFileOrder([...message.fields, ...message.oneofs]).map(part =>
    'number' in part
      ? toProtoField(part, context)
      : { ...toProtoEntry(part, 'oneof', context), fields: part.fields.map(field => toProtoField(field, context)) },
  )
  return [...fields, ...listProtoTypes(message, context)]
}

const toProtoField = (field: DocumentField, context: OutlineContext): SchemaField => ({
  ...toProtoEntry(field, declaredType(field), context),
  number: field.number,
  // Only a proto2 group has a body.
  fields: field.body === undefined ? [] : listMessageMembers(field.body, context),
})

const qualifyName = (name: string, { scope }: OutlineContext): string => (scope === '' ? name : `${scope}.${name}`)

const toProtoEntry = (
  { name, range }: Pick<DocumentField, 'name' | 'range'>,
  type: string,
  context: OutlineContext,
): SchemaField => ({
  name,
  path: qualifyName(name, context),
  type,
  number: null,
  fallback: null,
  values: [],
  fields: [],
  doc: findComments(range, context.text),
  from: range.from,
  to: range.to,
})

const commentPattern = /\/\/[^\r\n]*|\/\*[^]*?\*\//g
/** Matches the comments that directly follow a position and start on its line. */
const trailingCommentsPattern = /(?:[ \t]*(?:\/\/[^\r\n]*|\/\*[^]*?\*\/))*/y

function readTrailingComments(text: string, at: number): string {
  trailingCommentsPattern.lastIndex = at
  return trailingCommentsPattern.exec(text)?.[0] ?? ''
}

/**
 * Returns a declaration's leading and trailing comments. A comment that starts on the line of the previous declaration belongs to that
 * one.
 */
function findComments({ previousTo, from, to }: ProtoRange, text: string): string {
  // `previousTo` is the end of the previous token, or 0 at the start of the file.
  const leadingFrom = previousTo === 0 ? 0 : previousTo + readTrailingComments(text, previousTo).length
  const above = text.slice(leadingFrom, from)
  return (`${above}\n${readTrailingComments(text, to)}`.match(commentPattern) ?? []).map(stripCommentMarkers).join(' ')
}

const stripCommentMarkers = (comment: string): string =>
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
