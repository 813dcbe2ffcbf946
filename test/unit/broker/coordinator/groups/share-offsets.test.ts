import { describe, expect, it } from 'vitest'
import { groupRecord } from '../../../../../broker-core/broker/coordinator/groups/group-record.ts'
import { FactBatches } from '../../../../../broker-core/broker/coordinator/runtime/fact-batches.ts'
import type { PersistedRecord } from '../../../../../broker-core/broker/coordinator/runtime/machine.ts'
import { shareGroupStatePartitionMetadataRecord } from '../../../../../broker-core/kafka/protocol/persisted/group/share-group.ts'
import { topicOf } from '../../../../helpers/fakes/coordinator-ports.ts'
import { commit, groupId, now, watch } from './group-fixture.ts'
import { shareBeat, type ShareFixture, createShareFixture, Worker } from './share-fixture.ts'

const altering = (at: ShareFixture, partitionIndex: number, startOffset: number, topicName = 'orders') =>
  at.coordinator.alterShareOffsets(groupId, [{ topicName, partitions: [{ partitionIndex, startOffset }] }])

async function alter(...wanted: Parameters<typeof altering>) {
  const answer = await now(wanted[0], altering(...wanted))
  return answer.error === 'NONE' ? answer.topics[0]?.partitions[0]?.error : answer.error
}

async function forget(at: ShareFixture, topic = 'orders') {
  const answer = await now(at, at.coordinator.deleteShareOffsets(groupId, [topic]))
  return answer.error === 'NONE' ? answer.topics[0]?.error : answer.error
}

async function positions(at: ShareFixture) {
  const answer = await now(at, at.coordinator.describeShareOffsets(groupId, null))
  if (answer.error !== 'NONE') return answer.error
  return answer.topics.flatMap(({ partitions }) =>
    partitions.map(it => (it.error === 'NONE' ? [it.startOffset, it.lag] : it.error)),
  )
}

const remove = (at: ShareFixture) => now(at, at.coordinator.deleteGroup(groupId))

async function emptyGroup(): Promise<ShareFixture> {
  const at = await createShareFixture()
  await shareBeat(at)
  await shareBeat(at, { memberEpoch: -1 })
  return at
}

describe('offsets of a share group', () => {
  it('SH-11: the lag leaves out records that are done, and is unknown without a start or an end', async () => {
    const at = await emptyGroup()
    at.store.states.set('orders-0', { stateEpoch: 1, startOffset: 10, deliveryCompleteCount: 4 })
    at.store.states.set('orders-2', { stateEpoch: 1, startOffset: 7, deliveryCompleteCount: 0 })
    at.ends.set(0, 30).set(1, 30)
    expect(await positions(at)).toEqual([
      [10, 16],
      [-1, -1],
      [7, -1],
    ])
    at.store.failing.add('orders-1')
    expect(await positions(at)).toContain('COORDINATOR_NOT_AVAILABLE')
  })

  it('SH-11: nothing is altered or deleted while the group has a member', async () => {
    const at = await createShareFixture()
    await shareBeat(at)
    const before = new Map(at.store.states)
    expect([await alter(at, 0, 5), await forget(at), await remove(at)]).toEqual(Array(3).fill('NON_EMPTY_GROUP'))
    expect(at.store.states).toEqual(before)
  })

  it('SH-11: offsets may be set before the first member comes, who then starts there', async () => {
    const at = await createShareFixture()
    expect([await alter(at, 3, 0), await alter(at, 0, 0, 'missing')]).toEqual(Array(2).fill('UNKNOWN_TOPIC_OR_PARTITION'))
    expect([await alter(at, 0, -5), await remove(at)]).toEqual(['INVALID_REQUEST', 'GROUP_ID_NOT_FOUND'])
    // The store refuses a state epoch that does not grow.
    expect([await alter(at, 1, 5), await alter(at, 1, 8)]).toEqual(['NONE', 'NONE'])
    await at.failover()
    await shareBeat(at)
    // SH-06: the group now has offsets for the topic, so the other partitions start at 0.
    expect(await positions(at)).toEqual([
      [0, -1],
      [8, -1],
      [0, -1],
    ])
  })

  it('SH-11: an offset that could not be altered stays as it was', async () => {
    const at = await emptyGroup()
    await alter(at, 0, 5)
    at.store.failing.add('orders-0')
    expect(await alter(at, 0, 9)).toBe('COORDINATOR_NOT_AVAILABLE')
    at.store.failing.clear()
    await at.failover()
    expect(at.store.states.get('orders-0')?.startOffset).toBe(5)
  })

  it('SH-10: changes of one group run in their order, and only so many wait', async () => {
    const at = await createShareFixture()
    let open = () => {}
    at.store.gate = new Promise(resolve => (open = resolve))
    const changes = Array.from({ length: 101 }, (_, offset) => watch(altering(at, 0, offset)))
    await at.time.settle()
    expect(changes.flatMap(({ value }) => value?.error ?? [])).toEqual(['COORDINATOR_NOT_AVAILABLE'])
    open()
    await at.time.settle()
    expect(at.store.states.get('orders-0')?.startOffset).toBe(99)
  })

  it('SH-11: deleting offsets deletes the state, and the next member starts in a later state epoch', async () => {
    const at = await emptyGroup()
    const stateEpoch = at.store.states.get('orders-0')?.stateEpoch ?? Infinity
    expect(await forget(at)).toBe('NONE')
    expect([at.store.states.size, await positions(at)]).toEqual([0, []])
    expect([await forget(at), await forget(at, 'missing')]).toEqual(Array(2).fill('UNKNOWN_TOPIC_OR_PARTITION'))
    await shareBeat(at)
    expect(at.store.states.get('orders-0')?.stateEpoch).toBeGreaterThan(stateEpoch)
  })

  it('SH-10: a deletion that failed is finished by the next coordinator, and the topic is not used before', async () => {
    const at = await emptyGroup()
    await alter(at, 1, 5)
    at.store.failing.add('orders-1')
    expect([await forget(at), await alter(at, 0, 1)]).toEqual(Array(2).fill('COORDINATOR_NOT_AVAILABLE'))
    const worker = new Worker(at)
    await worker.beat()
    expect(worker.partitions).toEqual([])
    at.store.failing.clear()
    await at.failover()
    await worker.beat()
    expect(worker.partitions).toHaveLength(3)
    expect(at.store.states.get('orders-1')?.startOffset).toBe(-1)
  })

  it('SH-11: a group is deleted only with its state, and then its id is free', async () => {
    const at = await emptyGroup()
    at.store.failing.add('orders-1')
    expect(await remove(at)).toBe('COORDINATOR_NOT_AVAILABLE')
    at.store.failing.clear()
    expect([await remove(at), at.store.states.size]).toEqual(['NONE', 0])
    await at.failover()
    expect(await now(at, commit(at, 1))).toEqual(['NONE'])
  })
})

describe('SH-06: the initial start offset of a share partition', () => {
  const startOffsets = (at: ShareFixture, topic = 'orders') =>
    [...at.store.states]
      .filter(([key]) => key.startsWith(topic))
      .toSorted(([one], [other]) => one.localeCompare(other))
      .map(([, { startOffset }]) => startOffset)

  it('is 0 for a partition that is added while members are running', async () => {
    const at = await createShareFixture()
    const worker = new Worker(at)
    await worker.beat()
    at.metadata.put('orders', 5)
    await worker.beat()
    expect(startOffsets(at)).toEqual([-1, -1, -1, 0, 0])
  })

  it('is 0 for a partition that is added while the group is empty, also after a coordinator failover', async () => {
    const at = await emptyGroup()
    at.metadata.put('orders', 4)
    await at.failover()
    await shareBeat(at)
    expect(startOffsets(at)).toEqual([-1, -1, -1, 0])
  })

  it('stays 0 for an added partition when its initialization is retried by the next coordinator', async () => {
    const at = await emptyGroup()
    at.metadata.put('orders', 4)
    at.store.failing.add('orders-3')
    await shareBeat(at)
    at.store.failing.clear()
    await at.failover()
    expect(startOffsets(at)).toEqual([-1, -1, -1, 0])
  })

  it.each([[['orders-2']], [['orders-0', 'orders-1', 'orders-2']]])(
    'is left to the reset policy for a new topic, even if %j had to be retried',
    async failing => {
      const at = await createShareFixture()
      for (const key of failing) at.store.failing.add(key)
      await shareBeat(at)
      at.store.failing.clear()
      await at.failover()
      expect(startOffsets(at)).toEqual([-1, -1, -1])
    },
  )

  it('is left to the reset policy after the offsets were deleted', async () => {
    const at = await emptyGroup()
    await forget(at)
    at.metadata.put('orders', 4)
    await shareBeat(at)
    expect(startOffsets(at)).toEqual([-1, -1, -1, -1])
  })

  it('is left to the reset policy for a recreated topic', async () => {
    const at = await emptyGroup()
    at.metadata.drop('orders')
    at.metadata.put('orders', 4, { topicId: 'againxxxxxxxxxxxxxxxxA' })
    await shareBeat(at)
    expect(startOffsets(at, 'again')).toEqual([-1, -1, -1, -1])
  })
})

describe('records that only Kafka writes', () => {
  async function load(at: ShareFixture, records: readonly PersistedRecord[]): Promise<void> {
    const batches = new FactBatches(at.facts.batchBytesMax)
    for (const record of records) batches.add(record)
    for (const batch of batches.take(0, at)) at.facts.append(batch)
    await at.failover()
  }

  it('SH-10: a partition whose offset Kafka was altering keeps its state', async () => {
    const at = await createShareFixture()
    at.store.states.set('orders-0', { stateEpoch: 1, startOffset: 5, deliveryCompleteCount: 0 })
    const topics = [{ topicId: topicOf('orders', 3).topicId, topicName: 'orders', partitions: [0] }]
    const ledger = { initializingTopics: topics, initializedTopics: topics, deletingTopics: [] }
    await load(at, [groupRecord(shareGroupStatePartitionMetadataRecord, { groupId }, ledger)])
    expect(await positions(at)).toEqual([[5, -1]])
    expect(await alter(at, 0, 6)).toBe('NONE')
  })
})
