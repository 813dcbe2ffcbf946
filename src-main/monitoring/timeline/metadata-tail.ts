// Follows the KRaft metadata log on disk, and turns its new records into timeline events. Each voter has a copy of the log, and only
// records on a majority of the copies are committed. Each read therefore first chooses a copy that is not ahead of the majority, and then
// reads the records after the last offset that was reported.
// A `MetadataHistory` holds the newest `records` of a copy, and in `start` the cluster's metadata as it was before the first of them.
import { baseOffsetsIn, segmentFileName } from '../../../broker-core/kafka/model/file-names.ts'
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { findRecordIndex, type MetadataHistory, openMetadataHistory } from '../../log-files/metadata/metadata-history.ts'
import { MetadataReader } from './from-metadata.ts'
import { type ReportedEvent, reportSkipped, type TimelineReport } from './reported-event.ts'

/** The largest number of changes between two reads that are reported one by one. Earlier ones are skipped. */
const recordsMax = 20_000
/** If the current copy stays behind the majority for more than this many reads, the tail switches to another one. */
const switchAfterReads = 3

/** The end of a copy of the log: its last segment and that segment's size. Used to compare copies. */
interface LogEnd {
  readonly directory: string
  readonly segment: string
  readonly bytes: number
}

interface LoggedReports {
  /** Timeline events, and the ends of ongoing ones. */
  readonly reports: readonly TimelineReport[]
  /** Where the next read begins. */
  readonly offset: number
}

export interface MetadataTail {
  /** Returns undefined if nothing has changed. Throws if the log cannot be read. */
  read(): LoggedReports | undefined
  /** Reports the partitions that have no leader or have replicas out of sync. Undefined before the first read. */
  readonly unhealthyPartitions: (atMs: number) => readonly ReportedEvent[] | undefined
}

/** `directories` has the log directory of each voter. */
export function tailMetadataLog(directories: readonly string[], fromOffset: number): MetadataTail {
  const chooseCopy = createCopyChooser(directories)
  /** The records before this offset have been reported. */
  let nextOffset = fromOffset
  let openCopy: { readonly directory: string; readonly history: ReturnType<typeof openMetadataHistory> } | undefined
  /** Knows the metadata at `nextOffset`, and turns the records after it into events. */
  let reader: MetadataReader | undefined

  /** Reads the newest `recordsMax` records of a copy. Discards the reader if it belongs to another copy or an earlier log. */
  function readCopy(directory: string): MetadataHistory {
    if (directory !== openCopy?.directory) {
      openCopy = { directory, history: openMetadataHistory(directory, recordsMax) }
      reader = undefined
    }
    const history = openCopy.history.read()
    const wasReplacedByShorterLog = history.endOffset < nextOffset
    if (wasReplacedByShorterLog) {
      nextOffset = 0
      reader = undefined
    }
    return history
  }

  return {
    read() {
      const directory = chooseCopy(openCopy?.directory)
      if (directory === undefined) return undefined
      const history = readCopy(directory)
      const firstNewIndex = findRecordIndex(history.records, nextOffset)
      const hasMissedRecords = history.start.offset > nextOffset
      if (reader === undefined || hasMissedRecords) {
        // A new reader must first catch up on the records that were already reported. The events that it returns for them are dropped.
        reader = new MetadataReader(history.start)
        reader.read(history.records.slice(0, firstNewIndex))
      }
      const newRecords = history.records.slice(firstNewIndex)
      const skipReports = reportSkippedRecords(history, nextOffset, newRecords[0]?.atMs)
      nextOffset = history.endOffset
      return newRecords.length === 0 ? undefined : { reports: [...skipReports, ...reader.read(newRecords)], offset: nextOffset }
    },
    unhealthyPartitions: atMs => reader?.unhealthyPartitions(atMs),
  }
}

/** Reports that more than `recordsMax` records were written since the last read, which ended at `nextOffset`. */
function reportSkippedRecords(
  { start, records }: MetadataHistory,
  nextOffset: number,
  firstNewRecordMs: number | undefined,
): ReportedEvent[] {
  const isFirstRead = nextOffset === 0
  if (isFirstRead || firstNewRecordMs === undefined) return []
  const hasOverflowed = start.offset > nextOffset && records.length >= recordsMax
  return hasOverflowed ? [reportSkipped('Some earlier changes', firstNewRecordMs)] : []
}

/**
 * Returns a function that chooses the directory of the copy to read now. It returns undefined if there is no majority, or if the
 * current copy is ahead of the majority and may have uncommitted records.
 */
function createCopyChooser(directories: readonly string[]): (currentDirectory: string | undefined) => string | undefined {
  let consecutiveReadsBehind = 0
  return currentDirectory => {
    const ends = directories.flatMap(directory => readLogEnd(directory) ?? []).sort((a, b) => compareEnds(b, a))
    // The ends are sorted longest first, so a majority has reached the middle one: of three copies, the second longest.
    const majorityEnd = ends[Math.floor(directories.length / 2)]
    if (majorityEnd === undefined) return undefined
    const currentEnd = ends.find(it => it.directory === currentDirectory)
    if (currentEnd === undefined) return majorityEnd.directory
    const order = compareEnds(currentEnd, majorityEnd)
    const isBehind = order < 0
    const isAhead = order > 0
    consecutiveReadsBehind = isBehind ? consecutiveReadsBehind + 1 : 0
    if (isAhead) return undefined
    return consecutiveReadsBehind > switchAfterReads ? majorityEnd.directory : currentEnd.directory
  }
}

function compareEnds(a: LogEnd, b: LogEnd): number {
  if (a.segment === b.segment) return a.bytes - b.bytes
  return a.segment < b.segment ? -1 : 1
}

function readLogEnd(directory: string): LogEnd | undefined {
  try {
    const lastBaseOffset = baseOffsetsIn(readdirSync(directory), '.log').at(-1)
    if (lastBaseOffset === undefined) return undefined
    const segment = segmentFileName(lastBaseOffset, '.log')
    return { directory, segment, bytes: statSync(join(directory, segment)).size }
  } catch {
    // The broker has not created its log yet, or is replacing it.
    return undefined
  }
}
