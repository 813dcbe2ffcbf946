import { describe, expect, it } from 'vitest'
import { StorageFailure } from '../../../../broker-core/broker/storage/partition-log.ts'
import { lastingRefusalMs } from '../../../../broker-core/kafka/env/postponed/postponing-disk.ts'
import { fileRules } from '../../../simulation/file-rules.ts'
import { append, createTestLog, openTestDirectory, readAll, testStorage } from './storage-env.ts'

const config = { 'segment.bytes': '300', 'file.delete.delay.ms': '100' }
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

  it('a fetch from a segment that is locked against reading fails alone', async () => {
    const { env, directory, log } = reopenedLog()
    await nextTurn()
    // Only a file that the broker has closed can be locked like this.
    directory.readyForCopy(1)
    env.disk.hold(firstSegment, 60_000, 'nothing')
    const query = { fromOffset: 0, belowOffset: 4, maxBytes: 1_000, atLeastOneBatch: true, toleratesLocks: true }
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
    const closed = directory.settleAndClose(2)
    for (let round = 0; round < 50; round++) {
      await nextTurn()
      env.advance(20)
    }
    await closed
    expect(new TextDecoder().decode(env.disk.bytesOf('data/recovery-point-offset-checkpoint'))).toBe('0\n1\nt 0 5\n')
  })
})
