import { describe, expect, it } from 'vitest'
import type { BatchMetadata, RecordDetail } from '../../../../src-main/contract/views/records.ts'
import { recordAsJson } from '../../../../src-renderer/common/records/record-envelope.ts'
import { batchFactList, compressionText, recordFacts } from '../../../../src-renderer/features/inspector/record-facts.ts'

const utf8 = (text: string) => new TextEncoder().encode(text)
const batch: BatchMetadata = {
  baseOffset: 88_400,
  lastOffset: 88_430,
  recordCount: 31,
  sizeBytes: 1_000,
  uncompressedBytes: 3_100,
  magic: 2,
  compression: 'lz4',
  crc: 0xbeef,
  crcValid: true,
  leaderEpoch: 7,
  producerId: 4_012,
  producerEpoch: 1,
  baseSequence: 190,
  sequence: 208,
  isTransactional: true,
  isControl: false,
  firstTimestampMs: 0,
  maxTimestampMs: 0,
}
const detail: RecordDetail = {
  topic: 'orders',
  partition: 3,
  offset: 88_418,
  timestampMs: 1_795_183_380_012,
  timestampType: 'create',
  key: null,
  value: null,
  headers: [],
  transaction: null,
  control: null,
  batch,
}

describe('a record as JSON', () => {
  it('keeps JSON character by character, quotes text, and encodes other bytes', () => {
    const text = recordAsJson(detail, {
      key: utf8('A "1"'),
      value: utf8('{"n":9007199254740993,"n":1.50}\n'),
      headers: [
        { name: 'bin', value: Uint8Array.from([0xff, 0xfe]) },
        { name: 'none', value: null },
      ],
    })
    expect(text).toContain('"value": {"n":9007199254740993,"n":1.50},')
    expect(JSON.parse(text)).toMatchObject({
      topic: 'orders',
      partition: 3,
      offset: 88_418,
      key: 'A "1"',
      headers: [
        ['bin', { $base64: '//4=' }],
        ['none', null],
      ],
    })
  })

  it('treats text that only starts like JSON as text', () => {
    const text = recordAsJson(detail, { key: null, value: utf8('{"cut":'), headers: [] })
    expect(JSON.parse(text)).toMatchObject({ value: '{"cut":', headers: [] })
  })
})

describe('the summary of a record', () => {
  const valueOf = (changed: Partial<RecordDetail>, name: string) =>
    recordFacts({ ...detail, ...changed }, 'Europe/Berlin', 'local', detail.timestampMs).find(fact => fact.name === name)?.value

  it.each([
    [detail.timestampMs - 185_400, '3 min 5 s'],
    [detail.timestampMs + 900, 'just now'],
    [detail.timestampMs + 7_200_000, '2 h in the future'],
    [-1, undefined],
    [0, undefined],
    [12_345, undefined],
    [1_700_000_000, undefined],
    [1_700_000_000_000_000, undefined],
  ])('shows the age for the timestamp %d as %s', (timestampMs, age) => expect(valueOf({ timestampMs }, 'Age')).toBe(age))

  it('shows position and time, and the checksum only if it is wrong', () => {
    expect(valueOf({}, 'Record')).toBe(`${detail.topic}-3 @ 88418`)
    expect(valueOf({}, 'Timestamp')).toBe('2026-11-20 15:03:00.012')
    expect(valueOf({}, 'Size')).toMatch(/ B, lz4 3\.1×$/)
    expect(valueOf({}, 'CRC')).toBeUndefined()
    expect(valueOf({ batch: { ...batch, crcValid: false } }, 'CRC')).toBe('invalid')
  })

  it('leaves the producer and the timestamp type to the Batch tab', () => {
    const facts = Object.fromEntries(batchFactList(detail, 'UTC').map(({ name, value }) => [name, value]))
    expect(facts).toMatchObject({ 'Producer ID': '4012', 'Record sequence': '208', 'Timestamp type': 'create time' })
  })

  it('includes the outcome of the transaction', () => {
    const plain = { ...batch, isTransactional: false }
    expect(valueOf({}, 'Transaction')).toBe('committed')
    expect(valueOf({ transaction: 'aborted' }, 'Transaction')).toBe('aborted')
    expect(valueOf({ transaction: 'open' }, 'Transaction')).toBe('open')
    expect(valueOf({ batch: plain }, 'Transaction')).toBeUndefined()
    expect(valueOf({ control: 'abort' }, 'Transaction')).toBe('abort marker')
  })

  it('omits an unknown compression ratio', () => {
    expect(compressionText({ ...batch, uncompressedBytes: null })).toBe('lz4')
    expect(compressionText({ ...batch, compression: 'none' })).toBe('none')
  })
})
