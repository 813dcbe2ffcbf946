import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { expect, it, onTestFinished } from 'vitest'
import type { ViewOrder } from '../../../src-main/contract/calls/view-layout.ts'
import { newDecoding } from '../../../src-main/formats/decoders/decoding.ts'
import { recordRow } from '../../../src-main/records/messages/record-row.ts'
import { mergeByTime, type MergedRecord } from '../../../src-main/records/reading/merge.ts'
import { sortByTime } from '../../../src-main/shared/fields/view-order.ts'
import { toLineBytes } from '../../../src-main/transfer/export/line-span.ts'
import { createSortKeyReader, RecordSorter, type SorterOptions } from '../../../src-main/transfer/export/record-sorter.ts'
import { openScratchFile, type ScratchFile } from '../../../src-main/transfer/export/scratch-file.ts'
import { sortMessages } from '../../../src-renderer/features/messages/grid/sort-messages.ts'

const decoding = newDecoding({ topic: 't', key: 'text', value: 'text' })
const tinyLimits = { runBytes: 600, fanIn: 2, blockBytes: 100, inlineBytesMax: 12 }

interface Written {
  readonly partition: number
  readonly timestampMs: number
  readonly key: string | null
}

const toRecords = (written: readonly Written[]): MergedRecord[] =>
  written.map(({ partition, timestampMs, key }, offset) => ({
    partition,
    record: {
      offset,
      timestampMs,
      timestampType: 'create',
      key: key === null ? null : Buffer.from(key),
      value: null,
      headers: [],
      transaction: null,
      control: null,
    },
  }))

/** Some lines are too long to be stored in a run. */
const formatLine = ({ partition, record: { offset } }: MergedRecord): string => `${partition}@${offset}${'ü'.repeat(offset % 9)}`

function openMemoryFile(): Promise<ScratchFile> {
  let content = Buffer.alloc(0)
  let size = 0
  return Promise.resolve({
    append(bytes) {
      const position = size
      size += bytes.length
      if (size > content.length) content = Buffer.concat([content, bytes], 2 * size)
      content.set(bytes, position)
      return Promise.resolve({ position, length: bytes.length })
    },
    read: ({ position, length }) => Promise.resolve(content.subarray(position, Math.min(size, position + length))),
    close: () => Promise.resolve(),
  })
}

async function fillSorter(records: readonly MergedRecord[], options: Partial<SorterOptions>): Promise<RecordSorter> {
  const sorter = new RecordSorter({
    order: { by: 'timestamp', descending: false },
    hasQuery: true,
    openScratchFile: openMemoryFile,
    signal: new AbortController().signal,
    limits: tinyLimits,
    ...options,
  })
  onTestFinished(() => sorter.close())
  const readKey = typeof options.order === 'object' ? createSortKeyReader(options.order, decoding) : undefined
  for (const merged of records)
    await sorter.add(merged.partition, toLines(merged.record, formatLine(merged), readKey?.(merged.partition, merged.record)))
  return sorter
}

const toLines = (record: Pick<MergedRecord['record'], 'offset' | 'timestampMs'>, line: string, key: string | null = null) => ({
  bytes: Buffer.from(line),
  ends: [Buffer.byteLength(line)],
  offsets: [record.offset],
  timestampsMs: [record.timestampMs],
  keys: [key],
})

async function readLines(sorter: RecordSorter): Promise<string[]> {
  const lines: string[] = []
  for await (const batch of sorter.lines()) lines.push(...batch.map(line => Buffer.from(toLineBytes(line)).toString()))
  return lines
}

/** Sorts in memory, as the table does. */
function sortLikeTable(records: readonly MergedRecord[], { by, descending }: ViewOrder, hasQuery: boolean): MergedRecord[] {
  const byTime = hasQuery
    ? records.toSorted((a, b) => a.record.timestampMs - b.record.timestampMs || a.partition - b.partition)
    : mergeByTime(records)
  const positions = records.map(({ partition, record }) => ({ ...record, partition }))
  expect(sortByTime(positions, { hasQuery }).map(it => it.offset)).toEqual(byTime.map(it => it.record.offset))
  if (by === 'timestamp') return descending ? byTime.toReversed() : byTime
  const rows = byTime.map(({ partition, record }) => recordRow(partition, record, decoding))
  const sorted = sortMessages(
    rows,
    { id: by, title: by, widthPx: 0, value: row => row.key?.text ?? null },
    { column: by, descending },
  )
  return sorted.map(({ offset }) => records[offset] as MergedRecord)
}

const awkwardKeys = ['', '-5', '1', '1.0', '1e999', '9007199254740992', '9007199254740993', 'a2', 'A10', 'Ärger', '😀', null]
const writtenRecord = fc.record({
  partition: fc.nat(2),
  timestampMs: fc.integer({ min: -1, max: 12 }),
  key: fc.oneof(
    fc.constantFrom(...awkwardKeys),
    fc.nat(9).map(digit => `${'k'.repeat(400)}${digit}`),
  ),
})

it('sorts like the table, whatever the size of the runs', async () => {
  const order = fc.record({ by: fc.constantFrom('timestamp', 'key'), descending: fc.boolean() })
  const limits = fc.record({
    runBytes: fc.constantFrom(1, 1_000, 1_000_000),
    fanIn: fc.integer({ min: 2, max: 4 }),
    blockBytes: fc.constantFrom(1, 200),
    inlineBytesMax: fc.constant(12),
  })
  const options = fc.record({ order, hasQuery: fc.boolean(), limits })
  const property = fc.asyncProperty(fc.array(writtenRecord, { maxLength: 80, size: 'max' }), options, async (written, chosen) => {
    const records = toRecords(written)
    const expected = sortLikeTable(records, chosen.order, chosen.hasQuery).map(formatLine)
    expect(await readLines(await fillSorter(records, chosen))).toEqual(expected)
  })
  await fc.assert(property, { numRuns: 500 })
})

const newestFirst = toRecords(Array.from({ length: 40 }, (_, at) => ({ partition: 0, timestampMs: 40 - at, key: null })))

it('never leaves its temporary file in the folder, so that a crash cannot either', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const files: Promise<ScratchFile>[] = []
  const sorter = await fillSorter(newestFirst, { openScratchFile: () => (files[files.length] = openScratchFile(folder)) })
  expect(await readLines(sorter)).toEqual(newestFirst.toReversed().map(formatLine))
  // Windows may list an unlinked file until it is closed.
  if (process.platform !== 'win32') expect(readdirSync(folder)).toEqual([])
  await sorter.close()
  expect(files).toHaveLength(1)
  await expect((await files[0])?.read({ position: 0, length: 1 })).rejects.toMatchObject({ code: 'EBADF' })
  expect(readdirSync(folder)).toEqual([])
})

it('needs no file for records that fit into memory', async () => {
  const sorter = await fillSorter(newestFirst, { limits: undefined, openScratchFile: () => Promise.reject(new Error('opened')) })
  expect(await readLines(sorter)).toHaveLength(40)
})

it('stops merging when it is cancelled', async () => {
  const controller = new AbortController()
  const lines = (await fillSorter(newestFirst, { signal: controller.signal })).lines()
  await lines.next()
  controller.abort(new Error('cancelled'))
  await expect(lines.next()).rejects.toThrow('cancelled')
})

it('merges topics by time and then in their own order, also if one is closed during a spill', async () => {
  const sorter = await fillSorter([], { hasQuery: false })
  const offsets = Array.from({ length: 30 }, (_, offset) => offset)
  for (const partitionBase of [1, 2, 0]) {
    for (const offset of offsets) {
      const adding = sorter.add(partitionBase, toLines({ offset, timestampMs: offset }, `${offset} ${partitionBase}`))
      if (offset === offsets.at(-1)) sorter.closeTopic({ partitionBase, partitionCount: 1 })
      await adding
    }
  }
  expect(await readLines(sorter)).toEqual(offsets.flatMap(offset => [0, 1, 2].map(base => `${offset} ${base}`)))
})
