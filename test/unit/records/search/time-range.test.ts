import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { listOffsets } from '../../../../broker-core/kafka/protocol/messages/02-list-offsets.ts'
import { describeConfigs } from '../../../../broker-core/kafka/protocol/messages/32-describe-configs.ts'
import { encodeBatch } from '../../../../broker-core/kafka/records/batch-writer.ts'
import { contract } from '../../../../src-main/contract/contract.ts'
import type { ScanItem } from '../../../../src-main/contract/views/search.ts'
import { newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import { browseRecords } from '../../../../src-main/records/browse/browse-records.ts'
import { createRecordSessions } from '../../../../src-main/records/messages/record-sessions.ts'
import { scan } from '../../../../src-main/records/search/scan-loop.ts'
import type { TransferProgress } from '../../../../src-main/contract/views/transfer.ts'
import { exportRecords } from '../../../../src-main/transfer/export/export.ts'
import { scriptedCluster } from '../../../helpers/fakes/scripted-cluster.ts'
import type { ScriptedCluster } from '../../../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../../../helpers/fakes/scripted-log.ts'
import { env } from '../../../helpers/system/loopback.ts'
import { parseSelection } from '../../../../src-main/cli/own/records/selection-options.ts'

const at = (time: string): number => (time === '--:--' ? -1 : Date.parse(`2026-03-10T${time}:00Z`))
const decoding = newDecoding({ topic: 't', key: 'auto', value: 'auto' })
const { signal } = new AbortController()
let cluster: ScriptedCluster
let client: KafkaClient

beforeEach(async () => {
  cluster = await scriptedCluster(1)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1 })
  client = cluster.client()
  await client.refresh(['t'])
})

/**
 * Records whose values are their times. A number stands for that many offsets without records. Looks up times as a broker does: the first
 * record at or after it.
 */
function serve(written: readonly (string | number)[]): void {
  const log = new ScriptedLog()
  const stamps: { readonly offset: number; readonly timestamp: number }[] = []
  for (const time of written) {
    const offset = log.endOffset
    if (typeof time === 'number') {
      log.endOffset += time
      continue
    }
    log.append([time])
    const records = [{ timestampMs: at(time), key: null, value: new TextEncoder().encode(time) }]
    log.replace(stamps.length, encodeBatch({ records, baseOffset: offset }, env))
    stamps.push({ offset, timestamp: at(time) })
  }
  log.serve(cluster)
  const newest = Math.max(...stamps.map(it => it.timestamp))
  cluster.answer(describeConfigs, () => describeConfigs.response.zero)
  cluster.answer(listOffsets, body => ({
    throttleTimeMs: 0,
    topics: body.topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex, timestamp }) => {
        const found = stamps.find(it => it.timestamp >= (timestamp === -3 ? newest : timestamp)) ?? { offset: -1, timestamp: -1 }
        const edge = { offset: timestamp === -2 ? 0 : log.endOffset, timestamp: -1 }
        return { partitionIndex, errorCode: 0, leaderEpoch: 1, ...(timestamp === -1 || timestamp === -2 ? edge : found) }
      }),
    })),
  }))
}

async function scanned(range: object): Promise<{ readonly values: readonly string[]; readonly message: string | null }> {
  const items: ScanItem[] = []
  const request = contract['records.scan'].input.parse({
    connection: 'c',
    topic: 't',
    filter: { kind: 'text', text: ':' },
    ...range,
  })
  await scan({ client, request, decoding, signal, emit: item => items.push(item) })
  const values = items.flatMap(item => (item.kind === 'hits' ? item.rows.map(({ value }) => value?.text ?? '') : []))
  const last = items.at(-1)
  return { values, message: last?.kind === 'done' ? last.message : null }
}

async function paged(
  range: object,
  direction?: 'backward',
): Promise<{ readonly values: readonly string[]; readonly note: string | null }> {
  const sessions = createRecordSessions(() => 0)
  try {
    const request = contract['records.open'].input.parse({
      connection: 'c',
      topic: 't',
      partitions: null,
      isolation: 'read-committed',
      ...range,
    })
    const caller = { id: 'window', onClose: () => undefined }
    const context = { signal, caller } as unknown as Parameters<typeof sessions.open>[3]
    const { session, anchor, note, firstDirection } = await sessions.open(client, request, decoding, context)
    const page = await sessions.page(
      { session, from: [...anchor], direction: direction ?? firstDirection, count: 100, bytesMax: 100_000 },
      signal,
    )
    return { values: page.rows.map(({ value }) => value?.text ?? ''), note }
  } finally {
    sessions.stop()
  }
}

async function browsed(choice: object): Promise<{ readonly values: readonly string[]; readonly notes: readonly string[] }> {
  const values: string[] = []
  const { notes } = await browseRecords(
    { client, selection: { topic: 't', ...parseSelection(choice, { onNote: () => undefined }) }, decoding, signal },
    records => {
      values.push(...records.map(({ record }) => new TextDecoder().decode(record.value ?? undefined)))
      return true
    },
  )
  return { values, notes }
}

async function exported(range: object): Promise<TransferProgress | undefined> {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const path = join(folder, 'out.jsonl')
  const request = contract['transfer.export'].input.parse({ connection: 'c', topic: 't', format: 'jsonl', path, ...range })
  const items: TransferProgress[] = []
  await exportRecords({ client, request, path, decoding, signal, emit: item => items.push(item) })
  return items.at(-1)
}

const range = { start: { kind: 'time', timestampMs: at('10:20') }, untilMs: at('11:00') }
const between = { from: '2026-03-10T10:20:00Z', until: '2026-03-10T11:00:00Z' }

describe('a time range selects the same records in the table, a search, an export and browse, despite out-of-order timestamps', () => {
  it.each([
    ['a clock that was ahead', ['12:00', '10:30', '10:45', '10:50', '11:30', '13:00'], ['10:30', '10:45', '10:50']],
    ['late records', ['10:00', '10:30', '09:00', '10:40', '09:10', '11:30'], ['10:30', '10:40']],
  ] as const)('%s', async (_name, written, values) => {
    serve(written)
    expect(await scanned(range)).toEqual({ values, message: null })
    expect(await paged(range)).toEqual({ values, note: null })
    expect(await browsed({ ...between, newest: 20 })).toEqual({ values, notes: [] })
    expect(await exported(range)).toMatchObject({ records: values.length, scanned: values.length })
  })

  it('without an end', async () => {
    serve(['10:00', '10:30', '09:00', '10:20'])
    const start = range.start
    const values = ['10:30', '10:20']
    expect(await scanned({ start })).toEqual({ values, message: null })
    expect(await paged({ start, side: 'from-start' })).toEqual({ values, note: null })
    expect(await exported({ start })).toMatchObject({ records: 2 })
    expect(await browsed({ from: between.from })).toEqual({ values, notes: [] })
  })
})

it('a start time does not exclude a later record without a timestamp', async () => {
  serve(['10:00', '10:30', '--:--'])
  const start = range.start
  expect((await scanned({ start })).values.toSorted()).toEqual(['--:--', '10:30'])
  expect((await paged({ start, side: 'from-start' })).values).toEqual(['10:30', '--:--'])
  expect((await paged({ start, side: 'before-start' })).values).toEqual(['10:00'])
})

it.each([
  [range.start, ['10:00', '09:00'], ['10:30', '10:20']],
  [{ kind: 'time', timestampMs: at('12:00') }, ['10:00', '10:30', '09:00', '10:20'], []],
  [{ kind: 'offset', offset: 2 }, ['10:00', '10:30'], ['09:00', '10:20']],
  [{ kind: 'offsets', offsets: [{ partition: 0, offset: 1, untilOffset: 3 }] }, ['10:00'], ['10:30', '09:00']],
])('keeps the records before %j apart from the result', async (start, earlier, result) => {
  serve(['10:00', '10:30', '09:00', '10:20'])
  expect((await paged({ start, side: 'before-start' })).values).toEqual(earlier)
  expect((await paged({ start, side: 'from-start' })).values).toEqual(result)
  expect((await paged({ start, side: 'from-start' }, 'backward')).values).toEqual([])
})

describe('records that were written long after the end of their time range', () => {
  const unordered = 'the timestamps of partition 0 are out of order, so later records in this time range may be missing'

  it.each([
    ['are found in a long remainder that seems to be in order', ['11:30', 200_000, '11:40', '10:30', '12:00'], null],
    ['are found after a clock that was ahead', ['13:00', 200_000, '11:30', '10:30'], unordered],
    ['are found after older ones that were written late', ['11:30', 200_000, '09:00', '10:30', '12:00'], unordered],
  ])('%s; a page warns if it has a reason to', async (_name, written, note) => {
    serve(['10:25', ...written])
    const values = ['10:25', '10:30']
    expect(await scanned(range)).toEqual({ values, message: null })
    expect(await browsed(between)).toEqual({ values, notes: [] })
    expect(await exported(range)).toMatchObject({ records: 2, recordsTotal: 2 })
    expect((await paged(range)).note).toBe(note)
  })
})
