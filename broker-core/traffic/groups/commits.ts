// Counts the offset commits of each client and measures their intervals, so that a slow committer can be told from a stuck consumer.

import type { Api } from '../../kafka/protocol/api.ts'
import { offsetCommit } from '../../kafka/protocol/messages/08-offset-commit.ts'
import { txnOffsetCommit } from '../../kafka/protocol/messages/28-txn-offset-commit.ts'
import type { Client } from '../clients.ts'
import { type Exchange, observe, type ApiObserver } from '../exchange.ts'
import { ActivityTable, truncateText } from '../activity-table.ts'
import { type Counts, readCounts, newTallies, type Scope, type Tallies } from '../tally.ts'

/** `commits` counts the accepted commits, and `refused` those with an error. */
const countNames = ['commits', 'refused'] as const

/** The offset commits of one group member, or of a client that commits for a group without being a member. */
export interface CommitActivity {
  /** The key that identifies the client. */
  readonly client: string
  readonly groupId: string
  /** Empty for a client that is not a member: one that assigns partitions itself, or that resets offsets. */
  readonly memberId: string
  readonly isTransactional: boolean
  /** The time of the last commit, accepted or not. */
  readonly lastMs: number
  /** The most recent commit intervals, oldest first. Commits less than 250 ms apart count as one. */
  readonly pausesMs: readonly number[]
  readonly counts: Counts<(typeof countNames)[number]>
}

/** The last accepted commit of a member or another client, in any partition. */
export interface LastCommit extends Pick<CommitActivity, 'groupId' | 'memberId' | 'isTransactional'> {
  readonly client: Client['identity']
  readonly atMs: number
}

interface CommitRow {
  readonly client: Client
  readonly groupId: string
  readonly memberId: string
  isTransactional: boolean
  lastMs: number
  /** The time of the last commit without an error. */
  acceptedMs: number | null
  readonly intervalsMs: number[]
  /** The live counters, from which `counts` is read. */
  readonly tallies: Tallies<(typeof countNames)[number]>
}

type CommitApi = Api<{ readonly groupId: string; readonly memberId: string }>
interface CommitResponse {
  readonly topics: readonly { readonly partitions: readonly { readonly errorCode: number }[] }[]
}

const rowsMax = 5_000
const intervalsMax = 8
const intervalMinMs = 250
/** A connected client is listed for this long after its last commit, so that its interval stays known even if it rarely commits. */
const listedAfterCommitMs = 3_600_000

/** Observes OffsetCommit and TxnOffsetCommit responses, and keeps one row for each client, group and member. */
export class CommitTracker {
  readonly table = new ActivityTable<CommitRow>(rowsMax)
  readonly observers: readonly ApiObserver[] = [
    observe(offsetCommit, { answered: (...args) => this.#onCommitResponse(...args) }),
    observe(txnOffsetCommit, { answered: (...args) => this.#onCommitResponse(...args) }),
  ]

  /** With the scope `recent`, the counts cover the last 15 to 30 seconds, and older rows are listed only if `isStillRelevant`. */
  activity(scope: Scope, nowMs: number): CommitActivity[] {
    const isStillRelevant = (row: CommitRow) => nowMs - row.lastMs < listedAfterCommitMs && row.client.connections > 0
    return this.table
      .rows(scope, nowMs, isStillRelevant)
      .map(({ client, groupId, memberId, isTransactional, lastMs, intervalsMs, tallies }) => ({
        client: client.identity.key,
        groupId,
        memberId,
        isTransactional,
        lastMs,
        pausesMs: [...intervalsMs],
        counts: readCounts(tallies, scope, nowMs),
      }))
  }

  lastCommits(): LastCommit[] {
    return this.table
      .allRows()
      .flatMap(({ client, groupId, memberId, isTransactional, acceptedMs }) =>
        acceptedMs === null ? [] : { client: client.identity, groupId, memberId, isTransactional, atMs: acceptedMs },
      )
  }

  /** An exchange is a request, with its API and the client that sent it. */
  #onCommitResponse(exchange: Exchange<CommitApi>, response: CommitResponse | undefined, nowMs: number): void {
    const row = this.#findOrAddRow(exchange, nowMs)
    const errorCode = firstError(response)
    row.isTransactional = exchange.api.key === txnOffsetCommit.key
    row.lastMs = nowMs
    if (errorCode !== 0) return row.tallies.refused.add(nowMs)
    row.tallies.commits.add(nowMs)
    if (row.acceptedMs !== null) addInterval(row.intervalsMs, nowMs - row.acceptedMs)
    row.acceptedMs = nowMs
  }

  #findOrAddRow({ client, request }: Exchange<CommitApi>, lastMs: number): CommitRow {
    const groupId = truncateText(request.groupId)
    const memberId = truncateText(request.memberId)
    const key = `${client.id} ${memberId} ${groupId}`
    const existingRow = this.table.get(key)
    if (existingRow !== undefined) return existingRow
    const initialValues = { isTransactional: false, acceptedMs: null, intervalsMs: [], tallies: newTallies(countNames) }
    return this.table.add(key, { client, groupId, memberId, lastMs, ...initialValues })
  }
}

function addInterval(intervalsMs: number[], intervalMs: number): void {
  if (intervalMs < intervalMinMs) return
  intervalsMs.push(intervalMs)
  if (intervalsMs.length > intervalsMax) intervalsMs.shift()
}

/** Returns the first error code among the partitions of a commit response, or 0. */
export function firstError(response: CommitResponse | undefined): number {
  for (const { partitions } of response?.topics ?? [])
    for (const { errorCode } of partitions) if (errorCode !== 0) return errorCode
  return 0
}
