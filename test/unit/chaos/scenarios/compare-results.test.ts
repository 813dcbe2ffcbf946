import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { comparePart } from '../../../../src-main/chaos/scenarios/baseline/compare-results.ts'
import { type ExpectedPart, expectPart } from '../../../../src-main/chaos/scenarios/baseline/expected-result.ts'
import {
  resultCommandPartName,
  parseLine,
  type ResultEntry,
  splitLines,
} from '../../../../src-main/chaos/scenarios/baseline/run-result.ts'

/** Lines are separated by spaces. */
const lines = (text: string): ResultEntry[] => splitLines(text.replaceAll(' ', '\n')).map(parseLine)

const record = (key: string, ...values: readonly (string | number)[]): ResultEntry => ({
  key,
  fields: new Map([['key', key], ...values.map((it, index) => [`value[${index}]`, String(it)] as const)]),
})

/** Such as "a=1 a=2 b=1,x". */
const records = (text: string): ResultEntry[] =>
  text.split(' ').map(word => record(word.split('=')[0] ?? '', ...(word.split('=')[1]?.split(',') ?? [])))

/** Returns the kinds of difference with their counts, or why there is no baseline. */
function compare(name: string, first: ResultEntry[], second: ResultEntry[], result: ResultEntry[]): string {
  const expected = expectPart(name, first, second, [])
  if (typeof expected === 'string') return expected
  const found = Object.entries(comparePart(expected, result)).filter(([, entries]) => entries.length > 0)
  return found.map(([kind, entries]) => `${entries.length} ${kind}`).join(', ') || 'equal'
}

it.each([
  ['another order', '1 2 3', '3 1 2', '2 3 1', 'equal'],
  ['a lost row', '1 2 3', '1 2 3', '1 3', '1 missing'],
  ['a duplicate that does not hide a loss', '1 2 3', '1 2 3', '1 1 3', '1 missing, 1 duplicated'],
  ['a row that the baseline lacks', '1 2', '1 2', '1 2 9', '1 unexpected'],
  ['a changed row', '1|paid 2|paid', '1|paid 2|paid', '1|paid 2|new', '1 missing'],
  ['timestamps', '1|10 2|11', '1|20 2|21', '1|30', '1 missing'],
  ['timestamps in JSON', '{"id":1,"at":5}', '{"id":1,"at":6}', '{"at":7,"id":1}', 'equal'],
  ['a run after midnight', '1|2026-01-01 2|2026-01-01', '1|2026-01-01 2|2026-01-01', '1|2026-01-02 2|2026-01-02', 'equal'],
  ['the footer of psql', 'id ---- 1 2', 'id ---- 1 2', 'id ------ 1 2', 'equal'],
  ['equal rows, of which there are more', 'a a b', 'a a b', 'a a a b', '1 unclear'],
  ['a count that is too low', '400', '400', '390', '1 missing'],
  ['a count that is too high', '400', '400', '410', '1 duplicated'],
  ['sums', 'a|5 b|7', 'a|5 b|7', 'a|4 b|9', '1 missing, 1 duplicated'],
  ['the rounding of a sum', 'a|0.30000000000000004', 'a|0.3', 'a|0.3', 'equal'],
  ['a total too high beside one too low', 'a|5|7', 'a|5|7', 'a|6|4', '1 missing'],
  ['a total too high beside a changed status', 'a|5|paid', 'a|5|paid', 'a|6|new', '1 missing'],
  ['whole totals', 'a|10.0 b|10 c|1e1', 'a|10 b|1.0E1 c|10.00', 'a|10.000000000000002 b|9.9999999999999 c|10', 'equal'],
  ['totals in JSON', '{"n":10.0,"s":"10.0"}', '{"n":1e1,"s":"10"}', '{"n":10,"s":"10.000000000000002"}', 'equal'],
  ['totals in text', 'total=10.0', 'total=10', 'total=10.000000000000002', 'equal'],
  ['large and negative totals', 'a|123456789.12 b|-0.0', 'a|1.2345678912E8 b|0', 'a|123456789.12000002 b|0.0', 'equal'],
  ['a balance of zero', 'a|0.0', 'a|0', 'a|5.551115123125783e-17', 'equal'],
  ['a tiny quantity', 'a|1.602176634e-19', 'a|1.602176634e-19', 'a|0', '1 missing'],
  ['a missing cent', 'a|12345678901.24', 'a|12345678901.24', 'a|12345678901.23', '1 missing'],
  ['a missing satoshi', 'a|12345.12345679', 'a|12345.12345679', 'a|12345.12345678', '1 missing'],
  ['long integers', 'a|9007199254740993', 'a|9007199254740993.0', 'a|9007199254740992', '1 missing'],
  ['ids like numbers', 'a|007 b|12e3 c|1e999', 'a|007 b|12e3 c|1e999', 'a|7 b|12000 c|2e999', '3 missing'],
  ['versions', 'a|1.10.0 b|v1.10', 'a|1.10.0 b|v1.10', 'a|1.1.0 b|v1.1', '2 missing'],
  ['a version in JSON', '{"id":1,"v":"1.10"}', '{"id":1,"v":"1.10"}', '{"id":1,"v":"1.1"}', '1 missing'],
  ['only random ids', 'q r', 's t', 'u v', expect.stringContaining('without column 1, its entries cannot be told apart')],
  ['random ids and a constant', 'q|ok r|ok', 's|ok t|ok', 'u|ok v|ok', expect.stringContaining('cannot be told apart')],
  ['row numbers', '1|a 2|b', '1|b 2|a', '1|a 2|b', expect.stringContaining('combine column 1 and column 2 differently')],
  ['rows that pile up', '1 2', '1 2 1 2', '1 2', expect.stringContaining('2 and 4 entries')],
])('lines with %s', (_, first, second, result, outcome) => {
  expect(compare(resultCommandPartName, lines(first), lines(second), lines(result))).toEqual(outcome)
})

it.each([
  ['other updates on the way', 'a=1 a=2 a=3', 'a=3', 'a=2 a=3', 'equal'],
  ['a total that starts again', 'a=1 a=2 a=3', 'a=1 a=2 a=3', 'a=1 a=2 a=1', '1 missing'],
  ['a total that counts twice', 'a=2 a=5', 'a=2 a=5', 'a=2 a=4 a=7', '1 duplicated'],
  ['two totals that are too high', 'a=1,2 a=2,5', 'a=1,2 a=2,5', 'a=1,2 a=3,7', '1 duplicated'],
  ['one total too high and another too low', 'a=1,2 a=2,5', 'a=1,2 a=2,5', 'a=1,2 a=3,4', '1 unclear'],
  ['a key that never arrives', 'a=1 a=2 b=1', 'a=2 b=1', 'a=2', '1 missing'],
  ['updates that the baseline has cached', 'a=3 b=2', 'a=3 b=2', 'a=1 b=2 a=3', 'equal'],
  ['a balance that can fall', 'a=5 a=2 a=4', 'a=4', 'a=5 a=1', '1 unclear'],
  ['a total with a timestamp', 'a=1,10 a=2,11', 'a=1,20 a=2,21', 'a=1,30', '1 missing'],
  ['events under one key, which are no totals', 'a=x a=y a=z', 'a=x a=y a=z', 'a=x a=z', '1 missing'],
  ['totals that were not reset', 'a=1 a=2', 'a=3 a=4', 'a=5 a=6', expect.stringContaining('cannot be told apart')],
])('records with %s', (_, first, second, result, outcome) => {
  expect(compare('out', records(first), records(second), records(result))).toEqual(outcome)
})

/** How often an application processes each input: never, once or twice. */
const deliveries = fc.array(fc.constantFrom(1, 1, 1, 0, 2), { minLength: 60, maxLength: 90 })
const listIds = (times: readonly number[]) => times.flatMap((count, id) => Array<number>(count).fill(id))
const listInputs = (times: readonly number[]) => times.map((_, id) => new Map([['value.id', String(id)]]))

it('finds exactly the lost and repeated records of a filter, whatever its keys and random fields', () => {
  fc.assert(
    fc.property(deliveries, fc.integer({ min: 1, max: 100 }), (times, keyCount) => {
      let serial = 0
      const filter = (ids: readonly number[]) =>
        ids.filter(id => id % 3 !== 0).map(id => record(`k${id % keyCount}`, id, `r${++serial}`))
      const all = times.map((_, id) => id)
      const expected = expectPart('out', filter(all), filter(all), listInputs(times)) as ExpectedPart
      const { missing, duplicated, ...others } = comparePart(expected, filter(listIds(times)).toReversed())
      const toIds = (entries: readonly ResultEntry[]) => new Set(entries.map(it => Number(it.fields.get('value[0]'))))
      const withCount = (count: number) => new Set(all.filter(id => id % 3 !== 0 && times[id] === count))
      expect([toIds(missing), toIds(duplicated), others]).toEqual([withCount(0), withCount(2), { unclear: [], unexpected: [] }])
    }),
  )
})

it('finds exactly the totals that are too low or too high, however often an aggregator emits them', () => {
  const amountOf = (id: number) => 1 + (id % 7)
  const sumUp = (ids: readonly number[], key: number) => ids.reduce((sum, id) => sum + (id % 4 === key ? amountOf(id) : 0), 0)
  const aggregate = (ids: readonly number[], every: number) =>
    ids.flatMap((id, index) => {
      const isLast = ids.findLastIndex(it => it % 4 === id % 4) === index
      return isLast || index % every === 0 ? [record(`k${id % 4}`, sumUp(ids.slice(0, index + 1), id % 4))] : []
    })
  const interval = fc.integer({ min: 1, max: 9 })
  fc.assert(
    fc.property(deliveries, interval, interval, interval, (times, first, second, third) => {
      const all = times.map((_, id) => id)
      const expected = expectPart('out', aggregate(all, first), aggregate(all, second), []) as ExpectedPart
      const { missing, duplicated } = comparePart(expected, aggregate(listIds(times), third))
      const withSign = (sign: number) =>
        [0, 1, 2, 3].filter(key => Math.sign(sumUp(listIds(times), key) - sumUp(all, key)) === sign)
      const toKeys = (entries: readonly ResultEntry[]) => entries.map(it => Number(it.key?.slice(1))).toSorted((a, b) => a - b)
      expect([toKeys(missing), toKeys(duplicated)]).toEqual([withSign(-1), withSign(1)])
    }),
  )
})
