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
  /** IDEM-08 */
  producerIdExpirationMs(): number
  /** Removes a file later that is already named `.deleted` (RET-06). */
  removeLater(path: string, delayMs: number): void
  /** Makes the names of recently created partition directories durable; one sync covers all of them. */
  makeNamesDurable(): void
  /** Makes the checkpoint on disk match the logs: never higher (a recovery point was lowered), never lower (compaction). */
  writeRecoveryPoints(): void
  /** The same for compacted offsets, high watermarks and log starts, after a truncation lowered them. */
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
