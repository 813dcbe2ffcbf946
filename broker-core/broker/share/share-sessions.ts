// Share sessions (KIP-932), which work like fetch sessions: the broker remembers the partitions that a member of a share group fetches.
// Each request has an epoch: 0 opens the session, 1, 2, 3 and so on continue it, and -1 closes it.
import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import { WatchList } from '../replication/delayed/watch-list.ts'
import type { SharePartition } from './share-partition.ts'

export const openingEpoch = 0
export const closingEpoch = -1
const epochMax = 2_147_483_647

export interface SessionEntry {
  readonly topicId: string
  readonly partition: number
  /**
   * The group's delivery state in this partition, which the session detaches from when it no longer needs it. Undefined unless this
   * broker leads the partition and the user may read it.
   */
  share: SharePartition | undefined
}

interface SessionConnection {
  readonly connectionId: number
  readonly whenClosed?: ((listener: () => void) => void) | undefined
}

/** The partitions that one member reads from this broker (SH-03). */
export class ShareSession {
  readonly groupId: string
  readonly memberId: string
  readonly connectionId: number
  /** Notifies its watchers when the session ends. */
  readonly ended = new WatchList()
  /** The epoch that the next request must have. */
  epoch = 1
  readonly #entries = new Map<string, SessionEntry>()
  #isEnded = false

  constructor(groupId: string, memberId: string, connectionId: number) {
    this.groupId = groupId
    this.memberId = memberId
    this.connectionId = connectionId
  }

  get isEnded(): boolean {
    return this.#isEnded
  }
  get size(): number {
    return this.#entries.size
  }

  /** Returns the entries, starting with a different one for each request, so that a busy partition cannot starve the others. */
  entriesInTurn(): SessionEntry[] {
    const entries = [...this.#entries.values()]
    const first = Math.max(0, this.epoch - 1) % Math.max(1, entries.length)
    return first === 0 ? entries : [...entries.slice(first), ...entries.slice(0, first)]
  }

  /** Returns whether the partition is new. */
  add(topicId: string, partition: number): boolean {
    const key = `${topicId} ${partition}`
    if (this.#entries.has(key)) return false
    this.#entries.set(key, { topicId, partition, share: undefined })
    return true
  }

  forget(topicId: string, partition: number): void {
    const key = `${topicId} ${partition}`
    this.#entries.get(key)?.share?.detach()
    this.#entries.delete(key)
  }

  /** `release` makes the records that the member has acquired available again, and `keep` leaves them with the member. */
  end(acquiredRecords: 'release' | 'keep'): void {
    this.#isEnded = true
    for (const { share } of this.#entries.values()) {
      if (acquiredRecords === 'release') share?.deliveries?.release(this.memberId)
      share?.detach()
    }
    this.#entries.clear()
    this.ended.notify()
  }
}

/** The share sessions of one broker. A session lives as long as its connection. */
export class ShareSessions {
  readonly #sessionsMax: number
  readonly #byMember = new Map<string, ShareSession>()
  readonly #byConnection = new Map<number, Set<ShareSession>>()

  constructor(sessionsMax: number) {
    this.#sessionsMax = sessionsMax
  }

  /** Replaces the member's previous session, if any. The member keeps the records that it has acquired. */
  open(groupId: string, memberId: string, connection: SessionConnection): ShareSession | KafkaErrorName {
    const previousSession = this.#byMember.get(toMemberKey(groupId, memberId))
    if (previousSession !== undefined) this.#end(previousSession, 'keep')
    if (this.#byMember.size >= this.#sessionsMax) return 'SHARE_SESSION_LIMIT_REACHED'
    const { connectionId } = connection
    const session = new ShareSession(groupId, memberId, connectionId)
    const connectionSessions = this.#byConnection.get(connectionId)
    this.#byMember.set(toMemberKey(groupId, memberId), session)
    this.#byConnection.set(connectionId, (connectionSessions ?? new Set<ShareSession>()).add(session))
    if (connectionSessions === undefined) connection.whenClosed?.(() => this.#disconnected(connectionId))
    return session
  }

  /** Finds the session for a request that continues or closes it. Checks the request's epoch, and advances the session to the next. */
  resume(groupId: string, memberId: string, epoch: number): ShareSession | KafkaErrorName {
    if (epoch === openingEpoch) return 'INVALID_SHARE_SESSION_EPOCH'
    const session = this.#byMember.get(toMemberKey(groupId, memberId))
    if (session === undefined) return 'SHARE_SESSION_NOT_FOUND'
    if (epoch === closingEpoch) return session
    if (epoch !== session.epoch) return 'INVALID_SHARE_SESSION_EPOCH'
    session.epoch = (epoch % epochMax) + 1
    return session
  }

  /** SH-12: closing a session releases the records that its member has acquired. */
  close(session: ShareSession): void {
    this.#end(session, 'release')
  }

  #disconnected(connectionId: number): void {
    for (const session of this.#byConnection.get(connectionId) ?? []) this.close(session)
    this.#byConnection.delete(connectionId)
  }

  #end(session: ShareSession, acquiredRecords: 'release' | 'keep'): void {
    this.#byMember.delete(toMemberKey(session.groupId, session.memberId))
    this.#byConnection.get(session.connectionId)?.delete(session)
    session.end(acquiredRecords)
  }
}

/** The length prefix keeps different pairs of ids from giving the same key. */
const toMemberKey = (groupId: string, memberId: string): string => `${memberId.length} ${memberId}${groupId}`
