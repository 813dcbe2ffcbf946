import { type CompressionName, compressionNames } from '../kafka/env/codec.ts'
import type { Records } from '../kafka/protocol/api.ts'
import type { Connection } from './exchange.ts'
import type { Tallies } from './tally.ts'
import {
  batchCompression,
  batchHeaderBytes,
  batchIsControl,
  batchIsTransactional,
  batchLastOffset,
  batchProducerId,
  batchRecordCount,
  batchSizeBytes,
} from '../kafka/records/batch-header.ts'
import { controlTypes } from '../kafka/records/control-records.ts'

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
  /** The time of the first delivery to the newest connection that has received records. 0 if none has. */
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
  readonly jump: Jump | null
  /** Set if a consumer has looked up the latest offset and begun to fetch there. */
  readonly startAtEnd: { readonly offset: number; readonly atMs: number } | null
}

/** The offset that a consumer last rewound to, and how many times in a row its records were redelivered. */
export interface Repeat {
  readonly offset: number
  readonly times: number
  /** How many of the redeliveries went to another connection than the delivery before, as after a crash. */
  readonly reconnects: number
  /** The highest number of connections that received them and were open at the same time. `times` counts for all together. */
  readonly consumers: number
  /** How often a consumer that is still at the offset has received its records without moving on. */
  readonly deliveriesInPlace: number
  readonly sinceMs: number
  readonly lastMs: number
}

interface RepeatRow extends Omit<Repeat, 'deliveriesInPlace'> {
  /** The connections that were still open at the most recent delivery. */
  readonly connections: readonly Connection[]
}

const repeatsMax = 8
const repeatConnectionsMax = 16
const noRepeats: readonly never[] = []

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

export interface PositionRow {
  offset: number
  sinceMs: number
  requestedMs: number
  deliveries: number
  deliveredMs: number | null
  firstDelivery: Position['firstDelivery']
  receivingSinceMs: number
  isInSession: boolean
  connection: Connection
  readonly batches: DeliveredBatches
  /** All records before this offset are known to have been delivered. -1 if none were. */
  reached: number
  /** The previous delivery may have gone to another consumer with the same client id, so the next one is no redelivery. */
  isShared: boolean
  /** The progress of other open connections with the same client id. Undefined until there is one. */
  others: WeakMap<Connection, ConnectionProgress> | undefined
  /** The id of the connection that received the most recent delivery. */
  deliveredTo: number
  startAtEnd: Position['startAtEnd']
  wasReading: boolean
  /** Set after OFFSET_OUT_OF_RANGE, until the consumer requests another offset. */
  lost: { isToEnd: boolean } | null
  /** With `times` 0, a row only remembers where a connection has started. */
  repeats: readonly RepeatRow[]
  jump: Jump | null
}

type ConnectionProgress = Pick<PositionRow, 'offset' | 'sinceMs' | 'deliveries' | 'reached' | 'wasReading' | 'isShared'>

/** The state that all positions of one client in one topic share. */
interface TopicRow {
  readonly isReadCommitted: boolean
  codecsRead: CodecBits
  readonly tallies: Tallies<'offsets' | 'aborted' | 'rewinds' | 'repeats' | 'jumps'>
  readonly positions: ReadonlyMap<number, PositionRow>
}

export function movePosition(row: TopicRow, position: PositionRow, to: number, connection: Connection, atMs: number): void {
  const { lost, offset: from, wasReading } = position
  const hasReadOn = to > from && position.deliveries > 0 && position.connection === connection
  if (lost !== null && to > from) {
    position.jump = { from, to, wasReading, isToEnd: lost.isToEnd, atMs }
    row.tallies.jumps.add(atMs)
  } else if (hasReadOn) {
    row.tallies.offsets.add(atMs, to - from)
    row.codecsRead |= position.batches.codecs
    position.reached = Math.max(position.reached, to)
  }
  if (to < from) row.tallies.rewinds.add(atMs)
  if (!hasReadOn) position.batches.forgetTransactions()
  position.wasReading = hasReadOn && lost === null
  position.lost = null
  position.offset = to
  position.sinceMs = atMs
  position.deliveries = 0
}

/**
 * Switches to another consumer with the same client id, and resumes its own progress if it has fetched this partition before. Redeliveries
 * are kept: a rebalance may have handed it the record that the other one failed on, or it may belong to another group.
 */
export function switchConsumer(position: PositionRow, connection: Connection): void {
  const { offset, sinceMs, deliveries, reached, wasReading, isShared } = position
  const others = (position.others ??= new WeakMap())
  others.set(position.connection, { offset, sinceMs, deliveries, reached, wasReading, isShared })
  const own = others.get(connection)
  Object.assign(position, own === undefined ? { isShared: true } : { ...own, connection })
  position.lost = null
  position.batches.forgetTransactions()
}

export function markOutOfRange(position: PositionRow | undefined): void {
  if (position !== undefined) position.lost ??= { isToEnd: false }
}

export function recordDelivery(row: TopicRow, partition: number, records: Records, connection: Connection, nowMs: number): void {
  const position = row.positions.get(partition)
  if (position === undefined) return
  const { connection: lastRequester } = position
  if (connection === lastRequester || position.others?.has(connection) !== true)
    return deliver(row, position, records, connection, nowMs)
  // Another consumer with the same client id has sent its request in the meantime.
  switchConsumer(position, connection)
  deliver(row, position, records, connection, nowMs)
  switchConsumer(position, lastRequester)
}

function deliver(row: TopicRow, position: PositionRow, records: Records, connection: Connection, nowMs: number): void {
  const { batches, offset } = position
  if (position.deliveries > 0) batches.forgetTransactions()
  const aborted = batches.take(records, row.isReadCommitted)
  if (aborted > 0) row.tallies.aborted.add(nowMs, aborted)
  // After a rewind, the consumer reads on through records that it already had. Only the first such response counts as a repeat.
  const hasComeBack = offset < position.reached && (position.deliveries > 0 || !position.wasReading)
  // A fetch session also delivers partitions that its request did not name.
  const isToOther = connection !== position.connection
  const isReconnect = position.deliveredTo !== connection.id && position.others?.has(connection) !== true
  if (isReconnect || position.receivingSinceMs === 0) position.receivingSinceMs = nowMs
  if (!isToOther && (position.isShared ? isReconnect : hasComeBack)) {
    // Next to another consumer, a new connection repeats only if a closed one has started at the same offset.
    const isRepeat = !position.isShared || hasClosedAt(position, offset)
    noteRepeat(position, isRepeat, isReconnect, nowMs)
    if (isRepeat) row.tallies.repeats.add(nowMs)
  }
  position.isShared = isToOther
  position.deliveredTo = connection.id
  position.reached = Math.max(position.reached, offset + 1)
  position.deliveries += 1
  position.deliveredMs = nowMs
  position.firstDelivery ??= { offset, atMs: nowMs }
}

const hasClosedAt = ({ repeats }: PositionRow, offset: number): boolean =>
  repeats.some(it => it.offset === offset && it.connections.some(connection => connection.closedMs !== null))

/** A connection that rewinds to a new offset ends its own earlier loop, but not those of the others. */
function noteRepeat(position: PositionRow, isRepeat: boolean, isReconnect: boolean, nowMs: number): void {
  const { connection, offset, repeats } = position
  const known = repeats.find(it => it.offset === offset)
  if (known !== undefined && !isRepeat) return
  const isFirst = known === undefined || known.times === 0
  const others = isFirst ? [] : known.connections.filter(it => it !== connection && it.closedMs === null)
  const connections = [...others, connection].slice(-repeatConnectionsMax)
  const repeat = {
    offset,
    times: (known?.times ?? 0) + Number(isRepeat),
    reconnects: (known?.reconnects ?? 0) + Number(isRepeat && isReconnect),
    consumers: Math.max(known?.consumers ?? 0, connections.length),
    connections,
    sinceMs: isFirst ? nowMs : known.sinceMs,
    lastMs: nowMs,
  }
  const kept = repeats.filter(it => it !== known && it.connections.some(other => other !== connection))
  position.repeats = [...kept, repeat].slice(-repeatsMax)
}

/** Takes back the most recent delivery, because its response never reached the consumer. */
export function retractDelivery(position: PositionRow): void {
  if (position.firstDelivery?.atMs === position.deliveredMs) position.firstDelivery = null
  position.deliveries = 0
  position.reached = Math.min(position.reached, position.offset)
  position.repeats = noRepeats
  position.batches.endOffset = -1
  position.batches.forgetTransactions()
}

export function leaveSession(position: PositionRow | undefined, connection: Connection): void {
  if (position?.connection !== connection) return
  position.requestedMs = connection.lastFetchMs
  position.isInSession = false
}

export function toPosition(partition: number, row: PositionRow): Position {
  const { batches, connection, deliveredMs, deliveries, firstDelivery, jump, offset, sinceMs, startAtEnd } = row
  const requestedMs = row.isInSession ? Math.max(row.requestedMs, connection.lastFetchMs) : row.requestedMs
  const isConnected = connection.closedMs === null
  const codecs = deliveries > 0 ? codecNames(batches.codecs) : []
  const delivered = {
    deliveries,
    deliveredMs,
    firstDelivery,
    receivingSinceMs: row.receivingSinceMs,
    deliveredEnd: batches.endOffset,
  }
  const repeats = row.repeats.filter(it => it.times > 0).map(it => toRepeat(row, it))
  const repeat = repeats.at(-1) ?? null
  return { partition, offset, sinceMs, requestedMs, ...delivered, isConnected, codecs, repeat, repeats, jump, startAtEnd }
}

function toRepeat(row: PositionRow, { connections, ...repeat }: RepeatRow): Repeat {
  const progresses = [row, ...connections.flatMap(it => (it === row.connection ? [] : (row.others?.get(it) ?? [])))]
  return { ...repeat, deliveriesInPlace: Math.max(...progresses.map(it => (it.offset === repeat.offset ? it.deliveries : 0))) }
}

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
  reached: -1,
  isShared: false,
  others: undefined,
  deliveredTo: -1,
  startAtEnd: null,
  wasReading: false,
  lost: null,
  repeats: noRepeats,
  jump: null,
})

/** A set of codecs, with one bit for each. */
export type CodecBits = number

export const codecNames = (codecs: CodecBits): CompressionName[] => compressionNames.filter((_, bit) => codecs & (1 << bit))

// Limits on the batch headers read per partition and response. Transactional data gets a higher limit, to reach its markers.
const headersMax = 16
const transactionalHeadersMax = 500
const transactionsMax = 16
/** A marker has one record, whose five fields before the key take a byte each. The key ends with the type. */
const markerTypeAt = batchHeaderBytes + 8

/** Inspects the headers of the batches that one consumer fetches from one partition. */
class DeliveredBatches {
  /** The codecs in the most recent response. */
  codecs: CodecBits = 0
  /** See `Position.deliveredEnd`. */
  endOffset = -1
  /** The record counts of transactions whose marker has not been seen yet, by producer id. */
  #open: Map<number, number> | undefined

  /** Returns how many of the delivered records are now known to be aborted. It may undercount. */
  take({ chunks }: Records, isReadCommitted: boolean): number {
    let aborted = 0
    let headers = 0
    this.codecs = 0
    for (const chunk of chunks) {
      for (let at = 0; at < chunk.length; at += batchSizeBytes(chunk, at)) {
        headers += 1
        if (headers > (this.#open === undefined ? headersMax : transactionalHeadersMax) || !isCompleteBatch(chunk, at)) {
          this.forgetTransactions()
          this.endOffset = -1
          return aborted
        }
        this.codecs |= 1 << compressionNames.indexOf(batchCompression(chunk, at) ?? 'none')
        const isTransactional = batchIsTransactional(chunk, at)
        this.endOffset = isTransactional ? -1 : batchLastOffset(chunk, at) + 1
        if (!isReadCommitted && isTransactional) aborted += this.#trackTransaction(chunk, at)
      }
    }
    return aborted
  }

  /** Call this after skipping batches, because one of them may have committed an open transaction. */
  forgetTransactions(): void {
    this.#open?.clear()
  }

  #trackTransaction(chunk: Uint8Array, at: number): number {
    const open = (this.#open ??= new Map<number, number>())
    const producerId = batchProducerId(chunk, at)
    const records = open.get(producerId) ?? 0
    if (batchIsControl(chunk, at)) {
      open.delete(producerId)
      return chunk[at + markerTypeAt] === controlTypes.abort ? records : 0
    }
    if (records > 0 || open.size < transactionsMax) open.set(producerId, records + batchRecordCount(chunk, at))
    return 0
  }
}

export function isCompleteBatch(chunk: Uint8Array, at: number): boolean {
  if (at + batchHeaderBytes > chunk.length) return false
  const sizeBytes = batchSizeBytes(chunk, at)
  return sizeBytes >= batchHeaderBytes && at + sizeBytes <= chunk.length
}
