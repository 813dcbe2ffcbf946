import type { Clock } from '../../kafka/env/clock.ts'
import { ipOf } from '../../kafka/env/network.ts'
import type { Api } from '../../kafka/protocol/api.ts'
import type { RequestHeader } from '../../kafka/protocol/headers.ts'
import type { ReplyChunks } from '../../kafka/wire/reply-slots.ts'
import type { Connection, Peer, TopicNames } from '../exchange.ts'
import { truncateText } from '../activity-table.ts'
import {
  tryDecodeBody,
  tryReadHeader,
  recordedBytesMax,
  type RecordedMessage,
  recordRequest,
  recordResponse,
  withheld,
  estimateMemory,
  type RecordedRequest,
} from './recorded-request.ts'
import { type Summary, summarizeRequest } from './summary.ts'
import { Ring } from './ring.ts'

// Records the requests of clients, with their responses. A *watcher* is a subscriber that polls with `take`; each poll renews its *lease*.
// A *key* identifies a client. A message whose content is not recorded is replaced by `withheld`.

interface RecordingOptions {
  readonly clock: Clock
  readonly topicNames: TopicNames
  isNode(clientId: string): boolean
  /** Returns null for a connection from another node, and undefined before the first request. */
  connectionOf(peer: Peer): Connection | null | undefined
}

/** Handles frames: a broker's listener, or a proxy. */
export interface FrameServer<From extends Peer> {
  readonly apis: ReadonlyMap<number, Api>
  handle(frame: Uint8Array, from: From): ReplyChunks | Promise<ReplyChunks>
  /** Whether the next frame is a raw SASL token without a header (SaslHandshake version 0). */
  awaitsBareToken(from: From): boolean
}

interface ConnectionState {
  /** From the most recent request header. */
  clientId: string
  /** When a request of this connection was last recorded. */
  recordedMs: number
  /** When it last got NOT_LEADER_OR_FOLLOWER. */
  wrongLeaderMs: number
}

/** A request that has no response yet. */
interface PendingRequest {
  readonly peer: Peer
  readonly state: ConnectionState
  readonly watchers: readonly Watcher[]
  readonly header: RequestHeader | undefined
  readonly api: Api | undefined
  readonly body: unknown
  readonly request: RecordedMessage
  readonly isToken: boolean
  readonly atMs: number
  readonly startedMs: number
  workMs?: number
}

/** Beyond this limit, the oldest watcher is dropped and has to start over. */
const watchersMax = 16
/** A connection is quiet if none of its requests was recorded for this long. */
const quietMs = 100
/** One NOT_LEADER_OR_FOLLOWER is expected after a leader change. A second one within this time is not. */
const leaderMoveMs = 30_000

/** Records requests and responses while a watcher is polling for them, and costs nothing otherwise. It never modifies them. */
export class Recording {
  readonly #options: RecordingOptions
  readonly #watchers = new Map<number, Watcher>()
  readonly #state = new WeakMap<Peer, ConnectionState>()
  readonly #responses = new WeakMap<readonly Uint8Array[], unknown>()

  constructor(options: RecordingOptions) {
    this.#options = options
  }

  /** A watcher's first call starts recording the clients with these keys, or all clients. Recording stops when the calls stop. */
  take(watcherId: number, keys: readonly string[] | null): RecordedRequests {
    const nowMs = this.#options.clock.monotonicMs()
    this.#removeExpiredWatchers(nowMs)
    const watcher = this.#watchers.get(watcherId) ?? new Watcher(keys, nowMs)
    this.#watchers.set(watcherId, watcher)
    for (const id of [...this.#watchers.keys()].slice(0, -watchersMax)) this.end(id)
    return watcher.take(nowMs)
  }

  end(watcherId: number): void {
    this.#watchers.delete(watcherId)
  }

  /** Remembers the decoded form of a large reply, so that a 100 MB response need not be decoded again. */
  encoded(reply: ReplyChunks, response: unknown, sizeBytes: number): void {
    if (sizeBytes > recordedBytesMax && this.#watchers.size > 0 && reply !== undefined) this.#responses.set(reply, response)
  }

  /** Passes the frame to the server, and returns the server's result. */
  handle<From extends Peer>(server: FrameServer<From>, frame: Uint8Array, from: From): ReplyChunks | Promise<ReplyChunks> {
    const pending = this.#watchers.size === 0 ? undefined : this.#begin(server, frame, from)
    return pending === undefined
      ? server.handle(frame, from)
      : this.#handleAndRecord(pending, server.handle.bind(server, frame, from))
  }

  #handleAndRecord(
    pending: PendingRequest,
    handle: () => ReplyChunks | Promise<ReplyChunks>,
  ): ReplyChunks | Promise<ReplyChunks> {
    const onReply = (reply: ReplyChunks) => this.#finish(pending, reply, null)
    const onError = (error: unknown) => this.#finish(pending, undefined, error instanceof Error ? error.message : String(error))
    let result: ReplyChunks | Promise<ReplyChunks>
    try {
      result = handle()
    } catch (error) {
      onError(error)
      throw error
    }
    if (result instanceof Promise) {
      pending.workMs = this.#options.clock.monotonicMs() - pending.startedMs
      // This callback runs before the reply is sent, so the reply's bytes are still valid.
      void result.then(onReply, onError)
    } else onReply(result)
    return result
  }

  #begin<From extends Peer>(server: FrameServer<From>, frame: Uint8Array, peer: From): PendingRequest | undefined {
    const { clock, connectionOf, isNode } = this.#options
    const connection = connectionOf(peer)
    if (connection === null) return undefined
    const isToken = server.awaitsBareToken(peer)
    const state = this.#getState(peer)
    if (connection?.client === undefined && !isToken) state.clientId = truncateText(tryReadHeader(frame)?.clientId ?? '')
    if (connection === undefined && isNode(state.clientId)) return undefined
    const watchers = this.#selectWatchers(identifySender(connection, state, peer), state)
    if (watchers === undefined) return undefined
    const header = isToken ? undefined : tryReadHeader(frame)
    if (header !== undefined) state.clientId = truncateText(header.clientId ?? '')
    const api = header && server.apis.get(header.apiKey)
    const request = header && api ? recordRequest(api, header.apiVersion, frame) : withheld
    const body = api && tryDecodeBody(frame, server.apis)
    return { peer, state, watchers, header, api, body, request, isToken, atMs: clock.nowMs(), startedMs: clock.monotonicMs() }
  }

  #removeExpiredWatchers(nowMs: number): void {
    for (const [id, watcher] of this.#watchers) if (watcher.isExpired(nowMs)) this.end(id)
  }

  /** Runs for every request even under heavy load, so it allocates nothing for requests that no watcher samples. */
  #selectWatchers(sender: Sender, state: ConnectionState): Watcher[] | undefined {
    const nowMs = this.#options.clock.monotonicMs()
    const isQuiet = nowMs - state.recordedMs >= quietMs
    let selected: Watcher[] | undefined
    for (const watcher of this.#watchers.values()) {
      if (watcher.isExpired(nowMs)) this.#removeExpiredWatchers(nowMs)
      else if (watcher.wants(sender) && watcher.admits(isQuiet)) (selected ??= []).push(watcher)
    }
    if (selected !== undefined) state.recordedMs = nowMs
    return selected
  }

  #finish(pending: PendingRequest, reply: ReplyChunks, closedFor: string | null): void {
    const { api, header, state, peer } = pending
    const nowMs = this.#options.clock.monotonicMs()
    const connection = this.#options.connectionOf(peer)
    const recordedResponse = api && header && reply && recordResponse(api, header.apiVersion, reply, this.#responses.get(reply))
    const { about, error, routine } = this.#summarizeRequest(pending, recordedResponse?.response, nowMs)
    const recorded = {
      about,
      error,
      routine,
      atMs: pending.atMs,
      header: header === undefined ? null : { apiKey: header.apiKey, apiVersion: header.apiVersion },
      clientId: state.clientId,
      software: connection?.software ?? null,
      address: peer.remoteAddress,
      tookMs: nowMs - pending.startedMs,
      workMs: pending.workMs ?? nowMs - pending.startedMs,
      // The error about a frame without a header may quote some of its bytes.
      closedFor: closedFor && (header === undefined ? 'the broker has refused it' : truncateText(closedFor)),
      request: pending.request,
      response: reply === undefined ? null : (recordedResponse?.message ?? withheld),
    }
    const sender = identifySender(connection, state, peer)
    for (const watcher of pending.watchers) if (watcher.wants(sender)) watcher.add(recorded)
  }

  #summarizeRequest({ api, body, header, isToken, state }: PendingRequest, response: unknown, nowMs: number): Summary {
    const summarizeAs = (about: string): Summary => ({ about, error: null, routine: null })
    if (header === undefined) return summarizeAs(isToken ? 'sign-in' : 'bytes that are no request')
    if (api === undefined) return summarizeAs('an API that the broker does not serve')
    const summary = summarizeRequest(api, body, response, this.#options.topicNames)
    if (body === undefined) return { ...summary, about: `version ${header.apiVersion}, which the broker could not read` }
    if (summary.error !== 'NOT_LEADER_OR_FOLLOWER') return summary
    const isExpected = nowMs - state.wrongLeaderMs >= leaderMoveMs
    state.wrongLeaderMs = nowMs
    return isExpected ? { ...summary, routine: 'expected-error' } : summary
  }

  #getState(peer: Peer): ConnectionState {
    let state = this.#state.get(peer)
    if (state === undefined) this.#state.set(peer, (state = { clientId: '', recordedMs: -Infinity, wrongLeaderMs: -Infinity }))
    return state
  }
}

const identifySender = (connection: Connection | null | undefined, { clientId }: ConnectionState, peer: Peer): Sender =>
  connection?.client?.identity ?? { clientId, host: ipOf(peer.remoteAddress) }

/** What was recorded for a watcher since its last poll. */
export interface RecordedRequests {
  /** True if recording has just started: the watcher is new, its lease had expired, or the broker is new. */
  readonly isFirst: boolean
  readonly requests: readonly RecordedRequest[]
  /** Requests that arrived too fast to be recorded, or were evicted. */
  readonly dropped: number
}

/** The sender of a request. The key is unknown until the connection has identified its library and user. */
type Sender = { readonly key: string } | { readonly clientId: string; readonly host: string }

/** A watcher that has not polled for this long is dropped. */
export const leaseMs = 10_000
/** Recording a request costs more than serving a small one, so heavy traffic is only sampled. */
export const recordedPerSecond = 200
export const recordedAtOnce = 2_000
/** This much of the allowance is reserved for quiet connections, so that busy ones do not hide them. */
const quietReserve = 200

const newRing = () => new Ring<RecordedRequest>(recordedAtOnce, 8_000_000)

/** A subscriber to the requests of some clients, or of all. Times are monotonic. */
class Watcher {
  readonly #keys: readonly string[] | null
  #ring = newRing()
  #lastId = 0
  #skipped = 0
  /** How many more requests may be recorded. Each poll refills it at `recordedPerSecond`. */
  #allowance = recordedAtOnce
  #polledMs: number
  #isFirst = true

  constructor(keys: readonly string[] | null, nowMs: number) {
    this.#keys = keys
    this.#polledMs = nowMs
  }

  isExpired(nowMs: number): boolean {
    return nowMs - this.#polledMs > leaseMs
  }

  wants(sender: Sender): boolean {
    if (this.#keys === null) return true
    if ('key' in sender) return this.#keys.includes(sender.key)
    // A key is a JSON array that begins with the client id and the host, so those two give its prefix.
    const keyPrefix = `${JSON.stringify([sender.clientId, sender.host]).slice(0, -1)},`
    return this.#keys.some(key => key.startsWith(keyPrefix))
  }

  /** Counts the request, as recorded or as dropped. */
  admits(isQuiet: boolean): boolean {
    const isAdmitted = this.#allowance >= (isQuiet ? 1 : quietReserve + 1)
    if (isAdmitted) this.#allowance -= 1
    else this.#skipped += 1
    return isAdmitted
  }

  add(request: RecordedRequest): void {
    this.#lastId += 1
    this.#ring.add(this.#lastId, request, estimateMemory(request))
  }

  /** Renews the lease. */
  take(nowMs: number): RecordedRequests {
    const taken = { isFirst: this.#isFirst, requests: this.#ring.all(), dropped: this.#skipped + this.#ring.dropped }
    this.#allowance = Math.min(recordedAtOnce, this.#allowance + ((nowMs - this.#polledMs) * recordedPerSecond) / 1_000)
    this.#polledMs = nowMs
    this.#ring = newRing()
    this.#skipped = 0
    this.#isFirst = false
    return taken
  }
}
