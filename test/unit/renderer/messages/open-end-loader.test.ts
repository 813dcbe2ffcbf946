import { expect, it } from 'vitest'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import type { LogEnds, ScanItem, SetTailItem } from '../../../../src-main/contract/views/search.ts'
import { noExplanation } from '../../../../src-main/shared/query/explanation.ts'
import { createIsBefore, findClearedStart, rewindTo } from '../../../../src-renderer/features/messages/live/live-positions.ts'
import { backlogOffsetsMax, OpenEndLoader } from '../../../../src-renderer/features/messages/live/open-end-loader.ts'
import { emptyOpenEnd } from '../../../../src-renderer/features/messages/live/open-end.ts'

const row = (offset: number, topic = 'a') => ({ topic, partition: 0, offset, timestampMs: offset }) as RecordRow
const at = (offsets: Readonly<Record<string, number>>): LogEnds => ({
  topicId: null,
  offsets: Object.entries(offsets).map(([topic, offset]) => ({ topic, topicId: topic, partition: 0, offset })),
})
const position = (topic: string, offset: number, topicId = topic) => ({ topic, topicId, offsets: [offset] })
const notices = { coverage: { gaps: [] }, explanation: noExplanation }

function createProgress(fromOffset: number, toOffset: number, { isDone }: { readonly isDone: boolean }): ScanItem {
  const range = { topic: 'a', partition: 0, fromOffset, toOffset, nextOffset: fromOffset }
  const counts = { offsetsDone: 0, scanned: 0, matched: 0, undecodable: 0, firstProblem: null, bytes: 0, tookMs: 0 }
  const ranges = { partitions: [range], remaining: isDone ? [] : [range], offsetsTotal: toOffset - fromOffset }
  return { kind: 'progress', ...counts, ...ranges, ...notices, logEnds: at({ a: toOffset }) }
}

function createRowsItem(rows: RecordRow[], next: ReturnType<typeof position>): SetTailItem {
  const seen = rows.length
  return { kind: 'rows', rows, seen, seenTotal: seen, skipped: [], settled: [], heldBytes: 0, next: [next], ...notices }
}

/** The topics `a` and `b` start at offset 10. `items` are those of the backlog's scan, which throws an error among them. */
function createLoader(items: readonly (ScanItem | Error)[]) {
  const seen = { end: emptyOpenEnd, replaced: [] as string[], scans: [] as unknown[] }
  const loader = new OpenEndLoader({
    topic: undefined,
    start: at({ a: 10, b: 10 }),
    async *scanAfter(after, names) {
      seen.scans.push({ after, names })
      for (const item of items) {
        if (item instanceof Error) throw item
        yield item
      }
    },
    onChange: end => void (seen.end = end),
    onLogReplaced: topic => void seen.replaced.push(topic),
  })
  const search = (isLimited = true, muted: string[] = []) =>
    loader.searchBacklog({ isLimited, muted }, new AbortController().signal)
  return { loader, seen, search }
}

const createBacklog = (toOffset: number): ScanItem[] => [
  createProgress(10, toOffset, { isDone: false }),
  { kind: 'hits', rows: [row(11)] },
  createProgress(10, toOffset, { isDone: true }),
]

it('lists a backlog, and starts the tail where that ends', async () => {
  const { loader, seen, search } = createLoader(createBacklog(20))
  await search()
  expect(loader.startTail()).toEqual([position('a', 20), position('b', 10)])
  loader.take(createRowsItem([row(20)], position('a', 21)))
  expect(seen.end).toMatchObject({ rows: [row(11), row(20)], skips: [], seenTotal: 2 })
})

it('clears at the positions of a running tail, and looks up only those of muted topics', async () => {
  const { loader, search } = createLoader(createBacklog(20))
  await search()
  expect(findClearedStart(loader.findTailEnds(), [], null)).toEqual({})
  loader.take(createRowsItem([row(20)], position('a', 21)))
  expect(findClearedStart(loader.findTailEnds(), [], null)).toEqual({ liveStart: at({ a: 21, b: 10 }) })
  const { liveStart, clearedAt } = findClearedStart(loader.findTailEnds(), ['b'], null)
  expect(liveStart).toBeUndefined()
  expect(rewindTo(at({ a: 25, b: 40 }), clearedAt)).toEqual(at({ a: 21, b: 40 }))
})

it('marks a large backlog instead of searching it, unless its rows were listed before', async () => {
  const toOffset = 11 + backlogOffsetsMax
  const [limited, repeated] = [createLoader(createBacklog(toOffset)), createLoader(createBacklog(toOffset))]
  await Promise.all([limited.search(), repeated.search(false)])
  expect(limited.seen.end).toMatchObject({ rows: [], skips: [{ count: null, ranges: [{ fromOffset: 10, toOffset }] }] })
  expect(limited.loader.startTail()).toContainEqual(position('a', toOffset))
  expect(repeated.seen.end).toMatchObject({ rows: [row(11)], skips: [] })
})

it('leaves nothing out unmarked if the search of the backlog fails', async () => {
  const [early, late] = [
    createLoader([new Error('lost')]),
    createLoader([createProgress(10, 20, { isDone: false }), new Error('lost')]),
  ]
  await Promise.all([early.search(), late.search()])
  expect(early.loader.startTail()).toContainEqual(position('a', 10))
  expect(late.seen.end.skips).toMatchObject([{ count: null, ranges: [{ fromOffset: 10, toOffset: 20 }] }])
})

it('does not search a muted topic, and continues it where it stopped', async () => {
  const { loader, seen, search } = createLoader([])
  await search(true, ['b'])
  loader.take({ kind: 'ready', from: [position('a', 10), { topic: 'b', topicId: null, offsets: null }] })
  await search()
  const after = at({ a: 10, b: 10 })
  expect(seen.scans).toEqual([
    { after, names: ['a'] },
    { after, names: null },
  ])
})

it.each([
  ['another topic id', [], position('a', 50, 'new')],
  ['a shorter log', [], position('a', 3)],
  ['an offset that is listed already', [row(0)], position('a', 50)],
])('takes nothing from a log that has %s', async (_, rows, next) => {
  const { loader, seen, search } = createLoader([])
  await search()
  loader.take(createRowsItem(rows, next))
  loader.take(createRowsItem([row(60)], position('a', 61)))
  expect(seen).toMatchObject({ replaced: ['a'], end: { rows: [] } })
})

it('gives the record at the start of Live, and those of a new partition, to the open end', () => {
  expect([row(9), row(10), row(0, 'new')].map(createIsBefore(at({ a: 10 })))).toEqual([true, false, false])
})
