import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import { WatchList } from '../replication/delayed/watch-list.ts'
import type { SharePartition } from './share-partition.ts'

export const openingEpoch = 0
export const closingEpoch = -1
const epochMax = 2_147_483_647

export interface SessionEntry {
  readonly topicId: string
  readonly partition: number
  /** Undefined unless this broker leads the partition and the user may read it. */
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
  readonly ended = new WatchList()
  /** That of its next request. */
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

  /** Each request begins with another partition, so that a full one cannot starve the others. */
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

  end(heldRecords: 'release' | 'keep'): void {
    this.#isEnded = true
    for (const { share } of this.#entries.values()) {
      if (heldRecords === 'release') share?.deliveries?.release(this.memberId)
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

  /** A member that opens a second session keeps its records. */
  open(groupId: string, memberId: string, connection: SessionConnection): ShareSession | KafkaErrorName {
    const former = this.#byMember.get(keyOf(groupId, memberId))
    if (former !== undefined) this.#end(former, 'keep')
    if (this.#byMember.size >= this.#sessionsMax) return 'SHARE_SESSION_LIMIT_REACHED'
    const { connectionId } = connection
    const session = new ShareSession(groupId, memberId, connectionId)
    const others = this.#byConnection.get(connectionId)
    this.#byMember.set(keyOf(groupId, memberId), session)
    this.#byConnection.set(connectionId, (others ?? new Set<ShareSession>()).add(session))
    if (others === undefined) connection.whenClosed?.(() => this.#disconnected(connectionId))
    return session
  }

  /** The session of a later request, which uses up its epoch. */
  resume(groupId: string, memberId: string, epoch: number): ShareSession | KafkaErrorName {
    if (epoch === openingEpoch) return 'INVALID_SHARE_SESSION_EPOCH'
    const session = this.#byMember.get(keyOf(groupId, memberId))
    if (session === undefined) return 'SHARE_SESSION_NOT_FOUND'
    if (epoch === closingEpoch) return session
    if (epoch !== session.epoch) return 'INVALID_SHARE_SESSION_EPOCH'
    session.epoch = (epoch % epochMax) + 1
    return session
  }

  /** SH-12 */
  close(session: ShareSession): void {
    this.#end(session, 'release')
  }

  #disconnected(connectionId: number): void {
    for (const session of this.#byConnection.get(connectionId) ?? []) this.close(session)
    this.#byConnection.delete(connectionId)
  }

  #end(session: ShareSession, heldRecords: 'release' | 'keep'): void {
    this.#byMember.delete(keyOf(session.groupId, session.memberId))
    this.#byConnection.get(session.connectionId)?.delete(session)
    session.end(heldRecords)
  }
}

const keyOf = (groupId: string, memberId: string): string => `${memberId.length} ${memberId}${groupId}`
