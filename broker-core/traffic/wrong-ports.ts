// Counts clients that have connected to the wrong port: HTTP clients on a broker's listener, and Kafka clients on the controller's.
import { ipOf } from '../kafka/env/network.ts'
import type { DecodedRequest } from '../kafka/protocol/frames.ts'
import { apiVersions } from '../kafka/protocol/messages/18-api-versions.ts'
import { ActivityTable, truncateText } from './activity-table.ts'
import type { Peer } from './exchange.ts'
import { type Count, type Scope, Tally } from './tally.ts'

/** Attempts to use a port for something that it does not serve. */
export interface WrongPort {
  /** `http`: HTTP sent to a broker. `controller`: a client that sent nothing but ApiVersions to the controller listener. */
  readonly kind: 'http' | 'controller'
  readonly host: string
  readonly clientId: string
  readonly count: Count
}

type Identity = Omit<WrongPort, 'count'>

interface ClientRow {
  readonly names: Identity
  readonly tally: Tally
  lastMs: number
  /** The client has sent the controller a request other than ApiVersions, so it did mean to use that port. */
  isServed: boolean
}

const rowsMax = 200
/** A client that means to use the controller sends another request within this time of ApiVersions, so it is not reported earlier. */
const firstRequestMs = 2_000

export class WrongPortTracker {
  readonly table = new ActivityTable<ClientRow>(rowsMax)

  sentHttp(host: string, nowMs: number): void {
    this.#count({ kind: 'http', host, clientId: '' }, nowMs)
  }

  /** Counts a request to the controller listener. Most libraries give up after ApiVersions, whose response does not list Metadata. */
  requestedController(decoded: DecodedRequest, { remoteAddress }: Peer, nowMs: number): void {
    const clientId = truncateText(decoded.header.clientId ?? '')
    const row = this.#count({ kind: 'controller', host: ipOf(remoteAddress), clientId }, nowMs)
    row.isServed ||= decoded.kind === 'request' && decoded.api !== apiVersions
  }

  /** Returns the clients that have used a wrong port, either recently or since the start, depending on `scope`. */
  activity(scope: Scope, nowMs: number): WrongPort[] {
    return this.table
      .rows(scope, nowMs)
      .flatMap(({ names, tally, isServed }) => (isServed ? [] : { ...names, count: tally.count(scope, nowMs) }))
      .filter(({ kind, count }) => count.total > 0 && (kind === 'http' || nowMs - count.firstMs >= firstRequestMs))
  }

  #count(names: Identity, nowMs: number): ClientRow {
    const key = JSON.stringify(names)
    const row = this.table.get(key) ?? this.table.add(key, { names, tally: new Tally(), lastMs: nowMs, isServed: false })
    row.tally.add(nowMs)
    row.lastMs = nowMs
    return row
  }
}
