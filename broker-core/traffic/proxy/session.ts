// One client connection through the Kafka proxy. `serve` handles each request frame in these steps:
// 1. Injected faults may delay, change or fail the request.
// 2. `#admit` decodes it, and may reject it, for example a write on a read-only connection.
// 3. `#exchange` forwards it to the broker. In the response, `#rewriteResponse` replaces broker addresses by those of the proxy's ports.
// `traffic` records the requests and responses for monitoring.
import { unlessMalformed } from '../../kafka/base/bytes/wire-format-error.ts'
import type { Socket } from '../../kafka/env/network.ts'
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { type DecodedRequest, decodeResponse, encodeResponse } from '../../kafka/protocol/frames.ts'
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
import { addressFields } from './addresses.ts'
import { type BrokerLink, SlowClientEvicted, type Outgoing } from './broker-link.ts'
import { ClientLink, type ClientServer } from './client-link.ts'
import type { FrameBudget, Reservation } from './frame-budget.ts'
import { withSizePrefix } from './frame-reader.ts'
import type { KnownTopics } from './known-topics.ts'
import type { LocalPorts } from './local-ports.ts'
import { rewriteApiVersions } from './offered-versions.ts'
import type { OwnPorts } from './own-ports.ts'
import { withoutAutoCreation, onlyReads, authorizationError } from './read-only.ts'
import { bareTokens, handshakeRefusal, hasResponse, readRequest } from './requests.ts'
import { anyBroker, OtherClusterError, type ProxyEnv, type Upstream } from './upstream.ts'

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
  ended(session: Session): void
}

interface NewConnection {
  readonly socket: Socket
  readonly connectionId: number
  /** The broker that the client's port stands for, or `anyBroker`. */
  readonly nodeId: number
  readonly traffic: Traffic
}

type KnownRequest = Extract<DecodedRequest, { kind: 'request' }>
/** Holds the memory that is reserved for a response until the response has been sent to the client. */
type KeepReservation = (reservation: Reservation) => void

/** `reply` is the bytes for the client. `response` is their decoded body, or undefined if there is none or it was not decoded. */
interface RequestResult {
  readonly reply: ReplyChunks
  readonly response?: unknown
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
  /** Opened for the first request, so that nothing but Kafka's protocol reaches the cluster. */
  #opening: Promise<BrokerLink> | undefined
  #broker: BrokerLink | undefined
  /** How many raw SASL tokens the client will still send. After SaslHandshake version 0, they come without a request header. */
  #saslTokensLeft = 0
  #isInHandshake = false
  #end: ConnectionEnd | undefined
  #onClosed: ((end: ConnectionEnd) => void) | undefined

  constructor({ socket, connectionId, nodeId, traffic }: NewConnection, parts: SessionParts) {
    this.connectionId = connectionId
    this.remoteAddress = socket.remoteAddress
    this.#parts = parts
    this.#nodeId = nodeId
    this.#traffic = traffic
    this.#client = new ClientLink(socket, this, parts.requestBudget, parts.env.timers)
  }

  isClosed(): boolean {
    return this.#end !== undefined
  }

  whenClosed(listener: (end: ConnectionEnd) => void): void {
    this.#onClosed = listener
  }

  close(): void {
    this.#client.close('the proxy has ended')
  }

  serve(frame: Uint8Array, keepReservation: KeepReservation): ReplyChunks | Promise<ReplyChunks> {
    if (this.#opening === undefined && this.#parts.ownPorts.intercept(frame)) throw new Error('the proxy has reached itself')
    const handle = (): ReplyChunks | Promise<ReplyChunks> => {
      const { faults, topics } = this.#parts
      if (this.#saslTokensLeft > 0) return this.#forwardToken(frame, keepReservation)
      if (!faults.isOn) return this.#handleRequest(frame, keepReservation)
      const faultContext = {
        brokerId: this.#nodeId === anyBroker ? undefined : this.#nodeId,
        topicNames: topics.nameOf,
        traffic: this.#traffic,
      }
      return faults.handle(frame, this, faultContext, frameAfterFaults => this.#handleRequest(frameAfterFaults, keepReservation))
    }
    return this.#traffic.recording.handle(
      { apis: apisByKey, awaitsBareToken: () => this.#saslTokensLeft > 0, handle },
      frame,
      this,
    )
  }

  /** No further request is started during a SaslHandshake, because its response decides whether the next frame has a header. */
  isOneAtATime(): boolean {
    return this.#isInHandshake
  }

  /** Stops reading from the broker while the client is not reading its responses. */
  reading(isReading: boolean): void {
    this.#broker?.want(isReading)
  }

  /** Tells the user why the proxy is closing this connection. */
  refused(reason: string): void {
    this.#parts.notice(`closed a connection: ${reason}`)
  }

  /** Called once the client has disconnected. Closes the broker's connection too, and aborts it if the client's close was unclean. */
  ended(end: ConnectionEnd, closeError: Error | undefined): void {
    this.#end = end
    this.#onClosed?.(end)
    this.#parts.ended(this)
    this.#opening?.then(
      broker => (closeError === undefined ? broker.end() : broker.giveUp(closeError)),
      () => undefined,
    )
  }

  async #forwardToken(frame: Uint8Array, keepReservation: KeepReservation): Promise<ReplyChunks> {
    this.#saslTokensLeft -= 1
    const isHandshake = true
    const brokerToken = await this.#forward({ chunks: withSizePrefix(frame), expects: 'token' }, keepReservation, isHandshake)
    return withSizePrefix(brokerToken as Uint8Array)
  }

  /** Throws synchronously if the request must close the connection, so that no later request is started. */
  #handleRequest(frame: Uint8Array, keepReservation: KeepReservation): Promise<ReplyChunks> {
    const { decoded, expects, refusal } = this.#admit(frame)
    const recordedRequest = this.#traffic.requested(frame, decoded, this)
    const result = refusal === undefined ? this.#exchange(frame, decoded, expects, keepReservation) : Promise.resolve(refusal)
    return result.then(
      ({ reply, response }) => {
        // A reply that was not decoded is recorded in the same way as a connection that closes without a response.
        const isUndecoded = reply !== undefined && response === undefined
        if (recordedRequest !== undefined) this.#traffic.answered(recordedRequest, response, reply, isUndecoded)
        return reply
      },
      (error: unknown) => {
        const closesConnection = true
        if (recordedRequest !== undefined) this.#traffic.answered(recordedRequest, undefined, undefined, closesConnection)
        if (!(error instanceof ConnectionLost)) this.refused(messageOf(error))
        throw error
      },
    )
  }

  /** Decodes a request. `expects` is the correlation id of its response, and `refusal` is set if the proxy itself rejects it. */
  #admit(frame: Uint8Array) {
    try {
      const decoded = readRequest(frame)
      const expects = hasResponse(frame, decoded) ? decoded.header.correlationId : ('nothing' as const)
      return { decoded, expects, refusal: this.#findRejection(decoded, expects !== 'nothing') }
    } catch (error) {
      this.refused(messageOf(error))
      throw error
    }
  }

  /** Returns the error response to a request that must not be forwarded. Throws if the connection has to be closed instead. */
  #findRejection(decoded: DecodedRequest, expectsResponse: boolean): RequestResult | undefined {
    const { signsIn, notice } = this.#parts
    const isReadOnly = this.#parts.isReadOnly()
    if (isReadOnly && !onlyReads(decoded)) {
      const name = decoded.kind === 'unknown-api' ? `API ${decoded.header.apiKey}` : decoded.api.name
      const response = expectsResponse ? authorizationError(decoded) : undefined
      if (response === undefined) throw new Error(`the connection is read-only, and the client has sent ${name}`)
      notice(`refused ${name}: the connection is read-only`)
      return encodeResult(decoded as KnownRequest, response)
    }
    if (signsIn && decoded.header.apiKey === saslAuthenticate.key)
      throw new Error('the client has sent a token without a handshake')
    if (decoded.header.apiKey !== saslHandshake.key) return undefined
    if (decoded.kind !== 'request') throw new Error('the proxy cannot read this SaslHandshake')
    const { mechanism } = decoded.body as RequestOf<typeof saslHandshake>
    const refusal = handshakeRefusal(decoded.header.apiVersion, mechanism, { signsIn, isReadOnly })
    if (refusal !== undefined) notice(`refused a sign-in: ${refusal.reason}`)
    return refusal && encodeResult(decoded, refusal.response)
  }

  async #exchange(
    frame: Uint8Array,
    decoded: DecodedRequest,
    expects: Outgoing['expects'],
    keepReservation: KeepReservation,
  ): Promise<RequestResult> {
    const { header } = decoded
    const isReadOnly = this.#parts.isReadOnly()
    // On a read-only connection, a Metadata request must not create topics. Turning that off may change the request's version.
    const rewrittenRequest =
      isReadOnly && decoded.kind === 'request' && decoded.api === metadata
        ? withoutAutoCreation(header, decoded.body as RequestOf<typeof metadata>)
        : undefined
    this.#isInHandshake = header.apiKey === saslHandshake.key
    const reply = await this.#forward(
      { chunks: rewrittenRequest?.chunks ?? withSizePrefix(frame), expects },
      keepReservation,
      handshakeKeys.has(header.apiKey),
    )
    if (reply === undefined) return { reply: undefined }
    if (header.apiKey === apiVersions.key) return { reply: rewriteApiVersions(header, reply, isReadOnly) }
    if (decoded.kind !== 'request') return { reply: withSizePrefix(reply) }
    return await this.#rewriteResponse(decoded, rewrittenRequest?.version ?? header.apiVersion, reply)
  }

  /** Only responses that contain broker addresses are re-encoded, and their records are not copied. */
  #rewriteResponse(request: KnownRequest, version: number, frame: Uint8Array): RequestResult | Promise<RequestResult> {
    const { upstream, ports, topics } = this.#parts
    const decodeBody = (): unknown => decodeResponse(request.api, version, frame).body
    const brokerFields = addressFields.get(request.api.key)
    // A malformed response is passed on as it is, unless it may contain addresses. Decoding then throws, which closes the connection.
    const mayHaveAddresses = brokerFields !== undefined && version >= brokerFields.since
    const response = mayHaveAddresses ? decodeBody() : unlessMalformed(decodeBody)
    if (request.api === saslHandshake) this.#finishHandshake(request, response as ResponseOf<typeof saslHandshake> | undefined)
    if (request.api === metadata) topics.learn(response as ResponseOf<typeof metadata>)
    const brokers = response === undefined ? [] : (brokerFields?.brokersIn(response) ?? [])
    if (brokerFields === undefined || (brokers.length === 0 && request.api !== metadata))
      return { reply: withSizePrefix(frame), response }
    upstream.learn(brokers)
    const encodeWithProxyAddresses = () => encodeResult(request, brokerFields.replaced(response, ports.addressOf))
    // A broker that the proxy has not seen before needs a local port first.
    return brokers.every(it => ports.has(it.nodeId))
      ? encodeWithProxyAddresses()
      : ports.open(brokers.map(it => it.nodeId)).then(encodeWithProxyAddresses)
  }

  #finishHandshake({ header, body }: KnownRequest, response: ResponseOf<typeof saslHandshake> | undefined): void {
    this.#isInHandshake = false
    if (header.apiVersion === 0 && response?.errorCode === 0)
      this.#saslTokensLeft = bareTokens.get((body as RequestOf<typeof saslHandshake>).mechanism) ?? 0
  }

  async #forward(outgoing: Outgoing, keepReservation: KeepReservation, isHandshake: boolean): Promise<Uint8Array | undefined> {
    const send = (broker: BrokerLink) => {
      // Any request other than those of the handshake shows that the client has finished authenticating.
      if (!isHandshake) broker.authenticated()
      return broker.send(outgoing)
    }
    const reply = await (this.#broker === undefined ? (this.#opening ??= this.#open()).then(send) : send(this.#broker))
    if (reply?.reservation !== undefined) keepReservation(reply.reservation)
    return reply?.frame
  }

  #open(): Promise<BrokerLink> {
    const opening = this.#parts.upstream.open(this.#nodeId).catch((error: unknown) => {
      const target = this.#nodeId === anyBroker ? 'the cluster' : `broker ${this.#nodeId}`
      this.#parts.notice(error instanceof ClusterReplacedError ? error.message : `cannot reach ${target}: ${messageOf(error)}`)
      throw new ConnectionLost(`the proxy cannot reach ${target}`)
    })
    // Once `#broker` is set, requests are sent at once. It is set in the same batch of promise callbacks that sends the waiting
    // requests, so no later request can overtake them.
    opening.then(
      broker => {
        this.#broker = broker
        void broker.closed.then(cause => this.#onBrokerClosed(cause))
      },
      () => undefined,
    )
    return opening
  }

  #onBrokerClosed(cause: Error | undefined): void {
    if (cause instanceof ClusterReplacedError || cause instanceof OtherClusterError) this.#parts.notice(cause.message)
    if (!(cause instanceof SlowClientEvicted))
      return this.#client.finish(new ConnectionLost('the broker has closed it', { cause }))
    this.refused(cause.message)
    this.#client.close(cause.message)
  }
}

const encodeResult = ({ api, header }: KnownRequest, response: unknown): RequestResult => ({
  response,
  reply: encodeResponse(api, header.apiVersion, header.correlationId, response),
})

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))
