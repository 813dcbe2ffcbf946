// The columns that an export and a saved view take from the list.
import { renderHook } from '@testing-library/react'
import { describe, expect, it } from 'vitest'
import { savedView } from '../../src-main/contract/calls/saved.ts'
import { appendColumnPaths } from '../../src-main/contract/fields/column-path.ts'
import type { RecordRow } from '../../src-main/contract/views/records.ts'
import { type ResolvedView, resolveView, validationTime } from '../../src-main/shared/fields/saved-view.ts'
import { toViewColumn } from '../../src-main/shared/fields/view-columns.ts'
import { batchColumns } from '../../src-renderer/features/messages/grid/columns/columns.tsx'
import { type MessageColumns, useMessageColumns } from '../../src-renderer/features/messages/grid/columns/use-message-columns.ts'
import { ListWidth } from '../../src-renderer/features/messages/grid/list-frame.ts'
import { listFields } from '../../src-renderer/features/messages/scan/search.ts'
import { fromSavedColumns, toSavedColumns } from '../../src-renderer/features/messages/views/view-columns.ts'
import { OverridesContext } from '../../src-renderer/preferences/use-remembered.ts'
import type { ColumnLayout } from '../../src-renderer/widgets/table/column.ts'

interface List {
  readonly widthPx?: number
  readonly fields?: readonly string[]
  readonly layout?: Partial<ColumnLayout>
  readonly query?: string
  readonly sortedBy?: string
}

const createRows = (fields: readonly string[]) =>
  Array.from({ length: 12 }, (_, offset) => {
    const customer = { city: ['Lyon', 'Porto', 'Turin'][offset % 3], tags: ['a'] }
    const value = { version: '1.0', status: ['PLACED', 'ON_HOLD'][offset % 2], customer, channel: `shop-${offset % 5}` }
    const emptyParts = { key: null, headers: [], headerCount: 0, control: null, transaction: null }
    const content = { fields: fields.map(() => 'x'), value: { text: JSON.stringify(value), truncated: false } }
    return { ...emptyParts, ...content, partition: 0, offset, timestampMs: 1 }
  }) as unknown as RecordRow[]

function renderColumns({ widthPx = 1_200, fields = [], layout, query = '', sortedBy = 'time' }: List): MessageColumns {
  const temporaryFields = listFields(query)
  const input = {
    context: {
      connection: 'local',
      topic: 'orders',
      partitions: null,
      isolation: 'read-committed',
      untilMs: null,
      keyDecoder: 'auto',
      valueDecoder: 'auto',
      start: { kind: 'newest' },
    },
    rows: createRows(appendColumnPaths(fields, temporaryFields)),
    formats: { key: null, value: null },
    fields,
    temporaryFields,
    setFields: () => undefined,
    query,
    sortedBy,
    highlight: null,
    session: null,
    isLive: false,
    setColumns: null,
  } as const
  const values = { 'columns.messages.orders': JSON.stringify({ widths: {}, hidden: batchColumns, ...layout }) }
  const overrides = { values, set: () => undefined }
  return renderHook(() => useMessageColumns(input), {
    wrapper: ({ children }) => (
      <OverridesContext value={overrides}>
        <ListWidth value={widthPx}>{children}</ListWidth>
      </OverridesContext>
    ),
  }).result.current
}

const listTitles = (columns: readonly { readonly title: string }[]) => columns.map(({ title }) => title).join(' ')

describe('an export', () => {
  it.each([500, 2_500])("has the list's automatic columns at %i px", widthPx => {
    expect(listTitles(renderColumns({ widthPx }).exported)).toBe(
      'Time Partition Offset Key status channel customer.city Value Headers',
    )
  })

  it('has only the fields that the user has added', () => {
    expect(listTitles(renderColumns({ fields: ['amount'] }).exported)).toBe('Time Partition Offset Key amount Value Headers')
  })

  it('has at most 16 fields, and keeps the sorted one', () => {
    const query = Array.from({ length: 15 }, (_, index) => `f${index}:x`).join(' ')
    expect(listTitles(renderColumns({ query, sortedBy: 'first channel' }).exported)).toContain('f14 channel Value')
  })
})

const hide = (id: string) => ({ hidden: [...batchColumns, id], chosen: [id] })

it.each<[string, List, object]>([
  ['nothing', {}, {}],
  ['a hidden column', { layout: hide('partition') }, { hiddenColumns: ['partition'] }],
  ['a hidden field', { layout: hide('auto customer.city') }, { hiddenColumns: ['customer.city'] }],
  ["a hidden query's field", { query: 'status:x', layout: hide('query status') }, { hiddenColumns: ['status'] }],
  ['a hidden field that the query shows', { query: 'status:x', layout: hide('first status') }, {}],
  ["an earlier query's field", { layout: hide('query total') }, {}],
  ['an empty column', { layout: { chosen: ['key'] } }, { shownColumns: ['key'] }],
  ['an order', { sortedBy: 'first status' }, { shownColumns: ['status'] }],
  ["an order by the query's field", { query: 'total:x', sortedBy: 'query total' }, { shownColumns: ['total'] }],
  ['an added field', { fields: ['status'], widthPx: 900 }, { columns: ['timestamp', 'partition', 'offset', 'status', 'value'] }],
])('a view stores %s, and reopens as it looked', (_choice, list, expected) => {
  const { fields = [], query = '', sortedBy = 'time' } = list
  const before = renderColumns(list)
  const saved = toSavedColumns(before, { hasStoredColumns: fields.length > 0, hasRows: true, sortedBy })
  expect(saved).toEqual({ columns: null, ...expected })
  const view = { ...savedView.parse({ name: 'v', query, order: { by: toViewColumn(sortedBy) } }), ...saved }
  const { settings, toId } = fromSavedColumns(resolveView(view, validationTime) as ResolvedView, { isSet: false })
  expect(toId(toViewColumn(sortedBy))).toBe(sortedBy)
  const after = renderColumns({ ...list, fields: [], layout: {}, ...settings })
  expect(listTitles(after.choice.shown)).toBe(listTitles(before.choice.shown))
})
