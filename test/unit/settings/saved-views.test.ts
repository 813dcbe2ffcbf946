import { expect, it } from 'vitest'
import { type AnySavedView, savedView, topicSetView } from '../../../src-main/contract/calls/saved.ts'
import { changeSaved } from '../../../src-main/settings/saved-changes.ts'
import { parseSaved } from '../../../src-main/settings/saved-format.ts'

const released = `# Our test data
format: 1
records:
  - name: Refund
    topic: payments
    value: x
searches:
  # Ask billing first.
  - name: Large
    query: total>100
`

const large = savedView.parse({ name: 'Large', query: 'total>100' })
const lyon = savedView.parse({
  name: 'Lyon',
  topic: 'orders',
  from: '-1h',
  partitions: [0, 2],
  isolation: 'read-uncommitted',
  query: '!status:PAID #1',
  caseSensitive: true,
  columns: ['timestamp', 'lines[0].sku', 'total'],
  order: { by: 'total', descending: true },
  valueDecoder: 'base64>json',
})
const change = (text: string, before: AnySavedView | null, after: AnySavedView | null) =>
  changeSaved(text, { list: 'views', before, after })
const raised = released.replace('format: 1', 'format: 7')
const withLyon = change(released, null, lyon)

it('writes a view in the newest format, and removes the list with its last view', () => {
  expect(withLyon).toBe(`${raised}views:
  - name: Lyon
    topic: orders
    from: -1h
    partitions: [0, 2]
    isolation: read-uncommitted
    query: "!status:PAID #1"
    caseSensitive: true
    columns: [timestamp, "lines[0].sku", total]
    order: total desc
    valueDecoder: base64>json
`)
  const searches = [{ name: 'Large', query: 'total>100', caseSensitive: false }]
  expect(parseSaved(withLyon)).toMatchObject({ views: [lyon, large], searches, warnings: [] })
  expect(parseSaved(withLyon.replace('read-uncommitted', 'read_uncommitted')).views[0]).toEqual(lyon)
  expect(change(withLyon, lyon, null)).toBe(raised)
})

it('keeps a view that is only a query among the searches', () => {
  expect(change(released, large, { ...large, name: 'Big' })).toBe(raised.replace('Large', 'Big'))
  expect(change(released, null, { ...large, name: 'Big' })).toBe(`${raised}  - name: Big\n    query: total>100\n`)
})

it('has one set of names for searches and views', () => {
  const replacement = { ...lyon, name: 'Large' }
  expect(() => change(released, null, replacement)).toThrow('already in use')
  const search = { name: 'Lyon', query: 'a', caseSensitive: false }
  expect(() => changeSaved(withLyon, { list: 'searches', before: null, after: search })).toThrow('already in use')
  expect(parseSaved(change(released, large, replacement))).toMatchObject({ searches: [], views: [replacement] })
})

it('says why a view cannot be saved', () => {
  expect(() => change(released, null, { ...lyon, from: 'soon' })).toThrow('"from" is invalid: not a valid time')
})

it.each([
  ['format: 7', 'format: 1', 'line 11: A file with "views" needs "format: 3".'],
  ['name: Lyon', 'name: Large', 'line 12: The name "Large" is already in use.'],
  ['-1h', '03/04/2026', 'line 14: "from" is invalid'],
  ['-1h', '-1h\n    offset: 5', 'line 15: "offset" is invalid: give either'],
  ['[0, 2]', '[0-2]', 'line 15: "partitions" must list partition numbers'],
  ['"!status:PAID #1"', '#1', 'line 17: "query" is empty.'],
  ['"!status:PAID #1"', '[1 TO 5]', 'line 17: "query" must be a text (quote it'],
  ['"lines[0].sku"', '"lines["', 'line 19: "columns" must list fields'],
  ['total desc', '-total', 'line 20: "order" must be a column and asc or desc'],
  ['base64>json', './run.js', 'line 21: "valueDecoder" must be a decoder'],
])('reports %j mistyped as %j', (right, wrong, problem) => {
  expect(() => parseSaved(withLyon.replace(right, wrong))).toThrow(problem)
})

it.each([
  ['order #12', 'order', "write 'order #12'"],
  ['"connection refused"', 'connection refused', `write '"connection refused"'`],
])('still opens a released search for %s, with a warning', (typed, query, advice) => {
  expect(parseSaved(released.replace('total>100', typed))).toMatchObject({
    views: [{ query }],
    warnings: [{ list: 'views', name: 'Large', message: expect.stringMatching(`^line 10: .*${advice}`) }],
  })
})

const decoders = [{ topic: 'orders', keyDecoder: 'auto', valueDecoder: 'base64>json' }]
const ofSet = (topics: object) => topicSetView.parse({ name: 'Set', topics, query: 'a', order: { by: '[topic]' }, decoders })

it.each([{ kind: 'all' }, { kind: 'names', names: ['all', '007'] }, { kind: 'pattern', pattern: '[a-c].*' }])(
  'keeps a view of %j apart',
  topics => {
    const view = ofSet(topics)
    for (const original of [raised, withLyon, 'format: 7\ntopics: [orders]\n']) {
      const text = change(original, null, view)
      expect(parseSaved(text)).toEqual({ ...parseSaved(original), topicSetViews: [view] })
      expect(change(text, view, null)).toBe(original)
      const other = ofSet({ kind: 'names', names: ['b'] })
      expect(parseSaved(change(change(text, view, other), other, view)).topicSetViews).toEqual([view])
    }
  },
)

it.each([
  ['topics: orders', 'must be all, or a list'],
  ['topics: []', 'must be all, or a list'],
  ['include: "("', 'must be a regular expression'],
  ['topics: all, include: a', 'not both'],
  ['topic: a, muted: [b]', '"muted" needs "topics" or "include"'],
  ['topics: all, muted: [a b]', '"muted" must list topic names'],
  ['topic: a, live: soon', '"live" must be'],
  ['topic: a, live: only-new, from: -1h', 'cannot have "from"'],
  ['topic: a, columns: [key], hiddenColumns: [size]', 'not both'],
  ['topic: a, shownColumns: [key], hiddenColumns: [key]', '"key" is also in "shownColumns"'],
  ['topics: all, offset: 5', 'cannot have "offset"'],
  ['topics: all, decoders: [{ topic: a, valueDecoder: ./run.js }]', 'must be a decoder'],
])('rejects a view with %s', (fields, problem) => {
  expect(() => parseSaved(`format: 6\nviews: [{ name: A, ${fields} }]`)).toThrow(problem)
})

it.each<AnySavedView>([
  { ...large, name: 'New', live: true },
  { ...large, name: 'New', live: 'only-new' },
  { ...large, name: 'New', shownColumns: ['size', 'customer.city'] },
  { ...large, name: 'New', hiddenColumns: ['partition'] },
  { ...ofSet({ kind: 'all' }), muted: ['007'] },
])("reads back the settings of a view's list (%#)", view => {
  for (const original of [raised, withLyon, 'format: 7\ntopics: [orders]\n']) {
    const text = change(original, null, view)
    const { views, topicSetViews = [], warnings } = parseSaved(text)
    expect(warnings).toEqual([])
    expect([...views, ...topicSetViews]).toContainEqual(view)
    expect(change(text, view, null)).toBe(original)
  }
})
