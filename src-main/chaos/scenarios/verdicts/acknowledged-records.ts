// Checks whether the records that brokers have acknowledged during a chaos scenario are still in the logs.
// Example: a leader acknowledges a record at offset 7 and then crashes. If the new leader's log ends at 5, or has another record at 7, the
// record is lost. An *attempt* is one record of a Produce request, as the brokers have observed it.
import { type ClientEvent, hashedPartitionKey, type LoggedRecord, type TopicLog, hasSucceeded } from './run-evidence.ts'
import type { Evidence } from './verdict.ts'

export interface AcknowledgedRecord {
  readonly attempt: ClientEvent
  /** Undefined if the partition no longer exists. */
  readonly log: TopicLog | undefined
  /** What the log now has at the acknowledged offset. */
  readonly storedRecord: LoggedRecord | undefined
  /** Whether a broker has since acknowledged another record at the same offset. */
  readonly isOffsetReused: boolean
}

/**
 * Lists the records that were acknowledged up to `endMs`, the end of the scenario's timeline. Attempts with acks=0 get no offset (-1), and
 * are left out.
 */
export function listAcknowledgedRecords(attempts: readonly ClientEvent[], { logs, endMs }: Evidence): AcknowledgedRecord[] {
  const logsByPartition = new Map(logs.map(log => [hashedPartitionKey(log), log]))
  const recordsByLog = new Map(logs.map(log => [log, new Map(log.records.map(it => [it.offset, it]))]))
  const toPosition = (attempt: ClientEvent) => `${hashedPartitionKey(attempt)} ${attempt.offset}`
  const successfulAttempts = attempts.filter(hasSucceeded)
  const lastAttemptsByPosition = new Map(successfulAttempts.map(it => [toPosition(it), it]))
  return successfulAttempts
    .filter(it => it.offset >= 0 && it.answeredMs <= endMs)
    .map(attempt => {
      const log = logsByPartition.get(hashedPartitionKey(attempt))
      const storedRecord = log && recordsByLog.get(log)?.get(attempt.offset)
      // After a loss, the application may produce a new record with the same content, which may get the same offset. The checksum
      // cannot reveal that loss, but the timestamp can: a new record has a new timestamp, whereas a client's retry keeps the old one.
      const isOffsetReused = lastAttemptsByPosition.get(toPosition(attempt))?.timestamp !== attempt.timestamp
      return { attempt, log, storedRecord, isOffsetReused }
    })
}

/** A record is lost if another one has its offset, or if the log ends before it. A gap within the log is due to retention or compaction. */
export function isAcknowledgedRecordLost({ attempt, log, storedRecord, isOffsetReused }: AcknowledgedRecord): boolean {
  if (storedRecord !== undefined) return storedRecord.checksum !== attempt.checksum || isOffsetReused
  return log !== undefined && attempt.offset >= log.end
}
