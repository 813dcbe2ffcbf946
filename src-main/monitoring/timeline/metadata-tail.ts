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

export interface LoggedReports {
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
  let reading: { readonly directory: string; readonly history: ReturnType<typeof openMetadataHistory> } | undefined
  let reader: MetadataReader | undefined
  let readsBehind = 0

  /** The copy to read now; undefined if it has more than the majority. */
  function chooseCopy(): string | undefined {
    const ends = directories.flatMap(directory => readLogEnd(directory) ?? []).sort((a, b) => compareEnds(b, a))
    // The longest copy that a majority has reached.
    const agreed = ends[Math.floor(directories.length / 2)]
    if (agreed === undefined) return undefined
    const current = ends.find(it => it.directory === reading?.directory)
    if (current === undefined) return agreed.directory
    const order = compareEnds(current, agreed)
    readsBehind = order < 0 ? readsBehind + 1 : 0
    if (order > 0) return undefined
    return readsBehind > switchAfterReads ? agreed.directory : current.directory
  }

  return {
    read() {
      const directory = chooseCopy()
      if (directory === undefined) return undefined
      if (directory !== reading?.directory) {
        reading = { directory, history: openMetadataHistory(directory, recordsMax) }
        reader = undefined
      }
      const history = reading.history.read()
      // The log has been replaced by a shorter one, so start again.
      if (history.endOffset < offset) {
        offset = 0
        reader = undefined
      }
      const hasSkipped = offset > 0 && history.start.offset > offset && history.records.length >= recordsMax
      if (reader === undefined || history.start.offset > offset) {
        reader = new MetadataReader(history.start)
        reader.read(history.records.slice(0, findRecordIndex(history.records, offset)))
      }
      const added = history.records.slice(findRecordIndex(history.records, offset))
      offset = history.endOffset
      const [first] = added
      if (first === undefined) return undefined
      const skipped = hasSkipped ? [reportSkipped('Some earlier changes', first.atMs)] : []
      return { reports: [...skipped, ...reader.read(added)], offset }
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
    const newest = baseOffsetsIn(readdirSync(directory), '.log').at(-1)
    if (newest === undefined) return undefined
    const segment = segmentFileName(newest, '.log')
    return { directory, segment, bytes: statSync(join(directory, segment)).size }
  } catch {
    // The broker has not created its log yet, or is replacing it.
    return undefined
  }
}
