// Decodes a value that is a whole Avro container file, as some producers send. The file begins with `Obj` and the byte 1, a header with
// the schema and the codec, and a sync marker. Blocks follow, each with a record count, a size, the records and the sync marker again.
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

/** The limit for the preview in a table row is lower, because a page has hundreds of rows and a few bytes can decompress to many. */
const rowUnpackedBytesMax = 4_194_304

const baseDecoder = structuredDecoder({
  name: 'avro',
  recognise: bytes => (isContainer(bytes) ? 'Avro container file (begins with “Obj”)' : undefined),
  read: bytes => decodeToJson(bytes, unpackedBytesMax, Number.POSITIVE_INFINITY),
  spans: locateFields,
})

/** The preview needs the whole value, but stops decoding once it has enough text. */
export const avroContainer: Decoder = {
  ...baseDecoder,
  preview(bytes, isWhole) {
    if (!isWhole) throw new DecodeError('incomplete')
    try {
      return decodeToJson(bytes, rowUnpackedBytesMax, previewCharsMax)
    } catch (error) {
      throw new DecodeError(`not avro: ${(error as Error).message}`)
    }
  },
}

/** Returns a single record as is, and several as an array, which may be truncated after `charsMax` characters. May throw any error. */
function decodeToJson(bytes: Uint8Array, bytesMax: number, charsMax: number): string {
  if (!isContainer(bytes)) throw new DecodeError('not an Avro container file, and no schema is known for these bytes')
  const records: string[] = []
  let previousChars = 0
  for (const record of decodeRecords(bytes, bytesMax)) {
    records.push(record)
    // This stops one record after the limit. Otherwise, a long first record would be taken for the only one, and be shown without `[`.
    if (previousChars > charsMax) break
    previousChars += record.length
  }
  return records.length === 1 ? (records[0] as string) : `[${records.join(',')}]`
}

const isContainer = (bytes: Uint8Array): boolean => magic.every((byte, at) => bytes[at] === byte)

/** A block of `count` records. `from` and `to` are the range of their bytes in the file, which may be compressed. */
interface Block {
  readonly type: AvroType
  readonly codec: string
  readonly count: number
  readonly from: number
  readonly to: number
}

function* readBlocks(bytes: Uint8Array): Generator<Block> {
  const cursor = new AvroCursor(bytes, magic.length)
  const header = readHeader(cursor)
  const type = parseAvroType(parseSchemaJson(header.get('avro.schema') ?? ''))
  const codec = header.get('avro.codec') ?? 'null'
  cursor.skip(syncBytes)
  let totalRecords = 0
  while (cursor.at < bytes.length) {
    const count = Number(cursor.long())
    // `sized` skips length-prefixed bytes, and returns where they begin.
    const from = cursor.sized()
    totalRecords += count
    if (!(count >= 0 && totalRecords <= recordsMax)) throw new DecodeError(`more than ${recordsMax} records in one value`)
    yield { type, codec, count, from, to: cursor.at }
    cursor.skip(Math.min(syncBytes, bytes.length - cursor.at))
  }
}

/** The header is an Avro map, which is written in groups of entries. `cursor.block` returns the size of the next group, or 0 at the end. */
function readHeader(cursor: AvroCursor): Map<string, string> {
  const header = new Map<string, string>()
  for (let count = cursor.block(); count > 0; count = cursor.block())
    for (; count > 0; count -= 1) header.set(cursor.string(), cursor.string())
  return header
}

function* decodeRecords(bytes: Uint8Array, bytesMax: number): Generator<string> {
  // All blocks share one limit on the length of the decoded text.
  const textBudget = new TextBudget()
  let bytesLeft = bytesMax
  for (const { type, codec, count, from, to } of readBlocks(bytes)) {
    const block = decompress(codec, bytes.subarray(from, to), bytesLeft)
    bytesLeft -= block.length
    const cursor = new AvroCursor(block, 0, textBudget)
    const read = avroReader(type)
    for (let index = 0; index < count; index += 1) yield read(cursor)
  }
}

/**
 * Returns the span (the byte range) of each record and field, so that the UI can highlight the bytes of a selected field. Returns
 * undefined for compressed blocks, in which fields have no bytes of their own.
 */
function locateFields(bytes: Uint8Array): SpanTree | undefined {
  const records: SpanTree[] = []
  for (const { type, codec, count, from, to } of readBlocks(bytes)) {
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
