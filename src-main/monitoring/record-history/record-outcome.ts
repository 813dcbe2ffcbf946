// Decides what has happened to a record in the log, regardless of its consumers: for example, that it is visible, aborted, deleted or lost.
// The input is a `RecordEvidence`: the record's `position`, what the `log` now has at that offset, and the requests that the brokers have
// `observed`. The result is an outcome, and the events that are shown in the record's history.
// After a leader change, an offset can be truncated and reused, so a record is identified by its offset and its leader epoch. If epoch 3
// appended offset 7, and the log now has a record of epoch 4 there, the first record was lost. The evidence then has 3 in `lostEpochs`.
import type { Append } from '../../../broker-core/traffic/record-history/authors.ts'
import { locateOffsetInRun, type Period } from '../../../broker-core/traffic/record-history/offset-runs.ts'
import type { RejectedBatch } from '../../../broker-core/traffic/record-history/rejections.ts'
import { isFailedRead } from '../../contract/coverage.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import type { HistoryEvent, RecordOutcome } from '../../contract/views/record-history.ts'
import { clientName } from '../../diagnosis/libraries.ts'
import { describeUnexplainedDeletion, explainDeletion, findDeletedByMs } from './explain-deletion.ts'
import { findRejection, listRejections } from './find-rejection.ts'
import { attributeToClient, createEvent, type LogAtOffset, type RecordEvidence } from './record-evidence.ts'

/** What has happened to the record in the log. */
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
 * An observed Produce request that the leader accepted: its `author` (the client), `acks`, `leaderEpoch`, and the period in which it came.
 * `isTimed` is true if the record was appended in that period. It is false if the request may have been a retry that the leader
 * deduplicated, in which case the record was appended earlier.
 */
type TimedAppend = Append & { readonly time: Period }

const rejectionsShownMax = 5
const acksAll = -1
/** The status fields of a record that has no position. */
const unknownDetails = { leaderEpoch: null, acks: null, isFullyObserved: false, deletedByMs: null }

export function judgeRecord(evidence: RecordEvidence): RecordLogStatus {
  const { position, log, lostEpochs } = evidence
  if (position === null) return judgeWithoutPosition(evidence)
  const { offset } = position

  // Several records may have had this offset. The epoch identifies the one that is meant.
  const appends = listAppends(evidence, offset)
  const leaderEpoch = position.leaderEpoch ?? log?.leaderEpoch ?? inferLeaderEpoch(evidence, offset, appends)
  const append = appends.find(it => it.leaderEpoch === leaderEpoch)
  const isFullyObserved = append !== undefined && areRequestsObservedSince(evidence, append)
  const isLost = leaderEpoch !== null && lostEpochs.includes(leaderEpoch)
  const outcome = isLost ? 'lost' : findOutcome(log, offset, leaderEpoch)

  const earlierLosses = lostEpochs.filter(it => it !== leaderEpoch).map(epoch => describeEarlierLoss(epoch, appends))
  const events = [...earlierLosses, ...describeAppend(append, outcome), ...describeOutcome(evidence, outcome, append)]
  const status = { outcome, events, leaderEpoch, acks: append?.acks ?? null, isFullyObserved, deletedByMs: null }
  if (outcome !== 'deleted') return status

  // The cause of a deletion is only named if no request since the append can have been missed.
  const deletion = isFullyObserved ? explainDeletion(evidence, offset, append.time) : describeUnexplainedDeletion(evidence)
  return { ...status, events: [...events, deletion], deletedByMs: deletion.time?.toMs ?? findDeletedByMs(evidence, offset) }
}

/** Infers the epoch if neither the position nor the log has it. Prefers the newest append that was not truncated. */
function inferLeaderEpoch({ log, lostEpochs }: RecordEvidence, offset: number, appends: readonly TimedAppend[]): number | null {
  const survivingAppend = appends.find(it => !lostEpochs.includes(it.leaderEpoch))
  if (survivingAppend !== undefined) return survivingAppend.leaderEpoch
  // No observed append has survived. If the offset is below the high watermark, it belongs to a record whose append was not observed.
  const isUnobservedRecord = log !== null && offset < log.highWatermark
  return isUnobservedRecord ? null : (appends[0]?.leaderEpoch ?? null)
}

/** Lists the observed appends at this offset, newest leader epoch first. Within an epoch, those with `isTimed` come first. */
function listAppends({ observed }: RecordEvidence, offset: number): TimedAppend[] {
  // Brokers remember ranges of consecutive offsets, each with one `Append` as its `source`.
  const appendedRanges = observed.brokers.flatMap(it => it.appends)
  const appends = appendedRanges.flatMap(range => {
    const match = locateOffsetInRun(range, offset)
    return match === undefined ? [] : { ...range.source, time: match.time }
  })
  return appends.sort((one, other) => other.leaderEpoch - one.leaderEpoch || Number(other.isTimed) - Number(one.isTimed))
}

/** Only the local brokers report all requests, whereas a proxy may miss some. `observed.sinceMs` is when the observation began. */
function areRequestsObservedSince({ source, observed }: RecordEvidence, append: TimedAppend): boolean {
  const isFromLocalBrokers = source === 'requests'
  if (!isFromLocalBrokers || observed.sinceMs === null) return false
  return append.isTimed && append.time.fromMs > observed.sinceMs
}

function findOutcome(log: LogAtOffset | null, offset: number, leaderEpoch: number | null): RecordOutcome {
  if (log === null || log.content === 'damaged' || log.content === 'missing') return 'unknown'
  // `outside` means that the offset is before the start of the log, or at or above the high watermark.
  if (log.content === 'outside') return offset < log.startOffset ? 'deleted' : 'not-found'
  const holdsOtherRecord = log.leaderEpoch !== null && log.leaderEpoch !== leaderEpoch
  return holdsOtherRecord ? 'not-found' : classifyContent(log, offset)
}

/** Returns the outcome for an offset within the log. `behind-transaction` means that an earlier open transaction holds the record back. */
function classifyContent({ content, lastStableOffset }: LogAtOffset, offset: number): RecordOutcome {
  if (content === 'open') return 'open-transaction'
  if (content === 'aborted' || content === 'marker' || content === 'compacted') return content
  if (offset > lastStableOffset) return 'behind-transaction'
  // `ended` means that the record's transaction has ended, but it is unknown whether with a commit or an abort.
  const mayBeAborted = content === 'ended'
  // The last stable offset stays at the first record of a transaction until the marker that ends it has been replicated.
  const isAwaitingMarker = offset === lastStableOffset
  return mayBeAborted || isAwaitingMarker ? 'unknown' : 'visible'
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
  const transactionsLink = { link: { kind: 'transactions' } } as const
  const timelineLink = { link: { kind: 'timeline', topic, atMs: append?.time.toMs ?? null } } as const
  switch (outcome) {
    case 'visible': {
      if (log?.content === 'committed') return [createEvent('visible', 'Its transaction was committed.', transactionsLink)]
      // With acks=all, the record became visible when it was acknowledged, unless an earlier open transaction held it back.
      const wasVisibleWhenAcknowledged = append?.acks === acksAll && append.isTimed && !evidence.mayHaveTransactions
      const time = wasVisibleWhenAcknowledged ? append.time : null
      return [createEvent('visible', 'All in-sync replicas had it, so consumers could fetch it.', { time })]
    }
    case 'open-transaction':
      return [createEvent(outcome, 'Its transaction has been neither committed nor aborted.', transactionsLink)]
    case 'behind-transaction': {
      const text = `A transaction that began at offset ${formatCount(log?.lastStableOffset)} is still open.`
      return [createEvent(outcome, text, transactionsLink)]
    }
    case 'aborted':
      return [createEvent(outcome, 'Its transaction was aborted.', transactionsLink)]
    case 'lost':
      return [createEvent(outcome, 'A replica that did not have it became the leader.', timelineLink)]
    case 'compacted': {
      if (newerOffset === null || position === null) return [createEvent(outcome, 'Compaction removed it.', timelineLink)]
      const text = `Compaction removed it. The newest record with its key is at offset ${formatCount(newerOffset)}.`
      return [createEvent(outcome, text, { link: { kind: 'record', topic, partition: position.partition, offset: newerOffset } })]
    }
    default:
      return []
  }
}

/** For a record that has no known partition and offset, for example because a search by key found nothing. */
function judgeWithoutPosition(evidence: RecordEvidence): RecordLogStatus {
  const describeRejection = ({ client, error, atMs, partition }: RejectedBatch, batchText: string) =>
    createEvent('rejected', `${evidence.topic}-${partition} rejected ${batchText} from ${clientName(client)} with ${error}.`, {
      ...attributeToClient(client),
      time: { fromMs: atMs, toMs: atMs },
      error,
    })
  // `matches` is the result of the search. No record was chosen from it, so `others` has all that it found, newest first.
  const newestMatch = evidence.matches?.others[0] ?? null
  // Looks for a rejected batch that had a record with the searched key, newer than that match.
  const rejection = findRejection({ ...evidence, row: newestMatch })
  if (rejection !== undefined)
    return { ...unknownDetails, outcome: 'rejected', events: [describeRejection(rejection, 'its batch')] }
  // Otherwise, the latest rejected batches are listed, whatever their keys.
  const recentRejections = listRejections(evidence.observed).slice(-rejectionsShownMax)
  const hasSearchFailedInPart = evidence.matches?.coverage.gaps.some(isFailedRead)
  const outcome = hasSearchFailedInPart ? 'unknown' : 'not-found'
  return { ...unknownDetails, outcome, events: recentRejections.map(it => describeRejection(it, 'a batch')) }
}
