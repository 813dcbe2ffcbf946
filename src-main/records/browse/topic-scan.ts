// The two ways in which the CLI searches offset ranges of topics. `scanTopicForward` reads from the start, and delivers each match as it
// is found. `scanTopicForNewest` searches backward, and delivers the newest matches at the end. An abort of the signal, as by Ctrl-C, is
// not an error: the scan delivers what it has found, and returns that it was interrupted.
import type { LogRecord } from '../../formats/log-record.ts'
import { OutputClosed } from '../../base/process/output-closed.ts'
import type { OpenTopic } from '../scan-workers/scan-task.ts'
import type { SearchPosition } from '../search/search-rounds.ts'
import { groupRangesForFetch } from '../search/record-selection.ts'
import { findNewestMatches } from '../search/newest.ts'
import { type PassListener, searchInRounds, type TopicPass } from '../topic-set/topic-pass.ts'
import { compareTopicNames, inTopic } from '../../contract/topic-set.ts'

export interface ScannedRecord {
  readonly topic: string
  readonly partition: number
  readonly record: LogRecord
}

export interface FoundRecord extends ScannedRecord {
  readonly origin: OpenTopic
}

interface RangeScan<Output> {
  readonly pass: TopicPass<Output>
  readonly signal: AbortSignal
  readonly reportProgress: () => void
}

interface NewestScan extends RangeScan<readonly LogRecord[]> {
  readonly shouldShow: (record: LogRecord) => boolean
  readonly deliver: (records: readonly FoundRecord[]) => unknown
  readonly onMatch: () => void
}

export async function scanTopicForward<Output>(
  { pass, signal, reportProgress }: RangeScan<Output>,
  deliver: PassListener<Output>['onOutput'],
): Promise<{ readonly isInterrupted: boolean }> {
  try {
    await pass.readAll({
      async onOutput(output, partition, topic) {
        const wantsMore = await deliver(output, partition, topic)
        reportProgress()
        return wantsMore
      },
    })
    return { isInterrupted: false }
  } catch (error) {
    if (!isInterruption(error, signal)) throw error
    return { isInterrupted: true }
  }
}

/** A match with the timestamp and offset by which it is sorted. */
type NewestMatch = Omit<FoundRecord, 'topic'> & SearchPosition

const toFoundRecord = (match: NewestMatch): FoundRecord => ({ ...match, topic: match.origin.decoding.topic })

/** The matches are trimmed only now and then, so that sorting costs little per match. */
const extraMatchesBeforeTrim = 1_000

/** Delivers the newest `count` matches at the end, oldest first. If the search is interrupted, delivers the newest that it has seen. */
export async function scanTopicForNewest(scan: NewestScan, count: number): Promise<{ readonly isInterrupted: boolean }> {
  const { pass, shouldShow, deliver } = scan
  const source = searchInRounds(pass, { onStep: scan.reportProgress })
  // `findNewestMatches` returns nothing if it is interrupted, so the matches are collected here as well.
  const matchesSoFar: NewestMatch[] = []
  const trimThreshold = 2 * count + extraMatchesBeforeTrim
  const toMatch = (partition: number, record: LogRecord, origin: OpenTopic): NewestMatch | undefined => {
    if (!shouldShow(record)) return undefined
    scan.onMatch()
    if (matchesSoFar.length > trimThreshold) trimToNewest(matchesSoFar, count)
    const match = { partition, record, origin, offset: record.offset, timestampMs: record.timestampMs, ...inTopic(origin.topic) }
    matchesSoFar.push(match)
    return match
  }
  try {
    const results: NewestMatch[][] = []
    await pass.withWorkers(async () => {
      for (let stage = await pass.takeStage(); stage !== undefined; stage = await pass.takeStage())
        for (const ranges of groupRangesForFetch(stage))
          results.push(await findNewestMatches({ ...source, ranges }, count, toMatch))
    })
    // A single partition is in offset order, which merging would lose.
    const oldestFirst = results.length === 1 ? results.flat().reverse() : trimToNewest(results.flat(), count)
    await deliver(oldestFirst.map(toFoundRecord))
    return { isInterrupted: false }
  } catch (error) {
    if (!isInterruption(error, scan.signal)) throw error
    await deliver(trimToNewest(matchesSoFar, count).map(toFoundRecord))
    return { isInterrupted: true }
  }
}

/** Removes all but the newest `count` matches from the array, in place, and returns it sorted oldest first. */
function trimToNewest(matches: NewestMatch[], count: number): readonly NewestMatch[] {
  matches.sort((a, b) => a.timestampMs - b.timestampMs || compareTopicNames(a, b) || a.offset - b.offset)
  matches.splice(0, Math.max(0, matches.length - count))
  return matches
}

/** After an interruption such as Ctrl-C, a partial result is still reported. That is pointless if the output pipe was closed. */
const isInterruption = (error: unknown, signal: AbortSignal): boolean => signal.aborted && !(error instanceof OutputClosed)
