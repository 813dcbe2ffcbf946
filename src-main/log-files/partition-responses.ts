// Builds one partition's part of a ListOffsets, Fetch or DescribeLogDirs response from its log files, without a running broker.
// `files` is undefined for a partition that the log directory lacks. As in Kafka's protocol, -1 means unknown or none.
// An I/O error affects only this part of the response: a file that is unreadable or was just deleted must not hide other partitions.
import { CompressionError, type Compression } from '../../broker-core/kafka/env/codec.ts'
import { errorCode } from '../../broker-core/kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../broker-core/kafka/protocol/api.ts'
import type { fetch } from '../../broker-core/kafka/protocol/messages/01-fetch.ts'
import type { listOffsets } from '../../broker-core/kafka/protocol/messages/02-list-offsets.ts'
import { batchBaseOffset, batchMaxTimestamp } from '../../broker-core/kafka/records/batch-header.ts'
import { CorruptRecords, recordsOf } from '../../broker-core/kafka/records/record-reader.ts'
import type { PartitionFiles } from './partition-files.ts'

const ioErrorCode = errorCode('UNKNOWN_SERVER_ERROR')

/** Returns `otherwise` after an I/O error, which is recognized by its `code`. */
function orOnIoError<T>(read: () => T, otherwise: T): T {
  try {
    return read()
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === undefined) throw error
    return otherwise
  }
}

// The special timestamps of ListOffsets.
const earliestTimestamp = -2
const latestTimestamp = -1
const maxTimestamp = -3

type ListedPartition = ResponseOf<typeof listOffsets>['topics'][number]['partitions'][number]

interface FoundOffset {
  readonly timestamp?: number
  readonly offset: number
}

const noSuchOffset: FoundOffset = { offset: -1 }

export function listPartitionOffset(
  files: PartitionFiles | undefined,
  { partitionIndex, timestamp }: { readonly partitionIndex: number; readonly timestamp: number },
  compression: Compression,
): ListedPartition {
  const defaults: ListedPartition = { partitionIndex, errorCode: 0, timestamp: -1, offset: -1, leaderEpoch: -1 }
  if (files === undefined) return { ...defaults, errorCode: errorCode('UNKNOWN_TOPIC_OR_PARTITION') }
  const failure: ListedPartition = { ...defaults, errorCode: ioErrorCode }
  return orOnIoError<ListedPartition>(() => ({ ...defaults, ...findOffset(files, timestamp, compression) }), failure)
}

function findOffset(files: PartitionFiles, timestamp: number, compression: Compression): FoundOffset {
  if (timestamp === earliestTimestamp) return { offset: files.startOffset() }
  if (timestamp === latestTimestamp) return { offset: files.endOffset() }
  if (timestamp === maxTimestamp) {
    const newest = files.newest()
    return newest === undefined ? noSuchOffset : findInBatch(files, newest.batch, newest.timestampMs, compression)
  }
  // The other special timestamps are not supported.
  if (timestamp < 0) return noSuchOffset
  const batch = files.batchAt(timestamp)
  return batch === undefined ? noSuchOffset : findInBatch(files, batch, timestamp, compression)
}

/** Finds the first record at or after the time that is not before the log start offset. */
function findInBatch(files: PartitionFiles, batch: Uint8Array, targetMs: number, compression: Compression): FoundOffset {
  try {
    for (const record of recordsOf(batch, compression))
      if (record.timestampMs >= targetMs && record.offset >= files.startOffset())
        return { timestamp: record.timestampMs, offset: record.offset }
  } catch (error) {
    if (!(error instanceof CorruptRecords || error instanceof CompressionError)) throw error
    // The batch is damaged, so its first offset is returned. Fetching from there will report the damage.
    return { timestamp: batchMaxTimestamp(batch, 0), offset: batchBaseOffset(batch, 0) }
  }
  return noSuchOffset
}

type FetchedPartition = ResponseOf<typeof fetch>['responses'][number]['partitions'][number]

const partitionDefaults: FetchedPartition = {
  partitionIndex: 0,
  errorCode: 0,
  highWatermark: -1,
  lastStableOffset: -1,
  logStartOffset: -1,
  divergingEpoch: { epoch: -1, endOffset: -1 },
  currentLeader: { leaderId: -1, leaderEpoch: -1 },
  snapshotId: { endOffset: -1, epoch: -1 },
  abortedTransactions: null,
  preferredReadReplica: -1,
  records: null,
}

const readCommitted = 1

interface PartitionFetch {
  readonly partition: number
  readonly fetchOffset: number
  readonly isolationLevel: number
  /** 0 or less if earlier partitions have already filled the response. */
  readonly bytesMax: number
}

export function fetchFromPartitionFiles(files: PartitionFiles | undefined, request: PartitionFetch): FetchedPartition {
  const defaults: FetchedPartition = { ...partitionDefaults, partitionIndex: request.partition }
  if (files === undefined) return { ...defaults, errorCode: errorCode('UNKNOWN_TOPIC_OR_PARTITION') }
  const failure: FetchedPartition = { ...defaults, errorCode: ioErrorCode }
  return orOnIoError(() => readRecords(files, request, defaults), failure)
}

function readRecords(
  files: PartitionFiles,
  { fetchOffset, isolationLevel, bytesMax }: PartitionFetch,
  defaults: FetchedPartition,
): FetchedPartition {
  const endOffset = files.endOffset()
  const startOffset = files.startOffset()
  const bounds = { highWatermark: endOffset, lastStableOffset: endOffset, logStartOffset: startOffset }
  if (fetchOffset < startOffset || fetchOffset > endOffset)
    return { ...defaults, ...bounds, errorCode: errorCode('OFFSET_OUT_OF_RANGE') }
  const bytes = bytesMax <= 0 ? new Uint8Array(0) : files.read(fetchOffset, bytesMax)
  return {
    ...defaults,
    ...bounds,
    abortedTransactions: isolationLevel === readCommitted ? [...files.aborted(fetchOffset, endOffset)] : null,
    records: { chunks: [bytes], sizeBytes: bytes.length },
  }
}

/** Returns the size for DescribeLogDirs, which has no error code for a single partition. The size is 0 after an I/O error. */
export const measurePartitionSize = (files: PartitionFiles): number => orOnIoError(() => files.sizeBytes(), 0)
