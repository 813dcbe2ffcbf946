import { describe, expect, it } from 'vitest'
import { type FetchedOrDamagedBatch, splitIntoBatches } from '../../../../broker-core/client/reading/fetched-batch.ts'
import { nodeEnv } from '../../../../broker-core/kafka/env/node/node-env.ts'
import { encodeBatch } from '../../../../broker-core/kafka/records/batch-writer.ts'
import { encodeTransactionMarker } from '../../../../broker-core/kafka/records/control-records.ts'
import { stampCrc, stampOffsetAndEpoch } from '../../../../broker-core/kafka/records/batch-header.ts'
import { recordsAtOnceMax, recordsOfBatch } from '../../../../src-main/records/reading/batch-records.ts'

const codecs = nodeEnv()
const { compression, crc32c } = codecs

/** Several batches, each with its base offset. */
function log(...batches: readonly (readonly [baseOffset: number, batch: Uint8Array])[]): Uint8Array {
  for (const [baseOffset, batch] of batches) stampOffsetAndEpoch(batch, 0, baseOffset, 0)
  return Uint8Array.from(batches.flatMap(([, batch]) => [...batch]))
}
const data = (producerId: number, count: number, codec: 'none' | 'zstd' = 'none') =>
  encodeBatch(
    {
      records: Array.from({ length: count }, (_, index) => ({
        timestampMs: 1_000 + index,
        key: null,
        value: Uint8Array.of(index),
      })),
      producerId,
      producerEpoch: 0,
      baseSequence: 0,
      transactional: producerId >= 0,
      compression: codec,
    },
    codecs,
  )
const marker = (producerId: number, committed: boolean) =>
  encodeTransactionMarker({ producerId, producerEpoch: 0, coordinatorEpoch: 0, committed, timestampMs: 2_000 }, codecs)

interface Reading {
  readonly from?: number
  readonly aborted?: readonly { readonly producerId: number; readonly firstOffset: number }[]
}

/** The records of a leader's response. */
function read(records: Uint8Array, { from = 0, aborted = [] }: Reading = {}) {
  const ends = { highWatermark: 100, lastStableOffset: 100, logStartOffset: 0, preferredReplica: -1 }
  const fetched = { topic: 't', partition: 0, error: 'NONE', isolation: 'read_committed', aborted, records, ...ends } as const
  return recordsOf(splitIntoBatches(fetched, from, codecs).batches, from)
}
const recordsOf = (batches: readonly FetchedOrDamagedBatch[], from = 0) =>
  batches.flatMap(batch => [...recordsOfBatch(batch, { compression, from })].flat())

describe('records of a response', () => {
  it('start at the requested offset, even within a compressed batch', () => {
    const records = read(log([10, data(-1, 5, 'zstd')], [15, data(-1, 2)]), { from: 12 })
    expect(records.map(record => record.offset)).toEqual([12, 13, 14, 15, 16])
  })

  it('exclude a trailing partial batch, which the next response starts with', () => {
    const bytes = log([0, data(-1, 3)], [3, data(-1, 3)])
    expect(read(bytes.subarray(0, bytes.length - 1)).map(it => it.offset)).toEqual([0, 1, 2])
  })

  it('of a malformed batch with a valid checksum become one record that describes the damage', () => {
    const lying = data(-1, 2)
    lying[60] = 1
    stampCrc(lying, 0, crc32c)
    const packed = data(-1, 2, 'zstd')
    packed.fill(0, 61)
    stampCrc(packed, 0, crc32c)
    const unknown = data(-1, 2)
    unknown[22] = 6
    stampCrc(unknown, 0, crc32c)
    const records = read(log([0, data(-1, 1)], [1, lying], [3, packed], [5, unknown], [7, data(-1, 1)]))
    expect(records.map(it => [it.offset, it.damage?.lastOffset, it.damage?.reason])).toEqual([
      [0, undefined, undefined],
      [1, 2, expect.stringContaining('malformed records: bytes after the last record')],
      [3, 4, expect.stringContaining('cannot be decompressed')],
      [5, 6, expect.stringContaining('unknown compression codec')],
      [7, undefined, undefined],
    ])
  })

  it('come in groups if a batch has very many', () => {
    const count = recordsAtOnceMax + 10
    const records = Array.from({ length: count }, () => ({ timestampMs: 0, key: null, value: null }))
    const batch = encodeBatch({ records, compression: 'zstd' }, codecs)
    const fetched = { highWatermark: count, lastStableOffset: count, logStartOffset: 0, isolation: 'read_committed' } as const
    const answer = {
      ...fetched,
      topic: 't',
      partition: 0,
      error: 'NONE',
      preferredReplica: -1,
      aborted: [],
      records: batch,
    } as const
    const [only] = splitIntoBatches(answer, 0, codecs).batches
    const parts = [...recordsOfBatch(only as FetchedOrDamagedBatch, { compression, from: 5 })]
    expect(parts.map(part => [part[0]?.offset, part.length])).toEqual([
      [5, recordsAtOnceMax],
      [recordsAtOnceMax + 5, 5],
    ])
  })

  it("TXN: are marked as aborted up to the producer's marker, but not after it", () => {
    const bytes = log(
      [0, data(7, 2)],
      [2, data(8, 1)],
      [3, marker(7, false)],
      [4, data(7, 1)],
      [5, marker(7, true)],
      [6, marker(8, true)],
    )
    const records = read(bytes, { aborted: [{ producerId: 7, firstOffset: 0 }] })
    expect(records.map(record => [record.offset, record.transaction, record.control])).toEqual([
      [0, 'aborted', null],
      [1, 'aborted', null],
      [2, null, null],
      [3, null, 'abort'],
      [4, null, null],
      [5, null, 'commit'],
      [6, null, 'commit'],
    ])
  })
})
