import { expect, it } from 'vitest'
import { beat, Consumer, createConsumerFixture, joinWishes } from './consumer-fixture.ts'

it('CG-08: a change is repeated until the member reports it back', async () => {
  const at = await createConsumerFixture()
  const all = (await beat(at, joinWishes)).assignment
  await new Consumer(at, 'm2').beat()
  const { assignment: half } = await beat(at, { memberEpoch: 1, ownedPartitions: all })
  expect(half?.[0]?.partitions).toHaveLength(3)
  for (const ownedPartitions of [null, all])
    expect((await beat(at, { memberEpoch: 1, ownedPartitions })).assignment).toEqual(half)
  const { assignment, memberEpoch } = await beat(at, { memberEpoch: 1, ownedPartitions: half })
  expect([assignment, (await beat(at, { memberEpoch })).assignment]).toEqual([null, null])
})
