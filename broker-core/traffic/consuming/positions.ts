// Follows a client's fetch position in each partition, to detect records that are delivered again and offsets that are skipped.
// A *delivery* is a Fetch response with records of the partition.
// Example: a consumer receives offsets 100 to 149, fails on 120, seeks back and receives 120 to 149 again. That is a `Repeat` at offset
// 120. If it keeps failing there, the repeat's `times` grows, which points to a poison pill.
// A Fetch request names no group or member, so all consumers with the same client id share one mutable `PositionRow`. They are told apart
// only by their connections. The row holds the progress of the connection that fetched last, and `switchConsumer` swaps in that of another.
// `toPosition` turns a row into a read-only `Position`.

import type { CompressionName } from '../../kafka/env/codec.ts'
import type { Records } from '../../kafka/protocol/api.ts'
import type { Connection } from '../exchange.ts'
import type { Tallies } from '../tally.ts'
import { type CodecBits, codecNames, DeliveredBatches } from './delivered-batches.ts'
import {
  archiveRepeats,
  hasClosedConnectionAt,
  listRepeats,
  type RepeatCounts,
  type RepeatEntry,
  withRepeat,
  withSkip,
  withStartOffset,
} from './repeat-log.ts'

/** A consumer's fetch position. Client libraries prefetch, so the application may be far behind it. */
export interface Position {
  readonly partition: number
  readonly offset: number
  /** When the consumer first requested this offset. */
  readonly sinceMs: number
  /** When the partition was last fetched, including implicitly through a fetch session. */
  readonly requestedMs: number
  /** How often the records at this offset were delivered. More than once means that the consumer refetched them. */
  readonly deliveries: number
  /** When records of this partition were last delivered. Null if never. */
  readonly deliveredMs: number | null
  /** The offset and the time of the first delivery. */
  readonly firstDelivery: { readonly offset: number; readonly atMs: number } | null
  /** When the consumer began to receive records. This starts again with each new connection. 0 if nothing has been delivered. */
  readonly receivingSinceMs: number
  /** The offset after the last delivered record. -1 if it is unknown, or if transaction markers make it ambiguous. */
  readonly deliveredEnd: number
  readonly isConnected: boolean
  /** The codecs of the first batches delivered at this offset. */
  readonly codecs: readonly CompressionName[]
  /** The last of `repeats`. */
  readonly repeat: Repeat | null
  /** Most recent last. There are several if consumers with the same client id rewind to different offsets. */
  readonly repeats: readonly Repeat[]
  /** The last few repeats that were replaced by one at another offset, most recent last. */
  readonly pastRepeats: readonly RepeatCounts[]
  readonly jump: Jump | null
  /** Set if a consumer has looked up the latest offset and begun to fetch there. */
  readonly startAtEnd: { readonly offset: number; readonly atMs: number } | null
  /** The last time that a new connection began past all that this client id had received, which ends at `previousEnd` (0 if nothing). */
  readonly startAhead: { readonly offset: number; readonly previousEnd: number; readonly atMs: number } | null
}

/** The `offset` that a consumer last rewound to, and how many `times` in a row its records were redelivered. */
export interface Repeat extends RepeatCounts {
  /** How often a single consumer has received these records without moving on. It is the maximum over those still at this offset. */
  readonly deliveriesInPlace: number
}

/** The most recent forward offset reset after OFFSET_OUT_OF_RANGE. */
interface Jump {
  readonly from: number
  readonly to: number
  /** True if the consumer reached `from` by consuming, not by seeking. */
  readonly wasReading: boolean
  /** True if the consumer reset to the latest offset, not the earliest. */
  readonly isToEnd: boolean
  readonly atMs: number
}

/** The fields of a `PositionRow` that belong to one consumer, and that `switchConsumer` swaps. */
interface ConnectionProgress {
  offset: number
  sinceMs: number
  deliveries: number
  /** All records before this offset are known to have been delivered. -1 if none were. */
  deliveredUpTo: number
  /** True if the consumer reached `offset` by consuming, not by seeking or by a reset. */
  wasReading: boolean
  /** True if `deliveredUpTo` may come from another consumer with the same client id. A lower offset then does not prove a seek back. */
  followsOtherConsumer: boolean
}

/** The mutable state behind a `Position`. Fields with the same name have the same meaning. */
export interface PositionRow extends ConnectionProgress {
  requestedMs: number
  deliveredMs: number | null
  firstDelivery: Position['firstDelivery']
  receivingSinceMs: number
  /** True if the partition is part of a fetch session, so that every Fetch of the connection requests it implicitly. */
  isInSession: boolean
  /** The connection that sent the most recent request. */
  connection: Connection
  /** Reads the headers of delivered batches. It knows their codecs and end offset, and tracks transactions to count aborted records. */
  readonly batches: DeliveredBatches
  /** The progress of other open connections with the same client id. Undefined until there is one. */
  savedProgress: WeakMap<Connection, ConnectionProgress> | undefined
  /** The id of the connection that received the most recent delivery. */
  lastReceiverId: number
  startAtEnd: Position['startAtEnd']
  startAhead: Position['startAhead']
  /** Set after OFFSET_OUT_OF_RANGE, until the consumer fetches another offset. `isToEnd` is set if it looks up the latest offset. */
  pendingReset: { isToEnd: boolean } | null
  /** The repeats, and the offsets at which connections have started. */
  repeats: readonly RepeatEntry[]
  pastRepeats: Position['pastRepeats']
  jump: Jump | null
}

/** The state that all positions of one client in one topic share. */
interface TopicRow {
  readonly isReadCommitted: boolean
  codecsRead: CodecBits
  /** Counters over time: of consumed `offsets`, of `aborted` records, of `rewinds` to a lower offset, and of `Repeat`s and `Jump`s. */
  readonly tallies: Tallies<'offsets' | 'aborted' | 'rewinds' | 'repeats' | 'jumps'>
  readonly positions: ReadonlyMap<number, PositionRow>
}

const noRepeats: readonly RepeatEntry[] = []

export const newPosition = (offset: number, isInSession: boolean, connection: Connection, nowMs: number): PositionRow => ({
  offset,
  sinceMs: nowMs,
  requestedMs: nowMs,
  deliveries: 0,
  deliveredMs: null,
  firstDelivery: null,
  receivingSinceMs: 0,
  isInSession,
  connection,
  batches: new DeliveredBatches(),
  deliveredUpTo: -1,
  followsOtherConsumer: false,
  savedProgress: undefined,
  lastReceiverId: -1,
  startAtEnd: null,
  startAhead: offset > 0 ? { offset, previousEnd: 0, atMs: nowMs } : null,
  wasReading: false,
  pendingReset: null,
  repeats: noRepeats,
  pastRepeats: noRepeats,
  jump: null,
})

/** Call this when a request names another offset than the current one. */
export function movePosition(topicRow: TopicRow, position: PositionRow, to: number, connection: Connection, atMs: number): void {
  const { pendingReset, offset: from, wasReading } = position
  // A higher offset means that records were consumed only if this connection has received some at its previous offset.
  const hasConsumed = to > from && position.deliveries > 0 && position.connection === connection
  const isForwardReset = pendingReset !== null && to > from
  if (isForwardReset) {
    position.jump = { from, to, wasReading, isToEnd: pendingReset.isToEnd, atMs }
    topicRow.tallies.jumps.add(atMs)
  } else if (hasConsumed) {
    topicRow.tallies.offsets.add(atMs, to - from)
    topicRow.codecsRead |= position.batches.codecs
    position.deliveredUpTo = Math.max(position.deliveredUpTo, to)
  }
  if (to < from) topicRow.tallies.rewinds.add(atMs)
  const isRefetch = position.connection === connection && to < Math.max(from, position.batches.endOffset)
  if (isRefetch) position.repeats = withSkip(position.repeats, to - 1)
  // After a seek, the consumer may never receive the markers that end the open transactions, so those are no longer tracked.
  if (!hasConsumed) position.batches.forgetTransactions()
  position.wasReading = hasConsumed && pendingReset === null
  position.pendingReset = null
  position.offset = to
  position.sinceMs = atMs
  position.deliveries = 0
}

export const hasSavedProgress = (position: PositionRow, connection: Connection): boolean =>
  position.savedProgress?.has(connection) === true

/**
 * Switches to another consumer with the same client id, and restores its progress if it has fetched this partition before. The repeats
 * are kept, because a rebalance may have given this consumer the record that the previous one failed on.
 */
export function switchConsumer(position: PositionRow, connection: Connection): void {
  const { offset, sinceMs, deliveries, deliveredUpTo, wasReading, followsOtherConsumer } = position
  position.savedProgress ??= new WeakMap()
  position.savedProgress.set(position.connection, {
    offset,
    sinceMs,
    deliveries,
    deliveredUpTo,
    wasReading,
    followsOtherConsumer,
  })
  const progress = position.savedProgress.get(connection)
  if (progress === undefined) {
    // The consumer is new, so the row keeps the progress of the previous consumer. The caller then sets the row's offset and connection.
    position.followsOtherConsumer = true
  } else {
    Object.assign(position, progress)
    position.connection = connection
  }
  position.pendingReset = null
  position.batches.forgetTransactions()
}

/** Call this when a Fetch response has OFFSET_OUT_OF_RANGE for the partition. */
export function markOutOfRange(position: PositionRow | undefined): void {
  if (position !== undefined) position.pendingReset ??= { isToEnd: false }
}

/** Call this for each partition that has records in a Fetch response. */
export function recordDelivery(
  topicRow: TopicRow,
  partition: number,
  records: Records,
  connection: Connection,
  nowMs: number,
): void {
  const position = topicRow.positions.get(partition)
  if (position === undefined) return
  const lastRequester = position.connection
  // While the receiver was waiting for this response, another consumer with the same client id may have sent a request. The row then
  // holds the progress of that last requester, so it is switched to the receiver for this delivery, and switched back afterwards.
  const mustSwitch = connection !== lastRequester && hasSavedProgress(position, connection)
  if (mustSwitch) switchConsumer(position, connection)
  applyDelivery(topicRow, position, records, connection, nowMs)
  if (mustSwitch) switchConsumer(position, lastRequester)
}

/** Updates the position for a response with records, and counts a repeat if they have been delivered before. */
function applyDelivery(topicRow: TopicRow, position: PositionRow, records: Records, connection: Connection, nowMs: number): void {
  const { batches, offset } = position
  // If the same batches are delivered again, their aborted records must not be counted twice.
  if (position.deliveries > 0) batches.forgetTransactions()
  const abortedCount = batches.inspect(records, topicRow.isReadCommitted)
  if (abortedCount > 0) topicRow.tallies.aborted.add(nowMs, abortedCount)
  const isNewConnection = position.lastReceiverId !== connection.id && !hasSavedProgress(position, connection)
  const isFirstDelivery = position.receivingSinceMs === 0
  if (isNewConnection || isFirstDelivery) position.receivingSinceMs = nowMs
  // A fetch session also delivers partitions that the request did not name. The row's `offset` may then be that of another consumer.
  const isOwnOffset = connection === position.connection
  if (isOwnOffset) updateRepeats(topicRow, position, isNewConnection, nowMs)
  position.followsOtherConsumer = !isOwnOffset
  position.lastReceiverId = connection.id
  position.deliveredUpTo = Math.max(position.deliveredUpTo, offset + 1)
  position.deliveries += 1
  position.deliveredMs = nowMs
  position.firstDelivery ??= { offset, atMs: nowMs }
}

/** Counts a delivery as a repeat if the same consumer has received these records before, or has done so before it restarted. */
function updateRepeats(topicRow: TopicRow, position: PositionRow, isNewConnection: boolean, nowMs: number): void {
  const { offset, connection, followsOtherConsumer, repeats: previousRepeats } = position
  // A new connection that follows another consumer is either that consumer after a restart, or an unrelated one, for example from another
  // group. It is taken for a restart if an earlier connection fetched the same offset and has closed since.
  const mayBeRestart = followsOtherConsumer && isNewConnection
  const isRepeat = mayBeRestart ? hasClosedConnectionAt(position.repeats, offset) : hasRewound(position)
  if (isRepeat) {
    position.repeats = withRepeat(position.repeats, { offset, connection, isNewConnection, nowMs })
    topicRow.tallies.repeats.add(nowMs)
  } else if (mayBeRestart) {
    position.repeats = withStartOffset(position.repeats, offset, connection, nowMs)
  }
  if (position.repeats !== previousRepeats)
    position.pastRepeats = archiveRepeats(position.pastRepeats, previousRepeats, position.repeats)
}

/**
 * Whether the consumer has gone back to records that it had already received. Example: it has received 100 to 299, seeks to 100, and gets
 * 100 to 199 and then 200 to 299. Only the delivery at 100 is a rewind, because the consumer has reached 200 by consuming.
 */
function hasRewound({ offset, deliveredUpTo, deliveries, wasReading, followsOtherConsumer }: PositionRow): boolean {
  if (followsOtherConsumer) return false
  const hasJustAdvancedHere = wasReading && deliveries === 0
  return offset < deliveredUpTo && !hasJustAdvancedHere
}

/** Takes back the most recent delivery, because its response never reached the consumer. */
export function retractDelivery(position: PositionRow): void {
  const wasFirstDelivery = position.firstDelivery?.atMs === position.deliveredMs
  if (wasFirstDelivery) position.firstDelivery = null
  position.deliveries = 0
  position.deliveredUpTo = Math.min(position.deliveredUpTo, position.offset)
  position.repeats = noRepeats
  position.batches.endOffset = -1
  position.batches.forgetTransactions()
}

/** Call this when a request removes the partition from its fetch session, which ends the implicit fetches. */
export function leaveSession(position: PositionRow | undefined, connection: Connection): void {
  if (position === undefined || position.connection !== connection) return
  position.requestedMs = connection.lastFetchMs
  position.isInSession = false
}

export function toPosition(partition: number, position: PositionRow): Position {
  const { batches, connection, deliveredMs, deliveries, firstDelivery, jump, offset, sinceMs, startAtEnd, startAhead } = position
  const requestedMs = position.isInSession ? Math.max(position.requestedMs, connection.lastFetchMs) : position.requestedMs
  const isConnected = connection.closedMs === null
  const codecs = deliveries > 0 ? codecNames(batches.codecs) : []
  const deliveryFields = {
    deliveries,
    deliveredMs,
    firstDelivery,
    receivingSinceMs: position.receivingSinceMs,
    deliveredEnd: batches.endOffset,
    pastRepeats: position.pastRepeats,
  }
  const repeats = listRepeats(position.repeats).map(it => toRepeat(position, it))
  const repeat = repeats.at(-1) ?? null
  return {
    partition,
    offset,
    sinceMs,
    requestedMs,
    ...deliveryFields,
    isConnected,
    codecs,
    repeat,
    repeats,
    jump,
    startAtEnd,
    startAhead,
  }
}

function toRepeat(position: PositionRow, { connections, ...repeat }: RepeatEntry): Repeat {
  const otherConnections = connections.filter(connection => connection !== position.connection)
  const consumers: ConnectionProgress[] = [
    position,
    ...otherConnections.flatMap(connection => position.savedProgress?.get(connection) ?? []),
  ]
  const stillAtOffset = consumers.filter(({ offset }) => offset === repeat.offset)
  return { ...repeat, deliveriesInPlace: Math.max(0, ...stillAtOffset.map(({ deliveries }) => deliveries)) }
}
