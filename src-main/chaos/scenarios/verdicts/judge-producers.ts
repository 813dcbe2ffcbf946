// Judges three expectations of a chaos scenario: no acknowledged record is lost, no record is dropped after an error, and none is
// written twice. The `Evidence` of a run has the partitions' logs, and every *attempt* to produce a record that the brokers have seen.
// Attempts and stored records are matched by their *content*, which means their topic and the checksum of their key and value.
// The application may keep producing after the scenario's timeline has ended, but those attempts never count as lost or failed.
// A verdict is *provisional* if it may still change. Its `pendingCount` is then the number of records that may yet arrive.
import { errorName } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import { unanswered } from '../../../../broker-core/traffic/journal/journal.ts'
import { formatCount, plural } from '../../../shared/text/numbers.ts'
import { type AcknowledgedRecord, isAcknowledgedRecordLost, listAcknowledgedRecords } from './acknowledged-records.ts'
import { explainAttempts } from './explain.ts'
import { type FailedRecord, listFailedRecords } from './failed-records.ts'
import { listStoredContents } from './record-content.ts'
import { type ClientEvent, type TopicLog, isFromApplication } from './run-evidence.ts'
import {
  inconclusiveIfRecordsDeleted,
  describePosition,
  type Evidence,
  failed,
  inconclusive,
  isOrAre,
  passed,
  provisional,
  failWithPossibleTimeout,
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
  const lostRecords = acknowledged.filter(isAcknowledgedRecordLost)
  const [firstLost] = lostRecords
  if (firstLost === undefined) return undefined
  // A record counts as lost only if its partition still exists.
  const log = firstLost.log as TopicLog
  const { offset, acks } = firstLost.attempt
  const countText = `${formatCount(lostRecords.length)} of ${plural(acknowledged.length, 'acknowledged record')} ${isOrAre(lostRecords.length)}`
  const lostAttempts = lostRecords.map(it => it.attempt)
  const verdict = {
    ...failed(`${countText} not in the log, first in ${describePosition(log, offset)} (acks=${acks < 0 ? 'all' : acks}).`),
    explanation: explainAttempts('lost', lostAttempts, evidence),
  }
  // A log is read only up to its high watermark. A record beyond that may still appear, once the followers have replicated it.
  const mayAllStillAppear = lostRecords.every(it => it.storedRecord === undefined)
  return mayAllStillAppear ? provisional(verdict, lostRecords.length) : verdict
}

const listApplicationAttempts = ({ history }: Evidence): ClientEvent[] => history.produced.filter(isFromApplication)

/** A *dropped* record is one that failed, and that the application gave up on. Returns the last attempt of each. */
const listDroppedAttempts = (records: readonly FailedRecord[]): ClientEvent[] =>
  records.filter(it => it.isDropped).map(it => it.lastFailure)

/** The verdict mentions dropped records, although they were never acknowledged and so do not count as lost. */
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
    // The application may only be slow, and still retry these records. So the failure is marked as a possible timeout.
    return {
      ...failWithPossibleTimeout(
        `${plural(droppedAttempts.length, 'record')} never got into the log, ${describeFirstFailure(droppedAttempts)}.`,
      ),
      explanation: explainAttempts('dropped', droppedAttempts, evidence),
      pendingCount: droppedAttempts.length,
    }
  const ambiguousAttempts = failedRecords.filter(it => it.isAmbiguous).map(it => it.lastFailure)
  if (ambiguousAttempts.length > 0)
    return inconclusive(
      `Records were not acknowledged, ${describeFirstFailure(ambiguousAttempts)}. Others have the same key and value, so it is unknown whether they were sent again.`,
    )
  if (failedRecords.length === 0) return passed('Every record that reached a broker was acknowledged.')
  return passed(`${plural(failedRecords.length, 'record')} got an error or no response, and none of them is missing.`)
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
  const awaitedRetries = listFailedRecords(attempts, evidence).filter(it => !it.hasLaterSuccess && it.lastFailure.acks !== 0)
  return awaitedRetries.length === 0 ? verdict : provisional(verdict, awaitedRetries.length)
}
