import type { LocatedProblem, SchemaField, SchemaType } from '../../contract/views/registry.ts'
import { type JsonTreeNode, parseJsonTree, memberOf, textOf } from '../json/json-tree.ts'
import { resolveRef } from './json-schema-fields.ts'
import { fieldsByPath } from './schema-fields.ts'

/** The name of the affected field, and its range in the schema's text. The range is 0 to 0 if it was not found. */
type ProblemLocation = Pick<LocatedProblem, 'field' | 'from' | 'to'>

/**
 * Returns a function that locates a compatibility problem in the schema's text. A problem has a path such as `/fields/2/type` (Avro),
 * `#/properties/total` (JSON Schema) or `#/Order/3` (Protobuf). A path may lead into a type that is defined elsewhere, so it is followed
 * only as far as the text goes.
 */
export function createProblemLocator(type: SchemaType, schema: string): (path: string) => ProblemLocation {
  const splitPath = (path: string) => path.replace(/^#/, '').split('/').filter(Boolean)
  if (type === 'PROTOBUF') {
    const fields = fieldsByPath(type, schema)
    return path => locateInProto(fields, schema, splitPath(path))
  }
  const tree = parseJsonTree(schema)
  return path => (tree === undefined ? { field: '', from: 0, to: 0 } : locateInJson(tree, splitPath(path)))
}

interface Step {
  readonly node: JsonTreeNode
  /** The text to highlight. For a member of an object, this includes its name. */
  readonly range: { readonly from: number; readonly to: number }
}

function locateInJson(root: JsonTreeNode, parts: readonly string[]): ProblemLocation {
  const fieldNames: string[] = []
  let current: Step = { node: root, range: root }
  for (const [index, part] of parts.entries()) {
    const next = stepInto(resolveRef(current.node, root), part)
    if (next === undefined) break
    current = next
    // In Avro, `fields` is followed by an index, and the name is in the field. In JSON Schema, the path has the name itself.
    const previousPart = parts[index - 1]
    if (previousPart === 'fields') fieldNames.push(textOf(memberOf(current.node, 'name')) ?? part)
    else if (previousPart === 'properties' || previousPart === 'required') fieldNames.push(part)
  }
  return { field: fieldNames.join('.'), from: current.range.from, to: current.range.to }
}

function stepInto(node: JsonTreeNode, part: string): Step | undefined {
  if (node.kind === 'object') {
    const member = node.members.findLast(({ name }) => name === part)
    return member === undefined ? undefined : { node: member.value, range: member }
  }
  if (node.kind !== 'array') return undefined
  // In a list of names, the path contains the name. In other lists, it contains the index.
  const item = node.items.find(it => textOf(it) === part) ?? (/^\d+$/.test(part) ? node.items[Number(part)] : undefined)
  return item === undefined ? undefined : { node: item, range: item }
}

/** `Payment.Accepted` names a nested message. A number after it selects one of its fields. */
function locateInProto(
  fields: ReadonlyMap<string, SchemaField>,
  schema: string,
  [path = '', number]: readonly string[],
): ProblemLocation {
  const message = fields.get(path)
  if (message === undefined) return { field: path, from: 0, to: 0 }
  // The fields of a oneof are fields of its message, too.
  const ownFields = message.fields.flatMap(field => (field.type === 'oneof' ? field.fields : [field]))
  const field = ownFields.find(it => String(it.number) === number)
  if (field !== undefined) return { field: field.path, from: field.from, to: field.to }
  // Without a matching field, only the declaration is highlighted, such as `message Order`.
  const declaration = schema.slice(message.from, schema.indexOf('{', message.from)).trimEnd()
  return { field: path, from: message.from, to: message.from + declaration.length }
}
