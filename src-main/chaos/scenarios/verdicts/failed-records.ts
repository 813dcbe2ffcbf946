// Finds out what became of the records that got an error or no response during a chaos scenario.
// An *attempt* is one record of a Produce request, and its `order` is its position among the requests to all brokers. All attempts with the
// same *content* (topic, key and value) count as attempts for one record, because a retry has no other mark that the brokers could see.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { groupByContent, toContentKey } from './record-content.ts'
import { type ClientEvent, listLoggedRecords, hasSucceeded } from './run-evidence.ts'
import type { Evidence } from './verdict.ts'

export interface FailedRecord {
  readonly lastFailure: ClientEvent
  /** Whether an attempt succeeded after the last failure. */
  readonly hasLaterSuccess: boolean
  /** The application gave up on the record: no later attempt succeeded, and no failed attempt stored it either. */
  readonly isDropped: boolean
  /** The record may have been dropped, but other records with the same content make it impossible to tell. */
  readonly isAmbiguous: boolean
}

/** Lists the records that failed at least once up to `evidence.endMs`, the end of the scenario's timeline. */
export function listFailedRecords(attempts: readonly ClientEvent[], evidence: Evidence): FailedRecord[] {
  // Records count as stored whether they are visible to consumers, in an open transaction, or aborted. An abort may be intended.
  const storedRecords = (['visible', 'open', 'aborted'] as const).flatMap(state => listLoggedRecords(evidence.logs, state))
  const storedByContent = groupByContent(storedRecords, evidence)
  return [...groupedBy(attempts, toContentKey)].flatMap(([content, equalAttempts]) => {
    const failures = equalAttempts.filter(it => !hasSucceeded(it) && it.atMs <= evidence.endMs)
    const lastFailure = failures.at(-1)
    if (lastFailure === undefined) return []
    const storedCount = storedByContent.get(content)?.length ?? 0
    return [classify({ failures, lastFailure, successes: equalAttempts.filter(hasSucceeded), storedCount })]
  })
}

interface RecordAttempts {
  readonly failures: readonly ClientEvent[]
  readonly lastFailure: ClientEvent
  readonly successes: readonly ClientEvent[]
  /** How many records with this content the logs have. */
  readonly storedCount: number
}

function classify(attempts: RecordAttempts): FailedRecord {
  const { lastFailure, successes, storedCount } = attempts
  const hasLaterSuccess = successes.some(it => it.order >= lastFailure.order)
  // A failed attempt may have stored its record anyway, for example if only the response was lost.
  const storedByFailuresCount = storedCount - successes.length
  return {
    lastFailure,
    hasLaterSuccess,
    isDropped: !hasLaterSuccess && storedByFailuresCount <= 0,
    // Content that is stored several times shows that the application produces equal records, so a success may belong to another one.
    isAmbiguous: storedCount > 1 && countNeverRetried(attempts) > storedByFailuresCount,
  }
}

/**
 * Counts the failed records that have no proven retry. A client's own retry keeps the record's timestamp, which proves it.
 * Example: the application sends "ping" three times, and only the second attempt fails. Unless the third attempt has the timestamp of the
 * second, it may be a new record, and the count is 1.
 */
function countNeverRetried({ failures, successes }: RecordAttempts): number {
  const lastSuccessOrderByTimestamp = new Map(successes.map(it => [it.timestamp, it.order]))
  const failuresWithoutRetry = failures.filter(it => (lastSuccessOrderByTimestamp.get(it.timestamp) ?? 0) < it.order)
  return new Set(failuresWithoutRetry.map(it => it.timestamp)).size
}
