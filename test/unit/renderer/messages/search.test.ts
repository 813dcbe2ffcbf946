import { describe, expect, it } from 'vitest'
import { topicAddress } from '../../../../src-renderer/navigation/topic-address.ts'
import { viewToUrlState, viewFromUrlState } from '../../../../src-renderer/features/messages/reading/url-state.ts'
import {
  describeScanFailure,
  progressText,
  scanReducer,
  type ScanState,
  startedScan,
} from '../../../../src-renderer/features/messages/scan/scan-state.ts'
import {
  findTypedFilterText,
  noSearch,
  type Search,
  activeSearch,
  searchFor,
  searchToUrlState,
  searchFromUrlState,
  findFinishedPart,
  applyEdit,
} from '../../../../src-renderer/features/messages/scan/search.ts'
import { parsePartitionList, partitionList } from '../../../../src-renderer/features/messages/toolbar/partition-list.ts'
import { parseTimeRange, initialChoice, positionText } from '../../../../src-renderer/features/messages/toolbar/start-choice.ts'

const draft = (text: string, caseSensitive = false) => ({ text, caseSensitive })
const head = searchFor(draft('head'), 0)
const shown = (search: Search) => [activeSearch(search)?.text, findTypedFilterText(search)]

describe('the search field', () => {
  it.each([
    ['head', 'head ', ['head', '']],
    ['head', 'head Lyon', ['head', 'head Lyon']],
    ['head', 'heads', ['head', 'heads']],
    ['head', 'head city:', ['head', '']],
    ['head', 'head city:Lyon', ['head', 'head city:Lyon']],
    ['head', 'head OR tail', [undefined, 'head OR tail']],
    ['head', 'head:1', [undefined, 'head:1']],
    ['head', 'hea', [undefined, 'hea']],
    ['head', '', [undefined, '']],
    ['total>1', 'total>10', [undefined, 'total>10']],
    ['-a', '-ab', [undefined, '-ab']],
    ['city:', 'city: Lyon', [undefined, 'city: Lyon']],
    ['/a/', '/a/', ['/a/', '']],
  ])('after a search for %j, %j shows these hits and narrows by this query: %j', (submitted, text, expected) => {
    expect(shown(applyEdit(searchFor(draft(submitted), 0), draft(text)))).toEqual(expected)
  })
  it.each([
    ['a city:', 'a'],
    ['a city:"Ly', 'a'],
    ['a "b c', 'a'],
    ['a OR ', 'a'],
    ['a -', 'a'],
    ['a (b OR', 'a'],
    ['a s:(NEW OR PAID)', 'a s:(NEW OR PAID)'],
    ['a s:(NEW OR /P/)', 'a'],
    ['a -/b+/ c', 'a'],
    ['a note:/b+/', 'a'],
    ['a AND js: true', 'a'],
    ['('.repeat(1_000), ''],
  ])('while %j is typed, only %j applies', (text, expected) => {
    expect(findFinishedPart(text)).toBe(expected)
  })
  it('restores the hits when a typo is undone, but not after the field was cleared', () => {
    const typed = (...texts: string[]) => texts.reduce((search, text) => applyEdit(search, draft(text)), head)
    expect(shown(typed('hea', 'head'))).toEqual(['head', ''])
    expect(shown(typed('', 'head'))).toEqual([undefined, 'head'])
  })
  it('searches again when the case is toggled, but starts no search', () => {
    expect(activeSearch(applyEdit(head, draft('head', true)))).toMatchObject({ caseSensitive: true })
    expect(activeSearch(applyEdit({ ...head, draft: draft('js: x') }, draft('js: x', true)))).toBeNull()
  })
})

describe('a link', () => {
  it.each([draft('A-1/7'), draft('{"id":'), draft('key:C-1 total>700', true)])(
    'contains %o, whether it was submitted or only typed',
    query => {
      for (const search of [searchFor(query, 0), { ...noSearch, draft: query }])
        expect(searchFromUrlState(searchToUrlState(search), 0)).toEqual(search)
    },
  )
  it.each([
    ['js: run()', ''],
    ['a AND js: run()', 'a'],
    ['(a js: run()', '(a'],
    ['a"b "c js: run()', 'a"b "c'],
  ])('drops the code of %j when it is written and when it is read', (text, rest) => {
    expect(JSON.stringify(searchToUrlState(searchFor(draft(text), 0)))).not.toContain('run')
    expect(searchFromUrlState({ query: text }, 0)).toEqual(searchFor(draft(rest), 0))
    expect(searchFromUrlState({ draft: text }, 0).draft.text).toBe(rest)
  })
  it.each(['/a+/', '-note:(x OR /a+/)'])('only fills the field with %s', query => {
    const search = searchFromUrlState({ query }, 0)
    expect([search.draft.text, ...shown(search)]).toEqual([query, undefined, ''])
  })
  const opened = (path: string) => {
    const route = topicAddress.read(`orders/messages/${path}`.split('/'))
    return { view: viewFromUrlState(route?.shown, route?.at), at: route?.at }
  }
  it.each([
    'start/between/from/1000/until/2000/partitions/0,2/query/head/draft/head Lyon/case/match',
    'start/offset/offset/0:2 1:0/isolation/read-uncommitted/markers/shown',
    'record/3/1200/partitions/3/query/head',
    'time/1000/start/newest/draft/Lyon',
    'query/head/where/[{"field":"key","type":"string","value":"A"},{"field":"value.city"}]',
  ])('%s survives a round trip', path => {
    const { view, at } = opened(path)
    const parts = topicAddress.write({
      topic: 'orders',
      view: 'messages',
      shown: viewToUrlState(view, at) ?? {},
      ...(at && { at }),
    })
    expect(parts.slice(2).join('/')).toBe(path)
  })
  it.each(['start/time', 'start/between/from/2/until/1', 'start/record', 'start/toString'])('%s opens at the newest', path => {
    expect(opened(path).view.choice.kind).toBe('newest')
  })
})

describe('the position', () => {
  const nowMs = Date.UTC(2026, 10, 20, 12)
  it('includes all 25 hours of the day on which daylight saving time ends', () => {
    const range = { timestampMs: Date.UTC(2026, 9, 24, 22), untilMs: Date.UTC(2026, 9, 25, 23) }
    expect(parseTimeRange({ from: '2026-10-25', until: '2026-10-25' }, 'Europe/Berlin', nowMs)).toMatchObject(range)
  })
  it.each([
    ['2026-11-20 04:43:20', '', 'From 04:43:20'],
    ['-15m', '', 'From 11:45:00'],
    ['2026-11-19 04:00', '2026-11-19 05:00', '2026-11-19 04:00:00 to 05:00:00'],
    ['2026-11-19 04:00', '2026-11-20 05:00', '2026-11-19 04:00 to 2026-11-20 05:00'],
    ['', '2026-11-20 05:00', 'Until 05:00:00'],
    ['2026-11-19', '2026-11-19', '2026-11-19'],
    ['2026-11-01', '19 Nov 2026', '2026-11-01 to 2026-11-19'],
    ['2026-11-20 12:00:00.120', '2026-11-20 12:00:00.480', '12:00:00.120 to 12:00:00.480'],
    ['-15m', '-20m', 'The end is before the start'],
    ['-15m', 'soon', 'Correct the time above'],
    [' ', '', 'Enter a start, an end or both'],
  ])('from %j until %j reads %j', (from, until, text) => {
    const times = parseTimeRange({ from, until }, 'UTC', nowMs)
    expect('problem' in times ? times.problem : positionText({ ...initialChoice(undefined), ...times }, 'UTC', nowMs)).toBe(text)
  })
})

it.each([
  ['999 3; 10 – 12,4', '3-4, 10-12, 999'],
  ['', 'all'],
  ['0-999', 'all'],
  ['5-1000', 'The last partition of this topic is 999.'],
  ['7-2', '“7-2” is not a partition or a range. Enter numbers and ranges, such as 0, 3, 10-20.'],
])('of 1,000 partitions, %j chooses %j', (text, expected) => {
  const typed = parsePartitionList(text, 1_000)
  expect('problem' in typed ? typed.problem : typed.partitions === null ? 'all' : partitionList(typed.partitions)).toBe(expected)
})

describe('the progress of a search', () => {
  const state = (phase: ScanState['phase'], scanned = 100): ScanState => ({
    ...startedScan,
    phase,
    offsetsTotal: 2_100,
    remaining: [{ partition: 0, fromOffset: 0, toOffset: 2_000 }],
    now: { ...startedScan.now, offsetsDone: 100, scanned, tookMs: 100 },
  })
  it('says what is left, and that offsets are an upper limit where some had no record', () => {
    expect(progressText(state({ kind: 'running' }))).toBe('2,000 left')
    expect(progressText(state({ kind: 'running' }, 60))).toMatch(/^Up to 2,000 left/)
  })
  it('is done if the connection is lost when nothing is left', () => {
    const failure = { code: 'DISCONNECTED', message: 'lost' } as const
    const lost = scanReducer({ ...state({ kind: 'running' }), remaining: [], awaitsRanges: false }, { kind: 'failed', failure })
    expect([progressText(lost), describeScanFailure(lost)]).toEqual(['Done: 100 records searched', null])
  })
  it('ends the error with a full stop before its hint', () => {
    const failed = state({ kind: 'failed', failure: { code: 'DISCONNECTED', message: 'lost', hint: 'Try again.' } })
    expect(describeScanFailure(failed)).toBe('The search stopped early: lost. Try again.')
  })
  it('never reports a search as done if it lost its connection', () => {
    const lost = state({ kind: 'failed', failure: { code: 'DISCONNECTED', message: 'The connection was lost.' } })
    expect(progressText(lost)).toMatch(/^Stopped\. 2,000 left/)
    expect(describeScanFailure(lost)).toBe('The search stopped early: The connection was lost.')
    expect(describeScanFailure(state({ kind: 'ended', reason: 'cancelled', message: null }))).toBeNull()
  })
})
