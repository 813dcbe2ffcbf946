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

type Plain = Omit<GroupIncidents, 'client' | 'counts'>
type IncidentRow = { -readonly [Name in keyof Plain]: Plain[Name] } & {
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
  heardMs: number
  committedMs: number
  /** When the member gave up its partitions in the current rebalance. */
  stoppedMs: number | null
  /** `isSuspect`: the member probably left because it exceeded its poll interval. That is counted only when its client rejoins. */
  end: { readonly atMs: number; readonly isSuspect: boolean } | null
}

type GroupApi = Api<{ readonly groupId: string; readonly memberId: string }>

const rowsMax = 2_000
const eagerAssignors = new Set(['range', 'roundrobin', 'sticky', 'RoundRobinAssigner'])
/** An auto-commit can happen this long after the last poll. */
const commitIntervalMs = 5_500
/** An application that merely resubscribes commits, leaves and rejoins within this time. */
const resubscribeMs = 200
const unknownMember = errorCode('UNKNOWN_MEMBER_ID')

/** Detects members that exceed their poll interval or session timeout, and rebalances that stop them. */
export class GroupIncidentTracker {
  readonly table = new ActivityTable<IncidentRow>(rowsMax)
  readonly observers: readonly ApiObserver[] = [
    observe(joinGroup, { answered: (...seen) => this.#joined(...seen) }),
    observe(syncGroup, { answered: (exchange, response, nowMs) => this.#synced(exchange, response?.errorCode ?? 0, nowMs) }),
    observe(heartbeat, { answered: (exchange, response, nowMs) => void this.#touch(exchange, response?.errorCode ?? 0, nowMs) }),
    observe(offsetCommit, { answered: (...seen) => this.#committed(...seen) }),
    observe(leaveGroup, { answered: (exchange, _, nowMs) => this.#left(exchange, exchange.request.members[0]?.reason, nowMs) }),
    ...observeHeartbeats((...seen) => this.#onGroupHeartbeat(...seen)),
  ]
  readonly #memberships = new WeakMap<Connection, Membership>()
  /** The last membership that each client left, for an application that restarts before it rejoins. */
  readonly #departures = new WeakMap<Client, Membership>()
  readonly #pauses: PauseDetector
  readonly #members: Pick<MemberTracker, 'markEvicted'>

  /** `members` must observe each request first. It learns of evictions here, so that a record's history agrees with the findings. */
  constructor(pauses: PauseDetector, members: Pick<MemberTracker, 'markEvicted'>) {
    this.#pauses = pauses
    this.#members = members
  }

  activity(scope: Scope, nowMs: number): GroupIncidents[] {
    return this.table
      .rows(scope, nowMs)
      .map(({ client, tallies, ...row }) => ({ ...row, client: client.identity.key, counts: readCounts(tallies, scope, nowMs) }))
  }

  #joined(exchange: Exchange<typeof joinGroup>, response: ResponseOf<typeof joinGroup> | undefined, nowMs: number): void {
    const { request, startedMs } = exchange
    this.#rejoined(exchange, nowMs)
    const known = this.#touch(exchange, response?.errorCode ?? 0, nowMs)
    if (response?.errorCode !== 0) return
    if (known === undefined) this.#begin(exchange, response.memberId, request.sessionTimeoutMs, request.rebalanceTimeoutMs, nowMs)
    else if (eagerAssignors.has(response.protocolName ?? '')) known.stoppedMs ??= startedMs
  }

  #synced(exchange: Exchange<typeof syncGroup>, code: number, nowMs: number): void {
    const membership = this.#touch(exchange, code, nowMs)
    if (membership === undefined || membership.stoppedMs === null || code !== 0) return
    const row = this.#count(exchange, 'stops', nowMs)
    row.tallies.stoppedMs.add(nowMs, nowMs - membership.stoppedMs)
    membership.stoppedMs = null
  }

  #committed(
    exchange: Exchange<typeof offsetCommit>,
    response: ResponseOf<typeof offsetCommit> | undefined,
    nowMs: number,
  ): void {
    const code = response?.topics[0]?.partitions[0]?.errorCode ?? 0
    const membership = this.#touch(exchange, code, nowMs)
    if (membership !== undefined) membership.committedMs = nowMs
  }

  /** The broker sets the session timeout, so silences are not detected. Members of share groups have no poll interval. */
  #onGroupHeartbeat(exchange: HeartbeatExchange, { memberId, rebalanceTimeoutMs }: Heartbeat, code: number, nowMs: number): void {
    const { memberEpoch } = exchange.request
    if (rebalanceTimeoutMs === undefined) return
    if (memberEpoch < 0) return this.#left(exchange, null, nowMs)
    if (memberEpoch > 0 || code !== 0) return
    this.#rejoined(exchange, nowMs)
    this.#begin(exchange, memberId, Number.POSITIVE_INFINITY, rebalanceTimeoutMs, nowMs)
  }

  #left(exchange: Exchange<GroupApi>, reason: string | null | undefined, atMs: number): void {
    const membership = this.#membershipOf(exchange)
    const reportsLatePoll = /poll timeout|max\.poll\.interval/i.test(reason ?? '')
    // If this process was paused, as when the computer slept, a late poll is not the application's fault.
    const lastProgressMs = membership?.committedMs || membership?.joinedMs || atMs
    const wasPaused = this.#pauses.resumedMs > lastProgressMs
    if (reportsLatePoll && !wasPaused) {
      const row = this.#count(exchange, 'latePolls', atMs)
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

  #rejoined(exchange: Exchange<GroupApi>, nowMs: number): void {
    const membership = this.#membershipOf(exchange) ?? this.#departures.get(exchange.client)
    if (!membership?.end?.isSuspect || membership.groupId !== exchange.request.groupId) return
    const { atMs } = membership.end
    if (exchange.startedMs - atMs >= resubscribeMs) {
      const row = this.#count(exchange, 'absences', nowMs)
      row.limitMs = membership.pollIntervalMs
    }
    membership.end = { atMs, isSuspect: false }
  }

  /** Records a sign of life, and returns the request's membership unless that has ended. */
  #touch(exchange: Exchange<GroupApi>, code: number, nowMs: number): Membership | undefined {
    const membership = this.#membershipOf(exchange)
    if (membership?.memberId !== exchange.request.memberId || membership.end !== null) return undefined
    if (code !== unknownMember) {
      membership.heardMs = nowMs
      return membership
    }
    const silentMs = exchange.startedMs - membership.heardMs
    const limitMs = membership.sessionTimeoutMs
    if (silentMs >= limitMs && membership.heardMs >= this.#pauses.resumedMs) {
      const row = this.#count(exchange, 'silences', nowMs)
      row.silentMs = silentMs
      row.limitMs = limitMs
      this.#markEvicted(membership, { limit: 'session-timeout', limitMs, isInferred: false })
    }
    membership.end = { atMs: nowMs, isSuspect: false }
    return undefined
  }

  #begin(exchange: Exchange<GroupApi>, memberId: string, sessionTimeoutMs: number, pollIntervalMs: number, nowMs: number): void {
    const { connection, request } = exchange
    const times = { joinedMs: nowMs, heardMs: nowMs, committedMs: 0, stoppedMs: null, end: null }
    this.#memberships.set(connection, { groupId: request.groupId, memberId, sessionTimeoutMs, pollIntervalMs, ...times })
  }

  #membershipOf({ connection, request }: Exchange<GroupApi>): Membership | undefined {
    const membership = this.#memberships.get(connection)
    return membership?.groupId === request.groupId ? membership : undefined
  }

  #count({ client, request }: Exchange<GroupApi>, name: (typeof countNames)[number], lastMs: number): IncidentRow {
    const groupId = truncateText(request.groupId)
    const key = `${client.id} ${groupId}`
    const empty = { limitMs: 0, silentMs: 0 }
    const row = this.table.get(key) ?? this.table.add(key, { client, groupId, lastMs, ...empty, tallies: newTallies(countNames) })
    row.lastMs = lastMs
    row.tallies[name].add(lastMs)
    return row
  }
}

/** Whether the member has been in its group for a whole poll interval, and has not committed during it. */
function wasIdleForPollInterval({ committedMs, joinedMs, pollIntervalMs }: Membership, atMs: number): boolean {
  if (pollIntervalMs <= 0 || atMs - joinedMs < pollIntervalMs) return false
  return atMs - committedMs >= Math.max(resubscribeMs, pollIntervalMs - commitIntervalMs)
}
