// The UI's state of a scan, which is a search through a topic's records. The main process streams *items*: matches ("hits"), progress
// reports, and finally `done`.
// A scan consists of one or more *runs*. A run ends at the match limit or when it is stopped, and the next one continues with the remaining
// offset ranges. Example: a scan of offsets 0 to 1,000 is stopped at 400 and continued. In `ScanState`, `whole` is still 0 to 1,000,
// `remaining` is 400 to 1,000, and the first run's counts move from `now` to `before`.
// A scan can also be *extended*, by a run that searches only the records that have arrived since.
// `scanReducer` builds the state. The functions after it derive what the UI shows: totals, progress and status texts.
import type { ScanFilter } from '../../../common/query-box/query-draft.ts'
import type { InputOf } from '../../../../src-main/contract/contract.ts'
import type { Failure } from '../../../../src-main/contract/failure.ts'
import { compareByTime, readsFromNewest } from '../../../../src-main/shared/fields/view-order.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { mergeExplanations, noExplanation } from '../../../../src-main/shared/query/explanation.ts'
import type {
  LogEnds,
  OffsetRange,
  PlanReport,
  QueryExplanation,
  ScanEnd,
  ScanItem,
  ScanProgress,
} from '../../../../src-main/contract/views/search.ts'
import { groupedBy } from '../../../common/grouped-by.ts'
import { estimateRemainingMs, type Pace, trackPace } from '../../../common/remaining-time.ts'
import type { ListContext } from '../reading/read-context.ts'
import { plural } from '../../../../src-main/shared/text/numbers.ts'
import { texts } from './texts.ts'
import { type Coverage, type Gap, isFailedRead } from '../../../../src-main/contract/coverage.ts'
import { findLastingGaps, toCoverage } from '../../../../src-main/shared/gaps.ts'
import { countLeftOut, withoutPlanGaps } from '../../../../src-main/shared/plan-gaps.ts'
import { compareTopicNames, inTopic, type InTopicSet, toPartitionId } from '../../../../src-main/contract/topic-set.ts'
import { joinHint } from '../../../../src-main/shared/wording/failure-text.ts'
import { rowKey } from '../reading/row-window.ts'

const scanTexts = texts.scanState

/** The most matches of a scan, even if it is continued. After that, the filter has to be narrower. */
export const rowsKeptMax = 100_000

export type ScanRequest = ListContext &
  Pick<InputOf<'topicSet.scan'>, 'hitsMax' | 'fields' | 'plan' | 'origin'> & {
    /** Null for the pages of a topic set. */
    readonly filter: ScanFilter | null
  }

/** A scan's request, together with its state. */
export interface ScanRun {
  readonly request: ScanRequest
  readonly state: ScanState
}

export interface ScanCounts {
  /** The number of offsets that have been searched. */
  readonly offsetsDone: number
  /** The number of records searched. It is below `offsetsDone` if some offsets have no record, as after compaction. */
  readonly scanned: number
  readonly matched: number
  readonly bytes: number
  readonly tookMs: number
  /** What the scan has learned about the query, for example that no record has a field which it names. */
  readonly explanation: QueryExplanation
}

type ScanPhase =
  | { readonly kind: 'running' }
  /** `ScanEnd` is the main process's reason, such as `range-done` or `hits-reached`. */
  | { readonly kind: 'ended'; readonly reason: ScanEnd | 'cancelled'; readonly message: string | null }
  /** The scan could not start or was interrupted, for example because of an invalid filter or a lost connection. */
  | { readonly kind: 'failed'; readonly failure: Failure }

export type WiderExtent = 'range' | 'log'

/** The state of a scan, including all its continuations. */
export interface ScanState {
  readonly phase: ScanPhase
  readonly rows: readonly RecordRow[]
  /** See `ScanProgress`. */
  readonly earlyRows: readonly RecordRow[]
  /** The size of a topic set, once it is known. */
  readonly topicCount: number | undefined
  /** All ranges that the scan has to search. Empty until the first progress report. */
  readonly whole: readonly OffsetRange[]
  /** The number of offsets in `whole`. */
  readonly offsetsTotal: number
  /** The ranges that are still to be searched. Null until the first progress report. */
  readonly remaining: readonly OffsetRange[] | null
  /** The part of `remaining` that the current run leaves alone, because it is searching new records. */
  readonly postponed: readonly OffsetRange[]
  /** Whether the current run has yet to report the ranges that it adds to `whole`. */
  readonly awaitsRanges: boolean
  /** The records after these offsets are new. Null until they have been looked up. */
  readonly logEnds: LogEnds | null
  /** What the latest run's plan leaves out. It is part of `remaining`, but not of `gaps`. */
  readonly plan: PlanReport | undefined
  /** How far the user has asked to go beyond the request's plan. */
  readonly extent: WiderExtent | undefined
  /** The counts of earlier runs. */
  readonly before: ScanCounts
  /** The counts of the current run. */
  readonly now: ScanCounts
  /** The pace of the current run, in offsets. */
  readonly pace: Pace | null
  /**
   * A gap is a part that could not be searched, such as a partition that could not be read. `before` has the gaps of earlier runs that
   * won't be retried, and `now` those of the current run.
   */
  readonly gaps: { readonly before: readonly Gap[]; readonly now: readonly Gap[] }
}

const noCounts: ScanCounts = { offsetsDone: 0, scanned: 0, matched: 0, bytes: 0, tookMs: 0, explanation: noExplanation }

export const startedScan: ScanState = {
  phase: { kind: 'running' },
  rows: [],
  earlyRows: [],
  topicCount: undefined,
  whole: [],
  offsetsTotal: 0,
  remaining: null,
  postponed: [],
  awaitsRanges: true,
  logEnds: null,
  plan: undefined,
  extent: undefined,
  before: noCounts,
  now: noCounts,
  pace: null,
  gaps: { before: [], now: [] },
}

export type ScanEvent =
  | { readonly kind: 'item'; readonly item: ScanItem }
  | { readonly kind: 'cancelled' }
  | { readonly kind: 'failed'; readonly failure: Failure }
  | { readonly kind: 'resumed' }
  | { readonly kind: 'widened'; readonly extent: WiderExtent }
  | { readonly kind: 'extended' }

export function scanReducer(state: ScanState, event: ScanEvent): ScanState {
  switch (event.kind) {
    case 'item':
      return withItem(state, event.item)
    case 'cancelled':
      return { ...state, phase: { kind: 'ended', reason: 'cancelled', message: null } }
    case 'failed':
      return withFailure(state, event.failure)
    case 'resumed':
      return withNewRun(state)
    case 'widened':
      return { ...withNewRun(state), plan: undefined, extent: event.extent }
    case 'extended':
      return withRunForNewRecords(state)
  }
}

/** A failure, such as a lost connection, does not count if the scan has already ended or has searched everything. */
function withFailure(state: ScanState, failure: Failure): ScanState {
  if (state.phase.kind === 'ended') return state
  if (!state.awaitsRanges && hasSearchedEverything(state))
    return { ...state, phase: { kind: 'ended', reason: 'range-done', message: null } }
  return { ...state, phase: { kind: 'failed', failure } }
}

const hasSearchedEverything = ({ remaining }: ScanState): boolean => remaining !== null && remaining.length === 0

/** Starts the next run. The counts so far move to `before`, as do the gaps that the new run will not retry. */
function withNewRun(state: ScanState): ScanState {
  const { remaining } = state
  // If no progress was ever reported, the whole scan is repeated, so no match and no gap is kept.
  const keptRows = remaining === null ? [] : state.rows
  const keptGaps = remaining === null ? [] : findLastingGaps(toScanCoverage(state), remaining)
  return {
    ...state,
    phase: { kind: 'running' },
    rows: keptRows,
    postponed: [],
    awaitsRanges: remaining === null,
    before: totals(state),
    now: noCounts,
    pace: null,
    gaps: { before: keptGaps, now: [] },
  }
}

/** The new run looks up every partition again, and so reports the open transactions and failures that persist. */
function withRunForNewRecords(state: ScanState): ScanState {
  const postponed = state.remaining ?? []
  const unfinished = new Set(postponed.map(toPartitionId))
  const finished = state.logEnds?.offsets.filter(it => !unfinished.has(toPartitionId(it))) ?? []
  const keptGaps = findLastingGaps(toScanCoverage(state), finished).filter(gap => gap.reason !== 'open-transaction')
  return { ...withNewRun(state), postponed, awaitsRanges: true, gaps: { before: keptGaps, now: [] } }
}

/**
 * Counts the matches that a resumed scan will find again. They lie in a remaining range if timestamps are out of order, or if they have
 * arrived before the report that marks their offsets as searched.
 */
export function countRepeatedRows({ rows, remaining }: ScanState): number {
  const byPartition = groupedBy(remaining ?? [], toPartitionId)
  const isRemaining = (row: RecordRow) =>
    byPartition.get(toPartitionId(row))?.some(range => row.offset >= range.fromOffset && row.offset < range.toOffset)
  return rows.filter(isRemaining).length
}

/** Adds those rows that are not listed yet. */
export function mergeRows(rows: readonly RecordRow[], found: readonly RecordRow[]): readonly RecordRow[] {
  if (found.length === 0) return rows
  // Comparing offsets first saves building a key for each of up to 100,000 rows.
  const offsets = new Set(found.map(row => row.offset))
  const listed = new Set(rows.filter(row => offsets.has(row.offset)).map(rowKey))
  return [...rows, ...found.filter(row => !listed.has(rowKey(row)))].slice(0, rowsKeptMax).sort(compareByTime)
}

function withItem(state: ScanState, item: ScanItem): ScanState {
  if (item.kind === 'hits') return { ...state, rows: mergeRows(state.rows, item.rows) }
  // The final `done` item is a progress report too.
  const updatedState = withProgress(state, item)
  if (item.kind !== 'done') return updatedState
  // Matches beyond the limit would hide that others are missing in between.
  const earlyRows = item.reason === 'hits-reached' ? [] : updatedState.earlyRows
  return { ...updatedState, earlyRows, phase: { kind: 'ended', reason: item.reason, message: item.message } }
}

function withProgress(state: ScanState, progress: Omit<ScanProgress, 'kind'>): ScanState {
  const { awaitsRanges } = state
  return {
    ...state,
    whole: awaitsRanges ? [...state.whole, ...progress.partitions] : state.whole,
    offsetsTotal: state.offsetsTotal + (awaitsRanges ? progress.offsetsTotal : 0),
    remaining: [...progress.remaining, ...state.postponed],
    awaitsRanges: false,
    earlyRows: progress.earlyRows ?? state.earlyRows,
    topicCount: awaitsRanges ? progress.topicCount : state.topicCount,
    logEnds: progress.logEnds ?? state.logEnds,
    plan: progress.plan ?? state.plan,
    // A report has the counts of the whole run so far, so it replaces the previous counts.
    now: progress,
    pace: trackPace(state.pace, { done: progress.offsetsDone, tookMs: progress.tookMs }),
    gaps: { ...state.gaps, now: withoutPlanGaps(progress.coverage.gaps, progress.plan) },
  }
}

/** Combines the gaps of all runs into a `Coverage`, which tells the user what was not searched. */
export const toScanCoverage = ({ gaps }: ScanState): Coverage => toCoverage(gaps.before, gaps.now)

/** Counts the rows that are real matches. The other rows represent damaged batches, which are listed because they may contain matches. */
export const countMatches = ({ rows }: Pick<ScanState, 'rows'>): number =>
  rows.reduce((count, row) => (row.damage === undefined ? count + 1 : count), 0)

/** Adds up the counts of all runs. */
export function totals({ before, now, rows }: ScanState): ScanCounts {
  return {
    offsetsDone: before.offsetsDone + now.offsetsDone,
    scanned: before.scanned + now.scanned,
    matched: rows.length,
    bytes: before.bytes + now.bytes,
    tookMs: before.tookMs + now.tookMs,
    explanation: mergeExplanations(before, now).explanation,
  }
}

/** Returns the searched share of the offsets, from 0 to 1, or null until the range is known. */
export function computeProgress(state: ScanState): number | null {
  if (state.remaining === null) return null
  if (state.offsetsTotal > 0) return Math.min(1, totals(state).offsetsDone / state.offsetsTotal)
  // A total of 0 usually means an empty range, which is complete. But the scan may also have ended before it had looked up its range.
  const hasEndedEarly = state.phase.kind === 'ended' && state.phase.reason !== 'range-done'
  return hasEndedEarly ? null : 1
}

/** Like `computeProgress`, but without what the plan leaves out. */
export function computePlannedProgress(state: ScanState): number | null {
  if (countLeftOut(state.plan) === 0) return computeProgress(state)
  const { offsetsDone } = totals(state)
  return hasSearchedPlan(state) ? 1 : offsetsDone / (offsetsDone + countRemainingOffsets(state))
}

/** Whether everything that remains has been left out on purpose. */
export const hasSearchedPlan = (state: ScanState): boolean => state.remaining !== null && countRemainingOffsets(state) === 0

/** A rate that is measured over a shorter time is unreliable. */
const rateMinDurationMs = 50

/** The records scanned per second in the current run, once it has run long enough. */
export const computeRate = ({ now }: ScanState): number | null =>
  now.tookMs < rateMinDurationMs ? null : (now.scanned * 1_000) / now.tookMs

/** Whether the scan can be continued. */
export function canContinueScan(state: ScanState): boolean {
  if (state.phase.kind === 'running' || state.rows.length >= rowsKeptMax) return false
  if (state.phase.kind === 'ended' && state.phase.reason === 'filter-failed') return false
  return !hasSearchedPlan(state)
}

export const isAtMatchLimit = ({ phase }: ScanState): boolean => phase.kind === 'ended' && phase.reason === 'hits-reached'

/** Returns the offsets after which a scan can be extended, or null. A forward scan must first reach the end of its range. */
export function findExtensionStart({ request, state }: ScanRun): LogEnds | null {
  if (state.phase.kind === 'running') return null
  return readsFromNewest(request) || hasSearchedPlan(state) ? state.logEnds : null
}

/** Describes the error that ended the scan. Returns null if there was none, or if it is already shown as a gap. */
export function describeScanFailure({ phase, gaps }: ScanState): string | null {
  if (phase.kind === 'failed') return scanTexts.failed(joinHint(phase.failure))
  if (phase.kind === 'running') return null
  if (phase.reason === 'filter-failed') return scanTexts.failed(phase.message ?? scanTexts.filterFailed)
  if (phase.reason !== 'cluster-failed') return null
  const isShownAsGap = gaps.now.some(isFailedRead)
  return isShownAsGap ? null : scanTexts.failed(phase.message ?? scanTexts.clusterFailed)
}

const countOffsets = (ranges: readonly OffsetRange[]): number =>
  ranges.reduce((sum, range) => sum + range.toOffset - range.fromOffset, 0)

/** Says how much is left to search, and why the scan has ended if it has. */
export function progressText(state: ScanState): string {
  const { phase } = state
  if (phase.kind === 'running') return describeRemainder(state) || scanTexts.running
  if (phase.kind === 'failed') return appendRemainder(scanTexts.stopped, state)
  switch (phase.reason) {
    case 'range-done':
    case 'hits-reached':
      // The match limit may be reached with the very last record, and a complete run may have postponed some ranges.
      if (countRemainingOffsets(state) === 0) return describeCompletion(state, phase.message)
      return state.rows.length >= rowsKeptMax ? scanTexts.limit(rowsKeptMax) : describeRemainder(state)
    default:
      return appendRemainder(hasSkippedTopics(state) ? describeSkipping(state) : scanTexts.stopped, state)
  }
}

/** Whether the search of a topic set has read everything but the topics that failed. */
export const hasSkippedTopics = ({ phase, topicCount }: ScanState): boolean =>
  topicCount !== undefined && phase.kind === 'ended' && phase.reason === 'cluster-failed'

function describeSkipping(state: ScanState): string {
  const failedTopics = new Set(toScanCoverage(state).gaps.flatMap(gap => (isFailedRead(gap) ? [gap.topic] : [])))
  return `Done, except for ${plural(failedTopics.size, 'topic')}: ${plural(totals(state).scanned, 'record')} searched.`
}

const describeCompletion = (state: ScanState, message: string | null): string =>
  state.offsetsTotal === 0 ? scanTexts.nothing : scanTexts.done(totals(state).scanned, state.topicCount, message)

const appendRemainder = (reasonText: string, state: ScanState): string => `${reasonText} ${describeRemainder(state)}`.trim()

const countRemainingOffsets = ({ remaining, plan }: ScanState): number =>
  Math.max(0, countOffsets(remaining ?? []) - countLeftOut(plan))

/** Says how many offsets are left, and how long they will take if that can be estimated. Empty if none are left. */
function describeRemainder(state: ScanState): string {
  const remainingOffsets = countRemainingOffsets(state)
  if (remainingOffsets === 0) return ''
  const { offsetsDone, scanned } = totals(state)
  const remainingMs = estimateRemainingMs(state.pace, remainingOffsets)
  const hasOffsetsWithoutRecords = scanned < offsetsDone
  return scanTexts.left(remainingOffsets, hasOffsetsWithoutRecords, remainingMs)
}

/** A scan's progress in one partition, for a bar drawn to scale. */
export interface ScannedRange extends InTopicSet {
  readonly partition: number
  readonly fromOffset: number
  readonly toOffset: number
  readonly doneOffsets: number
  /** The ranges that are still to be searched. */
  readonly open: readonly OffsetRange[]
}

/** Returns the progress in each partition, ordered by partition. */
export function partitionRanges(state: ScanState): ScannedRange[] {
  const remainingByPartition = groupedBy(state.remaining ?? state.whole, toPartitionId)
  return [...groupedBy(state.whole, toPartitionId)]
    .map(([id, ranges]) => {
      const { topic, partition } = ranges[0] as OffsetRange
      const remainingRanges = remainingByPartition.get(id) ?? []
      return {
        ...inTopic(topic),
        partition,
        fromOffset: Math.min(...ranges.map(range => range.fromOffset)),
        toOffset: Math.max(...ranges.map(range => range.toOffset)),
        doneOffsets: countOffsets(ranges) - countOffsets(remainingRanges),
        open: remainingRanges,
      }
    })
    .toSorted((a, b) => compareTopicNames(a, b) || a.partition - b.partition)
}

/** Returns the scans to drop, from the first one on, so that the others have at most `rowsMax` matches. */
export function findSurplusScans<Scan extends { readonly rowCount: number; readonly isInUse: boolean }>(
  scans: readonly Scan[],
  rowsMax: number,
): Scan[] {
  let surplusRows = scans.reduce((sum, scan) => sum + scan.rowCount, 0) - rowsMax
  return scans.filter(({ rowCount, isInUse }) => {
    if (surplusRows <= 0 || rowCount === 0 || isInUse) return false
    surplusRows -= rowCount
    return true
  })
}
