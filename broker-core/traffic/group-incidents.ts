// Detects, from the group requests that clients send, members that exceed `max.poll.interval.ms` or their session timeout, and
// eager rebalances that stop a member. Java gives "consumer poll timeout has expired" as its reason for leaving, but other
// libraries give none, so a late poll is sometimes inferred. Example with a poll interval of 300 s: a member commits at 12:00:00,
// leaves without a reason at 12:05:00, and rejoins at 12:07:00. Its departure is *suspect*, and counts as an absence when it
// rejoins. Nothing is blamed on the application if this process was *paused* meanwhile, as when the computer slept.

import { errorCode } from '../kafka/model/kafka-errors.ts'
import type { Api, ResponseOf } from '../kafka/protocol/api.ts'
import { offsetCommit } from '../kafka/protocol/messages/08-offset-commit.ts'
import { joinGroup } from '../kafka/protocol/messages/11-join-group.ts'
import { heartbeat } from '../kafka/protocol/messages/12-heartbeat.ts'
import { leaveGroup } from '../kafka/protocol/messages/13-leave-group.ts'
import { syncGroup } from '../kafka/protocol/messages/14-sync-group.ts'
import type { Client } from './clients.ts'
import { type Connection, type Exchange, observe, type ApiObserver } from './exchange.ts'
import { ActivityTable, truncateText } from './activity-table.ts'
import { type Heartbeat, type HeartbeatExchange, observeHeartbeats } from './heartbeats.ts'
import type { Eviction, MemberTracker } from './members.ts'
import type { PauseDetector } from './pause-detector.ts'
import { type Counts, readCounts, newTallies, type Scope, type Tallies } from './tally.ts'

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
  readonly tallies: Tallies<(typeof countNames)[number]>
}

/** The most recent group membership on a connection. */
interface Membership {
  readonly groupId: string
  readonly memberId: string
  readonly sessionTimeoutMs: number
  readonly pollIntervalMs: number
  readonly joinedMs: number
  lastContactMs: number
  /** The time of its last commit; 0 if there was none. */
  committedMs: number
  /** When the member gave up its partitions in the current rebalance. */
  stoppedMs: number | null
  /** `isSuspect`: the member probably left because it exceeded its poll interval. That is counted only when its client rejoins. */
  end: { readonly atMs: number; readonly isSuspect: boolean } | null
}

type GroupApi = Api<{ readonly groupId: string; readonly memberId: string }>

const rowsMax = 2_000
/** With these assignors, every rebalance revokes all partitions. `RoundRobinAssigner` is that of KafkaJS. */
const eagerAssignors = new Set(['range', 'roundrobin', 'sticky', 'RoundRobinAssigner'])
/** An auto-commit can happen this long after the last poll. */
const autoCommitDelayMs = 5_500
/** An application that merely resubscribes commits, leaves and rejoins within this time. */
const resubscribeMs = 200
const unknownMemberCode = errorCode('UNKNOWN_MEMBER_ID')

export class GroupIncidentTracker {
  readonly table = new ActivityTable<IncidentRow>(rowsMax)
  readonly observers: readonly ApiObserver[] = [
    observe(joinGroup, { answered: (...args) => this.#onJoinResponse(...args) }),
    observe(syncGroup, {
      answered: (exchange, response, nowMs) => this.#onSyncResponse(exchange, response?.errorCode ?? 0, nowMs),
    }),
    observe(heartbeat, {
      answered: (exchange, response, nowMs) => void this.#recordContact(exchange, response?.errorCode ?? 0, nowMs),
    }),
    observe(offsetCommit, { answered: (...args) => this.#onCommitResponse(...args) }),
    observe(leaveGroup, {
      answered: (exchange, _, nowMs) => this.#onLeave(exchange, exchange.request.members[0]?.reason, nowMs),
    }),
    ...observeHeartbeats((...args) => this.#onGroupHeartbeat(...args)),
  ]
  readonly #memberships = new WeakMap<Connection, Membership>()
  /** The last membership that each client left, for an application that restarts before it rejoins. */
  readonly #departures = new WeakMap<Client, Membership>()
  readonly #pauses: PauseDetector
  readonly #members: Pick<MemberTracker, 'markEvicted'>

  /**
   * `members` must observe each request before this tracker does, because `markEvicted` annotates the departure that it has just recorded.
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
    this.#countAbsenceIfSuspect(exchange, nowMs)
    const membership = this.#recordContact(exchange, response?.errorCode ?? 0, nowMs)
    if (response?.errorCode !== 0) return
    if (membership === undefined)
      this.#startMembership(exchange, response.memberId, request.sessionTimeoutMs, request.rebalanceTimeoutMs, nowMs)
    else if (eagerAssignors.has(response.protocolName ?? '')) membership.stoppedMs ??= startedMs
  }

  #onSyncResponse(exchange: Exchange<typeof syncGroup>, responseCode: number, nowMs: number): void {
    const membership = this.#recordContact(exchange, responseCode, nowMs)
    if (membership === undefined || membership.stoppedMs === null || responseCode !== 0) return
    const row = this.#countIncident(exchange, 'stops', nowMs)
    row.tallies.stoppedMs.add(nowMs, nowMs - membership.stoppedMs)
    membership.stoppedMs = null
  }

  #onCommitResponse(
    exchange: Exchange<typeof offsetCommit>,
    response: ResponseOf<typeof offsetCommit> | undefined,
    nowMs: number,
  ): void {
    const responseCode = response?.topics[0]?.partitions[0]?.errorCode ?? 0
    const membership = this.#recordContact(exchange, responseCode, nowMs)
    if (membership !== undefined) membership.committedMs = nowMs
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
    if (rebalanceTimeoutMs === undefined) return
    const isLeaving = memberEpoch < 0
    if (isLeaving) return this.#onLeave(exchange, null, nowMs)
    const hasJoined = memberEpoch === 0 && responseCode === 0
    if (!hasJoined) return
    this.#countAbsenceIfSuspect(exchange, nowMs)
    this.#startMembership(exchange, memberId, Number.POSITIVE_INFINITY, rebalanceTimeoutMs, nowMs)
  }

  #onLeave(exchange: Exchange<GroupApi>, reason: string | null | undefined, atMs: number): void {
    const membership = this.#findMembership(exchange)
    const reportsLatePoll = /poll timeout|max\.poll\.interval/i.test(reason ?? '')
    // If this process was paused, as when the computer slept, a late poll is not the application's fault.
    const lastProgressMs = membership?.committedMs || membership?.joinedMs || atMs
    const wasPaused = this.#pauses.resumedMs > lastProgressMs
    if (reportsLatePoll && !wasPaused) {
      const row = this.#countIncident(exchange, 'latePolls', atMs)
      row.limitMs = membership?.pollIntervalMs ?? 0
    }
    if (membership === undefined || membership.end !== null) return
    this.#departures.set(exchange.client, membership)
    const isSuspect = !reason && !wasPaused && wasIdleForPollInterval(membership, atMs)
    membership.end = { atMs, isSuspect }
    if (reportsLatePoll || isSuspect)
      this.#markEvicted(membership, { limit: 'poll-interval', limitMs: membership.pollIntervalMs, isInferred: !reportsLatePoll })
  }

  #markEvicted({ groupId, memberId }: Membership, eviction: Eviction): void {
    this.#members.markEvicted(groupId, memberId, eviction)
  }

  /** Called when a client joins. Counts its previous departure as an absence if that was suspect, and not just a quick resubscription. */
  #countAbsenceIfSuspect(exchange: Exchange<GroupApi>, nowMs: number): void {
    const membership = this.#findMembership(exchange) ?? this.#departures.get(exchange.client)
    if (!membership?.end?.isSuspect || membership.groupId !== exchange.request.groupId) return
    const { atMs } = membership.end
    if (exchange.startedMs - atMs >= resubscribeMs) {
      const row = this.#countIncident(exchange, 'absences', nowMs)
      row.limitMs = membership.pollIntervalMs
    }
    membership.end = { atMs, isSuspect: false }
  }

  /**
   * Records that the member has sent a request, and returns its membership. If the response is UNKNOWN_MEMBER_ID, it ends the
   * membership instead, and counts a silence if the session had expired. Returns undefined for an unknown or ended membership.
   */
  #recordContact(exchange: Exchange<GroupApi>, responseCode: number, nowMs: number): Membership | undefined {
    const membership = this.#findMembership(exchange)
    if (membership?.memberId !== exchange.request.memberId || membership.end !== null) return undefined
    if (responseCode !== unknownMemberCode) {
      membership.lastContactMs = nowMs
      return membership
    }
    const silentMs = exchange.startedMs - membership.lastContactMs
    const limitMs = membership.sessionTimeoutMs
    const wasPaused = membership.lastContactMs < this.#pauses.resumedMs
    if (silentMs >= limitMs && !wasPaused) {
      const row = this.#countIncident(exchange, 'silences', nowMs)
      row.silentMs = silentMs
      row.limitMs = limitMs
      this.#markEvicted(membership, { limit: 'session-timeout', limitMs, isInferred: false })
    }
    membership.end = { atMs: nowMs, isSuspect: false }
    return undefined
  }

  #startMembership(
    exchange: Exchange<GroupApi>,
    memberId: string,
    sessionTimeoutMs: number,
    pollIntervalMs: number,
    nowMs: number,
  ): void {
    const { connection, request } = exchange
    const initialState = { joinedMs: nowMs, lastContactMs: nowMs, committedMs: 0, stoppedMs: null, end: null }
    this.#memberships.set(connection, { groupId: request.groupId, memberId, sessionTimeoutMs, pollIntervalMs, ...initialState })
  }

  #findMembership({ connection, request }: Exchange<GroupApi>): Membership | undefined {
    const membership = this.#memberships.get(connection)
    return membership?.groupId === request.groupId ? membership : undefined
  }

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

/** Whether the member has been in its group for a whole poll interval, and has not committed during it. */
function wasIdleForPollInterval({ committedMs, joinedMs, pollIntervalMs }: Membership, atMs: number): boolean {
  if (pollIntervalMs <= 0 || atMs - joinedMs < pollIntervalMs) return false
  return atMs - committedMs >= Math.max(resubscribeMs, pollIntervalMs - autoCommitDelayMs)
}
