// Runs one search (a "scan") over a range of a topic, and emits its matches ("hits") and its progress.
// The user wants the oldest or newest N matches across all partitions, so the topic is read in rounds, which `SearchRounds` plans.
// A round reads a window of offsets from each partition. Then the matches that no unread record can precede are sent, in order.
// Each progress report lists the remaining offset ranges, so that a scan can be resumed after the user has stopped it, or after a crash.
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
import { endScan as createDoneItem } from './resumable-streams.ts'
import { recordRow } from '../messages/record-row.ts'
import { rowColumns, type RowColumns } from '../messages/row-columns.ts'
import type { RecordSearch } from './record-search.ts'
import { SearchRounds, type SearchPosition } from './search-rounds.ts'
import { countOffsets, createSearch, groupRangesForFetch, type ResolvedSelection, resolveSelection } from './record-selection.ts'

const progressIntervalMs = 200
const rowsPerItemMax = 500
/** The number of damaged records that a scan shows as rows; the rest are only counted. */
const damagedRowsMax = 100

export interface ScanContext {
  readonly client: KafkaClient
  readonly request: ParsedOf<'records.scan'>
  readonly decoding: Decoding
  readonly signal: AbortSignal
  readonly emit: (item: ScanItem) => void
  /**
   * A scan normally samples the topic to learn its usual formats, such as Avro values, so that rows in another format can be marked.
   * A caller that shows no such marks can skip that.
   */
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
  /** The ranges that have not been handed to `rounds` yet. */
  laterRanges: readonly OffsetRange[]
  /**
   * The windows of the current round. Each has a mutable `done`: the offset before which all its records have been searched. The Kafka
   * client advances it after each fetched chunk, and `noteSearchedThrough` does so within a chunk.
   */
  currentRanges: readonly ReadRange[]
  /** All ranges of the scan. */
  allRanges: readonly OffsetRange[]
  offsetsTotal: number
  readonly search: RecordSearch
  /**
   * Returns the coverage: the list of what could not be searched ("gaps"). It combines the gaps that it is given, such as damaged batches,
   * with the partitions that could not be fetched. Undefined until the offsets have been looked up.
   */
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
  // The formats are sampled while the first records are being fetched.
  const loadingFormats = context.skipsSample === true ? undefined : decoding.loadUsualFormats()
  try {
    const {
      ranges: selectedRanges,
      unreadable: unreadablePartitionsNote,
      read: fetchWindows,
      coverage,
    } = await resolveSelection(request, context)
    state.coverage = coverage
    // `SearchRounds` accepts only one range per partition, but a resumed scan can have several. So the ranges are split into groups
    // that contain no partition twice, and the groups are searched one after the other.
    const rangeGroups = groupRangesForFetch(selectedRanges)
    state.allRanges = rangeGroups.flat()
    state.offsetsTotal = countOffsets(state.allRanges)
    state.laterRanges = state.allRanges
    // Let the UI show the range before the first record is read.
    context.emit(toProgress(state, { isDone: false }))
    const onChunk = async (chunk: FetchedChunk) => {
      await loadingFormats
      return await scanChunk(chunk, columns, context, state)
    }
    for (const [index, ranges] of rangeGroups.entries()) {
      const direction = request.start.kind === 'newest' ? 'newest' : 'oldest'
      state.rounds = new SearchRounds({ ranges, direction, count: request.hitsMax - state.matched, nowMs })
      state.laterRanges = rangeGroups.slice(index + 1).flat()
      await readRounds(windows => fetchWindows(windows, onChunk), context, state)
      if (state.matched >= request.hitsMax) return finish(context, state, 'hits-reached', null)
    }
    if (unreadablePartitionsNote !== null)
      return finish(context, state, 'cluster-failed', `the search is incomplete; ${unreadablePartitionsNote}`)
    const filterFailure = search.failure()
    finish(context, state, filterFailure === null ? 'range-done' : 'filter-failed', filterFailure)
  } catch (error) {
    signal.throwIfAborted()
    const { code, message } = toFailure(error)
    if (code === 'BUG' || code === 'BAD_INPUT') throw error
    // If `coverage` is still unset, the lookup of the offsets has failed. The whole request is then reported as one gap.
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
  searchWindows: (windows: readonly ReadRange[]) => Promise<void>,
  context: ScanContext,
  state: ScanState,
): Promise<void> {
  state.currentRanges = state.rounds.next()
  while (state.currentRanges.length > 0) {
    await searchWindows(state.currentRanges)
    // No unread record can precede these hits, so their order is final.
    const finalHits = state.rounds.settled()
    state.matched += finalHits.length
    state.rows.push(...finalHits.map(({ row }) => row))
    sendRows(context, state)
    reportIfDue(context, state)
    state.currentRanges = state.rounds.next()
  }
}

/** Searches one fetched chunk. Always returns true, which tells the Kafka client to continue. */
async function scanChunk(chunk: FetchedChunk, columns: RowColumns, context: ScanContext, state: ScanState): Promise<boolean> {
  const { partition } = chunk
  const { search, rounds } = state
  state.bytes += chunk.bytes
  await search.read(chunk, {
    // Called for each batch. Its timestamps tell `rounds` up to which time this partition has been searched.
    passed: ({ header }) => rounds.passed(partition, header),
    found(record) {
      const { offset, timestampMs, damage } = record
      const createRow = () => recordRow(partition, record, context.decoding, columns)
      if (damage === undefined) return rounds.found({ partition, offset, timestampMs, row: createRow() })
      // This record stands for a damaged batch. It doesn't count as a match, but the first few are shown, because they may hide one.
      const damagedCount = search.damaged.summary()?.batches ?? 0
      if (damagedCount <= damagedRowsMax) state.rows.push(createRow())
    },
    // A slow search pauses within a chunk, to let other tasks run.
    beforePause(lastSearchedRecord) {
      noteSearchedThrough(state, partition, lastSearchedRecord.offset)
      reportIfDue(context, state)
    },
  })
  reportIfDue(context, state)
  return true
}

/** Advances the partition's window past `offset`, so that the next progress report includes the records up to there. */
function noteSearchedThrough(state: ScanState, partition: number, offset: number): void {
  const currentWindow = state.currentRanges.find(it => it.partition === partition)
  if (currentWindow !== undefined) currentWindow.done = Math.min(offset + 1, currentWindow.to)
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
  for (let at = 0; at < rows.length; at += rowsPerItemMax) emit({ kind: 'hits', rows: rows.slice(at, at + rowsPerItemMax) })
}

function toProgress(state: ScanState, { isDone }: { readonly isDone: boolean }): ScanProgress {
  const { offsetsTotal, matched, bytes, laterRanges, search } = state
  const { scanned } = search
  const { undecodable, firstProblem } = search.filter
  const damaged = search.damaged.summary()
  const remaining = [...state.rounds.remaining(), ...laterRanges]
  const offsetsDone = offsetsTotal - countOffsets(remaining)
  const nextOffsets = new Map(state.currentRanges.map(({ partition, done }) => [partition, done]))
  return {
    kind: 'progress',
    partitions: state.allRanges.map(range => ({ ...range, nextOffset: nextOffsets.get(range.partition) ?? range.fromOffset })),
    remaining,
    offsetsTotal,
    offsetsDone,
    // `remaining` may include records that were scanned, but whose matches are unsent. A resumed scan would count them a second time.
    scanned: Math.min(scanned, offsetsDone),
    matched,
    undecodable,
    firstProblem,
    ...(damaged === undefined ? {} : { damaged }),
    // Adds hints about the query, for example that no record has a field which it names.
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
  context.emit(createDoneItem(progress, reason, message))
}
