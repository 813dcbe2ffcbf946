// Runs one search (a "scan") over a range of a topic, and emits its matches ("hits") and its progress.
// The user wants the oldest or newest N matches across all partitions, so the ranges are read in rounds: a window of every partition, then
// larger windows. After each round, the matches that no unread record can precede are sent in order. `SearchRounds` plans the rounds.
// It takes one range per partition, but a resumed scan can have several. The ranges are therefore split into groups, searched in turn.
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { FetchedChunk, ReadRange } from '../../../broker-core/client/reading/read-ranges.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { RecordRow } from '../../contract/views/records.ts'
import type { OffsetRange, ScanEnd, ScanItem, ScanProgress } from '../../contract/views/search.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { toFailure } from '../../base/failures.ts'
import { toCoverage } from '../../contract/coverage.ts'
import { keyAndValue } from '../reading/missing-schemas.ts'
import { toReadGap } from '../reading/partition-gaps.ts'
import { endScan } from './resumable-streams.ts'
import { recordRow } from '../messages/record-row.ts'
import { rowColumns, type RowColumns } from '../messages/row-columns.ts'
import type { RecordSearch } from './record-search.ts'
import { SearchRounds, type SearchPosition } from './search-rounds.ts'
import { countOffsets, createSearch, rangeGroups, type ResolvedSelection, resolveSelection } from './record-selection.ts'

const progressIntervalMs = 200
const hitsAtOnce = 500
/** The number of damaged records that a scan shows as rows; the rest are only counted. */
const damagedRowsMax = 100

export interface ScanContext {
  readonly client: KafkaClient
  readonly request: ParsedOf<'records.scan'>
  readonly decoding: Decoding
  readonly signal: AbortSignal
  readonly emit: (item: ScanItem) => void
  /** Skips sampling the topic's usual formats, for a caller that doesn't mark the rows that deviate from them. */
  readonly skipsSample?: boolean
}

interface Hit extends SearchPosition {
  readonly row: RecordRow
}

/** The counts so far, and the rows that haven't been sent yet. */
interface ScanState {
  readonly nowMs: () => number
  readonly startMs: number
  rounds: SearchRounds<Hit>
  /** The ranges of the groups after the current one. */
  laterRanges: readonly OffsetRange[]
  /** The ranges of the current round. */
  currentRanges: readonly ReadRange[]
  /** All ranges of the scan. */
  allRanges: readonly OffsetRange[]
  offsetsTotal: number
  readonly search: RecordSearch
  /** Lists what could not be searched. Undefined until the offsets have been looked up. */
  coverage: ResolvedSelection['coverage'] | undefined
  /** The number of matches sent. */
  matched: number
  bytes: number
  rows: RecordRow[]
  reportedAtMs: number
}

/** Searches the range and emits hits, progress and finally `done`. Throws only BAD_INPUT, or the signal's reason if it is aborted. */
export async function scan(context: ScanContext): Promise<void> {
  const { request, decoding, signal } = context
  const search = createSearch(request, context, keyAndValue)
  const columns = rowColumns(request, decoding)
  const nowMs = () => context.client.env.clock.monotonicMs()
  const state = createScanState(search, nowMs)
  // Rows are marked if they deviate from the topic's usual formats. Those are sampled at the same time as the first records are fetched.
  const loadingFormats = context.skipsSample === true ? undefined : decoding.loadUsualFormats()
  try {
    const { ranges: selectedRanges, unreadable: unreadableNote, read, coverage } = await resolveSelection(request, context)
    state.coverage = coverage
    const groups = rangeGroups(selectedRanges)
    state.allRanges = groups.flat()
    state.offsetsTotal = countOffsets(state.allRanges)
    state.laterRanges = state.allRanges
    // Let the UI show the range before the first record is read.
    context.emit(toProgress(state, { isDone: false }))
    const onChunk = async (chunk: FetchedChunk) => {
      await loadingFormats
      return await scanChunk(chunk, columns, context, state)
    }
    for (const [index, ranges] of groups.entries()) {
      const direction = request.start.kind === 'newest' ? 'newest' : 'oldest'
      state.rounds = new SearchRounds({ ranges, direction, count: request.hitsMax - state.matched, nowMs })
      state.laterRanges = groups.slice(index + 1).flat()
      await readRounds(round => read(round, onChunk), context, state)
      if (state.matched >= request.hitsMax) return finish(context, state, 'hits-reached', null)
    }
    if (unreadableNote !== null) return finish(context, state, 'cluster-failed', `the search is incomplete; ${unreadableNote}`)
    const failure = search.failure()
    finish(context, state, failure === null ? 'range-done' : 'filter-failed', failure)
  } catch (error) {
    signal.throwIfAborted()
    const { code, message } = toFailure(error)
    if (code === 'BUG' || code === 'BAD_INPUT') throw error
    // If the lookup of offsets has failed, nothing is known about any partition.
    state.coverage ??= () => toCoverage([toReadGap(error, request.partitions ?? [])])
    finish(context, state, 'cluster-failed', message)
  }
}

const createScanState = (search: RecordSearch, nowMs: () => number): ScanState => ({
  nowMs,
  startMs: nowMs(),
  // Nothing to read, until the offsets have been looked up.
  rounds: new SearchRounds({ ranges: [], direction: 'oldest', count: 0, nowMs }),
  laterRanges: [],
  currentRanges: [],
  allRanges: [],
  offsetsTotal: 0,
  search,
  coverage: undefined,
  matched: 0,
  bytes: 0,
  rows: [],
  reportedAtMs: nowMs(),
})

async function readRounds(
  read: (round: readonly ReadRange[]) => Promise<void>,
  context: ScanContext,
  state: ScanState,
): Promise<void> {
  state.currentRanges = state.rounds.next()
  while (state.currentRanges.length > 0) {
    await read(state.currentRanges)
    // No unread record can precede these hits, so their order is final.
    const finalHits = state.rounds.settled()
    state.matched += finalHits.length
    state.rows.push(...finalHits.map(({ row }) => row))
    sendRows(context, state)
    reportIfDue(context, state)
    state.currentRanges = state.rounds.next()
  }
}

/** Searches one fetched chunk. Always returns true, which tells the reader to continue. */
async function scanChunk(chunk: FetchedChunk, columns: RowColumns, context: ScanContext, state: ScanState): Promise<boolean> {
  const { partition } = chunk
  const { search, rounds } = state
  state.bytes += chunk.bytes
  await search.read(chunk, {
    // The timestamps of each batch tell `rounds` how far this partition has been read.
    passed: ({ header }) => rounds.passed(partition, header),
    found(record) {
      const { offset, timestampMs, damage } = record
      const createRow = () => recordRow(partition, record, context.decoding, columns)
      if (damage === undefined) return rounds.found({ partition, offset, timestampMs, row: createRow() })
      // A damaged batch is no match, but the first few are shown as rows, because they may hide one.
      const damagedCount = search.damaged.summary()?.batches ?? 0
      if (damagedCount <= damagedRowsMax) state.rows.push(createRow())
    },
    beforePause({ offset }) {
      // If this worker crashes, the next one resumes here.
      const range = state.currentRanges.find(it => it.partition === partition)
      if (range !== undefined) range.done = Math.min(offset + 1, range.to)
      reportIfDue(context, state)
    },
  })
  reportIfDue(context, state)
  return true
}

function reportIfDue(context: ScanContext, state: ScanState): void {
  if (state.nowMs() - state.reportedAtMs < progressIntervalMs) return
  state.reportedAtMs = state.nowMs()
  sendRows(context, state)
  context.emit(toProgress(state, { isDone: false }))
}

function sendRows({ emit }: ScanContext, state: ScanState): void {
  const { rows } = state
  state.rows = []
  for (let at = 0; at < rows.length; at += hitsAtOnce) emit({ kind: 'hits', rows: rows.slice(at, at + hitsAtOnce) })
}

function toProgress(state: ScanState, { isDone }: { readonly isDone: boolean }): ScanProgress {
  const { offsetsTotal, matched, bytes, laterRanges, search } = state
  const { scanned } = search
  const { undecodable, firstProblem } = search.filter
  const damaged = search.damaged.summary()
  const remaining = [...state.rounds.remaining(), ...laterRanges]
  const offsetsDone = offsetsTotal - countOffsets(remaining)
  // A range's `done` is the offset up to which it has been searched. The reader advances it, and so does `beforePause` above.
  const nextOffsets = new Map(state.currentRanges.map(({ partition, done }) => [partition, done]))
  return {
    kind: 'progress',
    partitions: state.allRanges.map(range => ({ ...range, nextOffset: nextOffsets.get(range.partition) ?? range.fromOffset })),
    remaining,
    offsetsTotal,
    offsetsDone,
    // A resumed search rereads the remaining offsets, so their records must not be counted yet.
    scanned: Math.min(scanned, offsetsDone),
    matched,
    undecodable,
    firstProblem,
    ...(damaged === undefined ? {} : { damaged }),
    ...search.explain(isDone),
    bytes,
    tookMs: state.nowMs() - state.startMs,
    coverage: state.coverage?.(search.gaps()) ?? toCoverage(search.gaps()),
  }
}

function finish(context: ScanContext, state: ScanState, reason: ScanEnd, message: string | null): void {
  sendRows(context, state)
  // After a cluster failure, the unread records may have matches, so the hints must not treat the result as final.
  const progress = toProgress(state, { isDone: reason !== 'cluster-failed' })
  context.emit(endScan(progress, reason, message))
}
