import { ActivityTable, truncateText } from './activity-table.ts'
import type { Client } from './clients.ts'
import { describeFault } from './faults/describe-fault.ts'
import { type Fault, kindOf } from './faults/fault.ts'
import { type Count, type Scope, Tally } from './tally.ts'

/** The requests of one client to one API that an injected fault has hit. */
export interface FaultHits {
  readonly client: string
  readonly api: string
  /** The fault as one sentence. */
  readonly description: string
  readonly error: string | null
  readonly topic: string | null
  /** False if the client still received the broker's own response, for example after a delay. */
  readonly replacesResponse: boolean
  readonly count: Count
}

const rowsMax = 2_000

export const replacesResponse = (fault: Fault): boolean => ['error', 'lose', 'silent'].includes(kindOf(fault))

/** Counts the requests that injected faults have hit, in one table row per client, API and fault. */
export class FaultHitTracker {
  readonly table = new ActivityTable<Omit<FaultHits, 'count'> & { readonly tally: Tally; lastMs: number }>(rowsMax)

  /** Lists the rows with their counts. `scope` selects the recent hits or all of them. */
  activity(scope: Scope, nowMs: number): FaultHits[] {
    return this.table.rows(scope, nowMs).map(({ tally, ...row }) => ({ ...row, count: tally.count(scope, nowMs) }))
  }

  /** Counts one request that the fault has hit. */
  hit(client: Client, api: string, fault: Fault, nowMs: number): void {
    const description = truncateText(describeFault(fault))
    const key = `${client.id} ${api} ${description}`
    const effect = { error: fault.error ?? null, topic: fault.topic ?? null, replacesResponse: replacesResponse(fault) }
    const row =
      this.table.get(key) ??
      this.table.add(key, { client: client.identity.key, api, description, ...effect, tally: new Tally(), lastMs: nowMs })
    row.lastMs = nowMs
    row.tally.add(nowMs)
  }
}
