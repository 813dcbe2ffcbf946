// Pretty-prints the JSON of a schema. An object or array that fits stays on one line, so that each field usually takes one line:
//
//   {
//     "type": "record",
//     "fields": [{ "name": "id", "type": "long" }]
//   }
//
// Only whitespace changes, because names and scalars are copied from the original text. Each `JsonTreeNode` has its position in that text
// as `from` and `to`.
import type { JsonTreeNode } from '../json/json-tree.ts'

const lineCharsMax = 88

/** `tree` is the parsed form of `text`. */
export function layOutSchemaJson(tree: JsonTreeNode, text: string): string {
  const layout = new JsonLayout(tree, text)
  // The root object is always expanded, even if it would fit on one line.
  return tree.kind === 'object' ? layout.expand(tree, '') : layout.format(tree, '', '')
}

/** A member of an object or an item of an array. */
interface Child {
  /** For a member, its name and colon, such as `"type": `. Empty for an item. */
  readonly label: string
  readonly value: JsonTreeNode
}

class JsonLayout {
  readonly #text: string
  /** The one-line form of each node that is short enough to have one. */
  readonly #oneLineTexts = new Map<JsonTreeNode, string>()

  constructor(root: JsonTreeNode, text: string) {
    this.#text = text
    this.#collectOneLineTexts(root)
  }

  /** Formats a node that follows `indent` and `label` on its line. The result includes neither of them. */
  format(node: JsonTreeNode, indent: string, label: string): string {
    const line = this.#oneLineTexts.get(node)
    const fitsOnLine = line !== undefined && indent.length + label.length + line.length <= lineCharsMax
    return fitsOnLine ? line : this.expand(node, indent)
  }

  /** Starts a new line for each child. A node without children is copied as it is. */
  expand(node: JsonTreeNode, indent: string): string {
    const children = this.#listChildren(node)
    if (children.length === 0) return this.#text.slice(node.from, node.to)
    const childIndent = `${indent}  `
    const lines = children.map(({ label, value }) => `${childIndent}${label}${this.format(value, childIndent, label)}`)
    const [open, close] = node.kind === 'object' ? ['{', '}'] : ['[', ']']
    return `${open}\n${lines.join(',\n')}\n${indent}${close}`
  }

  /** Fills `#oneLineTexts` from the leaves upwards. */
  #collectOneLineTexts(node: JsonTreeNode): void {
    const children = this.#listChildren(node)
    for (const { value } of children) this.#collectOneLineTexts(value)
    const hasLongChild = children.some(({ value }) => !this.#oneLineTexts.has(value))
    if (hasLongChild) return
    const line = this.#joinOnOneLine(node, children)
    if (line.length <= lineCharsMax) this.#oneLineTexts.set(node, line)
  }

  #joinOnOneLine(node: JsonTreeNode, children: readonly Child[]): string {
    const content = children.map(({ label, value }) => `${label}${this.#oneLineTexts.get(value)}`).join(', ')
    if (node.kind === 'array') return `[${content}]`
    if (node.kind === 'object') return children.length === 0 ? '{}' : `{ ${content} }`
    return this.#text.slice(node.from, node.to)
  }

  #listChildren(node: JsonTreeNode): readonly Child[] {
    if (node.kind === 'array') return node.items.map(value => ({ label: '', value }))
    if (node.kind !== 'object') return []
    return node.members.map(({ from, nameTo, value }) => ({ label: `${this.#text.slice(from, nameTo)}: `, value }))
  }
}
