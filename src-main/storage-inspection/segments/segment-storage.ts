// Reads a log segment's indexes, aborted transactions and producer snapshot for the storage view, and checks those files for damage.
import { closeSync, openSync, readSync, statSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { crc32c } from '../../../broker-core/kafka/env/node/codecs/checksum.ts'
import type { SegmentFileKind } from '../../../broker-core/kafka/model/file-names.ts'
import { decodeProducerSnapshot } from '../../../broker-core/broker/storage/producers/producer-snapshot.ts'
import type { ProducerEntry } from '../../../broker-core/broker/storage/producers/producer-state.ts'
import { decodeTransactionIndex } from '../../../broker-core/broker/storage/segments/transaction-index.ts'
import type { ProducerView, SegmentStorage, OffsetEntry, TimeEntry } from '../../contract/views/storage.ts'
import { fileSizeOf, type SegmentFile, readBatchHeaders } from '../../log-files/batch-spans.ts'
import { offsetEntries, timeEntries, offsetEntryBytes, timeEntryBytes, isValidOffsetEntry } from '../../log-files/index-files.ts'
import { sampledEntries } from './stored-segments.ts'

/** Of a larger index, only this many evenly spaced entries are shown and checked. */
const shownEntriesMax = 400
/** The most aborted transactions, and the most producers, that are listed. */
const listedMax = 1_000
/** How much of the transaction index is read. It is enough for more than `listedMax` entries. */
const transactionsBytesMax = 65_536
/** How much of the producer snapshot is read. A million producers take 46 MB. */
const snapshotBytesMax = 67_108_864
const fileKinds: readonly SegmentFileKind[] = ['.log', '.index', '.timeindex', '.txnindex', '.snapshot']

/** Describes the files that belong to one `.log` file. Of the log itself, only a few batches are read, for the checks. */
export function readSegmentStorage(segment: SegmentFile): SegmentStorage {
  const pathOf = (kind: SegmentFileKind) => segment.path.replace(/\.log$/, kind)
  const sizeBytes = fileSizeOf(segment.path)
  const offsets = offsetEntries(segment)
  const times = timeEntries(segment)
  const shown = { offsets: sampledEntries(offsets, shownEntriesMax), times: sampledEntries(times, shownEntriesMax) }
  const snapshot = readFileStart(pathOf('.snapshot'), snapshotBytesMax)
  const producers = snapshot === undefined ? undefined : decodeProducerSnapshot(snapshot, crc32c)
  const isSnapshotDamaged = snapshot !== undefined && producers === undefined
  const snapshotProblem = `${basename(pathOf('.snapshot'))} is damaged: its checksum or length is wrong`
  return {
    baseOffset: segment.baseOffset,
    sizeBytes,
    files: fileKinds.flatMap(kind => {
      const stats = statSync(pathOf(kind), { throwIfNoEntry: false })
      return stats === undefined ? [] : [{ name: basename(pathOf(kind)), sizeBytes: stats.size }]
    }),
    offsetIndex: { count: offsets.count, entries: shown.offsets.filter(it => it.position >= 0 && it.position < sizeBytes) },
    timeIndex: { count: times.count, entries: shown.times },
    aborted: readAbortedTransactions(pathOf('.txnindex')),
    producers: producers === undefined ? null : producers.slice(0, listedMax).map(toProducerView),
    problems: [...listProblems(segment, shown), ...(isSnapshotDamaged ? [snapshotProblem] : [])],
  }
}

const readAbortedTransactions = (path: string) =>
  decodeTransactionIndex(readFileStart(path, transactionsBytesMax) ?? new Uint8Array(0)).slice(0, listedMax)

const toProducerView = (it: ProducerEntry): ProducerView => ({
  producerId: it.producerId,
  producerEpoch: it.producerEpoch,
  coordinatorEpoch: it.coordinatorEpoch,
  lastSequence: it.batches.at(-1)?.lastSequence ?? null,
  lastOffset: it.batches.at(-1)?.lastOffset ?? null,
  lastTimestampMs: it.lastTimestampMs,
  transactionFirstOffset: it.currentTransactionFirstOffset < 0 ? null : it.currentTransactionFirstOffset,
})

/** Reads at most `bytesMax` bytes from the start of a file. Returns undefined if it is missing or unreadable. */
function readFileStart(path: string, bytesMax: number): Uint8Array | undefined {
  try {
    const file = openSync(path, 'r')
    try {
      const bytes = new Uint8Array(Math.min(fileSizeOf(path), bytesMax))
      return bytes.subarray(0, readSync(file, bytes, 0, bytes.length, 0))
    } finally {
      closeSync(file)
    }
  } catch {
    return undefined
  }
}

/** The number of index entries to verify. Each needs a separate read of the segment. */
const verifiedEntriesMax = 8

interface ShownEntries {
  readonly offsets: readonly OffsetEntry[]
  readonly times: readonly TimeEntry[]
}

/** What is wrong with the files of a segment, as sentences that begin with the name of the file. */
function listProblems(segment: SegmentFile, { offsets, times }: ShownEntries): string[] {
  const name = basename(segment.path)
  const size = fileSizeOf(segment.path)
  if (size === 0) return []
  const prefixWithFile = (kind: '.log' | '.index' | '.timeindex', problem: string | undefined): string[] =>
    problem === undefined ? [] : [`${name.replace(/\.log$/, kind)} ${problem}`]
  return [
    ...prefixWithFile('.log', checkFirstBatch(segment)),
    ...prefixWithFile('.index', checkIndexSize(segment, '.index', offsetEntryBytes) ?? checkOffsetIndex(segment, size, offsets)),
    ...prefixWithFile('.timeindex', checkIndexSize(segment, '.timeindex', timeEntryBytes) ?? checkTimeIndex(segment, times)),
  ]
}

/** Checks that the first batch belongs in this segment, whose offsets range from its `baseOffset` to the next segment's, `nextOffset`. */
function checkFirstBatch(segment: SegmentFile): string | undefined {
  // `readBatchHeaders` yields the batches from a byte position. It is not given the segment's offsets, which would hide a batch outside
  // of them.
  const [first] = readBatchHeaders({ ...segment, baseOffset: 0, nextOffset: undefined }, 0)
  if (first === undefined || first.firstOffset === segment.baseOffset) return undefined
  // Compaction may have removed the first records.
  const isInside = first.firstOffset > segment.baseOffset && first.firstOffset < (segment.nextOffset ?? Number.POSITIVE_INFINITY)
  // There is no header for damaged bytes, or for messages from before Kafka 0.11.
  if (first.header === undefined || isInside) return undefined
  return `begins with offset ${first.firstOffset}, which does not belong in a segment with this name`
}

/** Our own metadata log has no indexes. */
const hasIndexes = (segment: SegmentFile): boolean => !basename(dirname(segment.path)).startsWith('__cluster_metadata-')

function checkIndexSize(segment: SegmentFile, kind: string, entryBytes: number): string | undefined {
  const size = fileSizeOf(segment.path.replace(/\.log$/, kind))
  if (size % entryBytes !== 0) return `is damaged: ${size % entryBytes} bytes are left after its last whole entry`
  const isActiveSegment = segment.nextOffset === undefined
  // An offset index may be empty in any segment, but the time index of a closed segment has at least one entry.
  if (size > 0 || isActiveSegment || kind === '.index' || !hasIndexes(segment)) return undefined
  return 'is missing or empty; brokers rebuild it at startup'
}

function checkOffsetIndex(segment: SegmentFile, size: number, entries: readonly OffsetEntry[]): string | undefined {
  const outside = entries.find(it => it.position < 0 || it.position >= size)
  if (outside !== undefined) return `is wrong: entry ${outside.entry} points to byte ${outside.position}, outside of the segment`
  const outOfOrder = entries.find((it, index) => index > 0 && it.offset <= (entries[index - 1]?.offset ?? 0))
  if (outOfOrder !== undefined) return `is wrong: entry ${outOfOrder.entry} is not after the one before it`
  // A few evenly spaced entries, and the last one, are compared with the batches that they point to.
  const step = Math.max(1, Math.ceil(entries.length / verifiedEntriesMax))
  const wrong = entries.find(
    (it, index) => (index % step === 0 || index === entries.length - 1) && !isValidOffsetEntry(segment, it),
  )
  return wrong && `is wrong: entry ${wrong.entry} points to byte ${wrong.position}, where no batch has offset ${wrong.offset}`
}

function checkTimeIndex({ baseOffset, nextOffset }: SegmentFile, entries: readonly TimeEntry[]): string | undefined {
  const end = nextOffset ?? Number.POSITIVE_INFINITY
  const outside = entries.find(it => it.offset < baseOffset || it.offset >= end)
  if (outside !== undefined) return `is wrong: entry ${outside.entry} names offset ${outside.offset}, outside of the segment`
  const outOfOrder = entries.find((it, index) => index > 0 && it.timestampMs <= (entries[index - 1]?.timestampMs ?? 0))
  return outOfOrder && `is wrong: entry ${outOfOrder.entry} is not after the one before it`
}
