import { describe, expect, it } from 'vitest'
import type {
  LogDirectory,
  MaintenanceResult,
  MaintenanceTask,
} from '../../../../broker-core/broker/storage/directory/log-directory-port.ts'
import type { PartitionLog } from '../../../../broker-core/broker/storage/partition-log.ts'
import { append, createTestLog, readAll, testStorage, type TestStorage } from '../../../helpers/fakes/storage-env.ts'

const start = 1_700_000_000_000
const compacted = {
  'cleanup.policy': 'compact',
  'segment.bytes': '600',
  // Nothing is ever due by itself.
  'min.cleanable.dirty.ratio': '1',
  'file.delete.delay.ms': '0',
}

/** Lets time pass until the work is done; what is synced in the background ends meanwhile. */
async function done(env: TestStorage, directory: LogDirectory, task: MaintenanceTask): Promise<MaintenanceResult | undefined> {
  const progress = { isOver: false }
  const work = directory.maintainNow('t', 0, task).finally(() => {
    progress.isOver = true
  })
  while (!progress.isOver) {
    env.advance(5)
    await new Promise(resolve => setImmediate(resolve))
  }
  return await work
}

function fill(log: PartitionLog, count: number, keys: number): void {
  for (let i = 0; i < count; i++) append(log, [{ key: `k${i % keys}`, value: `${i}`.padEnd(100, '.'), timestampMs: start }])
  log.advanceHighWatermark(log.logEndOffset)
}

describe('maintenance on request', () => {
  it('PROD-12: rolls the active segment once, and never an empty one', async () => {
    const env = testStorage(1, start)
    const { directory, log } = createTestLog(env)
    append(log, [{}, {}])
    const figures = { sizeBytes: log.sizeBytes, logStartOffset: 0, logEndOffset: 2 }
    const before = { ...figures, segments: 1 }
    const after = { ...figures, segments: 2 }
    expect(await done(env, directory, 'roll')).toEqual({ ok: true, before, after, removedBytes: 0, removedRecords: 0 })
    expect(await done(env, directory, 'roll')).toMatchObject({ before: after, after })
    expect(append(log, [{}])).toBe(2)
    expect(readAll(log)).toHaveLength(3)
  })

  it('RET-01: deletes at once what retention allows, and says how much', async () => {
    const env = testStorage(1, start)
    const { directory, log } = createTestLog(env, { 'segment.bytes': '400', 'retention.bytes': '500' })
    fill(log, 9, 9)
    const sizeBytes = log.sizeBytes
    const result = await done(env, directory, 'retention')
    expect(result).toMatchObject({ ok: true, before: { sizeBytes, logStartOffset: 0 }, removedRecords: log.logStartOffset })
    expect(log.logStartOffset).toBeGreaterThan(0)
    expect(result).toMatchObject({ after: { sizeBytes: log.sizeBytes }, removedBytes: sizeBytes - log.sizeBytes })
    expect(await done(env, directory, 'retention')).toMatchObject({ removedBytes: 0, removedRecords: 0 })
  })

  it('CLEAN-02: compacts whatever the dirty ratio, and counts the records that went', async () => {
    const env = testStorage(1, start)
    const { directory, log } = createTestLog(env, compacted)
    fill(log, 40, 4)
    directory.runCompaction()
    const before = readAll(log).length
    expect(before).toBe(40)
    const result = await done(env, directory, 'compaction')
    const left = readAll(log).length
    expect(left).toBeLessThan(15)
    expect(result).toMatchObject({ ok: true, removedRecords: before - left, after: { sizeBytes: log.sizeBytes } })
    expect(await done(env, directory, 'compaction')).toMatchObject({ ok: true, removedRecords: 0, removedBytes: 0 })
  })

  it('CLEAN-09: waits for a pass that is already running instead of writing the same files', async () => {
    const env = testStorage(1, start)
    const { directory, log } = createTestLog(env, { ...compacted, 'min.cleanable.dirty.ratio': '0.01' })
    fill(log, 40, 4)
    // Every reading of the clock ends a step, so that the periodic pass is still under way when the request comes.
    let readings = 0
    const readClock = env.clock.monotonicMs
    Object.assign(env.clock, { monotonicMs: () => readClock() + 5 * readings++ })
    directory.startMaintenance({ cleanerBackoffMs: 10 })
    while (!env.disk.paths().some(path => path.endsWith('.log.cleaned'))) env.advance(1)
    expect(await done(env, directory, 'compaction')).toMatchObject({ ok: true, removedRecords: 0 })
    expect(env.events.filter(event => event === 'info log.compacted')).toHaveLength(1)
    expect(readAll(log).length).toBeLessThan(15)
  })

  it('waits a moment for the high watermark, which followers learn late, but not forever', async () => {
    const env = testStorage(1, start)
    const { directory, log } = createTestLog(env, { 'segment.bytes': '400', 'retention.ms': '1' })
    for (let i = 0; i < 9; i++) append(log, [{ value: 'x'.repeat(100), timestampMs: start }])
    env.advance(10)
    env.timers.after(600, () => void log.advanceHighWatermark(9))
    expect(await done(env, directory, 'retention')).toMatchObject({ removedRecords: 9 })
    append(log, [{ timestampMs: start }])
    expect(await done(env, directory, 'retention')).toMatchObject({ removedRecords: 0 })
  })

  it('says why a log cannot be compacted, and knows no other partitions', async () => {
    const env = testStorage(1, start)
    const { directory, log } = createTestLog(env)
    expect(await done(env, directory, 'compaction')).toEqual({
      ok: false,
      reason: 'its cleanup.policy does not contain compact',
    })
    log.reconfigure(compacted)
    fill(log, 40, 4)
    env.disk.bytesOf('data/t-0/00000000000000000000.log').fill(0, 8, 12)
    expect(await done(env, directory, 'compaction')).toMatchObject({
      ok: false,
      reason: expect.stringContaining('it is damaged, and is being repaired'),
    })
    expect(await directory.maintainNow('t', 1, 'roll')).toBeUndefined()
  })

  it('ends when the directory is closed', async () => {
    const env = testStorage(1, start)
    const { directory, log } = createTestLog(env, compacted)
    fill(log, 40, 4)
    const readClock = env.clock.monotonicMs
    let readings = 0
    Object.assign(env.clock, { monotonicMs: () => readClock() + 5 * readings++ })
    const work = directory.maintainNow('t', 0, 'compaction')
    directory.close(1)
    env.advance(5)
    await expect(work).rejects.toThrow('closed')
  })
})
