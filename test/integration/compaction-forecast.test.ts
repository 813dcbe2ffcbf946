import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { CompactionForecast, CompactionForecastItem } from '../../src-main/contract/views/forecast.ts'
import { forecastCompaction } from '../../src-main/storage-inspection/forecast/compaction-forecast.ts'
import type { CompactionRequest } from '../../src-main/storage-inspection/forecast/compaction-forecast.ts'
import { readAll, type StoredRecord } from '../helpers/fakes/storage-env.ts'
import { randomLog, smallSegments, steps, type RandomLog } from './random-log.ts'

const { signal } = new AbortController()
/** The pass runs even if little is dirty, as the forecast assumes. */
const compacted = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0', 'delete.retention.ms': '100' }

/** The app's forecast from the log's files on its simulated disk. */
async function itemsOf({ env, log }: RandomLog, order: Partial<CompactionRequest>): Promise<readonly CompactionForecastItem[]> {
  const items: CompactionForecastItem[] = []
  await forecastCompaction(
    {
      directory: log.directory,
      settings: { ...smallSegments, ...compacted },
      rollFirst: false,
      mapBytesMax: 1 << 20,
      offsets: { logStart: log.logStartOffset, highWatermark: log.highWatermark, lastStable: log.lastStableOffset },
      firstDirtyOffset: log.firstDirtyOffset ?? null,
      readers: [],
      readBytesMax: null,
      ...order,
    },
    { env, signal, emit: item => items.push(item) },
  )
  return items
}

async function forecastOf(
  one: RandomLog,
  order: Partial<CompactionRequest> = {},
): Promise<{ readonly items: readonly CompactionForecastItem[]; readonly result: CompactionForecast }> {
  const items = await itemsOf(one, order)
  const result = items.at(-1)?.result
  if (result === null || result === undefined) throw new Error('no result')
  return { items, result }
}

const filesOf = ({ env: { disk } }: RandomLog) =>
  disk
    .paths()
    .filter(path => !disk.isDirectory(path))
    .map(path => [path, disk.sizeOf(path), disk.modifiedMs(path)])

describe('the forecast of a compaction pass', () => {
  it('keeps and removes what the cleaner then keeps and removes, and changes no file', async () => {
    const seen = { replaced: 0, aborted: 0, tombstones: 0 }
    await fc.assert(
      fc.asyncProperty(steps, fc.boolean(), async (taken, rollFirst) => {
        const one = randomLog(compacted, taken)
        const { directory, log } = one
        const filesBefore = filesOf(one)
        const readers = [0.25, 0.75].map(share => ({ group: `at ${share}`, offset: Math.floor(log.logEndOffset * share) }))
        const { result } = await forecastOf(one, { rollFirst, readers })
        expect(filesOf(one)).toEqual(filesBefore)

        if (rollFirst) log.roll()
        const before = contentOf(one)
        directory.runCompaction()
        const after = contentOf(one)
        const kept = new Set(after.records.map(it => it.offset))
        const removed = before.records.filter(it => !kept.has(it.offset))
        const covered = after.records.filter(it => result.end > result.from && it.offset < result.end)
        expect({
          bytes: result.before.bytes - result.after.bytes,
          segments: result.before.segments - result.after.segments,
          records: result.before.records - result.after.records,
          examples: result.examples.map(it => it.offset),
          keys: result.keys.kept,
          tombstones: result.tombstones.kept,
        }).toEqual({
          bytes: before.bytes - after.bytes,
          segments: before.segments - after.segments,
          records: removed.length,
          examples: removed.slice(0, 100).map(it => it.offset),
          keys: new Set(covered.map(it => it.key)).size,
          tombstones: covered.filter(it => it.value === null).length,
        })
        expectRightReasons(result, before.records)
        expectRightLosses(result, removed, readers)
        for (const why of ['replaced', 'aborted', 'tombstones'] as const) seen[why] += Math.min(1, result.removed[why])
      }),
      { numRuns: 200, seed: 20, endOnFailure: true },
    )
    for (const count of Object.values(seen)) expect(count).toBeGreaterThan(0)
  })

  /** 40 keys, written three times, in sealed segments. */
  const sealedLog = () => {
    const keys = Array.from({ length: 40 }, (_, key) => key)
    const put = { kind: 'put', keys, tombstones: false, compression: 'none', producer: 0 } as const
    return randomLog(compacted, [put, put, put, { kind: 'roll' }])
  }

  it('says that one pass is not enough if the cleaner has too little memory for all keys', async () => {
    const one = sealedLog()
    const { result } = await forecastOf(one, { mapBytesMax: 400 })
    expect(result).toMatchObject({ from: 0, isComplete: false })
    expect(result.end).toBeGreaterThan(0)
    expect(result.end).toBeLessThan(120)
    expect((await forecastOf(one)).result).toMatchObject({ end: 120, isComplete: true, keys: { kept: 40, gone: 0 } })
  })

  it('estimates the removals before everything is read, and stops at the read limit', async () => {
    const one = sealedLog()
    // Every step of the run gets its own time slice, so that each reports progress.
    let nowMs = 0
    const clock = { ...one.env.clock, monotonicMs: () => (nowMs += 100) }
    const slow = { ...one, env: { ...one.env, clock } }
    const { items, result } = await forecastOf(slow)
    const removed = result.before.records - result.after.records
    const estimates = items.flatMap(({ estimate }) => (estimate === undefined ? [] : [estimate.removedRecords]))
    expect(estimates.length).toBeGreaterThan(3)
    expect(estimates.at(-1)).toEqual({ least: removed, most: removed })
    const few = await itemsOf(slow, { readBytesMax: 1 })
    expect(few).toHaveLength(1)
    expect(few[0]).toMatchObject({ result: null })
    expect(few[0]?.estimate).toBeDefined()
  })

  it('finds open transactions in a copied directory without producer snapshots', async () => {
    const put = (producer: number) =>
      ({ kind: 'put', keys: [1, 2, 1], tombstones: false, compression: 'none', producer }) as const
    const one = randomLog(compacted, [put(0), { kind: 'roll' }, put(1), { kind: 'roll' }, put(0), { kind: 'roll' }])
    const { disk } = one.env
    for (const name of disk.list(one.log.directory)) if (name.endsWith('.snapshot')) disk.remove(`${one.log.directory}/${name}`)
    expect((await forecastOf(one, { offsets: {} })).result).toMatchObject({ from: 0, end: 3 })
  })

  it('rejects a damaged log, as the cleaner does', async () => {
    const one = sealedLog()
    const bytes = one.env.disk.bytesOf(`${one.log.directory}/00000000000000000000.log`)
    bytes[100] = (bytes[100] ?? 0) ^ 1
    await expect(forecastOf(one)).rejects.toThrow(/this log cannot be compacted: the batch at offset 0.* has a wrong CRC/)
    one.directory.runCompaction()
    one.env.advance(1)
    expect(one.env.events).toContain('warn log.file-damaged')
  })
})

const contentOf = ({ log }: RandomLog) => ({ bytes: log.sizeBytes, segments: log.segments.count, records: readAll(log) })

function expectRightReasons({ examples, removed }: CompactionForecast, records: readonly StoredRecord[]): void {
  const at = (offset: number | null) => records.find(it => it.offset === offset)
  for (const { offset, timestampMs, key, why, replacedBy } of examples) {
    expect({ key, timestampMs }).toEqual({
      key: Buffer.from(at(offset)?.key ?? '').toString('hex'),
      timestampMs: at(offset)?.timestampMs,
    })
    if (why === 'tombstones') expect(at(offset)?.value).toBeNull()
    if (why === 'replaced') expect(at(replacedBy)?.key).toBe(at(offset)?.key)
  }
  for (const why of ['replaced', 'aborted', 'tombstones', 'withoutKey'] as const)
    if (examples.length < 100) expect(examples.filter(it => it.why === why)).toHaveLength(removed[why])
}

/** Consumers skip aborted records, so these are no loss. */
function expectRightLosses(
  { examples, groups }: CompactionForecast,
  removed: readonly StoredRecord[],
  readers: readonly { readonly group: string; readonly offset: number }[],
): void {
  const aborted = new Set(examples.filter(it => it.why === 'aborted').map(it => it.offset))
  for (const { group, offset } of readers) {
    const unread = removed.filter(it => it.offset >= offset && !aborted.has(it.offset))
    expect(groups.find(it => it.group === group)?.unreadRecords ?? 0).toBe(unread.length)
  }
}
