import { expect, it } from 'vitest'
import { type ChosenDecoder, newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import { toKeyRecord } from '../../../../src-main/records/keys/key-filter.ts'
import { type Filter, recordFilter } from '../../../../src-main/records/search/filters/record-filter.ts'

const query = (text: string): Filter => ({ kind: 'query', text })
const compile = (filter: Filter, key: ChosenDecoder = 'auto') =>
  recordFilter(filter, newDecoding({ topic: 't', key, value: 'auto' }))
const matches = (filter: Filter, digits: string, key?: ChosenDecoder) =>
  compile(filter, key).matches(0, toKeyRecord(Buffer.from(digits, 'hex')))

it.each([
  ['1123412186', '42f5e8da', true],
  ['122.95479', '42f5e8da', true],
  ['1094861636', '41424344', true],
  ['-2', 'fffe', true],
  ['65534', 'fffe', true],
  ['18446744073709551615', 'ffffffffffffffff', true],
  ['4609434218613702656', '3ff8000000000000', true],
  ['61626364-6566-6768-696a-6b6c6d6e6f70', '6162636465666768696a6b6c6d6e6f70', true],
  ['0x0000002a', '0000002a', true],
  ['00 00 00 2a', '0000002a', true],
  ['Köln', '4bf66c6e', true],
  ['42', '0000002a0000018bcfe56800', true],
  ['ann', '0000018bcfe5680001616e6e', true],
  ['42', '0000002affffffffffffffff', false],
  ['042', '0000002a', false],
  ['65578', '002a', false],
  ['1', '0031', false],
  ['12849', '3231', false],
  ['9007199254740993', '4340000000000000', false],
])('the key %s finds the bytes %s: %s', (text, digits, isFound) => {
  const filters = [{ kind: 'key', text } as const, query(`key:"${text}"`), query(`key:(other OR "${text}")`)]
  expect(filters.map(filter => matches(filter, digits))).toEqual([isFound, isFound, isFound])
  expect([`-key:"${text}"`, `key!="${text}"`].map(it => matches(query(it), digits))).toEqual([!isFound, !isFound])
})

it.each([
  ['key<3', '00000005', false],
  ['key<2.5', '00000005', false],
  ['key>100', 'ffffffff', false],
  ['key<1000', '42f5e8da', false],
  ['key<123.5', '42f5e8da', false],
  ['key:122.9*', '42f5e8da', false],
  ['key:1*', '41424344', false],
  ['122.95479', '42f5e8da', true],
  ['1094861636', '41424344', false],
])('%s finds the bytes %s: %s', (text, digits, isFound) => {
  expect(matches(query(text), digits)).toBe(isFound)
})

it('a chosen decoder leaves no other reading', () => {
  expect(['1123412186', '122.95479'].map(text => matches({ kind: 'key', text }, '42f5e8da', 'int32'))).toEqual([true, false])
})

it('the raw screen lets a number pass whose bytes are text', () => {
  const needle = expect.objectContaining({ bytes: Buffer.from('ABCD') })
  for (const filter of [
    { kind: 'key', text: '1094861636' },
    { kind: 'text', text: '1094861636', in: 'key', caseSensitive: false },
  ] as const)
    expect(compile(filter).screen).toMatchObject({ kind: 'any', screens: expect.arrayContaining([needle]) })
})
