// Records client requests with their responses, for the live list of requests. Whoever shows that list is a *watcher*, and polls `take`.
// `Recording.handle` wraps the server's handling of a request: it decides which watchers want the request, lets the server handle it, and
// adds the result to their buffers. Each watcher admits only a limited rate of requests, so under heavy load it gets a sample.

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
  withheldContent,
} from './recorded-request.ts'
import { type Summary, summarizeRequest } from './summary.ts'
import type { RecordedRequests, RequestSender, Watcher } from './watcher.ts'
import { WatcherSet } from './watcher-set.ts'

interface RecordingOptions {
  readonly clock: Clock
  readonly topicNames: TopicNames
  /** Whether the client id is that of another broker or controller. Their requests are not recorded. */
  isNode(clientId: string): boolean
  /**
   * Returns what the broker has learned about the connection of a peer, which is the remote end of a socket. It is null if the peer is
   * another broker or controller, and undefined before the peer's first request.
   */
  connectionOf(peer: Peer): Connection | null | undefined
}

/** Handles frames: a broker's listener, or a proxy. */
export interface FrameServer<From extends Peer> {
  readonly apis: ReadonlyMap<number, Api>
  handle(frame: Uint8Array, from: From): ReplyChunks | Promise<ReplyChunks>
  /** Whether the next frame is a raw SASL token without a header (SaslHandshake version 0). */
  awaitsBareToken(from: From): boolean
}

/** What the recording itself remembers about one connection. */
interface PeerState {
  /** From the most recent request header. */
  clientId: string
  /** When a request of this connection was last recorded. */
  recordedMs: number
  /** When it last got NOT_LEADER_OR_FOLLOWER. */
  notLeaderErrorMs: number
}

/** What could be read from a request's frame. */
interface RequestContent {
  /** Undefined for a SASL token, or if the header cannot be read. */
  readonly header: RequestHeader | undefined
  /** Undefined without a header, or if the server does not support the API. */
  readonly api: Api | undefined
  /** The decoded request, for its summary. Undefined if it cannot be decoded. */
  readonly body: unknown
  /** The request in the form that the watchers get. */
  readonly request: RecordedMessage
}

/** A request that has no response yet. */
interface PendingRequest extends RequestContent {
  readonly peer: Peer
  readonly state: PeerState
  readonly watchers: readonly Watcher[]
  readonly isSaslToken: boolean
  /** When the request arrived, by the wall clock and by the monotonic clock. */
  readonly atMs: number
  readonly startedMs: number
  /** How long the server was busy before it began to wait. Missing if it responded at once. */
  workMs?: number
}

/** A connection is quiet if none of its requests was recorded for this long. Watchers prefer it, so busy ones cannot crowd it out. */
const quietMs = 100
/** One NOT_LEADER_OR_FOLLOWER is expected after a leader change. A second one within this time is not. */
const leaderChangeWindowMs = 30_000
/** For a frame that is not read. Its `request` is a placeholder, which is recorded instead of the bytes. */
const unreadContent: RequestContent = { header: undefined, api: undefined, body: undefined, request: withheldContent }

/** Records requests and responses while a watcher is polling for them, and costs nothing otherwise. It never modifies them. */
export class Recording {
  readonly #options: RecordingOptions
  readonly #watchers = new WatcherSet()
  readonly #state = new WeakMap<Peer, PeerState>()
  /** Maps the bytes of a large reply to the response from which they were encoded. */
  readonly #largeResponses = new WeakMap<readonly Uint8Array[], unknown>()

  constructor(options: RecordingOptions) {
    this.#options = options
  }

  /**
   * Returns what was recorded for a watcher since its last call. Its first call starts recording the clients that `keys` selects, or
   * all clients for null. Recording stops when the calls stop.
   */
  take(watcherId: number, keys: readonly string[] | null): RecordedRequests {
    return this.#watchers.poll(watcherId, keys, this.#options.clock.monotonicMs())
  }

  end(watcherId: number): void {
    this.#watchers.remove(watcherId)
  }

  /** Called when the server has encoded `response` as `reply`. A large one is remembered, so that recording need not decode 100 MB. */
  encoded(reply: ReplyChunks, response: unknown, sizeBytes: number): void {
    if (sizeBytes > recordedBytesMax && this.#watchers.size > 0 && reply !== undefined) this.#largeResponses.set(reply, response)
  }

  /** Passes the frame to the server, and returns the server's result. */
  handle<From extends Peer>(server: FrameServer<From>, frame: Uint8Array, from: From): ReplyChunks | Promise<ReplyChunks> {
    const pending = this.#watchers.size === 0 ? undefined : this.#startRecording(server, frame, from)
    return pending === undefined
      ? server.handle(frame, from)
      : this.#handleAndRecord(pending, server.handle.bind(server, frame, from))
  }

  #handleAndRecord(
    pending: PendingRequest,
    handle: () => ReplyChunks | Promise<ReplyChunks>,
  ): ReplyChunks | Promise<ReplyChunks> {
    const onReply = (reply: ReplyChunks) => this.#finishRecording(pending, reply, null)
    const onError = (error: unknown) =>
      this.#finishRecording(pending, undefined, error instanceof Error ? error.message : String(error))
    let result: ReplyChunks | Promise<ReplyChunks>
    try {
      result = handle()
    } catch (error) {
      onError(error)
      throw error
    }
    if (result instanceof Promise) {
      pending.workMs = this.#options.clock.monotonicMs() - pending.startedMs
      // `onReply` runs before the reply is sent, so the reply's bytes are still valid.
      void result.then(onReply, onError)
    } else {
      onReply(result)
    }
    return result
  }

  /** Returns undefined if no watcher gets the request. */
  #startRecording<From extends Peer>(server: FrameServer<From>, frame: Uint8Array, peer: From): PendingRequest | undefined {
    const { clock, connectionOf, isNode } = this.#options
    const connection = connectionOf(peer)
    const isKnownNodeConnection = connection === null
    if (isKnownNodeConnection) return undefined
    const isSaslToken = server.awaitsBareToken(peer)
    const state = this.#getState(peer)
    // `connection.client` is only set at the first request after ApiVersions, when the client's library and user are known too.
    // Until the client has been identified in this way, watchers select it by its host and by the client id in each header.
    const needsClientIdFromHeader = connection?.client === undefined && !isSaslToken
    if (needsClientIdFromHeader) state.clientId = truncateText(tryReadHeader(frame)?.clientId ?? '')
    // At a connection's first request, `connectionOf` cannot tell yet whether it comes from a node.
    const isNewNodeConnection = connection === undefined && isNode(state.clientId)
    if (isNewNodeConnection) return undefined
    const watchers = this.#selectWatchers(identifySender(connection, state, peer), state)
    if (watchers === undefined) return undefined
    // The request is going to be recorded, so it is worth decoding. The content of a SASL token is never recorded.
    const content = isSaslToken ? unreadContent : readContent(frame, server.apis)
    if (content.header !== undefined) state.clientId = truncateText(content.header.clientId ?? '')
    return { ...content, peer, state, watchers, isSaslToken, atMs: clock.nowMs(), startedMs: clock.monotonicMs() }
  }

  /** Returns undefined if no watcher both wants the sender and has room for another request. */
  #selectWatchers(sender: RequestSender, state: PeerState): Watcher[] | undefined {
    const nowMs = this.#options.clock.monotonicMs()
    const isQuiet = nowMs - state.recordedMs >= quietMs
    const selected = this.#watchers.admit(sender, isQuiet, nowMs)
    if (selected !== undefined) state.recordedMs = nowMs
    return selected
  }

  /** `closeReason` is the message of the server's error, which closes the connection. It is null if the server has succeeded. */
  #finishRecording(pending: PendingRequest, reply: ReplyChunks, closeReason: string | null): void {
    const { api, header, state, peer } = pending
    const nowMs = this.#options.clock.monotonicMs()
    const connection = this.#options.connectionOf(peer)
    const canDecodeReply = api !== undefined && header !== undefined && reply !== undefined
    // `reply` is the encoded frame. This has the decoded `response`, and the `message` in the form that the watchers get.
    const recordedResponse = canDecodeReply
      ? recordResponse(api, header.apiVersion, reply, this.#largeResponses.get(reply))
      : undefined
    // `about` is a short description of the request. `routine` marks requests that are rarely of interest, such as heartbeats.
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
      closedFor: closeReason && describeCloseReason(closeReason, header),
      request: pending.request,
      response: reply === undefined ? null : (recordedResponse?.message ?? withheldContent),
    }
    const sender = identifySender(connection, state, peer)
    // The client may have been identified in the meantime, so the watchers' selections are checked again.
    for (const watcher of pending.watchers) if (watcher.wants(sender)) watcher.add(recorded)
  }

  #summarizeRequest({ api, body, header, isSaslToken, state }: PendingRequest, response: unknown, nowMs: number): Summary {
    const summarizeAs = (about: string): Summary => ({ about, error: null, routine: null })
    if (header === undefined) return summarizeAs(isSaslToken ? 'sign-in' : 'bytes that are no request')
    if (api === undefined) return summarizeAs('an API that the broker does not serve')
    const summary = summarizeRequest(api, body, response, this.#options.topicNames)
    if (body === undefined) return { ...summary, about: `version ${header.apiVersion}, which the broker could not read` }
    if (summary.error !== 'NOT_LEADER_OR_FOLLOWER') return summary
    const isExpected = nowMs - state.notLeaderErrorMs >= leaderChangeWindowMs
    state.notLeaderErrorMs = nowMs
    return isExpected ? { ...summary, routine: 'expected-error' } : summary
  }

  #getState(peer: Peer): PeerState {
    let state = this.#state.get(peer)
    if (state === undefined) {
      state = { clientId: '', recordedMs: -Infinity, notLeaderErrorMs: -Infinity }
      this.#state.set(peer, state)
    }
    return state
  }
}

/** Of a request for an unknown API, only the header is recorded. */
function readContent(frame: Uint8Array, apis: ReadonlyMap<number, Api>): RequestContent {
  const header = tryReadHeader(frame)
  if (header === undefined) return unreadContent
  const api = apis.get(header.apiKey)
  if (api === undefined) return { ...unreadContent, header }
  return { header, api, request: recordRequest(api, header.apiVersion, frame), body: tryDecodeBody(frame, apis) }
}

/** If the frame had no header, the server's error is hidden, because it may quote bytes of the frame, such as a password. */
const describeCloseReason = (reason: string, header: RequestHeader | undefined): string =>
  header === undefined ? 'the broker has refused it' : truncateText(reason)

/** Returns what watchers select a request by: the identity of its client if that is known, and otherwise its client id and host. */
const identifySender = (connection: Connection | null | undefined, { clientId }: PeerState, peer: Peer): RequestSender =>
  connection?.client?.identity ?? { clientId, host: ipOf(peer.remoteAddress) }
