import { waitFor } from '@testing-library/react'
import { expect, it } from 'vitest'
import type { RecordDetail, RecordRow } from '../../src-main/contract/views/records.ts'
import type { PaletteSection } from '../../src-renderer/app/palette/palette-sections.ts'
import { addRecordSearch } from '../../src-renderer/app/palette/record-search.ts'
import { bestFirst } from '../../src-renderer/app/palette/word-match.ts'
import { texts } from '../../src-renderer/app/texts.ts'
import type { ReadContext } from '../../src-renderer/features/messages/reading/read-context.ts'
import { buildFindEntry } from '../../src-renderer/features/messages/row-menu/find-entry.ts'
import { findActiveRoute } from '../../src-renderer/navigation/tabs.ts'
import { renderComponent } from './harness/render.tsx'

const traceId = '4b'.repeat(16)
const traceparent = `00-${traceId}-${'0f'.repeat(8)}-01`
const expectSearch = (query: string) =>
  waitFor(() => expect(findActiveRoute()).toMatchObject({ kind: 'messages', topics: { kind: 'all' }, shown: { query } }))

const toAction = (label: string, hint = '') => ({ label, hint, run: () => undefined })
const sections: PaletteSection[] = [
  ['Topics', [toAction('orders-v1-00500'), toAction('refunds', 'money back, as for ORD-100500')]],
  [texts.tabs.open, [{ ...toAction('ORD-1005009 · All topics'), isSearch: true }]],
  [texts.palette.onThisPage, [toAction('ORD-100500')]],
]
const seek = { records: [], alternatives: [], time: undefined, problems: [], namesPosition: false }
const listActions = (text: string) =>
  addRecordSearch(bestFirst(sections, text), ['Manual', [toAction('A guide')]], { connection: 'local', text, seek }).flatMap(
    ([, actions]) => actions,
  )

it.each([
  [' ORD-100500 ', 'ORD-100500'],
  ['ada+1@example.com', 'ada+1@example.com'],
  ['urn:order:7', String.raw`\urn:order:7`],
  ['-Nx3a', String.raw`\-Nx3a`],
  ['out of stock', '"out of stock"'],
  ['key:urn:order:7', 'key:urn:order:7'],
  ['city:Lagos total>300', 'city:Lagos total>300'],
  [traceparent, traceId],
  [`00-${'0'.repeat(16)}${'5b'.repeat(8)}-${'0f'.repeat(8)}-01`, '5b'.repeat(8)],
])('searches for %j from the palette, above the manual', async (text, query) => {
  const [first, second] = listActions(text)
  expect(second?.label).toBe('A guide')
  first?.run()
  await expectSearch(query)
})

it.each([
  ['orders-v1', 'orders-v1-00500'],
  ['money', 'refunds'],
])('leads from %j to %s', (text, label) => expect(listActions(text)[0]?.label).toBe(label))

it.each([
  ['key', 'whole-key'],
  ['first ref', 'whole-field'],
  ['headers', traceId],
])('searches for the whole content of the column %s', async (column, query) => {
  const preview = { text: 'who', truncated: true, decoder: 'text' }
  const row = { partition: 0, offset: 7, key: preview, value: null, headers: [{ name: 'traceparent', value: preview }] }
  const detail = {
    key: { text: 'whole-key' },
    fields: ['whole-field'],
    headers: [{ name: 'traceparent', value: { text: traceparent } }],
  }
  await renderComponent(<div />, { 'records.detail': detail as unknown as RecordDetail })
  const context = { connection: 'local', topic: 'orders', keyDecoder: 'auto', valueDecoder: 'auto' } as ReadContext
  const menu = buildFindEntry(context, row as unknown as RecordRow, { column, at: null })
  const entry = 'entries' in menu ? menu.entries.at(-1) : menu
  if (entry !== undefined && entry.kind === undefined) entry.run()
  await expectSearch(query)
})
