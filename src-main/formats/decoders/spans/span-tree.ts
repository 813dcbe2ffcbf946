import { forEachChild, skipWhitespace, valueEnd } from '../../../shared/json/json-scanner.ts'
import { DecodeError } from '../decoder.ts'

/** Returns the spans of valid JSON, in characters. Throws DecodeError. */
export function locateJsonFields(text: string, from = skipWhitespace(text, 0), depth = 0): SpanTree {
  if (text[from] !== '{' && text[from] !== '[') return leaf(from, valueEnd(text, from))
  if (depth >= locatedDepthMax) throw new DecodeError('it is nested too deeply to locate its fields')
  const children = new Map<string, SpanTree>()
  const to = forEachChild(text, from, (step, valueFrom, nameFrom) => {
    const child = locateJsonFields(text, valueFrom, depth + 1)
    children.set(String(step), withNameAt(nameFrom, child))
    return child.to
  })
  return text[from] === '{' ? { ...leaf(from, to), members: children } : { ...leaf(from, to), elements: [...children.values()] }
}

/** Converts spans from characters of a text to bytes of its UTF-8 form. */
export const toByteSpans = (node: SpanTree, characters: string, start = 0): SpanTree =>
  mapPositions(node, byteOffsets(characters, start))

function byteOffsets(characters: string, start: number): (at: number) => number {
  const offsets = new Uint32Array(characters.length + 1)
  let bytes = start
  for (let at = 0; at < characters.length; at += 1) {
    offsets[at] = bytes
    const code = characters.charCodeAt(at)
    // Each half of a surrogate pair counts as two of the four bytes.
    const isHalf = code >= 0xd800 && code <= 0xdfff
    bytes += code < 0x80 ? 1 : code < 0x800 || isHalf ? 2 : 3
  }
  offsets[characters.length] = bytes
  return at => offsets[at] as number
}

interface OpenValue {
  readonly from: number
  members?: Map<string, SpanTree>
  elements?: SpanTree[]
}

/**
 * Builds a span tree from the positions that a reader reports. The reader calls `begin` and `end` around each value, and then attaches it
 * to its parent as an element or member. A value that is not attached, such as a key, is dropped.
 */
export class SpanRecorder {
  readonly #open: OpenValue[] = []
  /** The value that ended last. When the reader is done, this is the whole tree. */
  last: SpanTree = leaf(0, 0)

  begin(from: number): void {
    this.#open.push({ from })
  }

  end(to: number): void {
    const value = this.#open.pop() as OpenValue
    this.last = { ...value, ...leaf(value.from, to) }
  }

  /** The last value is an element of an array. `from` is the start of its index, in a format that writes one. */
  element(from = this.last.from): void {
    const array = this.#parent()
    array.elements ??= []
    array.elements.push(withNameAt(from, this.last))
  }

  /** The last value is a member of an object. `from` is the start of its name. */
  member(name: string, from = this.last.from): void {
    const object = this.#parent()
    object.members ??= new Map()
    object.members.set(name, withNameAt(from, this.last))
  }

  /** The last value is shown instead of its parent, which therefore takes over its members or elements. */
  unwrap(): void {
    const parent = this.#parent()
    Object.assign(parent, this.last, { from: parent.from })
  }

  #parent(): OpenValue {
    return this.#open.at(-1) as OpenValue
  }
}

/** Runs a reader for the positions that it reports. */
export function recordSpans(bytes: Uint8Array, read: (bytes: Uint8Array, spans: SpanRecorder) => unknown): SpanTree {
  const spans = new SpanRecorder()
  read(bytes, spans)
  return spans.last
}

/**
 * The range of a value, in characters or in bytes. There is one tree for the displayed text and one for the bytes, and fields are matched
 * between them by name.
 */
export interface SpanTree {
  /** Where its name or key begins, if it has one. */
  readonly from: number
  /** The end of the value, exclusive. */
  readonly to: number
  /** Where the value itself begins. */
  readonly valueFrom: number
  /** An object's members by name. If a name occurs more than once, the last one wins. */
  readonly members?: ReadonlyMap<string, SpanTree>
  readonly elements?: readonly SpanTree[]
}

/** Fields of larger values are not located, so that selecting a field is always fast. */
export const locatedBytesMax = 1_048_576
const locatedDepthMax = 500

export const leaf = (from: number, to: number): SpanTree => ({ from, valueFrom: from, to })

/** Extends a span to the beginning of its name. */
export const withNameAt = (from: number, value: SpanTree): SpanTree => ({ ...value, from })

/** Moves all spans of a tree by an offset. */
export const shiftSpans = (node: SpanTree, by: number): SpanTree => mapPositions(node, at => at + by)

/** Converts all positions of a tree. */
const mapPositions = (node: SpanTree, at: (position: number) => number): SpanTree => ({
  from: at(node.from),
  valueFrom: at(node.valueFrom),
  to: at(node.to),
  ...(node.members === undefined
    ? {}
    : { members: new Map([...node.members].map(([name, member]) => [name, mapPositions(member, at)])) }),
  ...(node.elements === undefined ? {} : { elements: node.elements.map(element => mapPositions(element, at)) }),
})
