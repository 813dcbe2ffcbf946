import { readCbor } from '../cbor-read.ts'
import { DecodeError } from '../decoder.ts'
import { memberNameJson } from '../value-text.ts'
import { ByteReader } from './byte-reader.ts'
import { leaf, named, nameBytesMax, locatedDepthMax } from './span-tree.ts'
import type { SpanTree } from './span-tree.ts'

/** Throws DecodeError. */
export const cborSpans = (bytes: Uint8Array): SpanTree => readNode(new ByteReader(bytes), 0)

interface Head {
  readonly from: number
  readonly major: number
  /** Undefined: until the break. */
  readonly count: number | undefined
  readonly depth: number
}

const [bytesMajor, textMajor, arrayMajor, mapMajor, tagMajor] = [2, 3, 4, 5, 6]
const breakByte = 0xff

function readHead(reader: ByteReader, depth: number): Head {
  if (depth > locatedDepthMax) throw new DecodeError('nested too deeply')
  const from = reader.at
  const first = reader.uint(1)
  const [major, info] = [first >> 5, first & 0x1f]
  const sizes = [1, 2, 4, 8] as const
  const size = info >= 24 && info <= 27 ? sizes[info - 24] : undefined
  if (info >= 28 && info <= 30) throw new DecodeError('invalid length')
  return { from, major, count: size !== undefined ? reader.uint(size) : info === 31 ? undefined : info, depth }
}

const readNode = (reader: ByteReader, depth: number): SpanTree => readBody(reader, readHead(reader, depth))

function readBody(reader: ByteReader, head: Head): SpanTree {
  const { from, major, count, depth } = head
  if (major === mapMajor) return readMap(reader, head)
  if (major === arrayMajor) return readArray(reader, head)
  if (major === tagMajor) return tagged(from, count ?? 0, readNode(reader, depth + 1))
  if ((major === bytesMajor || major === textMajor) && count === undefined) skipPieces(reader, depth)
  else if (major === bytesMajor || major === textMajor) reader.skip(count ?? 0)
  return leaf(from, reader.at)
}

/** Follows the way in which the decoder shows tags: some only change the form of their content, others are shown next to it. */
function tagged(from: number, tag: number, content: SpanTree): SpanTree {
  const whole = { from, valueFrom: from, to: content.to }
  if (tag === 4 || tag === 5) return leaf(from, content.to)
  if ([0, 1, 2, 3, 55_799].includes(tag)) return { ...content, ...whole }
  return { ...whole, members: new Map([['value', content]]) }
}

/** Undefined: until the break. */
function* untilEnd(reader: ByteReader, count: number | undefined): Generator<number> {
  const end = count ?? Number.POSITIVE_INFINITY
  for (let index = 0; index < end; index += 1) {
    if (count === undefined && reader.bytes[reader.at] === breakByte) return reader.skip(1)
    yield index
  }
  return undefined
}

function readMap(reader: ByteReader, { from, count, depth }: Head): SpanTree {
  const members = new Map<string, SpanTree>()
  for (const _ of untilEnd(reader, count)) {
    const keyFrom = reader.at
    const name = readName(reader, depth + 1)
    const value = named(keyFrom, readNode(reader, depth + 1))
    if (name !== undefined) members.set(name, value)
  }
  return { ...leaf(from, reader.at), members }
}

function readArray(reader: ByteReader, { from, count, depth }: Head): SpanTree {
  const elements: SpanTree[] = []
  for (const _ of untilEnd(reader, count)) elements.push(readNode(reader, depth + 1))
  return { ...leaf(from, reader.at), elements }
}

function skipPieces(reader: ByteReader, depth: number): void {
  for (const _ of untilEnd(reader, undefined)) readNode(reader, depth + 1)
}

/** The key as the decoder writes it, since any value may be a key. Undefined for a key that is too long. */
function readName(reader: ByteReader, depth: number): string | undefined {
  const from = reader.at
  readNode(reader, depth)
  if (reader.at - from > nameBytesMax) return undefined
  return JSON.parse(memberNameJson(readCbor(reader.bytes.subarray(from, reader.at)).text)) as string
}
