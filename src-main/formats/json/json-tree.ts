import { forEachChild, parseString, skipWhitespace, stringEnd, valueEnd } from '../../shared/json/json-scanner.ts'

/** Parsed JSON with the position of each part in the text. Numbers stay as written. */
export type JsonTreeNode = JsonObject | JsonArray | JsonString | JsonLiteral

interface TextRange {
  readonly from: number
  /** The position after the last character. */
  readonly to: number
}
interface JsonObject extends TextRange {
  readonly kind: 'object'
  readonly members: readonly JsonMember[]
}
interface JsonMember extends TextRange {
  readonly name: string
  /** The position after the name. */
  readonly nameTo: number
  readonly value: JsonTreeNode
}
interface JsonArray extends TextRange {
  readonly kind: 'array'
  readonly items: readonly JsonTreeNode[]
}
interface JsonString extends TextRange {
  readonly kind: 'string'
  readonly value: string
}
/** A number, `true`, `false` or `null`. */
interface JsonLiteral extends TextRange {
  readonly kind: 'word'
  readonly value: string
}

/** Deeper texts are not parsed, so that the call stack does not overflow. */
const depthMax = 500

/** Undefined if the text is not JSON or is nested too deeply. */
export function parseJsonTree(text: string): JsonTreeNode | undefined {
  try {
    JSON.parse(text)
    return readNode(text, skipWhitespace(text, 0), 0)
  } catch {
    return undefined
  }
}

/** Reads the value that starts at `from`. Expects valid JSON, and checks nothing but the depth. */
function readNode(text: string, from: number, depth: number): JsonTreeNode {
  if (depth > depthMax) throw new RangeError('it is nested too deeply')
  if (text[from] !== '{' && text[from] !== '[') {
    const to = valueEnd(text, from)
    const token = text.slice(from, to)
    return { kind: text[from] === '"' ? 'string' : 'word', value: parseString(token) ?? token, from, to }
  }
  const members: JsonMember[] = []
  const items: JsonTreeNode[] = []
  // `name` is a member's name, or the index of an array item. The callback returns the position at which scanning continues.
  const to = forEachChild(text, from, (name, valueFrom, nameFrom) => {
    const value = readNode(text, valueFrom, depth + 1)
    if (typeof name === 'number') items.push(value)
    else members.push({ name, nameTo: stringEnd(text, nameFrom), value, from: nameFrom, to: value.to })
    return value.to
  })
  return text[from] === '{' ? { kind: 'object', members, from, to } : { kind: 'array', items, from, to }
}

/** Returns the value of an object's member. If the name occurs twice, the last one counts, as in `JSON.parse`. */
export const memberOf = (node: JsonTreeNode | undefined, name: string): JsonTreeNode | undefined =>
  node?.kind === 'object' ? node.members.findLast(member => member.name === name)?.value : undefined

export const textOf = (node: JsonTreeNode | undefined): string | undefined => (node?.kind === 'string' ? node.value : undefined)
export const itemsOf = (node: JsonTreeNode | undefined): readonly JsonTreeNode[] => (node?.kind === 'array' ? node.items : [])
