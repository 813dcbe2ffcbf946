import { describe, expect, it } from 'vitest'
import type { PartitionLog } from '../../../../broker-core/broker/storage/partition-log.ts'
import {
  append,
  createTestLog,
  openTestDirectory,
  readAll,
  type TestStorage,
  testStorage,
} from '../../../helpers/fakes/storage-env.ts'

/** What `work` does to the files of the partition. */
function operationsOf(env: TestStorage, work: () => void): string[] {
  const seen: string[] = []
  env.disk.refuse = (operation, path) => void (path.includes('/t-0') && seen.push(operation))
  work()
  env.disk.refuse = () => undefined
  return seen
}

function reopened(env: TestStorage) {
  const directory = openTestDirectory(env)
  return { directory, log: directory.log('t', 0) as PartitionLog }
}

describe('logs in which nothing happens', () => {
  it('one without records is never synced, neither while the broker runs nor at its stop', () => {
    const env = testStorage()
    const { directory, log } = createTestLog(env)
    log.beginLeaderEpoch(0)
    directory.startMaintenance()
    expect(operationsOf(env, () => env.advance(120_000))).toEqual([])
    expect(operationsOf(env, () => directory.close(1)).filter(it => it.startsWith('sync'))).toEqual([])
  })

  it('one that was not written since the start is not touched at the stop, also under a new leader epoch', () => {
    const env = testStorage()
    const first = createTestLog(env)
    append(first.log, [{ value: 'a' }])
    first.directory.close(1)
    const { directory, log } = reopened(env)
    log.beginLeaderEpoch(4)
    expect(operationsOf(env, () => directory.close(2))).toEqual([])
    expect(readAll(reopened(env).log).map(it => it.value)).toEqual(['a'])
  })

  it('an epoch is written as soon as it has a record', () => {
    const env = testStorage()
    const { directory, log } = createTestLog(env)
    append(log, [{}])
    log.beginLeaderEpoch(4)
    directory.startMaintenance()
    env.advance(6_000)
    append(log, [{}], {}, 4)
    env.advance(6_000)
    expect(new TextDecoder().decode(env.disk.bytesOf('data/t-0/leader-epoch-checkpoint'))).toBe('0\n2\n0 0\n4 1\n')
  })

  it('one that was empty at a clean stop keeps its topic id through a loss of power once it has flushed records', () => {
    const env = testStorage()
    const first = createTestLog(env)
    first.directory.close(1)
    const { log } = reopened(env)
    append(log, [{ value: 'a' }])
    log.flush()
    env.disk.restart('nothing')
    const after = reopened(env).log
    expect([after.topicId, readAll(after).length]).toEqual([first.log.topicId, 1])
  })

  it('the files of a deleted one are removed in the background, and a failure there takes the directory offline', async () => {
    const env = testStorage()
    const { directory } = createTestLog(env, { 'file.delete.delay.ms': '10' })
    directory.deleteLog('t', 0)
    env.disk.refuse = operation => (operation === 'remove' ? 'io' : undefined)
    env.advance(10)
    expect(directory.failure).toBeUndefined()
    await expect.poll(() => directory.failure?.message).toContain('-delete')
  })
})
