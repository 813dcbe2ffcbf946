import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import { needleSearch } from '../../../../src-main/records/search/screens/needle-search.ts'
import { CountingFilter } from '../../../../src-main/records/search/filters/counting-filter.ts'
import { requiredText } from '../../../../src-main/records/search/screens/required-text.ts'
import { searchBatch } from './search-batch.ts'

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text)
const textOf = (units: readonly string[], minLength: number, maxLength: number) =>
  fc.string({ unit: fc.constantFrom(...units), minLength, maxLength })

describe('the search for a needle', () => {
  it('finds the same match as a naive search, from any position', () => {
    const [around, needle] = [textOf(['a', 'A', 'b', 'B', '-', '@', '`', 'é'], 0, 30), textOf(['a', 'A', 'b', '-', '@'], 1, 12)]
    fc.assert(
      fc.property(
        fc.tuple(around, around),
        needle,
        fc.boolean(),
        fc.nat(30),
        fc.nat(2),
        ([before, after], wanted, caseSensitive, from, how) => {
          const block = Buffer.from(before + ['', wanted, wanted.toUpperCase()][how] + after)
          const folded = (text: string) => (caseSensitive ? text : text.toLowerCase())
          const expected = folded(block.toString('latin1')).indexOf(folded(wanted), from)
          expect(needleSearch({ bytes: utf8(wanted), caseSensitive })(block)(from)).toBe(expected === -1 ? Infinity : expected)
        },
      ),
      { seed: 29, numRuns: 1_000 },
    )
  })

  it('finds text at any position of a large block', () => {
    const search = needleSearch({ bytes: utf8('Needle-'), caseSensitive: false })
    for (let at = 16_384 - 9; at < 16_384 + 3; at += 1) {
      const block = new Uint8Array(40_000).fill(0x78)
      block.set(utf8('nEEDLE-'), at)
      expect([0, at, at + 1].map(search(block))).toEqual([at, at, Infinity])
    }
  })

  it('finds a long needle only where it fits', () => {
    const search = needleSearch({ bytes: utf8('n'.repeat(20_000)), caseSensitive: false })
    expect([20_000, 19_999].map(length => search(new Uint8Array(length).fill(0x4e))(0))).toEqual([0, Infinity])
  })
})

describe('the text that a pattern requires', () => {
  it.each([
    [String.raw`order-\d+ (failed|lost)`, 'order-'],
    ['colou?r', 'colo'],
    ['paid|sent', ''],
    [String.raw`\u{1F600}\p{Letter}[a-z\]]{2,30}\x41\u0042(?!never)`, ''],
  ])('%s: %j', (pattern, text) => {
    expect(requiredText(pattern)).toBe(text)
  })

  it('is in every match', () => {
    const atom = fc.constantFrom('a', 'a', 'b', 'b', '.', '[ab]', '[(]', '(a|b)', '(?:ab)', String.raw`\x61`, String.raw`\(`)
    const step = fc
      .tuple(atom, fc.constantFrom('', '', '', '?', '*', '+', '{0,2}', '+?', '|', '(?!b)'))
      .map(parts => parts.join(''))
    fc.assert(
      fc.property(
        fc.array(step, { maxLength: 4 }),
        fc.array(textOf(['a', 'b', '('], 0, 6), { minLength: 10 }),
        (steps, texts) => {
          const pattern = steps.join('')
          for (const text of texts) if (new RegExp(pattern, 'u').test(text)) expect(text).toContain(requiredText(pattern))
        },
      ),
      { seed: 29, numRuns: 300 },
    )
  })
})

const avro = { type: 'AVRO', schema: '{"type":"enum","name":"E","symbols":["ask","kiss"]}', references: [] } as const
const decodings = [undefined, { get: () => avro, load: () => Promise.resolve() }].map(schemas =>
  newDecoding({ topic: 't', key: 'auto', value: 'auto', schemas }),
)

describe('excluding records by their bytes', () => {
  const written = textOf(
    [
      's',
      'S',
      'k',
      'i',
      '/',
      ' ',
      'ü',
      'u\u0308',
      'K',
      'İ',
      'ſ',
      '\\n',
      '\\"',
      '\\\\',
      '\\/',
      '\\u0073',
      '\\u212a',
      '\\u00fc',
      '1',
    ],
    0,
    6,
  )
  const part = fc.oneof(
    { weight: 4, arbitrary: written.map(text => utf8(`{"the first one":"${text}"}`)) },
    written.map(utf8),
    fc.constantFrom(null, Uint8Array.of(0, 0, 0, 11), Uint8Array.of(0, 0, 0, 0, 1, 2)),
  )
  const record = fc.record({
    key: part,
    value: part,
    headers: fc.array(fc.record({ key: fc.constantFrom('h', 'sk', '__value_schema_id'), value: part }), { maxLength: 2 }),
  })

  it('finds and counts the same as decoding them all', async () => {
    const text = textOf(['s', 'k', 'i', '/', ' ', 'ü', '1', '"'], 1, 2)
    const filter = fc.record({
      kind: fc.constant('text' as const),
      text,
      in: fc.constantFrom('any', 'key', 'value', 'headers'),
      caseSensitive: fc.boolean(),
    })
    await fc.assert(
      fc.asyncProperty(
        fc.array(record, { minLength: 8, maxLength: 12 }),
        filter,
        fc.constantFrom(...decodings),
        async (records, given, decoding) => {
          const asPattern = { kind: 'regex', pattern: given.text, in: given.in, caseSensitive: given.caseSensitive } as const
          const create = () => new CountingFilter(records.length % 3 === 0 ? asPattern : given, decoding, [])
          expect(await searchBatch(records, create())).toEqual(
            await searchBatch(records, Object.assign(create(), { screen: undefined })),
          )
        },
      ),
      { seed: 29, numRuns: 250 },
    )
  })

  it.each([
    ['an escaped slash', 'shop/s', { value: utf8(String.raw`{"the first one":"shop\/s"}`) }],
    ['an escaped letter of ASCII', 'sh=s', { value: utf8(String.raw`{"the first one":"sh\u003ds"}`) }],
    [
      'a number that looks like text',
      '49',
      { value: utf8('b'), headers: [{ key: '__value_schema_id', value: Uint8Array.of(0, 0, 0, 0, 1) }] },
    ],
  ])('keeps %s', async (_name, text, written) => {
    const schemas = { get: () => ({ ...avro, schema: '"int"' }), load: () => Promise.resolve() }
    const decoding = newDecoding({ topic: 't', key: 'auto', value: 'auto', schemas })
    const filter = new CountingFilter({ kind: 'text', text, in: 'value', caseSensitive: true }, decoding, [])
    expect((await searchBatch([written], filter)).offsets).toEqual([0])
  })

  it.each(decodings)('passes only the record with the text to the filter, with or without a registry', async decoding => {
    const values = [String.raw`{"id":"A-1004","city":"M\u00fcnchen \"Ost\""}`, '{"note":"a rare Needle"}', 'other text']
    const records = values.map(value => ({ value: utf8(value), headers: [{ key: 'h', value: utf8('text') }] }))
    const filter = new CountingFilter({ kind: 'text', text: 'needle', in: 'any', caseSensitive: false }, decoding, [])
    expect(await searchBatch(records, Object.assign(filter, { matches: () => true }))).toEqual({
      offsets: [1],
      scanned: 3,
    })
  })
})
