import type { Append } from '../../../broker-core/traffic/record-history/authors.ts'
import { findSpan, type Period } from '../../../broker-core/traffic/record-history/offset-runs.ts'
import type { RejectedBatch } from '../../../broker-core/traffic/record-history/rejections.ts'
import { isFailedRead } from '../../contract/coverage.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import type { HistoryEvent, RecordOutcome } from '../../contract/views/record-history.ts'
import { clientName } from '../diagnosis/libraries.ts'
import { byClient, createEvent, type LogAtOffset, type RecordEvidence } from './record-evidence.ts'

/** What has happened to the record itself. The outcomes of groups build on it. */
export interface RecordFate {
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

type TimedAppend = Append & { readonly time: Period }

const rejectionsShown = 5
const unobserved = { leaderEpoch: null, acks: null, isFullyObserved: false, deletedByMs: null }

export function judgeRecord(evidence: RecordEvidence): RecordFate {
  const { position, log, lostEpochs, observed } = evidence
  if (position === null) return judgeMissing(evidence)
  const { offset } = position
  const appends = observed.brokers
    .flatMap(it => it.appends)
    .flatMap(run => [findSpan(run, offset)].flatMap(span => (span === undefined ? [] : { ...run.source, time: span.time })))
    .sort((one, other) => other.leaderEpoch - one.leaderEpoch || Number(other.isTimed) - Number(one.isTimed))
  // Below the high watermark, the offset has been reused even if that record is gone too.
  const isReused = log !== null && offset < log.highWatermark
  const newest = appends.find(it => !lostEpochs.includes(it.leaderEpoch)) ?? (isReused ? undefined : appends[0])
  const leaderEpoch = position.leaderEpoch ?? log?.leaderEpoch ?? newest?.leaderEpoch ?? null
  const append = appends.find(it => it.leaderEpoch === leaderEpoch)
  const isFullyObserved =
    evidence.source === 'requests' &&
    append?.isTimed === true &&
    observed.sinceMs !== null &&
    append.time.fromMs > observed.sinceMs
  const outcome = leaderEpoch !== null && lostEpochs.includes(leaderEpoch) ? 'lost' : findOutcome(log, offset, leaderEpoch)
  const deletion = outcome === 'deleted' ? explainDeletion(evidence, offset, isFullyObserved ? append : undefined) : undefined
  const lost = lostEpochs.filter(it => it !== leaderEpoch).map(epoch => describeEarlierLoss(epoch, appends))
  const events = [...lost, ...describeAppend(append, outcome), ...(deletion ?? describeOutcome(evidence, outcome, append))]
  return {
    outcome,
    events,
    leaderEpoch,
    acks: append?.acks ?? null,
    isFullyObserved,
    deletedByMs: deletion ? (deletion[0]?.time?.toMs ?? findDeletedBy(evidence, offset)) : null,
  }
}

function findOutcome(log: LogAtOffset | null, offset: number, leaderEpoch: number | null): RecordOutcome {
  if (log === null || log.content === 'damaged' || log.content === 'missing') return 'unknown'
  if (log.content === 'outside') return offset < log.startOffset ? 'deleted' : 'not-found'
  if (log.leaderEpoch !== null && log.leaderEpoch !== leaderEpoch) return 'not-found'
  if (log.content === 'open') return 'open-transaction'
  if (log.content === 'ended') return offset > log.lastStableOffset ? 'behind-transaction' : 'unknown'
  if (log.content !== 'record' && log.content !== 'committed') return log.content
  // The transaction that begins at the last stable offset is the record's own, and its marker is not replicated yet.
  if (offset === log.lastStableOffset) return 'unknown'
  return offset > log.lastStableOffset ? 'behind-transaction' : 'visible'
}

function describeAppend(append: TimedAppend | undefined, outcome: RecordOutcome): HistoryEvent[] {
  if (append === undefined) return isInLog(outcome) ? [createEvent('produced', 'Produced by an unknown client.')] : []
  const { author, acks, isTimed, time } = append
  const text = `Produced by ${clientName(author)} with acks=${acks < 0 ? 'all' : acks}.`
  return [createEvent('produced', text, { ...byClient(author), time: isTimed ? time : null })]
}

export const isInLog = (outcome: RecordOutcome): boolean =>
  outcome === 'visible' || outcome === 'aborted' || outcome === 'open-transaction' || outcome === 'behind-transaction'

function describeEarlierLoss(epoch: number, appends: readonly TimedAppend[]): HistoryEvent {
  const author = appends.find(it => it.leaderEpoch === epoch)?.author
  const text = `An earlier record at this offset was lost with the leader of epoch ${epoch}.`
  return createEvent('lost', text, author && byClient(author))
}

function describeOutcome(evidence: RecordEvidence, outcome: RecordOutcome, append: TimedAppend | undefined): HistoryEvent[] {
  const { topic, log, position, newerOffset } = evidence
  const transactions = { link: { kind: 'transactions' } } as const
  const timeline = { link: { kind: 'timeline', topic, atMs: append?.time.toMs ?? null } } as const
  switch (outcome) {
    case 'visible': {
      if (log?.content === 'committed') return [createEvent('visible', 'Its transaction was committed.', transactions)]
      // An earlier transaction may have kept it from read_committed consumers for longer.
      const time = append?.acks === -1 && append.isTimed && !evidence.mayHaveTransactions ? append.time : null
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

/** Consumers learn the start of the log from every Fetch response. */
const findDeletedBy = ({ observed, asOfMs, source }: RecordEvidence, offset: number): number =>
  (source === 'requests' ? observed.brokers : [])
    .flatMap(it => it.deliveries)
    .reduce(
      (least, { source: { fetcher } }) => (fetcher.startOffset > offset ? Math.min(least, fetcher.startOffsetMs) : least),
      asOfMs,
    )

/** The cause is known only if everything since the `append` was observed: each later deletion covers the record again. */
function explainDeletion(evidence: RecordEvidence, offset: number, append: TimedAppend | undefined): HistoryEvent[] {
  const { topic, log, observed } = evidence
  const link = { kind: 'topic-config', topic } as const
  const start = `The partition now starts at offset ${formatCount(log?.startOffset)}.`
  const unexplained = createEvent('deleted', `Deleted by retention or by DeleteRecords. ${start}`, { link })
  if (append === undefined) return [unexplained]
  const deletedByMs = findDeletedBy(evidence, offset)
  const [request] = observed.brokers
    .flatMap(it => it.deletions)
    .flatMap(run => [findSpan(run, offset)].flatMap(span => (span === undefined ? [] : { client: run.source, time: span.time })))
    // A request for the high watermark whose result is unknown covers all offsets, even those of later records.
    .filter(it => it.client !== null || it.time.toMs >= append.time.fromMs)
    .sort((one, other) => one.time.fromMs - other.time.fromMs)
  // An event that stands for several deletions has no offset.
  const expiries = evidence.retention.filter(
    it => (it.untilMs ?? it.atMs) >= append.time.fromMs && (it.offset ?? Infinity) > offset,
  )
  if (request !== undefined) {
    if (request.client === null) return [unexplained]
    if (deletedByMs < request.time.fromMs || expiries.some(it => it.atMs < request.time.fromMs)) return [unexplained]
    const text = `${clientName(request.client)} deleted it with DeleteRecords. ${start}`
    return [createEvent('deleted', text, { ...byClient(request.client), time: request.time, cause: 'delete-records' })]
  }
  const exact = expiries.find(it => it.offset !== null && it.brokerId === log?.leaderId)
  const toMs = Math.min(deletedByMs, exact?.atMs ?? deletedByMs)
  const time = { fromMs: Math.min(toMs, Math.max(append.time.fromMs, expiries[0]?.atMs ?? 0)), toMs }
  const reason = expiries[0]?.offset === null ? null : expiries[0]?.reason
  return [
    createEvent('deleted', `Retention deleted it${reason ? `: ${reason}` : ''}. ${start}`, { time, cause: 'retention', link }),
  ]
}

/** Returns the rejection of the newest record with the given key, unless the log has that record or a newer one, or may have had. */
export function findRejection(evidence: Pick<RecordEvidence, 'key' | 'row' | 'matches' | 'observed' | 'logStarts'>) {
  const { key, row, matches, observed, logStarts = [] } = evidence
  if (key === null || matches === null || matches.coverage.gaps.some(it => it.reason !== 'limit')) return undefined
  const isNewer = (it: RejectedBatch) =>
    (it.keys.get(key) ?? Number.NEGATIVE_INFINITY) > (row?.timestampMs ?? Number.NEGATIVE_INFINITY)
  const rejection = listRejections(observed).findLast(isNewer)
  if (rejection === undefined || rejection.partition === row?.partition) return rejection
  // A retry may have succeeded and been deleted since, unless the log still begins with an older record.
  const start = logStarts?.find(it => it.partition === rejection.partition)
  const isComplete =
    logStarts !== null && (start === undefined || (start.timestampMs ?? Infinity) < (rejection.keys.get(key) ?? 0))
  return isComplete ? rejection : undefined
}

const listRejections = ({ brokers }: RecordEvidence['observed']): RejectedBatch[] =>
  brokers.flatMap(it => it.rejections).sort((one, other) => one.atMs - other.atMs)

function judgeMissing(evidence: RecordEvidence): RecordFate {
  const describe = ({ client, error, atMs, partition }: RejectedBatch, what: string) =>
    createEvent('rejected', `${evidence.topic}-${partition} rejected ${what} from ${clientName(client)} with ${error}.`, {
      ...byClient(client),
      time: { fromMs: atMs, toMs: atMs },
      error,
    })
  const rejection = findRejection({ ...evidence, row: evidence.matches?.others[0] ?? null })
  if (rejection !== undefined) return { ...unobserved, outcome: 'rejected', events: [describe(rejection, 'its batch')] }
  const events = listRejections(evidence.observed).slice(-rejectionsShown)
  const outcome = evidence.matches?.coverage.gaps.some(isFailedRead) ? 'unknown' : 'not-found'
  return { ...unobserved, outcome, events: events.map(it => describe(it, 'a batch')) }
}
