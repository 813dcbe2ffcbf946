import type { TopicPartition } from '../../kafka/model/ids.ts'
import type { DirectoryFiles } from './directory/directory-files.ts'
import type { LogEndJournal } from './recovery/log-end-journal.ts'
import type { StorageEnv } from './directory/log-directory-port.ts'
import type { MissingRecords } from './recovery/missing-records.ts'
import type { TailBudget } from './tail-cache.ts'

/** What a log needs from its directory. */
export interface LogContext {
  readonly files: DirectoryFiles
  readonly env: StorageEnv
  readonly tailBudget: TailBudget
  readonly journal: LogEndJournal
  readonly missingRecords: MissingRecords
  /** An unused path for a `-stray` directory of this partition. */
  newStrayPath(partition: TopicPartition): string
  /** `producer.id.expiration.ms` (IDEM-08). */
  producerIdExpirationMs(): number
  /** Removes a file that is already named `.deleted` after a delay (RET-06). */
  removeLater(path: string, delayMs: number): void
  /** Makes the names of recently created partition directories durable; one sync covers all of them. */
  makeNamesDurable(): void
  /** Rewrites the checkpoint at once. Needed after a recovery point was lowered, and before compaction leaves gaps below one. */
  writeRecoveryPoints(): void
  /** These three rewrite their checkpoints at once, after a truncation has lowered an offset. */
  writeHighWatermarks(): void
  writeCleanerOffsets(): void
  writeLogStartOffsets(): void
  noteLogStartMoved(): void
  /** Writes the log starts if one has moved since they were last flushed. */
  flushLogStartOffsets(): void
  /** See `DirectoryCheckpoints`. */
  restoredEpoch(log: { readonly topicId: string; readonly partition: number }): number | undefined
}

/** Enough to open segments and read producer snapshots. */
export type SegmentContext = Pick<LogContext, 'files' | 'env' | 'producerIdExpirationMs'>
