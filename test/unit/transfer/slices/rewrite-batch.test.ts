import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { compressionNames } from '../../../../broker-core/kafka/env/codec.ts'
import {
  batchCompression,
  batchCrcIsValid,
  readBatchHeader,
  stampCrc,
} from '../../../../broker-core/kafka/records/batch-header.ts'
import { encodeBatch } from '../../../../broker-core/kafka/records/batch-writer.ts'
import { recordsOf } from '../../../../broker-core/kafka/records/record-reader.ts'
import { cutBatch, rewriteBatch } from '../../../../src-main/transfer/slices/rewrite-batch.ts'
import { codecs } from '../../../helpers/data/slices.ts'

const baseOffset = 48_000
const bytes = fc.option(fc.uint8Array({ maxLength: 200 }))
const records = fc.array(
  fc.record({
    gap: fc.nat(40),
    timestampMs: fc.integer({ min: 0, max: 2 ** 41 }),
    key: bytes,
    value: bytes,
    headers: fc.array(fc.record({ key: fc.string(), value: bytes }), { maxLength: 2 }),
  }),
  { minLength: 1, maxLength: 6 },
)
const kinds = fc.constantFrom({}, { logAppendTimeMs: 5 }, { deleteHorizonMs: 77 }, { transactional: true })
const batches = fc.tuple(records, fc.constantFrom(...compressionNames), kinds).map(([given, compression, kind]) => {
  let offsetDelta = -1
  const spread = given.map(record => ({ ...record, offsetDelta: (offsetDelta += 1 + record.gap) }))
  return encodeBatch(
    { ...kind, records: spread, compression, baseOffset, producerId: 7, producerEpoch: 2, baseSequence: 10 },
    codecs,
  )
})

const hex = (part: Uint8Array | null) => part && Buffer.from(part).toString('hex')
const read = (batch: Uint8Array) =>
  [...recordsOf(batch, codecs.compression)].map(it => ({
    ...it,
    key: hex(it.key),
    value: hex(it.value),
    headers: it.headers.map(({ key, value }) => ({ key, value: hex(value) })),
  }))

describe('rewriteBatch', () => {
  it('changes or drops the requested records, and keeps everything else', () => {
    const fates = fc.array(fc.constantFrom('same', 'dropped', 'value', 'headers'), { minLength: 6, maxLength: 6 })
    const property = fc.property(batches, fates, (batch, fate) => {
      let index = 0
      const rewritten = rewriteBatch(
        batch,
        ({ headers }) => {
          const next = fate[index++] ?? 'same'
          if (next === 'value') return { key: null, value: Uint8Array.of(1) }
          return next === 'headers' ? { headerValues: headers.map(({ value }) => value && Uint8Array.of(2)) } : next
        },
        codecs,
      )
      const expected = read(batch).flatMap((record, at) => {
        const headers = record.headers.map(({ key, value }) => ({ key, value: value === null ? null : '02' }))
        const changes = { same: {}, dropped: undefined, value: { key: null, value: '01' }, headers: { headers } }[
          fate[at] ?? 'same'
        ]
        return changes === undefined ? [] : [{ ...record, ...changes }]
      })
      expect(read(rewritten)).toEqual(expected)
      expect(batchCrcIsValid(rewritten, 0, codecs.crc32c)).toBe(true)
      const { lastOffsetDelta, attributes } = readBatchHeader(batch)
      expect(readBatchHeader(rewritten)).toMatchObject({ baseOffset, lastOffsetDelta, producerId: 7, producerEpoch: 2 })
      if (expected.length === 0) return void expect(batchCompression(rewritten, 0)).toBe('none')
      expect(readBatchHeader(rewritten)).toMatchObject({
        attributes,
        maxTimestampMs: Math.max(...expected.map(it => it.timestampMs)),
      })
    })
    fc.assert(property, { numRuns: 60 })
  })

  it('keeps the name of a header that is not UTF-8', () => {
    const batch = Buffer.from(
      encodeBatch({ records: [{ timestampMs: 0, key: null, value: null, headers: [{ key: 'name', value: null }] }] }, codecs),
    )
    batch[batch.indexOf('name')] = 0xff
    stampCrc(batch, 0, codecs.crc32c)
    const rewritten = rewriteBatch(batch, () => ({ headerValues: [Buffer.from('v')] }), codecs)
    expect(Buffer.from(rewritten).toString('latin1')).toMatch(/\xffame.v$/)
  })
})

it('cutBatch keeps the offsets, timestamps and sequences of the records in a range, in a batch within that range', () => {
  const property = fc.property(batches, fc.nat(), fc.nat(), (batch, first, length) => {
    const offsets = readBatchHeader(batch).lastOffsetDelta + 1
    const from = baseOffset + (first % offsets)
    const to = from + 1 + (length % (baseOffset + offsets - from))
    const cut = cutBatch(batch, { from, to }, codecs)
    expect(read(cut)).toEqual(read(batch).filter(({ offset }) => offset >= from && offset < to))
    expect(readBatchHeader(cut)).toMatchObject({ baseOffset: from, lastOffsetDelta: to - from - 1 })
  })
  fc.assert(property, { numRuns: 60 })
})
