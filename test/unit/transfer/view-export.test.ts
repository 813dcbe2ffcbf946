import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { beforeEach, expect, it, onTestFinished } from 'vitest'
import { encodeBatch } from '../../../broker-core/kafka/records/batch-writer.ts'
import { contract, type InputOf } from '../../../src-main/contract/contract.ts'
import { toViewColumn } from '../../../src-main/shared/fields/view-columns.ts'
import type { ExportProgress } from '../../../src-main/contract/views/transfer.ts'
import { newDecoding } from '../../../src-main/formats/decoders/decoding.ts'
import type { LogRecord } from '../../../src-main/formats/log-record.ts'
import { recordRow } from '../../../src-main/records/messages/record-row.ts'
import { rowColumns } from '../../../src-main/records/messages/row-columns.ts'
import { type ExportContext, exportRecords } from '../../../src-main/transfer/export/export.ts'
import { createViewCells, listColumnTitles } from '../../../src-main/transfer/export/view-cells.ts'
import { writeCsvRow } from '../../../src-main/transfer/export/csv-row.ts'
import { LineBuffer } from '../../../src-main/transfer/export/line-buffer.ts'
import { csvCell } from '../../../src-main/shared/csv/csv-cell.ts'
import { createRecordTimeFormat, formatRecordTime } from '../../../src-main/shared/time/record-time.ts'
import { CountingFilter } from '../../../src-main/records/search/filters/counting-filter.ts'
import { CursorRecord } from '../../../src-main/records/search/cursor-record.ts'
import { searchBatch } from '../records/search/search-batch.ts'
import { createAutomaticField } from '../../../src-renderer/features/messages/grid/columns/automatic-fields.ts'
import { messageColumns } from '../../../src-renderer/features/messages/grid/columns/columns.tsx'
import { scriptedCluster } from '../../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../../helpers/fakes/scripted-log.ts'
import { env } from '../../helpers/system/loopback.ts'
import { OffsetOrderCheck } from '../../../src-main/transfer/import/offset-order.ts'
import { readText } from './imported-text.ts'

const decoding = newDecoding({ topic: 't', key: 'auto', value: 'auto' })
const noonMs = Date.UTC(2026, 6, 1, 12)
const longNote = 'n'.repeat(3_000)
const values = [{ total: 10, note: '=1+1' }, { total: -2.5, note: longNote }, { total: 9, note: 'a,"b"' }, { note: null }]
let folder: string

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
})

async function runExport(input: Partial<InputOf<'transfer.export'>>, more: Partial<ExportContext> = {}): Promise<string> {
  const cluster = await scriptedCluster(1)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1 })
  const log = new ScriptedLog()
  for (const [offset, value] of values.entries()) {
    log.append([''])
    const records = [{ timestampMs: noonMs + offset, key: Buffer.from(`k${offset}`), value: Buffer.from(JSON.stringify(value)) }]
    log.replace(offset, encodeBatch({ records, baseOffset: offset }, env))
  }
  log.serve(cluster)
  const client = cluster.client()
  onTestFinished(() => client.close())
  await client.refresh(['t'])
  const path = join(folder, 'out')
  const request = contract['transfer.export'].input.parse({
    connection: 'c',
    topic: 't',
    format: 'csv',
    path,
    overwrite: true,
    ...input,
  })
  const sortLimits = { runBytes: 1, fanIn: 2, blockBytes: 1, inlineBytesMax: 100 }
  const { signal } = new AbortController()
  await exportRecords({ client, request, path, decoding, signal, emit: () => undefined, sortLimits, ...more })
  return readFileSync(path, 'utf8')
}

const newestFirst = { by: 'timestamp', descending: true }

it('writes the columns of a view in its order, in full and without formulas', async () => {
  const progress: ExportProgress[] = []
  const view = { order: { by: 'total' }, columns: ['timestamp', 'key', 'total', 'note'], timeZone: 'Europe/Berlin' }
  expect((await runExport(view, { emit: item => progress.push(item) })).split('\n')).toEqual([
    '\uFEFFTime,Key,total,note',
    `2026-07-01 14:00:00.001+02:00,k1,-2.5,${longNote}`,
    '2026-07-01 14:00:00.002+02:00,k2,9,"a,""b"""',
    "2026-07-01 14:00:00.000+02:00,k0,10,'=1+1",
    '2026-07-01 14:00:00.003+02:00,k3,,null',
    '',
  ])
  expect(progress).toContainEqual(expect.objectContaining({ records: 4, sorted: 0, done: false }))
  expect(progress.at(-1)).toMatchObject({ records: 4, done: true })
})

const toRows = (offsets: number[], keepsOrder = true) => ({
  positions: offsets.map(offset => ({ partition: 0, offset })),
  keepsOrder,
})

it.each([
  ['in the order of the list', { rows: toRows([2, 0, 3]), order: newestFirst }, [2, 0, 3]],
  ['sorted, if their order is not known', { rows: toRows([2, 0, 3], false), order: newestFirst }, [3, 2, 0]],
  ['in offset order for an import', { rows: toRows([2, 0, 3]), format: 'raw' }, [0, 2, 3]],
] as const)('exports only the listed rows, %s', async (_name, input, offsets) => {
  const lines = (await runExport({ format: 'jsonl', ...input })).trim().split('\n')
  expect(lines.map(line => JSON.parse(line) as unknown)).toMatchObject(offsets.map(offset => ({ offset })))
})

it('reports a listed row that no longer exists', async () => {
  const progress: ExportProgress[] = []
  await runExport({ rows: toRows([7, 1]) }, { emit: item => progress.push(item) })
  expect(progress.at(-1)).toMatchObject({ records: 1, recordsTotal: 2, coverage: { gaps: [{ reason: 'deleted', records: 1 }] } })
})

it.each([
  ['note', 'k1 k2 k0 k3'],
  ['value', 'k0 k2 k1 k3'],
])('sorts by %s in descending order', async (by, keys) => {
  const csv = await runExport({ order: { by, descending: true }, columns: ['key'] })
  expect(csv.match(/k\d/g)?.join(' ')).toBe(keys)
})

it('has the titles and cells of the table', () => {
  const fields = ['note', 'key:id', 'header:source']
  const timeZone = 'Asia/Kathmandu'
  const automaticFields = ['city', 'coupon', 'lines', 'missing'].map(name => createAutomaticField(name, name))
  const formats = { key: null, value: null }
  const table = messageColumns({
    timeZone,
    isShortTime: true,
    order: '',
    formats,
    fields,
    numericFields: [],
    automaticFields,
    highlight: null,
  })
  const record: LogRecord = {
    offset: 7,
    timestampMs: noonMs,
    timestampType: 'create',
    key: Buffer.from('{"id":9007199254740993}'),
    value: Buffer.from('{"city":"Lyon", "coupon":null, "lines":[1, 2], "note":"a\\nb"}'),
    headers: [{ name: 'source', value: Buffer.from('web') }],
    transaction: null,
    control: null,
    batch: { baseOffset: 5, leaderEpoch: 3, producerId: 4, producerEpoch: 1, baseSequence: 10, compression: 'lz4' },
  }
  const row = recordRow(2, record, decoding, rowColumns({ fields, batchFacts: true }, decoding))
  const cells = createViewCells(
    table.map(({ id }) => toViewColumn(id)),
    decoding,
    timeZone,
  )
  expect(listColumnTitles(table.map(({ id }) => toViewColumn(id)))).toEqual(table.map(({ title }) => title))
  const shown = table.map(({ value }) => value(row))
  expect(cells.preview(2, record)).toEqual(shown)
  expect(cells.whole(2, record)).toEqual(shown.map(cell => (cell === 'a b' ? 'a\nb' : cell)))
  const headers = Array.from({ length: 9 }, (_, at) => ({ name: `h${at}`, value: Buffer.from(longNote) }))
  const large = { ...record, value: Buffer.from(`{ "note": "${longNote.repeat(100)}" }`), headers }
  expect(createViewCells(['value', 'headers'], decoding, timeZone).whole(2, large)).toEqual([
    `{"note":"${longNote.repeat(100)}"}`,
    headers.map(({ name }) => `${name}=${longNote}`).join(' '),
  ])
})

it.each<readonly [string, string, string | null]>([
  ['a\nb', 'a\nb', null],
  ['a  b ', 'a  b ', null],
  ['<a>\n</a>', '<a>\n</a>', null],
  ['[1, 2]', '[1,2]', null],
  ['{"a": "x\\ny"}', '{"a":"x\\ny"}', 'x\ny'],
  ['{"a":[1, "é"]}', '{"a":[1,"é"]}', '[1,"é"]'],
  ...['0.05', '19.9', '1.50', '-2.5', '0.001', '42949672.97'].map(
    number => [`{"a":${number}}`, `{"a":${number}}`, number] as const,
  ),
])('keeps the white space and digits of %j', async (text, whole, field) => {
  const value = Buffer.from(text)
  const cells = createViewCells(['key', 'value', 'header.h', 'a'], decoding, 'UTC')
  const rows: unknown[] = []
  const take = (record: LogRecord) => rows.push(cells.whole(0, record))
  // Without a sample, the record is read in place.
  for (const sampledRecords of [0, 1]) {
    const filter = new CountingFilter(null, decoding, ['key', 'value'])
    await searchBatch([{ key: value, value, headers: [{ key: 'h', value }] }], filter, { sampledRecords, take })
  }
  expect(rows).toEqual([0, 1].map(() => [whole, whole, whole, field]))
})

it('stops reading in place when the output is full, and keeps the order', async () => {
  const seen: string[] = []
  const take = (record: LogRecord) => seen.push(`${record.offset} ${record instanceof CursorRecord}`)
  await searchBatch([{}, {}, {}], new CountingFilter(null, decoding, []), {
    sampledRecords: 0,
    take,
    hasRoom: () => seen.length === 0,
  })
  expect(seen).toEqual(['0 true', '1 false', '2 false'])
})

it('writes the same cells and times as the clipboard gets', () => {
  const text = fc.string({ unit: fc.constantFrom(...'aaa1{ ",;\t\r\n=-@\'é€😀'), maxLength: 5 })
  for (const cells of fc.sample(fc.array(fc.option(fc.oneof(text, text, fc.integer()))), { seed: 99, numRuns: 300 })) {
    const out = new LineBuffer(1)
    writeCsvRow(out, cells)
    expect(String(out.take())).toBe(`${cells.map(csvCell).join() || '""'}\n`)
  }
  const clockChangeMs = Date.UTC(2026, 9, 25, 1)
  const times = [-1, 0, 1.7e9, ...[-1, 0, 0, 12_345, 60_000, -60_001].map(ms => clockChangeMs + ms)]
  expect(times.map(createRecordTimeFormat('Europe/Berlin'))).toEqual(times.map(ms => formatRecordTime(ms, 'Europe/Berlin')))
})

it.each([
  ['jsonl', 'json'],
  ['raw', 'json'],
  ['csv', 'csv'],
] as const)('only reorders the lines of %s, and an import notices that', async (format, kind) => {
  const unsorted = await runExport({ format })
  const sorted = await runExport({ format, order: newestFirst })
  expect(sorted.split('\n').toSorted()).toEqual(unsorted.split('\n').toSorted())
  const ignoringPartitions = { keepPartition: false, keepTimestamp: true }
  const imported = await readText(sorted, kind, {}, ignoringPartitions)
  expect(imported.refusal).toBeNull()
  const isOrdered = ({ all }: typeof imported) => {
    const check = new OffsetOrderCheck()
    for (const read of all) check.observe(read)
    return check.isOrdered
  }
  expect([imported, await readText(unsorted, kind)].map(isOrdered)).toEqual([false, true])
})

it.each(['Europe/Berlin', 'America/St_Johns', 'UTC'])('exports times that survive the clock change in %s', async timeZone => {
  const times = Array.from({ length: 24 }, (_, index) => Date.UTC(2025, 9, 25, 23, 10 * index))
  times.push(Date.UTC(1999, 0))
  const rows = times.map(createRecordTimeFormat(timeZone, { withOffset: true })).map(time => `${time},v\n`)
  const imported = await readText(`Time,Value\n${rows.join('')}`, 'csv', { timeZone: 'Asia/Tokyo' })
  expect(imported.all.map(it => it.record.timestampMs)).toEqual(times)
})

it('does not import the columns of a view unasked', async () => {
  const imported = await readText(await runExport({ columns: ['timestamp', 'key', 'value'] }), 'csv')
  expect(imported.refusal).toContain('columns of the Messages table')
  expect(imported.needsValueChoice).toBe(true)
  expect(imported.findings().warnings.join()).toContain('an empty value becomes a tombstone')
})

it('leaves no file if it is cancelled while sorting', async () => {
  const controller = new AbortController()
  const emit = ({ sorted }: ExportProgress) => sorted !== undefined && controller.abort(new Error('cancelled'))
  await expect(runExport({ order: newestFirst }, { signal: controller.signal, emit })).rejects.toThrow('cancelled')
  expect(readdirSync(folder)).toEqual([])
})

it('says that the disk is full if it has no room for sorting', async () => {
  const noSpace = Object.assign(new Error('no space left on device'), { code: 'ENOSPC', syscall: 'write' })
  const failing = runExport({ order: newestFirst }, { openScratchFile: () => Promise.reject(noSpace) })
  await expect(failing).rejects.toMatchObject({ failure: { reason: 'DISK_FULL', hint: expect.stringContaining('twice') } })
  expect(readdirSync(folder)).toEqual([])
})
