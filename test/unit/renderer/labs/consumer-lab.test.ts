import { expect, it } from 'vitest'
import type { ConsumerLabItem, TimedConsumerLabEvent, LabMemberView } from '../../../../src-main/contract/views/lab-consumer.ts'
import { appendItem } from '../../../../src-renderer/features/labs/consumer/run-history.ts'
import type { RunHistory } from '../../../../src-renderer/features/labs/consumer/run-history.ts'
import { layoutGroupStage } from '../../../../src-renderer/features/labs/consumer/stage-layout.ts'
import { describeEvent, describeMemberState } from '../../../../src-renderer/features/labs/consumer/texts.ts'

const partition = { lag: 0, repeated: 0, missed: 0 }
const item = (atMs: number, changes: ConsumerLabItem['changes'] = []): ConsumerLabItem => ({
  atMs,
  changes,
  members: [],
  partitions: [partition, partition],
  news: [],
})
const member = (number: number, partitions: readonly number[], some: Partial<LabMemberView> = {}): LabMemberView => ({
  member: number,
  state: 'running',
  isSlow: false,
  partitions,
  processed: 0,
  generation: 1,
  givenUpAtMs: null,
  ...some,
})

it('shows which member consumed a partition, and when none did', () => {
  const items = [
    item(100, [{ atMs: 40, partition: 0, member: 1 }]),
    item(200),
    item(9_000, [
      { atMs: 5_000, partition: 0, member: null },
      { atMs: 8_000, partition: 0, member: 2 },
    ]),
  ]
  const story = items.reduce<RunHistory | undefined>(appendItem, undefined)
  expect(story?.strips).toEqual([
    [
      { fromMs: 0, toMs: 40, member: null },
      { fromMs: 40, toMs: 5_000, member: 1 },
      { fromMs: 5_000, toMs: 8_000, member: null },
      { fromMs: 8_000, toMs: null, member: 2 },
    ],
    [{ fromMs: 0, toMs: null, member: null }],
  ])
  const later = appendItem(story, item(200_000, [{ atMs: 200_000, partition: 0, member: 1 }]))
  expect(later.strips[0]).toHaveLength(2)
  expect(later.strips[1]).toBe(story?.strips[1])
})

it('puts every partition in a card or on the shelf', () => {
  const silent = member(1, [0, 1], { state: 'killed' })
  const layout = layoutGroupStage([silent, member(2, [1])], 3, 1_000)
  const [first, second] = layout.cards.map(({ x }) => x)
  expect(
    layout.chips.map(({ x, y }) => (y === layout.shelfY ? 'shelf' : x >= (second ?? 0) ? 'm2' : x >= (first ?? 0) && 'm1')),
  ).toEqual(['m1', 'm2', 'shelf'])
  expect(layout.shelved).toBe(1)
})

it.each([
  [1, 60, 900],
  [20, 60, 1_008],
  [20, 1, 600],
  [0, 6, 1_008],
])('fits %i members with %i partitions into %i px without overlaps', (members, partitions, widthPx) => {
  const views = Array.from({ length: members }, (_, index) => {
    const own = Array.from({ length: partitions }, (__, one) => one).filter(one => one % members === index)
    return member(index + 1, own)
  })
  const { cards, chips, cardWidthPx, chipPx, heightPx } = layoutGroupStage(views, partitions, widthPx)
  expect(Math.max(0, ...cards.map(({ x }) => x + cardWidthPx))).toBeLessThanOrEqual(widthPx)
  expect(Math.max(...chips.map(({ x }) => x + chipPx))).toBeLessThanOrEqual(widthPx + chipPx)
  expect(Math.max(...chips.map(({ y }) => y + chipPx))).toBeLessThanOrEqual(heightPx)
  expect(new Set(chips.map(({ x, y }) => `${x} ${y}`)).size).toBe(partitions)
})

it('explains what a rebalance changed, and how long it interrupted consumption', () => {
  const shared: Extract<TimedConsumerLabEvent, { readonly kind: 'shared' }> = {
    atMs: 0,
    kind: 'shared',
    isFirst: false,
    moved: 2,
    unread: 2,
    interrupted: 0,
    gapMs: 6_040,
    pauseMs: 0,
    idle: 0,
  }
  expect(describeEvent(shared)).toBe(
    '2 partitions moved, and no member consumed them for 6 s. The others were consumed without interruption.',
  )
  expect(describeEvent({ ...shared, moved: 3, interrupted: 5, pauseMs: 20 })).toBe(
    '3 partitions moved, and no member consumed 2 of them for 6 s. 5 more stopped for less than 0.1 s, although they kept their owner.',
  )
  expect(describeEvent({ ...shared, moved: 1, unread: 0, gapMs: 20, interrupted: 4, pauseMs: 340 })).toBe(
    '1 partition moved. 4 more stopped for 0.3 s, although they kept their owner.',
  )
  expect(describeEvent({ ...shared, moved: 0, interrupted: 6, pauseMs: 50, idle: 1 })).toBe(
    'Nothing moved: 6 partitions stopped for 0.1 s, and resumed with the same member. 1 member got no partition: each partition has only one owner.',
  )
})

it('counts down to the time when the group removes a member', () => {
  const killed = member(1, [0], { state: 'killed', givenUpAtMs: 7_000 })
  expect([describeMemberState(killed, 1_000), describeMemberState(killed, 6_100), describeMemberState(killed, 7_200)]).toEqual([
    'killed · expires in 6 s',
    'killed · expires in 1 s',
    'killed',
  ])
})
