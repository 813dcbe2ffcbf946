import { describe, expect, it } from 'vitest'
import { Consumer, createConsumerFixture } from './consumer-fixture.ts'
import { type GroupFixture, createGroupFixture, groupId, join, leave, now, stableGroup, sync } from './group-fixture.ts'

/** The rebalances that the coordinator has reported: members before and after, and the reason. */
const rebalances = ({ logged }: GroupFixture): string[] =>
  logged
    .filter(line => line.startsWith('info coordinator.rebalanced '))
    .map(line => JSON.parse(line.slice('info coordinator.rebalanced '.length)) as Record<string, unknown>)
    .map(({ membersBefore, membersAfter, reason }) => `${membersBefore} → ${membersAfter}: ${reason}`)

describe('the reasons for rebalances of a classic group', () => {
  it('names the members that joined, once for the whole rebalance', async () => {
    const at = await createGroupFixture()
    await stableGroup(at, 5)
    expect(rebalances(at)).toEqual(['0 → 5: client-0 joined, client-1 joined, client-2 joined and 2 more'])
  })

  it('says who left, in the words of the client, and reports nothing for heartbeats', async () => {
    const at = await createGroupFixture()
    const [only] = await stableGroup(at)
    const memberId = only?.memberId ?? ''
    at.logged.length = 0
    await now(at, at.coordinator.leaveGroup({ groupId, members: [{ memberId, groupInstanceId: null, reason: 'closed' }] }))
    expect(rebalances(at)).toEqual(['1 → 0: client-0 left (closed)'])
  })

  it('says who sent no heartbeat, and how long the rebalance took', async () => {
    const at = await createGroupFixture()
    const [stays] = await stableGroup(at, 2)
    at.logged.length = 0
    // The first member joins again as soon as the session of the second one is over.
    await at.time.advance(9_000)
    await now(at, at.coordinator.heartbeat({ groupId, groupInstanceId: null, ...stays! }))
    await at.time.advance(2_000)
    const joined = await now(at, join(at, { memberId: stays!.memberId, clientId: 'client-0' }))
    await at.time.advance(500)
    await now(at, sync(at, joined, { [stays!.memberId]: 'all' }))
    expect(rebalances(at)).toEqual(['2 → 1: client-1 sent no heartbeat in time'])
    expect(at.logged.at(-1)).toContain('"tookMs":1500')
  })

  it('reports nothing that a new coordinator only loads', async () => {
    const at = await createGroupFixture()
    await stableGroup(at, 2)
    at.logged.length = 0
    await at.failover()
    expect(rebalances(at)).toEqual([])
  })

  it('does not report a group that nobody joined', async () => {
    const at = await createGroupFixture()
    await now(at, leave(at, { memberId: 'unknown' }))
    expect(rebalances(at)).toEqual([])
  })
})

describe('the reasons for rebalances of a consumer group', () => {
  it('reports a rebalance when all members have what they were given', async () => {
    const at = await createConsumerFixture()
    const [first, second] = [new Consumer(at, 'm1'), new Consumer(at, 'm2')]
    for (let round = 0; round < 3; round++) await first.beat()
    expect(rebalances(at)).toEqual(['0 → 1: client joined'])
    await second.beat()
    expect(rebalances(at)).toHaveLength(1)
    for (let round = 0; round < 3; round++) for (const member of [first, second]) await member.beat()
    expect(rebalances(at).slice(1)).toEqual(['1 → 2: client joined'])
  })

  it('says when a session ended or topics changed', async () => {
    const at = await createConsumerFixture()
    const member = new Consumer(at, 'm1')
    for (let round = 0; round < 3; round++) await member.beat()
    at.logged.length = 0
    at.metadata.put('orders', 12)
    for (let round = 0; round < 3; round++) await member.beat()
    await at.time.advance(60_000)
    expect(rebalances(at)).toEqual(['1 → 1: subscriptions or topics changed', '1 → 0: client sent no heartbeat in time'])
  })
})
