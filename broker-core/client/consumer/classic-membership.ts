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

/** The result of one rebalance: an assignment, or the reason to join again. */
type Round = { readonly assignment: readonly TopicPartition[] } | { readonly again: 'keep' | 'lost' }

/** The classic protocol (JoinGroup, SyncGroup, Heartbeat), in which one member assigns the partitions. */
export class ClassicMembership implements GroupMembership {
  readonly #wire: GroupConnection
  #member: JoinedMember = { memberId: '', generation: -1, protocolName: '' }
  #isLeader = false
  #owned: readonly TopicPartition[] = []
  #before: Holdings = { owned: [], generation: -1 }
  readonly #pause: WakeablePause
  #mustRejoin = false

  constructor(wire: GroupConnection) {
    this.#wire = wire
    this.#pause = new WakeablePause(wire.client.env.timers)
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
      const round = await this.#retryForever(events, () => this.#join(events))
      if ('again' in round) {
        if (round.again === 'lost') await this.#loseAll(events)
        continue
      }
      const mustRejoin = await this.#applyAssignment(round.assignment, events)
      if (!mustRejoin) await this.#stayAlive(events)
    }
  }

  async leave(reason = 'consumer closed'): Promise<void> {
    // A static member does not leave the group, because it is expected to come back (KIP-345).
    if (this.#member.memberId === '' || this.#wire.settings.instanceId !== null) return
    await sendLeave(this.#wire, this.#member.memberId, reason)
  }

  /** Repeats an attempt, without a time limit, while the coordinator moves or the connection breaks. */
  #retryForever<T>(events: MembershipEvents, attempt: () => Promise<T>): Promise<T> {
    const { client } = this.#wire
    const reportingAttempt = () =>
      attempt().catch((error: unknown) => {
        if (error instanceof KafkaClientError && error.code !== 'CANCELLED') events.onError(error)
        throw error
      })
    return client.retry(reportingAttempt, { timeoutMs: Number.POSITIVE_INFINITY, signal: events.signal })
  }

  #failure(code: number): KafkaClientError {
    return new KafkaClientError(errorName(code), { group: this.#wire.settings.groupId })
  }

  async #join(events: MembershipEvents): Promise<Round> {
    // In the eager protocol, members give up all partitions before the rebalance.
    if (!this.#isCooperative() && this.#owned.length > 0) await this.#revoke(this.#owned, events)
    const { memberId, generation } = this.#member
    this.#mustRejoin = false
    const reply = await sendJoin(this.#wire, { memberId, owned: this.#owned, generation, before: this.#before }, events.signal)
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
        throw this.#failure(reply.errorCode)
    }
    this.#member = { memberId: reply.memberId, generation: reply.generationId, protocolName: reply.protocolName ?? '' }
    this.#isLeader = reply.leader === reply.memberId
    const assignment = this.#isLeader && !reply.skipAssignment ? await this.#assign(reply.members) : new Map()
    return this.#sync(assignment, events)
  }

  #isCooperative(): boolean {
    const names = this.#wire.settings.assignors
    return names.every(name => assignors[name].isCooperative)
  }

  async #assign(members: Parameters<typeof subscriptionsIn>[0]): Promise<Assignment> {
    const assignor = assignors[this.#member.protocolName as AssignorName]
    const subscriptions = subscriptionsIn(members, assignor.name)
    const topics = [...new Set(subscriptions.flatMap(it => it.topics))].sort()
    const cluster = await this.#wire.client.refresh(topics)
    const counts = topics.map(topic => [topic, cluster.topics.get(topic)?.partitions.length ?? 0] as const)
    return assignor.assign(subscriptions, new Map(counts.filter(([, count]) => count > 0)))
  }

  async #sync(assignment: Assignment, events: MembershipEvents): Promise<Round> {
    const reply = await sendSync(this.#wire, this.#member, assignment, events.signal)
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
        throw this.#failure(reply.errorCode)
    }
  }

  /**
   * Takes over new partitions and gives up those that were revoked. Returns true if other members are waiting for the revoked
   * ones, so that the group has to rebalance again.
   */
  async #applyAssignment(assignment: readonly TopicPartition[], events: MembershipEvents): Promise<boolean> {
    const gone = without(this.#owned, assignment)
    if (gone.length > 0) await this.#revoke(gone, events)
    this.#owned = assignment
    this.#before = { owned: assignment, generation: this.#member.generation }
    await this.#alive(events, () => events.assigned(assignment))
    return gone.length > 0 && this.#isCooperative()
  }

  async #revoke(partitions: readonly TopicPartition[], events: MembershipEvents): Promise<void> {
    await this.#alive(events, () => events.revoke(partitions))
    this.#owned = without(this.#owned, partitions)
  }

  #alive(events: MembershipEvents, act: () => Promise<void>): Promise<void> {
    const { client, settings } = this.#wire
    const beat = () => sendHeartbeat(this.#wire, this.#member, events.signal)
    return whileBeating(client.env.timers, settings.heartbeatIntervalMs, beat, act)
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
      await this.#pause.sleep(this.#wire.settings.heartbeatIntervalMs, events.signal)
      if (this.#mustRejoin) return
      const code = await this.#retryForever(events, async () => {
        const answer = await sendHeartbeat(this.#wire, this.#member, events.signal)
        const failure = this.#failure(answer)
        if (failure.retriable) throw failure
        return answer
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
          throw this.#failure(code)
      }
    }
  }
}
