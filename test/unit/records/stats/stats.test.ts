import * as fc from 'fast-check'
import { describe, expect, it, onTestFinished } from 'vitest'
import { errorCode } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import { fetch } from '../../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { listGroupFigures, listNotes } from '../../../../src-main/shared/wording/stats-text.ts'
import { fullCoverage } from '../../../../src-main/contract/coverage.ts'
import type { FieldStats, GroupStats } from '../../../../src-main/contract/views/stats.ts'
import { contract, type InputOf } from '../../../../src-main/contract/contract.ts'
import { newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import type { LogRecord } from '../../../../src-main/formats/log-record.ts'
import { parseField } from '../../../../src-main/contract/fields/record-field.ts'
import {
  createFieldReader,
  createJsonReader,
  toCanonicalValue,
  notJson,
} from '../../../../src-main/records/search/record-field.ts'
import { recordFilter } from '../../../../src-main/records/search/filters/record-filter.ts'
import { computeStats } from '../../../../src-main/records/stats/compute-stats.ts'
import { FieldSummary } from '../../../../src-main/records/stats/field-summary.ts'
import { RecordFields } from '../../../../src-main/records/search/record-fields.ts'
import { createGroupReader } from '../../../../src-main/records/stats/group-reader.ts'
import { addFieldValues } from '../../../../src-main/records/stats/value-columns.ts'
import { ValueCollector } from '../../../../src-main/records/stats/field-values.ts'
import { StatsGroupSummary } from '../../../../src-main/records/stats/group-summary.ts'
import { LatestRecords } from '../../../../src-main/records/stats/latest-records.ts'
import { NumberSummary } from '../../../../src-main/records/stats/number-summary.ts'
import { ValueCounts } from '../../../../src-main/records/stats/value-counts.ts'
import { scriptedCluster } from '../../../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../../../helpers/fakes/scripted-log.ts'

const decoding = newDecoding({ topic: 't', key: 'auto', value: 'auto' })
const baseMs = Date.UTC(2026, 10, 20)

const recordOf = (value: string | null, more: Partial<LogRecord> = {}): LogRecord => ({
  offset: 0,
  timestampMs: baseMs,
  timestampType: 'create',
  key: null,
  value: value === null ? null : Buffer.from(value),
  headers: [],
  transaction: null,
  control: null,
  ...more,
})

function summarize(field: string, records: readonly LogRecord[]) {
  const summary = new FieldSummary()
  const input = new ValueCollector({ readField: createFieldReader(field, new RecordFields(decoding)) })
  for (const record of records) input.add(3, record)
  addFieldValues(input.take(), summary)
  return { ...summary.summarize(1_000, true), gaps: input.listGaps().map(gap => gap.message) }
}

const summarizeTokens = (...tokens: string[]) =>
  summarize(
    'value.n',
    tokens.map(token => recordOf(`{"n":${token}}`)),
  )

describe('the statistics of a field', () => {
  it('equal a naive count, and each top value filters to its records', () => {
    const cents = fc.integer({ min: -500, max: 500 }).map(number => number / 100)
    const value = fc.oneof(cents, fc.constantFrom(1, '1', 'é"', '=1+1', '<b>', '', true, null, [1], { a: 1 }, undefined))
    const entry = fc.record({ value, indent: fc.nat(1), afterMs: fc.nat(10_000_000) })
    const property = fc.property(fc.array(entry, { size: 'medium' }), fc.boolean(), (entries, isNested) => {
      const field = isNested ? 'value.a.n' : 'value.n'
      const records = entries.map(({ value: n, indent, afterMs }) =>
        recordOf(JSON.stringify(isNested ? { a: { n } } : { n }, null, indent), { timestampMs: baseMs + afterMs }),
      )
      const stats = summarize(field, records)
      const present = entries.filter(it => it.value !== undefined)
      const counts = new Map<string, number>()
      for (const it of present) counts.set(JSON.stringify(it.value), (counts.get(JSON.stringify(it.value)) ?? 0) + 1)
      expect(new Map(stats.top.map(it => [it.type === 'string' ? JSON.stringify(it.value) : it.value, it.count]))).toEqual(counts)
      expect(stats).toMatchObject({ distinct: counts.size, missing: entries.length - present.length, estimates: [] })
      for (const { count, type, value: text } of stats.top.slice(0, 5)) {
        const { matches } = recordFilter({ kind: 'field', field, equals: { type, value: text } }, decoding)
        expect(records.filter(record => matches(0, record))).toHaveLength(count)
      }
      const { bucketMs, buckets } = stats.overTime
      const countFrom = (fromMs: number) =>
        present.filter(it => Math.floor((baseMs + it.afterMs - fromMs) / bucketMs) === 0).length
      expect(buckets.map(it => it.count)).toEqual(buckets.map(it => countFrom(it.fromMs)))
      expect(buckets.reduce((sum, it) => sum + it.count, 0)).toBe(present.length)
      const numbers = entries.flatMap(it => (typeof it.value === 'number' ? [it.value] : [])).sort((a, b) => a - b)
      if (numbers.length === 0) return
      const sum = numbers.reduce((all, number) => all + Math.round(number * 100), 0) / 100
      const at = (percent: number) => String(numbers[Math.ceil((numbers.length * percent) / 100) - 1])
      const percentiles = { p25: at(25), p50: at(50), p99: at(99) }
      expect(stats.numbers).toMatchObject({ sum: String(sum), min: String(numbers[0]), max: at(100), percentiles })
      expect(Number(stats.numbers?.mean)).toBeCloseTo(sum / numbers.length, 5)
      expect(buckets.reduce((all, it) => all + Number(it.sum), 0)).toBeCloseTo(sum, 6)
    })
    fc.assert(property, { numRuns: 60 })
  })

  it.each([
    [['0.1', '0.2'], { sum: '0.3', mean: '0.15' }],
    [['9007199254740993', '9007199254740992', '0.5'], { sum: '18014398509481985.5', max: '9007199254740993' }],
    [Array<string>(11).fill('999999999999999'), { sum: '10999999999999989' }],
    [['1e21', '1E-9', '-2', '1e999'], { sum: '999999999999999999998.000000001', count: 3 }],
    [['"19.99"', '"0.01"', '"007"'], { sum: '20', count: 2 }],
    [['"19.99"', '5', '"1"'], { sum: '5', count: 1 }],
    [['-1', '-1', '0'], { mean: '-0.666667' }],
  ])('keep every digit of %j', (tokens, numbers) => {
    expect(summarizeTokens(...tokens).numbers).toMatchObject(numbers)
  })

  it('tell apart what differs only at the end, and join different spellings', () => {
    const long = (end: string) => `"${'x'.repeat(5_000)}${end}"`
    const stats = summarizeTokens(
      '9007199254740993',
      '9007199254740992',
      long('a'),
      long('b'),
      '1.50',
      '15e-1',
      '"é"',
      '"\\u00e9"',
    )
    expect(stats.top.map(it => it.count)).toEqual([2, 2, 1, 1, 1, 1])
    expect(stats.estimates).toEqual(['percentiles'])
    expect(Math.max(...stats.top.map(it => it.value.length))).toBeLessThan(250)
  })

  it('keep values apart that share a slot of the cache or a scaled key', () => {
    const tokens = ['"Aa"', '"BB"', '"Ã©"', '"é"', '1', '100', '0.01', '0.001', '1e11', '1e13', '1e15']
    expect(summarizeTokens(...tokens, ...tokens).top.map(it => it.count)).toEqual(tokens.map(() => 2))
  })

  it('say what the sum would be with the numbers in strings', () => {
    const stats = summarizeTokens('"19.99"', '5', '"1"', '"n/a"')
    expect(stats.numericStrings).toEqual({ count: 2, sumWithNumbers: '25.99' })
    expect(listNotes({ ...stats, coverage: fullCoverage } as unknown as FieldStats).join()).toMatch(
      /2 numbers in strings.+25\.99/,
    )
    expect(summarizeTokens('"19.99"', '"1"').numericStrings).toBeUndefined()
  })

  it.each([
    [
      ['"2026-03-01T00:30:00+02:00"', '"2026-02-28T23:00:00Z"', '"2026-02-28 22:45"'],
      '2026-03-01T00:30:00+02:00',
      '2026-02-28T23:00:00Z',
    ],
    [['"1961-08-04"', '"2026-13-01"', '"soon"', '"2001-01-01T00:00+01"'], '1961-08-04', '2001-01-01T00:00+01'],
    [
      ['"2026-01-01T00:00:00.000002Z"', '"2026-01-01T00:00:00.000001Z"'],
      '2026-01-01T00:00:00.000001Z',
      '2026-01-01T00:00:00.000002Z',
    ],
    [['1700000000001', '1700000000000'], '2023-11-14T22:13:20.000Z', '2023-11-14T22:13:20.001Z'],
    [['1700000000000', '5'], undefined, undefined],
    [['"2024-02-29"', '"2026-02-29"', '"2026-04-31T10:00Z"'], '2024-02-29', '2024-02-29'],
  ])('give the range of the dates %j', (tokens, earliest, latest) => {
    const { dates } = summarizeTokens(...tokens)
    expect([dates?.earliest, dates?.latest]).toEqual([earliest, latest])
  })

  it('are read from the bytes as by the full parser, also with duplicate names and truncated JSON', () => {
    const { json } = fc.letrec<{ json: string; value: string }>(tie => ({
      json: fc
        .array(fc.tuple(fc.constantFrom('"a"', '"a" ', '"n"', '"\\u006e"', '"an"'), tie('value')), { maxLength: 3 })
        .map(members => `{${members.map(it => it.join(':')).join(', ')}}`),
      value: fc.oneof(
        { maxDepth: 3 },
        fc.constantFrom('1.50', '-7', '1e2', '"é"', 'null', '[1]', '"{\\"n\\":2}"', '01'),
        tie('json'),
      ),
    }))
    const property = fc.property(json, fc.constantFrom('n', 'a.n', 'a.a.n', 'a.length'), fc.nat(6), (whole, field, cut) => {
      const text = cut > 1 ? whole : cut === 0 ? whole.slice(0, -1) : `${whole}x`
      // After a leading space, only the full parser applies.
      const expected = createJsonReader(parseField(field), new RecordFields(decoding))(0, recordOf(` ${text}`))
      const read = () => createFieldReader(field, new RecordFields(decoding))(0, recordOf(text))
      if (expected === notJson) expect(read).toThrow('not JSON')
      else expect(read()).toEqual(expected.map(toCanonicalValue))
    })
    fc.assert(property, { numRuns: 2_000 })
  })

  it('count undecodable records apart from missing values', () => {
    const records = ['{"n":1}', '{"n":', 'text', '{}', null].map(value => recordOf(value))
    const gaps = [expect.stringMatching(/^2 records could not be decoded, first in partition 3, offset 0/)]
    expect(summarize('value.n', records)).toMatchObject({ values: 1, undecodable: 2, missing: 2, gaps })
  })

  it.each([
    ['key', ['K']],
    ['partition', ['3']],
    ['size', ['40']],
    ['headers', ['a.b']],
    ['headers.a.b', ['7']],
    ['value.lines[*].sku', ['x', 'y']],
  ])('cover %s', (field, values) => {
    const more = { key: Buffer.from('K'), headers: [{ name: 'a.b', value: Buffer.from('7') }] }
    expect(summarize(field, [recordOf('{"lines":[{"sku":"x"},{"sku":"y"}]}', more)]).top.map(it => it.value)).toEqual(values)
  })
})

function group(
  field: string,
  by: string,
  values: readonly unknown[],
  limits?: ConstructorParameters<typeof StatsGroupSummary>[1],
) {
  const groups = new StatsGroupSummary(by, limits)
  const fields = new RecordFields(decoding)
  const input = new ValueCollector({
    readField: createFieldReader(field, fields),
    readGroups: createGroupReader(field, by, fields),
  })
  const summary = new FieldSummary(groups)
  for (const [index, value] of values.entries()) {
    input.add(0, recordOf(JSON.stringify(value)))
    if (index % 15 === 14 || index === values.length - 1) addFieldValues(input.take(), summary)
  }
  const rank = (count: number) => groups.summarize(count, true, { ranksAllFigures: true })
  return { ...groups.summarize(1_000, true), rank, gaps: [...input.listGaps(), ...groups.gaps()].map(gap => gap.message) }
}

describe('groups', () => {
  it('equal the statistics of their own records', () => {
    const order = fc.record({
      city: fc.constantFrom('Lyon', '1', 1, null, undefined),
      n: fc.oneof(fc.integer({ min: -9, max: 9 }), fc.constantFrom(0.1, '2026-01-02', '2025-01-02', undefined)),
    })
    const property = fc.property(fc.array(order, { size: 'medium' }), orders => {
      const { groups } = group('n', 'city', orders)
      expect(groups).toHaveLength(new Set(orders.map(it => it.city)).size)
      for (const { group: key, ...figures } of groups) {
        const city: unknown = key === null ? undefined : key.type === 'string' ? key.value : JSON.parse(key.value)
        const records = orders.filter(it => it.city === city).map(it => recordOf(JSON.stringify(it)))
        const { values, distinct, top, numbers, dates } = summarize('n', records)
        expect(figures).toEqual({
          records: records.length,
          values,
          distinct,
          top: top.slice(0, 5),
          numbers,
          dates,
          estimates: [],
        })
      }
      const sums = groups.filter(it => it.group !== null).map(it => Number(it.numbers?.sum ?? -1_000))
      expect(sums).toEqual(sums.toSorted((a, b) => b - a))
    })
    fc.assert(property, { numRuns: 60 })
  })

  it('that are listed for a figure are the first by that figure', () => {
    const day = fc.integer({ min: 10, max: 28 }).map(it => `2026-01-${it}`)
    const order = fc.record({ id: fc.nat(11), n: fc.oneof(fc.integer({ min: -99, max: 99 }), day, fc.constant(undefined)) })
    const property = fc.property(fc.array(order, { size: 'medium' }), orders => {
      const { groups: all, rank } = group('n', 'id', orders)
      const { groups, rankings = {} } = rank(3)
      for (const [id, indexes] of Object.entries(rankings)) {
        const read = (it: GroupStats | undefined) => {
          const text = listGroupFigures(it as GroupStats).find(figure => figure.id === id)?.text
          return text === undefined ? [] : Number(text.replace('2026-01-', ''))
        }
        const sorted = all.flatMap(read).sort((a, b) => (id === 'min' || id === 'earliest' ? a - b : b - a))
        expect(
          indexes.flatMap(index => read(groups[index])),
          id,
        ).toEqual(sorted.slice(0, 3))
      }
      expect(Object.keys(rankings)).toHaveLength(15)
    })
    fc.assert(property, { numRuns: 60 })
  })

  const orders = [
    { city: 'Lyon', total: 100, lines: [{ sku: 'a', qty: 1 }, { qty: 2 }, { sku: 'b', qty: 4 }, { sku: 'a', qty: 8 }] },
    { city: 'Oslo', total: '20', lines: [{ sku: 'b' }, { sku: 'a', qty: 16 }] },
    { city: 'Oslo', total: 3, lines: [] },
  ]
  it.each([
    ['lines[*].qty', 'value.lines[].sku', ['a 2 25', 'b 2 4', '- 2 2'], false],
    ['lines[*].qty', 'city', ['Oslo 2 16', 'Lyon 1 15'], false],
    ['total', 'lines[*].sku', ['a 2 120', 'b 2 120', '- 1 3'], true],
    ['total', 'city', ['Lyon 1 100', 'Oslo 2 23'], false],
  ])('of %s by %s have these records and sums', (field, by, expected, overlaps) => {
    const grouping = group(field, by, orders)
    expect(grouping.groups.map(it => `${it.group?.value ?? '-'} ${it.records} ${it.numbers?.sum}`)).toEqual(expected)
    expect(grouping.overlaps).toBe(overlaps)
  })

  it.each([
    ['lines[*].qty', 'tags[*]'],
    ['lines[*].qty', 'key.lines[*].sku'],
    ['lines[*].taxes[*]', 'lines[*].tags[*]'],
    ['header.*', 'headers'],
  ])('of %s by %s are rejected', (field, by) => {
    expect(() => createGroupReader(field, by, new RecordFields(decoding))).toThrow('repeat independently')
  })
})

describe('beyond their memory', () => {
  it('the first groups keep exact sums, and everything else is marked', () => {
    const values = Array.from({ length: 3_000 }, (_, n) => ({ n, id: n % 3 }))
    const { groups, gaps } = group('n', 'id', values, { groupsMax: 2, sampledMax: 500, distinctMax: 50 })
    const figures = { records: 1_000, distinct: 26, estimates: ['distinct', 'top', 'percentiles'] }
    expect(groups).toMatchObject(['1499500', '1498500'].map(sum => ({ ...figures, numbers: { sum } })))
    expect(gaps).toEqual([expect.stringMatching(/first 2 groups.+1,000 records/)])
  })

  it('the latest values fail', () => {
    const latest = new LatestRecords(100, { keysMax: 2, keyBytesMax: 2 ** 20 })
    const add = (key: string) => latest.add(0, recordOf('1', { key: Buffer.from(key) }))
    for (const key of 'abab') add(key)
    expect(() => add('c')).toThrow('more than 2 keys')
  })

  it('counts keep the frequent values within their stated error, and estimate the distinct ones', () => {
    const counts = new ValueCounts(500)
    for (let index = 0; index < 50_000; index += 1) {
      counts.add(`"id-${index}"`)
      if (index % 10 === 0) counts.add('"hot"')
      if (index >= 40_000 && index % 20 === 0) counts.add('"late"')
    }
    const [hot, late] = counts.top(2)
    expect([counts.isExact, hot, late?.value]).toEqual([
      false,
      { type: 'string', value: 'hot', count: 5_000, maxError: 0 },
      'late',
    ])
    expect([late?.count, (late?.maxError ?? 0) > 0]).toEqual([500, true])
    expect(counts.top(1_000).length).toBeLessThanOrEqual(500)
    expect(Math.abs(counts.distinct() / 50_002 - 1)).toBeLessThan(0.02)
  })

  it('percentiles come from a uniform sample, and the sum stays exact', () => {
    const summary = new NumberSummary(size => size < 5_000)
    for (let number = 1; number <= 100_000; number += 1) summary.add(number)
    const { numbers, hasExactPercentiles } = summary.summarize(true)
    expect([hasExactPercentiles, numbers?.sum]).toEqual([false, '5000050000'])
    expect(Math.abs(Number(numbers?.percentiles.p50) - 50_000)).toBeLessThan(2_000)
  })
})

describe('a scan for statistics', () => {
  /** Each response has one batch. From the offset `deniedFrom` on, the user may no longer read the topic. */
  async function run(input: Partial<InputOf<'records.stats'>>, deniedFrom = Infinity, more: readonly string[] = []) {
    const cluster = await scriptedCluster(1)
    cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1 })
    const log = new ScriptedLog()
    for (const n of [1, 3, 5]) log.append([`{"n":${n}}`, `{"n":${n + 1}}`])
    if (more.length > 0) log.append([...more])
    log.serve(cluster)
    cluster.answer(fetch, body => {
      const response = log.fetchAnswer()(body)
      const offset = body.topics[0]?.partitions[0]?.fetchOffset ?? 0
      const denied = { errorCode: errorCode('TOPIC_AUTHORIZATION_FAILED'), records: null }
      const batch = log.batches[offset >> 1] ?? new Uint8Array()
      const change = offset >= deniedFrom ? denied : { records: { chunks: [batch], sizeBytes: batch.length } }
      const responses = response.responses.map(topic => ({
        ...topic,
        partitions: topic.partitions.map(it => ({ ...it, ...change })),
      }))
      return { ...response, responses }
    })
    const client = cluster.client()
    onTestFinished(() => client.close())
    const request = contract['records.stats'].input.parse({ connection: 'c', topic: 't', field: 'value.n', ...input })
    const schemas = { get: () => ({ problem: 'the registry is down', isRegistered: false }), load: () => Promise.resolve() }
    const decoding = newDecoding({ topic: 't', key: 'auto', value: 'auto', schemas })
    return await computeStats({ client, request, decoding, signal: new AbortController().signal })
  }

  it('covers the range and the filter', async () => {
    const filter = { kind: 'query', text: 'n!=3' } as const
    const stats = await run({ start: { kind: 'offset', offset: 1 }, untilOffset: 5, filter })
    expect(stats).toMatchObject({ state: 'done', progress: 1, recordsRead: 4, recordsMatched: 3, numbers: { sum: '11' } })
  })

  it('is incomplete if reading fails midway, and fails if nothing can be read', async () => {
    expect(await run({}, 2)).toMatchObject({ state: 'incomplete', recordsRead: 2, problem: expect.any(String) })
    await expect(run({}, 0)).rejects.toMatchObject({ code: 'TOPIC_AUTHORIZATION_FAILED' })
  })

  it('does not count a record without its schema as missing the field', async () => {
    // Eight bytes are shown as a number, which is JSON without that field.
    const stats = await run({}, Infinity, ['\0\0\0\0\x07\x02\x04\x06', '{}'])
    expect(stats).toMatchObject({ values: 6, missing: 1, undecodable: 1, coverage: { gaps: [{ reason: 'schema', records: 1 }] } })
  })

  it('suggests a field, and fails only for a path without its part', async () => {
    const fieldHints = [{ kind: 'missing', field: 'N', suggestion: 'n' }]
    expect(await run({ field: 'value.N' })).toMatchObject({ state: 'done', fieldHints })
    expect(await run({ by: 'value.N' })).toMatchObject({ state: 'done', fieldHints })
    for (const input of [{ field: 'N' }, { by: 'N' }]) await expect(run(input)).rejects.toThrow('Did you mean n?')
    await expect(run({ field: 'header.n' })).rejects.toThrow('No scanned record has the field header.n')
    await expect(run({ field: 'n', untilOffset: 0 })).rejects.toThrow('no records were selected')
    expect((await run({ field: 'n', filter: { kind: 'query', text: 'nowhere' } })).fieldHints).toBeUndefined()
  })

  it('rejects an invalid path, and a filter that always fails', async () => {
    await expect(run({ field: 'city[' })).rejects.toThrow(/^invalid path/)
    await expect(run({ filter: { kind: 'javascript', expression: 'value.a.b' } })).rejects.toThrow(/failed on every record/)
  })
})
