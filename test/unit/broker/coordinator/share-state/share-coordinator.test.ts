import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { remoteStore } from '../../../../../broker-core/broker/coordinator/share-state/remote-store.ts'
import { routedStore } from '../../../../../broker-core/broker/coordinator/share-state/routed-store.ts'
import { defaultShareStateSettings } from '../../../../../broker-core/broker/coordinator/share-state/settings.ts'
import { startShareCoordinator } from '../../../../../broker-core/broker/coordinator/share-state/share-coordinator.ts'
import { combinedBatches } from '../../../../../broker-core/broker/coordinator/share-state/state-batches.ts'
import type { ShareStateChange, StateBatch } from '../../../../../broker-core/broker/coordinator/share-state/store.ts'
import { createCoordinatorPorts, MemoryFactLog } from '../../../../helpers/fakes/coordinator-ports.ts'

const batch = (firstOffset: number, lastOffset: number, deliveryState = 2, deliveryCount = 1): StateBatch => ({
  firstOffset,
  lastOffset,
  deliveryState,
  deliveryCount,
})

const change = (part: Partial<ShareStateChange>): ShareStateChange => ({
  stateEpoch: 2,
  leaderEpoch: 3,
  startOffset: 0,
  deliveryCompleteCount: 0,
  stateBatches: [],
  ...part,
})

const settings = { ...defaultShareStateSettings, updatesPerSnapshot: 3 }

async function scene() {
  const at = createCoordinatorPorts()
  at.metadata.put('__share_group_state', 1)
  const id = { groupId: 'workers', topicId: at.metadata.put('jobs', 2).topicId, partition: 0 }
  const coordinator = startShareCoordinator(at, settings)
  /** Lets time pass, and the promises that wait for it. */
  async function pass(durationMs = 0) {
    for (let turn = 0; turn < 30; turn++) await Promise.resolve(at.time.advance(turn === 0 ? durationMs : 0))
  }
  const run = async <Value>(answer: Promise<Value>) => (await Promise.all([answer, pass()]))[0]
  const elect = (log: MemoryFactLog) => run(Promise.resolve(coordinator.leadership.elected(log)))
  const log = new MemoryFactLog(0, 0)
  await elect(log)
  await run(coordinator.initialize(id, { stateEpoch: 2, startOffset: 0 }))
  await run(coordinator.read(id, 3))
  return { at, id, coordinator, log, run, pass, elect }
}

it('SH-05: for each offset from the start on, the highest delivery count is kept, and then the highest state', () => {
  const anyBatch = fc.tuple(fc.nat(30), fc.nat(8), fc.constantFrom(0, 2, 3, 4), fc.nat(2))
  const anyList = fc.array(anyBatch.map(([first, more, state, count]) => batch(first, first + more, state, count)))
  fc.assert(
    fc.property(anyList, anyList, fc.nat(10), (first, second, startOffset) => {
      const combined = combinedBatches(combinedBatches([], first, 0), second, startOffset)
      const ranksAt = (batches: readonly StateBatch[], offset: number) =>
        batches
          .filter(one => one.firstOffset <= offset && offset <= one.lastOffset)
          .map(one => 10 * one.deliveryCount + one.deliveryState)
      for (let offset = 0; offset < 40; offset++) {
        const written = offset < startOffset ? [] : ranksAt([...first, ...second], offset)
        expect(ranksAt(combined, offset)).toEqual(written.length === 0 ? [] : [Math.max(...written)])
      }
      for (const [index, one] of combined.entries())
        expect(ranksAt(combined.slice(index + 1), one.lastOffset + 1)).not.toEqual(ranksAt([one], one.lastOffset))
    }),
  )
})

describe('the share coordinator', () => {
  it('DISK-56: rejects a write on a full disk, like an offset commit', async () => {
    const { coordinator, id, log, run } = await scene()
    log.hasRoomFor = 'all-but-commits'
    expect(await run(coordinator.write(id, change({ startOffset: 1 })))).toMatchObject({ error: 'COORDINATOR_NOT_AVAILABLE' })
    expect(await run(coordinator.read(id, 4))).toMatchObject({ error: 'NONE' })
  })

  it.each([
    [{ leaderEpoch: 2 }, 'FENCED_LEADER_EPOCH'],
    [{ stateEpoch: 1 }, 'FENCED_STATE_EPOCH'],
    [{ leaderEpoch: -1 }, 'INVALID_REQUEST'],
    [{ stateBatches: [batch(5, 4)] }, 'INVALID_REQUEST'],
  ])('SH-05: refuses a write with %j, also after it has moved', async (part, error) => {
    const { coordinator, elect, id, log, run } = await scene()
    await elect(log.successor())
    expect((await run(coordinator.write(id, change({ ...part, startOffset: 9 })))).error).toBe(error)
    expect(await run(coordinator.summary(id))).toMatchObject({ startOffset: 0 })
  })

  it('SH-05: keeps the start offset and its count when an earlier write arrives late', async () => {
    const { coordinator, id, run } = await scene()
    await run(coordinator.write(id, change({ startOffset: 10, deliveryCompleteCount: 1, stateBatches: [batch(12, 12)] })))
    await run(coordinator.write(id, change({ startOffset: 4, deliveryCompleteCount: 5, stateBatches: [batch(5, 12, 0)] })))
    expect(await run(coordinator.summary(id))).toMatchObject({ startOffset: 10, deliveryCompleteCount: 1 })
    expect(await run(coordinator.read(id, 3))).toMatchObject({ stateBatches: [batch(10, 11, 0), batch(12, 12)] })
  })

  it('SH-21: deletes the log before new snapshots of all share partitions, and then leaves it alone', async () => {
    const { coordinator, elect, id, log, pass, run } = await scene()
    const cold = { ...id, partition: 1 }
    await run(coordinator.initialize(cold, { stateEpoch: 1, startOffset: 77 }))
    for (let offset = 1; offset <= 9; offset++)
      await run(coordinator.write(id, change({ stateBatches: [batch(offset, offset)] })))
    const endOffset = log.logEndOffset
    for (let round = 0; round < 2; round++) await pass(settings.pruneIntervalMs)
    expect([log.logStartOffset, log.logEndOffset]).toEqual([endOffset, endOffset + 2])
    await elect(Object.assign(log.successor(), { logStartOffset: endOffset }))
    expect(await run(coordinator.read(id, 3))).toMatchObject({ stateEpoch: 2, startOffset: 0, stateBatches: [batch(1, 9)] })
    expect(await run(coordinator.summary(cold))).toMatchObject({ startOffset: 77 })
  })

  it('SH-21: deletes nothing while the new snapshots are not replicated', async () => {
    const { log, pass } = await scene()
    log.hold(log.logEndOffset)
    await pass(settings.pruneIntervalMs)
    for (let round = 0; round < 3; round++) await pass(settings.writeTimeoutMs)
    expect([log.logStartOffset, log.logEndOffset]).toEqual([0, 3])
  })

  it('forgets the share partitions of a deleted topic', async () => {
    const { at, coordinator, elect, id, log, pass, run } = await scene()
    at.metadata.drop('jobs')
    await pass()
    at.metadata.put('jobs', 2)
    await elect(log.successor())
    expect(await run(coordinator.summary(id))).toMatchObject({ error: 'NONE', startOffset: -1 })
  })
})

describe('the store of share state', () => {
  async function routed() {
    const parts = await scene()
    const { at, coordinator } = parts
    const unreachable = remoteStore(() => Promise.reject(new Error('refused')))
    const storeAt = (nodeId: number) => (nodeId === 1 ? coordinator : unreachable)
    const createTopic = async () => at.metadata.put('__share_group_state', 1)
    return { ...parts, store: routedStore({ ...at, createTopic, storeAt }) }
  }

  it('creates its topic, and follows the coordinator from a broker that is down', async () => {
    const { at, id, pass, store } = await routed()
    at.metadata.topics.delete('__share_group_state')
    at.metadata.leader = 2
    const answer = store.write(id, change({ startOffset: 5 }))
    await pass(1_000)
    at.metadata.leader = 1
    await pass(1_000)
    expect(await answer).toEqual({ error: 'NONE' })
  })

  it.each(['time has passed', 'it is closed'])('gives up when %s', async how => {
    const { at, id, pass, store } = await routed()
    at.metadata.leader = -1
    const answer = store.summary(id)
    if (how === 'it is closed') store.close()
    else await pass(11_000)
    expect(await answer).toEqual({ error: 'COORDINATOR_NOT_AVAILABLE' })
  })
})
