import { describe, expect, it, vi } from 'vitest'
import { FollowerLoop } from '../../../../broker-core/broker/replication/follower-loop.ts'
import { Partition } from '../../../../broker-core/broker/replication/partition.ts'
import type {
  FollowerFetch,
  FollowerFetchAnswer,
  LeaderEndpoint,
  LeaderLogBounds,
} from '../../../../broker-core/broker/replication/ports.ts'
import { DiskError } from '../../../../broker-core/kafka/env/disk.ts'
import { createTestLog, testStorage } from '../../../helpers/fakes/storage-env.ts'
import { batchOf, limitByHand } from './replica-world.ts'

const turns = async () => {
  for (let turn = 0; turn < 20; turn++) await Promise.resolve()
}

function ground(limit = limitByHand(), mayDiskFail = false) {
  const env = testStorage()
  const { directory, log } = createTestLog(env)
  const assignment = {
    replicas: [1, 2],
    isr: [1, 2],
    leader: 1,
    leaderEpoch: 4,
    partitionEpoch: 1,
    leaderRecoveryState: 0,
  } as const
  const partition = new Partition(log, 2, assignment, {
    clock: env.clock,
    timers: env.timers,
    logger: env.logger,
    isrChannel: { alterIsr: () => new Promise(() => {}) },
    brokers: { activeEpochOf: () => 1, isAlive: () => true },
    replicaLagTimeMaxMs: 30_000,
    storageFailed: failure => {
      if (!mayDiskFail) throw failure
    },
  })
  const asked: { request: FollowerFetch; answer: (answer: FollowerFetchAnswer) => void }[] = []
  const bounds: ((answer: LeaderLogBounds) => void)[] = []
  const endpoint: LeaderEndpoint = {
    fetch: request => new Promise(answer => asked.push({ request, answer })),
    logBounds: () => new Promise(answer => bounds.push(answer)),
    close: () => {},
  }
  const bugs: unknown[] = []
  const loop = new FollowerLoop(
    {
      clock: env.clock,
      timers: env.timers,
      logger: env.logger,
      limit,
      connect: async () => endpoint,
      bug: error => bugs.push(error),
    },
    { leaderId: 1, maxWaitMs: 500, minBytes: 1, partitionMaxBytes: 1e6, responseMaxBytes: 1e6, backoffMs: 1000 },
  )
  const follow = (leaderEpoch: number, isr: readonly number[] = [1, 2]) => {
    partition.assign({ ...assignment, isr, leaderEpoch, partitionEpoch: leaderEpoch })
    loop.follow(partition, leaderEpoch)
  }
  const answerOf = (error: string, records: readonly Uint8Array[] = [], logStartOffset = 0): FollowerFetchAnswer => {
    const recordsSizeBytes = records.reduce((sum, chunk) => sum + chunk.length, 0)
    const position = { highWatermark: 0, logStartOffset }
    return {
      error: 'NONE',
      sessionId: 7,
      partitions: [{ topicId: partition.topicId, partition: 0, error, ...position, records, recordsSizeBytes }],
    }
  }
  return { asked, answerOf, bounds, bugs, directory, env, follow, loop, partition }
}

describe('follower loop', () => {
  it('REPL-16: an error for the previous epoch does not stop following in the new one', async () => {
    const { asked, answerOf, bugs, follow } = ground()
    follow(4)
    await turns()
    expect(asked[0]?.request.positions[0]?.currentLeaderEpoch).toBe(4)
    follow(5)
    asked[0]?.answer(answerOf('FENCED_LEADER_EPOCH'))
    await turns()
    expect(asked[1]?.request.positions[0]?.currentLeaderEpoch).toBe(5)
    expect(bugs).toEqual([])
  })

  it("REPL-14: the range of the leader's log does not matter for a replica that was removed meanwhile", async () => {
    const { asked, answerOf, bounds, bugs, follow, loop, partition } = ground()
    follow(4)
    await turns()
    asked[0]?.answer(answerOf('NONE', [batchOf('a', 'b')]))
    await turns()
    asked[1]?.answer(answerOf('OFFSET_OUT_OF_RANGE'))
    await turns()
    loop.unfollow(partition)
    partition.goOffline()
    partition.log.close()
    bounds[0]?.({ error: 'NONE', logStartOffset: 0, logEndOffset: 1 })
    await turns()
    expect(bounds).toHaveLength(1)
    expect(bugs).toEqual([])
  })

  it('DISK-39: pauses a replica while a locked file keeps it from appending', async () => {
    const { asked, answerOf, directory, env, follow, partition } = ground()
    directory.readyForCopy(1)
    env.disk.hold('data/t-0/00000000000000000000.log', 500, 'nothing')
    follow(4)
    await turns()
    asked[0]?.answer(answerOf('NONE', [batchOf('a', 'b')]))
    await turns()
    expect([asked.length, partition.log.logEndOffset]).toEqual([1, 0])
    env.advance(500)
    await turns()
    asked[1]?.answer(answerOf('NONE', [batchOf('a', 'b')]))
    await turns()
    expect(partition.log.logEndOffset).toBe(2)
  })

  it('RET-08: does not report a new log start if the disk fails while storing it', async () => {
    const { asked, answerOf, env, follow, partition } = ground(limitByHand(), true)
    env.disk.makeDirectory('data/log-start-offset-checkpoint.tmp')
    follow(4)
    await turns()
    asked[0]?.answer(answerOf('NONE', [batchOf('a', 'b')], 1))
    await turns()
    expect([partition.isOffline, partition.log.logStartOffset]).toEqual([true, 1])
    expect(asked[1]?.request.positions[0]?.logStartOffset).toBe(0)
  })

  it.each([4, 5])('RET-08: reports a new log start once a retry has stored it, in leader epoch %i', async leaderEpoch => {
    const { asked, answerOf, env, follow, loop, partition } = ground()
    const checkpoint = 'data/log-start-offset-checkpoint'
    const respond = async (answer: FollowerFetchAnswer) => {
      asked.at(-1)?.answer(answer)
      await turns()
      return asked.at(-1)?.request.positions[0]
    }
    const empty = { ...answerOf('NONE'), partitions: [] }
    const flush = vi.spyOn(partition.log, 'flushLogStartOffset').mockImplementation(() => {
      throw new DiskError('busy', checkpoint, 'locked')
    })
    follow(4)
    await turns()
    expect(await respond(answerOf('NONE', [batchOf('a', 'b')], 1))).toMatchObject({ fetchOffset: 2, logStartOffset: 0 })
    if (leaderEpoch > 4) {
      loop.unfollow(partition)
      follow(leaderEpoch)
    }
    expect((await respond(empty))?.logStartOffset ?? 0).toBe(0)
    flush.mockRestore()
    expect(await respond(empty)).toMatchObject({ logStartOffset: 1 })
    expect(new TextDecoder().decode(env.disk.bytesOf(checkpoint))).toContain('t 0 1')
  })

  it('REPL-16: after a refusal in its own epoch it waits for newer metadata', async () => {
    const { asked, answerOf, env, follow } = ground()
    follow(4)
    await turns()
    asked[0]?.answer(answerOf('FENCED_LEADER_EPOCH'))
    await turns()
    env.advance(60_000)
    await turns()
    expect(asked.slice(1).flatMap(({ request }) => request.positions)).toEqual([])
    follow(5)
    env.advance(2_000)
    await turns()
    expect(asked.at(-1)?.request.positions[0]?.currentLeaderEpoch).toBe(5)
  })
})

describe('a follower loop with a replication throttle', () => {
  it('LEAD-12: outside of the ISR it requests only what the throttle allows, counts it, and pauses', async () => {
    const limit = limitByHand(100)
    const { asked, answerOf, env, follow } = ground(limit)
    follow(4, [1])
    await turns()
    expect(asked[0]?.request.positions[0]?.maxBytes).toBe(100)
    const batch = batchOf('x'.repeat(200))
    asked[0]?.answer(answerOf('NONE', [batch]))
    await turns()
    expect(limit.taken).toBe(batch.length)
    env.advance(200)
    await turns()
    expect(asked).toHaveLength(1)
    limit.room = 1000
    env.advance(250)
    await turns()
    expect(asked).toHaveLength(2)
    expect(asked[1]?.request.positions[0]).toMatchObject({ fetchOffset: 1, maxBytes: 1000 - batch.length })
  })

  it('LEAD-12: in the ISR the throttle does not affect it', async () => {
    const limit = limitByHand(0)
    const { asked, follow } = ground(limit)
    follow(4)
    await turns()
    expect(asked[0]?.request.positions[0]?.maxBytes).toBe(1e6)
  })
})
