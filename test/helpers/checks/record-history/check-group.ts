import type { GroupHistory, GroupOutcome, HistoryEvent } from '../../../../src-main/contract/views/record-history.ts'
import { listDeletions, mayBeAborted, type Objection, type Subject } from './check-record.ts'
import { type Call, listPossibleOffsets, type LoggedCommit, type LoggedConsumer, overlaps } from './client-log.ts'

interface GroupSubject extends Subject {
  readonly claimed: GroupHistory
  /** The committed offsets that the group may have had while the history was collected. */
  readonly offsets: readonly (number | null)[]
  readonly commits: readonly LoggedCommit[]
}

const isNotPast = (committed: number | null, offset: number): boolean => (committed ?? -1) <= offset

/** A commit can be retried, so any commit that a tool made past the record counts if the group may not have been past it before. */
const listResetsPast = ({ log, claimed, commits, offset }: GroupSubject): LoggedCommit[] =>
  commits.filter(
    reset =>
      reset.consumer === null &&
      reset.offset > offset &&
      listPossibleOffsets(log, claimed.group, reset).some(it => isNotPast(it, offset)),
  )

const listStarts = ({ log, claimed, offset, sample }: GroupSubject) =>
  log.jumps.filter(
    it =>
      it.by === 'auto.offset.reset' &&
      it.consumer.group === claimed.group &&
      it.offset > offset &&
      it.fromMs <= sample.toMs &&
      listPossibleOffsets(log, claimed.group, it).includes(null),
  )

const checkDeadLetter = ({ log, claimed, offset }: GroupSubject): Objection =>
  !log.deadLetters.some(it => it.group === claimed.group && it.offset === offset) && 'the group did not dead-letter it'

/** Markers, compacted offsets and records that the group drops may lie between its committed offset and its next record. */
function mayBeNext({ log, claimed, offset }: GroupSubject, committed: number | null): boolean {
  if (committed === null || committed > offset) return false
  if (log.configs['cleanup.policy']?.includes('compact') === true) return true
  const isBetween = (it: { readonly offset: number | null }) => it.offset !== null && committed <= it.offset && it.offset < offset
  const wasReceived = log.receipts.some(it => isBetween(it) && it.consumer.group === claimed.group && !it.isFiltered)
  return !wasReceived && !log.sends.some(it => isBetween(it) && it.waitsForReplicas && !it.transaction)
}

const outcomeChecks: Readonly<Record<GroupOutcome, (subject: GroupSubject) => Objection>> = {
  delivered: ({ claimed }) => claimed.deliveries.atLeast !== 1 && 'the count says otherwise',
  redelivered: ({ claimed }) => claimed.deliveries.atLeast < 2 && 'the count says otherwise',
  'dead-lettered': checkDeadLetter,
  committed: ({ offsets, offset }) => offsets.every(it => isNotPast(it, offset)) && 'the group was not past it',
  pending: ({ offsets, offset }) => !offsets.some(it => isNotPast(it, offset)) && 'the group was past it',
  'stuck-on': subject => !subject.offsets.some(it => mayBeNext(subject, it)) && 'the group was at another offset',
  'stuck-before': ({ offsets, offset }) => !offsets.some(it => (it ?? -1) < offset) && 'the group was not before it',
  'started-after': subject => listStarts(subject).length === 0 && 'the group did not start after it',
  'reset-past': subject => listResetsPast(subject).length === 0 && 'no tool moved the group past it',
  'deleted-unread'(subject) {
    const { log, claimed, offset } = subject
    const offsets = listDeletions(subject).flatMap(it => listPossibleOffsets(log, claimed.group, it))
    return !offsets.some(it => isNotPast(it, offset)) && 'it was not deleted before the group got past it'
  },
  skipped({ log, claimed, offset, sample, receipts, commits }) {
    if (receipts.some(it => !it.isFiltered && it.toMs < sample.fromMs)) return 'it was delivered'
    const positions = [...log.jumps, ...log.receipts].filter(it => it.consumer.group === claimed.group)
    return ![...commits, ...positions].some(it => it.offset > offset && it.fromMs <= sample.toMs) && 'the group was not past it'
  },
  filtered(subject) {
    if (subject.value !== null && !mayBeAborted(subject)) return 'it was not aborted'
    return subject.receipts.some(it => !it.isFiltered && it.toMs < subject.sample.fromMs) && 'it was delivered'
  },
  unknown: () => false,
}

const isBy = ({ clientId, memberId }: HistoryEvent, consumer: LoggedConsumer): boolean =>
  (clientId === null || clientId === consumer.clientId) && (memberId === null || consumer.memberIds.has(memberId))

function checkEvent(subject: GroupSubject, event: HistoryEvent): Objection {
  const { log, claimed, receipts, commits, offset } = subject
  const { time } = event
  const isThen = (call: Call) => time === null || overlaps(time, call)
  switch (event.kind) {
    case 'delivered':
      return (
        !receipts.some(it => !it.isFiltered && isBy(event, it.consumer) && isThen(it)) && 'that member did not receive it then'
      )
    case 'possibly-delivered':
      return false
    case 'interrupted':
      // The response may have been on its way, so the member need not have a receipt.
      return (
        log.receipts.some(it => it.consumer.group !== claimed.group && it.consumer.memberIds.has(event.memberId ?? '')) &&
        'that is a member of another group'
      )
    case 'filtered':
      return outcomeChecks.filtered({ ...subject, receipts: [] })
    case 'committed': {
      const isMatch = (it: LoggedCommit) =>
        event.memberId === null
          ? (event.clientId ?? it.clientId) === it.clientId
          : it.consumer !== null && isBy(event, it.consumer)
      return !commits.some(it => it.offset > offset && isMatch(it) && isThen(it)) && 'that member did not commit it then'
    }
    case 'offset-reset':
      return ![...listResetsPast(subject), ...commits.filter(it => it.offset <= offset)].some(isThen) && 'nobody reset it then'
    case 'started':
      return !listStarts(subject).some(it => isBy(event, it.consumer) && it.fromMs <= (time?.toMs ?? Infinity)) && 'it did not'
    case 'stuck': {
      if (time === null) return false
      const [before, after] = [time.fromMs, time.toMs].map(atMs =>
        listPossibleOffsets(log, claimed.group, { fromMs: atMs, toMs: atMs }),
      )
      return !before?.some(it => after?.includes(it)) && 'the committed offset moved'
    }
    case 'dead-lettered':
      return checkDeadLetter(subject)
    default:
      return 'this is an event of a record'
  }
}

function checkDeliveries({ claimed, receipts, sample }: GroupSubject): Objection {
  const { atLeast, atMost } = claimed.deliveries
  const delivered = receipts.filter(it => !it.isFiltered)
  const possible = delivered.filter(it => it.fromMs <= sample.toMs).length
  const certain = delivered.filter(it => it.toMs < sample.fromMs).length
  if (atLeast > possible) return `it was delivered at most ${possible} times`
  if (atMost !== null && atMost < Math.max(certain, atLeast)) return `it was delivered at least ${certain} times`
  return certain > 0 && /\bnever\b/.test(claimed.summary) && 'the summary denies a delivery'
}

/** Returns each claim about one group, with its objection. */
export function checkGroup(record: Subject, claimed: GroupHistory): [claim: string, Objection][] {
  const { log, sample } = record
  const { group, outcome, committedOffset, deliveries } = claimed
  const offsets = listPossibleOffsets(log, group, sample)
  // The receipts at this offset are of the record that replaced the lost one.
  const receipts = sample.history.outcome === 'lost' ? [] : record.receipts.filter(it => it.consumer.group === group)
  const commits = log.commits.filter(it => it.group === group && it.fromMs <= sample.toMs)
  const subject = { ...record, claimed, offsets, receipts, commits }
  const isPossible = committedOffset === null || offsets.includes(committedOffset)
  return [
    [`${group}: outcome ${outcome}`, outcomeChecks[outcome](subject)],
    [`${group}: deliveries ${deliveries.atLeast} to ${deliveries.atMost}`, checkDeliveries(subject)],
    [`${group}: committed offset ${committedOffset}`, !isPossible && `it was ${offsets.map(String).join(' or ')}`],
    ...claimed.events.map((event): [string, Objection] => [`${group}: event ${event.kind}`, checkEvent(subject, event)]),
  ]
}
