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
  readonly upstream: Upstream
  readonly ports: LocalPorts
  readonly ownPorts: OwnPorts
  readonly topics: KnownTopics
  readonly faults: RequestFaults
  readonly requestBudget: FrameBudget
  readonly signsIn: boolean
  isReadOnly(): boolean
  notice(sentence: string): void
  ended(session: Session): void
}

interface Arrival {
  readonly socket: Socket
  readonly connectionId: number
  readonly nodeId: number
  readonly traffic: Traffic
}

type KnownRequest = Extract<DecodedRequest, { kind: 'request' }>
type Keep = (reservation: Reservation) => void

/** `response` is undefined if there is none, or if it could not be decoded. */
interface Answered {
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
  #tokensLeft = 0
  #isInHandshake = false
  #end: ConnectionEnd | undefined
  #onClosed: ((end: ConnectionEnd) => void) | undefined

  constructor({ socket, connectionId, nodeId, traffic }: Arrival, parts: SessionParts) {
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

  serve(frame: Uint8Array, keep: Keep): ReplyChunks | Promise<ReplyChunks> {
    if (this.#opening === undefined && this.#parts.ownPorts.intercept(frame)) throw new Error('the proxy has reached itself')
    const handle = (): ReplyChunks | Promise<ReplyChunks> => {
      const { faults, topics } = this.#parts
      if (this.#tokensLeft > 0) return this.#passToken(frame, keep)
      if (!faults.isOn) return this.#passOn(frame, keep)
      const faultContext = {
        brokerId: this.#nodeId === anyBroker ? undefined : this.#nodeId,
        topicNames: topics.nameOf,
        traffic: this.#traffic,
      }
      return faults.handle(frame, this, faultContext, given => this.#passOn(given, keep))
    }
    return this.#traffic.recording.handle({ apis: apisByKey, awaitsBareToken: () => this.#tokensLeft > 0, handle }, frame, this)
  }

  /** The response to a handshake decides whether the next frame has a header. */
  isOneAtATime(): boolean {
    return this.#isInHandshake
  }

  reading(isReading: boolean): void {
    this.#broker?.want(isReading)
  }

  refused(reason: string): void {
    this.#parts.notice(`closed a connection: ${reason}`)
  }

  ended(end: ConnectionEnd, broken: Error | undefined): void {
    this.#end = end
    this.#onClosed?.(end)
    this.#parts.ended(this)
    this.#opening?.then(
      broker => (broken === undefined ? broker.end() : broker.giveUp(broken)),
      () => undefined,
    )
  }

  async #passToken(frame: Uint8Array, keep: Keep): Promise<ReplyChunks> {
    this.#tokensLeft -= 1
    return withSizePrefix((await this.#forward({ chunks: withSizePrefix(frame), expects: 'token' }, keep, true)) as Uint8Array)
  }

  /** Throws synchronously if the request must close the connection, so that no later request is started. */
  #passOn(frame: Uint8Array, keep: Keep): Promise<ReplyChunks> {
    const { decoded, expects, refusal } = this.#admit(frame)
    const seen = this.#traffic.requested(frame, decoded, this)
    return (refusal === undefined ? this.#exchange(frame, decoded, expects, keep) : Promise.resolve(refusal)).then(
      ({ reply, response }) => {
        if (seen !== undefined) this.#traffic.answered(seen, response, reply, reply !== undefined && response === undefined)
        return reply
      },
      (error: unknown) => {
        if (seen !== undefined) this.#traffic.answered(seen, undefined, undefined, true)
        if (!(error instanceof ConnectionLost)) this.refused(messageOf(error))
        throw error
      },
    )
  }

  #admit(frame: Uint8Array) {
    try {
      const decoded = readRequest(frame)
      const expects = hasResponse(frame, decoded) ? decoded.header.correlationId : ('nothing' as const)
      return { decoded, expects, refusal: this.#refusal(decoded, expects !== 'nothing') }
    } catch (error) {
      this.refused(messageOf(error))
      throw error
    }
  }

  #refusal(decoded: DecodedRequest, isAnswered: boolean): Answered | undefined {
    const { signsIn, notice } = this.#parts
    const isReadOnly = this.#parts.isReadOnly()
    if (isReadOnly && !onlyReads(decoded)) {
      const name = decoded.kind === 'unknown-api' ? `API ${decoded.header.apiKey}` : decoded.api.name
      const response = isAnswered ? authorizationError(decoded) : undefined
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

  async #exchange(frame: Uint8Array, decoded: DecodedRequest, expects: Outgoing['expects'], keep: Keep): Promise<Answered> {
    const { header } = decoded
    const isReadOnly = this.#parts.isReadOnly()
    const changed =
      isReadOnly && decoded.kind === 'request' && decoded.api === metadata
        ? withoutAutoCreation(header, decoded.body as RequestOf<typeof metadata>)
        : undefined
    this.#isInHandshake = header.apiKey === saslHandshake.key
    const reply = await this.#forward(
      { chunks: changed?.chunks ?? withSizePrefix(frame), expects },
      keep,
      handshakeKeys.has(header.apiKey),
    )
    if (reply === undefined) return { reply: undefined }
    if (header.apiKey === apiVersions.key) return { reply: rewriteApiVersions(header, reply, isReadOnly) }
    if (decoded.kind !== 'request') return { reply: withSizePrefix(reply) }
    return await this.#passBack(decoded, changed?.version ?? header.apiVersion, reply)
  }

  /** Only responses that contain broker addresses are re-encoded, and their records are not copied. */
  #passBack(request: KnownRequest, version: number, frame: Uint8Array): Answered | Promise<Answered> {
    const { upstream, ports, topics } = this.#parts
    const read = (): unknown => decodeResponse(request.api, version, frame).body
    const fields = addressFields.get(request.api.key)
    const response = fields !== undefined && version >= fields.since ? read() : unlessMalformed(read)
    if (request.api === saslHandshake) this.#handshakeEnded(request, response as ResponseOf<typeof saslHandshake> | undefined)
    if (request.api === metadata) topics.learn(response as ResponseOf<typeof metadata>)
    const brokers = response === undefined ? [] : (fields?.brokersIn(response) ?? [])
    if (fields === undefined || (brokers.length === 0 && request.api !== metadata))
      return { reply: withSizePrefix(frame), response }
    upstream.learn(brokers)
    const rewritten = () => encodeResult(request, fields.replaced(response, ports.addressOf))
    return brokers.every(it => ports.has(it.nodeId)) ? rewritten() : ports.open(brokers.map(it => it.nodeId)).then(rewritten)
  }

  #handshakeEnded({ header, body }: KnownRequest, response: ResponseOf<typeof saslHandshake> | undefined): void {
    this.#isInHandshake = false
    if (header.apiVersion === 0 && response?.errorCode === 0)
      this.#tokensLeft = bareTokens.get((body as RequestOf<typeof saslHandshake>).mechanism) ?? 0
  }

  async #forward(outgoing: Outgoing, keep: Keep, isHandshake: boolean): Promise<Uint8Array | undefined> {
    const send = (broker: BrokerLink) => {
      if (!isHandshake) broker.authenticated()
      return broker.send(outgoing)
    }
    const reply = await (this.#broker === undefined ? (this.#opening ??= this.#open()).then(send) : send(this.#broker))
    if (reply?.reservation !== undefined) keep(reply.reservation)
    return reply?.frame
  }

  #open(): Promise<BrokerLink> {
    const opening = this.#parts.upstream.open(this.#nodeId).catch((error: unknown) => {
      const who = this.#nodeId === anyBroker ? 'the cluster' : `broker ${this.#nodeId}`
      this.#parts.notice(error instanceof ClusterReplacedError ? error.message : `cannot reach ${who}: ${messageOf(error)}`)
      throw new ConnectionLost(`the proxy cannot reach ${who}`)
    })
    // This runs in the same batch of callbacks as the waiting requests, so no later request can overtake them.
    opening.then(
      broker => {
        this.#broker = broker
        void broker.closed.then(cause => this.#brokerClosed(cause))
      },
      () => undefined,
    )
    return opening
  }

  #brokerClosed(cause: Error | undefined): void {
    if (cause instanceof ClusterReplacedError || cause instanceof OtherClusterError) this.#parts.notice(cause.message)
    if (!(cause instanceof SlowClientEvicted))
      return this.#client.finish(new ConnectionLost('the broker has closed it', { cause }))
    this.refused(cause.message)
    this.#client.close(cause.message)
  }
}

const encodeResult = ({ api, header }: KnownRequest, response: unknown): Answered => ({
  response,
  reply: encodeResponse(api, header.apiVersion, header.correlationId, response),
})

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))
