// The two ways in which the CLI searches offset ranges of a topic. `scanTopicForward` reads from the start, and delivers each match as it
// is found. `scanTopicForNewest` searches backward, and delivers the newest matches at the end. An abort of the signal, as by Ctrl-C, is
// not an error: the scan delivers what it has found, and returns that it was interrupted.
import type { FetchedChunk, ReadRange } from '../../../../broker-core/client/reading/read-ranges.ts'
import type { LogRecord } from '../../../formats/log-record.ts'
import { toReadRange, type ResolvedSelection } from '../../../records/search/record-selection.ts'
import { OutputClosed } from '../../shell/io.ts'
import type { SearchPosition } from '../../../records/search/search-rounds.ts'
import { findNewestMatches } from '../../../records/search/newest.ts'
import type { RecordSearch } from '../../../records/search/record-search.ts'

export interface ScannedRecord {
  readonly topic: string
  readonly partition: number
  readonly record: LogRecord
}

/** `read` fetches offset ranges, and passes each chunk (the batches of one partition from one fetch) to a callback. */
export interface RangeScan extends Pick<ResolvedSelection, 'ranges' | 'read'> {
  readonly topic: string
  /** Applies the filter, and counts the scanned records. */
  readonly search: RecordSearch
  readonly signal: AbortSignal
  readonly reportProgress: () => void
  readonly shouldShow: (record: LogRecord) => boolean
  /** Passes records to the caller, and returns whether it wants more. */
  readonly deliver: (records: readonly ScannedRecord[]) => Promise<boolean> | boolean
}

/** Delivers the matches as they are found. */
export async function scanTopicForward(scan: RangeScan): Promise<{ readonly isInterrupted: boolean }> {
  try {
    await readAndWaitForChunks(scan.read, scan.ranges.map(toReadRange), chunk => deliverMatches(scan, chunk))
    return { isInterrupted: false }
  } catch (error) {
    if (!isInterruption(error, scan.signal)) throw error
    return { isInterrupted: true }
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

/** Searches one chunk, and returns whether to continue. The search calls `found` for each match, and `flush` at least once per batch. */
function deliverMatches({ topic, search, signal, shouldShow, deliver, reportProgress }: RangeScan, chunk: FetchedChunk) {
  const unsentMatches: ScannedRecord[] = []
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

/** A match with the timestamp and offset by which it is sorted. */
type NewestMatch = ScannedRecord & SearchPosition

/** The matches are trimmed only now and then, so that sorting costs little per match. */
const extraMatchesBeforeTrim = 1_000

/** Delivers the newest `count` matches at the end, oldest first. If the search is interrupted, delivers the newest that it has seen. */
export async function scanTopicForNewest(scan: RangeScan, count: number): Promise<{ readonly isInterrupted: boolean }> {
  const { topic, search, shouldShow, deliver } = scan
  // `findNewestMatches` returns nothing if it is interrupted, so the matches are collected here as well.
  const matchesSoFar: NewestMatch[] = []
  const trimThreshold = 2 * count + extraMatchesBeforeTrim
  try {
    // The callback returns the value to keep for a matching record, or undefined to skip the record.
    const newestFirst = await findNewestMatches(scan, search, count, (partition, record) => {
      if (!shouldShow(record)) return undefined
      if (matchesSoFar.length > trimThreshold) trimToNewest(matchesSoFar, count)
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

/** Removes all but the newest `count` matches from the array, in place, and returns it sorted oldest first. */
function trimToNewest(matches: NewestMatch[], count: number): readonly NewestMatch[] {
  matches.sort((a, b) => a.timestampMs - b.timestampMs || a.offset - b.offset)
  matches.splice(0, Math.max(0, matches.length - count))
  return matches
}

/** After an interruption such as Ctrl-C, a partial result is still reported. That is pointless if the output pipe was closed. */
const isInterruption = (error: unknown, signal: AbortSignal): boolean => signal.aborted && !(error instanceof OutputClosed)
