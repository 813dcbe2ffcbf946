import { describe, expect, it } from 'vitest'
import type { Log } from '../../../../broker-core/broker/storage/log.ts'
import { type PartitionLog, StorageFailure } from '../../../../broker-core/broker/storage/partition-log.ts'
import { unlessBusy } from '../../../../broker-core/kafka/env/disk.ts'
import { lastingRefusalMs } from '../../../../broker-core/kafka/env/postponed/postponing-disk.ts'
import { fileRules } from '../../../helpers/simulation/file-rules.ts'
import { append, batchOf, createTestLog, openTestDirectory, readAll, testStorage } from '../../../helpers/fakes/storage-env.ts'

const config = { 'segment.bytes': '300', 'file.delete.delay.ms': '100' }
const large = { key: 'k', value: 'x'.repeat(200) }
const firstSegment = 'data/t-0/00000000000000000000.log'

/** A stopped and reopened log of four segments, with the rules of Windows but without a scanner. */
function reopenedLog() {
  const env = testStorage(1, undefined, { ...fileRules.windows, scannedShare: 0 })
  const first = createTestLog(env, config)
  for (let index = 0; index < 4; index++) append(first.log, [{ value: 'x'.repeat(200) }])
  first.directory.close(1)
  const directory = openTestDirectory(env, { configOf: () => config })
  return { env, directory, log: directory.log('t', 0)! }
}

const readRecoveryPoint = (log: PartitionLog): number => (log as Log).recoveryPoint

const nextTurn = (): Promise<void> => new Promise(setImmediate)

describe('DISK-39: files that another program has open', () => {
  it('a topic is deleted and created again while a file of the old one stays open for a minute', async () => {
    const { env, directory } = reopenedLog()
    await nextTurn()
    env.disk.hold(firstSegment, 60_000)
    directory.deleteLog('t', 0)
    const fresh = directory.createLog({ topic: 'T', partition: 0, topicId: 'bbcdefghijklmnopqrstuA', config })
    append(fresh, [{ value: 'new' }])
    for (let second = 0; second < 65; second++) {
      env.advance(1_000)
      await nextTurn()
    }
    append(fresh, [{ value: 'newer' }])
    expect(readAll(fresh).map(record => record.value)).toEqual(['new', 'newer'])
    expect(env.disk.list('data').filter(name => /^t|^#|tmp$/i.test(name))).toEqual(['T-0'])
    expect(directory.failure).toBeUndefined()
  })

  it('a topic is deleted while its last segment is being synced', () => {
    const { env, directory, log } = reopenedLog()
    env.disk.syncDelay = () => new Promise(() => undefined)
    append(log, [{ value: 'x'.repeat(200) }])
    directory.deleteLog('t', 0)
    expect([env.disk.busyCount > 0, directory.failure]).toEqual([true, undefined])
  })

  it('syncs each segment once, even if segments roll faster than they are synced', async () => {
    const { env, log } = reopenedLog()
    await nextTurn()
    const syncedPaths: string[] = []
    env.disk.refuse = (operation, path) => void (operation === 'sync' && path.endsWith('.timeindex') && syncedPaths.push(path))
    env.disk.syncDelay = nextTurn
    for (let index = 0; index < 10; index++) append(log, [large])
    while (readRecoveryPoint(log) < 13) await nextTurn()
    expect(syncedPaths.map(path => Number.parseInt(path.slice('data/t-0/'.length), 10))).toEqual([
      3, 4, 5, 6, 7, 8, 9, 10, 11, 12,
    ])
  })

  it('a deleted log does not go on syncing the files of its successor', async () => {
    const env = testStorage()
    const { directory, log } = createTestLog(env, config)
    env.disk.syncDelay = nextTurn
    for (let index = 0; index < 4; index++) append(log, [large])
    directory.deleteLog('t', 0)
    const successor = directory.createLog({ topic: 't', partition: 0, topicId: 'bbcdefghijklmnopqrstuA', config })
    successor.truncateFullyAndStartAt(2)
    const changeCount = env.disk.changeCount
    for (let turn = 0; turn < 20; turn++) await nextTurn()
    expect(env.disk.changeCount).toBe(changeCount)
  })

  it('a fetch from a segment that is locked against reading fails alone', async () => {
    const { env, directory, log } = reopenedLog()
    await nextTurn()
    // Only a file that the broker has closed can be locked like this.
    directory.readyForCopy(1)
    env.disk.hold(firstSegment, 60_000, 'nothing')
    const query = { fromOffset: 0, belowOffset: 4, maxBytes: 1_000, atLeastOneBatch: true }
    expect(() => log.read(query)).toThrow(expect.objectContaining({ kind: 'busy' }))
    env.advance(60_000)
    expect([log.read(query).nextOffset, directory.failure]).toEqual([1, undefined])
  })

  it('a search by time fails alone, and compaction waits, while a segment is locked against reading', async () => {
    const { env, directory, log } = reopenedLog()
    await nextTurn()
    log.reconfigure({ ...config, 'cleanup.policy': 'compact' })
    log.advanceHighWatermark(4)
    directory.readyForCopy(1)
    env.disk.hold(firstSegment, 60_000, 'nothing')
    expect(() => log.offsetForTime(0, 4)).toThrow(expect.objectContaining({ kind: 'busy' }))
    directory.runCompaction()
    expect(env.events).toEqual([])
    env.advance(60_000)
    directory.runCompaction()
    expect([env.events, directory.failure]).toEqual([['info log.compacted'], undefined])
  })

  it('a lasting refusal takes the directory offline, and the next start finishes the change', async () => {
    const { env, directory } = reopenedLog()
    await nextTurn()
    env.disk.hold(firstSegment, lastingRefusalMs + 5_000)
    directory.deleteLog('t', 0)
    env.advance(lastingRefusalMs + 6_000)
    expect(directory.failure).toBeInstanceOf(StorageFailure)
    directory.abandon()
    expect(openTestDirectory(env).log('t', 0)).toBeUndefined()
  })

  it('a clean stop waits a moment, so that the checkpoints are under their own names', async () => {
    const { env, directory, log } = reopenedLog()
    await nextTurn()
    append(log, [{}])
    env.disk.hold('data/recovery-point-offset-checkpoint', 200)
    const closed = directory.closeAfterPendingFileChanges(2)
    for (let round = 0; round < 50; round++) {
      await nextTurn()
      env.advance(20)
    }
    await closed
    expect(new TextDecoder().decode(env.disk.bytesOf('data/recovery-point-offset-checkpoint'))).toBe('0\n1\nt 0 5\n')
  })
})

/** Two log directories. The first has a log of several segments with an idempotent producer, and all its files are closed. */
async function createLockableLog() {
  const env = testStorage(1, undefined, { ...fileRules.windows, scannedShare: 0 })
  const logConfig = { 'segment.bytes': '700', 'index.interval.bytes': '1' }
  const { directory, log } = createTestLog(env, logConfig)
  for (let baseSequence = 0; baseSequence < 6; baseSequence++)
    append(log, [large], { producerId: 1, producerEpoch: 0, baseSequence })
  log.advanceHighWatermark(3)
  await nextTurn()
  directory.readyForCopy(1)
  return { env, directory, log, logConfig, target: openTestDirectory(env, { path: 'target' }) }
}

type LockableLog = Awaited<ReturnType<typeof createLockableLog>>

const operations: Record<string, (state: LockableLog) => void> = {
  truncation: ({ log }) => log.truncateTo(3),
  'a roll': ({ log }) => (log as Log).roll(),
  'an append that rolls': ({ log }) => void append(log, [large]),
  'a follower’s append': ({ log }) =>
    void log.appendAsFollower(batchOf([large], { baseOffset: 6, leaderEpoch: 2 }), { leaderEpochMax: 2 }),
  'a move': ({ log, logConfig, target }) => {
    target.openFuture(log, logConfig)
    while (target.copyToFuture(log, 300) > 0);
    expect(readAll(target.promoteFuture({ topic: 't', partition: 0, config: logConfig, current: log }))).toHaveLength(6)
  },
}

const summarize = ({ log }: LockableLog) => [log.logEndOffset, log.latestEpoch, log.producers()]

describe('DISK-39: files that are locked against reading for a minute', () => {
  it.each(Object.entries(operations))('%s succeeds or changes nothing, whichever file it is', async (_, operate) => {
    const model = await createLockableLog()
    const paths = model.env.disk.paths().filter(path => path.startsWith('data/t-0/0'))
    const before = summarize(model)
    operate(model)
    for (const path of paths) {
      const state = await createLockableLog()
      state.env.disk.hold(path, 60_000, 'nothing')
      const isDone = unlessBusy(() => (operate(state), true)) === true
      await nextTurn()
      if (!isDone) expect(summarize(state), path).toEqual(before)
      state.env.advance(60_000)
      if (!isDone) operate(state)
      expect([state.directory.failure, summarize(state), readAll(state.log)], path).toEqual([
        undefined,
        summarize(model),
        readAll(model.log),
      ])
    }
  })

  it('appends continue while an index of the active segment is locked', () => {
    const env = testStorage()
    const { directory, log } = createTestLog(env, { 'index.interval.bytes': '1' })
    directory.startMaintenance()
    env.disk.hold('data/t-0/00000000000000000000.index', 60_000, 'nothing')
    for (let index = 0; index < 1_200; index++) append(log, [{}])
    env.advance(70_000)
    expect([readAll(log, 1_100).length, env.events]).toEqual([100, ['warn log-directory.file-locked']])
  })

  it('a locked file of a sealed segment is synced after the next roll', async () => {
    const env = testStorage()
    const { log } = createTestLog(env, config)
    for (let index = 0; index < 2; index++) append(log, [large])
    env.disk.hold('data/t-0/00000000000000000000.timeindex', 60_000, 'nothing')
    await nextTurn()
    expect(readRecoveryPoint(log)).toBe(0)
    env.advance(60_000)
    append(log, [large])
    await nextTurn()
    expect(readRecoveryPoint(log)).toBe(2)
  })
})
