import { expect, it } from 'vitest'
import type { ScanFilter } from '../../../src-renderer/common/query-box/query-draft.ts'
import type { ListContext } from '../../../src-renderer/features/messages/reading/read-context.ts'
import type { RowPosition } from '../../../src-renderer/features/messages/reading/row-window.ts'
import { toSliceOrigin } from '../../../src-renderer/features/messages/transfer/list-slice.ts'
import { sliceCommand } from '../../../src-renderer/features/slices/slice-command.ts'
import { applyOrigin, buildSliceRequest, newForm, parseSpan } from '../../../src-renderer/features/slices/slice-form.ts'

const range = {
  connection: 'prod',
  partitions: null,
  isolation: 'read-committed',
  start: { kind: 'newest' },
  untilMs: null,
} as const
const orders = { ...range, topic: 'orders', keyDecoder: 'auto', valueDecoder: 'auto' } as const
const query = { kind: 'query', text: 'A-1' } as const

function slice(context: ListContext, filter: ScanFilter | null = query, listed: RowPosition[] | null = null) {
  const form = applyOrigin(newForm('prod', [], 'local'), toSliceOrigin(context, filter, listed), [
    'audit',
    'orders',
    'orders.DLT',
  ])
  const request = buildSliceRequest(form, parseSpan(form, { timeZone: 'Asia/Tokyo', nowMs: 0 }), {})
  return 'problem' in request ? expect.unreachable(request.problem) : { ...request, differences: form.differences }
}

it('takes the whole range of a search, masked, and the newest records without one', () => {
  expect(slice(orders)).toMatchObject({
    topics: ['orders'],
    span: { kind: 'all' },
    filter: query,
    masking: { anonymize: true },
    differences: [],
  })
  expect(slice(orders, null).span).toMatchObject({ kind: 'newest' })
})

it.each([0, 123])('keeps a time range to the millisecond (%i)', ms => {
  const fromMs = Date.UTC(2026, 9, 25, 0, 30) + ms
  const untilMs = fromMs + 3_600_000
  expect(slice({ ...orders, start: { kind: 'time', timestampMs: fromMs }, untilMs }).span).toEqual({
    kind: 'times',
    fromMs,
    untilMs,
  })
})

it('keeps partitions, offsets and decoders, also in the command', () => {
  const request = slice({
    ...orders,
    valueDecoder: 'hex',
    start: { kind: 'offsets', offsets: [{ partition: 2, offset: 5, untilOffset: 9 }] },
  })
  expect(request).toMatchObject({ partitions: [2], decoders: { valueDecoder: 'hex' }, differences: [] })
  const source = { kind: 'foreign', name: 'prod', bootstrap: ['kafka:9092'], security: null, registry: null } as const
  expect(sliceCommand(request, source)).toContain('--offsets 5..8 --partition 2 --query A-1 --value-decoder hex')
})

it('says what a slice cannot take over', () => {
  const filter: ScanFilter = { kind: 'all', filters: [query, { kind: 'field', field: 'value.city', equals: null }] }
  expect(slice({ ...orders, start: { kind: 'offsets', offsets: [{ partition: 2, offset: 5 }] } }, filter)).toMatchObject({
    span: { kind: 'offsets', first: 0, last: null },
    differences: [expect.stringContaining('same offsets'), expect.stringContaining('city')],
  })
})

it('takes the topics of a set, or only those with a match', () => {
  const set = { ...range, topics: { kind: 'pattern', pattern: 'orders.*' }, decoders: [] } as const
  expect(slice(set).topics).toEqual(['orders', 'orders.DLT'])
  expect(slice(set, query, [{ topic: 'orders.DLT', partition: 0, offset: 1 }]).topics).toEqual(['orders.DLT'])
})

it('starts where a list was cleared, and says if it lacks the rows of Live', () => {
  const openEnd = {
    start: { topicId: null, offsets: [{ partition: 0, offset: 140 }] },
    isCleared: true,
    rows: [{ timestampMs: 7 }],
  }
  expect(toSliceOrigin(orders, query, null, openEnd)).toMatchObject({ span: { kind: 'offsets', first: 140 }, differences: [] })
  expect(toSliceOrigin({ ...range, topics: { kind: 'all' }, decoders: [] }, null, null, openEnd)).toMatchObject({
    span: { kind: 'times', fromMs: 7 },
    differences: [expect.stringContaining('before the list was cleared')],
  })
  expect(toSliceOrigin({ ...orders, untilMs: 5 }, null, null, { ...openEnd, isCleared: false }).differences).toEqual([
    expect.stringContaining('lacks the records that Live has added'),
  ])
})
