// Injects the user's faults into client requests. One field of a fault says what it does:
// - `error` responds with that error, and `duplicate` writes produced records twice. Each of these has a file of its own.
// - `lose` closes the connection, `silent` stops responding on it, and `delay` holds the response back. These three *disturb* a request,
//   which means that they leave its content alone.
// A request that a fault is applied to is a *hit*. `takeHit` counts one, and returns false once the fault's `count` is used up.
// `passOn` hands a request frame to the next fault, and finally to the broker, and returns the reply.
import type { Env } from '../../kafka/env/env.ts'
import { apisByKey } from '../../kafka/protocol/registry.ts'
import type { ReplyChunks } from '../../kafka/wire/reply-slots.ts'
import type { Peer, TopicNames } from '../exchange.ts'
import type { StreamsTopologies } from '../groups/heartbeats.ts'
import type { JournalWriter } from '../journal/journal-writer.ts'
import { tryReadHeader } from '../recording/recorded-request.ts'
import { type ActiveFault, delayByFault, takeHit } from './active-fault.ts'
import { produceTwice } from './duplicate-records.ts'
import { delayMsOf, type Fault, kindOf, faultDurationMs } from './fault.ts'
import {
  type HitRequest,
  type PendingReply,
  type MatchedRequest,
  ClosedByFault,
  tryDecodeRequest,
  type PassOn,
  decodeReply,
} from './matched-request.ts'
import { readFailuresByApi } from './failed-reads.ts'
import { matchesGroup } from './fault-targets.ts'
import { injectError } from './inject-error.ts'
import { asRequestFault, matchesRequestHeader, namesFaultTopic } from './request-selectors.ts'
import { type Body, nameOfPart } from './topic-parts.ts'

/** The broker or proxy port that received a request. */
export interface FaultContext {
  /** Undefined on the bootstrap port of a proxy. */
  readonly brokerId: number | undefined
  readonly topicNames: TopicNames
  /** The topologies of Kafka Streams applications, for the journal in which a scenario records requests. */
  readonly topologies?: StreamsTopologies
  /** Is notified of each hit, so that the diagnosis knows what the client actually received. */
  readonly traffic?: { faultHit(peer: Connection, request: HitRequest, fault: Fault): void }
}

type Connection = Pick<Peer, 'isClosed'>

/**
 * Whether the frame starts with API key 1. A Fetch can wait for records, so faults are applied when it completes. Otherwise a Fetch that
 * was already waiting when a fault began would deliver its records unaffected.
 */
export const isFetch = (frame: Uint8Array): boolean => frame[1] === 1 && frame[0] === 0

/** Applies faults to the requests of a broker or of a proxy. */
export class RequestFaults {
  /** Set while a test scenario is running. The caller of `handle` then records each request in it. This class does not use it. */
  journal: JournalWriter | undefined
  readonly #env: Pick<Env, 'clock' | 'timers' | 'crc32c'>
  #faults: readonly ActiveFault[] = []
  /** Connections whose requests get no response. Each promise rejects when its connection is to be closed. */
  readonly #silencedConnections = new Map<Connection, Promise<never>>()
  #isOn = false

  constructor(env: Pick<Env, 'clock' | 'timers' | 'crc32c'>) {
    this.#env = env
  }

  /** Whether there is any fault or silenced connection. While this is false, `handle` needs to be called only for Fetch requests. */
  get isOn(): boolean {
    return this.#isOn
  }

  /** Replaces the faults. Those that do not affect requests are ignored. */
  set(all: readonly ActiveFault[]): void {
    const faults = all.flatMap(asRequestFault)
    // Delays come first, so that they also apply to the responses of other faults.
    const delays = faults.filter(it => kindOf(it.fault) === 'delay')
    const others = faults.filter(it => kindOf(it.fault) !== 'delay')
    this.#faults = [...delays, ...others]
    this.#updateIsOn()
  }

  /**
   * Takes a request frame without its size prefix. `passOn` is called synchronously or not at all, so requests keep their order; only a
   * `duplicate` fault calls it a second time. Throws or rejects with ClosedByFault. The caller must send replies in request order.
   */
  handle(frame: Uint8Array, connection: Connection, context: FaultContext, passOn: PassOn): PendingReply {
    // On a silenced connection, every request gets the same promise, which never resolves.
    const silence = this.#silencedConnections.get(connection)
    if (silence !== undefined) return silence
    if (!isFetch(frame)) return this.#applyFaults(frame, connection, context, passOn)
    // A Fetch goes to the broker first. The faults then run as usual, except that passing the request on returns the existing reply.
    const applyToReply = (reply: ReplyChunks) => (this.#isOn ? this.#applyFaults(frame, connection, context, () => reply) : reply)
    const pendingReply = passOn(frame)
    return pendingReply instanceof Promise ? pendingReply.then(applyToReply) : applyToReply(pendingReply)
  }

  #applyFaults(frame: Uint8Array, connection: Connection, context: FaultContext, passOn: PassOn): PendingReply {
    const header = tryReadHeader(frame)
    const api = header && apisByKey.get(header.apiKey)?.name
    // Faults never apply to unknown requests, or to authentication.
    if (header === undefined || api === undefined || api.startsWith('Sasl')) return passOn(frame)
    const clientId = header.clientId ?? ''
    // `matchesGroup` also records which clients are in the fault's group, so it runs first, even for requests that the fault does not hit.
    const matchingFaults = this.#faults.filter(
      it => matchesGroup(it, frame, api, clientId) && matchesRequestHeader(it.fault, api, clientId, context.brokerId),
    )
    // The faults form a chain that ends in `passOn`. It is built from its end, so that the first fault gets the request first.
    let chain = passOn
    for (const active of matchingFaults.toReversed()) chain = this.#prependFault(active, chain, connection, context)
    return chain(frame)
  }

  /** Returns a handler that applies the fault to a request. If the fault does not affect the request, `next` gets it unchanged. */
  #prependFault(active: ActiveFault, next: PassOn, connection: Connection, context: FaultContext): PassOn {
    return frame => {
      const request = decodeForFault(frame, active, connection, context, next)
      // The broker will reject a request that cannot be decoded.
      if (request === undefined) return next(frame)
      return this.#applyFault(active, request, connection) ?? next(frame)
    }
  }

  /** Returns the reply, or null if the fault does not affect the request. */
  #applyFault(active: ActiveFault, request: MatchedRequest, connection: Connection): Promise<ReplyChunks> | null {
    const { fault } = active
    // `injectError` checks the fault's topic and counts the hit itself.
    if (fault.error !== undefined) return injectError(request, fault)
    if (fault.topic !== undefined) {
      // Fetch, Metadata and OffsetFetch may name a topic only in their response, so the decision has to wait for the response.
      if (readFailuresByApi.has(request.api))
        return Promise.resolve(request.passOn(request.frame)).then(reply =>
          this.#disturbIfTopicNamed(active, request, reply, connection),
        )
      if (!namesFaultTopic(request, request.body, 'request')) return null
    }
    if (fault.duplicate === true) return Promise.resolve(produceTwice(request, this.#env.crc32c))
    const isHit = request.takeHit()
    return isHit ? this.#disturbRequest(active, request, connection) : null
  }

  /** Disturbs a request that the broker has not seen yet. It is passed on only for `lose: 'response'` and for a delay. */
  #disturbRequest(active: ActiveFault, request: MatchedRequest, connection: Connection): Promise<ReplyChunks> {
    if (active.fault.lose === 'request') throw new ClosedByFault()
    if (active.fault.silent === true) return this.#silence(active, connection)
    return Promise.resolve(request.passOn(request.frame)).then(reply => this.#disturbResponse(active, reply, connection))
  }

  /** Disturbs the response if it, or its request, names the fault's topic. */
  #disturbIfTopicNamed(active: ActiveFault, request: MatchedRequest, reply: ReplyChunks, connection: Connection): PendingReply {
    // A reply of undefined means that the request gets no response.
    if (reply === undefined) return reply
    const response = decodeReply(request, reply)
    const isNamed = namesFaultTopic(request, request.body, 'request') || namesFaultTopic(request, response, 'response')
    if (!isNamed) return reply
    const isHit = request.takeHit()
    return isHit ? this.#disturbResponse(active, reply, connection) : reply
  }

  /**
   * Disturbs a request that the broker has already handled. Only the response is left to drop, withhold or delay, even for
   * `lose: 'request'` and `silent`, which get here if the decision had to wait for the response.
   */
  async #disturbResponse(active: ActiveFault, reply: ReplyChunks, connection: Connection): Promise<ReplyChunks> {
    if (active.fault.lose !== undefined) throw new ClosedByFault()
    if (active.fault.silent === true) return await this.#silence(active, connection)
    if (reply !== undefined) await delayByFault(active, delayMsOf(active.fault), this.#env, () => connection.isClosed())
    return reply
  }

  /** Stops responding on a connection. When the fault ends, the connection is closed, because its lost responses can never be sent. */
  #silence(active: ActiveFault, connection: Connection): Promise<never> {
    const silence = delayByFault(active, faultDurationMs(active.fault), this.#env, () => connection.isClosed()).then(() => {
      this.#silencedConnections.delete(connection)
      this.#updateIsOn()
      throw new ClosedByFault()
    })
    this.#silencedConnections.set(connection, silence)
    this.#updateIsOn()
    return silence
  }

  #updateIsOn(): void {
    this.#isOn = this.#faults.length > 0 || this.#silencedConnections.size > 0
  }
}

/** Decodes a request, and adds the functions that a fault needs to act on it. Returns undefined if the frame cannot be decoded. */
function decodeForFault(
  frame: Uint8Array,
  active: ActiveFault,
  connection: Connection,
  context: FaultContext,
  passOn: PassOn,
): MatchedRequest | undefined {
  const decoded = tryDecodeRequest(frame)
  if (decoded?.kind !== 'request') return undefined
  const { topic } = active.fault
  return {
    ...decoded,
    body: decoded.body as Body,
    frame,
    passOn,
    matchesTopic: part => topic === undefined || nameOfPart(part, context.topicNames) === topic,
    takeHit() {
      const isHit = takeHit(active)
      if (isHit) context.traffic?.faultHit(connection, decoded, active.fault)
      return isHit
    },
  }
}
