import { beforeEach, describe, expect, it } from 'vitest'
import { parseChartRange } from '../../../../src-renderer/common/time/range-text.ts'
import type { Route, RouteOf } from '../../../../src-renderer/navigation/pages.ts'
import { findRange } from '../../../../src-renderer/navigation/route-range.ts'
import { routeFromHash, routeToHash } from '../../../../src-renderer/navigation/route.ts'
import { followTopicPage, startHistory } from '../../../../src-renderer/navigation/tab-history.ts'
import * as tabs from '../../../../src-renderer/navigation/tabs.ts'
import { splitRangeSuffix } from '../../../../src-renderer/navigation/time-range.ts'
import { clearWindow, restartWindow } from './test-window.ts'

const toRoute = (path: string) => routeFromHash(`#/local/${path}`) as Route
const open = (...paths: string[]) => paths.forEach(path => tabs.openPage(toRoute(path)))
const readUrl = () => routeToHash(tabs.findActiveRoute() as Route).replace('#/local/', '')
const fixed = '?from=1000&until=2000'
const orders = 'topic/orders/messages'
const between = `${orders}/start/between/from/1000/until/2000`

beforeEach(() => {
  clearWindow()
  return clearWindow
})

describe('a jump', () => {
  it.each([tabs.openPage, tabs.openInNewTab, tabs.previewPage, tabs.openBeside])('by %o leaves the range behind', jump => {
    for (const path of ['timeline', orders, 'timeline', orders]) {
      open(`lag${fixed}`)
      jump(toRoute(path))
      expect(readUrl()).toBe(path)
    }
  })

  it.each([tabs.openPage, tabs.previewPage, tabs.switchPage, tabs.openBeside])('by %o keeps the range of an open tab', jump => {
    open('timeline?from=-90m', `lag${fixed}`)
    jump(toRoute('timeline'))
    expect(readUrl()).toBe('timeline?from=-90m')
  })

  it.each([
    [[between, 'topic/orders/consumers', 'group/a', orders], between],
    [[between, 'group/a'], 'group/a'],
    [[`group/a${fixed}`, 'group/a?from=-6h'], 'group/a?from=-6h'],
    [[`timeline${fixed}`, 'timeline/at/9000'], 'timeline/at/9000'],
    // Earlier releases saved a range on pages that only passed it on.
    [[`topics${fixed}`], 'topics'],
    [[`topic/orders/consumers${fixed}`, orders], orders],
    [[`${orders}/record/0/5${fixed}`], `${orders}/record/0/5`],
    [[`${orders}/view/mine${fixed}`], `${orders}/view/mine`],
    [[`${orders}/query/late?from=-1h`], `${orders}/start/last-1h/query/late`],
    [['lag?to=2000&from=1000'], `lag${fixed}`],
    [['lag?from=1970-01-01T01:00:01+01:00&until=1970-01-01T00%3A00%3A02Z'], `lag${fixed}`],
    [['lag?from=now-6h&to=now'], 'lag?from=-6h'],
    [['lag?from=1000&until=soon'], 'lag'],
    [[`lag${fixed}`, 'faults', 'lag'], `lag${fixed}`],
    [[`${orders}${fixed}`], between],
    [[`${orders}/query/a?b`], `${orders}/query/a%3Fb`],
    [['lag?from=2&until=1'], 'lag'],
    [['lag?from=-99999d'], 'lag'],
  ])('along %j ends at %s, even with restarts', (paths, url) => {
    for (const path of paths) {
      open(path)
      restartWindow()
    }
    expect(readUrl()).toBe(url)
  })
})

it('keeps a tab’s range, or its absence, when the tab switches views', () => {
  open(`overview${fixed}`)
  tabs.switchPage(toRoute('timeline'))
  expect(readUrl()).toBe(`timeline${fixed}`)
  tabs.openUrl(toRoute('timeline'))
  tabs.switchPage(toRoute('overview'))
  expect(readUrl()).toBe('overview')
})

it.each([
  [{ start: 'time', timestampMs: 1500, query: 'a' }, undefined, []],
  [{ start: 'newest' }, undefined, []],
  [{ start: 'last-1h' }, { lastMs: 3_600_000 }, [2]],
])('changing a linked Messages view to %j leaves the range %j', (shown, range, earlierVisits) => {
  const route = toRoute(`${orders}/time/1500`) as RouteOf<'topic'>
  const history = followTopicPage(startHistory(route), route, { ...route, shown })
  expect([findRange(history.route), history.visit, history.back.map(it => it.visit)]).toEqual([range, 1, earlierVisits])
})

const at = (time: string) => Date.parse(`2026-11-20T${time}+01:00`)

it.each([
  ['now-6h', 'now', { lastMs: 21_600_000 }],
  ['-2h', '-1h', { fromMs: at('13:00'), toMs: at('14:00') }],
  ['14:00', '', { fromMs: at('14:00'), toMs: null }],
  ['[2026-11-20 14:03:00,000] ERROR failed', '14:05', { fromMs: at('14:03'), toMs: at('14:05') }],
  ['', '14:00', { problem: 'Enter a start' }],
  ['today 16:00', '', { problem: 'The start is in the future' }],
  ['14:00', '13:00', { problem: 'The end is before the start' }],
])('parses the range from “%s” until “%s”', (from, until, expected) => {
  expect(parseChartRange({ from, until }, 'Europe/Berlin', at('15:00'))).toEqual(expected)
})

it('fixes a linked range whose end is relative too', () => {
  expect(splitRangeSuffix('lag?from=-6h&until=-5h', at('15:00')).range).toEqual({ fromMs: at('09:00'), toMs: at('10:00') })
})
