import { expect, it } from 'vitest'
import {
  type AnySavedView,
  type ListSettings,
  savedView,
  type SavedView,
  topicSetView,
} from '../../../src-main/contract/calls/saved.ts'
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
const withLyon = change(released, null, lyon)

it('writes a view in a new format, and restores the old one when the last view is deleted', () => {
  expect(withLyon).toBe(`${released.replace('format: 1', 'format: 3')}views:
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
  expect(change(withLyon, lyon, null)).toBe(released)
})

it('keeps the format of 0.3.0 for records, and for views that are only a query', () => {
  const [refund] = parseSaved(released).records
  const changed = changeSaved(released, { list: 'records', before: null, after: refund ? { ...refund, name: 'Copy' } : null })
  expect(changed).toMatch(/format: 1\n.*name: Copy/s)
  expect(change(released, large, { ...large, name: 'Big' })).toBe(released.replace('Large', 'Big'))
  expect(change(released, null, { ...large, name: 'Big' })).toBe(`${released}  - name: Big\n    query: total>100\n`)
})

it('keeps the format of views when a record needs an earlier one', () => {
  const [refund] = parseSaved(withLyon).records
  const value = { encoding: 'registry', text: '{}', subject: 's', version: 1 } as const
  const changed = changeSaved(withLyon, { list: 'records', before: refund ?? null, after: refund ? { ...refund, value } : null })
  expect(changed).toContain('format: 3')
  expect(change(changed, lyon, null)).toContain('format: 2')
})

it.each<Partial<SavedView>>([
  { query: '-[schema.type]:Refund' },
  { columns: ['[key.schema.id]'] },
  { order: { by: '[schema.version]', descending: false } },
  { offset: '0:5..9' },
  { from: 'Nov 3, 2026 @ 09:00:00.000' },
])('keeps 0.4.0 from reading a file for as long as a view has %j', setting => {
  const view = { ...large, name: 'New', ...setting }
  const text = change(withLyon, null, view)
  expect([text.includes('format: 4'), parseSaved(text).warnings]).toEqual([true, []])
  expect(parseSaved(text.replace('format: 4', 'format: 3')).warnings).toMatchObject([{ name: 'New' }])
  expect(change(text, view, null)).toBe(withLyon)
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
  ['format: 3', 'format: 1', 'line 11: A file with "views" needs "format: 3".'],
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
  'keeps a view of %j apart, in format 6 only while it exists',
  topics => {
    const view = ofSet(topics)
    for (const original of [released, withLyon, 'format: 5\ntopics: [orders]\n']) {
      const text = change(original, null, view)
      expect(text).toContain('format: 6')
      expect(parseSaved(text)).toEqual({ ...parseSaved(original), topicSetViews: [view] })
      expect(change(text, view, null)).toBe(original)
      const other = ofSet({ kind: 'names', names: ['b'] })
      expect(parseSaved(change(change(text, view, other), other, view)).topicSetViews).toEqual([view])
    }
  },
)

it('needs format 6 for [topic], but not for a field named topic', () => {
  expect(change(released, large, { ...large, query: '[topic]:a' })).toContain('format: 6')
  expect(change(released, large, { ...large, query: 'topic:a' })).toContain('format: 1')
})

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
])('has format 7 only while a view needs it (%#)', view => {
  for (const original of [released, withLyon, 'format: 5\ntopics: [orders]\n']) {
    const text = change(original, null, view)
    const { views, topicSetViews = [], warnings } = parseSaved(text)
    expect([text.includes('format: 7'), warnings]).toEqual([true, []])
    expect([...views, ...topicSetViews]).toContainEqual(view)
    expect(parseSaved(text.replace('format: 7', 'format: 6')).warnings).toMatchObject([{ name: view.name }])
    expect(change(text, view, null)).toBe(original)
  }
})

it("keeps the settings of format 7 through a released call's changes", () => {
  const plain = savedView.parse({ name: 'New', topic: 'orders' })
  const settings: ListSettings = { live: 'only-new', hiddenColumns: ['partition'] }
  const text = change(withLyon, null, { ...plain, ...settings })
  const changeAsReleased = (before: SavedView, after: SavedView | null) =>
    changeSaved(text, { list: 'views', before, after, keepsListSettings: true })
  expect(changeAsReleased(lyon, { ...lyon, name: 'Nice' })).toBe(text.replace('Lyon', 'Nice'))
  expect(changeAsReleased(plain, { ...plain, name: 'Old' })).toBe(text.replace('New', 'Old'))
  const edited = { ...plain, from: '-1h', columns: ['key'] }
  expect(parseSaved(changeAsReleased(plain, edited)).views[1]).toEqual({ ...edited, live: true })
  expect(changeAsReleased(plain, null)).toBe(withLyon)
  expect(() => changeAsReleased(edited, null)).toThrow('has changed in the file')
})
