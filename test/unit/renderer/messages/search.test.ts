import { describe, expect, it } from 'vitest'
import { topicAddress } from '../../../../src-renderer/navigation/topic-address.ts'
import { viewToUrlState, viewFromUrlState } from '../../../../src-renderer/features/messages/reading/url-state.ts'
import { emptyDraft, type FilterDraft } from '../../../../src-renderer/features/messages/scan/filter-draft.ts'
import {
  failureText,
  progressText,
  scanReducer,
  type ScanState,
  startedScan,
} from '../../../../src-renderer/features/messages/scan/scan-state.ts'
import {
  narrowingText,
  noSearch,
  type Search,
  activeSearch,
  searchFor,
  searchToUrlState,
  searchFromUrlState,
  withOptions,
  withTyped,
} from '../../../../src-renderer/features/messages/scan/search.ts'
import { parsePartitions, partitionList } from '../../../../src-renderer/features/messages/toolbar/partition-list.ts'
import { choiceOfTimes, initialChoice, positionText } from '../../../../src-renderer/features/messages/toolbar/start-choice.ts'

const draft = (fields: Partial<FilterDraft>): FilterDraft => ({ ...emptyDraft, ...fields })
const head = searchFor(draft({ text: 'head' }))
const shown = (search: Search) => [activeSearch(search)?.text, narrowingText(search)]

describe('the search field', () => {
  it.each([
    ['head', ['head', '']],
    ['head Lyon', ['head', 'head Lyon']],
    ['hea', [undefined, 'hea']],
    ['', [undefined, '']],
  ])('after a search for head, %j shows these hits and narrows by this text: %j', (text, expected) => {
    expect(shown(withTyped(head, draft({ text })))).toEqual(expected)
  })
  it('restores the hits when a typo is undone, but not after the field was cleared', () => {
    const typed = (...texts: string[]) => texts.reduce((search, text) => withTyped(search, draft({ text })), head)
    expect(shown(typed('hea', 'head'))).toEqual(['head', ''])
    expect(shown(typed('', 'head'))).toEqual([undefined, 'head'])
  })
  it('searches again with other options only if hits are shown and the filter is valid', () => {
    const cased = draft({ text: 'head', caseSensitive: true })
    expect(activeSearch(withOptions(head, cased))).toBe(cased)
    expect(activeSearch(withOptions(noSearch, cased))).toBeNull()
    expect(activeSearch(withOptions(head, draft({ kind: 'regex', text: '(' })))).toBeNull()
  })
})

describe('a link', () => {
  it.each<Partial<FilterDraft>>([
    { text: 'A-1/7' },
    { text: '{"id":' },
    { kind: 'key', text: 'C-1', caseSensitive: true },
    { kind: 'header', headerName: 'carrier' },
    { kind: 'path', path: 'total', operator: '>', operand: '700' },
  ])('contains %o, whether it was submitted or only typed', fields => {
    for (const search of [searchFor(draft(fields)), { ...noSearch, draft: draft(fields) }])
      expect(searchFromUrlState(searchToUrlState(search))).toEqual(search)
  })
  it('never contains code or a regular expression, and ignores invalid text', () => {
    expect(searchToUrlState(searchFor(draft({ kind: 'javascript', expression: 'true' })))).toEqual({})
    for (const text of ['{"kind":"javascript","expression":"true"}', '{"kind":"regex","text":"a"}', '{"text":1}', '{'])
      expect(searchFromUrlState({ search: text, typed: text })).toEqual(noSearch)
  })
  const opened = (path: string) => {
    const route = topicAddress.read(`orders/messages/${path}`.split('/'))
    return { view: viewFromUrlState(route?.shown, route?.at), at: route?.at }
  }
  it.each([
    'start/between/from/1000/until/2000/partitions/0,2/filter/Lyon/search/head',
    'start/offset/offset/0:2 1:0/isolation/read-uncommitted/markers/shown',
    'record/3/1200/partitions/3/search/head',
    'time/1000/start/newest/search/head',
    'search/head/where/[{"field":"key","type":"string","value":"A"},{"field":"value.city"}]',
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
    expect(choiceOfTimes({ from: '2026-10-25', until: '2026-10-25' }, 'Europe/Berlin', nowMs)).toMatchObject(range)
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
    const times = choiceOfTimes({ from, until }, 'UTC', nowMs)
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
  const typed = parsePartitions(text, 1_000)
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
    expect(progressText(state({ kind: 'running' }))).toMatch(/^2,000 left, about 2(\.0+)? s$/)
    expect(progressText(state({ kind: 'running' }, 60))).toMatch(/^Up to 2,000 left/)
  })
  it('is done if the connection is lost when nothing is left', () => {
    const failure = { code: 'DISCONNECTED', message: 'lost' } as const
    const lost = scanReducer({ ...state({ kind: 'running' }), remaining: [] }, { kind: 'failed', failure })
    expect([progressText(lost), failureText(lost)]).toEqual(['Done: 100 records searched', null])
  })
  it('never reports a search as done if it lost its connection', () => {
    const lost = state({ kind: 'failed', failure: { code: 'DISCONNECTED', message: 'The connection was lost.' } })
    expect(progressText(lost)).toMatch(/^Stopped\. 2,000 left/)
    expect(failureText(lost)).toBe('The search stopped early: The connection was lost.')
    expect(failureText(state({ kind: 'ended', reason: 'cancelled', message: null }))).toBeNull()
  })
})
