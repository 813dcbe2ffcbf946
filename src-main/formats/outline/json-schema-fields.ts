// Builds the outline of a JSON Schema for the UI: a tree of its properties, each with its type, default and description. It works on the
// parsed JSON of the schema, in which each node has its position in the text (`from` and `to`).
import type { SchemaField } from '../../contract/views/registry.ts'
import { itemsOf, type JsonTreeNode, memberOf, textOf } from '../json/json-tree.ts'

/** Schemas may be recursive and reference others many times, so both the depth and the expanded text are limited. */
const depthMax = 8
const referencedCharsMax = 1_000_000

interface OutlineContext {
  /** The text of the schema. */
  readonly schema: string
  readonly depth: number
  /** The path of the enclosing property. */
  readonly path: string
  /** Follows a `$ref`. Returns any other node unchanged. */
  readonly resolve: (node: JsonTreeNode) => JsonTreeNode
}

/** The properties of a JSON schema as a tree. */
export function jsonSchemaFields(tree: JsonTreeNode, schema: string): SchemaField {
  let referencedChars = 0
  const resolve = (node: JsonTreeNode) => {
    const target = referencedChars < referencedCharsMax ? resolveRef(node, tree) : node
    if (target !== node) referencedChars += target.to - target.from
    return target
  }
  const name = textOf(memberOf(tree, 'title')) ?? 'Schema'
  const isOptional = false
  return toField({ name, value: tree, from: tree.from, to: tree.to }, isOptional, { schema, depth: 0, path: '', resolve })
}

type Property = Pick<SchemaField, 'name' | 'from' | 'to'> & { readonly value: JsonTreeNode }

/** A default or description next to a `$ref` takes precedence over that of the referenced schema. */
function toField({ name, value: declared, from, to }: Property, isOptional: boolean, context: OutlineContext): SchemaField {
  const node = context.resolve(declared)
  const defaultValue = memberOf(declared, 'default') ?? memberOf(node, 'default')
  const getSourceText = (part: JsonTreeNode) => context.schema.slice(part.from, part.to)
  return {
    name,
    path: context.path,
    number: null,
    from,
    to,
    type: [formatType(node, context), isOptional ? 'optional' : ''].filter(Boolean).join(', '),
    fallback: defaultValue === undefined ? null : getSourceText(defaultValue),
    doc: textOf(memberOf(declared, 'description')) ?? textOf(memberOf(node, 'description')) ?? '',
    values: itemsOf(memberOf(node, 'enum')).map(value => textOf(value) ?? getSourceText(value)),
    fields: context.depth >= depthMax ? [] : listProperties(node, { ...context, depth: context.depth + 1 }),
  }
}

/** The schema's own properties, those of its array items, and those of the schemas in `allOf`, `anyOf` and `oneOf`. */
function listProperties(node: JsonTreeNode, context: OutlineContext): readonly SchemaField[] {
  const required = new Set(itemsOf(memberOf(node, 'required')).map(textOf))
  const properties = memberOf(node, 'properties')
  const ownProperties = properties?.kind === 'object' ? properties.members : []
  const pathOf = (name: string) => (context.path === '' ? name : `${context.path}.${name}`)
  const subschemas = [memberOf(node, 'items'), ...listCombinedSchemas(node)].filter(it => it?.kind === 'object')
  return [
    ...ownProperties.map(member => toField(member, !required.has(member.name), { ...context, path: pathOf(member.name) })),
    ...(context.depth >= depthMax
      ? []
      : subschemas.flatMap(it => listProperties(context.resolve(it as JsonTreeNode), { ...context, depth: context.depth + 1 }))),
  ]
}

const listCombinedSchemas = (node: JsonTreeNode): readonly JsonTreeNode[] =>
  ['allOf', 'anyOf', 'oneOf'].flatMap(name => itemsOf(memberOf(node, name)))

/** Such as `string (uuid)` or `array of integer or null`. Without a `type`, it lists the types of the combined schemas. */
function formatType(node: JsonTreeNode, context: OutlineContext): string {
  if (context.depth > depthMax) return ''
  const type = memberOf(node, 'type')
  const names = type?.kind === 'array' ? type.items.map(textOf) : [textOf(type)]
  const format = textOf(memberOf(node, 'format'))
  const items = memberOf(node, 'items')
  const itemType = items === undefined ? '' : formatType(context.resolve(items), { ...context, depth: context.depth + 1 })
  const declaredType = names
    .filter(name => name !== undefined)
    .map(name => (name === 'array' && itemType !== '' ? `array of ${itemType}` : name))
    .join(' or ')
  if (declaredType !== '') return format === undefined ? declaredType : `${declaredType} (${format})`
  const choices = listCombinedSchemas(node).map(it => formatType(context.resolve(it), { ...context, depth: context.depth + 1 }))
  return [...new Set(choices.filter(choice => choice !== ''))].join(' or ')
}

/** The target of a reference such as `#/definitions/Address`. Without a reference or a target, the node itself. */
export function resolveRef(node: JsonTreeNode, root: JsonTreeNode): JsonTreeNode {
  const reference = textOf(memberOf(node, '$ref'))
  if (reference?.startsWith('#/') !== true) return node
  const found = reference
    .slice(2)
    .split('/')
    .reduce<JsonTreeNode | undefined>((parent, part) => memberOf(parent, unescapePointerPart(part)), root)
  return found ?? node
}

/** In a JSON pointer, `~1` stands for a slash and `~0` for a tilde. */
function unescapePointerPart(part: string): string {
  try {
    return decodeURIComponent(part).replaceAll('~1', '/').replaceAll('~0', '~')
  } catch {
    return part
  }
}
