// The broker's side of one client connection through the proxy. The connection to the broker (a `BrokerLink`) is opened only when the
// first request is forwarded, so that nothing but Kafka's protocol reaches the cluster. Requests that arrive while it is being opened wait
// for it, and keep their order.
import { ClusterReplacedError } from '../../kafka/wire/cluster-pin.ts'
import { ConnectionLost } from '../../kafka/wire/connection-errors.ts'
import type { BrokerLink, Outgoing } from './broker-link.ts'
import type { Reservation } from './frame-budget.ts'
import { bootstrapNodeId, type Upstream } from './upstream.ts'

/** Takes over the memory that is reserved for a large response, and releases it when the response has been sent to the client. */
export type KeepReservation = (reservation: Reservation) => void

interface LinkListener {
  /** Shows a message to the user. */
  notice(sentence: string): void
  /** Called when the open connection has closed, with the error if it failed. */
  closed(cause: Error | undefined): void
}

export class LazyBrokerLink {
  readonly #upstream: Upstream
  /** The id of the broker, or `bootstrapNodeId` for a client of the bootstrap port. */
  readonly #nodeId: number
  readonly #listener: LinkListener
  /** Set by the first request. */
  #opening: Promise<BrokerLink> | undefined
  /** Set when `#opening` has resolved. */
  #link: BrokerLink | undefined

  constructor(upstream: Upstream, nodeId: number, listener: LinkListener) {
    this.#upstream = upstream
    this.#nodeId = nodeId
    this.#listener = listener
  }

  /** Whether `forward` has been called. */
  get isUsed(): boolean {
    return this.#opening !== undefined
  }

  /**
   * Resolves with the broker's response, or with undefined if the request has none. ApiVersions and SASL requests belong to the phase
   * 'handshake'. Any other request shows that the client has finished authenticating.
   */
  async forward(
    outgoing: Outgoing,
    phase: 'handshake' | 'authenticated',
    keepReservation: KeepReservation,
  ): Promise<Uint8Array | undefined> {
    const send = (link: BrokerLink): ReturnType<BrokerLink['send']> => {
      if (phase === 'authenticated') link.authenticated()
      return link.send(outgoing)
    }
    this.#opening ??= this.#open()
    const response = await (this.#link === undefined ? this.#opening.then(send) : send(this.#link))
    if (response?.reservation !== undefined) keepReservation(response.reservation)
    return response?.frame
  }

  /** Pauses (false) or resumes (true) reading responses. */
  want(isWanted: boolean): void {
    this.#link?.want(isWanted)
  }

  /** Closes the connection after its pending writes, or aborts it if there is an error. */
  close(closeError: Error | undefined): void {
    this.#opening?.then(
      link => (closeError === undefined ? link.end() : link.giveUp(closeError)),
      () => undefined,
    )
  }

  #open(): Promise<BrokerLink> {
    const opening = this.#upstream.open(this.#nodeId).catch((error: unknown) => {
      const target = this.#nodeId === bootstrapNodeId ? 'the cluster' : `broker ${this.#nodeId}`
      const reason = error instanceof Error ? error.message : String(error)
      this.#listener.notice(error instanceof ClusterReplacedError ? reason : `cannot reach ${target}: ${reason}`)
      throw new ConnectionLost(`the proxy cannot reach ${target}`)
    })
    // Once `#link` is set, requests are sent at once. It is set in the same batch of promise callbacks that sends the waiting requests,
    // so no later request can overtake them. A failure is ignored here, because `forward` rejects with it.
    opening.then(
      link => {
        this.#link = link
        void link.closed.then(cause => this.#listener.closed(cause))
      },
      () => undefined,
    )
    return opening
  }
}
