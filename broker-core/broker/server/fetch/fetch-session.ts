import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import { type FetchEntry, type FetchTarget, SessionPartitions, unsentEntry } from './session-partitions.ts'

export interface FetchAsk {
  readonly sessionId: number
  readonly sessionEpoch: number
  readonly byId: boolean
  readonly isFollower: boolean
  readonly targets: readonly FetchTarget[]
  readonly forgotten: readonly { readonly topic: string; readonly topicId: string; readonly partition: number }[]
}

/** One fetch request within its session. */
export interface FetchTurn {
  /** For the response; 0 means that there is no session. */
  readonly sessionId: number
  /** Undefined without a session. */
  readonly partitions: SessionPartitions | undefined
  /** The partitions to look at, in the order in which the response is filled (FS-07). */
  entries(): readonly FetchEntry[]
  readonly entryCount: number
  /** FS-03: partitions that have not changed since the last response can be skipped. */
  readonly isIncremental: boolean
}

interface Session {
  readonly id: number
  readonly byId: boolean
  readonly isFollower: boolean
  readonly createdMs: number
  epoch: number
  lastUsedMs: number
  checkedAllMs: number
  readonly partitions: SessionPartitions
}

/** FS-05. */
export const sessionEpochAfter = (epoch: number): number => (epoch === 2147483647 ? 1 : epoch + 1)

const evictableAfterMs = 120_000

/**
 * Replicas do not report everything: a permission may end, retention may move the start of a log, and a leader must note that its follower
 * is still there (REPL-02). So sleeping partitions are checked too, each session at this pace: a small one with nearly every fetch.
 */
const checkEachPartitionMs = 2

interface FetchSessionOptions {
  readonly slots: number
  /** The longest time between two checks of all partitions. Must be well below `replica.lag.time.max.ms`. */
  readonly checkAllWithinMs: number
  nowMs(): number
  fraction(): number
}

/**
 * FS-01..08. Holds at most `slots` sessions. When they are used up, the least useful session is closed (FS-06), or the new one is
 * refused.
 */
export class FetchSessions {
  readonly #sessions = new Map<number, Session>()
  readonly #options: FetchSessionOptions

  constructor(options: FetchSessionOptions) {
    this.#options = options
  }

  get count(): number {
    return this.#sessions.size
  }

  turn(ask: FetchAsk): FetchTurn | KafkaErrorName {
    if (ask.sessionEpoch <= 0) {
      if (ask.sessionId !== 0) this.#close(ask.sessionId)
      return ask.sessionEpoch === 0 ? this.#open(ask) : fullTurn(ask)
    }
    return this.#continue(ask)
  }

  /**
   * QUO-04: ends a turn whose partitions are not sent, and returns the session id for the response. An existing session continues,
   * but a new one is closed, because a session has to begin with a full response.
   */
  abandon(turn: FetchTurn): number {
    if (turn.isIncremental) return turn.sessionId
    this.#close(turn.sessionId)
    return 0
  }

  #open(ask: FetchAsk): FetchTurn {
    if (ask.targets.length === 0 || !this.#hasRoomFor(ask)) return fullTurn(ask)
    const nowMs = this.#options.nowMs()
    const session: Session = {
      id: this.#freshId(),
      byId: ask.byId,
      isFollower: ask.isFollower,
      createdMs: nowMs,
      epoch: 1,
      lastUsedMs: nowMs,
      checkedAllMs: nowMs,
      partitions: new SessionPartitions(ask.byId),
    }
    for (const target of ask.targets) session.partitions.put(target)
    this.#sessions.set(session.id, session)
    return sessionTurn(session, true)
  }

  #continue(ask: FetchAsk): FetchTurn | KafkaErrorName {
    const session = this.#sessions.get(ask.sessionId)
    if (session === undefined) return 'FETCH_SESSION_ID_NOT_FOUND'
    if (session.epoch !== ask.sessionEpoch) return 'INVALID_FETCH_SESSION_EPOCH'
    if (session.byId !== ask.byId) return 'FETCH_SESSION_TOPIC_ID_ERROR'
    session.epoch = sessionEpochAfter(session.epoch)
    session.lastUsedMs = this.#options.nowMs()
    for (const target of ask.targets) session.partitions.put(target)
    for (const forgotten of ask.forgotten) session.partitions.delete(forgotten)
    this.#checkAllIfDue(session)
    if (session.partitions.size > 0) return sessionTurn(session, false)
    this.#close(session.id)
    return { sessionId: 0, partitions: undefined, entries: () => [], entryCount: 0, isIncremental: true }
  }

  #checkAllIfDue(session: Session): void {
    const everyMs = Math.min(session.partitions.size * checkEachPartitionMs, this.#options.checkAllWithinMs)
    if (session.lastUsedMs - session.checkedAllMs < everyMs) return
    session.checkedAllMs = session.lastUsedMs
    session.partitions.wakeAll()
  }

  #close(sessionId: number): boolean {
    this.#sessions.get(sessionId)?.partitions.close()
    return this.#sessions.delete(sessionId)
  }

  /** FS-06. */
  #hasRoomFor(ask: FetchAsk): boolean {
    if (this.#sessions.size < this.#options.slots) return true
    const nowMs = this.#options.nowMs()
    let victim: Session | undefined
    for (const session of this.#sessions.values()) {
      if (!isEvictable(session, ask, nowMs)) continue
      if (victim === undefined || isLessUseful(session, victim, nowMs)) victim = session
    }
    return victim !== undefined && this.#close(victim.id)
  }

  #freshId(): number {
    for (;;) {
      const id = 1 + Math.floor(this.#options.fraction() * 2147483646)
      if (!this.#sessions.has(id)) return id
    }
  }
}

const isIdle = (session: Session, nowMs: number): boolean => nowMs - session.lastUsedMs > evictableAfterMs

function isEvictable(session: Session, newcomer: FetchAsk, nowMs: number): boolean {
  if (isIdle(session, nowMs)) return true
  if (newcomer.isFollower !== session.isFollower) return newcomer.isFollower
  return nowMs - session.createdMs > evictableAfterMs && session.partitions.size < newcomer.targets.length
}

/** In this order: sessions that have been idle for longest, those of consumers, and small ones. */
function isLessUseful(session: Session, other: Session, nowMs: number): boolean {
  if (isIdle(session, nowMs) || isIdle(other, nowMs)) return session.lastUsedMs < other.lastUsedMs
  if (session.isFollower !== other.isFollower) return other.isFollower
  return session.partitions.size < other.partitions.size
}

function fullTurn(ask: FetchAsk): FetchTurn {
  const entries = ask.targets.map(target => unsentEntry(target))
  return { sessionId: 0, partitions: undefined, entries: () => entries, entryCount: entries.length, isIncremental: false }
}

function sessionTurn({ id, partitions }: Session, isFull: boolean): FetchTurn {
  return { sessionId: id, partitions, entries: () => partitions.awake(), entryCount: partitions.size, isIncremental: !isFull }
}
