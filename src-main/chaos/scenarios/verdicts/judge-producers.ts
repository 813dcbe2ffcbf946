// Judges three expectations of a chaos scenario: no acknowledged record is lost, no record is dropped after an error, and none is
// written twice. The `Evidence` of a run has the partitions' logs, and every *attempt* to produce a record that the brokers have seen.
// Attempts and stored records are matched by their *content*, which means their topic and the checksum of their key and value.
// Faults are injected until `endMs`. The application may keep producing after that, but later attempts never count as lost or failed.
// A verdict is *provisional* if it may still change. Its `pendingCount` is then the number of records that may yet arrive.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { errorName } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import { nameHash, unanswered } from '../../../../broker-core/traffic/journal/journal.ts'
import { formatCount, plural } from '../../../shared/text/numbers.ts'
import { explainAttempts } from './explain.ts'
import {
  type ClientEvent,
  partitionKey,
  type LocatedRecord,
  type LoggedRecord,
  type TopicLog,
  listLoggedRecords,
  isFromApplication,
  hasSucceeded,
} from './run-evidence.ts'
import {
  inconclusiveIfRecordsDeleted,
  describePosition,
  type Evidence,
  failed,
  inconclusive,
  isOrAre,
  passed,
  provisional,
  timedOut as failedOrTimedOut,
  type ScenarioVerdict,
} from './verdict.ts'

/** Fails if a record that a broker has acknowledged is no longer in the log. */
export function judgeLost(evidence: Evidence): ScenarioVerdict {
  const attempts = listApplicationAttempts(evidence)
  const acknowledged = listAcknowledgedRecords(attempts, evidence)
  const lossVerdict = failIfAnyLost(acknowledged, evidence)
  if (lossVerdict !== undefined) return lossVerdict
  // A record that is absent without being lost was removed by retention or compaction, or together with its topic.
  const deletedRecord = acknowledged.find(it => it.storedRecord === undefined)
  if (deletedRecord !== undefined)
    return inconclusive(
      `Records of ${deletedRecord.log?.topic ?? 'a topic'} were deleted or compacted before they could be compared.`,
    )
  if (acknowledged.length === 0 && attempts.length > 0)
    return inconclusive(`No record was acknowledged, ${describeFirstFailure(attempts)}.`)
  return passWithoutLoss(acknowledged.length, listDroppedAttempts(listFailedRecords(attempts, evidence)))
}

function failIfAnyLost(acknowledged: readonly AcknowledgedRecord[], evidence: Evidence): ScenarioVerdict | undefined {
  const lostRecords = acknowledged.filter(isLost)
  const [firstLost] = lostRecords
  // Every lost record has a log, so the log is only undefined here if no record is lost.
  if (firstLost?.log === undefined) return undefined
  const { offset, acks } = firstLost.attempt
  const countText = `${formatCount(lostRecords.length)} of ${plural(acknowledged.length, 'acknowledged record')} ${isOrAre(lostRecords.length)}`
  const lostAttempts = lostRecords.map(it => it.attempt)
  const verdict = {
    ...failed(
      `${countText} not in the log, first in ${describePosition(firstLost.log, offset)} (acks=${acks < 0 ? 'all' : acks}).`,
    ),
    explanation: explainAttempts('lost', lostAttempts, evidence),
  }
  // A log is read only up to its high watermark. A record beyond that may still appear, once the followers have replicated it.
  const mayAllStillAppear = lostRecords.every(it => it.storedRecord === undefined)
  return mayAllStillAppear ? provisional(verdict, lostRecords.length) : verdict
}

const listApplicationAttempts = ({ history }: Evidence): ClientEvent[] => history.produced.filter(isFromApplication)

interface AcknowledgedRecord {
  readonly attempt: ClientEvent
  /** Undefined if the partition no longer exists. */
  readonly log: TopicLog | undefined
  /** What the log now has at the acknowledged offset. */
  readonly storedRecord: LoggedRecord | undefined
  /** Whether a broker has since acknowledged another record at the same offset. */
  readonly isOffsetReused: boolean
}

/** Lists the records that were acknowledged up to `endMs`. Attempts with acks=0 get no offset (-1), and are left out. */
function listAcknowledgedRecords(attempts: readonly ClientEvent[], { logs, endMs }: Evidence): AcknowledgedRecord[] {
  const logsByPartition = new Map(logs.map(log => [partitionKey(log), log]))
  const recordsByLog = new Map(logs.map(log => [log, new Map(log.records.map(it => [it.offset, it]))]))
  const toPosition = (attempt: ClientEvent) => `${partitionKey(attempt)} ${attempt.offset}`
  const successfulAttempts = attempts.filter(hasSucceeded)
  const lastAttemptsByPosition = new Map(successfulAttempts.map(it => [toPosition(it), it]))
  return successfulAttempts
    .filter(it => it.offset >= 0 && it.answeredMs <= endMs)
    .map(attempt => {
      const log = logsByPartition.get(partitionKey(attempt))
      const storedRecord = log && recordsByLog.get(log)?.get(attempt.offset)
      // After a loss, the application may produce a new record with the same content, which may get the same offset. The checksum
      // cannot reveal that loss, but the timestamp can: a new record has a new timestamp, whereas a client's retry keeps the old one.
      const isOffsetReused = lastAttemptsByPosition.get(toPosition(attempt))?.timestamp !== attempt.timestamp
      return { attempt, log, storedRecord, isOffsetReused }
    })
}

/** A record is lost if another one has its offset, or if the log ends before it. A gap within the log is due to retention or compaction. */
function isLost({ attempt, log, storedRecord, isOffsetReused }: AcknowledgedRecord): boolean {
  if (storedRecord !== undefined) return storedRecord.checksum !== attempt.checksum || isOffsetReused
  return log !== undefined && attempt.offset >= log.end
}

/** A *dropped* record is one that failed, and that the application gave up on. It is mentioned, although it does not count as lost. */
function passWithoutLoss(acknowledgedCount: number, droppedAttempts: readonly ClientEvent[]): ScenarioVerdict {
  const droppedRemark =
    droppedAttempts.length === 0
      ? ''
      : `, but ${plural(droppedAttempts.length, 'other')} never got there, ${describeFirstFailure(droppedAttempts)}`
  return passed(
    `${formatCount(acknowledgedCount)} of ${plural(acknowledgedCount, 'record')} ${isOrAre(acknowledgedCount)} in the log${droppedRemark}.`,
  )
}

function describeFirstFailure([firstAttempt]: readonly ClientEvent[]): string {
  if (firstAttempt?.acks === 0) return 'the first sent with acks=0'
  if (firstAttempt === undefined || firstAttempt.code === unanswered) return 'the first left without a response'
  return `the first rejected with ${errorName(firstAttempt.code)}`
}

/** Fails if the application has given up on a record that got an error or no response. */
export function judgeDropped(evidence: Evidence): ScenarioVerdict {
  const deletionVerdict = inconclusiveIfRecordsDeleted(evidence.logs)
  if (deletionVerdict !== undefined) return deletionVerdict
  const failedRecords = listFailedRecords(listApplicationAttempts(evidence), evidence)
  const droppedAttempts = listDroppedAttempts(failedRecords)
  if (droppedAttempts.length > 0)
    // The application may only be slow, and still retry these records.
    return {
      ...failedOrTimedOut(
        `${plural(droppedAttempts.length, 'record')} never got into the log, ${describeFirstFailure(droppedAttempts)}.`,
      ),
      explanation: explainAttempts('dropped', droppedAttempts, evidence),
      pendingCount: droppedAttempts.length,
    }
  const ambiguousAttempts = failedRecords.filter(mayBeHiddenByEqualRecord).map(it => it.lastFailure)
  if (ambiguousAttempts.length > 0)
    return inconclusive(
      `Records were not acknowledged, ${describeFirstFailure(ambiguousAttempts)}. Others have the same key and value, so it is unknown whether they were sent again.`,
    )
  if (failedRecords.length === 0) return passed('Every record that reached a broker was acknowledged.')
  return passed(`${plural(failedRecords.length, 'record')} got an error or no response, and none of them is missing.`)
}

/** A record that got an error or no response at least once up to `endMs`. All attempts with its content count as attempts for it. */
interface FailedRecord {
  readonly failures: readonly ClientEvent[]
  readonly lastFailure: ClientEvent
  readonly successes: readonly ClientEvent[]
  /** How many records with this content the logs have. */
  readonly storedCount: number
}

function listFailedRecords(attempts: readonly ClientEvent[], evidence: Evidence): FailedRecord[] {
  // Records count as stored whether they are visible to consumers, in an open transaction, or aborted. An abort may be intended.
  const storedRecords = (['visible', 'open', 'aborted'] as const).flatMap(state => listLoggedRecords(evidence.logs, state))
  const storedByContent = groupByContent(storedRecords, evidence)
  return [...groupedBy(attempts, toContentKey)].flatMap(([content, equalAttempts]) => {
    const failures = equalAttempts.filter(it => !hasSucceeded(it) && it.atMs <= evidence.endMs)
    const lastFailure = failures.at(-1)
    if (lastFailure === undefined) return []
    const storedCount = storedByContent.get(content)?.length ?? 0
    return [{ failures, lastFailure, successes: equalAttempts.filter(hasSucceeded), storedCount }]
  })
}

/** `order` numbers the attempts in the order of their arrival, across all brokers. */
const hasNoLaterSuccess = ({ lastFailure, successes }: FailedRecord): boolean =>
  successes.every(it => it.order < lastFailure.order)

/** A failed attempt may have stored its record anyway, for example if only the response was lost. */
const countStoredByFailures = ({ storedCount, successes }: FailedRecord): number => storedCount - successes.length

/** Returns the last attempt of each record that was neither stored by a failed attempt nor acknowledged later. */
const listDroppedAttempts = (records: readonly FailedRecord[]): ClientEvent[] =>
  records.filter(it => hasNoLaterSuccess(it) && countStoredByFailures(it) <= 0).map(it => it.lastFailure)

/**
 * Whether a record may have been dropped although the log has its content. That is assumed only for content that is stored more than once.
 * Example: the application sends "ping" three times, and only the second attempt fails. The third may be the second record sent again, or
 * a new record. Only if it has the timestamp of the second is it certain to be a retry.
 */
function mayBeHiddenByEqualRecord(record: FailedRecord): boolean {
  return record.storedCount > 1 && countNeverRetried(record) > countStoredByFailures(record)
}

/** Tells records with equal content apart by their timestamps, and counts those whose failure was not followed by a successful retry. */
function countNeverRetried({ failures, successes }: FailedRecord): number {
  const lastSuccessOrderByTimestamp = new Map(successes.map(it => [it.timestamp, it.order]))
  const failuresWithoutRetry = failures.filter(it => (lastSuccessOrderByTimestamp.get(it.timestamp) ?? 0) < it.order)
  return new Set(failuresWithoutRetry.map(it => it.timestamp)).size
}

/** Fails if the logs have a record of the application more than once. */
export function judgeDuplicated(evidence: Evidence): ScenarioVerdict {
  const attempts = listApplicationAttempts(evidence)
  const storedContents = listStoredContents(attempts, evidence)
  const repeatedContents = storedContents.filter(it => it.records.length > 1)
  const copies = repeatedContents.flatMap(it => it.records.slice(1))
  const [firstCopy] = copies
  if (firstCopy !== undefined) {
    const count = `${plural(copies.length, 'record')} ${copies.length === 1 ? 'is a copy' : 'are copies'}`
    const repeatedAttempts = repeatedContents.map(it => it.lastAttempt)
    return {
      ...failed(`${count} of earlier ones, first in ${describePosition(firstCopy.log, firstCopy.record.offset)}.`),
      explanation: explainAttempts('duplicated', repeatedAttempts, evidence),
    }
  }
  if (storedContents.length === 0 && attempts.length > 0)
    return provisional(inconclusive('No record of an application is in the log, or committed.'))
  const verdict =
    inconclusiveIfRecordsDeleted(evidence.logs) ??
    passed(`Each of ${plural(storedContents.length, 'record')} is in the log once.`)
  // A retry that is still to come may write a duplicate. A producer with acks=0 never retries.
  const awaitedRetries = listFailedRecords(attempts, evidence).filter(it => hasNoLaterSuccess(it) && it.lastFailure.acks !== 0)
  return awaitedRetries.length === 0 ? verdict : provisional(verdict, awaitedRetries.length)
}

/** The visible records that have the same content, with the application's last attempt to produce that content. */
interface StoredContent {
  readonly records: readonly LocatedRecord[]
  readonly lastAttempt: ClientEvent
}

/** Leaves out the records that the application has not produced, such as the scenario's input. */
function listStoredContents(attempts: readonly ClientEvent[], evidence: Evidence): StoredContent[] {
  const lastAttemptsByContent = new Map(attempts.map(it => [toContentKey(it), it]))
  return [...groupByContent(listLoggedRecords(evidence.logs, 'visible'), evidence)].flatMap(([content, records]) => {
    const lastAttempt = lastAttemptsByContent.get(content)
    return lastAttempt === undefined ? [] : [{ records, lastAttempt }]
  })
}

/** An attempt names its topic by the hash of the name. */
const toContentKey = ({ topic, checksum }: ClientEvent): string => `${topic} ${checksum}`

/** Groups stored records by the same keys as `toContentKey` gives their attempts. */
function groupByContent(records: readonly LocatedRecord[], { logs }: Evidence): Map<string, LocatedRecord[]> {
  const topicHashes = new Map(logs.map(log => [log, nameHash(log.topic)]))
  return groupedBy(records, ({ log, record }) => `${topicHashes.get(log)} ${record.checksum}`)
}
