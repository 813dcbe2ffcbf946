import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import { backwardCursor, forwardCursor, tolerantCursor } from '../../../../src-main/records/reading/partition-cursor.ts'
import type { LogRecord } from '../../../../src-main/formats/log-record.ts'
import { readRecordPage } from '../../../../src-main/records/messages/page.ts'
import type { PartitionSource } from '../../../../src-main/records/reading/partition-source.ts'

/** A partition as a broker stores it: batches of records, gaps between offsets, and an end that may be after the last record. */
interface FakePartition {
  readonly startOffset: number
  readonly endOffset: number
  readonly records: readonly LogRecord[]
}

const recordBytes = 100

function source(partitions: readonly FakePartition[], recordsPerBatch = 3): PartitionSource {
  return {
    read(partition, offset, { bytesMax }) {
      const log = partitions[partition] as FakePartition
      const at = log.records.findIndex(record => record.offset >= offset)
      if (at === -1) return Promise.resolve({ ...log, records: [], nextOffset: log.endOffset, bytes: 0 })
      const batches = Math.max(1, Math.floor(bytesMax / (recordBytes * recordsPerBatch)))
      const records = log.records.slice(at, at + batches * recordsPerBatch)
      const next = log.records[at + records.length]?.offset ?? log.endOffset
      return Promise.resolve({ ...log, records, nextOffset: next, bytes: records.length * recordBytes })
    },
  }
}

const record = (offset: number, timestampMs: number): LogRecord => ({
  offset,
  timestampMs,
  timestampType: 'create',
  key: null,
  value: new TextEncoder().encode(`at ${offset}`),
  headers: [],
  transaction: null,
  control: null,
})

const logs = fc.array(
  fc.array(fc.record({ gap: fc.integer({ min: 0, max: 40 }), step: fc.integer({ min: -5, max: 20 }) }), { maxLength: 60 }),
  { minLength: 1, maxLength: 5 },
)

function partitionOf(steps: readonly { gap: number; step: number }[]): FakePartition {
  let offset = 10
  let timestampMs = 1_000
  const records = steps.map(({ gap, step }) => {
    offset += 1 + gap
    timestampMs += step
    return record(offset, timestampMs)
  })
  return { startOffset: 10, endOffset: offset + 5, records }
}

/** Records with these timestamps at the offsets from 0 on. */
const partitionAt = (times: readonly number[]): FakePartition => ({
  startOffset: 0,
  endOffset: times.length,
  records: times.map((timestampMs, offset) => record(offset, timestampMs)),
})

const read = { bytesMax: 1_000, signal: new AbortController().signal }
const decoding = newDecoding({ topic: 't', key: 'auto', value: 'auto' })

async function readAll(partitions: readonly FakePartition[], direction: 'forward' | 'backward', count: number) {
  const from = partitions.map(log => (direction === 'forward' ? log.startOffset : log.endOffset))
  const cursors = partitions.map((bounds, partition) => {
    const options = { partition, source: source(partitions), bounds, include: () => true }
    return direction === 'forward'
      ? forwardCursor(options, from[partition] ?? 0)
      : backwardCursor(options, from[partition] ?? 0, 4)
  })
  const pages: RecordRow[][] = []
  let cut: readonly number[] = from
  for (;;) {
    const page = await readRecordPage(cursors, { direction, from: cut, anchor: from, count, bytesMax: 1e6, read }, decoding)
    pages.push([...page.rows])
    expect(page.rows.length).toBeLessThanOrEqual(count)
    cut = direction === 'forward' ? page.end : page.start
    if (direction === 'forward' ? page.atEnd : page.atStart) return { pages, cut }
  }
}

const positionsOf = (rows: readonly RecordRow[]) => rows.map(row => `${row.partition}-${row.offset}`)
const allPositions = (partitions: readonly FakePartition[]) =>
  partitions.flatMap((log, partition) => log.records.map(({ offset }) => `${partition}-${offset}`)).sort()

describe('pages of records', () => {
  it.each(['forward', 'backward'] as const)(
    '%s: contain every record once, whatever the gaps and timestamps',
    async direction => {
      await fc.assert(
        fc.asyncProperty(logs, fc.integer({ min: 1, max: 30 }), async (steps, count) => {
          const partitions = steps.map(partitionOf)
          const { pages } = await readAll(partitions, direction, count)
          expect(positionsOf(pages.flat()).sort()).toEqual(allPositions(partitions))
          for (const page of pages) for (const [partition] of partitions.entries()) expectRising(page, partition)
        }),
      )
    },
  )

  it('are ordered by timestamp, then partition, if timestamps do not decrease', async () => {
    const partitions = [
      { startOffset: 0, endOffset: 3, records: [record(0, 5), record(1, 7), record(2, 9)] },
      { startOffset: 0, endOffset: 3, records: [record(0, 5), record(1, 6), record(2, 9)] },
    ]
    for (const direction of ['forward', 'backward'] as const) {
      const { pages } = await readAll(partitions, direction, 100)
      expect(positionsOf(pages.flat())).toEqual(['0-0', '1-0', '1-1', '0-1', '0-2', '1-2'])
    }
  })

  it.each(['forward', 'backward'] as const)(
    '%s: contain the next record of every partition in the first 200 rows',
    async direction => {
      // A copied partition has only old timestamps, and a wrong clock produces future ones. By timestamp alone they would come last.
      const partition = fc.record({ firstMs: fc.constantFrom(0, 1e12, 2e12), count: fc.integer({ min: 1, max: 400 }) })
      await fc.assert(
        fc.asyncProperty(fc.array(partition, { minLength: 1, maxLength: 6 }), async all => {
          const partitions = all.map(({ firstMs, count }) => partitionAt(Array.from({ length: count }, (_, at) => firstMs + at)))
          const { pages } = await readAll(partitions, direction, 200)
          const next = partitions.map(
            (log, partition) => `${partition}-${(direction === 'forward' ? log.records[0] : log.records.at(-1))?.offset}`,
          )
          expect(positionsOf(pages[0] ?? [])).toEqual(expect.arrayContaining(next))
        }),
        { numRuns: 40 },
      )
    },
  )

  it('are ordered by time, and records with a wrong timestamp do not delay others', async () => {
    const wrong = fc.record({
      partition: fc.nat(2),
      at: fc.nat(99).filter(at => at !== 1 && at !== 98),
      timestampMs: fc.constantFrom(0, 1, 5e12),
    })
    const directions = fc.constantFrom('forward' as const, 'backward' as const)
    await fc.assert(
      fc.asyncProperty(
        fc.uniqueArray(wrong, { maxLength: 3, selector: it => it.partition }),
        directions,
        async (odd, direction) => {
          const times = [0, 1, 2].map(partition => Array.from({ length: 100 }, (_, at) => 1_000_000 + at * 3 + partition))
          for (const { partition, at, timestampMs } of odd) times[partition]?.splice(at, 1, timestampMs)
          const { pages } = await readAll(times.map(partitionAt), direction, 60)
          const all = (direction === 'forward' ? pages : pages.toReversed()).flat()
          const right = all.map(row => row.timestampMs).filter(time => time >= 1_000_000 && time < 5e12)
          expect(right).toEqual(right.toSorted((a, b) => a - b))
          expect(all).toHaveLength(300)
        },
      ),
      { numRuns: 30 },
    )
  })

  it('start the next page with the partitions that have no row yet', async () => {
    const partitions = Array.from({ length: 500 }, (_, partition) => partitionAt([1_000 + partition, 2_000 + partition]))
    const { pages } = await readAll(partitions, 'backward', 200)
    expect(new Set(pages.slice(0, 3).flatMap(rows => rows.map(row => row.partition))).size).toBe(500)
  })

  it('continue forward from where they went backward, without loss or duplicates', async () => {
    const partitions = [partitionOf(Array.from({ length: 50 }, (_, index) => ({ gap: index % 3, step: 1 })))]
    const before = (partitions[0] as FakePartition).endOffset
    const options = { partition: 0, source: source(partitions), bounds: partitions[0] as FakePartition, include: () => true }
    const back = await readRecordPage(
      [backwardCursor(options, before, 2)],
      { direction: 'backward', from: [before], count: 7, bytesMax: 1e6, read },
      decoding,
    )
    const forth = await readRecordPage(
      [forwardCursor(options, back.start[0] ?? 0)],
      { direction: 'forward', from: back.start, count: 7, bytesMax: 1e6, read },
      decoding,
    )
    expect(positionsOf(forth.rows)).toEqual(positionsOf(back.rows))
  })

  it('are shorter if records are large, so that they fit into memory together', async () => {
    // All records share the same bytes.
    const value = new Uint8Array(10_000_000)
    const records = Array.from({ length: 60 }, (_, offset) => ({ ...record(offset, offset), value }))
    const { pages } = await readAll([{ startOffset: 0, endOffset: 60, records }], 'forward', 50)
    expect(pages.map(page => page.length)).toEqual([27, 27, 6])
  })

  it('mark records that are older than an earlier one of their partition', async () => {
    const partitions = [{ startOffset: 0, endOffset: 3, records: [record(0, 5), record(1, 3), record(2, 6)] }]
    const { pages } = await readAll(partitions, 'forward', 10)
    expect(pages.flat().map(row => row.runsBackwards)).toEqual([false, true, false])
  })

  it('show the other partitions if one cannot be read, and name it', async () => {
    const partitions = [partitionOf([{ gap: 0, step: 1 }]), partitionOf([{ gap: 0, step: 1 }])]
    const broken: PartitionSource = { read: () => Promise.reject(new Error('no leader')) }
    const missing: number[] = []
    const cursors = [broken, source(partitions)].map((from, partition) => {
      const options = { partition, source: from, bounds: partitions[partition] as FakePartition, include: () => true }
      return tolerantCursor(forwardCursor(options, 10), failed => missing.push(failed))
    })
    const page = await readRecordPage(cursors, { direction: 'forward', from: [10, 10], count: 9, bytesMax: 1e6, read }, decoding)
    expect(missing).toEqual([0])
    expect(positionsOf(page.rows)).toEqual(['1-11'])
  })
})

function expectRising(page: readonly RecordRow[], partition: number): void {
  const offsets = page.filter(row => row.partition === partition).map(row => row.offset)
  expect(offsets).toEqual([...offsets].sort((a, b) => a - b))
}
