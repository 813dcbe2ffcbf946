import { jsonTree } from '../json/json-tree.ts'
import type { JsonPart } from '../json/json-tree.ts'

const lineCharsMax = 88

/**
 * Formats a schema for reading, because registries store JSON without spaces. Parts that fit stay on one line, so that a field
 * takes one line. Only whitespace changes. Text that is not JSON is returned as it is.
 */
export function laidOut(schema: string): string {
  const tree = jsonTree(schema)
  if (tree === undefined) return schema
  const flat = new Map<JsonPart, string>()
  flatten(tree, schema, flat)
  return written(tree, { schema, flat, indent: '', before: 0 })
}

/** Writes each part on one line and stores it in `flat`, unless it is too long. */
function flatten(node: JsonPart, schema: string, flat: Map<JsonPart, string>): string | undefined {
  const parts = partsOf(node).map(({ label, value }) => {
    const inner = flatten(value, schema, flat)
    return inner === undefined ? undefined : `${label === undefined ? '' : `${schema.slice(label.from, label.to)}: `}${inner}`
  })
  const text = flatText(node, schema, parts)
  if (text === undefined || text.length > lineCharsMax) return undefined
  flat.set(node, text)
  return text
}

function flatText(node: JsonPart, schema: string, parts: readonly (string | undefined)[]): string | undefined {
  if (node.kind !== 'object' && node.kind !== 'array') return schema.slice(node.from, node.to)
  if (parts.length === 0) return node.kind === 'object' ? '{}' : '[]'
  if (parts.includes(undefined)) return undefined
  return node.kind === 'object' ? `{ ${parts.join(', ')} }` : `[${parts.join(', ')}]`
}

interface Label {
  readonly from: number
  readonly to: number
}

function partsOf(node: JsonPart): readonly { readonly label: Label | undefined; readonly value: JsonPart }[] {
  if (node.kind === 'array') return node.items.map(value => ({ label: undefined, value }))
  if (node.kind !== 'object') return []
  return node.members.map(({ from, nameTo, value }) => ({ label: { from, to: nameTo }, value }))
}

interface Writing {
  readonly schema: string
  readonly flat: ReadonlyMap<JsonPart, string>
  readonly indent: string
  /** The number of characters already on the line, after the indent. */
  readonly before: number
}

function written(node: JsonPart, { schema, flat, indent, before }: Writing): string {
  const line = flat.get(node)
  const isTop = indent === '' && before === 0
  if (line !== undefined && indent.length + before + line.length <= lineCharsMax && !(isTop && node.kind === 'object'))
    return line
  const parts = partsOf(node)
  if (parts.length === 0) return schema.slice(node.from, node.to)
  const inner = `${indent}  `
  const lines = parts.map(({ label, value }) => {
    const name = label === undefined ? '' : `${schema.slice(label.from, label.to)}: `
    return `${inner}${name}${written(value, { schema, flat, indent: inner, before: name.length })}`
  })
  const [open, close] = node.kind === 'object' ? ['{', '}'] : ['[', ']']
  return `${open}\n${lines.join(',\n')}\n${indent}${close}`
}
