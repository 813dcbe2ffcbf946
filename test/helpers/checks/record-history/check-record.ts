import type { HistoryEvent, RecordOutcome } from '../../../../src-main/contract/views/record-history.ts'
import { type Call, type ClientLog, type HistorySample, type LoggedReceipt, type LoggedSend, overlaps } from './client-log.ts'

/** What the clients know about the offset of one history. */
export interface Subject {
  readonly log: ClientLog
  readonly sample: HistorySample
  /** -1 if the history has no position. */
  readonly offset: number
  /** The record that the log keeps at the offset. Null for a marker, and undefined if no client knows. */
  readonly value: string | null | undefined
  /** The attempts to produce that record. */
  readonly sends: readonly LoggedSend[]
  /** Its receipts by all consumers. */
  readonly receipts: readonly LoggedReceipt[]
}

/** Returns why the clients' log contradicts a claim, or false if it does not. */
export type Objection = string | false

export function findSubject(log: ClientLog, sample: HistorySample): Subject {
  const offset = sample.history.position?.offset ?? -1
  const receipts = log.receipts.filter(it => it.offset === offset)
  const kept = receipts.at(-1) ?? log.sends.findLast(it => it.offset === offset && it.waitsForReplicas)
  const value = kept === undefined ? sample.history.row?.value?.text : kept.value
  const sends = log.sends.filter(it => it.value === value)
  return { log, sample, offset, value, sends, receipts: receipts.filter(it => it.value === value) }
}

/** The time within which each cause would have deleted the record. A cause that cannot apply yet is missing. */
export function listDeletions({ log, sample, offset, sends }: Subject): (Call & Pick<HistoryEvent, 'cause'>)[] {
  const requests = log.deletions.filter(it => it.beforeOffset > offset)
  const expiresMs = (sends[0]?.timestampMs ?? 0) + Number(log.configs['retention.ms'] ?? Infinity)
  const all = [
    ...requests.map(it => ({ ...it, cause: 'delete-records' as const })),
    { fromMs: expiresMs, toMs: Infinity, cause: 'retention' as const },
  ]
  const toMs = Math.min(sample.toMs, ...all.map(it => it.toMs))
  return all.filter(it => it.fromMs <= toMs).map(it => ({ ...it, toMs }))
}

export const mayBeAborted = ({ sends, sample, value }: Subject): boolean =>
  value === undefined || sends.some(({ transaction: it }) => it !== null && !it.isCommitted && it.abortRequestedMs <= sample.toMs)

/** Whether a read_committed consumer had got this far, which proves that no open transaction was left before the offset. */
const wasStable = ({ log, offset }: Subject, atMs: number): boolean =>
  log.receipts.some(it => it.consumer.isReadCommitted && it.offset >= offset && it.toMs < atMs)

/** No consumer with read_committed can fetch the record before its transaction and all earlier ones have been ended. */
function findEarliestVisibleMs({ log, offset, sends }: Subject): number {
  const blockers = log.sends.filter(it => it.offset !== null && it.offset <= offset).flatMap(it => it.transaction ?? [])
  return Math.max(sends[0]?.fromMs ?? 0, ...blockers.map(it => Math.min(it.commitRequestedMs, it.abortRequestedMs)))
}

/** The attempts that may have put another record at the offset, which a later leader did not have. */
const listLostSends = ({ log, offset, value, sample }: Subject): LoggedSend[] =>
  log.sends.filter(
    it =>
      it.fromMs <= sample.toMs && (it.offset === null || (it.offset === offset && it.value !== value && !it.waitsForReplicas)),
  )

const isSafe = (log: ClientLog, send: LoggedSend, atMs: number): boolean =>
  send.offset !== null &&
  ((send.waitsForReplicas && send.toMs < atMs) ||
    log.receipts.some(it => it.offset === send.offset && it.value === send.value && it.toMs < atMs))

/** The records with the requested key that were certainly in the log, unless the history admits that its search is incomplete. */
function listSafeMatches(subject: Subject): LoggedSend[] {
  const { log, sample } = subject
  const { request, history } = sample
  if (request.kind !== 'key' || history.matches?.coverage.gaps.length !== 0) return []
  const newest = log.sends.filter(it => it.key === request.key && isSafe(log, it, sample.fromMs)).slice(-1)
  // Compaction also removes aborted records.
  const mayVanish = (it: LoggedSend) => log.configs['cleanup.policy'] === 'compact' && it.transaction?.isCommitted === false
  return newest.filter(it => !mayVanish(it) && listDeletions({ ...subject, offset: it.offset ?? 0, sends: [it] }).length === 0)
}

const listFailedSends = ({ log, sample: { request, toMs } }: Subject, isOfKey: boolean): LoggedSend[] =>
  [log, ...log.otherPartitions]
    .flatMap(it => it.sends)
    .filter(it => it.offset === null && it.fromMs <= toMs && (!isOfKey || request.kind !== 'key' || it.key === request.key))

const outcomeChecks: Readonly<Record<RecordOutcome, (subject: Subject) => Objection>> = {
  visible(subject) {
    const { sends, sample, value, log, offset } = subject
    if (value === null) return 'it is a marker'
    if (sends.some(it => (it.transaction?.commitRequestedMs ?? 0) > sample.toMs)) return 'its transaction was not committed'
    if (log.deletions.some(it => it.beforeOffset > offset && it.toMs < sample.fromMs)) return 'it had been deleted'
    return findEarliestVisibleMs(subject) > sample.toMs && 'it was not stable yet'
  },
  'open-transaction'(subject) {
    if (subject.value === null || subject.sends.some(it => it.transaction === null)) return 'it is in no transaction'
    return wasStable(subject, subject.sample.fromMs) && 'its transaction had ended'
  },
  'behind-transaction'(subject) {
    const { log, offset, sample } = subject
    const isBlocker = (it: LoggedSend) => it.transaction !== null && it.fromMs <= sample.toMs && (it.offset ?? -1) < offset
    if (!log.sends.some(isBlocker)) return 'no transaction is before it'
    return wasStable(subject, sample.fromMs) && 'it was stable'
  },
  aborted: subject => !mayBeAborted(subject) && 'its producer did not abort it',
  marker: ({ value }) => typeof value === 'string' && `it is the record ${value}`,
  rejected(subject) {
    const { log, sample } = subject
    const newestMs = listSafeMatches(subject)[0]?.timestampMs ?? 0
    const isRejected = (send: LoggedSend) =>
      send.toMs >= newestMs && !log.receipts.some(it => it.value === send.value && it.toMs < sample.fromMs)
    return (
      !listFailedSends(subject, true).some(isRejected) && 'the newest record with this key was not rejected, or is in the log'
    )
  },
  lost(subject) {
    const { request } = subject.sample
    const isOfEpoch = request.kind === 'offset' && request.leaderEpoch !== undefined
    if (!isOfEpoch && subject.receipts.some(it => it.toMs < subject.sample.fromMs)) return 'a consumer had received it'
    return listLostSends(subject).length === 0 && 'no record was lost at this offset'
  },
  compacted(subject) {
    const { log, sends, offset, sample } = subject
    if (log.configs['cleanup.policy']?.includes('compact') !== true) return 'the topic is not compacted'
    const isNewer = (it: LoggedSend) => it.key === sends[0]?.key && it.fromMs <= sample.toMs && (it.offset ?? Infinity) > offset
    return sends.length > 0 && !mayBeAborted(subject) && !log.sends.some(isNewer) && 'no newer record has its key'
  },
  deleted: subject => listDeletions(subject).length === 0 && 'nothing has deleted it',
  'not-found'(subject) {
    const { log, sample, offset, receipts } = subject
    if (listSafeMatches(subject).length > 0) return 'a record with this key was in the log'
    const isThere = receipts.some(it => it.toMs < sample.fromMs)
    return (isThere || log.sends.some(it => it.offset === offset && isSafe(log, it, sample.fromMs))) && 'it was in the log'
  },
  unknown: () => false,
}

const matchesSend = ({ clientId, time }: HistoryEvent, send: LoggedSend): boolean =>
  (clientId === null || clientId === send.clientId) &&
  (time === null || overlaps(time, { ...send, toMs: send.offset === null ? Infinity : send.toMs }))

function checkProduced(subject: Subject, event: HistoryEvent): Objection {
  const { sample, receipts, sends, log, offset } = subject
  // Without a record in the log, the event may be about any record that a leader has appended at this offset.
  const isOfAny = ['lost', 'not-found', 'unknown'].includes(sample.history.outcome) || sends.length === 0
  const candidates = isOfAny ? log.sends.filter(it => (it.offset ?? offset) === offset) : sends
  if (!candidates.some(it => matchesSend(event, it))) return 'that client did not send it at that time'
  return !isOfAny && receipts.some(it => it.toMs < (event.time?.fromMs ?? 0)) && 'a consumer had received it earlier'
}

function checkEvent(subject: Subject, event: HistoryEvent): Objection {
  const { log, sample, sends, receipts, offset } = subject
  const { time, link } = event
  switch (event.kind) {
    case 'produced':
      return checkProduced(subject, event)
    case 'visible':
      if (time === null) return false
      if (receipts.some(it => it.consumer.isReadCommitted && it.toMs < time.fromMs)) return 'a consumer had received it earlier'
      return time.toMs < findEarliestVisibleMs(subject) && 'it was not stable yet'
    case 'aborted':
      if (time !== null && sends.some(it => (it.transaction?.abortRequestedMs ?? 0) > time.toMs)) return 'it was aborted later'
      return outcomeChecks.aborted(subject)
    case 'rejected': {
      const failed = listFailedSends(subject, sample.history.outcome === 'rejected')
      return !failed.some(it => (it.error ?? event.error) === event.error && matchesSend(event, it)) && 'no send failed like that'
    }
    case 'lost':
      return listLostSends(subject).length === 0 && 'no record was lost at this offset'
    case 'compacted': {
      if (link?.kind !== 'record') return false
      const newer = log.sends.find(it => it.offset === link.offset && it.waitsForReplicas)
      return (
        (link.offset <= offset || (newer ?? sends[0])?.key !== sends[0]?.key) && 'the link is not to a newer record of its key'
      )
    }
    case 'deleted': {
      const deletions = listDeletions(subject).filter(it => (event.cause ?? it.cause) === it.cause)
      return !deletions.some(it => time === null || overlaps(it, time)) && 'it was not deleted by that cause at that time'
    }
    case 'dead-lettered':
      return !log.deadLetters.some(it => it.offset === offset) && 'nobody dead-lettered it'
    case 'open-transaction':
    case 'behind-transaction':
      return outcomeChecks[event.kind](subject)
    default:
      return 'this is an event of a group'
  }
}

function checkMatch(subject: Subject): Objection {
  const { sample, value, offset, sends } = subject
  const { request, history } = sample
  if (history.row !== null && history.row.control === null && history.row.value?.text !== value) return `the record is ${value}`
  if (request.kind !== 'key' || history.position === null) return false
  if (sends.some(it => it.key !== request.key)) return 'it has another key'
  return listSafeMatches(subject).some(it => (it.offset ?? 0) > offset) && 'a newer record has the key'
}

/** Returns each claim about the record itself, with its objection. */
export function checkRecord(subject: Subject): [claim: string, Objection][] {
  const { outcome, events } = subject.sample.history
  return [
    ['record', checkMatch(subject)],
    [`outcome ${outcome}`, outcomeChecks[outcome](subject)],
    ...events.map((event): [string, Objection] => [`event ${event.kind}`, checkEvent(subject, event)]),
  ]
}
