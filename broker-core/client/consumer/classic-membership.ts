// A consumer's group membership with the classic protocol, in which one member, the leader, assigns the partitions. A member repeats
// these steps:
// 1. JoinGroup: it waits until all members have joined. The leader receives their subscriptions and computes the assignment.
// 2. SyncGroup: the leader sends that assignment, and every member receives its own partitions.
// 3. Heartbeat: it sends heartbeats until the coordinator announces the next rebalance.
import { errorName } from '../../kafka/model/kafka-errors.ts'
import type { TopicPartition } from '../../kafka/model/ids.ts'
import { KafkaClientError } from '../client-error.ts'
import { type Assignment, type AssignorName, assignors } from './assignors.ts'
import {
  type GroupConnection,
  type JoinedMember,
  partitionsIn,
  sendHeartbeat,
  sendJoin,
  sendLeave,
  sendSync,
  subscriptionsIn,
} from './classic-requests.ts'
import { type GroupMemberIdentity, type GroupMembership, type MembershipEvents, without } from './membership.ts'
import { WakeablePause, whileBeating } from './wakeable-pause.ts'
import type { Holdings } from './sticky-user-data.ts'

type JoinResult =
  | { readonly outcome: 'assigned'; readonly partitions: readonly TopicPartition[] }
  /** The member has to join again, and keeps its partitions meanwhile. */
  | { readonly outcome: 'rejoin' }
  /** The coordinator has removed the member from the group, so it has lost its partitions and has to join as a new member. */
  | { readonly outcome: 'removed' }

const notJoined: JoinedMember = { memberId: '', generation: -1, protocolName: '' }

export class ClassicMembership implements GroupMembership {
  readonly #connection: GroupConnection
  #member = notJoined
  #isLeader = false
  #owned: readonly TopicPartition[] = []
  /** The latest assignment and its generation. Unlike `#owned`, it outlasts a revocation, because sticky assignors need it. */
  #lastAssignment: Holdings = { owned: [], generation: -1 }
  /** The wait between two heartbeats, which `rejoin` cuts short. */
  readonly #pause: WakeablePause
  #mustRejoin = false

  constructor(connection: GroupConnection) {
    this.#connection = connection
    this.#pause = new WakeablePause(connection.client.env.timers)
  }

  rejoin(): void {
    this.#mustRejoin = true
    this.#pause.wake()
  }

  identity(): GroupMemberIdentity {
    const { memberId, generation, protocolName } = this.#member
    return { memberId, generation, assignor: protocolName, isLeader: this.#isLeader }
  }

  async run(events: MembershipEvents): Promise<void> {
    while (!events.signal.aborted) {
      events.joining()
      const result = await this.#retryForever(events, () => this.#join(events))
      if (result.outcome === 'removed') await this.#loseAll(events)
      if (result.outcome !== 'assigned') continue
      const needsSecondRebalance = await this.#applyAssignment(result.partitions, events)
      if (!needsSecondRebalance) await this.#heartbeatUntilRebalance(events)
    }
  }

  async leave(reason = 'consumer closed'): Promise<void> {
    // A static member does not leave the group, because it is expected to come back (KIP-345).
    const isStatic = this.#connection.settings.instanceId !== null
    const hasMemberId = this.#member.memberId !== ''
    if (isStatic || !hasMemberId) return
    await sendLeave(this.#connection, this.#member.memberId, reason)
  }

  /** Takes part in one rebalance: sends JoinGroup, and then SyncGroup. */
  async #join(events: MembershipEvents): Promise<JoinResult> {
    // In the eager protocol, members give up all partitions before the rebalance.
    if (!this.#isCooperative() && this.#owned.length > 0) await this.#revoke(this.#owned, events)
    const { memberId, generation } = this.#member
    this.#mustRejoin = false
    const reply = await sendJoin(
      this.#connection,
      { memberId, owned: this.#owned, generation, before: this.#lastAssignment },
      events.signal,
    )
    switch (errorName(reply.errorCode)) {
      case 'NONE':
        break
      case 'MEMBER_ID_REQUIRED':
        this.#member = { ...this.#member, memberId: reply.memberId }
        return { outcome: 'rejoin' }
      case 'UNKNOWN_MEMBER_ID':
        this.#forgetMember()
        return { outcome: 'removed' }
      default:
        throw this.#createError(reply.errorCode)
    }
    this.#member = { memberId: reply.memberId, generation: reply.generationId, protocolName: reply.protocolName ?? '' }
    this.#isLeader = reply.leader === reply.memberId
    // The coordinator sets `skipAssignment` when a static leader returns and the current assignment is to stay (KIP-814).
    const mustAssign = this.#isLeader && !reply.skipAssignment
    const assignment: Assignment = mustAssign ? await this.#computeAssignment(reply.members) : new Map()
    return this.#sync(assignment, events)
  }

  #isCooperative(): boolean {
    const names = this.#connection.settings.assignors
    return names.every(name => assignors[name].isCooperative)
  }

  async #computeAssignment(members: Parameters<typeof subscriptionsIn>[0]): Promise<Assignment> {
    const assignor = assignors[this.#member.protocolName as AssignorName]
    const subscriptions = subscriptionsIn(members, assignor.name)
    const topics = [...new Set(subscriptions.flatMap(it => it.topics))].sort()
    const cluster = await this.#connection.client.refresh(topics)
    const partitionCounts = topics.map(topic => [topic, cluster.topics.get(topic)?.partitions.length ?? 0] as const)
    return assignor.assign(subscriptions, new Map(partitionCounts.filter(([, count]) => count > 0)))
  }

  async #sync(assignment: Assignment, events: MembershipEvents): Promise<JoinResult> {
    const reply = await sendSync(this.#connection, this.#member, assignment, events.signal)
    switch (errorName(reply.errorCode)) {
      case 'NONE':
        return { outcome: 'assigned', partitions: partitionsIn(reply.assignment) }
      case 'REBALANCE_IN_PROGRESS':
        return { outcome: 'rejoin' }
      case 'UNKNOWN_MEMBER_ID':
      case 'ILLEGAL_GENERATION':
        this.#forgetMember()
        return { outcome: 'removed' }
      default:
        throw this.#createError(reply.errorCode)
    }
  }

  /**
   * Gives up the partitions that are no longer assigned, and takes over the new ones. Returns true if a second rebalance is needed:
   * in the cooperative protocol, a partition gets its new owner only in the rebalance after the old owner has given it up.
   */
  async #applyAssignment(assignment: readonly TopicPartition[], events: MembershipEvents): Promise<boolean> {
    const revoked = without(this.#owned, assignment)
    if (revoked.length > 0) await this.#revoke(revoked, events)
    this.#owned = assignment
    this.#lastAssignment = { owned: assignment, generation: this.#member.generation }
    await this.#runWithHeartbeats(events, () => events.assigned(assignment))
    return revoked.length > 0 && this.#isCooperative()
  }

  async #revoke(partitions: readonly TopicPartition[], events: MembershipEvents): Promise<void> {
    await this.#runWithHeartbeats(events, () => events.revoke(partitions))
    this.#owned = without(this.#owned, partitions)
  }

  /** Runs one of the application's callbacks, and sends heartbeats meanwhile. */
  #runWithHeartbeats(events: MembershipEvents, callback: () => Promise<void>): Promise<void> {
    const { client, settings } = this.#connection
    const beat = () => sendHeartbeat(this.#connection, this.#member, events.signal)
    return whileBeating(client.env.timers, settings.heartbeatIntervalMs, beat, callback)
  }

  async #loseAll(events: MembershipEvents): Promise<void> {
    const lost = this.#owned
    this.#owned = []
    if (lost.length > 0) await events.lose(lost)
  }

  #forgetMember(): void {
    this.#member = notJoined
    this.#isLeader = false
  }

  /** Sends heartbeats until the group rebalances or this member is removed. */
  async #heartbeatUntilRebalance(events: MembershipEvents): Promise<void> {
    while (!this.#mustRejoin) {
      await this.#pause.sleep(this.#connection.settings.heartbeatIntervalMs, events.signal)
      if (this.#mustRejoin) return
      const code = await this.#retryForever(events, () => this.#attemptHeartbeat(events))
      switch (errorName(code)) {
        case 'NONE':
          continue
        case 'REBALANCE_IN_PROGRESS':
          return
        case 'UNKNOWN_MEMBER_ID':
        case 'ILLEGAL_GENERATION':
          this.#forgetMember()
          return this.#loseAll(events)
        default:
          throw this.#createError(code)
      }
    }
  }

  /** Returns the error code of the response. A retriable error is thrown instead, so that `#retryForever` repeats the heartbeat. */
  async #attemptHeartbeat(events: MembershipEvents): Promise<number> {
    const code = await sendHeartbeat(this.#connection, this.#member, events.signal)
    const error = this.#createError(code)
    if (error.retriable) throw error
    return code
  }

  /** Repeats an attempt, without a time limit, while the coordinator moves or the connection breaks. */
  #retryForever<T>(events: MembershipEvents, attempt: () => Promise<T>): Promise<T> {
    const { client } = this.#connection
    const reportingAttempt = () =>
      attempt().catch((error: unknown) => {
        if (error instanceof KafkaClientError && error.code !== 'CANCELLED') events.onError(error)
        throw error
      })
    return client.retry(reportingAttempt, { timeoutMs: Number.POSITIVE_INFINITY, signal: events.signal })
  }

  #createError(code: number): KafkaClientError {
    return new KafkaClientError(errorName(code), { group: this.#connection.settings.groupId })
  }
}
