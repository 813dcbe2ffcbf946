import { describe, expect, it } from 'vitest'
import type { Finding, WaitingGroup } from '../../../../src-main/contract/views/findings.ts'
import type { RebalanceEvent } from '../../../../src-main/contract/views/groups.ts'
import { toLag } from '../../../../src-main/contract/lag.ts'
import { formatTimeLag } from '../../../../src-main/shared/wording/lag-text.ts'
import { includeGroupId, omitGroupId } from '../../../../src-renderer/features/groups/lag-text.ts'
import { assignColours } from '../../../../src-renderer/features/groups/lag/group-colours.ts'
import { findHeadlineWait, type LagCauses } from '../../../../src-renderer/features/groups/lag/lag-causes.ts'
import {
  findExplainedLine,
  findLaggiestGroups,
  findScale,
  selectInitialGroups,
} from '../../../../src-renderer/features/groups/lag/lag-lines.ts'
import { orderGroups } from '../../../../src-renderer/features/groups/lag/legend-order.ts'
import { applyMeasuredDurations } from '../../../../src-renderer/features/groups/rebalances-view.tsx'
import { someEvent } from '../timeline/some-event.ts'

const range = { fromMs: 0, toMs: 4_000 }
const line = (group: string, ...lags: number[]) => ({
  group,
  records: lags.map((value, at) => ({ atMs: at * 1_000, value })),
  ages: [],
})

describe('the lines of the Lag page', () => {
  it('select existing groups, even if deleted ones had more lag', () => {
    const lines = [line('gone', 900), line('a', 1), line('b', 2)]
    expect(findLaggiestGroups(lines, range, new Set(['gone']))).toEqual(['b', 'a'])
    expect(findLaggiestGroups(lines.slice(0, 1), range, new Set(['gone']))).toEqual(['gone'])
  })

  it('select the groups that the page leads with, and the one with the highest lag', () => {
    expect(selectInitialGroups(['a', 'b', 'c', 'd', 'e'], ['y', 'z'])).toEqual(['a', 'b', 'c', 'd', 'y'])
  })

  const lines = [line('idle', 1_800, 1_800), line('stuck', 0, 115), line('near', 1_000), line('empty', 0)]

  it('are scaled for a group only if another would flatten it', () => {
    const series = lines.map(it => ({ id: it.group, name: it.group, colour: '', points: it.records }))
    expect(findScale(series, range, ['stuck', 'empty'])).toEqual({ group: 'stuck', peak: 115 })
    for (const group of ['idle', 'near', 'empty', 'hidden']) expect(findScale(series, range, [group])).toBeUndefined()
  })

  it('explain a constant lag only if it is in the headline, or if no other lag changed', () => {
    expect(findExplainedLine(lines, range, [])?.group).toBe('stuck')
    expect(findExplainedLine(lines, range, ['idle'])?.group).toBe('idle')
    expect(findExplainedLine(lines.slice(2), range, [])?.group).toBe('near')
    expect(findExplainedLine(lines.slice(3), range, [])).toBeUndefined()
  })
})

describe('the legend of the Lag page', () => {
  const idle = Array.from({ length: 9 }, (_, index) => line(`idle-${index}`, 0))

  const wait = (group: string, upstream?: string, rest: Partial<WaitingGroup> = {}): WaitingGroup => ({
    group,
    topic: 'payments',
    sinceMs: 1_000,
    verdict: { tone: 'info', main: '', rest: '', finding: null },
    ...(upstream !== undefined && { upstream: { group: upstream, isLinked: true } }),
    ...rest,
  })
  /** The first troubled group has the most severe finding. */
  const toCauses = (troubled: string[], ...waits: WaitingGroup[]): LagCauses => ({
    finding: troubled.length === 0 ? undefined : ({ groups: troubled.slice(0, 1) } as unknown as Finding),
    troubled: new Set(troubled),
    waiting: new Map(waits.map(it => [it.group, it])),
  })
  const order = (lines: ReturnType<typeof line>[], previous: readonly string[] = [], causes = toCauses([])) =>
    orderGroups({ lines, range, causes, deleted: new Set(['deleted']) }, previous)
  const orderLetters = (causes: LagCauses) =>
    order(
      'abcdefg'.split('').map(it => line(it, 0)),
      [],
      causes,
    ).join('')

  it('lists a few groups by name, and deleted ones last', () => {
    expect(order([line('z', 900), line('deleted', 5), line('a', 1)])).toEqual(['a', 'z', 'deleted'])
  })

  it('lists the highest lag of many groups first, and moves a row only for a clear difference', () => {
    const first = order([...idle, line('y', 100), line('z', 110)])
    expect(first.slice(0, 3)).toEqual(['z', 'y', 'idle-0'])
    expect(order([...idle, line('y', 120), line('z', 110)], first)).toEqual(first)
    expect(order([...idle, line('y', 200), line('z', 110)], first).slice(0, 2)).toEqual(['y', 'z'])
  })

  it('lists each group with trouble before those that wait for it, stage by stage', () => {
    const unlinked = wait('d', undefined, { upstream: { group: 'f', isLinked: false } })
    expect(orderLetters(toCauses(['g', 'f'], wait('b', 'g', { depth: 1 }), wait('c', 'g'), unlinked, wait('e')))).toBe('gcbfdea')
  })

  it('counts a group that is only named as upstream as in trouble', () => {
    expect(orderLetters(toCauses(['g'], wait('b'), wait('c', 'f')))).toBe('gfcbade')
  })

  it('lists each group once, even if they wait for each other or for an unlisted group', () => {
    expect(orderLetters(toCauses([], wait('f', 'g'), wait('g', 'f'), wait('e', 'unlisted')))).toBe('egfabcd')
  })

  it('keeps the leading rows in place, whatever their lag and the order of the response', () => {
    const waits = [wait('x', 'z'), wait('y', 'z')]
    const first = order([...idle, line('x', 0), line('y', 0), line('z', 1)], [], toCauses(['z'], ...waits))
    expect(order([...idle, line('x', 0), line('y', 900), line('z', 1)], first, toCauses(['z'], ...waits.toReversed()))).toEqual(
      first,
    )
  })

  it('has the waiting group furthest upstream as its headline, unless there is a finding', () => {
    const waits = [wait('a', 'z', { depth: 1, sinceMs: 0 }), wait('b', 'z', { sinceMs: 2_000 }), wait('c', 'z')]
    expect(findHeadlineWait(toCauses([], ...waits))?.group).toBe('c')
    expect(findHeadlineWait(toCauses(['z'], ...waits))).toBeUndefined()
  })
})

it.each([
  ['order-sync is stuck on order-0.', 'Is stuck on order-0.'],
  ['ord…ync is falling behind.', 'Is falling behind.'],
  ['One record keeps being redelivered to order-sync.', 'One record keeps being redelivered to the group.'],
  ['An open transaction is blocking order-sync-0.', 'An open transaction is blocking order-sync-0.'],
  ['order-sync-1 acknowledges too late.', 'order-sync-1 acknowledges too late.'],
])('the row of the group order-sync shows "%s" as "%s"', (sentence, shown) => {
  expect(omitGroupId(sentence, 'order-sync')).toBe(shown)
})

it.each([
  ['shop-eu-west-billing is stuck.', 'shop-eu-west-billing is stuck.'],
  ['shop-…illing is stuck.', 'shop-eu-west-billing is stuck.'],
  ['A poison record is blocking shop-…illing.', 'A poison record is blocking shop-eu-west-billing.'],
  ['An open transaction is blocking pay…ts-0.', 'shop-eu-west-billing: An open transaction is blocking pay…ts-0.'],
])('the Lag page shows "%s" as "%s"', (sentence, shown) => {
  expect(includeGroupId(sentence, 'shop-eu-west-billing', [])).toBe(shown)
})

it('the Lag page keeps the part in which long group ids differ', () => {
  const ids = ['west', 'east'].map(region => `com.example.shop.fulfilment.production.${region}.invoice-projector.consumer-group`)
  const shown = ids.map(id => includeGroupId('com.example…er-group is stuck.', id, ids))
  expect(shown).toEqual([
    expect.stringMatching(/^….*west.*consumer-group is stuck/),
    expect.stringMatching(/^….*east.*consumer-group is stuck/),
  ])
  expect(shown[0]?.length).toBeLessThanOrEqual(50)
})

describe('group colors', () => {
  const names = Array.from({ length: 11 }, (_, at) => `group-${at}`)

  it('stay the same when other groups come and go', () => {
    const first = assignColours([], ['hung', 'slow'])
    const later = assignColours(assignColours(first, ['a', 'b']), ['a', 'slow', 'hung'])
    expect(later).toEqual(expect.arrayContaining([...first]))
  })

  it('differ for any two of eleven groups that are shown together', () => {
    const given = assignColours([], names)
    for (const a of names)
      for (const b of names.filter(it => it !== a)) {
        const colours = new Map(assignColours(given, [a, b]))
        expect(colours.get(a)).not.toBe(colours.get(b))
      }
  })

  it('stabilize and stay bounded, even with more groups than colors', () => {
    const given = assignColours([], names)
    expect(assignColours(given, names)).toBe(given)
    const many = Array.from({ length: 200 }, (_, at) => [`old-${at}`, 0] as const)
    expect(assignColours(many, ['new'])).toHaveLength(60)
  })
})

it.each([
  [24, 0, '< 1 s'],
  [0, 0, '0 s'],
  [24, 12_000, '12 s'],
])('formats a lag of %i records and %i ms as %s', (lag, lagMs, text) =>
  expect(formatTimeLag({ lag: toLag(lag), lagMs })).toBe(text),
)

it.each([
  [[9_300], 233],
  [[9_300, 10_600], 233],
  [[10_200], 233],
  [[9_300, 9_800], null],
  [[8_000], null],
])("takes a rebalance's duration from the timeline only if exactly one event matches: %j", (ends, expected) => {
  const seen = { atMs: 10_000, sinceMs: 9_000, unsettledMs: null } as RebalanceEvent
  const timeline = ends.map((untilMs, id) => someEvent({ id, atMs: untilMs - 233, untilMs }))
  expect(applyMeasuredDurations([seen], timeline)[0]?.unsettledMs).toBe(expected)
})
