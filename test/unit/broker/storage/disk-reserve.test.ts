import { setImmediate as nextTurn } from 'node:timers/promises'
import { describe, expect, it, vi } from 'vitest'
import { isOwnClient } from '../../../../broker-core/broker/cluster/listeners/client-hold.ts'
import { computeReserveBytes, DiskReserve } from '../../../../broker-core/broker/storage/directory/disk-reserve.ts'
import type { PartitionLog } from '../../../../broker-core/broker/storage/partition-log.ts'
import { DiskError } from '../../../../broker-core/kafka/env/disk.ts'
import { assignmentOf, replicaWorld } from '../replication/replica-world.ts'
import { append, batchOf, createTestLog, readAll, type TestStorage, testStorage } from '../../../helpers/fakes/storage-env.ts'

const mebibyte = 2 ** 20
const reserveBytes = 100 * mebibyte
const emptyDirectory = { path: 'data', logs: () => [] }

function leave(env: TestStorage, freeBytes: number): void {
  env.disk.freeBytes = freeBytes
  env.advance(100)
}

function setUp(config: Record<string, string> = {}) {
  const env = testStorage()
  const { directory, log } = createTestLog(env, config, { reserveBytes })
  const listFiles = (folder: string) => env.disk.list(folder).filter(name => /\.log|t-0/.test(name))
  const pass = async (seconds: number) => {
    for (let step = 0; step < 10 * seconds; step++) {
      env.advance(100)
      await nextTurn()
    }
  }
  return { env, directory, log, listFiles, pass }
}

function produce(log: PartitionLog, batch = batchOf([{}]), more = {}) {
  const result = log.appendAsLeader(batch, { leaderEpoch: 0, origin: 'client', ...more })
  log.advanceHighWatermark(log.logEndOffset)
  return result.ok ? result.firstOffset : result.rejection
}

describe('DISK-56: the reserve', () => {
  it.each([
    [256, 10_000, 256],
    [256, 500, 50],
    [256, 20, 8],
    [0, 20, 0],
  ])('of %i MiB on a disk of %i MiB is %i MiB', (configured, total, expected) => {
    expect(computeReserveBytes(configured * mebibyte, { totalBytes: total * mebibyte, freeBytes: 0 })).toBe(expected * mebibyte)
  })

  it('rejects new records with the reason, and accepts them again as soon as there is space', () => {
    const { env, log } = setUp()
    leave(env, reserveBytes)
    expect(produce(log)).toBe(0)
    env.disk.freeBytes = reserveBytes - 1
    expect(produce(log)).toEqual({
      error: 'POLICY_VIOLATION',
      message: expect.stringContaining(
        'The disk of data is nearly full (104 MB free), so new records are rejected. Delete a topic, all of its records',
      ),
    })
    env.disk.freeBytes = reserveBytes
    expect(produce(log)).toBe(1)
  })

  it('acknowledges the retry of a batch that is already in the log, and gives all later ones the same error', () => {
    const { env, log } = setUp()
    const createBatch = (baseSequence: number) => batchOf([{}], { producerId: 7, producerEpoch: 0, baseSequence })
    produce(log, createBatch(0))
    leave(env, 0)
    const rejected = { error: 'POLICY_VIOLATION' }
    expect([0, 1, 2].map(sequence => produce(log, createBatch(sequence)))).toMatchObject([0, rejected, rejected])
  })

  it('is for coordinators and, down to 1 MiB, for seeds, schemas and dead-letter records', () => {
    const { env, log } = setUp()
    const produceAs = (clientId: string) => produce(log, undefined, { isOwnClient: isOwnClient(clientId) })
    const rejected = { error: 'POLICY_VIOLATION' }
    leave(env, mebibyte)
    const clientIds = ['brokerbench-setup', 'schema-registry', 'broker-1-coordinator', 'shop']
    expect(clientIds.map(produceAs)).toMatchObject([0, 1, 2, rejected])
    leave(env, mebibyte - 1)
    expect([produceAs('brokerbench-setup'), produce(log, undefined, { origin: 'coordinator' })]).toMatchObject([rejected, 3])
  })

  it.each([
    [reserveBytes / 2, true, true],
    [reserveBytes / 2 - 1, false, true],
    [mebibyte, false, true],
    [mebibyte - 1, false, false],
  ])('with %i bytes free, admits commits: %s, and other records of coordinators: %s', (freeBytes, ...expected) => {
    const { env, log } = setUp()
    leave(env, freeBytes)
    expect([true, false].map(isCommit => log.admitCoordinated(100, { isCommit }))).toEqual(expected)
  })

  it('holds against a burst between two timed measurements, and a roomy disk is measured rarely', () => {
    const env = testStorage()
    const measure = vi.spyOn(env.disk, 'space')
    const reserve = new DiskReserve(emptyDirectory, reserveBytes, env)
    env.disk.freeBytes = 10_000 * mebibyte
    // Each batch has three replicas, and two other leaders are as busy.
    while (reserve.admit(mebibyte, 'client') && env.disk.freeBytes > 0) env.disk.freeBytes -= 9 * mebibyte
    expect(env.disk.freeBytes).toBeGreaterThanOrEqual(reserveBytes - 9 * mebibyte)
    expect(measure.mock.calls.length).toBeLessThan(30)
  })

  it('leaves room for the copies of records that followers have not fetched yet', () => {
    const { env, log } = setUp()
    for (let count = 0; count < 4; count++) append(log, [{ value: 'x'.repeat(500_000) }])
    log.advanceHighWatermark(2)
    leave(env, reserveBytes + 5_900_000)
    expect(produce(log)).toMatchObject({ message: expect.stringContaining('replication is still in progress') })
    expect(produce(log)).toBe(4)
  })

  it('rejects a batch that would take most of it', () => {
    const env = testStorage()
    env.disk.freeBytes = reserveBytes
    expect(new DiskReserve(emptyDirectory, reserveBytes, env).admit(51 * mebibyte, 'client')).toBe(false)
  })

  it.each([
    () => ({ totalBytes: 0, freeBytes: 0 }),
    () => {
      throw new DiskError('io', 'data', 'not supported')
    },
  ])('rejects nothing if the free space is unknown (%#)', space => {
    const { env, log } = setUp()
    env.disk.space = space
    expect(produce(log)).toBe(0)
  })

  it.each([
    ['in sync', 0, 100_000, mebibyte, true],
    ['in sync, without any space', 0, 100_000, mebibyte - 1, false],
    ['slightly behind', 5, 100, 0, true],
    ['far behind, with half of the reserve', 5, 100_000, reserveBytes / 2, true],
    ['far behind, with less', 5, 100_000, reserveBytes / 2 - 1, false],
  ])('and a follower that is %s', (_name, highWatermark, valueBytes, freeBytes, isAppended) => {
    const { env, replica } = replicaWorld({}, { reserveBytes })
    replica.assign(assignmentOf({ leader: 2 }))
    leave(env, freeBytes)
    const chunks = [batchOf([{ value: 'x'.repeat(valueBytes) }])]
    expect(replica.appendFromLeader(chunks, { highWatermark, logStartOffset: 0, leaderEpoch: 1 })).toBe(isAppended)
    expect([replica.log.logEndOffset, replica.isOffline]).toEqual([isAppended ? 1 : 0, false])
  })

  it('postpones compaction', async () => {
    const { env, directory, log, pass } = setUp({ 'cleanup.policy': 'compact' })
    for (const value of ['old', 'new']) append(log, [{ key: 'k', value }])
    log.advanceHighWatermark(2)
    await directory.maintainNow('t', 0, 'roll')
    directory.startMaintenance({ cleanerBackoffMs: 500 })
    leave(env, reserveBytes / 2 - 1)
    await pass(2)
    expect([readAll(log).length, directory.failure]).toEqual([2, undefined])
    leave(env, reserveBytes / 2)
    await pass(2)
    expect(readAll(log).map(record => record.value)).toEqual(['new'])
  })

  it('frees deleted records and topics at once, but only while space is short', async () => {
    const { env, directory, log, listFiles, pass } = setUp()
    append(log, [{}, {}])
    log.advanceHighWatermark(2)
    log.advanceLogStartOffset(2)
    directory.startMaintenance()
    await pass(2)
    expect(listFiles('data/t-0')).toEqual(['00000000000000000000.log'])
    leave(env, reserveBytes - 1)
    await pass(2)
    expect(listFiles('data/t-0')).toEqual(['00000000000000000002.log'])
    // Another broker has freed its replica first.
    leave(env, 2 * reserveBytes)
    directory.deleteLog('t', 0)
    await pass(2)
    expect(listFiles('data')).toEqual([])
  })

  it.for([
    ['-1', [3]],
    ['1', []],
  ] as const)('with retention.ms=%s, keeps only the records that are still due to stay', async ([retentionMs, kept]) => {
    const { env, directory, log, pass } = setUp({ 'retention.ms': retentionMs })
    append(log, [{}, {}])
    log.advanceHighWatermark(2)
    await directory.maintainNow('t', 0, 'roll')
    append(log, [{}, {}])
    log.advanceHighWatermark(4)
    log.advanceLogStartOffset(3)
    directory.startMaintenance()
    leave(env, 0)
    await pass(2)
    expect(readAll(log).map(record => record.offset)).toEqual(kept)
  })
})
