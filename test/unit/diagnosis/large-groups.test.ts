import { expect, it } from 'vitest'
import { diagnoseGroup } from '../../../src-main/diagnosis/groups/diagnose-group.ts'
import type { GroupDetail } from '../../../src-main/contract/views/groups.ts'
import { held, member, reading } from './group-samples.ts'

/** A group that is stuck on one partition of each topic, with a member for each. `onRead` counts how often it is examined. */
function createStuckGroup(topics: number, onRead: () => void = () => undefined) {
  const counted = <Item extends object>(item: Item): Item =>
    new Proxy(item, { get: (target, field) => (onRead(), Reflect.get(target, field)) })
  const ids = Array.from({ length: topics }, (_, index) => `m${index}`)
  const at = (seconds: number): GroupDetail => {
    const detail = reading(
      seconds,
      ids.map(id => [0, 50, id]),
    )
    const partitions = detail.partitions.map(it => counted({ ...it, topic: `t${it.partition}`, partition: 0 }))
    return { ...detail, partitions, members: ids.map(id => counted(member(id, 'app'))) }
  }
  return { earlier: at(0), detail: at(200), held: ids.map(id => counted({ ...held, topic: `other-${id}` })) }
}

it('examines a group in linear time', () => {
  const countReads = (topics: number): number => {
    let reads = 0
    diagnoseGroup(createStuckGroup(topics, () => (reads += 1)))
    return reads
  }
  expect(countReads(400)).toBeLessThanOrEqual(2.1 * countReads(200))
})

it('limits the lists of a finding, and says so', () => {
  const { findings, standing } = diagnoseGroup(createStuckGroup(250))
  expect(standing).toHaveLength(250)
  expect(findings).toMatchObject([
    { sentence: 'g is stuck on 250 partitions.', topics: { length: 100 }, about: { records: { length: 100 } } },
  ])
  expect(findings[0]?.evidence).toContain('Only 100 of the 250 partitions are listed. Only 100 of the 250 topics are listed.')
  expect(findings[0]?.cure).toContain('t0-0 @ 0, t1-0 @ 0, t2-0 @ 0 and 247 more.')
})
