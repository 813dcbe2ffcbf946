import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { TargetAssignment } from '../../../../../broker-core/broker/coordinator/groups/common/members.ts'
import { assignShares } from '../../../../../broker-core/broker/coordinator/groups/share/assignor.ts'

type Targets = ReadonlyMap<string, TargetAssignment>

const upTo = (count: number) => Array.from({ length: count }, (_, index) => index)
const named = (topics: TargetAssignment | undefined) =>
  [...(topics ?? [])].flatMap(([topicId, partitions]) => [...partitions].map(partition => `${topicId}-${partition}`))

/** `subscriptions` has the topics of each member; topics and members are named by their position. */
function assigned(subscriptions: readonly (readonly number[])[], sizes: readonly number[], before: Targets = new Map()) {
  const topics = new Map(sizes.map((size, topic) => [`t${topic}`, new Set(upTo(size))]))
  const members = subscriptions.map((own, index) => ({
    memberId: `m${index}`,
    topics: new Set(own.map(topic => `t${topic}`)),
    previousTarget: before.get(`m${index}`) ?? new Map(),
  }))
  const targets = assignShares(members, topics)
  const held = members.map(({ memberId }) => named(targets.get(memberId)))
  return { targets, held, readers: named(topics).map(partition => held.filter(own => own.includes(partition)).length) }
}

const alike = (count: number, sizes: readonly number[], before?: Targets) =>
  assigned(
    upTo(count).map(() => upTo(sizes.length)),
    sizes,
    before,
  )

const topicSizes = fc.array(fc.integer({ min: 1, max: 7 }), { minLength: 1, maxLength: 3 })
const memberCount = fc.integer({ min: 1, max: 25 })
const sum = (numbers: readonly number[]) => numbers.reduce((total, number) => total + number, 0)

describe('the assignor of share groups', () => {
  it('SH-01: after any history, partitions have equally many members, members equally many partitions, and nobody is idle', () => {
    const history = fc.array(fc.tuple(memberCount, topicSizes), { minLength: 1, maxLength: 5 })
    fc.assert(
      fc.property(history, steps => {
        let before: Targets = new Map()
        for (const [count, sizes] of steps) {
          const { targets, held, readers } = alike(count, sizes, before)
          const counts = held.map(own => own.length)
          expect(new Set(readers)).toEqual(new Set([Math.ceil(count / sum(sizes))]))
          expect(Math.min(...counts)).toBeGreaterThanOrEqual(Math.max(Math.max(...counts) - 1, 1))
          expect(alike(count, sizes, targets).held).toEqual(held)
          before = targets
        }
      }),
    )
  })

  it('SH-01: with enough partitions, a new member takes its share and nothing else moves', () => {
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 8 }), fc.integer({ min: 9, max: 40 }), (count, size) => {
        const before = alike(count, [size])
        const { held } = alike(count + 1, [size], before.targets)
        const moved = held.flatMap((own, index) => own.filter(partition => before.held[index]?.includes(partition) !== true))
        expect(moved).toEqual(held[count])
        expect(moved).toHaveLength(Math.floor(size / (count + 1)))
      }),
    )
  })

  it('SH-01: with different subscriptions, members read only their own topics, and each such partition is read', () => {
    const subscriptions = fc.array(fc.subarray([0, 1, 2], { minLength: 1 }), { minLength: 1, maxLength: 9 })
    fc.assert(
      fc.property(subscriptions, subscriptions, (earlier, wishes) => {
        const sizes = [1, 2, 5]
        const { held } = assigned(wishes, sizes, assigned(earlier, sizes).targets)
        const partitionsOf = (topics: readonly number[]) => topics.flatMap(it => upTo(sizes[it] ?? 0).map(at => `t${it}-${at}`))
        expect(new Set(held.flat())).toEqual(new Set(partitionsOf(wishes.flat())))
        for (const [index, own] of held.entries()) {
          expect(own).not.toEqual([])
          expect(partitionsOf(wishes[index] ?? [])).toEqual(expect.arrayContaining(own))
        }
      }),
    )
  })
})
