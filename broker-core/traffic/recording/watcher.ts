// One subscriber to a broker's live list of requests. It buffers the requests of the clients that it has selected, until it polls for
// them. Under heavy traffic it takes only a sample, limited by a token bucket (the allowance). Times are monotonic.

import { estimateMemory, type RecordedRequest } from './recorded-request.ts'
import { Ring } from './ring.ts'

/** What was recorded for a watcher since its last poll. */
export interface RecordedRequests {
  /** True if recording has just started: the watcher is new, its lease had expired, or the broker is new. */
  readonly isFirst: boolean
  readonly requests: readonly RecordedRequest[]
  /** Requests that arrived too fast to be recorded, or were evicted. */
  readonly dropped: number
}

/** The sender of a request. A client's `key` combines its client id, host, user and library. The last two are unknown at first. */
export type RequestSender = { readonly key: string } | { readonly clientId: string; readonly host: string }

/** The lease: a watcher that has not polled for this long is dropped. */
export const leaseMs = 10_000
/** Recording a request costs more than serving a small one, so heavy traffic is only sampled. */
export const recordedPerSecond = 200
/** The largest burst that is recorded: the size of a full allowance, and of the buffer. */
export const recordedAtOnce = 2_000
/** This much of the allowance is reserved for connections that send little, so that busy ones do not hide them. */
const quietReserve = 200

const bufferBytesMax = 8_000_000

const newRing = () => new Ring<RecordedRequest>(recordedAtOnce, bufferBytesMax)

export class Watcher {
  /** The keys of the selected clients, or null for all clients. */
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

  /** Whether the sender is one of the selected clients. */
  wants(sender: RequestSender): boolean {
    if (this.#keys === null) return true
    if ('key' in sender) return this.#keys.includes(sender.key)
    // A key is a JSON array such as ["billing","10.0.0.1","alice","java"], so it must begin with ["billing","10.0.0.1",
    const keyPrefix = `${JSON.stringify([sender.clientId, sender.host]).slice(0, -1)},`
    return this.#keys.some(key => key.startsWith(keyPrefix))
  }

  /** Uses up some allowance and returns true, or counts the request as dropped. A quiet connection may also use the reserve. */
  tryAdmit(isQuiet: boolean): boolean {
    const isAdmitted = this.#allowance >= (isQuiet ? 1 : quietReserve + 1)
    if (isAdmitted) this.#allowance -= 1
    else this.#skipped += 1
    return isAdmitted
  }

  add(request: RecordedRequest): void {
    this.#lastId += 1
    this.#ring.add(this.#lastId, request, estimateMemory(request))
  }

  /** The poll: returns and clears the buffer. It also renews the lease and refills the allowance. */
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
