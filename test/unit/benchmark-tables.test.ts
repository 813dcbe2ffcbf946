import { expect, it } from 'vitest'
import type { Table } from '../helpers/benchmarks/benchmark.d.ts'
import { countOtherTicks, findPeak } from '../helpers/benchmarks/other-load.mjs'
import { formatTable, replaceSection } from '../helpers/benchmarks/tables.mjs'

const format = (sides: Record<string, Table>) => formatTable(new Map(Object.entries(sides))).split('\n')

it('gives each side a column, rounds, and does not show a missing figure as zero', () => {
  const lines = format({ Ours: { 'a | b': 168_432, p50: 0.4567 }, Kafka: { p50: 12.3 } })
  expect(lines).toEqual(['| | Ours | Kafka |', '|---|---|---|', '| a \\| b | 168,000 | – |', '| p50 | 0.46 | 12 |'])
})

it('lets a row name its own columns', () => {
  expect(format({ Ours: { scan: { JSON: 1, Avro: 2 } } })).toEqual(['| | JSON | Avro |', '|---|---|---|', '| scan | 1 | 2 |'])
})

it('omits unpublished rows on every side, and the columns that only they have', () => {
  const sides = new Map<string, Table>([
    ['Ours', { p50: 1, p99: 2, scan: { Avro: 3 } }],
    ['Kafka', { p50: 4, p99: 5 }],
  ])
  expect(formatTable(sides, ['p99', 'scan']).split('\n')).toEqual(['| | Ours | Kafka |', '|---|---|---|', '| p50 | 1 | 4 |'])
})

it('rejects a failed measurement', () => {
  expect(() => format({ Ours: { scan: Number.NaN } })).toThrow('"scan" is NaN')
})

it('replaces only the marked section, which must exist', () => {
  const page = '<!-- a -->\nold\n<!-- /a -->\n<!-- b -->\n<!-- /b -->\n'
  expect(replaceSection(page, 'a', 'new')).toBe('<!-- a -->\nnew\n<!-- /a -->\n<!-- b -->\n<!-- /b -->\n')
  expect(replaceSection(page, 'b', 'new')).toBe('<!-- a -->\nold\n<!-- /a -->\n<!-- b -->\nnew\n<!-- /b -->\n')
  expect(() => replaceSection(page, 'c', 'new')).toThrow('needs the lines <!-- c -->')
})

const createSample = (name: string, parentId: number, ticks: number, childTicks = 0) => ({
  name,
  parentId,
  ticks,
  childTicks,
  isMarked: name === 'kafka',
})

it('counts the CPU time of other programs once, and never that of the benchmark or its clusters', () => {
  const before = new Map([
    [1, createSample('init', 0, 5)],
    [2, createSample('benchmark', 1, 10)],
    [5, createSample('make', 1, 10)],
    [6, createSample('compiler', 5, 500)],
  ])
  const after = new Map([
    [1, createSample('init', 0, 5, 900)],
    [2, createSample('benchmark', 1, 50)],
    [3, createSample('brokers', 2, 70)],
    [4, createSample('kafka', 1, 80)],
    [5, createSample('make', 1, 11, 530)],
    [7, createSample('editor', 1, 4)],
  ])
  expect(Object.fromEntries(countOtherTicks(before, after, 2))).toEqual({ init: 0, make: 31, editor: 4 })
})

it('finds a short burst of load in a long, quiet run', () => {
  const intervals = Array.from({ length: 100 }, (_, second): [string, number][] => [
    ['editor', 1],
    ['make', second === 40 || second === 41 ? 100 : 0],
  ])
  expect(findPeak(intervals)).toEqual({ percent: 41, program: 'make' })
})
