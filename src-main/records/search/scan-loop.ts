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
  /** Saves sampling the topic, for a caller that doesn't show which rows are poison. */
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
  /** The ranges to read after those of the current rounds. */
  later: readonly OffsetRange[]
  /** The ranges of the current round. */
  reading: readonly ReadRange[]
  /** All ranges of the scan. */
  whole: readonly OffsetRange[]
  offsetsTotal: number
  readonly search: RecordSearch
  /** Undefined until the offsets have been looked up. */
  coverage: ResolvedSelection['coverage'] | undefined
  /** The number of matches sent. */
  matched: number
  bytes: number
  rows: RecordRow[]
  reportedAtMs: number
}

/** Searches the range and emits hits, progress and finally `done`. Throws only BAD_INPUT, and the reason of the signal when it is aborted. */
export async function scan(context: ScanContext): Promise<void> {
  const { request, decoding, signal } = context
  const search = createSearch(request, context, keyAndValue)
  const columns = rowColumns(request, decoding)
  const nowMs = () => context.client.env.clock.monotonicMs()
  const state = newState(search, nowMs)
  // Rows need the sample, so it is read at the same time as the first records.
  const sampling = context.skipsSample === true ? undefined : decoding.loadUsualFormats()
  try {
    const { ranges: selected, unreadable, read, coverage } = await resolveSelection(request, context)
    state.coverage = coverage
    const groups = rangeGroups(selected)
    state.whole = groups.flat()
    state.offsetsTotal = countOffsets(state.whole)
    state.later = state.whole
    // Let the UI show the range before the first record is read.
    context.emit(toProgress(state))
    const onChunk = async (chunk: FetchedChunk) => {
      await sampling
      return await scanChunk(chunk, columns, context, state)
    }
    for (const [index, ranges] of groups.entries()) {
      const direction = request.start.kind === 'newest' ? 'newest' : 'oldest'
      state.rounds = new SearchRounds({ ranges, direction, count: request.hitsMax - state.matched, nowMs })
      state.later = groups.slice(index + 1).flat()
      await readRounds(round => read(round, onChunk), context, state)
      if (state.matched >= request.hitsMax) return finish(context, state, 'hits-reached', null)
    }
    if (unreadable !== null) return finish(context, state, 'cluster-failed', `the search is incomplete; ${unreadable}`)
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

const newState = (search: RecordSearch, nowMs: () => number): ScanState => ({
  nowMs,
  startMs: nowMs(),
  rounds: new SearchRounds({ ranges: [], direction: 'oldest', count: 0, nowMs }),
  later: [],
  reading: [],
  whole: [],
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
  for (state.reading = state.rounds.next(); state.reading.length > 0; state.reading = state.rounds.next()) {
    await read(state.reading)
    const settled = state.rounds.settled()
    state.matched += settled.length
    state.rows.push(...settled.map(({ row }) => row))
    sendRows(context, state)
    reportIfDue(context, state)
  }
}

async function scanChunk(chunk: FetchedChunk, columns: RowColumns, context: ScanContext, state: ScanState): Promise<boolean> {
  const { partition } = chunk
  const { search, rounds } = state
  state.bytes += chunk.bytes
  await search.read(chunk, {
    passed: ({ header }) => rounds.passed(partition, header),
    found(record) {
      const { offset, timestampMs, damage } = record
      const row = () => recordRow(partition, record, context.decoding, columns)
      if (damage === undefined) rounds.found({ partition, offset, timestampMs, row: row() })
      else if ((search.damaged.summary()?.batches ?? 0) <= damagedRowsMax) state.rows.push(row())
    },
    pausing({ offset }) {
      // If this worker crashes, the next one resumes here.
      const range = state.reading.find(it => it.partition === partition)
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
  context.emit(toProgress(state))
}

function sendRows({ emit }: ScanContext, state: ScanState): void {
  const { rows } = state
  state.rows = []
  for (let at = 0; at < rows.length; at += hitsAtOnce) emit({ kind: 'hits', rows: rows.slice(at, at + hitsAtOnce) })
}

function toProgress(state: ScanState, isDone = false): ScanProgress {
  const { offsetsTotal, matched, bytes, later, search } = state
  const { scanned } = search
  const { undecodable, firstProblem } = search.filter
  const damaged = search.damaged.summary()
  const remaining = [...state.rounds.remaining(), ...later]
  const offsetsDone = offsetsTotal - countOffsets(remaining)
  const next = new Map(state.reading.map(({ partition, done }) => [partition, done]))
  return {
    kind: 'progress',
    partitions: state.whole.map(range => ({ ...range, nextOffset: next.get(range.partition) ?? range.fromOffset })),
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
  context.emit(endScan(toProgress(state, reason !== 'cluster-failed'), reason, message))
}
