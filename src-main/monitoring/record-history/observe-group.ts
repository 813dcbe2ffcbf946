import { errorName } from '../../../broker-core/kafka/model/kafka-errors.ts'
import type { OffsetMove } from '../../../broker-core/traffic/record-history/offset-moves.ts'
import { findSpan, type Period, type Run } from '../../../broker-core/traffic/record-history/offset-runs.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import type { DeliveryCount, HistoryEvent } from '../../contract/views/record-history.ts'
import { clientName, isOurOwn } from '../diagnosis/libraries.ts'
import { attributeDeliveries, type GroupDelivery, listConsumers, type ObservedRecord } from './attribute-deliveries.ts'
import { describeDelivery, describeStart, limitEvents } from './delivery-events.ts'
import { findStopAfterCommit, isAfterExit, type Interruption, listInterruptions } from './interruptions.ts'
import type { FetchConnection, MemberAtBroker, SentRecord } from './partition-traffic.ts'
import { byClient, createEvent, type GroupState } from './record-evidence.ts'

/** What the requests and samples show of one group and the record. */
export interface GroupObservation extends FetchPosition {
  readonly deliveries: DeliveryCount
  /** The responses that took the record to the group, even if their arrival is not confirmed. */
  readonly fetches: number
  /** True if the application may have got the record from yet another response. */
  readonly mayHaveMore: boolean
  /** The client id of the member that received it, if the group had other members at that time. */
  readonly oneOfSeveral: string | undefined
  /** The names of the clients that may have received the record for the group. */
  readonly possibleReceivers: readonly string[]
  /** The responses that are listed under this group, and so need no entry of their own. */
  readonly covered: readonly SentRecord[]
  readonly interruptions: readonly Interruption[]
  /** One sentence, if the consumer stopped when it had just committed the record. */
  readonly stopAfterCommit: string | undefined
  readonly events: readonly HistoryEvent[]
  /** True if a tool moved the committed offset past the record, and no consumer is known to have committed past it. */
  readonly wasReset: boolean
  /** The committed offset was not past the record before this time. Null if that is unknown. */
  readonly passedAfterMs: number | null
  /** True if the record was sent to the group, and only with read_committed. */
  readonly isReadCommitted: boolean
  /** True if the group is known to use read_committed, and the record was aborted. */
  readonly isFiltered: boolean
}

/** What the group's connections have requested. */
interface FetchPosition {
  /** The connection that began after the record, when the group had no committed offset. */
  readonly start: FetchConnection | undefined
  /** The offset that the group is fetching now, if that is after the record. */
  readonly aheadOffset: number | null
  /** Where the group's consumer was when it got OFFSET_OUT_OF_RANGE, if it then went on after the record. */
  readonly outOfRangeOffset: number | null
  /** True if a running consumer looked up its offset again after a rebalance, and the group still had none. */
  readonly hasResumedWithoutOffset: boolean
  /** True if the leader denies its Fetch requests. */
  readonly isDenied: boolean
}

/** A commit that took the group past the record. */
interface Crossing extends OffsetMove {
  readonly time: Period
  readonly endOffset: number
}

export function observeGroup(record: ObservedRecord, state: GroupState): GroupObservation {
  const { fate, offset, traffic } = record
  const { own, doubtful, covered } = attributeDeliveries(record, state)
  // After a truncation, commits refer to the record that has reused the offset.
  const moves = fate.outcome === 'lost' ? [] : traffic.moves.filter(it => it.source.groupId === state.group)
  const crossings = listCrossings(record, moves)
  const isDropped = (it: SentRecord) => fate.outcome === 'aborted' && it.fetcher.isReadCommitted
  // A read_committed consumer got it after the log was read, so its transaction has ended since, perhaps with an abort.
  const mayBeDropped = (it: SentRecord) => it.fetcher.isReadCommitted && fate.outcome.endsWith('-transaction')
  const sent = [...own, ...doubtful]
  const possible = sent.filter(it => !isDropped(it))
  const fetched = own.filter(it => it.hadRecord && !isDropped(it) && !mayBeDropped(it) && !isAfterExit(it))
  const certain = fetched.filter((it, index) => it.hasArrived || isAcknowledged(it, fetched[index + 1], crossings, possible))
  const deliveries = { atLeast: certain.length, atMost: fate.isFullyObserved ? possible.length : null }
  const isTool = (move: OffsetMove) => isMovedByTool(record, move, sent)
  const offsets = traceOffsets(record, state, { moves, crossings, isTool, isUndelivered: deliveries.atMost === 0 })
  const position = findPosition(record, state.group, moves, possible.length > 0)
  const interruptions = fate.outcome === 'lost' ? [] : listInterruptions(record, state, fetched)
  const isPast = (state.committedOffset ?? -1) > offset
  const [onlyDelivery] = fetched.length === 1 ? fetched : []
  return {
    ...offsets,
    ...position,
    deliveries,
    fetches: fetched.length,
    mayHaveMore: possible.length - own.filter(isAfterExit).length > fetched.length,
    oneOfSeveral: onlyDelivery && nameOneOfSeveral(record, onlyDelivery),
    possibleReceivers: [...new Set(possible.map(it => clientName(it.fetcher.client)))],
    covered,
    interruptions,
    stopAfterCommit: isPast && onlyDelivery !== undefined ? findStopAfterCommit(record, onlyDelivery) : undefined,
    events: [
      ...limitEvents(certain.map(it => describeDelivery('delivered', it))),
      ...limitEvents(listUncertainDeliveries(own, certain, doubtful, isDropped)),
      ...limitEvents(own.filter(isDropped).map(it => describeDelivery('filtered', it))),
      ...limitEvents(interruptions.flatMap(describeInterruption)),
      ...offsets.events,
      ...(position.start === undefined ? [] : [describeStart(position.start, 'Without a committed offset')]),
    ],
    isReadCommitted: sent.length > 0 && sent.every(it => it.fetcher.isReadCommitted),
    isFiltered: possible.length === 0 && (own.some(isDropped) || (isPast && fate.isFullyObserved && sent.length > 0)),
  }
}

/** Two services that share a group id each miss the records of the other. */
function nameOneOfSeveral({ traffic }: ObservedRecord, { member, time }: GroupDelivery): string | undefined {
  const isOther = ({ groupId, memberId, firstMs, untilMs }: MemberAtBroker) =>
    groupId === member?.groupId && memberId !== member.memberId && firstMs <= time.toMs && (untilMs ?? Infinity) > time.toMs
  return member !== null && traffic.members.some(isOther) ? clientName(member.client) : undefined
}

function listCrossings({ evidence, offset }: ObservedRecord, moves: readonly Run<OffsetMove>[]): Crossing[] {
  // A proxy also remembers the commits at this offset from before a restore, or before the topic was recreated unnoticed.
  const producedMs = evidence.source === 'proxy' ? (evidence.row?.timestampMs ?? 0) : 0
  return moves.flatMap(run => {
    const span = findSpan(run, offset)
    return span !== undefined && span.time.toMs >= producedMs ? { ...run.source, ...span } : []
  })
}

/** A consumer that stops does not fetch again. Its commit into the response, before any other with the record, shows that it arrived. */
function isAcknowledged(
  delivery: GroupDelivery,
  next: GroupDelivery | undefined,
  crossings: readonly Crossing[],
  possible: readonly SentRecord[],
): boolean {
  const { member, memberId, time, endOffset, fetcher } = delivery
  const committerId = member === null && fetcher.share === null ? '' : memberId
  const hasRival = possible.some(it => it !== delivery && it.fetcher === fetcher)
  const isInResponse = (it: Crossing) => it.time.toMs >= time.fromMs && it.endOffset <= endOffset
  return next === undefined && !hasRival && crossings.some(it => it.memberId === committerId && isInResponse(it))
}

function listUncertainDeliveries(
  own: readonly GroupDelivery[],
  certain: readonly GroupDelivery[],
  doubtful: readonly SentRecord[],
  isDropped: (sent: SentRecord) => boolean,
): HistoryEvent[] {
  const counted = new Set(certain)
  return [
    ...own.filter(it => !counted.has(it) && !isDropped(it)).map(it => describeDelivery('unconfirmed', it)),
    ...doubtful.filter(it => !isDropped(it)).map(it => describeDelivery('unattributed', it)),
  ]
}

/** A change of the committed offset has an event of its own. */
function describeInterruption({ cause, text, atMs, delivery }: Interruption): HistoryEvent[] {
  if (cause === 'reset' || cause === 'commit-backwards' || atMs === null) return []
  const time = { fromMs: atMs, toMs: atMs }
  return [createEvent('interrupted', text, { ...byClient(delivery.fetcher.client), memberId: delivery.memberId, time })]
}

function isMovedByTool(
  { traffic, fate }: ObservedRecord,
  { groupId, memberId, client }: OffsetMove,
  sent: readonly SentRecord[],
) {
  if (memberId !== '') return false
  if (isOurOwn(client)) return true
  // A consumer that assigns partitions itself also commits without being a member.
  const fetches = traffic.fetchers.some(it => it.client.clientId === client.clientId)
  const hasMembers = traffic.members.some(it => it.groupId === groupId)
  return fate.isFullyObserved && (hasMembers ? !fetches || sent.length === 0 : !fetches && sent.length === 0)
}

interface GroupMoves {
  readonly moves: readonly Run<OffsetMove>[]
  readonly crossings: readonly Crossing[]
  readonly isTool: (move: OffsetMove) => boolean
  readonly isUndelivered: boolean
}

function traceOffsets(
  { offset, fate, evidence }: ObservedRecord,
  state: GroupState,
  { moves, crossings, isTool, isUndelivered }: GroupMoves,
) {
  const link = { kind: 'group', group: state.group } as const
  const describe = (kind: HistoryEvent['kind'], { client, memberId }: OffsetMove, action: string, time: Period) =>
    createEvent(kind, `${clientName(client)} ${action}.`, { clientId: client.clientId, memberId: memberId || null, time, link })
  // Without the offset before it, a commit may have come long after the one that passed the record.
  // A new coordinator does not know that offset, but an earlier one may have seen the group past the record.
  const wasPast = ({ atMs }: Crossing) => moves.some(it => it.source.atMs < atMs && it.endOffset > offset)
  const known = crossings.filter(it => it.previous !== null || (isUndelivered && isTool(it) && !wasPast(it)))
  const passes = known.map(it =>
    isTool(it)
      ? describe('offset-reset', it, 'reset the committed offset to a later record', it.time)
      : describe('committed', it, `committed an offset past it${it.memberId ? '' : ', without joining the group'}`, it.time),
  )
  const rewinds = moves
    .filter(({ source, firstOffset }) => (source.previous ?? -1) > offset && firstOffset >= 0 && firstOffset <= offset)
    .map(({ source, firstOffset }) => {
      const action = `moved the committed offset back to ${formatCount(firstOffset)}`
      return describe('offset-reset', source, action, { fromMs: source.atMs, toMs: source.atMs })
    })
  const jumps = (fate.outcome === 'lost' || passes.length + rewinds.length > 0 ? [] : state.jumps).filter(
    it => it.cause !== 'deletion' && it.fromMs >= evidence.createdMs && it.from > offset !== it.to > offset,
  )
  const sampled = jumps.map(({ cause, from, to, fromMs, toMs }) => {
    const text = `The committed offset ${cause === 'app' ? 'was reset' : 'moved back'} from ${formatCount(from)} to ${formatCount(to)}.`
    return createEvent('offset-reset', text, { time: { fromMs, toMs }, link })
  })
  const isSure = crossings.length > 0 && crossings.every(it => it.previous !== null)
  return {
    events: [...limitEvents(passes), ...limitEvents(rewinds), ...sampled],
    wasReset:
      known.length > 0 ? known.every(isTool) && known.length === crossings.length : jumps.length === 1 && jumps[0]!.to > offset,
    passedAfterMs:
      isSure && fate.isFullyObserved ? crossings.reduce((least, it) => Math.min(least, it.time.fromMs), Infinity) : null,
  }
}

function findPosition(
  record: ObservedRecord,
  groupId: string,
  moves: readonly Run<OffsetMove>[],
  mayBeDelivered: boolean,
): FetchPosition {
  const { offset, traffic, fate } = record
  const consumers = listConsumers(record, groupId)
  const current = consumers.at(-1)?.candidates.filter(it => it.connection.closedMs === null) ?? []
  const isAhead = current.length > 0 && current.every(it => it.fetchOffset > offset)
  // A jump to the earliest offset also passes a deleted record.
  const jumps = fate.deletedByMs === null ? consumers.flatMap(it => it.candidates.flatMap(one => one.outOfRange ?? [])) : []
  const firstMs = consumers.find(it => it.candidates.every(one => one.firstOffset <= offset))?.candidates[0]?.firstMs ?? Infinity
  const passedMs = moves.find(it => it.endOffset > offset)?.source.atMs ?? Infinity
  return {
    start: mayBeDelivered ? undefined : findStart(record, groupId, passedMs),
    aheadOffset: isAhead ? Math.min(...current.map(it => it.fetchOffset)) : null,
    outOfRangeOffset: jumps.find(({ from, to }) => from >= 0 && from <= offset && offset < to)?.from ?? null,
    hasResumedWithoutOffset: traffic.lookups.some(
      it => it.groupId === groupId && it.offset < 0 && it.atMs > firstMs && it.atMs <= passedMs,
    ),
    isDenied: current.length > 0 && current.every(isDenied),
  }
}

const isDenied = ({ errorCode }: FetchConnection): boolean => errorName(errorCode) === 'TOPIC_AUTHORIZATION_FAILED'

/** A group can be without an offset more than once: until its first commit, and after its offsets have expired or been deleted. */
function findStart(record: ObservedRecord, groupId: string, passedMs: number): FetchConnection | undefined {
  const { offset, evidence } = record
  // Before `sinceMs`, the first fetch may have gone to a broker whose requests are missing.
  const sinceMs = evidence.observed.sinceMs ?? Infinity
  const consumers = listConsumers(record, groupId)
  const lastBefore = consumers.findLastIndex(it => it.candidates.some(fetcher => fetcher.firstOffset <= offset))
  const after = consumers.slice(lastBefore + 1)
  return after.find(it => it.committedOffset === -1 && it.atMs >= sinceMs && it.atMs <= passedMs)?.candidates[0]
}
