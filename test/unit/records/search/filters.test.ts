import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { parsePath } from '../../../../src-main/contract/fields/field-path.ts'
import { newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import type { LogRecord } from '../../../../src-main/formats/log-record.ts'
import { bucketCounts, risingSums } from '../../../../src-main/records/search/histogram.ts'
import { formToQuery } from '../../../../src-renderer/app/migration/old-searches.ts'
import { compareDecimals } from '../../../../src-main/records/search/filters/exact-compare.ts'
import { buildPathTree, findExactValues } from '../../../../src-main/formats/json/json-path.ts'
import { needleSearch } from '../../../../src-main/records/search/screens/needle-search.ts'
import { recordFilter } from '../../../../src-main/records/search/filters/record-filter.ts'
import type { Filter } from '../../../../src-main/records/search/filters/record-filter.ts'
import { groupRangesForFetch } from '../../../../src-main/records/search/record-selection.ts'

const utf8 = (text: string) => new TextEncoder().encode(text)
const decoding = newDecoding({ topic: 't', key: 'auto', value: 'auto' })

const order: LogRecord = {
  offset: 7,
  timestampMs: 1_000,
  timestampType: 'create',
  key: utf8('C-1004'),
  value: utf8('{"id":"A-1","total":129.90,"lines":[{"sku":"KB"},{"sku":"Łamp"}],"big":9007199254740993}'),
  headers: [{ name: 'carrier', value: utf8('dhl') }],
  transaction: null,
  control: null,
}
const matches = (filter: Filter, record = order) => recordFilter(filter, decoding).matches(3, record)
const text = (value: string, more: object = {}): Filter => ({
  kind: 'text',
  text: value,
  in: 'any',
  caseSensitive: false,
  ...more,
})

describe('text filters', () => {
  it.each([
    ['a-1', {}, true],
    ['a-1', { caseSensitive: true }, false],
    ['łAMP', {}, true],
    ['c-1004', { in: 'key' }, true],
    ['c-1004', { in: 'value' }, false],
    ['dhl', {}, true],
    ['dhl', { in: 'value' }, false],
    ['CARRIER', { in: 'headers' }, true],
    ['9007199254740993', {}, true],
  ])('%s %j: %s', (value, more, expected) => {
    expect(matches(text(value, more))).toBe(expected)
  })

  it('do not skip a batch with a match: the needle is in the bytes of every match', () => {
    for (const [value, caseSensitive] of [
      ['A-1', true],
      ['a-1', false],
      ['(.*', false],
    ] as const) {
      const filter = recordFilter(text(value, { caseSensitive }), decoding)
      if (filter.screen?.kind !== 'needle') throw new Error('a needle was expected')
      const bytes = utf8(`xx ${value.toUpperCase()} yy`)
      expect(needleSearch(filter.screen)(bytes)(0)).toBe(3)
      expect(needleSearch(filter.screen)(utf8('nothing of it'))(0)).toBe(Infinity)
    }
    // Bytes from 0x80 on are not Latin letters.
    expect(needleSearch({ bytes: Uint8Array.of(0xc3, 0xa9), caseSensitive: false })(Uint8Array.of(0xe3, 0xa9))(0)).toBe(Infinity)
    // The bytes of a non-ASCII letter depend on its case, so these batches are opened.
    expect(recordFilter(text('ł'), decoding).screen).toBeUndefined()
  })

  it('accept regular expressions, and reject invalid ones', () => {
    expect(matches({ kind: 'regex', pattern: '"total":\\d+\\.9', in: 'value', caseSensitive: true })).toBe(true)
    expect(() => matches({ kind: 'regex', pattern: '(', in: 'value', caseSensitive: true })).toThrow(/^pattern: /)
  })

  it.each([
    ['C-1004', true],
    ['C-100', false],
    ['', false],
  ])('the exact key %j: %s', (key, expected) => {
    const filter: Filter = { kind: 'exactKey', key: Buffer.from(key).toString('base64') }
    expect(matches(filter)).toBe(expected)
    expect(matches(filter, { ...order, key: utf8(key) })).toBe(true)
    expect(matches(filter, { ...order, key: null })).toBe(false)
  })
})

describe('comparisons of a path, as earlier releases stored them', () => {
  const toQuery = (path: string, operator: string, operand: string) =>
    ({ kind: 'query', text: '', ...formToQuery({ kind: 'path', path, operator, operand }) }) as const

  it.each([
    ['total', '>', '100', true],
    ['total', '>', '1000', false],
    ['total', '=', '129.9', true],
    ['lines[*].sku', '=', 'KB', true],
    ['lines[1].sku', '=', 'KB', false],
    ['$.id', 'contains', '-1', true],
    ['lines[5]', 'exists', '', false],
    ['missing', '!=', 'x', false],
    ['big', '=', '9007199254740993', true],
    ['big', '=', '9007199254740992', false],
    ['big', '>', '9007199254740992', true],
    ['big', 'contains', '0993', true],
    ['total', '=', '129.9000000000000000001', false],
    ['total', '=', '1.299e2', true],
  ] as const)('%s %s %s: %s', (path, operator, operand, expected) => {
    expect(matches(toQuery(path, operator, operand))).toBe(expected)
  })

  it.each([
    ['2024-08-13T11:42:07Z', '>', '13.08.2024 13:00', true],
    ['2024-08-13T11:42:07Z', '>', '13.08.2024 14:00', false],
    ['2024-08-13', '=', '2024-08-13', true],
    [1_723_549_327_000, '<', '2024-08-14', true],
    [1_723_549_327, '<', '2024-08-13', false],
    ['soon', '=', '2024-08-13', false],
    ['03/04/2024', '=', '03/04/2024', true],
  ] as const)('the time %s %s %s of Berlin: %s', (value, operator, operand, expected) => {
    const filter = { ...toQuery('at', operator, operand), timeZone: 'Europe/Berlin' }
    expect(matches(filter, { ...order, value: utf8(JSON.stringify({ at: value })) })).toBe(expected)
  })

  it('reject ambiguous dates', () => {
    const unclear = () => matches(toQuery('at', '>', '03/04/2024'))
    expect(unclear).toThrow('03/04/2024 could mean 3 April 2024 or 4 March 2024')
  })

  it('are parsed into steps, and rejected with the invalid character', () => {
    expect(parsePath("a['odd name'][0].b-c")).toEqual(['a', 'odd name', 0, 'b-c'])
    expect(() => parsePath('a..b')).toThrow('invalid path: see character 2')
    expect(() => parsePath('')).toThrow('names no field')
    const paths = buildPathTree([parsePath('a.__proto__'), ['constructor']])
    expect(findExactValues('{"a":1}', paths, 2)).toEqual([[], []])
  })

  it('throw for values that are not JSON, which count as undecodable', () => {
    expect(() => matches({ kind: 'field', field: 'value.a', equals: null }, { ...order, value: utf8('text') })).toThrow(
      'not JSON',
    )
  })
})

describe('JavaScript filters', () => {
  it('see the same in a single field as in the whole value', () => {
    const values = [1.5, -0, 1e21, 123, 'x', '', 'a"b\\c\n', 'Łé', true, null, [1, { b: 'x' }], { b: {} }]
    for (const field of values) {
      const record = { ...order, value: utf8(JSON.stringify({ other: 'y', field, last: 1 })) }
      const shown = (expression: string, wanted: unknown) =>
        matches(
          { kind: 'javascript', expression: `JSON.stringify(${expression}) === ${JSON.stringify(JSON.stringify(wanted))}` },
          record,
        )
      expect(shown('value.field', field)).toBe(true)
      expect(shown('(whole => whole.field)(value)', field)).toBe(true)
      expect(shown('[value.last, value.absent]', [1, undefined])).toBe(true)
    }
  })

  const js = (expression: string, record = order) => matches({ kind: 'javascript', expression }, record)

  it('see key, value, headers, offset, partition and timestamp', () => {
    expect(js('value.total > 100 && key === "C-1004" && headers.carrier === "dhl"')).toBe(true)
    expect(js('offset === 7 && partition === 3 && timestamp === 1000')).toBe(true)
    expect(js('value === null', { ...order, value: null })).toBe(true)
    expect(js('value.startsWith("plain")', { ...order, value: utf8('plain') })).toBe(true)
    expect(js('"anything that is true"')).toBe(true)
  })

  it('see integers beyond 2^53 with all their digits', () => {
    expect(js('value.big === 9007199254740993n && value.big > 9007199254740992n && value.total === 129.9')).toBe(true)
    const value = '{"text":"1234567890123456789","list":[12345678901234567890,1.5],"f":1234567890123456789.5}'
    const nested = { ...order, value: utf8(value) }
    expect(js('value.list[0] === 12345678901234567890n && value.list[1] === 1.5', nested)).toBe(true)
    expect(js('value.text === "1234567890123456789" && typeof value.f === "number"', nested)).toBe(true)
  })

  /** `big` is 2^53 + 1, which a JavaScript number cannot represent, `text` the same as text, and `near` the closest number. */
  const ids = {
    ...order,
    value: utf8('{"big":9007199254740993,"text":"9007199254740993","near":9007199254740992,"n":5,"s":"5"}'),
  }

  it.each([
    'value.big === 9007199254740993',
    'value.big == 9007199254740993',
    'value.big !== 9007199254740992',
    'value.big > 9007199254740992 && value.big < 9007199254740994 && value.big >= 9007199254740993',
    'value.big === "9007199254740993" && "9007199254740993" === value.big',
    'value.text === 9007199254740993 && value.text !== 9007199254740992 && value.text > 9007199254740992',
    'value.text === 9007199254740993n && value.big === value.text && value.big !== value.near',
    'value.near === 9007199254740992 && value.big !== value.near',
    'value.n === 5n && 5 === BigInt(value.n) && value.n !== 6n',
    '[1, 9007199254740993].includes(value.big) && [value].some(({ big }) => big === 9_007_199_254_740_993)',
    'value.big !== null && value.big !== undefined && value.big !== "" && value.big !== true && value.big !== "x"',
  ])('compare integers exactly, for any mix of numbers, text and BigInts: %s', expression => {
    expect(js(expression, ids)).toBe(true)
  })

  it.each([
    'value.big === 9007199254740992',
    'value.text === 9007199254740992',
    'value.big === value.near',
    'value.s === value.n || value.s === 5',
    'value.n === true || value.big === [9007199254740993]',
  ])('do not treat different values as equal: %s', expression => {
    expect(js(expression, ids)).toBe(false)
  })

  it.each([
    'value.big + 1 === 9007199254740994 && value.big - value.near === 1 && value.big * 2 === 18014398509481986',
    'value.big % 2 === 1 && value.big % 10 === 3 && -value.big < 0 && +value.big > 1e15',
    'value.near / 2 === 4503599627370496 && Math.floor(value.big / 1000) === 9007199254740',
    'Math.max(value.big, value.near, 1) === 9007199254740993 && Math.abs(-value.big) === value.big && Math.sqrt(value.near) > 94906265',
    '(value.big & 1) === 1 && (value.big >> 1) === 4503599627370496',
    '"#" + value.big === "#9007199254740993" && `${value.big}`.length === 16 && JSON.stringify(value).includes("9007199254740993")',
    '(() => { let sum = 0; for (const it of [value.big, 1]) sum += it; return sum })() === 9007199254740994',
    '0.1 + 0.2 > 0.3 && 7 / 2 === 3.5 && 2 ** 3 === 8 && "a" + 1 === "a1" && (3, 4) === 4 && !(1 !== 1)',
    'new Date(value.big / 1000000).getUTCFullYear() === 1970 // with a remark',
  ])('calculate with them as with other numbers: %s', expression => {
    expect(js(expression, ids)).toBe(true)
  })

  it.each(['value.total >', 'true) || (', '} {', 'true; process.exit()'])('reject %s without running it', expression => {
    expect(() => js(expression)).toThrow(/^expression: /)
  })

  it.each([
    'process.exit()',
    'require("node:fs")',
    'globalThis.process !== undefined',
    'typeof fetch !== "undefined" || typeof WebSocket !== "undefined" || typeof setTimeout !== "undefined"',
    'this !== undefined && this.process !== undefined',
    'key.constructor.constructor("return process")() !== undefined',
    '(() => {}).constructor("return process")()',
    'headers.constructor.constructor("return this")().process !== undefined',
    'eval("1") === 1',
  ])('cannot access this process: %s', expression => {
    let reached: boolean
    try {
      reached = js(expression)
    } catch {
      reached = false
    }
    expect(reached).toBe(false)
  })
})

describe('the exact comparison of numbers', () => {
  it('orders them by value', () => {
    const decimal = fc.tuple(fc.bigInt({ min: -(10n ** 30n), max: 10n ** 30n }), fc.integer({ min: -20, max: 20 }))
    fc.assert(
      fc.property(decimal, decimal, ([a, e], [b, f]) => {
        const left = a * 10n ** BigInt(e + 20)
        const right = b * 10n ** BigInt(f + 20)
        expect(compareDecimals(`${a}e${e}`, `${b}E${f}`)).toBe(left < right ? -1 : left > right ? 1 : 0)
      }),
    )
    expect(compareDecimals('1.50', '1.5')).toBe(0)
    expect(compareDecimals('-0.5', '0.25')).toBe(-1)
    expect(compareDecimals('x', '1')).toBeUndefined()
    expect(compareDecimals('1e999999999', '1')).toBeUndefined()
  })
})

describe('ranges', () => {
  it('are read one after the other if a partition has several', () => {
    const ranges = [
      { partition: 0, fromOffset: 90, toOffset: 100 },
      { partition: 1, fromOffset: 7, toOffset: 7 },
      { partition: 0, fromOffset: 0, toOffset: 50 },
      { partition: 1, fromOffset: 0, toOffset: 5 },
    ]
    expect(groupRangesForFetch(ranges)).toEqual([[ranges[0], ranges[3]], [ranges[2]]])
  })

  it('count no offset twice in a histogram, even if timestamps decrease', () => {
    expect(bucketCounts([0, 10, 8, 15])).toEqual([10, 0, 5])
    // One partition has no readable record at the second edge, so the broker returns its end offset.
    expect(
      risingSums([
        [0, 0],
        [5, 90],
        [10, 12],
        [15, 90],
      ]),
    ).toEqual([0, 17, 22, 105])
  })
})
