import { describe, expect, it } from 'vitest'
import { parseQuery } from '../../../../src-main/shared/query/parse-query.ts'
import { formToQuery } from '../../../../src-renderer/app/migration/old-searches.ts'
import { parseLegacyTabs } from '../../../../src-renderer/app/migration/old-tabs.ts'
import { migrateLink, migrateUrl } from '../../../../src-renderer/app/migration/old-urls.ts'
import { parseWindow, serializeWindow } from '../../../../src-renderer/app/tabs/saved-window.ts'
import { viewFromUrlState } from '../../../../src-renderer/features/messages/reading/url-state.ts'
import { findFinishedPart } from '../../../../src-renderer/features/messages/scan/search.ts'
import { routeFromLink } from '../../../../src-renderer/navigation/link-route.ts'
import { routeFromHash, routeToHash } from '../../../../src-renderer/navigation/route.ts'

const messages = '#/local/topic/orders/messages'
const toUrl = (start: string, state: Record<string, string>) =>
  [start, ...Object.entries(state).flat().map(encodeURIComponent)].join('/')

describe('a search form', () => {
  const emptyForm = {
    kind: 'text',
    text: '',
    place: 'any',
    headerName: '',
    headerValue: '',
    path: '',
    operator: '=',
    operand: '',
  }
  it.each([
    [{ text: 'urn:7 -x OR' }, '\\urn:7 \\-x \\OR', false],
    [{ text: 'a', place: 'value', caseSensitive: true }, 'value:*a*', true],
    [{ text: 'a', place: 'headers' }, '(headers:*a* OR header.*:*a*)', false],
    [{ kind: 'regex', text: 'a/b' }, '/a\\/b/', false],
    [{ kind: 'key', text: 'C-1', isWhole: true }, 'key:C-1', false],
    [{ kind: 'header', headerName: 'carrier' }, 'headers=carrier', false],
    [{ kind: 'header', headerName: 'carrier', headerValue: 'dhl', text: 'unused' }, 'header.carrier:*dhl*', true],
    [{ kind: 'path', path: 'size', operator: '>', operand: '7' }, 'value.size>7', false],
    [{ kind: 'path', path: 'note', operator: 'exists' }, 'note:* OR note=null', false],
    [{ kind: 'path', path: 'status === "paid"' }, 'status=paid', false],
    [{ kind: 'path', path: 'city contains Ber' }, 'city:*Ber*', true],
    [{ kind: 'path', path: 'a[', operand: '1' }, ') correct the path: a[ = 1', false],
    [{ kind: 'javascript', expression: 'value.a > 1' }, 'js: value.a > 1', false],
  ])('%o becomes %s', (fields, text, caseSensitive) => {
    expect(formToQuery({ ...emptyForm, ...fields })).toEqual({ text, caseSensitive })
  })

  it.each(['text', 'key', 'regex', 'header', 'path', 'javascript', 'other'])('of the kind %s is dropped if empty', kind => {
    expect(formToQuery({ ...emptyForm, kind })).toBeNull()
  })
})

describe('an old URL', () => {
  const keyForm = '{"kind":"key","text":"C","caseSensitive":true}'
  it.each<[Record<string, string>, object]>([
    [{ search: 'city:Lyon' }, { query: String.raw`\city:Lyon` }],
    [{ search: keyForm }, { query: 'key:*C*', case: 'match' }],
    [{ filter: '-a' }, { draft: String.raw`\-a` }],
    [{ typed: '{"kind":"path","path":"total","operator":">","operand":"7"}' }, { draft: 'total>7' }],
    [
      { search: 'head', filter: 'Lyon' },
      { query: 'head', draft: 'head Lyon' },
    ],
    [{ query: 'a OR b', search: '{"kind":"path","path":"n","operator":"exists"}' }, { query: '(n:* OR n=null) (a OR b)' }],
    [
      { query: 'a', draft: 'a b', search: 'head' },
      { query: 'head a', draft: 'head a b' },
    ],
    [{ search: keyForm, filter: 'Lyon' }, { draft: ') check Match case: key:*C* Lyon' }],
    [{ search: '{"kind":"javascript","expression":"true"}', typed: '{"kind":"regex","text":"a"}' }, {}],
    [{ search: '{"text":1}', typed: '{' }, {}],
  ])('with %o has %o', (state, shown) => {
    for (const start of [messages, `${messages}/record/3/12`, `${messages}/time/5`, '#/local/messages/names/search']) {
      const url = migrateUrl(toUrl(`${start}/partitions/3`, state))
      expect(routeFromHash(url)).toEqual({ ...routeFromHash(start), shown: { partitions: [3], ...shown } })
      expect(migrateUrl(url)).toBe(url)
    }
  })

  it.each(['{"kind":"path","path":"a)["}', '{"kind":"path","path":"$"}'])(
    'with %s shows an error, and filters nothing',
    search => {
      const route = routeFromHash(migrateUrl(toUrl(messages, { search, query: 'a' })))
      const { draft, submitted } = viewFromUrlState(route?.kind === 'topic' ? route.shown : undefined, undefined).search
      expect([parseQuery(draft.text).error?.from, findFinishedPart(draft.text), submitted]).toEqual([0, '', null])
    },
  )

  it.each([
    ['', { topics: { kind: 'all' } }],
    ['/any/A-1', { shown: { query: 'A-1', case: 'match', start: 'last-1h' } }],
    ['/key/A%201', { shown: { query: 'key:"A 1"', isolation: 'read-uncommitted' } }],
    [
      '/headers/4bf9/10000000',
      { shown: { query: 'header.*:*4bf9*', start: 'between', timestampMs: 6_400_000, untilMs: 13_600_000 } },
    ],
    ['/record/orders/3/512/epoch/0', { topic: 'orders', shown: { selected: '3:512', history: '0' } }],
  ])('trace%s leads to Messages', (path, route) => expect(routeFromHash(migrateUrl(`#/local/trace${path}`))).toMatchObject(route))

  it('opens from a kafka:// link', () => {
    const link = { bootstrap: [], clusterId: null, page: ['topic', 'orders', 'messages', 'search', 'a/b'], from: '-1h' }
    expect(routeFromLink(migrateLink(link), 'theirs')).toMatchObject({
      connection: 'theirs',
      shown: { query: 'a/b', start: 'last-1h' },
    })
  })
})

it.each([
  '#/local/topic/search/messages/query/search/draft/filter?from=-6h',
  '#/local/topic/trace/messages/query/a%20js%3A%20true',
  '#/local/snapshots',
  '#/labs/trace',
  '#/local/%',
])('leaves the URL %s as it is', url => expect(migrateUrl(url)).toBe(url))

it.each([
  ['trace local', '#/local/messages/all'],
  ['snapshots staging', '#/staging/slices'],
  ['topic local orders', `${messages}/query/open`],
])('restores the list of URLs of 0.4.0, with %s in front', (active, url) => {
  const places = ['#/local/trace', '#/staging/snapshots', `${messages}/search/open`, '#/local/wire/a/b']
  const { tabs, activeId } = parseLegacyTabs(JSON.stringify({ places, active }))
  expect(tabs).toHaveLength(places.length)
  expect(tabs.filter(tab => tab.id === activeId).map(tab => routeToHash(tab.history.route))).toEqual([url])
})

describe('a saved tab', () => {
  const toValue = (owner: string, name: string, value: unknown) => ({ key: JSON.stringify([owner, name, '']), owner, value })
  const list = viewFromUrlState(undefined, undefined)
  /** Returns the tab as the next save has it. */
  function migrate(entry: object, state: readonly object[]): unknown {
    const restored = parseWindow(JSON.stringify({ tabs: [{ id: 'a', entries: [{ id: 1, visit: 1, ...entry }], state }] }))
    expect(restored.isDamaged).toBe(false)
    const { text } = serializeWindow(restored)
    expect(serializeWindow(parseWindow(text)).text).toBe(text)
    expect(text).not.toMatch(/linked|messages\.muted/)
    return (JSON.parse(text) as { tabs: unknown[] }).tabs[0]
  }

  it('of the page trace keeps its query, range, topic and draft', () => {
    const request = { query: { text: 'A-1', caseSensitive: false }, range: 'day', topic: 'orders', aroundMs: null, nowMs: 1 }
    const state = [
      toValue('trace local', 'search.request', request),
      toValue('trace local', 'search.query', { text: 'A-2', caseSensitive: false }),
    ]
    expect(migrate({ url: '#/local/trace' }, state)).toMatchObject({
      entries: [{ url: '#/local/messages/names/orders/start/last-1d/isolation/read-uncommitted/query/A-1/draft/A-2' }],
    })
  })

  it('has the form of an old URL in its search box, before any code', () => {
    const draft = { text: 'a OR b js: key', caseSensitive: false }
    const search = { draft, submitted: { ...draft, nowMs: 7 }, linked: 'head' }
    const entry = { url: '#/local/topic/orders/config', messagesUrl: toUrl(messages, { query: 'a OR b', search: 'head' }) }
    const text = 'head (a OR b) js: key'
    expect(migrate(entry, [toValue('visit 1', 'messages.list', { ...list, search })])).toMatchObject({
      entries: [{ messagesUrl: toUrl(messages, { query: 'head (a OR b)' }) }],
      state: [{ value: { search: { draft: { text }, submitted: { text, nowMs: 7 } } } }],
    })
  })

  it.each([
    [{}, { isLive: true, muted: ['audit'] }],
    [{ isLive: false }, { isLive: false }],
  ])('that started with Live and %o has %o', (stored, expected) => {
    const liveList = { ...list, choice: { ...list.choice, kind: 'live' } }
    const state = [
      toValue('messages local *', 'messages.muted', ['audit']),
      toValue('visit 1', 'messages.list', { ...liveList, ...stored }),
    ]
    expect(migrate({ url: '#/local/messages/all/start/live' }, state)).toHaveProperty('state.0.value', {
      ...liveList,
      ...expected,
    })
  })
})
