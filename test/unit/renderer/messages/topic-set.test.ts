import { expect, it } from 'vitest'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { noExplanation } from '../../../../src-main/shared/query/explanation.ts'
import {
  emptyOpenEnd,
  type OpenEnd,
  liveRowsMax,
  locateSkips,
  withTailItem,
} from '../../../../src-renderer/features/messages/live/open-end.ts'
import { measureWaits, summarizeMatches } from '../../../../src-renderer/features/messages/topic-set/match-waits.ts'
import { routeFromLink, toLinkPage } from '../../../../src-renderer/navigation/link-route.ts'
import { routeFromHash, routeToHash } from '../../../../src-renderer/navigation/route.ts'
import { formatTopicSetTitle, toTopicSetRoute, tryCompilePattern } from '../../../../src-renderer/navigation/topic-set.ts'
import { row } from '../../../helpers/data/record-rows.ts'

it('names the longest wait of a complete result, and ignores unusable timestamps', () => {
  const atMs = Date.UTC(2026, 0)
  const rows = [-1, atMs / 1_000, atMs, atMs + 40, atMs + 50].map((timestampMs, index) =>
    row(0, 0, { topic: `t${index}`, timestampMs }),
  )
  const waits = measureWaits(rows)
  expect(rows.map(it => waits.msByRow.get(it))).toEqual([undefined, undefined, undefined, 40, 10])
  expect(summarizeMatches(rows, waits, { isPartial: false })).toEqual({
    headline: '5 matches in 5 topics, spanning 50 ms.',
    detail: 'The longest wait was 40 ms, from t2 to t3. 2 matches have no usable timestamp.',
  })
  expect(summarizeMatches(rows, waits, { isPartial: true }).detail).not.toContain('longest')
})

it('drops only the busiest topic’s rows from Live, and keeps dividers in place', () => {
  let seenTotal = 0
  const add = (buffer: OpenEnd, rows: RecordRow[], skippedCount = 0) => {
    const seen = rows.length + skippedCount
    const skipped = skippedCount === 0 ? [] : [{ topic: 'busy', partition: 0, fromOffset: 0, toOffset: skippedCount }]
    seenTotal += seen
    const unused = { next: [], heldBytes: 0, settled: [], coverage: { gaps: [] }, explanation: noExplanation }
    return withTailItem(buffer, { kind: 'rows', rows, seen, seenTotal, skipped, ...unused })
  }
  const quiet = [0, 1].map(offset => row(0, offset, { topic: 'quiet' }))
  const busy = Array.from({ length: liveRowsMax }, (_, offset) => row(0, offset, { topic: 'busy' }))
  const buffer = add(add(emptyOpenEnd, [...quiet, ...busy.slice(0, 5)]), busy.slice(5), 7)
  expect(buffer.rows).toHaveLength(liveRowsMax)
  expect(buffer.rows.slice(0, 3)).toEqual([...quiet, busy[2]])
  expect(locateSkips(buffer, buffer.rows).map(({ index }) => buffer.rows[index])).toEqual([busy[5]])
  expect(buffer.droppedRanges).toEqual([{ topic: 'busy', partition: 0, fromOffset: 0, toOffset: 2 }])
})

it.each([{ kind: 'all' }, { kind: 'names', names: ['a', 'query'] }, { kind: 'pattern', pattern: 'a/?,.*' }] as const)(
  'keeps the set $kind in the URL',
  topics => {
    const route = toTopicSetRoute('local', topics, 'a/b #1 ü')
    expect(routeFromHash(routeToHash(route))).toEqual(route)
  },
)

it.each([
  [String.raw`shop\.eu\..*`, 'shop.eu.*'],
  [String.raw`shop\.\d+`, String.raw`shop\.\d+`],
])('calls the set %s %s', (pattern, title) => expect(formatTopicSetTitle({ kind: 'pattern', pattern })).toBe(title))

it('quotes in a pattern as Java does', () => {
  const pattern = tryCompilePattern(String.raw`\Qshop.eu\E-\d`)
  expect(['shop.eu-1', 'shopxeu-1'].map(name => pattern?.test(name))).toEqual([true, false])
})

it('links to the time at which a relative range begins now', () => {
  const route = { ...toTopicSetRoute('local', { kind: 'all' }), shown: { start: 'last-1h', query: 'A-1' } }
  const page = toLinkPage(route, 10_000_000) ?? expect.unreachable()
  expect(routeFromLink(page, 'theirs')).toMatchObject({ shown: { start: 'time', timestampMs: 6_400_000, query: 'A-1' } })
})
