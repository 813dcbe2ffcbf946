import { expect, it } from 'vitest'
import { beat, Consumer, createConsumerFixture, describeGroup, joinWishes } from './consumer-fixture.ts'
import { join, watch } from './group-fixture.ts'

it('CG-09: a static member is replaced in a full group, which still refuses other members', async () => {
  const at = await createConsumerFixture({ consumerGroupSizeMax: 1 })
  await new Consumer(at, 'm1', { instanceId: 'i1' }).beat()
  const replacement = new Consumer(at, 'm2', { instanceId: 'i1' })
  expect((await replacement.beat()).error).toBe('UNRELEASED_INSTANCE_ID')
  await beat(at, { memberId: 'm1', memberEpoch: -2, instanceId: 'i1' })
  expect((await new Consumer(at, 'm3', { instanceId: 'i2' }).beat()).error).toBe('GROUP_MAX_SIZE_REACHED')
  expect([(await replacement.beat()).error, replacement.count]).toEqual(['NONE', 6])
})

it('CG-09, CG-11: a static member upgrades a full classic group, which still refuses other members', async () => {
  const at = await createConsumerFixture({ consumerGroupSizeMax: 1 })
  const joined = watch(join(at, { groupInstanceId: 'i1', apiVersion: 5 }))
  await at.time.advance(at.settings.initialRebalanceDelayMs * 2)
  expect(joined.value?.error).toBe('NONE')
  expect((await beat(at, joinWishes)).error).toBe('GROUP_MAX_SIZE_REACHED')
  expect((await beat(at, { ...joinWishes, instanceId: 'i1' })).error).toBe('NONE')
})

it('CG-09: a member that rejoins with another instance id releases its former one', async () => {
  const at = await createConsumerFixture()
  await beat(at, { ...joinWishes, instanceId: 'old' })
  await beat(at, { ...joinWishes, instanceId: 'new' })
  await at.failover()
  expect((await beat(at, { ...joinWishes, memberId: 'm2', instanceId: 'new' })).error).toBe('UNRELEASED_INSTANCE_ID')
  expect((await beat(at, { ...joinWishes, memberId: 'm2', instanceId: 'old' })).error).toBe('NONE')
})

it('CG-04, CG-09: a static member that returns with another assignor causes a new assignment', async () => {
  const at = await createConsumerFixture()
  await beat(at, { ...joinWishes, instanceId: 'i1', serverAssignor: 'uniform' })
  await beat(at, { memberEpoch: -2, instanceId: 'i1' })
  await beat(at, { ...joinWishes, memberId: 'm2', instanceId: 'i1', serverAssignor: 'range' })
  expect(await describeGroup(at)).toMatchObject({ assignor: 'range', epoch: 2, targetEpoch: 2 })
})

it('CG-12: a partition is described with its owner until the owner has revoked it', async () => {
  const at = await createConsumerFixture()
  const first = new Consumer(at, 'm1')
  const described = async () => (await describeGroup(at)).members[0]?.assigned.map(({ partitions }) => partitions)
  await first.beat()
  await new Consumer(at, 'm2').beat()
  await first.beat()
  expect([first.count, await described()]).toEqual([3, [[0, 1, 2, 3, 4, 5]]])
  await first.beat()
  expect(await described()).toEqual([first.partitions()])
})

it('CG-12: the assignment epoch of an empty group equals its group epoch', async () => {
  const at = await createConsumerFixture()
  const member = new Consumer(at, 'm1')
  await member.beat()
  await member.leave()
  expect(await describeGroup(at)).toMatchObject({ state: 'Empty', epoch: 2, targetEpoch: 2 })
})
