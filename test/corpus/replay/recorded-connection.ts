import { decodeRequest, decodeResponse, type DecodedRequest } from '../../../broker-core/kafka/protocol/frames.ts'
import { produce } from '../../../broker-core/kafka/protocol/messages/00-produce.ts'
import { apisByKey } from '../../../broker-core/kafka/protocol/registry.ts'
import type { ConnectionEnd } from '../../../broker-core/kafka/wire/inbound-connection.ts'
import type { Exchange, Peer } from '../../../broker-core/traffic/exchange.ts'
import type { Traffic } from '../../../broker-core/traffic/traffic.ts'

const sizeField = new Uint8Array(4)

const hasResponse = (request: DecodedRequest): boolean =>
  request.kind !== 'request' || request.api !== produce || (request.body as { readonly acks: number }).acks !== 0

/** Shows the frames of one connection to the traffic observer. Like a broker, it starts a request once the previous one is complete. */
export class RecordedConnection implements Peer {
  readonly connectionId: number
  readonly principal = 'User:ANONYMOUS'
  readonly remoteAddress: string
  readonly #traffic: Traffic
  readonly #waiting: Uint8Array[] = []
  readonly #closeListeners: ((end: ConnectionEnd) => void)[] = []
  #inProgress: { readonly exchange: Exchange | undefined } | undefined
  #isClosed = false

  constructor(connectionId: number, traffic: Traffic) {
    this.connectionId = connectionId
    this.remoteAddress = `127.0.0.1:${40_000 + connectionId}`
    this.#traffic = traffic
  }

  readonly isClosed = (): boolean => this.#isClosed
  readonly whenClosed = (listener: (end: ConnectionEnd) => void): void => void this.#closeListeners.push(listener)

  request(frame: Uint8Array): void {
    this.#waiting.push(frame)
    this.#startNext()
  }

  respond(frame: Uint8Array): void {
    const exchange = this.#inProgress?.exchange
    if (exchange !== undefined)
      this.#traffic.answered(exchange, decodeResponse(exchange.api, exchange.version, frame).body, [sizeField, frame])
    this.#inProgress = undefined
    this.#startNext()
  }

  close(end: ConnectionEnd): void {
    this.#isClosed = true
    for (const listener of this.#closeListeners) listener(end)
    const exchange = this.#inProgress?.exchange
    if (exchange !== undefined) this.#traffic.answered(exchange, undefined, undefined, true)
  }

  #startNext(): void {
    while (this.#inProgress === undefined) {
      const frame = this.#waiting.shift()
      if (frame === undefined) return
      const request = decodeRequest(frame, apisByKey)
      const exchange = this.#traffic.requested(frame, request, this)
      if (hasResponse(request)) this.#inProgress = { exchange }
      else if (exchange !== undefined) this.#traffic.answered(exchange, undefined, undefined)
    }
  }
}
