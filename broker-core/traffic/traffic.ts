// Observes the client requests and responses of one broker or proxy, for the views of client activity and for findings. The server calls
// `requested` and `answered` for each request. `Traffic` identifies the client, and passes the request on to a set of trackers. Each
// tracker follows one subject, such as commits or group members, in a bounded table. The app reads the results through `TrafficQueries`.
// A `Peer` is the server's handle for a client's connection. For each peer, a `Connection` holds what has been learned about it.
// A "fault" is a failure that the user has injected, such as an error or a delay for certain requests.

import type { Clock } from '../kafka/env/clock.ts'
import type { Compression } from '../kafka/env/codec.ts'
import type { RequestOf, ResponseOf } from '../kafka/protocol/api.ts'
import type { DecodedRequest } from '../kafka/protocol/frames.ts'
import { apiVersions } from '../kafka/protocol/messages/18-api-versions.ts'
import type { ReplyChunks } from '../kafka/wire/reply-slots.ts'
import type { ClientIdentity, RecordCoordinates } from './record-history/authors.ts'
import { type HistoryQuery, selectHistory, type TrafficHistory } from './record-history/history-tracker.ts'
import type { TopicLookup } from './record-history/offset-runs.ts'
import { errorCode } from '../kafka/model/kafka-errors.ts'
import { produce } from '../kafka/protocol/messages/00-produce.ts'
import { fetch } from '../kafka/protocol/messages/01-fetch.ts'
import { endTxn } from '../kafka/protocol/messages/26-end-txn.ts'
import { replacesResponse } from './fault-hits.ts'
import { fetchSessionErrors } from './faults/api-errors.ts'
import type { Fault } from './faults/fault.ts'
import type { HitRequest } from './faults/matched-request.ts'
import type { Connection, Exchange, Peer } from './exchange.ts'
import { readPage, type TablePage } from './activity-table.ts'
import type { StreamsTopologies } from './groups/heartbeats.ts'
import type { LostMember } from './groups/members.ts'
import { nodeConnection, ObservedConnections, recordClientSoftware } from './observed-connections.ts'
import { type ProduceAttempts, ProduceAttemptTracker } from './producing/produce-attempts.ts'
import { Recording } from './recording/recording.ts'
import type { RecordedRequests } from './recording/watcher.ts'
import type { AuthenticationTracker } from './authentications.ts'
import type { Scope } from './tally.ts'
import type { ClientActivity } from './client-activity.ts'
import { TrafficTrackers } from './traffic-trackers.ts'
import type { WrongPortTracker } from './wrong-ports.ts'

interface TrafficOptions extends TopicLookup {
  readonly clock: Clock
  readonly compression: Compression
  /** The time from which no request has gone unobserved. Defaults to now. */
  readonly sinceMs?: number
  /** Only a test cluster needs `produceAttempts`, so other brokers don't pay for them. */
  readonly tracksProduceAttempts?: boolean | undefined
  /** True for the client ids of other cluster nodes, whose requests are ignored. */
  isNode(clientId: string): boolean
}

/** The queries that another thread can run. Arguments and results are plain data. */
export interface TrafficQueries {
  /** `scope` selects either the last few seconds or all time. */
  activity(scope: Scope): ClientActivity
  /** Returns the client that produced a record, if it is known. */
  author(record: RecordCoordinates): ClientIdentity | null
  /** Returns who produced, fetched and committed one record, or all records if `query` is null. */
  history(query: HistoryQuery | null): TrafficHistory
  /** Reading full tables at once would block a broker for a third of a second, so they are read in `pageCount` pages. */
  firstActivityPage(scope: Scope): { readonly activity: ClientActivity; readonly pageCount: number }
  /** `mergeActivity` puts the pages together. */
  activityPage(scope: Scope, page: TablePage): ClientActivity
  produceAttempts(): ProduceAttempts[]
  /** Clears the activity, when a test cluster is reset. */
  forget(): void
  /**
   * A watcher is a view that lists individual requests, and requests are recorded only while a watcher keeps polling. Returns those since
   * its last poll, from the clients with these keys, or from all clients if `keys` is null.
   */
  recorded(watcherId: number, keys: readonly string[] | null): RecordedRequests
  endRecording(watcherId: number): void
}

export type TrafficQuery<Name extends keyof TrafficQueries = keyof TrafficQueries> = {
  [Each in Name]: { readonly name: Each; readonly args: Parameters<TrafficQueries[Each]> }
}[Name]
export type TrafficResult<Name extends keyof TrafficQueries> = ReturnType<TrafficQueries[Name]>

export const runTrafficQuery = (traffic: TrafficQueries, { name, args }: TrafficQuery): unknown =>
  (traffic[name] as (...args: unknown[]) => unknown).apply(traffic, args)

const rowsPerPage = 1_000
const unsupportedVersion = errorCode('UNSUPPORTED_VERSION')

/** Tracks client activity in bounded memory. It never modifies a request or a response. */
export class Traffic implements TrafficQueries {
  /** Records individual requests while a view lists them (see `recorded`). */
  readonly recording: Recording
  readonly signIns: AuthenticationTracker
  readonly topologies: StreamsTopologies
  readonly wrongPorts: WrongPortTracker
  /** The controller listener calls these two methods instead of the class's own. They only note clients that connect there by mistake. */
  readonly ofController: Pick<Traffic, 'requested' | 'answered'> = {
    requested: (_, decoded, peer) => {
      const { clock, isNode } = this.#options
      if (!isNode(decoded.header.clientId ?? '')) this.wrongPorts.requestedController(decoded, peer, clock.nowMs())
      return undefined
    },
    answered: () => undefined,
  }
  readonly #options: TrafficOptions
  readonly #trackers: TrafficTrackers
  /** For a peer that is another node of the cluster, the marker `nodeConnection` is stored instead of a connection. */
  readonly #connections: ObservedConnections
  readonly #attempts: ProduceAttemptTracker | undefined
  #sinceMs: number

  constructor(options: TrafficOptions) {
    this.#options = options
    this.#sinceMs = options.sinceMs ?? options.clock.nowMs()
    this.#trackers = new TrafficTrackers(options)
    this.#attempts = options.tracksProduceAttempts === true ? new ProduceAttemptTracker(options.topicNames) : undefined
    this.#connections = new ObservedConnections(options, this.#trackers.clients)
    this.recording = new Recording({ ...options, connectionOf: peer => this.#connections.find(peer) })
    this.signIns = this.#trackers.signIns
    this.topologies = this.#trackers.topologies
    this.wrongPorts = this.#trackers.wrongPorts
  }

  /**
   * Call this for every request. It returns an "exchange": the request together with its client and connection. Pass that to `answered`
   * later. If it returns undefined, the response is of no interest.
   */
  requested(frame: Uint8Array, decoded: DecodedRequest, peer: Peer): Exchange | undefined {
    const { apiVersion: version, clientId, correlationId } = decoded.header
    const connection = this.#connections.findOrAdd(peer, clientId)
    if (connection === nodeConnection || decoded.kind === 'unknown-api') return undefined
    const { api } = decoded
    // ApiVersions names the client library, which is part of a client's identity. It is only read for that, and is not counted.
    if (api === apiVersions) {
      if (decoded.kind === 'request') recordClientSoftware(connection, decoded.body, clientId)
      return undefined
    }
    const startedMs = this.#options.clock.nowMs()
    const client = this.#trackers.clients.identify(connection, clientId, peer, startedMs)
    client.countRequest(api, version, frame.length, startedMs)
    connection.requests += 1
    connection.lastRequestMs = startedMs
    // A request may be the first sign that this process has resumed after being suspended (see `tick`).
    this.#trackers.pauses.check(startedMs)
    const request = decoded.kind === 'request' ? decoded.body : undefined
    // True if an injected fault will keep the response from reaching the client (see `faultHit`).
    const isFaulted = connection.faultedRequest === correlationId
    const exchange: Exchange = { api, version, request, connection, client, startedMs, isFaulted }
    // The body could not be decoded, because the broker does not support its version.
    if (request === undefined) {
      this.#trackers.errors.failed(exchange, { code: unsupportedVersion }, startedMs)
      return undefined
    }
    connection.requestsInFlight += 1
    for (const observer of this.#trackers.listObservers(api)) observer.requested?.(exchange)
    return exchange
  }

  /**
   * Call this when a request has been handled. `response` is undefined for a Produce with acks=0, and `reply` is its encoded form.
   * `closesConnection` means that the server closes the connection instead of responding. The errors in `response` still count then.
   */
  answered(exchange: Exchange, response: unknown, reply: ReplyChunks, closesConnection = false): void {
    const { api, client, connection } = exchange
    connection.requestsInFlight -= 1
    const nowMs = this.#options.clock.nowMs()
    if (this.#shouldCountErrors(exchange, nowMs)) this.#trackers.errors.answered(exchange, response, nowMs)
    if (closesConnection) return
    if (api === produce)
      this.#attempts?.answered(exchange as Exchange<typeof produce>, response as ResponseOf<typeof produce> | undefined, nowMs)
    let sizeBytes = 0
    for (const chunk of reply ?? []) sizeBytes += chunk.length
    // Gives the recording the decoded response too, so that it need not decode a large reply again.
    this.recording.encoded(reply, response, sizeBytes)
    client.tallies.bytesOut.add(nowMs, sizeBytes)
    for (const observer of this.#trackers.listObservers(api)) observer.answered?.(exchange, response, nowMs)
  }

  /**
   * Call this when a fault hits a request, so that the trackers count what the client really receives.
   * - For a Fetch, call it after `answered`. It takes back the records that were counted as delivered.
   * - For all other requests, call it before `requested`. It marks the request, so that the trackers know that its response is lost.
   */
  faultHit(peer: Peer, { api, header, body }: HitRequest, fault: Fault): void {
    const connection = this.#connections.findOrAdd(peer, header.clientId)
    if (connection === nodeConnection || api === apiVersions) return
    const nowMs = this.#options.clock.nowMs()
    const client = this.#trackers.clients.identify(connection, header.clientId, peer, nowMs)
    this.#trackers.faultHits.hit(client, api.name, fault, nowMs)
    // After a mere delay, for example, the client still receives the broker's own response.
    if (!replacesResponse(fault)) return
    if (api === produce && body !== undefined)
      this.#attempts?.faultHit(connection, body as RequestOf<typeof produce>, fault, nowMs)
    // With `applied`, the request takes effect although the client gets an error, so it is not really rejected.
    const rejectionError = fault.applied === true ? undefined : fault.error
    const isRejected = rejectionError !== undefined
    if (isRejected && api === produce && body !== undefined) {
      const rejection = { client: client.identity, error: rejectionError, atMs: nowMs }
      this.#trackers.history.rejections.add(body as RequestOf<typeof produce>, rejection, fault.topic)
    }
    if (api === fetch) return this.#retractFetch(connection, fault)
    // An error for one topic leaves the response for the other topics intact.
    const rejectsOneTopic = isRejected && fault.topic !== undefined
    if (!rejectsOneTopic) connection.faultedRequest = header.correlationId
  }

  /** Call this every `tickIntervalMs`. A gap between two calls shows that the process was suspended, as when the computer slept. */
  tick(): void {
    this.#trackers.pauses.tick(this.#options.clock.nowMs())
  }

  /** Call this after authentication, when `peer` has its new principal. SASL requests are not observed, because they hold secrets. */
  signedIn(peer: Peer, clientId: string): void {
    const connection = this.#connections.findOrAdd(peer, clientId)
    const nowMs = this.#options.clock.nowMs()
    if (connection !== nodeConnection)
      this.signIns.signedIn(this.#trackers.clients.identify(connection, clientId, peer, nowMs), nowMs)
  }

  activity(scope: Scope): ClientActivity {
    const nowMs = this.#options.clock.nowMs()
    return {
      asOfMs: nowMs,
      // These two times differ only after the activities of several brokers are merged.
      sinceMs: this.#sinceMs,
      startedMs: this.#sinceMs,
      ...this.#trackers.activity(scope, nowMs),
    }
  }

  author(record: RecordCoordinates): ClientIdentity | null {
    return this.#trackers.history.authors.of(record)
  }

  history(query: HistoryQuery | null): TrafficHistory {
    const fullHistory = this.#trackers.history.read(this.#sinceMs)
    return query === null ? fullHistory : selectHistory(fullHistory, query)
  }

  firstActivityPage(scope: Scope): TrafficResult<'firstActivityPage'> {
    const pageCount = 1 + Math.floor(this.#trackers.countRowsOfLargeTables() / rowsPerPage)
    return { activity: this.activityPage(scope, { index: 0, count: pageCount }), pageCount }
  }

  activityPage(scope: Scope, page: TablePage): ClientActivity {
    // While the callback runs, every table returns only the rows of this page.
    const activity = readPage(page, () => this.activity(scope))
    // Only the first page reports the number of evicted rows, because merging adds up the pages.
    return page.index === 0 ? activity : { ...activity, forgotten: 0 }
  }

  produceAttempts(): ProduceAttempts[] {
    return this.#attempts?.list() ?? []
  }

  forget(): void {
    this.#attempts?.clear()
    this.#sinceMs = this.#options.clock.nowMs()
    this.#trackers.reset()
  }

  recorded(watcherId: number, keys: readonly string[] | null): RecordedRequests {
    return this.recording.take(watcherId, keys)
  }

  endRecording(watcherId: number): void {
    this.recording.end(watcherId)
  }

  /** Returns each member that disconnected without leaving its group, once. A coordinator notices that only at the session timeout. */
  takeLostMembers(): LostMember[] {
    return this.#trackers.members.takeDisconnected()
  }

  /** Call this when the broker stops coordinating groups. Their members disconnect, and are not lost if the groups return later. */
  coordinatorMoved(hasMoved: (groupId: string) => boolean): void {
    this.#trackers.members.markCoordinatorMoved(hasMoved)
  }

  connectedTransactionalIds(): string[] {
    return this.#trackers.transactionalIds.connected()
  }

  /** Undoes the deliveries that were recorded for a Fetch response which a fault has kept from the client. */
  #retractFetch(connection: Connection, { error, topic }: Fault): void {
    // A fault without an error drops the response, and the error of a fetch session applies to all topics in it.
    const affectsWholeResponse = error === undefined || fetchSessionErrors.some(it => it === error)
    const affectedTopic = affectsWholeResponse ? undefined : topic
    this.#trackers.consumed.retract(connection, affectedTopic)
    this.#trackers.history.deliveries.retract(connection.fetches, affectedTopic)
  }

  /**
   * Errors do not count if they never reach the client, or if this process has just resumed after being suspended. Errors of an EndTxn
   * that aborts do not count either, because a producer that wanted to abort has lost nothing.
   */
  #shouldCountErrors({ api, request, connection, isFaulted }: Exchange, nowMs: number): boolean {
    const neverReachesClient = isFaulted || connection.closedMs !== null
    if (neverReachesClient || this.#trackers.pauses.isRecovering(nowMs)) return false
    const isAbort = api === endTxn && !(request as RequestOf<typeof endTxn>).committed
    return !isAbort
  }
}
