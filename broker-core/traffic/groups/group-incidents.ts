// Counts three kinds of incidents for each client and group, from the requests that the group's members send:
// - A *late poll*: a member exceeds `max.poll.interval.ms` and leaves. Java gives that as its reason for leaving. For other libraries, a
//   late poll is only *suspected* when the member leaves, and is counted when its client joins again.
// - A *silence*: a member exceeds its session timeout, and gets UNKNOWN_MEMBER_ID.
// - A *stop*: an eager rebalance takes all partitions from a member, from its JoinGroup until its SyncGroup.
// A timeout is not counted if this process itself was suspended meanwhile, as when the computer slept.
// An `Exchange` is one request with its client and connection. An observer's `answered` is called once the response is known.

import { errorCode } from '../../kafka/model/kafka-errors.ts'
import type { Api, ResponseOf } from '../../kafka/protocol/api.ts'
import { offsetCommit } from '../../kafka/protocol/messages/08-offset-commit.ts'
import { joinGroup } from '../../kafka/protocol/messages/11-join-group.ts'
import { heartbeat } from '../../kafka/protocol/messages/12-heartbeat.ts'
import { leaveGroup } from '../../kafka/protocol/messages/13-leave-group.ts'
import { syncGroup } from '../../kafka/protocol/messages/14-sync-group.ts'
import type { Client } from '../clients.ts'
import { type Connection, type Exchange, observe, type ApiObserver } from '../exchange.ts'
import { ActivityTable, truncateText } from '../activity-table.ts'
import { type Heartbeat, type HeartbeatExchange, observeHeartbeats } from './heartbeats.ts'
import { findLastProgressMs, isResubscription, type PollTimes, reportsLatePoll, wasIdleForPollInterval } from './late-polls.ts'
import type { MemberTracker } from './members.ts'
import type { PauseDetector } from '../pause-detector.ts'
import { type Counts, readCounts, newTallies, type Scope, type Tallies } from '../tally.ts'

const countNames = [
  /** The member left, and gave an exceeded poll interval as the reason. */
  'latePolls',
  /** The member left without a reason after a whole poll interval without commits, and its client later rejoined. */
  'absences',
  /** The member stayed connected, but was silent for longer than its session timeout and was removed from the group. */
  'silences',
  // Eager rebalances, in which the member gave up all its partitions, and their total duration.
  'stops',
  'stoppedMs',
] as const

/** The problems between one client and one group. Members are tracked by connection, because member ids change on rejoining. */
export interface GroupIncidents {
  readonly client: string
  readonly groupId: string
  /** The limit that was last exceeded: the poll interval or the session timeout. 0 if the member joined on another connection. */
  readonly limitMs: number
  /** The duration of the most recent silence. */
  readonly silentMs: number
  readonly lastMs: number
  readonly counts: Counts<(typeof countNames)[number]>
}

type IncidentFields = Omit<GroupIncidents, 'client' | 'counts'>
type IncidentRow = { -readonly [Name in keyof IncidentFields]: IncidentFields[Name] } & {
  readonly client: Client
  /** The running counters, from which `counts` is read. */
  readonly tallies: Tallies<(typeof countNames)[number]>
}

/** The most recent group membership on a connection. */
interface Membership extends PollTimes {
  readonly groupId: string
  readonly memberId: string
  readonly sessionTimeoutMs: number
  /** False once the member has left, or the coordinator has removed it. */
  isInGroup: boolean
  /** When the coordinator last responded to the member. */
  lastContactMs: number
  /** When the member gave up its partitions in the current rebalance. Null outside a rebalance. */
  stoppedSinceMs: number | null
  /** Set from the member's leaving until its client joins again. */
  suspectedLatePoll: { readonly leftMs: number } | null
}

type GroupApi = Api<{ readonly groupId: string; readonly memberId: string }>

const rowsMax = 2_000
/** With these assignors, every rebalance revokes all partitions. `RoundRobinAssigner` is that of KafkaJS. */
const eagerAssignors = new Set(['range', 'roundrobin', 'sticky', 'RoundRobinAssigner'])
/** No silence can exceed this. */
const unknownSessionTimeoutMs = Number.POSITIVE_INFINITY
/** Unlike LeaveGroup, a heartbeat has no field for the reason. */
const noLeaveReason = null
const unknownMemberCode = errorCode('UNKNOWN_MEMBER_ID')

export class GroupIncidentTracker {
  readonly table = new ActivityTable<IncidentRow>(rowsMax)
  readonly observers: readonly ApiObserver[] = [
    observe(joinGroup, { answered: (...args) => this.#onJoinResponse(...args) }),
    observe(syncGroup, {
      answered: (exchange, response, nowMs) => this.#onSyncResponse(exchange, response?.errorCode ?? 0, nowMs),
    }),
    observe(heartbeat, {
      answered: (exchange, response, nowMs) => this.#recordContact(exchange, response?.errorCode ?? 0, nowMs),
    }),
    observe(offsetCommit, { answered: (...args) => this.#onCommitResponse(...args) }),
    observe(leaveGroup, {
      answered: (exchange, _, nowMs) => this.#onLeave(exchange, exchange.request.members[0]?.reason, nowMs),
    }),
    ...observeHeartbeats((...args) => this.#onGroupHeartbeat(...args)),
  ]
  readonly #memberships = new WeakMap<Connection, Membership>()
  /** The last membership that each client left, for an application that restarts before it rejoins. */
  readonly #lastLeftMemberships = new WeakMap<Client, Membership>()
  readonly #pauses: PauseDetector
  readonly #members: Pick<MemberTracker, 'markEvicted'>

  /**
   * `members` must observe each request before this tracker does. It records that a member has left, and `markEvicted` adds why.
   */
  constructor(pauses: PauseDetector, members: Pick<MemberTracker, 'markEvicted'>) {
    this.#pauses = pauses
    this.#members = members
  }

  activity(scope: Scope, nowMs: number): GroupIncidents[] {
    return this.table
      .rows(scope, nowMs)
      .map(({ client, tallies, ...row }) => ({ ...row, client: client.identity.key, counts: readCounts(tallies, scope, nowMs) }))
  }

  #onJoinResponse(exchange: Exchange<typeof joinGroup>, response: ResponseOf<typeof joinGroup> | undefined, nowMs: number): void {
    const { request, startedMs } = exchange
    this.#resolveSuspectedLatePoll(exchange, nowMs)
    this.#recordContact(exchange, response?.errorCode ?? 0, nowMs)
    if (response?.errorCode !== 0) return
    const membership = this.#findActiveMembership(exchange)
    if (membership === undefined) {
      this.#startMembership(exchange, response.memberId, request.sessionTimeoutMs, request.rebalanceTimeoutMs, nowMs)
    } else if (eagerAssignors.has(response.protocolName ?? '')) {
      // The member gave up its partitions when it sent this request. The stop ends with its next successful SyncGroup.
      membership.stoppedSinceMs ??= startedMs
    }
  }

  #onSyncResponse(exchange: Exchange<typeof syncGroup>, responseCode: number, nowMs: number): void {
    this.#recordContact(exchange, responseCode, nowMs)
    const membership = this.#findActiveMembership(exchange)
    if (membership === undefined || membership.stoppedSinceMs === null || responseCode !== 0) return
    const row = this.#countIncident(exchange, 'stops', nowMs)
    row.tallies.stoppedMs.add(nowMs, nowMs - membership.stoppedSinceMs)
    membership.stoppedSinceMs = null
  }

  #onCommitResponse(
    exchange: Exchange<typeof offsetCommit>,
    response: ResponseOf<typeof offsetCommit> | undefined,
    nowMs: number,
  ): void {
    const responseCode = response?.topics[0]?.partitions[0]?.errorCode ?? 0
    this.#recordContact(exchange, responseCode, nowMs)
    const membership = this.#findActiveMembership(exchange)
    if (membership !== undefined) membership.lastCommitMs = nowMs
  }

  /**
   * Handles the heartbeats of consumer and streams groups. Their session timeout is set by the broker and unknown here, so
   * silences are not detected. Share groups are skipped, because their members have no poll interval.
   */
  #onGroupHeartbeat(
    exchange: HeartbeatExchange,
    { memberId, rebalanceTimeoutMs }: Heartbeat,
    responseCode: number,
    nowMs: number,
  ): void {
    const { memberEpoch } = exchange.request
    const isShareGroup = rebalanceTimeoutMs === undefined
    if (isShareGroup) return
    const isLeaving = memberEpoch < 0
    if (isLeaving) return this.#onLeave(exchange, noLeaveReason, nowMs)
    const hasJoined = memberEpoch === 0 && responseCode === 0
    if (!hasJoined) return
    this.#resolveSuspectedLatePoll(exchange, nowMs)
    this.#startMembership(exchange, memberId, unknownSessionTimeoutMs, rebalanceTimeoutMs, nowMs)
  }

  #onLeave(exchange: Exchange<GroupApi>, reason: string | null | undefined, nowMs: number): void {
    const membership = this.#findMembership(exchange)
    const wasSuspended = this.#wasSuspendedSince(findLastProgressMs(membership) ?? nowMs)
    const isReported = reportsLatePoll(reason)
    if (isReported && !wasSuspended) {
      const row = this.#countIncident(exchange, 'latePolls', nowMs)
      row.limitMs = membership?.pollIntervalMs ?? 0
    }
    if (membership === undefined || !membership.isInGroup) return
    membership.isInGroup = false
    this.#lastLeftMemberships.set(exchange.client, membership)
    const isSuspected = !reason && !wasSuspended && wasIdleForPollInterval(membership, nowMs)
    if (isSuspected) membership.suspectedLatePoll = { leftMs: nowMs }
    if (isReported || isSuspected) {
      const { groupId, memberId, pollIntervalMs } = membership
      this.#members.markEvicted(groupId, memberId, { limit: 'poll-interval', limitMs: pollIntervalMs, isInferred: isSuspected })
    }
  }

  /** Called when a client joins. If a late poll was suspected when it left, that is counted now, unless it has merely resubscribed. */
  #resolveSuspectedLatePoll(exchange: Exchange<GroupApi>, nowMs: number): void {
    const membership = this.#findMembership(exchange) ?? this.#lastLeftMemberships.get(exchange.client)
    if (membership === undefined || membership.groupId !== exchange.request.groupId) return
    const { suspectedLatePoll } = membership
    if (suspectedLatePoll === null) return
    membership.suspectedLatePoll = null
    if (isResubscription(suspectedLatePoll.leftMs, exchange.startedMs)) return
    const row = this.#countIncident(exchange, 'absences', nowMs)
    row.limitMs = membership.pollIntervalMs
  }

  /** Records that the coordinator has responded to a member. UNKNOWN_MEMBER_ID ends the membership. */
  #recordContact(exchange: Exchange<GroupApi>, responseCode: number, nowMs: number): void {
    const membership = this.#findActiveMembership(exchange)
    if (membership === undefined) return
    if (responseCode === unknownMemberCode) {
      this.#countIfSessionExpired(exchange, membership, nowMs)
      membership.isInGroup = false
    } else {
      membership.lastContactMs = nowMs
    }
  }

  #countIfSessionExpired(exchange: Exchange<GroupApi>, membership: Membership, nowMs: number): void {
    const silentMs = exchange.startedMs - membership.lastContactMs
    const limitMs = membership.sessionTimeoutMs
    if (silentMs < limitMs || this.#wasSuspendedSince(membership.lastContactMs)) return
    const row = this.#countIncident(exchange, 'silences', nowMs)
    row.silentMs = silentMs
    row.limitMs = limitMs
    this.#members.markEvicted(membership.groupId, membership.memberId, { limit: 'session-timeout', limitMs, isInferred: false })
  }

  #wasSuspendedSince(sinceMs: number): boolean {
    return this.#pauses.resumedMs > sinceMs
  }

  #startMembership(
    exchange: Exchange<GroupApi>,
    memberId: string,
    sessionTimeoutMs: number,
    pollIntervalMs: number,
    nowMs: number,
  ): void {
    const { connection, request } = exchange
    this.#memberships.set(connection, {
      groupId: request.groupId,
      memberId,
      sessionTimeoutMs,
      pollIntervalMs,
      isInGroup: true,
      joinedMs: nowMs,
      lastContactMs: nowMs,
      lastCommitMs: 0,
      stoppedSinceMs: null,
      suspectedLatePoll: null,
    })
  }

  /** Returns the membership of the request's member id, if that member is still in the group. */
  #findActiveMembership(exchange: Exchange<GroupApi>): Membership | undefined {
    const membership = this.#findMembership(exchange)
    if (membership === undefined || !membership.isInGroup) return undefined
    return membership.memberId === exchange.request.memberId ? membership : undefined
  }

  /** Returns the connection's latest membership in the request's group, even if it has ended. */
  #findMembership({ connection, request }: Exchange<GroupApi>): Membership | undefined {
    const membership = this.#memberships.get(connection)
    return membership?.groupId === request.groupId ? membership : undefined
  }

  /** Adds 1 to the named counter of this client and group. Returns their row, so that the caller can add details. */
  #countIncident({ client, request }: Exchange<GroupApi>, name: (typeof countNames)[number], lastMs: number): IncidentRow {
    const groupId = truncateText(request.groupId)
    const key = `${client.id} ${groupId}`
    const initialValues = { limitMs: 0, silentMs: 0 }
    const row =
      this.table.get(key) ?? this.table.add(key, { client, groupId, lastMs, ...initialValues, tallies: newTallies(countNames) })
    row.lastMs = lastMs
    row.tallies[name].add(lastMs)
    return row
  }
}
