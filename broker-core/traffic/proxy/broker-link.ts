// The proxy's connection to a broker, which serves one client connection. It carries the client's requests and a few of the proxy's
// *own* requests, such as Metadata and SASL. Responses are matched to requests by order, so two requests may have the same correlation id.
// The client's requests are *held* back while the proxy authenticates or checks the cluster id. Example: a Produce request arrives during
// re-authentication. It waits in a queue, and is written when the proxy's SASL exchange has finished.
import { WireFormatError } from '../../kafka/base/bytes/wire-format-error.ts'
import { Fifo } from '../../kafka/base/fifo.ts'
import { endpointText } from '../../kafka/env/address-mapping.ts'
import type { Env } from '../../kafka/env/env.ts'
import type { Endpoint, NetworkError, Socket } from '../../kafka/env/network.ts'
import type { Api, RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { correlationIdOf, decodeResponse, encodeRequest } from '../../kafka/protocol/frames.ts'
import { metadata } from '../../kafka/protocol/messages/03-metadata.ts'
import { type ApiRanges, requestApiRanges } from '../../kafka/wire/api-ranges.ts'
import { ConnectionLost } from '../../kafka/wire/connection-errors.ts'
import { replyMemory } from '../../kafka/wire/inbound-memory.ts'
import { openSession } from '../../kafka/wire/outbound-connection.ts'
import type { SaslCredentials } from '../../kafka/wire/sasl-client.ts'
import type { FrameBudget, Reservation } from './frame-budget.ts'
import { FrameReader } from './frame-reader.ts'

export const proxyClientId = 'brokerbench-proxy'
export const responseBytesMax = 256 * 1024 * 1024
/** The timeout of a graceful close. A socket that is still open after this time is destroyed. */
export const closeTimeoutMs = 30_000
const correlationIdBytes = 4
/** The range for the first correlation id of the proxy's own requests. It leaves room to count up within an int32. */
const firstOwnIdMin = 2 ** 30
const firstOwnIdChoices = 2 ** 29

/** The client was too slow to read a large response, whose memory other connections were waiting for. */
export class SlowClientEvicted extends Error {}

interface BrokerResponse {
  readonly frame: Uint8Array
  /** A large frame holds a share of the proxy's memory budget. The receiver must release it. */
  readonly reservation: Reservation | undefined
}

export interface Outgoing {
  readonly chunks: readonly Uint8Array[]
  /** The expected reply: a response with this correlation id, a raw SASL token, or nothing (`acks=0`). */
  readonly expects: number | 'token' | 'nothing'
}

/** A request that is waiting to be sent, or for its response. */
interface PendingRequest extends Outgoing {
  resolve(response: BrokerResponse | undefined): void
  reject(reason: Error): void
}

export type MetadataTopics = RequestOf<typeof metadata>['topics']

/** Builds a request that does not create topics. Before v4, the protocol has no way to turn that off, so the field has to stay true. */
export const metadataRequest = (version: number, topics: MetadataTopics): RequestOf<typeof metadata> => ({
  ...metadata.request.zero,
  topics,
  allowAutoTopicCreation: version < 4,
})

type LinkEnv = Pick<Env, 'timers' | 'random' | 'digest'>

/**
 * The proxy can close the connection gracefully with `end`, or abort it with `giveUp`. However it closes, `#onClosed` rejects the pending
 * requests. Their queues need no limit here, because the client's connection limits its requests in flight.
 */
export class BrokerLink {
  readonly endpoint: Endpoint
  /** Resolves when the connection has closed, with the error if it failed. */
  readonly closed: Promise<Error | undefined>
  /**
   * The correlation id of the proxy's first own request, chosen at random. If a request with this id arrives at one of the proxy's
   * ports, the proxy knows that it has connected to itself.
   */
  readonly firstOwnId: number
  readonly #socket: Socket
  readonly #env: LinkEnv
  readonly #reader: FrameReader
  readonly #awaitingResponse = new Fifo<PendingRequest>()
  /** Requests without a response (`acks=0`) that the socket has not flushed yet. */
  readonly #unflushed = new Set<PendingRequest>()
  /** The client's requests that are being held back. Undefined while requests are written at once. */
  #heldRequests: PendingRequest[] | undefined
  /** The reason that was given to `giveUp`. It is set before the socket has closed. */
  #abortReason: Error | undefined
  /** Set once the connection has closed. All further requests are rejected with it. */
  #closedError: ConnectionLost | undefined
  #nextOwnId: number
  /** The API versions that the broker supports. */
  #apiRanges: Promise<ApiRanges> | undefined
  /** The check that waits for the client to authenticate. */
  #postponedCheck: (() => Promise<unknown>) | undefined
  /** True once `end` has been called. */
  #isEnding = false

  constructor(socket: Socket, endpoint: Endpoint, budget: FrameBudget, env: LinkEnv) {
    this.endpoint = endpoint
    this.#socket = socket
    this.#env = env
    this.firstOwnId = firstOwnIdMin + Math.floor(env.random.fraction() * firstOwnIdChoices)
    this.#nextOwnId = this.firstOwnId
    this.#reader = new FrameReader(socket, {
      budget,
      frameBytesMax: responseBytesMax,
      allocate: replyMemory,
      take: (frame, reservation) => this.#onResponse(frame, reservation),
      // The memory budget has revoked the reservation of a response that the client is not reading.
      evicted: () => this.giveUp(new SlowClientEvicted('the client has not read a large response, and has kept others waiting')),
    })
    this.closed = new Promise(resolve =>
      socket.setHandlers({ data: bytes => this.#onData(bytes), drained() {}, closed: error => resolve(this.#onClosed(error)) }),
    )
  }

  /**
   * Resolves with the response or, if there is none, when the chunks have been sent. Rejects with ConnectionLost.
   * The proxy's own requests are sent even while those of the client are held back.
   */
  send({ chunks, expects }: Outgoing, isOwnRequest = false): Promise<BrokerResponse | undefined> {
    return new Promise((resolve, reject) => {
      const entry = { chunks, expects, resolve, reject }
      if (isOwnRequest || this.#heldRequests === undefined) this.#write(entry)
      else this.#heldRequests.push(entry)
    })
  }

  /** Authenticates, and re-authenticates before each session expires. Rejects if the first authentication fails. */
  async signIn(credentials: SaslCredentials): Promise<void> {
    const ranges = await this.apiRanges()
    // The SASL client uses this link through the following interface.
    const connection = {
      endpoint: this.endpoint,
      closed: this.closed,
      call: <A extends Api>(api: A, version: number, request: RequestOf<A>) => this.#call(api, version, request),
      giveUp: (reason: Error) => this.giveUp(reason),
      negotiatedVersion: ranges.newest,
      hold: () => this.#holdClientRequests(),
    }
    await openSession(connection, credentials, this.#env)
  }

  /** Sends ApiVersions, once. Every broker knows version 0, and some close the connection on newer ones. */
  apiRanges(): Promise<ApiRanges> {
    this.#apiRanges ??= requestApiRanges({ call: (api, version, request) => this.#call(api, version, request) }, 0)
    return this.#apiRanges
  }

  /** Sends a Metadata request on the proxy's own behalf. */
  async requestMetadata(topics: MetadataTopics): Promise<ResponseOf<typeof metadata>> {
    const version = (await this.apiRanges()).newest(metadata)
    if (version === undefined) throw new Error(`${endpointText(this.endpoint)} is a controller: name a broker`)
    return await this.#call(metadata, version, metadataRequest(version, topics))
  }

  /**
   * Postpones a check, such as that of the cluster id, until `authenticated` is called. The broker responds to no other request before
   * the client has completed its SASL exchange.
   */
  checkAfterAuthentication(check: () => Promise<unknown>): void {
    this.#postponedCheck = check
  }

  /** Runs the postponed check, if there is one. The client's requests are held back until it has passed, and never sent if it fails. */
  authenticated(): void {
    const check = this.#postponedCheck
    if (check === undefined) return
    this.#postponedCheck = undefined
    const release = this.#holdClientRequests()
    check().then(release, (error: Error) => {
      this.giveUp(error)
      // Releasing the requests after the connection has closed rejects them.
      void this.closed.then(release)
    })
  }

  /** Pauses (false) or resumes (true) reading responses. This applies backpressure to the broker while the client is not reading. */
  want(isWanted: boolean): void {
    this.#reader.want(isWanted)
  }

  /** Closes the connection after the pending writes. */
  end(): void {
    // Reading may have been paused for the client's sake, and is resumed.
    this.#reader.want(true)
    this.#isEnding = true
    // If requests are being held back, the socket is closed when they have been written.
    if (this.#heldRequests === undefined) this.#socket.end()
    const cancelCloseTimeout = this.#env.timers.after(closeTimeoutMs, () => this.#socket.destroy())
    void this.closed.then(cancelCloseTimeout)
  }

  /** Aborts the connection. All pending requests then fail with this reason. */
  giveUp(reason: Error): void {
    this.#abortReason ??= reason
    resetSocket(this.#socket)
  }

  async #call<A extends Api>(api: A, version: number, request: RequestOf<A>): Promise<ResponseOf<A>> {
    const correlationId = this.#nextOwnId++
    const chunks = encodeRequest(api, version, { correlationId, clientId: proxyClientId }, request)
    const isOwnRequest = true
    const { frame, reservation } = (await this.send({ chunks, expects: correlationId }, isOwnRequest)) as BrokerResponse
    reservation?.release()
    return decodeResponse<ResponseOf<A>>(api, version, frame).body
  }

  /** Queues the client's requests until the returned function is called. */
  #holdClientRequests(): () => void {
    const held: PendingRequest[] = []
    this.#heldRequests = held
    return () => {
      this.#heldRequests = undefined
      for (const entry of held) this.#write(entry)
      if (this.#isEnding) this.#socket.end()
    }
  }

  #write(entry: PendingRequest): void {
    if (this.#closedError !== undefined) return entry.reject(this.#closedError)
    if (entry.expects === 'nothing') return this.#writeWithoutResponse(entry)
    this.#awaitingResponse.push(entry)
    this.#socket.write(entry.chunks)
  }

  #writeWithoutResponse(entry: PendingRequest): void {
    this.#unflushed.add(entry)
    this.#socket.write(entry.chunks, () => {
      this.#unflushed.delete(entry)
      entry.resolve(undefined)
    })
  }

  #onData(bytes: Uint8Array): void {
    try {
      if (this.#abortReason === undefined) this.#reader.push(bytes)
    } catch (error) {
      if (!(error instanceof WireFormatError)) throw error
      this.giveUp(error)
    }
  }

  #onResponse(frame: Uint8Array, reservation: Reservation | undefined): void {
    const entry = this.#awaitingResponse.first()
    if (entry === undefined || !isResponseTo(entry, frame)) {
      reservation?.release()
      throw new WireFormatError('the broker has sent a response that nobody asked for')
    }
    this.#awaitingResponse.shift()
    entry.resolve({ frame, reservation })
  }

  #onClosed(error: NetworkError | undefined): Error | undefined {
    const cause = this.#abortReason ?? error
    this.#closedError = new ConnectionLost(cause?.message ?? 'the broker has closed the connection', { cause })
    this.#reader.stop()
    for (const entry of [...this.#awaitingResponse.clear(), ...this.#unflushed]) entry.reject(this.#closedError)
    return cause
  }
}

/** A raw SASL token has no header, so any frame is accepted for it. Other responses begin with their correlation id. */
function isResponseTo({ expects }: Outgoing, frame: Uint8Array): boolean {
  if (expects === 'token') return true
  return frame.length >= correlationIdBytes && expects === correlationIdOf(frame)
}

/** Closes the socket with a TCP reset, if it supports that. */
export const resetSocket = (socket: Socket): void => (socket.reset === undefined ? socket.destroy() : socket.reset())
