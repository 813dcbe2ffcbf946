// A "span" is the range of characters or bytes that a field occupies. The UI uses spans to highlight the bytes of a selected field.
// Spans nest like the fields. In `{"id":17}`, the root covers 0 to 9, and its member `id` covers 1 to 8, with its value from 6.
import { forEachChild, skipWhitespace, valueEnd } from '../../../shared/json/json-scanner.ts'
import { DecodeError } from '../decoder.ts'

/**
 * The range of a value, in characters or in bytes. There is one tree for the displayed text and one for the bytes, and fields are matched
 * between them by name.
 */
export interface SpanTree {
  /** Where the field's name or key begins. Without one, this equals `valueFrom`. */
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

/** Creates a span without a name or children. */
export const leaf = (from: number, to: number): SpanTree => ({ from, valueFrom: from, to })

/** Extends a span to the beginning of its name. */
export const withNameAt = (from: number, value: SpanTree): SpanTree => ({ ...value, from })

/** Returns the spans of valid JSON, in characters. Throws DecodeError. */
export function locateJsonFields(text: string, from = skipWhitespace(text, 0), depth = 0): SpanTree {
  if (text[from] !== '{' && text[from] !== '[') return leaf(from, valueEnd(text, from))
  if (depth >= locatedDepthMax) throw new DecodeError('it is nested too deeply to locate its fields')
  const children = new Map<string, SpanTree>()
  // The callback gets each child's name or index, and returns where that child ends.
  const to = forEachChild(text, from, (nameOrIndex, valueFrom, nameFrom) => {
    const child = locateJsonFields(text, valueFrom, depth + 1)
    children.set(String(nameOrIndex), withNameAt(nameFrom, child))
    return child.to
  })
  return text[from] === '{' ? { ...leaf(from, to), members: children } : { ...leaf(from, to), elements: [...children.values()] }
}

/** Converts spans from characters of a text to bytes of its UTF-8 form, which begins at the byte `start`. */
export const toByteSpans = (node: SpanTree, characters: string, start = 0): SpanTree =>
  mapPositions(node, createByteOffsetLookup(characters, start))

/** Returns a function that converts a character index to a byte offset. */
function createByteOffsetLookup(characters: string, start: number): (at: number) => number {
  const offsets = new Uint32Array(characters.length + 1)
  let bytes = start
  for (let at = 0; at < characters.length; at += 1) {
    offsets[at] = bytes
    const code = characters.charCodeAt(at)
    // Each half of a surrogate pair counts as two of the four bytes.
    const isSurrogate = code >= 0xd800 && code <= 0xdfff
    bytes += code < 0x80 ? 1 : code < 0x800 || isSurrogate ? 2 : 3
  }
  offsets[characters.length] = bytes
  return at => offsets[at] as number
}

/** A value that has begun but not yet ended. */
interface OpenValue {
  readonly from: number
  members?: Map<string, SpanTree>
  elements?: SpanTree[]
}

/**
 * Builds a span tree from the positions that the parser of a binary format reports. It calls `begin` and `end` around each value, and
 * then attaches that value to its parent with `element` or `member`. A value that is not attached, such as a map's key, is dropped.
 */
export class SpanRecorder {
  readonly #open: OpenValue[] = []
  /** The value that ended last. When the parser is done, this is the whole tree. */
  last: SpanTree = leaf(0, 0)

  begin(from: number): void {
    this.#open.push({ from })
  }

  end(to: number): void {
    const value = this.#open.pop() as OpenValue
    this.last = { ...value, ...leaf(value.from, to) }
  }

  /** Attaches the last value as an element of the open array. `from` is the start of its index, in a format that writes one. */
  element(from = this.last.from): void {
    const array = this.#parent()
    array.elements ??= []
    array.elements.push(withNameAt(from, this.last))
  }

  /** Attaches the last value as a member of the open object. `from` is the start of its name. */
  member(name: string, from = this.last.from): void {
    const object = this.#parent()
    object.members ??= new Map()
    object.members.set(name, withNameAt(from, this.last))
  }

  /** For a wrapper that is displayed as just its content, such as a CBOR tag. The wrapper takes over the last value's children. */
  unwrap(): void {
    const parent = this.#parent()
    Object.assign(parent, this.last, { from: parent.from })
  }

  #parent(): OpenValue {
    return this.#open.at(-1) as OpenValue
  }
}

/** Runs a parser only to collect its spans, and discards its result. */
export function recordSpans(bytes: Uint8Array, read: (bytes: Uint8Array, spans: SpanRecorder) => unknown): SpanTree {
  const spans = new SpanRecorder()
  read(bytes, spans)
  return spans.last
}

/** Moves all spans of a tree by an offset. */
export const shiftSpans = (node: SpanTree, by: number): SpanTree => mapPositions(node, at => at + by)

/** Converts all positions of a tree. */
const mapPositions = (node: SpanTree, convert: (position: number) => number): SpanTree => ({
  from: convert(node.from),
  valueFrom: convert(node.valueFrom),
  to: convert(node.to),
  ...(node.members === undefined
    ? {}
    : { members: new Map([...node.members].map(([name, member]) => [name, mapPositions(member, convert)])) }),
  ...(node.elements === undefined ? {} : { elements: node.elements.map(element => mapPositions(element, convert)) }),
})
