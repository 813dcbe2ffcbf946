import { readFileSync } from 'node:fs'
import { deflateSync } from 'node:zlib'
import { compressFrameSync } from 'lz4-napi'
import { compressSync } from 'snappy'
import { type CompressionName, compressionNames } from '../../../broker-core/kafka/env/codec.ts'
import { crc32c } from '../../../broker-core/kafka/env/node/codecs/checksum.ts'
import { nodeCompression } from '../../../broker-core/kafka/env/node/codecs/compression.ts'
import type { KafkaErrorName } from '../../../broker-core/kafka/model/kafka-errors.ts'
import {
  type BatchHeader,
  batchHeaderBytes,
  stampCrc,
  writeBatchHeader,
} from '../../../broker-core/kafka/records/batch-header.ts'
import { writeVarint } from '../../../broker-core/kafka/records/record-varint.ts'
import type { SeededRandom } from '../simulation/sim-random.ts'

interface DraftRecord {
  attributes: number
  timestampMs: number
  offsetDelta: number
  key: string | null
  value: string | null
  /** The header count and the headers. A number is written as a varint, and a string with its length. */
  headers: (number | string)[]
  /** Added to the length that the record states. */
  lengthError: number
}

/** A valid batch of at least two records, until an oddity changes it. */
interface Draft {
  readonly records: readonly DraftRecord[]
  readonly last: DraftRecord
  readonly header: { -readonly [Field in keyof BatchHeader]?: number }
  compress: (plain: Buffer) => Uint8Array
}

type Change = (draft: Draft) => unknown

const weekMs = 7 * 86_400_000
const hex = (digits: string) => Buffer.from(digits, 'hex')
const setHeader = (fields: Draft['header']) => (draft: Draft) => Object.assign(draft.header, fields)
const setLast = (fields: Partial<DraftRecord>) => (draft: Draft) => Object.assign(draft.last, fields)
const changeRecords = (change: (record: DraftRecord) => unknown) => (draft: Draft) => draft.records.forEach(change)
const miscount = (by: number) => (draft: Draft) =>
  Object.assign(draft.header, { recordCount: draft.records.length + by, lastOffsetDelta: draft.last.offsetDelta + by })
const reframe = (change: (plain: Buffer, compress: Draft['compress']) => Uint8Array[]) => (draft: Draft) => {
  const { compress } = draft
  draft.compress = plain => Buffer.concat(change(plain, compress))
}
const replaceStart = (digits: string) => reframe((plain, compress) => [hex(digits), compress(plain).subarray(digits.length / 2)])
const appendToStream = (bytes: Buffer) => reframe((plain, compress) => [compress(plain), bytes])
const compressWithChecksums = (plain: Buffer) => compressFrameSync(plain, { blockChecksums: true, contentChecksum: true })

const oddities: Readonly<Record<string, Change>> = {
  'nothing odd': () => undefined,
  'no maximum timestamp': setHeader({ maxTimestampMs: -1 }),
  'maximum timestamp 0': setHeader({ maxTimestampMs: 0 }),
  'maximum timestamp in nanoseconds': ({ header, last }) => (header.maxTimestampMs = last.timestampMs * 1e6),
  'base timestamp 0': setHeader({ baseTimestampMs: 0 }),
  'no timestamps': changeRecords(record => (record.timestampMs = -1)),
  'timestamps before 1970': changeRecords(record => (record.timestampMs *= -1)),
  'timestamps in nanoseconds': changeRecords(record => (record.timestampMs = 1.8e18)),
  'future record, plausible header': ({ header, last }) => (header.maxTimestampMs = (last.timestampMs += weekMs) - weekMs),
  'future record without a key': ({ last }) => Object.assign(last, { key: null, timestampMs: last.timestampMs + weekMs }),
  'no key': setLast({ key: null }),
  'log append time': setHeader({ attributes: 0x08 }),
  'delete horizon': setHeader({ attributes: 0x40 }),
  'unused batch attribute': setHeader({ attributes: 0x100 }),
  'unused record attribute': setLast({ attributes: 1 }),
  'leader epoch': setHeader({ leaderEpoch: 7 }),
  'base offset 5': setHeader({ baseOffset: 5 }),
  'count too high': miscount(1),
  'count too low': miscount(-1),
  'last offset delta 0': setHeader({ lastOffsetDelta: 0 }),
  'offset deltas all 0': changeRecords(record => (record.offsetDelta = 0)),
  'offset deltas from 1': changeRecords(record => record.offsetDelta++),
  'record length too high': setLast({ lengthError: 1 }),
  'record length too low': setLast({ lengthError: -1 }),
  'no header count': setLast({ headers: [] }),
  'header count -1': setLast({ headers: [-1] }),
  'header count too high': setLast({ headers: [2, 'name', 'value'] }),
  'header count too low': setLast({ headers: [1, 'name', 'value', 'other', 'value'] }),
  'header without a key': setLast({ headers: [1, -1, 'value'] }),
  'header value too long': setLast({ headers: [1, 'name', 9, 'value'] }),
  'header value length -2': setLast({ headers: [1, 'name', -2] }),
  'bytes after the records': reframe((plain, compress) => [compress(Buffer.concat([plain, hex('0000')]))]),
  'not compressed': reframe(plain => [plain]),
  'truncated stream': reframe((plain, compress) => [compress(plain).subarray(0, -3)]),
  'zeros after the stream': appendToStream(Buffer.alloc(16)),
  'text after the stream': appendToStream(Buffer.from('left in the buffer')),
  'one byte after the stream': appendToStream(Buffer.alloc(1)),
  'two streams': reframe((plain, compress) => [compress(plain.subarray(0, 9)), compress(plain.subarray(9))]),
  zlib: reframe(plain => [deflateSync(plain)]),
  'wrong gzip checksum': reframe((plain, compress) => [compress(plain).subarray(0, -8), Buffer.alloc(8)]),
  'raw snappy': reframe(plain => [compressSync(plain)]),
  'little-endian xerial versions': replaceStart('82534e41505059000100000001000000'),
  'linked lz4 blocks': replaceStart('04224d184040c0'),
  'lz4 descriptor checksum of Kafka 0.9': replaceStart('04224d1860401a'),
  'lz4 checksums': reframe(plain => [compressWithChecksums(plain)]),
  'wrong lz4 content checksum': reframe(plain => [compressWithChecksums(plain).subarray(0, -4), Buffer.alloc(4)]),
  'skippable zstd frame': reframe((plain, compress) => [hex('502a4d1802000000abcd'), compress(plain)]),
}

/** The columns of the table. */
export const topicConfigs: Readonly<Record<string, string>>[] = [
  {},
  { 'cleanup.policy': 'compact' },
  { 'message.timestamp.type': 'LogAppendTime' },
  { 'compression.type': 'gzip' },
  { 'compression.type': 'uncompressed' },
]

const errorsByLetter: Readonly<Record<string, KafkaErrorName>> = {
  '.': 'NONE',
  R: 'INVALID_RECORD',
  T: 'INVALID_TIMESTAMP',
  U: 'UNKNOWN_SERVER_ERROR',
}

/** The cells of one column in the table of Kafka's responses, whose head explains the letters. */
export function listOddCases(column: number) {
  const lines = readFileSync(new URL('../../fixtures/odd-batches.txt', import.meta.url), 'utf8').split('\n')
  return lines
    .filter(line => line !== '' && !line.startsWith('#'))
    .flatMap(line => {
      const [oddity = '', ...cells] = line.split(/ *\| /)
      return compressionNames.flatMap((codec, index) => {
        const letter = cells[column]![index]!
        const ourError = errorsByLetter[letter.toUpperCase()]
        const kafkaError = letter === letter.toUpperCase() ? ourError : 'NONE'
        return letter === '-' ? [] : [{ oddity, codec, ourError, kafkaError }]
      })
    })
}

function encodeFields(fields: readonly (number | string | null)[]): Buffer {
  return Buffer.concat(
    fields.flatMap(field => {
      const varint = Buffer.alloc(10)
      const isText = typeof field === 'string'
      return [varint.subarray(0, writeVarint(varint, 0, isText ? field.length : (field ?? -1))), Buffer.from(isText ? field : '')]
    }),
  )
}

function encodeRecord(record: DraftRecord, baseTimestampMs: number): Buffer {
  const body = encodeFields([
    record.timestampMs - baseTimestampMs,
    record.offsetDelta,
    record.key,
    record.value,
    ...record.headers,
  ])
  return Buffer.concat([encodeFields([1 + body.length + record.lengthError]), Buffer.of(record.attributes), body])
}

/** Timestamps are unordered, may repeat, and lie in the minute before `nowMs`. */
export function createOddBatch(oddity: string, codec: CompressionName, random: SeededRandom, nowMs: number): Uint8Array {
  const createRecord = (offsetDelta: number): DraftRecord => ({
    attributes: 0,
    timestampMs: nowMs - random.integer(20) * 3000,
    offsetDelta,
    key: 'k'.repeat(random.integer(4)),
    value: random.chance(0.2) ? null : 'value '.repeat(random.integer(40)),
    headers: random.chance(0.5) ? [0] : [2, 'trace', 'x'.repeat(random.integer(80)), '', -1],
    lengthError: 0,
  })
  const last = createRecord(1 + random.integer(5))
  const records = [...Array.from({ length: last.offsetDelta }, (_, index) => createRecord(index)), last]
  const draft: Draft = { records, last, header: {}, compress: plain => nodeCompression.compress(codec, plain) }
  oddities[oddity]!(draft)
  const baseTimestampMs = draft.header.baseTimestampMs ?? records[0]!.timestampMs
  const block = draft.compress(Buffer.concat(records.map(record => encodeRecord(record, baseTimestampMs))))
  const bytes = new Uint8Array(Buffer.concat([Buffer.alloc(batchHeaderBytes), block]))
  writeBatchHeader(bytes, 0, {
    baseOffset: 0,
    sizeBytes: bytes.length,
    leaderEpoch: -1,
    lastOffsetDelta: records.length - 1,
    baseTimestampMs,
    maxTimestampMs: Math.max(...records.map(record => record.timestampMs)),
    producerId: -1,
    producerEpoch: -1,
    baseSequence: -1,
    recordCount: records.length,
    ...draft.header,
    attributes: (draft.header.attributes ?? 0) | compressionNames.indexOf(codec),
  })
  stampCrc(bytes, 0, crc32c)
  return bytes
}
