import { expect, it, vi } from 'vitest'
import { type ChosenDecoder, newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import { CountingFilter } from '../../../../src-main/records/search/filters/counting-filter.ts'
import { searchBatch } from './search-batch.ts'

/** The text starts a line of the dump, and lies beyond the row's preview. */
const createBinary = (text: string): Buffer =>
  Buffer.concat([Buffer.alloc(1_024, '00ff0791', 'hex'), Buffer.from(text, 'latin1')])

async function search(text: string, value: Buffer, decoder: ChosenDecoder = 'auto') {
  const decoding = newDecoding({ topic: 't', key: 'auto', value: decoder })
  const records = [{ key: null, value, headers: [] }]
  await decoding.prepare(records)
  const decodeText = vi.spyOn(decoding, 'text')
  const { offsets } = await searchBatch(records, new CountingFilter({ kind: 'query', text }, decoding, []), { sampledRecords: 0 })
  return { isFound: offsets.length === 1, dumpCount: decodeText.mock.calls.length }
}

it('builds no hex dump to search it for a word', async () => {
  expect(await search('ORD-100500', createBinary('ORD-100501'))).toEqual({ isFound: false, dumpCount: 0 })
})

it.each([
  ['in the bytes', 'ord-100500', 'ORD-100500'],
  ['with dots for unprintable bytes', 'ORD..1', 'ORD\x00\x011'],
  ['among the offsets', '00000400', 'ORD'],
  ['with a Unicode escape', 'ORD-1', 'OR\\u0044-1'],
  ['with an escaped slash', 'ORD/1', 'ORD\\/1'],
])('finds a word that a hex dump shows %s', async (_, text, content) => {
  expect((await search(text, createBinary(content))).isFound).toBe(true)
})

it('finds a word in the hex dump that a chain of decoders produces', async () => {
  const value = Buffer.from(createBinary('ORD-100500').toString('base64'))
  expect((await search('ORD-100500', value, 'base64>hex')).isFound).toBe(true)
})
