import { setImmediate as nextTurn } from 'node:timers/promises'
import { describe, expect, it, vi } from 'vitest'
import { maintenanceIntervals } from '../../../../broker-core/broker/cluster/open-storage.ts'
import { brokerConfig } from '../../../../broker-core/broker/config/broker-config.ts'
import type { PartitionLog } from '../../../../broker-core/broker/storage/partition-log.ts'
import { isLostInCrash, wholeLogMissing } from '../../../../broker-core/broker/storage/recovery/missing-ranges.ts'
import { isSameBoot } from '../../../../broker-core/kafka/env/disk.ts'
import type { Survival } from '../../../helpers/simulation/sim-disk.ts'
import { append, createTestLog, openTestDirectory, readAll, testStorage, topicId } from '../../../helpers/fakes/storage-env.ts'

const syncing = { syncsInBackground: true }

function setUp({ syncMs = 0, config = {}, options = syncing } = {}) {
  const env = testStorage()
  if (syncMs > 0) env.disk.syncDelay = () => new Promise(resolve => void env.timers.after(syncMs, resolve))
  const { directory, log } = createTestLog(env, config, options)
  let current = directory
  const pass = async (durationMs: number, stepMs = 100) => {
    for (let ms = 0; ms < durationMs; ms += stepMs) {
      env.advance(stepMs)
      await nextTurn()
    }
  }
  const crash = (survival: Survival) => {
    current.abandon()
    // After a kill, the page cache must stay unsynced, but a restart of the simulated disk would make it durable.
    if (survival !== 'everything') env.disk.restart(survival)
    current = openTestDirectory(env, syncing)
    return current.log('t', 0)!
  }
  const listWarnings = () => env.events.filter(event => !event.startsWith('info'))
  return { env, directory, log, pass, crash, listWarnings }
}

function commit(log: PartitionLog, value: string, epoch = 0): void {
  append(log, [{ value }], {}, epoch)
  log.advanceHighWatermark(log.logEndOffset)
}

const readValues = (log: PartitionLog) => readAll(log).map(record => record.value)

describe('DISK-55: background sync', () => {
  it.each([true, false])('keeps records and epochs through a power cut only if it is on: %s', async syncsInBackground => {
    const { log, pass, crash } = setUp({ options: { syncsInBackground } })
    commit(log, 'a', 3)
    await pass(2_000)
    const after = crash('nothing')
    expect([readValues(after), after.latestEpoch]).toEqual(syncsInBackground ? [['a'], 3] : [[], undefined])
  })

  it('syncs new names once, then only the log file, and nothing when idle', async () => {
    const { env, log, pass } = setUp()
    commit(log, 'a')
    const synced: string[] = []
    env.disk.refuse = (operation, path) => void (operation.startsWith('sync') && synced.push(path))
    const inBackground = vi.fn<() => Promise<void>>().mockResolvedValue()
    env.disk.syncDelay = inBackground
    await pass(1_000)
    commit(log, 'b')
    await pass(10_000, 1_000)
    const file = 'data/t-0/00000000000000000000.log'
    expect(synced).toEqual(['data', file, file])
    expect(inBackground).toHaveBeenCalledTimes(synced.length)
  })

  it('checkpoints no high watermark above the durable records', async () => {
    const { directory, log, pass, crash } = setUp()
    directory.startMaintenance()
    commit(log, 'a')
    await pass(4_900)
    commit(log, 'b')
    await pass(200)
    directory.disk.syncDirectory('data')
    expect(crash('nothing')).toMatchObject({ highWatermark: 1, logEndOffset: 1, missing: [] })
  })

  it.each([1_100, 1_200, 1_400])('syncs the records that replace those truncated at %i ms', async atMs => {
    const { log, pass, crash } = setUp({ syncMs: 100 })
    for (const value of ['a', 'b', 'c']) append(log, [{ value }])
    await pass(atMs)
    log.truncateTo(1)
    commit(log, 'new', 1)
    await pass(2_000)
    expect(readValues(crash('nothing'))).toEqual(['a', 'new'])
  })

  it('keeps all but the last two seconds while segments roll', async () => {
    const { log, pass, crash } = setUp({ syncMs: 100, config: { 'segment.bytes': '1500' } })
    for (let index = 0; index < 60; index++) {
      commit(log, 'x'.repeat(200))
      await pass(100)
    }
    expect(readValues(crash('nothing')).length).toBeGreaterThanOrEqual(40)
  })

  it.each([500, 1_000, 1_100])('continues after a log is deleted at %i ms', async atMs => {
    const { directory, log, pass, crash } = setUp({ syncMs: 100 })
    commit(log, 'old')
    await pass(atMs)
    directory.deleteLog('t', 0)
    await pass(1_000)
    commit(directory.createLog({ topic: 't', partition: 0, topicId, config: {} }), 'new')
    await pass(2_000)
    expect(readValues(crash('nothing'))).toEqual(['new'])
  })

  it('syncs the name of a new segment before the flush of the sealed one has ended', async () => {
    const { env, log, pass, crash } = setUp({ config: { 'segment.bytes': '1500' } })
    commit(log, 'a'.repeat(1_000))
    await pass(1_000)
    env.disk.syncDelay = () => new Promise(() => undefined)
    commit(log, 'b'.repeat(1_000))
    env.disk.syncDelay = undefined
    await pass(2_000)
    expect(readValues(crash('nothing'))).toHaveLength(2)
  })

  it('syncs a sealed segment whose flush is waiting for an earlier one', async () => {
    const { env, log, pass, crash } = setUp({ config: { 'segment.bytes': '1500' } })
    commit(log, 'a'.repeat(1_000))
    env.disk.syncDelay = () => new Promise(() => undefined)
    commit(log, 'b'.repeat(1_000))
    commit(log, 'c'.repeat(1_000))
    env.disk.syncDelay = undefined
    await pass(2_000)
    expect(readValues(crash('nothing')).map(value => value?.[0])).toEqual(['a', 'b', 'c'])
  })

  it('retries a locked file', async () => {
    const { env, log, pass, crash } = setUp()
    commit(log, 'a')
    env.disk.hold('data/t-0/00000000000000000000.log', 1_500, 'nothing')
    await pass(2_500)
    expect(readValues(crash('nothing'))).toEqual(['a'])
  })

  it('takes the directory offline if a sync fails', async () => {
    const { env, log, pass, listWarnings } = setUp()
    commit(log, 'a')
    env.disk.refuse = operation => (operation === 'syncDirectory' ? 'io' : undefined)
    await pass(3_000)
    expect(listWarnings()).toEqual(['error log-directory.offline'])
  })

  it.each([true, false])('syncs what a killed broker left (syncing: %s), and warns only after a reboot', async isOn => {
    const { directory, log, pass, crash, listWarnings } = setUp({ options: { syncsInBackground: isOn } })
    directory.startMaintenance({ highWatermarkCheckpointMs: 100 })
    commit(log, 'a')
    await pass(200)
    crash('everything')
    await pass(2_000)
    expect(listWarnings()).toEqual([])
    expect(readValues(crash('nothing'))).toEqual(['a'])
    expect(listWarnings()).toEqual(['warn log-directory.unclean-reboot'])
  })

  it('is silent about a reboot after a clean shutdown', () => {
    const { directory, log, crash, listWarnings } = setUp()
    commit(log, 'a')
    directory.close(1)
    expect(crash('nothing').highWatermark).toBe(1)
    expect(listWarnings()).toEqual([])
  })

  it.each([
    [500, []],
    [1_500, ['warn log-directory.sync-slow']],
  ])('with syncs of %i ms, logs %j', async (syncMs, warnings) => {
    const { log, pass, listWarnings } = setUp({ syncMs })
    for (let index = 0; index < 40; index++) {
      commit(log, 'a')
      await pass(500, 500)
    }
    expect(listWarnings()).toEqual(warnings)
  })

  it('overlaps the syncs of many logs', async () => {
    const { directory, log, pass, crash } = setUp({ syncMs: 50 })
    for (let partition = 1; partition < 30; partition++)
      commit(directory.createLog({ topic: 't', partition, topicId, config: {} }), 'a')
    commit(log, 'last')
    await pass(2_000, 50)
    expect(readValues(crash('nothing'))).toEqual(['last'])
  })
})

it('tells a loss in a crash from a lost directory', () => {
  const { env, log, crash } = setUp()
  commit(log, 'a')
  env.disk.open('data/log-end-journal', 'write').sync()
  expect([...crash('nothing').missing, wholeLogMissing].map(isLostInCrash)).toEqual([true, false])
})

it('takes a slightly different boot time for the same boot', () => {
  expect([isSameBoot('1000000', '1002000'), isSameBoot('1000000', '2000000')]).toEqual([true, false])
})

it.each<[Record<string, string>, number]>([
  [{}, 30_000],
  [{ 'log.retention.check.interval.ms': '500' }, 500],
  [{ 'log.retention.check.interval.ms': '500', 'log.initial.task.delay.ms': '9000' }, 9_000],
])('with %j, retention first runs after %i ms', (properties, delayMs) => {
  const { env, directory, log } = setUp({ config: { 'retention.ms': '1' }, options: { syncsInBackground: false } })
  commit(log, 'a')
  const config = brokerConfig(new Map(Object.entries({ 'node.id': '1', ...properties })), () => undefined)
  directory.startMaintenance(maintenanceIntervals(config))
  env.advance(delayMs - 1)
  expect(log.logStartOffset).toBe(0)
  env.advance(1)
  expect(log.logStartOffset).toBe(1)
})

it('skips the retention checks while they are suspended', () => {
  const { env, directory, log } = setUp({ config: { 'retention.ms': '1' }, options: { syncsInBackground: false } })
  commit(log, 'a')
  let isSuspended = true
  directory.startMaintenance({ retentionCheckMs: 500, isRetentionSuspended: () => isSuspended })
  env.advance(1_000)
  expect(log.logStartOffset).toBe(0)
  isSuspended = false
  env.advance(500)
  expect(log.logStartOffset).toBe(1)
})
