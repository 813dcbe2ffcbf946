// One client connection through the Kafka proxy. It joins a `ClientLink`, which reads the client's requests, to a link to the broker.
// Each request frame goes through these methods:
// 1. `serve` hands it to the live list of requests, which calls back `#handleFrame`.
// 2. `#handleFrame` hands it to the injected faults. They may delay, change or fail the request, and call back `#handleRequest`.
// 3. `#handleRequest` decodes it, and may reject it, for example a write on a read-only connection. It reports the request and its
//    response to `traffic`, which tracks the activity of clients.
// 4. `#exchange` forwards it to the broker. In the response, broker addresses are replaced by those of the proxy's ports.
import type { Socket } from '../../kafka/env/network.ts'
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import type { DecodedRequest } from '../../kafka/protocol/frames.ts'
import { metadata } from '../../kafka/protocol/messages/03-metadata.ts'
import { saslHandshake } from '../../kafka/protocol/messages/17-sasl-handshake.ts'
import { saslAuthenticate } from '../../kafka/protocol/messages/36-sasl-authenticate.ts'
import { apiVersions } from '../../kafka/protocol/messages/18-api-versions.ts'
import { apisByKey } from '../../kafka/protocol/registry.ts'
import { ClusterReplacedError } from '../../kafka/wire/cluster-pin.ts'
import { ConnectionLost } from '../../kafka/wire/connection-errors.ts'
import type { ReplyChunks } from '../../kafka/wire/reply-slots.ts'
import type { ConnectionEnd } from '../../kafka/wire/inbound-connection.ts'
import type { Peer } from '../exchange.ts'
import type { RequestFaults } from '../faults/request-faults.ts'
import type { Traffic } from '../traffic.ts'
import { SlowClientEvicted } from './broker-link.ts'
import { ClientLink, type ClientServer } from './client-link.ts'
import { buildClientReply, decodeBrokerResponse, type ProxyReply, type ReadableRequest } from './client-reply.ts'
import type { FrameBudget } from './frame-budget.ts'
import { withSizePrefix } from './frame-reader.ts'
import type { KnownTopics } from './known-topics.ts'
import { type KeepReservation, LazyBrokerLink } from './lazy-broker-link.ts'
import type { LocalPorts } from './local-ports.ts'
import { rewriteApiVersions } from './offered-versions.ts'
import type { OwnPorts } from './own-ports.ts'
import { withoutAutoCreation } from './read-only.ts'
import { admitRequest, type RequestAdmission } from './request-admission.ts'
import { bareTokens } from './requests.ts'
import { bootstrapNodeId, OtherClusterError, type ProxyEnv, type Upstream } from './upstream.ts'

/** Shared by all connections of a proxy. */
export interface SessionParts {
  readonly env: ProxyEnv
  /** Opens connections to the real cluster. */
  readonly upstream: Upstream
  /** The local port that stands for each broker. */
  readonly ports: LocalPorts
  /** Detects when the proxy has connected to itself. */
  readonly ownPorts: OwnPorts
  /** The names of topic ids, learned from Metadata responses. */
  readonly topics: KnownTopics
  readonly faults: RequestFaults
  /** Limits the memory for large requests. */
  readonly requestBudget: FrameBudget
  /** Whether the proxy authenticates to the brokers on behalf of its clients. */
  readonly signsIn: boolean
  isReadOnly(): boolean
  /** Shows a message to the user. */
  notice(sentence: string): void
  /** Called once a session's client has disconnected. */
  ended(session: Session): void
}

interface NewConnection {
  readonly socket: Socket
  readonly connectionId: number
  /** The broker that the client's port stands for, or `bootstrapNodeId`. */
  readonly nodeId: number
  readonly traffic: Traffic
}

/** The APIs that a client may use before it has authenticated. */
const handshakeKeys: ReadonlySet<number> = new Set([apiVersions.key, saslHandshake.key, saslAuthenticate.key])

/** Forwards the requests of one client connection to one broker, and the responses back. */
export class Session implements ClientServer, Peer {
  readonly connectionId: number
  readonly remoteAddress: string
  /** Only the broker knows which user has authenticated. */
  readonly principal = 'User:ANONYMOUS'
  readonly #parts: SessionParts
  readonly #nodeId: number
  readonly #traffic: Traffic
  readonly #client: ClientLink
  readonly #broker: LazyBrokerLink
  /** How many raw SASL tokens the client will still send. After SaslHandshake version 0, they come without a request header. */
  #saslTokensLeft = 0
  #isInHandshake = false
  /** How the client's connection has ended. Undefined while it is open. */
  #end: ConnectionEnd | undefined
  #onClosed: ((end: ConnectionEnd) => void) | undefined

  constructor({ socket, connectionId, nodeId, traffic }: NewConnection, parts: SessionParts) {
    this.connectionId = connectionId
    this.remoteAddress = socket.remoteAddress
    this.#parts = parts
    this.#nodeId = nodeId
    this.#traffic = traffic
    this.#broker = new LazyBrokerLink(parts.upstream, nodeId, {
      notice: sentence => parts.notice(sentence),
      closed: cause => this.#onBrokerClosed(cause),
    })
    this.#client = new ClientLink(socket, this, parts.requestBudget, parts.env.timers)
  }

  isClosed(): boolean {
    return this.#end !== undefined
  }

  whenClosed(callback: (end: ConnectionEnd) => void): void {
    this.#onClosed = callback
  }

  /** Disconnects the client at once. `ended` then closes the broker's connection. */
  close(): void {
    this.#client.close('the proxy has ended')
  }

  /** `keepReservation` holds the memory that is reserved for a large response until that has been sent to the client. */
  serve(frame: Uint8Array, keepReservation: KeepReservation): ReplyChunks | Promise<ReplyChunks> {
    // If a broker's address leads back to the proxy, the first request of a connection is one that the proxy has sent itself.
    const isLoop = !this.#broker.isUsed && this.#parts.ownPorts.intercept(frame)
    if (isLoop) throw new Error('the proxy has reached itself')
    const server = {
      apis: apisByKey,
      awaitsBareToken: () => this.#saslTokensLeft > 0,
      handle: () => this.#handleFrame(frame, keepReservation),
    }
    // The recording calls `server.handle`, and copies the request and its reply if the user is watching the live list of requests.
    return this.#traffic.recording.handle(server, frame, this)
  }

  /** No further request is started during a SaslHandshake, because its response decides whether the next frame has a header. */
  isOneAtATime(): boolean {
    return this.#isInHandshake
  }

  /** Stops reading from the broker while the client is not reading its responses. */
  reading(isReading: boolean): void {
    this.#broker.want(isReading)
  }

  /** Tells the user why the proxy is closing this connection. This does not close it. */
  refused(reason: string): void {
    this.#parts.notice(`closed a connection: ${reason}`)
  }

  /** Called once the client has disconnected. Closes the broker's connection too, and aborts it if the client's close was unclean. */
  ended(end: ConnectionEnd, closeError: Error | undefined): void {
    this.#end = end
    this.#onClosed?.(end)
    this.#parts.ended(this)
    this.#broker.close(closeError)
  }

  #handleFrame(frame: Uint8Array, keepReservation: KeepReservation): ReplyChunks | Promise<ReplyChunks> {
    if (this.#saslTokensLeft > 0) return this.#forwardToken(frame, keepReservation)
    const { faults, topics } = this.#parts
    if (!faults.isOn) return this.#handleRequest(frame, keepReservation)
    const faultContext = {
      brokerId: this.#nodeId === bootstrapNodeId ? undefined : this.#nodeId,
      topicNames: topics.nameOf,
      traffic: this.#traffic,
    }
    return faults.handle(frame, this, faultContext, frameAfterFaults => this.#handleRequest(frameAfterFaults, keepReservation))
  }

  async #forwardToken(frame: Uint8Array, keepReservation: KeepReservation): Promise<ReplyChunks> {
    this.#saslTokensLeft -= 1
    const brokerToken = await this.#broker.forward(
      { chunks: withSizePrefix(frame), expects: 'token' },
      'handshake',
      keepReservation,
    )
    return withSizePrefix(brokerToken as Uint8Array)
  }

  /** Throws synchronously if the request must close the connection, so that no later request is started. */
  #handleRequest(frame: Uint8Array, keepReservation: KeepReservation): Promise<ReplyChunks> {
    const admission = this.#admit(frame)
    const { decoded, rejection } = admission
    const recordedRequest = this.#traffic.requested(frame, decoded, this)
    // A `rejection` is the proxy's own error response. The broker never sees such a request.
    const result = rejection === undefined ? this.#exchange(frame, admission, keepReservation) : Promise.resolve(rejection)
    return result.then(
      ({ reply, response }) => {
        // `reply` is the bytes for the client, and `response` their decoded form. With acks=0, there is neither.
        const isUndecoded = reply !== undefined && response === undefined
        // The trackers cannot read such a reply. Passing true for `closesConnection` keeps it from them, but closes nothing.
        if (recordedRequest !== undefined) this.#traffic.answered(recordedRequest, response, reply, isUndecoded)
        return reply
      },
      (error: unknown) => {
        const closesConnection = true
        if (recordedRequest !== undefined) this.#traffic.answered(recordedRequest, undefined, undefined, closesConnection)
        // Rethrowing closes the connection. The user is told why, unless it has been lost already.
        if (!(error instanceof ConnectionLost)) this.refused(messageOf(error))
        throw error
      },
    )
  }

  #admit(frame: Uint8Array): RequestAdmission {
    try {
      return admitRequest(frame, this.#parts)
    } catch (error) {
      this.refused(messageOf(error))
      throw error
    }
  }

  /** Forwards a request, and returns the reply for the client together with its decoded `response`, if that was decoded. */
  async #exchange(
    frame: Uint8Array,
    { decoded, expects }: RequestAdmission,
    keepReservation: KeepReservation,
  ): Promise<ProxyReply> {
    const { header } = decoded
    const isReadOnly = this.#parts.isReadOnly()
    const rewrittenRequest = isReadOnly ? rewriteForReadOnly(decoded) : undefined
    this.#isInHandshake = header.apiKey === saslHandshake.key
    const outgoing = { chunks: rewrittenRequest?.chunks ?? withSizePrefix(frame), expects }
    const phase = handshakeKeys.has(header.apiKey) ? 'handshake' : 'authenticated'
    const brokerFrame = await this.#broker.forward(outgoing, phase, keepReservation)
    // A Produce request with acks=0 has no response.
    if (brokerFrame === undefined) return { reply: undefined }
    if (header.apiKey === apiVersions.key) return { reply: rewriteApiVersions(header, brokerFrame, isReadOnly) }
    // The proxy cannot decode an unknown API or version, so it passes the response on as it is.
    if (decoded.kind !== 'request') return { reply: withSizePrefix(brokerFrame) }
    const response = decodeBrokerResponse(decoded.api, rewrittenRequest?.version ?? header.apiVersion, brokerFrame)
    if (decoded.api === saslHandshake) this.#finishHandshake(decoded, response as ResponseOf<typeof saslHandshake> | undefined)
    if (decoded.api === metadata) this.#parts.topics.learn(response as ResponseOf<typeof metadata>)
    return await buildClientReply(decoded, { frame: brokerFrame, response }, this.#parts)
  }

  #finishHandshake({ header, body }: ReadableRequest, response: ResponseOf<typeof saslHandshake> | undefined): void {
    this.#isInHandshake = false
    if (header.apiVersion === 0 && response?.errorCode === 0)
      this.#saslTokensLeft = bareTokens.get((body as RequestOf<typeof saslHandshake>).mechanism) ?? 0
  }

  #onBrokerClosed(cause: Error | undefined): void {
    if (cause instanceof ClusterReplacedError || cause instanceof OtherClusterError) this.#parts.notice(cause.message)
    if (cause instanceof SlowClientEvicted) {
      // The client is not reading its responses, so there is no point in waiting until they have been sent.
      this.refused(cause.message)
      this.#client.close(cause.message)
    } else {
      // Unlike `close`, `finish` first sends the responses that have already arrived.
      this.#client.finish(new ConnectionLost('the broker has closed it', { cause }))
    }
  }
}

/** On a read-only connection, a Metadata request must not create topics. Turning that off may change the request's version. */
function rewriteForReadOnly(decoded: DecodedRequest): ReturnType<typeof withoutAutoCreation> | undefined {
  if (decoded.kind !== 'request' || decoded.api !== metadata) return undefined
  return withoutAutoCreation(decoded.header, decoded.body as RequestOf<typeof metadata>)
}

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))
