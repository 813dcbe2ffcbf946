import { describe, expect, it } from 'vitest'
import type { DescribedGroup, DescribedMember, SampledGroup } from '../../../src-main/sampling/polling/probe.ts'
import { createRebalanceTracker } from '../../../src-main/sampling/groups/rebalance-tracker.ts'

const listed = (group: string, state = 'Stable'): SampledGroup => ({
  group,
  state,
  type: 'classic',
  protocolType: 'consumer',
  coordinatorId: 1,
  topics: [],
  committed: [],
  error: null,
})
const member = (name: string, partitions: readonly number[], id = `${name}-id`): DescribedMember => ({
  memberId: id,
  clientId: name,
  host: '127.0.0.1',
  assignment: partitions.map(partition => ({ topic: 'orders', partition })),
})
const description = (members: readonly DescribedMember[], state = 'Stable', epoch: number | null = null): DescribedGroup => ({
  state,
  epoch,
  members,
})

function trackerOf(group: string) {
  const book = createRebalanceTracker()
  book.startRound([listed(group)])
  return book
}

describe('rebalances', () => {
  it('of a group that appears after the first round start with its first member', () => {
    const book = trackerOf('other')
    book.startRound([listed('g')])
    book.add(5, 'g', description([member('a', [0])]))
    expect(book.events.items.map(it => it.reason)).toEqual(['a joined (0 → 1 members)'])
  })

  it('list who joined and left and which partitions moved; the first description creates no event', () => {
    const book = trackerOf('g')
    book.add(1_000, 'g', description([member('a', [0, 1, 2])]))
    expect(book.events.items).toEqual([])
    book.add(2_000, 'g', description([], 'PreparingRebalance'))
    book.add(3_500, 'g', description([member('a', [0]), member('b', [1, 2])]))
    book.add(4_500, 'g', description([member('a', [0]), member('b', [1, 2])]))
    book.add(5_500, 'g', description([member('b', [0, 1, 2])]))
    expect(book.events.items).toMatchObject([
      { atMs: 3_500, reason: 'b joined (1 → 2 members)', unsettledMs: 1_500, movedTotal: 2, membersBefore: 1, membersAfter: 2 },
      {
        atMs: 5_500,
        reason: 'a left (2 → 1 members)',
        unsettledMs: null,
        movedTotal: 1,
        moved: [{ partition: 0, from: { clientId: 'a' }, to: { clientId: 'b' } }],
      },
    ])
  })

  it('recognize a client that rejoined, moves without new members, and a new epoch alone', () => {
    const book = trackerOf('g')
    book.add(1, 'g', description([member('a', [0, 1])], 'Stable', 4))
    book.add(2, 'g', description([member('a', [0, 1], 'other id')], 'Stable', 6))
    book.add(3, 'g', description([member('a', [0], 'other id')], 'Stable', 7))
    book.add(4, 'g', description([member('a', [0], 'other id')], 'Stable', 8))
    expect(book.events.items.map(it => it.reason)).toEqual([
      'a rejoined',
      '1 partitions were reassigned among the same members',
      'no partition moved (group epoch 7 → 8)',
    ])
  })

  it('describe at most 32 groups per round: rebalancing ones first, the others in turn, empty ones only once', () => {
    const book = createRebalanceTracker()
    const groups = [...Array.from({ length: 60 }, (_, at) => listed(`g${at}`)), listed('empty', 'Empty')]
    const lookRound = (all: readonly SampledGroup[]) => {
      const due = book.startRound(all)
      for (const it of due) book.add(1, it.group, description([], it.state))
      return due.map(it => it.group)
    }
    const seen = [...lookRound(groups), ...lookRound(groups)]
    expect(new Set(seen).size).toBe(61)
    expect(lookRound(groups)).not.toContain('empty')
    expect(lookRound([...groups.slice(0, 59), listed('g59', 'PreparingRebalance')])[0]).toBe('g59')
  })

  it('describe every group in turn, even if all are rebalancing', () => {
    const tracker = createRebalanceTracker()
    const groups = Array.from({ length: 90 }, (_, at) => listed(`g${at}`, 'PreparingRebalance'))
    for (let round = 0; round < 3; round++)
      for (const it of tracker.startRound(groups)) tracker.add(1, it.group, description([], it.state))
    expect(groups.filter(it => tracker.description(it.group) === undefined)).toEqual([])
  })

  it('of one group are remembered, however many another group has', () => {
    const tracker = createRebalanceTracker()
    tracker.startRound([listed('calm'), listed('restless')])
    for (const members of [[], [member('a', [0])]]) tracker.add(1, 'calm', description(members))
    for (let epoch = 0; epoch < 5_000; epoch++) tracker.add(2, 'restless', description([], 'Stable', epoch))
    expect(tracker.recent('calm')?.map(it => it.reason)).toEqual(['a joined (0 → 1 members)'])
  })
})
