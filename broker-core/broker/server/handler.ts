import type { Api, RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import type { Access } from './access.ts'

/** The client of a request, and how it is connected. */
export interface RequestContext {
  readonly apiVersion: number
  readonly correlationId: number
  readonly clientId: string | null
  readonly listener: string
  /** The host by which this client reaches all brokers, if it is not the advertised one. */
  readonly hostAlias?: string | undefined
  /** `User:ANONYMOUS` without authentication. */
  readonly principal: string
  readonly remoteAddress: string
  readonly connectionId: number
  /** True after the client has disconnected, so that waiting requests may stop early. */
  isClosed(): boolean
  /** Calls the listener once, when the connection has ended. */
  readonly whenClosed?: ((listener: () => void) => void) | undefined
  /** Whether the user signed in with a delegation token. */
  readonly isByToken?: boolean
  /** Whether a broker has passed the request on in an Envelope. */
  readonly isForwarded?: boolean
  /** See `Socket.isInternal`. */
  readonly isInternal?: boolean
  /** What the user may do; undefined where everybody may do everything. */
  readonly access?: Access | undefined
  /** Counts a Fetch response against the client's quotas. Returns the throttle time; if it is positive, nothing may be sent. */
  readonly throttleFetch?: (sizeBytes: number) => number
}

/**
 * One API. `handle` may answer at once or later; undefined means no response at all (acks=0, WIRE-13). Responses are sent in request
 * order (WIRE-07). The list of handlers is both the dispatch table and the ApiVersions response.
 */
export interface Handler<A extends Api = Api> {
  readonly api: A
  /** The served versions, if fewer than in the schema. */
  readonly versions?: readonly [min: number, max: number]
  handle(request: RequestOf<A>, context: RequestContext): Promise<ResponseOf<A> | undefined> | ResponseOf<A> | undefined
}

export function handler<A extends Api>(
  api: A,
  handle: Handler<A>['handle'],
  versions?: readonly [min: number, max: number],
): Handler<A> {
  return versions === undefined ? { api, handle } : { api, handle, versions }
}
