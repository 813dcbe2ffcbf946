import { describe, expect, it } from 'vitest'
import { Consumer, createConsumerFixture, converge, describeGroup } from './consumer-fixture.ts'
import { groupId } from './group-fixture.ts'

describe('configuration of a group', () => {
  it.each([
    ['within the bounds', '50000', '9000', 50_000, 9_000],
    ['below them', '1', '1', 45_000, 5_000],
    ['above them', '999999', '999999', 60_000, 15_000],
    ['no numbers', 'soon', '', 45_000, 5_000],
  ])('CG-13: session timeout and heartbeat interval %s', async (_what, session, interval, sessionMs, intervalMs) => {
    const at = await createConsumerFixture()
    const configs = new Map([
      ['consumer.session.timeout.ms', session],
      ['consumer.heartbeat.interval.ms', interval],
    ])
    at.metadata.groupConfigs.set(groupId, configs)
    expect((await new Consumer(at, 'm1').beat()).heartbeatIntervalMs).toBe(intervalMs)
    await at.time.advance(sessionMs - 1)
    expect((await describeGroup(at)).members.length).toBe(1)
    await at.time.advance(2)
    expect((await describeGroup(at)).members.length).toBe(0)
  })
})

describe('the interval between assignments', () => {
  const partitionsOfTwo = async (at: Awaited<ReturnType<typeof createConsumerFixture>>, waitMs: number) => {
    const [first, second] = [new Consumer(at, 'm1'), new Consumer(at, 'm2')]
    await first.beat()
    await second.beat()
    await at.time.advance(waitMs)
    await converge(first, second)
    return [first.count, second.count]
  }

  it('CG-04: a member that joins within it gets its share afterwards, and at once without one', async () => {
    const consumerAssignmentIntervalMs = () => 2_000
    expect(await partitionsOfTwo(await createConsumerFixture({ consumerAssignmentIntervalMs }), 1_000)).toEqual([6, 0])
    expect(await partitionsOfTwo(await createConsumerFixture({ consumerAssignmentIntervalMs }), 2_000)).toEqual([3, 3])
    expect(await partitionsOfTwo(await createConsumerFixture(), 0)).toEqual([3, 3])
  })

  it("CG-13: a group has its own interval, within the broker's limits", async () => {
    const at = await createConsumerFixture({ consumerAssignmentIntervalMsMax: 3_000 })
    at.metadata.groupConfigs.set(groupId, new Map([['consumer.assignment.interval.ms', '9000']]))
    expect(await partitionsOfTwo(at, 2_999)).toEqual([6, 0])
    const other = await createConsumerFixture({ consumerAssignmentIntervalMsMax: 3_000 })
    other.metadata.groupConfigs.set(groupId, new Map([['consumer.assignment.interval.ms', '9000']]))
    expect(await partitionsOfTwo(other, 3_000)).toEqual([3, 3])
  })
})
