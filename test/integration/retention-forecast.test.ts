import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { afterAll, describe, expect, it } from 'vitest'
import { forecastReplica } from '../../src-main/storage-inspection/forecast/storage-forecast.ts'
import { SegmentTimes, toReplicaLog } from '../../src-main/storage-inspection/forecast/stored-replica.ts'
import { listStoredFiles } from '../../src-main/storage-inspection/segments/stored-segments.ts'
import { copyFiles, randomLog, steps, type RandomLog } from './random-log.ts'

const folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

/** The app's forecast for the files as they are now. */
async function forecastOf(one: RandomLog, readers: readonly { group: string; offset: number }[] = []) {
  const { log, env } = one
  copyFiles(one, join(folder, 't-0'))
  const { segments } = await listStoredFiles(join(folder, 't-0'))
  const checkpoints = { logStart: null, highWatermark: null, recoveryPoint: null, cleaned: log.firstDirtyOffset ?? null }
  const live = { logStart: log.logStartOffset, highWatermark: log.highWatermark, lastStable: log.lastStableOffset }
  const stored = toReplicaLog(segments, { times: new SegmentTimes(), checkpoints, live })
  return forecastReplica(stored, { config: log.config, readers, nowMs: env.clock.nowMs() })
}

const baseOffsets = ({ log }: RandomLog) => log.segments.baseOffsets

const settings = fc.record({
  'cleanup.policy': fc.constantFrom('delete', 'compact', 'compact,delete'),
  'retention.ms': fc.integer({ min: -1, max: 20_000 }).map(String),
  'retention.bytes': fc.integer({ min: -1, max: 8_000 }).map(String),
  'min.cleanable.dirty.ratio': fc.constantFrom('0.1', '0.5', '0.9'),
  'min.compaction.lag.ms': fc.constantFrom('0', '3000'),
  'max.compaction.lag.ms': fc.constantFrom('9223372036854775807', '10000'),
  'delete.retention.ms': fc.constant('1000'),
})
const runs = { numRuns: 200, seed: 20, endOnFailure: true }

describe('the forecast of retention', () => {
  it('lists what the next check deletes, and what consumers lose', async () => {
    let deletedOnce = 0
    await fc.assert(
      fc.asyncProperty(settings, steps, fc.nat(30_000), async (config, taken, waitMs) => {
        const one = randomLog(config, taken)
        one.env.setNow(one.env.clock.nowMs() + waitMs)
        const { log, directory } = one
        const readers = [0, 0.5, 1].map(share => ({
          group: `at ${share}`,
          offset: Math.floor(log.logStartOffset + (log.logEndOffset - log.logStartOffset) * share),
        }))
        const { segments, deletion } = await forecastOf(one, readers)
        const [startBefore, bytesBefore] = [log.logStartOffset, log.sizeBytes]
        directory.runRetention()
        const left = new Set(baseOffsets(one))
        const gone = segments.filter(it => !left.has(it.baseOffset))
        expect(segments.filter(it => it.isDeleted)).toEqual(gone)
        expect(deletion).toMatchObject({
          segments: gone.length,
          bytes: bytesBefore - log.sizeBytes,
          logStart: log.logStartOffset,
        })
        expect(deletion.records).toBe(log.logStartOffset - startBefore)
        for (const { group, offset } of readers) {
          const lost = deletion.groups.find(it => it.group === group)?.unreadRecords ?? 0
          expect(lost).toBe(Math.max(0, log.logStartOffset - offset))
        }
        deletedOnce += Math.min(1, gone.length)
      }),
      runs,
    )
    expect(deletedOnce).toBeGreaterThan(10)
  })

  it('deletes each segment at its time, and not a millisecond earlier', async () => {
    let checked = 0
    await fc.assert(
      fc.asyncProperty(settings, steps, async (config, taken) => {
        const one = randomLog(config, taken)
        const { env, directory } = one
        directory.runRetention()
        const { segments } = await forecastOf(one)
        for (const segment of segments) {
          const { baseOffset, waitsFor } = segment
          // No more records arrive here.
          const dueMs = segment.idleDueMs ?? segment.dueMs
          if (dueMs === null) {
            env.setNow(env.clock.nowMs() + 1e12)
            directory.runRetention()
            expect(baseOffsets(one)).toContain(baseOffset)
            return
          }
          if (dueMs > env.clock.nowMs()) {
            env.setNow(dueMs - 1)
            directory.runRetention()
            expect(baseOffsets(one)).toContain(baseOffset)
          }
          env.setNow(Math.max(env.clock.nowMs(), dueMs))
          directory.runRetention()
          expect(baseOffsets(one)).not.toContain(baseOffset)
          if (waitsFor !== null) expect(dueMs).toBe(segments.find(it => it.baseOffset === waitsFor)?.dueMs)
          checked += 1
        }
      }),
      runs,
    )
    expect(checked).toBeGreaterThan(20)
  })
})

describe('the forecast of the cleaner', () => {
  it('knows whether a pass is due, and otherwise when it will be', async () => {
    let later = 0
    await fc.assert(
      fc.asyncProperty(settings, steps, async (config, taken) => {
        const one = randomLog({ ...config, 'cleanup.policy': 'compact' }, taken)
        const { env, directory } = one
        const { compaction } = await forecastOf(one)
        const compacts = () => {
          env.events.length = 0
          directory.runCompaction()
          return env.events.some(event => event.includes('log.compacted'))
        }
        const dueMs = compaction?.dueMs ?? null
        expect(compaction?.isDue).toBe(dueMs !== null && dueMs <= env.clock.nowMs())
        if (dueMs === null || dueMs > env.clock.nowMs()) {
          env.setNow(dueMs === null ? env.clock.nowMs() + 1e12 : dueMs - 1)
          expect(compacts()).toBe(false)
        }
        if (dueMs === null) return
        later += dueMs > env.clock.nowMs() ? 1 : 0
        env.setNow(Math.max(dueMs, env.clock.nowMs()))
        expect(compacts()).toBe(true)
      }),
      runs,
    )
    expect(later).toBeGreaterThan(3)
  })
})
