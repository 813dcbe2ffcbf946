import { baseOffsetsIn, segmentFileName } from '../../../broker-core/kafka/model/file-names.ts'
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { findRecordIndex, openMetadataHistory } from '../../log-files/metadata/metadata-history.ts'
import { MetadataReader } from './from-metadata.ts'
import { type EventEnd, type ReportedEvent, reportSkipped } from './reported-event.ts'

/** The largest number of changes between two reads that are reported one by one. Earlier ones are skipped. */
const recordsMax = 20_000
/** For how many reads another copy of the log must be ahead before the tail switches to it. */
const switchAfterReads = 3

/** The end of a copy of the log: its last segment and that segment's size. Used to compare copies. */
interface LogEnd {
  readonly directory: string
  readonly segment: string
  readonly bytes: number
}

interface LoggedReports {
  /** Timeline events, and the ends of ongoing ones. */
  readonly reports: readonly (ReportedEvent | EventEnd)[]
  /** Where the next read begins. */
  readonly offset: number
}

export interface MetadataTail {
  /** Returns undefined if nothing has changed. Throws if the log cannot be read. */
  read(): LoggedReports | undefined
  /** Reports the partitions that have no leader or have replicas out of sync. Undefined before the first read. */
  readonly unhealthyPartitions: (atMs: number) => readonly ReportedEvent[] | undefined
}

/**
 * Tails the metadata log. Each voter has a copy, and only records on a majority are committed, so a copy is only read while a majority
 * has at least as much.
 */
export function tailMetadataLog(directories: readonly string[], fromOffset: number): MetadataTail {
  let offset = fromOffset
  /** The copy that is being read. Its history has the newest `recordsMax` records, and in `start` the metadata before them. */
  let openCopy: { readonly directory: string; readonly history: ReturnType<typeof openMetadataHistory> } | undefined
  let reader: MetadataReader | undefined
  /** For how many consecutive reads the current copy has been behind the majority. */
  let readsBehind = 0

  /**
   * Returns the directory of the copy to read now, or undefined if the current copy is ahead of the majority and may have uncommitted
   * records. Updates `readsBehind`.
   */
  function chooseCopy(): string | undefined {
    const ends = directories.flatMap(directory => readLogEnd(directory) ?? []).sort((a, b) => compareEnds(b, a))
    // The ends are sorted longest first, so a majority has reached the middle one: of three copies, the second longest.
    const majorityEnd = ends[Math.floor(directories.length / 2)]
    if (majorityEnd === undefined) return undefined
    const currentEnd = ends.find(it => it.directory === openCopy?.directory)
    if (currentEnd === undefined) return majorityEnd.directory
    const order = compareEnds(currentEnd, majorityEnd)
    const isBehind = order < 0
    const isAhead = order > 0
    readsBehind = isBehind ? readsBehind + 1 : 0
    if (isAhead) return undefined
    return readsBehind > switchAfterReads ? majorityEnd.directory : currentEnd.directory
  }

  return {
    read() {
      const directory = chooseCopy()
      if (directory === undefined) return undefined
      if (directory !== openCopy?.directory) {
        openCopy = { directory, history: openMetadataHistory(directory, recordsMax) }
        reader = undefined
      }
      const history = openCopy.history.read()
      // The log has been replaced by a shorter one, so start again.
      if (history.endOffset < offset) {
        offset = 0
        reader = undefined
      }
      const isOffsetBeforeHistory = history.start.offset > offset
      const hasSkipped = offset > 0 && isOffsetBeforeHistory && history.records.length >= recordsMax
      if (reader === undefined || isOffsetBeforeHistory) {
        // Replay the records that were already reported, so that the reader knows the metadata at `offset`.
        reader = new MetadataReader(history.start)
        reader.read(history.records.slice(0, findRecordIndex(history.records, offset)))
      }
      const newRecords = history.records.slice(findRecordIndex(history.records, offset))
      offset = history.endOffset
      const [firstRecord] = newRecords
      if (firstRecord === undefined) return undefined
      const skipReports = hasSkipped ? [reportSkipped('Some earlier changes', firstRecord.atMs)] : []
      return { reports: [...skipReports, ...reader.read(newRecords)], offset }
    },
    unhealthyPartitions: atMs => reader?.unhealthyPartitions(atMs),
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
