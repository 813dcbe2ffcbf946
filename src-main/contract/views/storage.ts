// What the Storage view shows of a topic's files on disk, from replicas and segments down to batches and the bytes of a record.
/** What rolling, retention or compaction did to the replicas of a partition. */
export interface MaintenanceRun {
  readonly asOfMs: number
  /** The leader comes first. */
  readonly replicas: readonly MaintainedReplica[]
}

export interface MaintainedReplica {
  readonly brokerId: number
  readonly isLeader: boolean
  /** The effect on this replica. Null if nothing was done; then `problem` says why. */
  readonly done: {
    readonly before: LogFigures
    readonly after: LogFigures
    readonly removedBytes: number
    /** The number of removed records: estimated from offsets for retention, and counted without transaction markers for compaction. */
    readonly removedRecords: number
  } | null
  readonly problem: string | null
}

/** The size and offsets of a log. They include records that arrived while the task ran. */
interface LogFigures {
  readonly segments: number
  readonly sizeBytes: number
  readonly logStartOffset: number
  readonly logEndOffset: number
}

/** One item of a stream that lists the files of a topic's partitions. Items after the first contain only the replicas that changed. */
export interface TopicStorageItem {
  readonly asOfMs: number
  readonly partitionCount: number
  readonly replicas: readonly ReplicaStorage[]
  /** Whether all partitions have been read at least once. */
  readonly isComplete: boolean
  /** Why there are no files to show. */
  readonly reason: string | null
}

/** The segments of one replica, with their sizes only. */
export interface ReplicaStorage {
  readonly partition: number
  readonly brokerId: number
  readonly isLeader: boolean
  /** False if the broker should have this replica, but there is no directory for it. */
  readonly hasFiles: boolean
  readonly sizeBytes: number
  readonly segmentCount: number
  /** The segments, oldest first. If there are very many, neighbours in the same state are joined into one run. */
  readonly runs: readonly SegmentRun[]
}

/** `count` consecutive segments in the same state. */
export interface SegmentRun {
  /** The base offset of the first segment. */
  readonly baseOffset: number
  readonly state: SegmentState
  readonly sizeBytes: number
  readonly count: number
}

/** The files of one partition on disk. */
export interface PartitionStorage {
  readonly asOfMs: number
  /** The brokers whose replicas are on this machine, with the leader first. */
  readonly brokers: readonly { readonly brokerId: number; readonly isLeader: boolean }[]
  /** The broker of this replica. Null if no replica is on this machine. */
  readonly brokerId: number | null
  readonly directory: string | null
  /** Why there are no files to show. */
  readonly reason: string | null
  readonly segments: readonly SegmentView[]
  /** When retention will delete the next segment that is not due yet. Null if never or unknown. */
  readonly nextDeletionMs: number | null
  /** Files that were renamed to `.deleted`, but still use space. */
  readonly removed: { readonly count: number; readonly sizeBytes: number }
  readonly checkpoints: PartitionCheckpoints
  /** The leader epochs, at most the newest 1,000. */
  readonly epochs: readonly { readonly epoch: number; readonly startOffset: number }[]
  /** The offsets of the producer snapshots, at most the newest 1,000. */
  readonly snapshots: readonly number[]
}

/** `deletable`: the next retention run deletes it. `compacted`: the cleaner has processed all of it. */
export type SegmentState = 'active' | 'sealed' | 'compacted' | 'deletable'

interface SegmentView {
  readonly baseOffset: number
  readonly sizeBytes: number
  readonly modifiedMs: number
  readonly state: SegmentState
}

/** Offsets from the checkpoint files of the log directory. Null if a file does not contain the partition. */
export interface PartitionCheckpoints {
  readonly logStart: number | null
  readonly highWatermark: number | null
  readonly recoveryPoint: number | null
  /** The offset up to which the log cleaner has compacted the log. */
  readonly cleaned: number | null
}

/** An entry of a segment's offset index. */
export interface OffsetEntry {
  /** The number of the entry, starting at 1. */
  readonly entry: number
  readonly offset: number
  readonly position: number
}

/** An entry of a segment's time index. */
export interface TimeEntry {
  readonly entry: number
  readonly timestampMs: number
  readonly offset: number
}

/** The files of one segment, and the content of its indexes. */
export interface SegmentStorage {
  readonly baseOffset: number
  readonly sizeBytes: number
  readonly files: readonly { readonly name: string; readonly sizeBytes: number }[]
  readonly offsetIndex: {
    readonly count: number
    /** At most 400, evenly distributed. */
    readonly entries: readonly OffsetEntry[]
  }
  readonly timeIndex: { readonly count: number; readonly entries: readonly TimeEntry[] }
  /** The transaction index: the first 1,000 aborted transactions. */
  readonly aborted: readonly AbortedTransactionView[]
  /** The known producers at the start of the segment, at most the first 1,000. Null if there is no readable snapshot. */
  readonly producers: readonly ProducerView[] | null
  /** What is wrong with these files, as sentences that begin with the name of the file. */
  readonly problems?: readonly string[]
}

interface AbortedTransactionView {
  readonly producerId: number
  readonly firstOffset: number
  readonly lastOffset: number
  readonly lastStableOffset: number
}

export interface ProducerView {
  readonly producerId: number
  readonly producerEpoch: number
  readonly coordinatorEpoch: number
  readonly lastSequence: number | null
  readonly lastOffset: number | null
  readonly lastTimestampMs: number
  /** The first offset of its open transaction. */
  readonly transactionFirstOffset: number | null
}

/** Adjacent batches, with the index entries that point into them. */
export interface BatchWindow {
  readonly segmentBytes: number
  readonly batches: readonly BatchView[]
  readonly offsetEntries: readonly OffsetEntry[]
  readonly timeEntries: readonly TimeEntry[]
}

export interface BatchView {
  readonly position: number
  readonly sizeBytes: number
  readonly baseOffset: number
  readonly lastOffset: number
  /** Null if these bytes are not a batch. */
  readonly header: {
    readonly codec: string
    readonly recordCount: number
    readonly maxTimestampMs: number
    readonly producerId: number
    readonly isTransactional: boolean
    readonly isControl: boolean
  } | null
  /** For a transaction marker, whether it commits or aborts. For other batches, `aborted` if their transaction was aborted. */
  readonly outcome?: 'committed' | 'aborted'
  /** Why these bytes cannot be read, such as a wrong checksum. Only the first few megabytes of a window are checked. */
  readonly problem?: string
}

/** A field of a binary structure: its position and value. */
export interface BytesField {
  readonly name: string
  readonly at: number
  readonly length: number
  /** Null if the bytes themselves are the value. */
  readonly value: number | null
}

export interface BatchDetail {
  readonly position: number
  readonly sizeBytes: number
  /** The first 61 bytes, in hex digits. */
  readonly header: string
  readonly fields: readonly BytesField[]
  readonly crc: { readonly stored: number; readonly computed: number }
  readonly codec: string
  readonly flags: readonly ('log-append-time' | 'transactional' | 'control' | 'delete-horizon')[]
  readonly lastSequence: number
  /** The uncompressed size of the records, without the header. Null if they could not be read. */
  readonly uncompressedBytes: number | null
  readonly recordCount: number
  /** At most 200. */
  readonly records: readonly StoredRecord[]
  /** Why some or all records could not be read. */
  readonly problem: string | null
}

export interface StoredRecord {
  /** The position in the batch, starting at 0. */
  readonly index: number
  readonly offset: number
  readonly timestampMs: number
  /** The position in the uncompressed records. */
  readonly at: number
  readonly sizeBytes: number
  readonly keyBytes: number | null
  readonly valueBytes: number | null
  readonly headerCount: number
}

export interface RecordBytes {
  readonly offset: number
  readonly sizeBytes: number
  /** At most the first 4,096 bytes, in hex digits. */
  readonly bytes: string
  readonly fields: readonly BytesField[]
}

/** How a broker finds an offset or time, and the cost of each step. */
export interface SeekExplanation {
  readonly segmentCount: number
  /** The base offset of the chosen segment. Null if nothing was found. */
  readonly segment: number | null
  /** The number of further segments that had to be read, because compaction had removed the end of the previous one. */
  readonly furtherSegments: number
  /** Only when searching for a time. `entry` is 0 if all entries are later. */
  readonly timeIndex: (IndexSearch & { readonly timestampMs: number; readonly offset: number }) | null
  /** `entry` is 0 if no entry is before the offset, so that reading starts with the segment. */
  readonly offsetIndex: (IndexSearch & { readonly offset: number; readonly position: number }) | null
  readonly scannedBytes: number
  /** The number of batch headers read, including that of the found batch. */
  readonly scannedBatches: number
  readonly batch: BatchView | null
  /** The first record at or after the requested offset or time. */
  readonly record: StoredRecord | null
  readonly problem: string | null
}

/** A binary search in an index with `count` entries. */
interface IndexSearch {
  readonly count: number
  readonly comparisons: number
  /** The number of the entry that was found, starting at 1. */
  readonly entry: number
  /** True if the entry that the search found is wrong, so that an earlier one or the start of the segment was used. */
  readonly isDamaged?: boolean
}

/** Where each replica stores a record. */
export interface RecordLocation {
  readonly offset: number
  readonly partition: number
  /** One per replica, with the leader first. */
  readonly copies: readonly RecordCopy[]
  /** Why the files are unknown: they are on machines that can only be reached with Kafka's protocol. Null if they are known. */
  readonly reason: string | null
}

export interface RecordCopy {
  readonly brokerId: number
  readonly isLeader: boolean
  /** The broker's log directory; null if it is not reported. */
  readonly directory: string | null
  readonly file: FilePosition | null
  /** Why `file` is missing although other replicas have one. */
  readonly missing: string | null
}

/** The position of a batch in its segment, and how the index leads to it. */
export interface FilePosition {
  /** The path in the log directory: `orders-3/00000000000000000000.log`. */
  readonly segment: string
  readonly segmentBytes: number
  /** True if the segment is still being written. */
  readonly isActive: boolean
  readonly segmentCount: number
  readonly position: number
  readonly sizeBytes: number
  readonly baseOffset: number
  readonly lastOffset: number
  /** `entry` starts at 1. 0 means that no entry is before the offset, so that reading starts with the segment. */
  readonly index: { readonly entries: number; readonly entry: number; readonly offset: number; readonly position: number }
  /** The number of batches from the index entry to this one, both included. */
  readonly scannedBatches: number
}

export type SeekTarget = { readonly offset: number } | { readonly timestampMs: number }
