// Extracts the values at field paths from JSON text without parsing it.
// Example: in {"id":1.50,"tags":["a","b"]}, the path `id` gives ['1.50'], and every element of `tags` gives ['"a"', '"b"'].
// The `collect…` functions append to `valuesByPath`, which has one list per path. Most return the end of the value.
import { everyElement, everyMember, type PathStep } from '../../contract/fields/field-path.ts'
import { forEachChild, isJson, parseString, skipWhitespace, valueEnd } from '../../shared/json/json-scanner.ts'

/** The JSON text of a value. A JSON number may also be given as a number, if `String(number)` restores its exact text. */
export type JsonToken = string | number

/** Several paths merged into a trie, so that one scan finds all of them. */
export interface PathTree {
  /** The indexes of the paths that end at this node. */
  readonly ends: number[]
  /** By member name or wildcard. An array index is stored as a string, so `a.0` and `a[0]` are the same path. */
  readonly children: Map<Exclude<PathStep, number>, PathTree>
}

export function buildPathTree(paths: readonly (readonly PathStep[])[]): PathTree {
  const root: PathTree = { ends: [], children: new Map() }
  for (const [index, steps] of paths.entries()) {
    let node = root
    for (const pathStep of steps) {
      const step = typeof pathStep === 'number' ? String(pathStep) : pathStep
      const child = node.children.get(step) ?? { ends: [], children: new Map() }
      node.children.set(step, child)
      node = child
    }
    node.ends.push(index)
  }
  return root
}

/**
 * Returns the JSON text at each of `count` paths exactly as written, so that no digit is lost. The recursion is only as deep as the paths,
 * however deeply the JSON is nested. For invalid JSON, it returns what it found and never throws.
 */
export function findExactValues(text: string, tree: PathTree, count: number): readonly (readonly string[])[] {
  const valuesByPath: string[][] = []
  for (let index = 0; index < count; index += 1) valuesByPath.push([])
  collectExactValues(text, tree, valuesByPath)
  return valuesByPath
}

/** Like `findExactValues`, but adds to the lists of an earlier search. */
export function collectExactValues(text: string, tree: PathTree, valuesByPath: readonly JsonToken[][]): void {
  collectValues(text, skipWhitespace(text, 0), tree, valuesByPath)
}

/** Whether the paths only continue into named members. None ends at the object itself, or has a wildcard for its members. */
export const namesOnlyMembers = ({ ends, children }: PathTree): boolean => ends.length === 0 && !children.has(everyMember)

/** Whether all paths continue with the wildcard for array elements. None ends at the array itself, or names an index. */
export const selectsEveryElement = ({ ends, children }: PathTree): boolean =>
  ends.length === 0 && children.size === 1 && children.has(everyElement)

/** Collects the value that starts at `from` for the paths that end here, and follows the others into it. Returns its end. */
function collectValues(text: string, from: number, { ends, children }: PathTree, valuesByPath: readonly JsonToken[][]): number {
  const to = children.size === 0 ? valueEnd(text, from) : collectInside(text, from, children, valuesByPath)
  for (const index of ends) valuesByPath[index]?.push(text.slice(from, to))
  return to
}

function collectInside(text: string, from: number, children: PathTree['children'], valuesByPath: readonly JsonToken[][]): number {
  switch (text[from]) {
    case '{':
      return collectMembers(text, from, children, valuesByPath)
    case '[':
      return collectElements(text, from, children, valuesByPath)
    case '"':
      return collectEmbedded(text, from, children, valuesByPath)
    default:
      return valueEnd(text, from)
  }
}

function collectElements(
  text: string,
  from: number,
  children: PathTree['children'],
  valuesByPath: readonly JsonToken[][],
): number {
  const wildcard = children.get(everyElement)
  let length = 0
  const end = forEachChild(text, from, (index, valueFrom) => {
    const child = children.get(String(index))
    length += 1
    // Both a path with this index and one with a wildcard may lead to the element. Either finds its end.
    let elementEnd: number | undefined
    if (child !== undefined) elementEnd = collectValues(text, valueFrom, child, valuesByPath)
    if (wildcard !== undefined) elementEnd = collectValues(text, valueFrom, wildcard, valuesByPath)
    return elementEnd ?? valueEnd(text, valueFrom)
  })
  // A path like `tags.length` gives the number of elements.
  for (const index of children.get('length')?.ends ?? []) valuesByPath[index]?.push(String(length))
  return end
}

/** A path continues into a string that contains a JSON object or array. */
function collectEmbedded(
  text: string,
  from: number,
  children: PathTree['children'],
  valuesByPath: readonly JsonToken[][],
): number {
  const to = valueEnd(text, from)
  const embeddedJson = parseString(text.slice(from, to))
  if (embeddedJson !== undefined && /^\s*[{[]/.test(embeddedJson) && isJson(embeddedJson))
    collectValues(embeddedJson, skipWhitespace(embeddedJson, 0), { ends: [], children }, valuesByPath)
  return to
}

/** Locates all members before it collects any, because the last of two members with the same name wins, as in JSON.parse. */
function collectMembers(
  text: string,
  from: number,
  children: PathTree['children'],
  valuesByPath: readonly JsonToken[][],
): number {
  const wildcard = children.get(everyMember)
  const members = new Map<string, number>()
  const to = forEachChild(text, from, (name, valueFrom) => {
    if (wildcard !== undefined || children.has(String(name))) members.set(String(name), valueFrom)
    return valueEnd(text, valueFrom)
  })
  for (const [name, valueFrom] of members) {
    const child = children.get(name)
    if (child !== undefined) collectValues(text, valueFrom, child, valuesByPath)
    if (wildcard !== undefined) collectValues(text, valueFrom, wildcard, valuesByPath)
  }
  return to
}
