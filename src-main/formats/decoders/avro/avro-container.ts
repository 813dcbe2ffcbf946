import { inflateRawSync } from 'node:zlib'
import { nodeCompression } from '../../../../broker-core/kafka/env/node/codecs/compression.ts'
import { previewCharsMax } from '../../../contract/limits.ts'
import { avroReader, nextAvroSpan } from './avro.ts'
import { AvroCursor, TextBudget } from './avro-cursor.ts'
import { parseSchemaJson, parseAvroType } from './avro-schema.ts'
import type { AvroType } from './avro-type.ts'
import { DecodeError, type Decoder } from '../decoder.ts'
import { leaf, type SpanTree } from '../spans/span-tree.ts'
import { structuredDecoder } from '../structured.ts'

const magic = [0x4f, 0x62, 0x6a, 0x01]
const syncBytes = 16
const checksumBytes = 4
/** Limits the total decompressed size of a value's blocks. */
const unpackedBytesMax = 134_217_728
const recordsMax = 100_000

/** The limit for a row is lower, because a page has hundreds of rows and a few bytes can decompress to many. */
const rowUnpackedBytesMax = 4_194_304

const whole = structuredDecoder({
  name: 'avro',
  recognise: bytes => (isContainer(bytes) ? 'Avro container file (begins with “Obj”)' : undefined),
  read: bytes => recordsText(bytes, unpackedBytesMax, Number.POSITIVE_INFINITY),
  spans: containerSpans,
})

/** Avro files, which begin with `Obj`, 1 and the schema. Some producers send them as values. */
export const avroContainer: Decoder = {
  ...whole,
  preview(bytes, isWhole) {
    if (!isWhole) throw new DecodeError('incomplete')
    try {
      return recordsText(bytes, rowUnpackedBytesMax, previewCharsMax)
    } catch (error) {
      throw new DecodeError(`not avro: ${(error as Error).message}`)
    }
  },
}

/** Returns a single record as is, and several as an array, which may be truncated after `charsMax` characters. May throw any error. */
function recordsText(bytes: Uint8Array, bytesMax: number, charsMax: number): string {
  if (!isContainer(bytes)) throw new DecodeError('not an Avro container file, and no schema is known for these bytes')
  const records: string[] = []
  let chars = 0
  for (const record of containerRecords(bytes, bytesMax)) {
    records.push(record)
    if (chars > charsMax) break
    chars += record.length
  }
  return records.length === 1 ? (records[0] as string) : `[${records.join(',')}]`
}

const isContainer = (bytes: Uint8Array): boolean => magic.every((byte, at) => bytes[at] === byte)

interface Block {
  readonly type: AvroType
  readonly codec: string
  readonly count: number
  readonly from: number
  readonly to: number
}

function* containerBlocks(bytes: Uint8Array): Generator<Block> {
  const cursor = new AvroCursor(bytes, magic.length)
  const header = headerOf(cursor)
  const type = parseAvroType(parseSchemaJson(header.get('avro.schema') ?? ''))
  const codec = header.get('avro.codec') ?? 'null'
  cursor.skip(syncBytes)
  let records = 0
  while (cursor.at < bytes.length) {
    const count = Number(cursor.long())
    const from = cursor.sized()
    records += count
    if (!(count >= 0 && records <= recordsMax)) throw new DecodeError(`more than ${recordsMax} records in one value`)
    yield { type, codec, count, from, to: cursor.at }
    cursor.skip(Math.min(syncBytes, bytes.length - cursor.at))
  }
}

function headerOf(cursor: AvroCursor): Map<string, string> {
  const header = new Map<string, string>()
  for (let count = cursor.block(); count > 0; count = cursor.block())
    for (; count > 0; count -= 1) header.set(cursor.string(), cursor.string())
  return header
}

function* containerRecords(bytes: Uint8Array, bytesMax: number): Generator<string> {
  const text = new TextBudget()
  let bytesLeft = bytesMax
  for (const { type, codec, count, from, to } of containerBlocks(bytes)) {
    const block = decompress(codec, bytes.subarray(from, to), bytesLeft)
    bytesLeft -= block.length
    const cursor = new AvroCursor(block, 0, text)
    const read = avroReader(type)
    for (let index = 0; index < count; index += 1) yield read(cursor)
  }
}

/** Undefined for compressed blocks, in which fields have no bytes of their own. */
function containerSpans(bytes: Uint8Array): SpanTree | undefined {
  const records: SpanTree[] = []
  for (const { type, codec, count, from, to } of containerBlocks(bytes)) {
    if (codec !== 'null') return undefined
    const cursor = new AvroCursor(bytes.subarray(0, to), from)
    for (let index = 0; index < count; index += 1) records.push(nextAvroSpan(type, cursor))
  }
  return records.length === 1 ? records[0] : { ...leaf(0, bytes.length), elements: records }
}

/** Throws before allocating memory if the result would exceed `bytesMax`. */
function decompress(codec: string, block: Uint8Array, bytesMax: number): Uint8Array {
  switch (codec) {
    case 'null':
      return block
    case 'deflate':
      return inflateRawSync(block, { maxOutputLength: Math.max(1, bytesMax) })
    case 'snappy':
      // A checksum of the uncompressed data follows.
      return nodeCompression.decompress('snappy', block.subarray(0, -checksumBytes), bytesMax)
    case 'zstandard':
      return nodeCompression.decompress('zstd', block, bytesMax)
    default:
      throw new DecodeError(`its blocks are compressed with ${codec}, which is not supported`)
  }
}
