import { describe, expect, it } from 'vitest'
import { filter as filterParser } from '../../../../src-main/contract/calls/search.ts'
import { draftToFilter, filterToDraft } from '../../../../src-renderer/common/query-box/query-draft.ts'
import { buildHighlight } from '../../../../src-renderer/features/messages/scan/filter-draft.ts'
import {
  isPinnedTo,
  isSearchHistory,
  noHistory,
  listRecentSearches,
  withRecentSearch,
} from '../../../../src-renderer/features/messages/scan/search-history.ts'
import { mustWaitForEnter } from '../../../../src-renderer/features/messages/scan/search.ts'

const draft = (text: string, caseSensitive = false) => ({ text, caseSensitive })

describe('a query', () => {
  it.each(['', ' ', 'city:"Ly'])('%j yields no filter', text => {
    expect(draftToFilter(draft(text))).toBeNull()
  })

  it.each([draft('city:Lyon', true), draft('js: value.a > 1'), draft('a OR b js: true')])(
    '%o can be restored from its filter',
    query => {
      expect(filterToDraft(filterParser.parse(draftToFilter(query)))).toEqual(query)
    },
  )

  it.each([
    ['a.b', 'A.B axb a.b', ['A.B', 'a.b']],
    ['x[1]|{2}', 'x[1]|{2}', ['x[1]|{2}']],
    ['key:Lyon city:Par* -Rome total>100 n:1', 'Lyon Paris Rome 100', ['Lyon', 'Par']],
    ['status:NEW urn:order:7', 'New York urn:order:7', ['urn:order:7']],
    ['/time.?out/', 'time-out', ['time-out']],
    ['izmir strasse', 'İzmir Straße', ['İzmir', 'Straße']],
    ['00F067AA0BA902B7', '"APBnqgupArc=" 00 f0 67 aa 0b a9 02 b7', ['APBnqgupArc=', '00 f0 67 aa 0b a9 02 b7']],
    // These could backtrack, so they must never run in the page.
    ['/(a|a)(a|a)/', 'aa', null],
    ['note:/a+/', 'aa', null],
    ['/a?a?a?a?/', 'aa', null],
    ['/\\\\*a/', 'aa', null],
    ['js: true', 'true', null],
  ])('%s highlights in %j: %j', (text, content, expected) => {
    const pattern = buildHighlight(draftToFilter(draft(text)) ?? expect.unreachable())
    expect(pattern && content.match(pattern)).toEqual(expected)
  })
})

describe('saved searches', () => {
  const filled = draft('total>100', true)
  const other = draft('other')

  it('are pinned per topic', () => {
    const kept = { ...noHistory, pins: [{ name: 'mine', topic: 'local orders' }] }
    expect(['local orders', 'local payments'].map(topic => isPinnedTo(kept, 'mine', topic))).toEqual([true, false])
  })

  it.each([
    ['city:Lyon total>100', false],
    ['city:Lyon js: true', true],
    ['-(a OR note:/(a+)+$/)', true],
  ])('such as %s wait for Enter: %s', (text, expected) => {
    expect(mustWaitForEnter(text)).toBe(expected)
  })

  it('have recent ones per topic, each once, with the latest first', () => {
    const kept = [filled, other, filled].reduce((before, query) => withRecentSearch(before, 'local orders', query), noHistory)
    expect(listRecentSearches(kept, 'local orders')).toEqual([filled, other])
    expect(listRecentSearches(kept, 'local payments')).toEqual([])
  })

  it('stay below the size limit of the preferences', () => {
    let kept = noHistory
    for (let index = 0; index < 30; index += 1) kept = withRecentSearch(kept, `t${index}`, draft('x'.repeat(9_000)))
    expect(JSON.stringify(kept).length).toBeLessThan(65_536)
    expect(kept.recent[0]?.topic).toBe('t29')
    expect(isSearchHistory(JSON.parse(JSON.stringify(kept)))).toBe(true)
    expect(isSearchHistory({ pins: [{ name: 1 }], recent: [] })).toBe(false)
  })
})
