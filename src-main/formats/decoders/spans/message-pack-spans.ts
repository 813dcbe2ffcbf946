import { DecodeError } from '../decoder.ts'
import { readMessagePack } from '../message-pack-read.ts'
import { memberNameJson } from '../value-text.ts'
import { ByteReader } from './byte-reader.ts'
import { leaf, named, nameBytesMax, locatedDepthMax } from './span-tree.ts'
import type { SpanTree } from './span-tree.ts'

/** Throws DecodeError. */
export const messagePackSpans = (bytes: Uint8Array): SpanTree => readNode(new ByteReader(bytes), 0)

function readNode(reader: ByteReader, depth: number): SpanTree {
  if (depth > locatedDepthMax) throw new DecodeError('nested too deeply')
  const from = reader.at
  const first = reader.uint(1)
  if (first >= 0x80 && first <= 0x8f) return readMap(reader, { from, count: first & 0x0f, depth })
  if (first >= 0x90 && first <= 0x9f) return readArray(reader, { from, count: first & 0x0f, depth })
  if (first === 0xdc || first === 0xdd) return readArray(reader, { from, count: reader.uint(first === 0xdc ? 2 : 4), depth })
  if (first === 0xde || first === 0xdf) return readMap(reader, { from, count: reader.uint(first === 0xde ? 2 : 4), depth })
  reader.skip(scalarBytes(reader, first))
  return leaf(from, reader.at)
}

interface Container {
  readonly from: number
  readonly count: number
  readonly depth: number
}

function readMap(reader: ByteReader, { from, count, depth }: Container): SpanTree {
  const members = new Map<string, SpanTree>()
  for (let index = 0; index < count; index += 1) {
    const keyFrom = reader.at
    const name = readName(reader, depth)
    const value = named(keyFrom, readNode(reader, depth + 1))
    if (name !== undefined) members.set(name, value)
  }
  return { ...leaf(from, reader.at), members }
}

function readArray(reader: ByteReader, { from, count, depth }: Container): SpanTree {
  const elements: SpanTree[] = []
  for (let index = 0; index < count; index += 1) elements.push(readNode(reader, depth + 1))
  return { ...leaf(from, reader.at), elements }
}

/** The key as the decoder writes it, since any value may be a key. Undefined for a key that is too long. */
function readName(reader: ByteReader, depth: number): string | undefined {
  const from = reader.at
  readNode(reader, depth + 1)
  if (reader.at - from > nameBytesMax) return undefined
  return JSON.parse(memberNameJson(readMessagePack(reader.bytes.subarray(from, reader.at)).text)) as string
}

/** How many bytes follow the first byte and the length, for values that contain no others. */
function scalarBytes(reader: ByteReader, first: number): number {
  if (first < 0x80 || first >= 0xe0 || (first >= 0xc0 && first <= 0xc3)) return 0
  if (first >= 0xa0 && first <= 0xbf) return first & 0x1f
  const sized = [0xc4, 0xc5, 0xc6].indexOf(first)
  if (sized >= 0) return reader.uint(lengthSizes[sized] as 1 | 2 | 4)
  const extension = [0xc7, 0xc8, 0xc9].indexOf(first)
  if (extension >= 0) return reader.uint(lengthSizes[extension] as 1 | 2 | 4) + 1
  if (first === 0xca) return 4
  if (first === 0xcb) return 8
  if (first >= 0xcc && first <= 0xd3) return 1 << (first & 0x03)
  if (first >= 0xd4 && first <= 0xd8) return (1 << (first - 0xd4)) + 1
  return reader.uint(lengthSizes[first - 0xd9] as 1 | 2 | 4)
}

const lengthSizes = [1, 2, 4] as const
