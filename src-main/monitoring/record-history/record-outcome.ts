// Decides what has happened to the record itself, whoever consumes it: for example, that it is visible, aborted, deleted or lost.
// After a leader change, an offset can be truncated and reused, so a record is identified by its offset and its leader epoch. If epoch 3
// appended offset 7, and the log now has a record of epoch 4 there, the first record was lost.
import type { Append } from '../../../broker-core/traffic/record-history/authors.ts'
import { findSpan, type Period } from '../../../broker-core/traffic/record-history/offset-runs.ts'
import type { RejectedBatch } from '../../../broker-core/traffic/record-history/rejections.ts'
import { isFailedRead } from '../../contract/coverage.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import type { HistoryEvent, RecordOutcome } from '../../contract/views/record-history.ts'
import { clientName } from '../diagnosis/libraries.ts'
import { describeUnexplainedDeletion, explainDeletion, findDeletedByMs } from './explain-deletion.ts'
import { findRejection, listRejections } from './find-rejection.ts'
import { attributeToClient, createEvent, type LogAtOffset, type RecordEvidence } from './record-evidence.ts'

/** What has happened to the record itself. The outcomes of groups build on it. */
export interface RecordLogStatus {
  readonly outcome: RecordOutcome
  readonly events: readonly HistoryEvent[]
  readonly leaderEpoch: number | null
  /** The producer's `acks`, if its acknowledgement was seen. */
  readonly acks: number | null
  /** True if every request since the record was produced has been observed. */
  readonly isFullyObserved: boolean
  /** A time by which the record had certainly been deleted; null unless it was. */
  readonly deletedByMs: number | null
}

/**
 * A write of the leader to its log, with the period in which it happened. `isTimed` is false if the request may have been a retry that
 * the leader deduplicated. The append then happened before `time`.
 */
type TimedAppend = Append & { readonly time: Period }

const rejectionsShownMax = 5
const acksAll = -1
const unobserved = { leaderEpoch: null, acks: null, isFullyObserved: false, deletedByMs: null }

export function judgeRecord(evidence: RecordEvidence): RecordLogStatus {
  // `log` is what the log now holds at the offset. `lostEpochs` are the leader epochs whose record at that offset was truncated.
  const { position, log, lostEpochs } = evidence
  if (position === null) return judgeMissing(evidence)
  const { offset } = position
  const appends = listAppends(evidence, offset)
  // Several records may have had this offset. The epoch identifies the one that is meant.
  const leaderEpoch = position.leaderEpoch ?? log?.leaderEpoch ?? inferLeaderEpoch(evidence, offset, appends)
  const append = appends.find(it => it.leaderEpoch === leaderEpoch)
  const isFullyObserved = append !== undefined && areRequestsObservedSince(evidence, append)
  const isLost = leaderEpoch !== null && lostEpochs.includes(leaderEpoch)
  const outcome = isLost ? 'lost' : findOutcome(log, offset, leaderEpoch)
  const earlierLosses = lostEpochs.filter(it => it !== leaderEpoch).map(epoch => describeEarlierLoss(epoch, appends))
  const events = [...earlierLosses, ...describeAppend(append, outcome), ...describeOutcome(evidence, outcome, append)]
  const status = { outcome, events, leaderEpoch, acks: append?.acks ?? null, isFullyObserved, deletedByMs: null }
  if (outcome !== 'deleted') return status
  const deletion = isFullyObserved ? explainDeletion(evidence, offset, append.time) : describeUnexplainedDeletion(evidence)
  return { ...status, events: [...events, deletion], deletedByMs: deletion.time?.toMs ?? findDeletedByMs(evidence, offset) }
}

/** Infers the epoch if neither the caller nor the log gives it. Prefers the newest append that was not truncated. */
function inferLeaderEpoch({ log, lostEpochs }: RecordEvidence, offset: number, appends: readonly TimedAppend[]): number | null {
  const survivingAppend = appends.find(it => !lostEpochs.includes(it.leaderEpoch))
  if (survivingAppend !== undefined) return survivingAppend.leaderEpoch
  // All observed appends were lost. If the offset is below the high watermark, an unobserved record has taken it since.
  const isReused = log !== null && offset < log.highWatermark
  return isReused ? null : (appends[0]?.leaderEpoch ?? null)
}

/** The appends at this offset, newest leader epoch first. There are several if the offset was reused after a truncation. */
function listAppends({ observed }: RecordEvidence, offset: number): TimedAppend[] {
  // Brokers remember appends as ranges of offsets. `findSpan` returns when an offset was appended, if it lies in the range.
  const appendedRanges = observed.brokers.flatMap(it => it.appends)
  const appends = appendedRanges.flatMap(range => {
    const span = findSpan(range, offset)
    return span === undefined ? [] : { ...range.source, time: span.time }
  })
  return appends.sort((one, other) => other.leaderEpoch - one.leaderEpoch || Number(other.isTimed) - Number(one.isTimed))
}

/** Only the local brokers report all requests (the source `requests`), and only those since `observed.sinceMs`. */
function areRequestsObservedSince({ source, observed }: RecordEvidence, append: TimedAppend): boolean {
  if (source !== 'requests' || observed.sinceMs === null) return false
  return append.isTimed && append.time.fromMs > observed.sinceMs
}

function findOutcome(log: LogAtOffset | null, offset: number, leaderEpoch: number | null): RecordOutcome {
  if (log === null || log.content === 'damaged' || log.content === 'missing') return 'unknown'
  // The offset is before the start of the log, or at or above the high watermark.
  if (log.content === 'outside') return offset < log.startOffset ? 'deleted' : 'not-found'
  const holdsOtherRecord = log.leaderEpoch !== null && log.leaderEpoch !== leaderEpoch
  if (holdsOtherRecord) return 'not-found'
  if (log.content === 'open') return 'open-transaction'
  // Its transaction has ended, but whether with a commit or an abort is unknown.
  if (log.content === 'ended') return offset > log.lastStableOffset ? 'behind-transaction' : 'unknown'
  if (log.content === 'aborted' || log.content === 'marker' || log.content === 'compacted') return log.content
  // What remains is a plain or committed record. If it is exactly at the last stable offset, its own commit marker is not replicated yet.
  if (offset === log.lastStableOffset) return 'unknown'
  return offset > log.lastStableOffset ? 'behind-transaction' : 'visible'
}

function describeAppend(append: TimedAppend | undefined, outcome: RecordOutcome): HistoryEvent[] {
  if (append === undefined) return isInLog(outcome) ? [createEvent('produced', 'Produced by an unknown client.')] : []
  const { author, acks, isTimed, time } = append
  const text = `Produced by ${clientName(author)} with acks=${acks < 0 ? 'all' : acks}.`
  return [createEvent('produced', text, { ...attributeToClient(author), time: isTimed ? time : null })]
}

export const isInLog = (outcome: RecordOutcome): boolean =>
  outcome === 'visible' || outcome === 'aborted' || outcome === 'open-transaction' || outcome === 'behind-transaction'

function describeEarlierLoss(epoch: number, appends: readonly TimedAppend[]): HistoryEvent {
  const author = appends.find(it => it.leaderEpoch === epoch)?.author
  const text = `An earlier record at this offset was lost with the leader of epoch ${epoch}.`
  return createEvent('lost', text, author && attributeToClient(author))
}

function describeOutcome(evidence: RecordEvidence, outcome: RecordOutcome, append: TimedAppend | undefined): HistoryEvent[] {
  const { topic, log, position, newerOffset } = evidence
  // The pages to which an event can link.
  const transactions = { link: { kind: 'transactions' } } as const
  const timeline = { link: { kind: 'timeline', topic, atMs: append?.time.toMs ?? null } } as const
  switch (outcome) {
    case 'visible': {
      if (log?.content === 'committed') return [createEvent('visible', 'Its transaction was committed.', transactions)]
      // With acks=all, the record became visible when it was acknowledged, unless an earlier open transaction held it back.
      const wasVisibleWhenAcknowledged = append?.acks === acksAll && append.isTimed && !evidence.mayHaveTransactions
      const time = wasVisibleWhenAcknowledged ? append.time : null
      return [createEvent('visible', 'All in-sync replicas had it, so consumers could fetch it.', { time })]
    }
    case 'open-transaction':
      return [createEvent(outcome, 'Its transaction has been neither committed nor aborted.', transactions)]
    case 'behind-transaction': {
      const text = `A transaction that began at offset ${formatCount(log?.lastStableOffset)} is still open.`
      return [createEvent(outcome, text, transactions)]
    }
    case 'aborted':
      return [createEvent(outcome, 'Its transaction was aborted.', transactions)]
    case 'lost':
      return [createEvent(outcome, 'A replica that did not have it became the leader.', timeline)]
    case 'compacted': {
      if (newerOffset === null || position === null) return [createEvent(outcome, 'Compaction removed it.', timeline)]
      const text = `Compaction removed it. The newest record with its key is at offset ${formatCount(newerOffset)}.`
      return [createEvent(outcome, text, { link: { kind: 'record', topic, partition: position.partition, offset: newerOffset } })]
    }
    default:
      return []
  }
}

/** For a record that has no known partition and offset, for example because a search by key found nothing. */
function judgeMissing(evidence: RecordEvidence): RecordLogStatus {
  const describeRejection = ({ client, error, atMs, partition }: RejectedBatch, batchText: string) =>
    createEvent('rejected', `${evidence.topic}-${partition} rejected ${batchText} from ${clientName(client)} with ${error}.`, {
      ...attributeToClient(client),
      time: { fromMs: atMs, toMs: atMs },
      error,
    })
  // `others` has the search's matches except the record itself, newest first. Without a record, that is all of them.
  const newestMatch = evidence.matches?.others[0] ?? null
  const rejection = findRejection({ ...evidence, row: newestMatch })
  if (rejection !== undefined) return { ...unobserved, outcome: 'rejected', events: [describeRejection(rejection, 'its batch')] }
  const recentRejections = listRejections(evidence.observed).slice(-rejectionsShownMax)
  const outcome = evidence.matches?.coverage.gaps.some(isFailedRead) ? 'unknown' : 'not-found'
  return { ...unobserved, outcome, events: recentRejections.map(it => describeRejection(it, 'a batch')) }
}
