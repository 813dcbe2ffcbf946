// Reads and formats records for the CLI's `browse` command and the MCP server. `browseRecords` resolves the selection to offset ranges,
// and then either scans them forward or searches backward for the newest matches. The `coverage` of its result lists the gaps: what
// could not be searched, such as damaged batches.
import { isUtf8 } from 'node:buffer'
import type { FetchedChunk, ReadRange } from '../../../../broker-core/client/reading/read-ranges.ts'
import type { LogRecord } from '../../../formats/log-record.ts'
import {
  countOffsets,
  toReadRange,
  type ResolvedSelection,
  createSearch,
  type RecordSelection,
  resolveSelection,
  type SelectionSource,
} from '../../../records/search/record-selection.ts'
import { CommandFailure } from '../../shell/failure.ts'
import { OutputClosed } from '../../shell/io.ts'
import { plural } from '../../../shared/text/numbers.ts'
import type { SearchPosition } from '../../../records/search/search-rounds.ts'
import { findNewestMatches } from '../../../records/search/newest.ts'
import { hexOf } from '../../../base/hex.ts'
import { extractHex } from '../../../formats/decoders/binary.ts'
import type { Decoding } from '../../../formats/decoders/decoding.ts'
import { formatInstant } from '../../../formats/decoders/value-text.ts'
import { withoutControls } from '../../../shared/text/shell-text.ts'
import { tryParseJson } from '../../../shared/json/try-parse-json.ts'
import { formatPart } from '../../../records/search/record-filter.ts'
import { type Coverage, createGap, listGaps } from '../../../contract/coverage.ts'
import { listHintMessages } from '../../../shared/query/explanation.ts'
import type { QueryExplanation } from '../../../contract/views/search.ts'
import type { RecordSearch } from '../../../records/search/record-search.ts'
import type { RecordField } from '../../../shared/fields/record-field.ts'
import { describePoison } from '../../../records/messages/find-poison.ts'
import { keyAndValue as displayedParts } from '../../../records/reading/missing-schemas.ts'

export interface BrowseRequest extends SelectionSource {
  readonly selection: Omit<RecordSelection, 'isolation'> & Partial<Pick<RecordSelection, 'isolation'>>
  /** Fields that the caller displays. The result has a hint for each one that no record has. */
  readonly watched?: readonly RecordField[] | undefined
  /** `offsetCount` is the size of the selected ranges. A search for the newest records may end long before that. */
  readonly onProgress?: (scanned: number, offsetCount: number) => void
}

/** What happened during a search, apart from its matches. */
export interface FilterOutcome {
  /** The number of records on which the filter has failed. They count as not matching. */
  readonly failed: number
  /** The error for the first of those records. */
  readonly firstProblem: string | undefined
  /** Notes about records that may be missing from the result, or that are unexpectedly in it. */
  readonly notes: readonly string[]
  readonly coverage: Coverage
  /** How the query was interpreted. Its hints are also in `notes`. */
  readonly explanation: QueryExplanation
}

/**
 * Passes the selected records to `onRecords`, several at a time, until it returns false. If `selection.newest` is set, only that many of
 * the newest matches are passed, all at the end and sorted by timestamp. By default, the records of aborted and open transactions are
 * included. Throws if the filter fails on every record.
 * If the signal aborts, the matches so far are passed, and the coverage says that the result is partial.
 */
export async function browseRecords(
  request: BrowseRequest,
  onRecords: (records: readonly BrowsedRecord[]) => Promise<boolean> | boolean,
): Promise<FilterOutcome> {
  const selection = { isolation: 'read-uncommitted', ...request.selection } as const
  const { topic, start, newest = null, filter = null } = selection
  const { watched: displayedFields } = request
  const search = createSearch(selection, request, displayedParts, displayedFields)
  assertTopicAndPartitionsExist(request)
  const resolvedSelection = await resolveIgnoringNewest(selection, request)
  const { unreadable: unreadablePartitionsMessage } = resolvedSelection
  if (unreadablePartitionsMessage !== null) throw new CommandFailure(unreadablePartitionsMessage)
  const fromMs = start.kind === 'time' ? start.timestampMs : 0
  let hasRecordsBeforeStart = false
  const offsetCount = countOffsets(resolvedSelection.ranges)
  const reportProgress = () => request.onProgress?.(search.scanned, offsetCount)
  const scan: TopicScan = {
    topic,
    search,
    signal: request.signal,
    ranges: resolvedSelection.ranges,
    read: (ranges, onChunk) =>
      resolvedSelection.read(ranges, async chunk => {
        const shouldContinue = await onChunk(chunk)
        reportProgress()
        return shouldContinue
      }),
    reportProgress,
    // A damaged record is shown only without a filter, because it cannot be checked against one.
    shouldShow: record => record.damage === undefined || filter === null,
    deliver(records) {
      // Timestamps need not ascend, so a record after the start offset can be older than the start time.
      hasRecordsBeforeStart ||= records.some(({ record }) => record.timestampMs >= 0 && record.timestampMs < fromMs)
      return onRecords(addPoisonReasons(records, search, request.decoding))
    },
  }
  const { isInterrupted } = newest === null ? await scanForward(scan) : await scanForNewest(scan, newest)
  return summarizeSearch(search, resolvedSelection, { isInterrupted, hasRecordsBeforeStart })
}

/**
 * Finds the selected offset ranges, but leaves the limit `newest` to `scanForNewest`. Applying that limit here would need a search of its
 * own, so the records would be fetched twice.
 */
function resolveIgnoringNewest(selection: RecordSelection, source: SelectionSource): Promise<ResolvedSelection> {
  return resolveSelection({ ...selection, newest: null }, source).catch((error: unknown) => {
    throw source.signal.aborted ? new CommandFailure('interrupted before the first result') : error
  })
}

/** A poison pill is a record that is not in its topic's usual format. If the query has `is:poison`, each match says why it is one. */
function addPoisonReasons(
  records: readonly BrowsedRecord[],
  search: RecordSearch,
  decoding: Decoding | undefined,
): readonly BrowsedRecord[] {
  if (decoding === undefined || !search.filter.hasPoisonTerm) return records
  return records.map(it => ({ ...it, poison: describePoison(it.record, decoding) }))
}

/** What both kinds of scan need. `read` fetches the given ranges, and passes their batches to a callback, one chunk at a time. */
interface TopicScan extends Pick<ResolvedSelection, 'ranges' | 'read'> {
  readonly topic: string
  /** Applies the filter, and counts the scanned records. */
  readonly search: RecordSearch
  readonly signal: AbortSignal
  readonly reportProgress: () => void
  readonly shouldShow: (record: LogRecord) => boolean
  /** Passes records to the caller, and returns whether it wants more. */
  readonly deliver: (records: readonly BrowsedRecord[]) => Promise<boolean> | boolean
}

/** Delivers the matches as they are found. */
async function scanForward(scan: TopicScan): Promise<{ readonly isInterrupted: boolean }> {
  try {
    await readAndWaitForChunks(scan.read, scan.ranges.map(toReadRange), chunk => deliverMatches(scan, chunk))
    return { isInterrupted: false }
  } catch (error) {
    if (!isInterruption(error, scan.signal)) throw error
    return { isInterrupted: true }
  }
}

/** Searches one chunk. The search calls `found` for each match, and `flush` at least once per batch. */
function deliverMatches({ topic, search, signal, shouldShow, deliver, reportProgress }: TopicScan, chunk: FetchedChunk) {
  const unsentMatches: BrowsedRecord[] = []
  return search.read(chunk, {
    found(record) {
      if (shouldShow(record)) unsentMatches.push({ topic, partition: chunk.partition, record })
    },
    async flush() {
      if (unsentMatches.length > 0) {
        const wantsMore = await deliver(unsentMatches.splice(0))
        if (!wantsMore) return false
      }
      // With a slow filter, one chunk can take many seconds, so the signal and the progress are also handled within a chunk.
      signal.throwIfAborted()
      reportProgress()
      return true
    },
  })
}

/** Delivers the newest `count` matches at the end, oldest first. If the search is interrupted, delivers the newest that it has seen. */
async function scanForNewest(scan: TopicScan, count: number): Promise<{ readonly isInterrupted: boolean }> {
  const { topic, search, shouldShow, deliver } = scan
  // `findNewestMatches` returns nothing if it is interrupted, so the matches are collected here as well.
  const matchesSoFar: NewestMatch[] = []
  try {
    const newestFirst = await findNewestMatches(scan, search, count, (partition, record) => {
      if (!shouldShow(record)) return undefined
      if (matchesSoFar.length > 2 * count + extraMatchesBeforeTrim) trimToNewest(matchesSoFar, count)
      const match = { topic, partition, record, offset: record.offset, timestampMs: record.timestampMs }
      matchesSoFar.push(match)
      return match
    })
    await deliver(newestFirst.reverse())
    return { isInterrupted: false }
  } catch (error) {
    if (!isInterruption(error, scan.signal)) throw error
    await deliver(trimToNewest(matchesSoFar, count))
    return { isInterrupted: true }
  }
}

/** After an interruption such as Ctrl-C, a partial result is still reported. That is pointless if the output pipe was closed. */
const isInterruption = (error: unknown, signal: AbortSignal): boolean => signal.aborted && !(error instanceof OutputClosed)

function summarizeSearch(
  search: RecordSearch,
  resolvedSelection: ResolvedSelection,
  { isInterrupted, hasRecordsBeforeStart }: Record<'isInterrupted' | 'hasRecordsBeforeStart', boolean>,
): FilterOutcome {
  const failure = search.failure()
  if (failure !== null) throw new CommandFailure(failure)
  const detail = `partial result: the search was interrupted after ${plural(search.scanned, 'record')}`
  const interruptionGaps = isInterrupted ? [createGap('limit', { detail })] : []
  const coverage = resolvedSelection.coverage(search.gaps(), interruptionGaps)
  const isComplete = !isInterrupted
  const { explanation } = search.explain(isComplete)
  const notes = [
    ...listGaps(coverage),
    ...listHintMessages(explanation),
    ...(hasRecordsBeforeStart ? [recordsBeforeStartNote] : []),
  ]
  return {
    failed: search.filter.undecodable,
    firstProblem: search.filter.firstProblem ?? undefined,
    notes,
    coverage,
    explanation,
  }
}

/**
 * Like `read`, but never ends while `onChunk` is still running. `read` fetches from several brokers at once, and rejects as soon as one
 * of them fails. Chunks from the other brokers may still be in progress then.
 */
async function readAndWaitForChunks(
  read: ResolvedSelection['read'],
  ranges: readonly ReadRange[],
  onChunk: (chunk: FetchedChunk) => Promise<boolean>,
): Promise<void> {
  const pending = new Set<Promise<boolean>>()
  let hasEnded = false
  try {
    await read(ranges, chunk => {
      if (hasEnded) return false
      const processing = onChunk(chunk).finally(() => pending.delete(processing))
      pending.add(processing)
      return processing
    })
  } finally {
    hasEnded = true
    await Promise.allSettled(pending)
  }
}

type NewestMatch = BrowsedRecord & SearchPosition

/** The matches are trimmed only now and then, so that sorting costs little per match. */
const extraMatchesBeforeTrim = 1_000

/** Removes all but the newest `count` matches from the array, in place, and returns it sorted oldest first. */
function trimToNewest(matches: NewestMatch[], count: number): readonly NewestMatch[] {
  matches.sort((a, b) => a.timestampMs - b.timestampMs || a.offset - b.offset)
  matches.splice(0, Math.max(0, matches.length - count))
  return matches
}

const recordsBeforeStartNote = 'some later records have times before the start; with an end time, they are left out'

function assertTopicAndPartitionsExist({ client, selection: { topic, partitions } }: BrowseRequest): void {
  const metadata = client.cluster().topics.get(topic)
  if (metadata?.error !== 'NONE') throw new CommandFailure(`topic ${topic} does not exist`)
  const unknownPartition = partitions?.find(partition => partition >= metadata.partitions.length)
  if (unknownPartition !== undefined) throw new CommandFailure(`topic ${topic} has no partition ${unknownPartition}`)
}

export interface BrowsedRecord {
  readonly topic: string
  readonly partition: number
  readonly record: LogRecord
  /** Why the record is a poison pill, that is, not in its topic's usual format. Only a query with `is:poison` checks that. */
  readonly poison?: string
}

type OnFailure = (problem: string) => void

/** Counts the keys and values that are printed in hex because they could not be decoded. */
export function createDecodeFailureCounter(): { readonly add: OnFailure; readonly notes: () => string[] } {
  let count = 0
  let firstProblem = ''
  return {
    add: (problem: string) => {
      if (count === 0) firstProblem = withoutControls(problem)
      count += 1
    },
    notes: (): string[] =>
      count === 0
        ? []
        : [`${count} of the keys and values could not be decoded, and are shown in hex. The first: ${firstProblem}`],
  }
}

/** Converts a record to plain data, with its key and value decoded. */
export function toRecordView(
  { topic, partition, record, poison = '' }: BrowsedRecord,
  decoding: Decoding,
  onFailure?: OnFailure,
) {
  const { offset, timestampMs, damage, transaction } = record
  return {
    topic,
    partition,
    offset,
    time: timestampMs < 0 ? null : formatTime(timestampMs),
    key: formatPart(record, 'key', decoding, onFailure),
    value: formatPart(record, 'value', decoding, onFailure),
    headers: record.headers.map(it => [it.name, it.value === null ? null : headerText(it.value, decoding)]),
    ...(transaction === null ? {} : { transaction }),
    ...(damage === undefined ? {} : { damage: damage.reason }),
    ...(poison === '' ? {} : { poison }),
  }
}

const formatTime = (timestampMs: number): string =>
  formatInstant(Math.floor(timestampMs / 1_000), (timestampMs % 1_000) * 1_000_000) ?? new Date(timestampMs).toISOString()

/** One line per record: JSON, or time, position, key and value, separated by two spaces. */
export function formatRecord(browsed: BrowsedRecord, decoding: Decoding, isJson: boolean, onFailure?: OnFailure): string {
  const { partition, record } = browsed
  const view = toRecordView(browsed, decoding, onFailure)
  if (isJson) return JSON.stringify(view)
  const { offset, time, key, value, damage, poison } = view
  if (damage !== undefined) return `${partition}:${offset}  damaged: ${damage}`
  const keyText = chooseKeyText(record, key, decoding)
  const line = `${time ?? '-'}  ${partition}:${offset}  ${keyText ?? 'null'}  ${value ?? 'null'}`
  return withoutControls(poison === undefined ? line : `${line}  poison: ${poison}`)
}

/** A windowed key of Kafka Streams is printed as the UI's table previews it, which is easier to read than its decoded JSON. */
function chooseKeyText(record: LogRecord, decodedKey: string | null, decoding: Decoding): string | null {
  if (record.key === null || !decoding.isBinary('key', record.key, record)) return decodedKey
  const preview = decoding.preview('key', record.key, record)
  const isCompleteStreamsKey = preview.streamsKey !== undefined && !preview.truncated
  return isCompleteStreamsKey ? preview.text : decodedKey
}

/** A hex dump starts with the offset of its first line. */
const hexDumpStart = '00000000  '

/** An ordinary text could start like a hex dump too. So a value with that start is decoded again, to see which decoder was chosen. */
function isHexDump(valueText: string, record: LogRecord, decoding: Decoding): boolean {
  if (record.value === null || !valueText.startsWith(hexDumpStart)) return false
  return decoding.whole('value', record.value, record).decoder === 'hex'
}

/** Returns the decoded value on one line, or the text `null` for a tombstone. Returns undefined for a damaged record. */
export function formatValue({ record }: BrowsedRecord, decoding: Decoding, onFailure: OnFailure): string | undefined {
  if (record.damage !== undefined) return undefined
  const value = formatPart(record, 'value', decoding, onFailure) ?? 'null'
  // A hex dump has several lines, so only its bytes are printed.
  if (isHexDump(value, record, decoding)) return `0x${extractHex(value)}`
  // Indented JSON is joined into one line as text, because printing the parsed value would round large numbers. That is safe: in valid
  // JSON, tabs and line breaks are never part of a string.
  const isIndentedJson = /[\t\n\r]/.test(value) && tryParseJson(value) !== undefined
  if (!isIndentedJson) return withoutControls(value)
  const lines = value.split(/[\t\n\r]/).map(line => line.trim())
  return withoutControls(lines.join(''))
}

/** A header that isn't UTF-8 is decoded or printed in hex, because converting it to text would lose bytes. */
const headerText = (bytes: Uint8Array, decoding: Decoding): string =>
  isUtf8(bytes) ? Buffer.from(bytes).toString('utf8') : (decoding.whole('header', bytes).text ?? `0x${hexOf(bytes)}`)
