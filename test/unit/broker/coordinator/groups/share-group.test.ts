import { describe, expect, it } from 'vitest'
import { beat, joinWishes } from './consumer-fixture.ts'
import { commit, groupId, join, now, watch } from './group-fixture.ts'
import { shareBeat, type ShareFixture, createShareFixture, shareRequest, Worker } from './share-fixture.ts'

const all = ['orders-0', 'orders-1', 'orders-2']

async function membersOf(at: ShareFixture): Promise<string[] | string> {
  const group = await now(at, at.coordinator.describeShareGroup(groupId))
  return 'error' in group ? group.error : [...group.members.keys()]
}

describe('members of a share group', () => {
  it('SH-01 SH-10: get their partitions in the answer to their join, and then only what changes', async () => {
    const at = await createShareFixture()
    const worker = new Worker(at)
    expect(await worker.beat()).toMatchObject({ error: 'NONE', heartbeatIntervalMs: 5_000 })
    expect(worker.partitions).toEqual(all)
    expect([...at.store.states.keys()]).toEqual(all)
    const written = at.facts.logEndOffset
    expect(await worker.beat()).toMatchObject({ error: 'NONE', assignment: null })
    expect(at.facts.logEndOffset).toBe(written)
  })

  it('SH-01: a new member does not wait for others to give up partitions, and those of one that left return', async () => {
    const at = await createShareFixture()
    const [first, second] = [new Worker(at, 'm1'), new Worker(at, 'm2')]
    await first.beat()
    await second.beat()
    expect([first.partitions, second.partitions]).toEqual([all, ['orders-2']])
    await first.beat()
    expect(first.partitions).toEqual(['orders-0', 'orders-1'])
    expect(await first.leave()).toMatchObject({ error: 'NONE', memberEpoch: -1 })
    await second.beat()
    expect(second.partitions).toEqual(all)
  })

  it('SH-01: a member that missed an answer gets it again, and other epochs are fenced', async () => {
    const at = await createShareFixture()
    const { memberEpoch } = await shareBeat(at)
    await shareBeat(at, { memberId: 'm2' })
    const lost = await shareBeat(at, { memberEpoch })
    expect(lost.assignment).not.toBeNull()
    expect(await shareBeat(at, { memberEpoch })).toEqual(lost)
    for (const wrong of [memberEpoch - 1, lost.memberEpoch + 1])
      expect((await shareBeat(at, { memberEpoch: wrong })).error).toBe('FENCED_MEMBER_EPOCH')
    expect((await shareBeat(at, { memberId: 'stranger', memberEpoch })).error).toBe('UNKNOWN_MEMBER_ID')
  })

  it.each([
    [{ groupId: ' ' }, 'INVALID_REQUEST'],
    [{ memberId: '' }, 'INVALID_REQUEST'],
    [{ rackId: '' }, 'INVALID_REQUEST'],
    [{ memberEpoch: -2 }, 'INVALID_REQUEST'],
    [{ subscribedTopicNames: [] }, 'INVALID_REQUEST'],
    [{ memberEpoch: 3 }, 'GROUP_ID_NOT_FOUND'],
    [{ memberEpoch: -1 }, 'GROUP_ID_NOT_FOUND'],
  ])('SH-01: %j is refused with %s, and creates nothing', async (wishes, error) => {
    const at = await createShareFixture()
    expect((await shareBeat(at, wishes)).error).toBe(error)
    expect(await membersOf(at)).toBe('GROUP_ID_NOT_FOUND')
  })

  it('SH-10: follow subscriptions, and topics that are created, extended, deleted and created again', async () => {
    const at = await createShareFixture()
    const worker = new Worker(at)
    const after = async (change: () => unknown) => {
      await change()
      await worker.beat()
      await worker.beat()
      return worker.partitions
    }
    expect(await after(() => worker.beat({ subscribedTopicNames: ['late'] }))).toEqual([])
    expect(await after(() => at.metadata.put('late', 1))).toEqual(['late-0'])
    const first = at.store.states.get('late-0')
    expect(await after(() => at.metadata.put('late', 2))).toEqual(['late-0', 'late-1'])
    expect(at.store.states.get('late-0')).toBe(first)
    expect(await after(() => at.metadata.drop('late'))).toEqual([])
    expect(await now(at, at.coordinator.describeShareGroup(groupId))).toMatchObject({ ledger: { initialized: new Map() } })
    expect(await after(() => at.metadata.put('late', 1, { topicId: 'againxxxxxxxxxxxxxxxxA' }))).toEqual(['again-0'])
    expect(await after(() => worker.beat({ subscribedTopicNames: ['orders'] }))).toEqual(all)
  })

  it('SH-10: a partition is assigned only when it has a state; meanwhile members return early', async () => {
    const at = await createShareFixture()
    at.metadata.put('other', 1)
    at.store.failing.add('orders-1')
    const worker = new Worker(at)
    expect((await worker.beat({ subscribedTopicNames: ['orders', 'other'] })).heartbeatIntervalMs).toBe(10)
    expect(worker.partitions).toEqual(['other-0'])
    await at.time.advance(30_000)
    expect((await worker.beat()).heartbeatIntervalMs).toBe(5_000)
    at.store.failing.clear()
    await at.time.advance(5_000)
    await worker.beat()
    expect(worker.partitions).toEqual([...all, 'other-0'])
  })

  it('SH-10: a join is answered although the share coordinator hangs, and does not undo a leave that overtook it', async () => {
    const at = await createShareFixture()
    at.store.gate = new Promise(() => {})
    const joined = watch(at.coordinator.shareHeartbeat(shareRequest({})))
    await at.time.settle()
    await shareBeat(at, { memberEpoch: -1 })
    expect(joined.isThere).toBe(false)
    await at.time.advance(500)
    expect(joined.value).toMatchObject({ error: 'NONE', assignment: [] })
    expect(await membersOf(at)).toEqual([])
  })

  it('SH-09 SH-10: a new coordinator knows members and states, finishes initializing, and watches sessions', async () => {
    const at = await createShareFixture()
    at.metadata.put('orders', 1)
    const worker = new Worker(at)
    await worker.beat()
    at.metadata.put('orders', 3)
    at.store.failing.add('orders-1')
    await worker.beat()
    await shareBeat(at, { memberId: 'silent', subscribedTopicNames: ['missing'] })
    const first = at.store.states.get('orders-0')
    at.store.failing.clear()
    await at.failover()
    expect(at.store.states.has('orders-1')).toBe(true)
    expect(at.store.states.get('orders-0')).toBe(first)
    await at.time.advance(44_999)
    await worker.beat()
    expect(worker.partitions).toEqual(all)
    await at.time.advance(1)
    expect(await membersOf(at)).toEqual(['m1'])
  })

  it('SH-09: the settings of the group count within the limits of the broker, and an empty group stays', async () => {
    const at = await createShareFixture({ shareGroupSizeMax: 2 })
    const own = { 'session.timeout.ms': '50000', 'heartbeat.interval.ms': '99000', 'assignment.interval.ms': '2000' }
    at.metadata.groupConfigs.set(groupId, new Map(Object.entries(own).map(([name, value]) => [`share.${name}`, value])))
    const [first, second] = [new Worker(at, 'm1'), new Worker(at, 'm2')]
    expect((await first.beat()).heartbeatIntervalMs).toBe(15_000)
    await second.beat()
    expect([first.partitions, second.partitions]).toEqual([all, []])
    expect((await shareBeat(at, { memberId: 'm3' })).error).toBe('GROUP_MAX_SIZE_REACHED')
    await at.time.advance(49_999)
    await second.beat()
    expect(second.partitions).toEqual(['orders-2'])
    await at.time.advance(1)
    expect(await membersOf(at)).toEqual(['m2'])
    await at.time.advance(at.settings.offsetsRetentionCheckIntervalMs * 2)
    expect(await membersOf(at)).toEqual([])
  })
})

describe('the type of a group', () => {
  it('SH-08: consumers cannot use the id of a share group, even of an empty one', async () => {
    const at = await createShareFixture()
    await shareBeat(at)
    await shareBeat(at, { memberEpoch: -1 })
    expect((await now(at, join(at))).error).toBe('INCONSISTENT_GROUP_PROTOCOL')
    expect((await beat(at, joinWishes)).error).toBe('GROUP_ID_NOT_FOUND')
    expect(await now(at, commit(at, 1))).toBe('GROUP_ID_NOT_FOUND')
    expect(await now(at, at.coordinator.deleteOffsets({ groupId, partitions: [] }))).toBe('GROUP_ID_NOT_FOUND')
    expect(await membersOf(at)).toEqual([])
  })

  it('SH-08: share consumers cannot use the id of another group, and lists tell the types apart', async () => {
    const at = await createShareFixture()
    await now(at, commit(at, 1))
    expect(await shareBeat(at)).toMatchObject({ error: 'GROUP_ID_NOT_FOUND', message: 'Group readers is not a share group.' })
    await shareBeat(at, { groupId: 'queue' })
    const listed = await now(at, at.coordinator.listGroups({ states: new Set(), types: new Set(['share']) }))
    expect(listed.groups).toEqual([{ groupId: 'queue', protocolType: 'share', state: 'Stable', type: 'share' }])
  })

  it('SH-08: without share.version nothing is served', async () => {
    const at = await createShareFixture()
    const { coordinator, metadata } = at
    metadata.features.delete('share.version')
    const answers = await Promise.all([
      shareBeat(at),
      coordinator.describeShareOffsets(groupId, null),
      coordinator.alterShareOffsets(groupId, []),
      coordinator.deleteShareOffsets(groupId, []),
    ])
    expect([await membersOf(at), ...answers.map(({ error }) => error)]).toEqual(Array(5).fill('UNSUPPORTED_VERSION'))
  })
})
