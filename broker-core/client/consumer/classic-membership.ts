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

/** The result of one rebalance: an assignment, or `again` if the member must rejoin. It then keeps its partitions or has lost them. */
type JoinResult = { readonly assignment: readonly TopicPartition[] } | { readonly again: 'keep' | 'lost' }

/** The classic protocol (JoinGroup, SyncGroup, Heartbeat), in which one member assigns the partitions. */
export class ClassicMembership implements GroupMembership {
  readonly #connection: GroupConnection
  #member: JoinedMember = { memberId: '', generation: -1, protocolName: '' }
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
      if ('again' in result) {
        if (result.again === 'lost') await this.#loseAll(events)
        continue
      }
      const mustRejoin = await this.#applyAssignment(result.assignment, events)
      if (!mustRejoin) await this.#stayAlive(events)
    }
  }

  async leave(reason = 'consumer closed'): Promise<void> {
    // A static member does not leave the group, because it is expected to come back (KIP-345).
    if (this.#member.memberId === '' || this.#connection.settings.instanceId !== null) return
    await sendLeave(this.#connection, this.#member.memberId, reason)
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
        return { again: 'keep' }
      case 'UNKNOWN_MEMBER_ID':
        this.#forgetMember()
        return { again: 'lost' }
      default:
        throw this.#createError(reply.errorCode)
    }
    this.#member = { memberId: reply.memberId, generation: reply.generationId, protocolName: reply.protocolName ?? '' }
    this.#isLeader = reply.leader === reply.memberId
    // Only the leader computes assignments. The other members send an empty map in their SyncGroup request.
    const assignment = this.#isLeader && !reply.skipAssignment ? await this.#assign(reply.members) : new Map()
    return this.#sync(assignment, events)
  }

  #isCooperative(): boolean {
    const names = this.#connection.settings.assignors
    return names.every(name => assignors[name].isCooperative)
  }

  async #assign(members: Parameters<typeof subscriptionsIn>[0]): Promise<Assignment> {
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
        return { assignment: partitionsIn(reply.assignment) }
      case 'REBALANCE_IN_PROGRESS':
        return { again: 'keep' }
      case 'UNKNOWN_MEMBER_ID':
      case 'ILLEGAL_GENERATION':
        this.#forgetMember()
        return { again: 'lost' }
      default:
        throw this.#createError(reply.errorCode)
    }
  }

  /**
   * Takes over new partitions and gives up those that were revoked. Returns true if other members are waiting for the revoked
   * ones, so that the group has to rebalance again.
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
    this.#member = { memberId: '', generation: -1, protocolName: '' }
    this.#isLeader = false
  }

  /** Sends heartbeats until the group rebalances or this member is removed. */
  async #stayAlive(events: MembershipEvents): Promise<void> {
    while (!this.#mustRejoin) {
      await this.#pause.sleep(this.#connection.settings.heartbeatIntervalMs, events.signal)
      if (this.#mustRejoin) return
      const code = await this.#retryForever(events, async () => {
        const errorCode = await sendHeartbeat(this.#connection, this.#member, events.signal)
        const failure = this.#createError(errorCode)
        if (failure.retriable) throw failure
        return errorCode
      })
      switch (errorName(code)) {
        case 'NONE':
          break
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
}
