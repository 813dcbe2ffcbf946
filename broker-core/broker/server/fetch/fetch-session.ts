// The broker's cache of incremental fetch sessions (KIP-227). A turn is the handling of one Fetch request, with or without a session.
// In a session, a partition without changes sleeps: fetches skip it until its replica reports a change or the client names it again.
import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import { type FetchEntry, type FetchTarget, SessionPartitions, unsentEntry } from './session-partitions.ts'

/** The parts of a Fetch request that concern its session. */
export interface FetchSessionRequest {
  readonly sessionId: number
  /** 0 requests a new session, -1 requests a fetch without a session, and a positive epoch continues the session. */
  readonly sessionEpoch: number
  /** Whether topics are identified by id rather than by name. */
  readonly byId: boolean
  readonly isFollower: boolean
  /** The partitions to fetch. An incremental request lists only new and changed ones. */
  readonly targets: readonly FetchTarget[]
  readonly forgotten: readonly { readonly topic: string; readonly topicId: string; readonly partition: number }[]
}

/** One fetch request within its session. */
export interface FetchTurn {
  /** For the response; 0 means that there is no session. */
  readonly sessionId: number
  /** Undefined without a session. */
  readonly partitions: SessionPartitions | undefined
  /** The partitions to read, in the order in which the response is filled (FS-07). */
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
  /** When all partitions were last woken up to be checked. */
  checkedAllMs: number
  readonly partitions: SessionPartitions
}

/** FS-05: the epoch wraps around from the largest int32 to 1. */
export const sessionEpochAfter = (epoch: number): number => (epoch === 2147483647 ? 1 : epoch + 1)

const evictableAfterMs = 120_000

/**
 * Sleeping partitions are woken up periodically, because replicas don't report everything: a permission may end, retention may move the
 * start of a log, and a leader must note that its follower is still fetching (REPL-02). The interval grows with the size of the session:
 * a session with 100 partitions is checked every 200 ms.
 */
const checkIntervalPerPartitionMs = 2

interface FetchSessionOptions {
  readonly slots: number
  /** The longest time between two checks of all partitions. Must be well below `replica.lag.time.max.ms`. */
  readonly checkAllWithinMs: number
  nowMs(): number
  /** Returns a random number from 0 up to 1. */
  fraction(): number
}

/**
 * Holds at most `slots` sessions (FS-01..08). If the cache is full, a new session replaces the least useful one. If none can be evicted,
 * the fetch is served without a session.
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

  turn(request: FetchSessionRequest): FetchTurn | KafkaErrorName {
    if (request.sessionEpoch <= 0) {
      if (request.sessionId !== 0) this.#close(request.sessionId)
      return request.sessionEpoch === 0 ? this.#open(request) : createSessionlessTurn(request)
    }
    return this.#continue(request)
  }

  /**
   * QUO-04: ends a turn whose partitions are not sent because the client is throttled, and returns the session id for the response.
   * An existing session continues, but a new one is closed, because a session has to begin with a full response.
   */
  abandon(turn: FetchTurn): number {
    if (turn.isIncremental) return turn.sessionId
    this.#close(turn.sessionId)
    return 0
  }

  #open(request: FetchSessionRequest): FetchTurn {
    if (request.targets.length === 0 || !this.#makeRoomFor(request)) return createSessionlessTurn(request)
    const nowMs = this.#options.nowMs()
    const session: Session = {
      id: this.#createUnusedId(),
      byId: request.byId,
      isFollower: request.isFollower,
      createdMs: nowMs,
      epoch: 1,
      lastUsedMs: nowMs,
      checkedAllMs: nowMs,
      partitions: new SessionPartitions(request.byId),
    }
    for (const target of request.targets) session.partitions.put(target)
    this.#sessions.set(session.id, session)
    return createSessionTurn(session, true)
  }

  #continue(request: FetchSessionRequest): FetchTurn | KafkaErrorName {
    const session = this.#sessions.get(request.sessionId)
    if (session === undefined) return 'FETCH_SESSION_ID_NOT_FOUND'
    if (session.epoch !== request.sessionEpoch) return 'INVALID_FETCH_SESSION_EPOCH'
    if (session.byId !== request.byId) return 'FETCH_SESSION_TOPIC_ID_ERROR'
    session.epoch = sessionEpochAfter(session.epoch)
    session.lastUsedMs = this.#options.nowMs()
    for (const target of request.targets) session.partitions.put(target)
    for (const forgotten of request.forgotten) session.partitions.delete(forgotten)
    this.#checkAllIfDue(session)
    if (session.partitions.size > 0) return createSessionTurn(session, false)
    // FS-08: a session from which all partitions were removed is closed.
    this.#close(session.id)
    return { sessionId: 0, partitions: undefined, entries: () => [], entryCount: 0, isIncremental: true }
  }

  #checkAllIfDue(session: Session): void {
    const intervalMs = Math.min(session.partitions.size * checkIntervalPerPartitionMs, this.#options.checkAllWithinMs)
    if (session.lastUsedMs - session.checkedAllMs < intervalMs) return
    session.checkedAllMs = session.lastUsedMs
    session.partitions.wakeAll()
  }

  #close(sessionId: number): boolean {
    this.#sessions.get(sessionId)?.partitions.close()
    return this.#sessions.delete(sessionId)
  }

  /** FS-06: evicts a session if the cache is full. Returns false if none can be evicted. */
  #makeRoomFor(request: FetchSessionRequest): boolean {
    if (this.#sessions.size < this.#options.slots) return true
    const nowMs = this.#options.nowMs()
    let victim: Session | undefined
    for (const session of this.#sessions.values()) {
      if (!isEvictable(session, request, nowMs)) continue
      if (victim === undefined || isLessUseful(session, victim, nowMs)) victim = session
    }
    return victim !== undefined && this.#close(victim.id)
  }

  #createUnusedId(): number {
    for (;;) {
      const id = 1 + Math.floor(this.#options.fraction() * 2147483646)
      if (!this.#sessions.has(id)) return id
    }
  }
}

const isIdle = (session: Session, nowMs: number): boolean => nowMs - session.lastUsedMs > evictableAfterMs

function isEvictable(session: Session, newcomer: FetchSessionRequest, nowMs: number): boolean {
  if (isIdle(session, nowMs)) return true
  if (newcomer.isFollower !== session.isFollower) return newcomer.isFollower
  return nowMs - session.createdMs > evictableAfterMs && session.partitions.size < newcomer.targets.length
}

/** The least useful sessions are those that have been idle for longest, then those of consumers, and then the smallest. */
function isLessUseful(session: Session, other: Session, nowMs: number): boolean {
  if (isIdle(session, nowMs) || isIdle(other, nowMs)) return session.lastUsedMs < other.lastUsedMs
  if (session.isFollower !== other.isFollower) return other.isFollower
  return session.partitions.size < other.partitions.size
}

function createSessionlessTurn(request: FetchSessionRequest): FetchTurn {
  const entries = request.targets.map(target => unsentEntry(target))
  return { sessionId: 0, partitions: undefined, entries: () => entries, entryCount: entries.length, isIncremental: false }
}

function createSessionTurn({ id, partitions }: Session, isFull: boolean): FetchTurn {
  return { sessionId: id, partitions, entries: () => partitions.awake(), entryCount: partitions.size, isIncremental: !isFull }
}
