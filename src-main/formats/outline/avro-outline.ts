// Builds the outline of an Avro schema for the UI: a tree of its fields, each with its type in words, default and description.
// Example: `{"name": "tags", "type": {"type": "array", "items": "string"}}` becomes the field `tags` with the type `array of string`.
// This works on the parsed JSON of the schema, in which each node has its position in the text (`from` and `to`).
// In a `SchemaField`, `fallback` is the default value, `values` are the symbols of an enum, and `number` is only used for Protobuf.
import type { SchemaField } from '../../contract/views/registry.ts'
import { shortNameOf } from '../decoders/avro/avro-type.ts'
import { itemsOf, memberOf, textOf, type JsonTreeNode } from '../json/json-tree.ts'

interface TypeSummary {
  /** The type in words, such as `array of string or null`. */
  readonly text: string
  /** Records defined inside this type. */
  readonly records: readonly JsonTreeNode[]
  /** The symbols of an enum. */
  readonly values: readonly string[]
}

const toSimpleType = (text: string): TypeSummary => ({ text, records: [], values: [] })

/** Returns the root of an Avro schema's field tree. The schema need not be valid, and may use the types of other schemas. */
export function outlineAvroSchema(tree: JsonTreeNode, schema: string): SchemaField {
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
    const defaultValue = memberOf(field, 'default')
    return {
      name,
      path: prefix + name,
      type: text,
      number: null,
      values,
      from: field.from,
      to: field.to,
      fallback: defaultValue === undefined ? null : schema.slice(defaultValue.from, defaultValue.to),
      doc: textOf(memberOf(field, 'doc')) ?? '',
      fields: records.flatMap(inner => listAvroFields(inner, schema, `${prefix}${name}.`)),
    }
  })

/** An Avro type is a name (a JSON string), a union (an array), or an object with a `type`. In an invalid schema, it may be missing. */
function summarizeAvroType(node: JsonTreeNode | undefined): TypeSummary {
  if (node === undefined) return toSimpleType('')
  if (node.kind === 'string') return toSimpleType(shortNameOf(node.value))
  if (node.kind === 'array') return summarizeUnion(node.items)
  const type = memberOf(node, 'type')
  // An object's `type` is usually a word such as `record`, but it may also be another type, as in `{"type": ["null", "long"]}`.
  const kind = textOf(type)
  return kind === undefined ? summarizeAvroType(type) : summarizeTypeObject(node, kind)
}

function summarizeUnion(branchNodes: readonly JsonTreeNode[]): TypeSummary {
  // Null comes last: `string or null` reads better than `null or string`.
  const branches = branchNodes.map(summarizeAvroType).sort((a, b) => Number(a.text === 'null') - Number(b.text === 'null'))
  return {
    text: branches.map(({ text }) => text).join(' or '),
    records: branches.flatMap(({ records }) => records),
    values: branches.flatMap(({ values }) => values),
  }
}

function summarizeTypeObject(node: JsonTreeNode, kind: string): TypeSummary {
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
      // A primitive, a `fixed` or a reference to a named type. Of these, only a `fixed` has a `name`.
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
