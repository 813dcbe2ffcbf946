// Injects faults into client requests: it delays or drops responses, returns errors, duplicates records, or leaves a connection silent.
// A request that a fault is applied to is a *hit*. `takeHit` counts one, and returns false once the fault's `count` is used up.
// `passOn` hands a request frame to the next fault, and finally to the broker, and returns the reply.
import type { Env } from '../../kafka/env/env.ts'
import { apisByKey } from '../../kafka/protocol/registry.ts'
import type { ReplyChunks } from '../../kafka/wire/reply-slots.ts'
import type { Peer, TopicNames } from '../exchange.ts'
import type { StreamsTopologies } from '../heartbeats.ts'
import type { JournalWriter } from '../journal/journal-writer.ts'
import { tryReadHeader } from '../recording/recorded-request.ts'
import { type ActiveFault, delayByFault, takeHit } from './active-fault.ts'
import { feedingClient, matchesClient, delayMsOf, type Fault, kindOf, faultDurationMs, touchesOnlyClients } from './fault.ts'
import {
  type HitRequest,
  type PendingReply,
  type MatchedRequest,
  ClosedByFault,
  tryDecodeRequest,
  type PassOn,
  decodeReply,
  reencodeRequest,
} from './matched-request.ts'
import { failedReads } from './failed-reads.ts'
import { matchesGroup } from './fault-targets.ts'
import { injectError } from './inject-error.ts'
import { type Body, nameOfPart, partsOf, topicLists } from './topic-parts.ts'
import { joinBytes } from '../../kafka/base/bytes/join-bytes.ts'
import type { Crc32c } from '../../kafka/env/codec.ts'
import type { Records, RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import type { produce } from '../../kafka/protocol/messages/00-produce.ts'
import {
  batchCrcIsValid,
  batchHeaderBytes,
  readBatchHeader,
  stampCrc,
  writeBatchHeader,
} from '../../kafka/records/batch-header.ts'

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
  /** Set while a scenario is running. */
  journal: JournalWriter | undefined
  readonly #env: Pick<Env, 'clock' | 'timers' | 'crc32c'>
  #faults: readonly ActiveFault[] = []
  /** Connections whose requests get no response. Each promise rejects when its connection is to be closed. */
  readonly #silencedConnections = new Map<Connection, Promise<never>>()
  #isOn = false

  constructor(env: Pick<Env, 'clock' | 'timers' | 'crc32c'>) {
    this.#env = env
  }

  /** While this is false, `handle` needs to be called only for Fetch requests. */
  get isOn(): boolean {
    return this.#isOn
  }

  /** Replaces the faults. Those that do not affect requests are ignored. */
  set(all: readonly ActiveFault[]): void {
    const faults = all.flatMap(asRequestFault)
    // Delays come first, so that they also apply to the responses of other faults.
    this.#faults = faults.toSorted((a, b) => Number(kindOf(b.fault) === 'delay') - Number(kindOf(a.fault) === 'delay'))
    this.#updateIsOn()
  }

  /**
   * Takes a request frame without its size prefix. `passOn` is called synchronously or not at all, so requests keep their order; only a
   * `duplicate` fault calls it a second time. Throws or rejects with ClosedByFault. The caller must send replies in request order.
   */
  handle(frame: Uint8Array, connection: Connection, context: FaultContext, passOn: PassOn): PendingReply {
    const silence = this.#silencedConnections.get(connection)
    if (silence !== undefined) return silence
    if (!isFetch(frame)) return this.#applyFaults(frame, connection, context, passOn)
    const applyToReply = (reply: ReplyChunks) => (this.#isOn ? this.#applyFaults(frame, connection, context, () => reply) : reply)
    const pendingReply = passOn(frame)
    return pendingReply instanceof Promise ? pendingReply.then(applyToReply) : applyToReply(pendingReply)
  }

  #applyFaults(frame: Uint8Array, connection: Connection, context: FaultContext, passOn: PassOn): PendingReply {
    const header = tryReadHeader(frame)
    const api = header && apisByKey.get(header.apiKey)?.name
    if (header === undefined || api === undefined || api.startsWith('Sasl')) return passOn(frame)
    const clientId = header.clientId ?? ''
    // `matchesGroup` also records which clients are in the fault's group, so it runs first, even for requests that the fault does not hit.
    const matchingFaults = this.#faults.filter(
      it => matchesGroup(it, frame, api, clientId) && matchesRequest(it.fault, api, clientId, context),
    )
    // The faults form a chain that ends in `passOn`. Each one either handles the request or leaves it to the next.
    const wrapWithFault = (next: PassOn, active: ActiveFault): PassOn => {
      return passedFrame =>
        this.#apply(active, matchRequest(passedFrame, active, connection, context, next), connection) ?? next(passedFrame)
    }
    return matchingFaults.reduceRight(wrapWithFault, passOn)(frame)
  }

  #updateIsOn(): void {
    this.#isOn = this.#faults.length > 0 || this.#silencedConnections.size > 0
  }

  /** Returns null if the fault does not affect the request. */
  #apply(active: ActiveFault, request: MatchedRequest | undefined, connection: Connection): Promise<ReplyChunks> | null {
    if (request === undefined) return null
    const { fault } = active
    if (fault.error !== undefined) return injectError(request, fault)
    // The APIs in `failedReads`, such as Fetch and Metadata, may name a topic only in their response.
    if (fault.topic !== undefined && failedReads.has(request.api))
      return Promise.resolve(request.passOn(request.frame)).then(reply =>
        this.#disturbIfTopicNamed(active, request, reply, connection),
      )
    if (!namesTopic(fault, request, request.body, 'request')) return null
    if (fault.duplicate === true) return Promise.resolve(writeTwice(request, this.#env.crc32c))
    if (!request.takeHit()) return null
    if (fault.lose === 'request') throw new ClosedByFault()
    if (fault.silent === true) return this.#silence(active, connection)
    return Promise.resolve(request.passOn(request.frame)).then(reply => this.#disturbResponse(active, reply, connection))
  }

  #disturbIfTopicNamed(active: ActiveFault, request: MatchedRequest, reply: ReplyChunks, connection: Connection): PendingReply {
    if (reply === undefined) return reply
    const { fault } = active
    const response = decodeReply(request, reply)
    const isNamed = namesTopic(fault, request, request.body, 'request') || namesTopic(fault, request, response, 'response')
    return isNamed && request.takeHit() ? this.#disturbResponse(active, reply, connection) : reply
  }

  /** Drops, withholds or delays the response to a request that was hit. */
  async #disturbResponse(active: ActiveFault, reply: ReplyChunks, connection: Connection): Promise<ReplyChunks> {
    if (active.fault.lose !== undefined) throw new ClosedByFault()
    if (active.fault.silent === true) return await this.#silence(active, connection)
    if (reply !== undefined) await delayByFault(active, delayMsOf(active.fault), this.#env, () => connection.isClosed())
    return reply
  }

  /** Stops responding on a connection. It is closed when the fault ends, because it has permanently lost a response. */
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
}

/** Returns the fault in the form that applies to requests, or `[]` if it has none. A slow follower is a delay of its Fetch requests. */
function asRequestFault(active: ActiveFault): ActiveFault[] {
  const { broker, follower, ...rest } = active.fault
  if (follower !== undefined) return [{ ...active, fault: { ...rest, api: 'Fetch', client: `broker-${broker}-fetcher-*` } }]
  if (rest.duplicate === true) return [{ ...active, fault: { ...active.fault, api: 'Produce' } }]
  return touchesOnlyClients(active.fault) ? [active] : []
}

function matchesRequest(fault: Fault, api: string, clientId: string, { brokerId }: FaultContext): boolean {
  // A fault that names no API or no broker matches all of them.
  if ((fault.api ?? api) !== api || (fault.broker ?? brokerId) !== brokerId) return false
  // Faults normally spare the scenario's own producer. A duplicate fault does not, since it must put duplicates into the app's input.
  if (fault.duplicate === true && fault.client === undefined && clientId === feedingClient) return true
  // A fault for one topic can match only the APIs whose messages list topics.
  return (fault.topic === undefined || topicLists[api] !== undefined) && matchesClient(fault.client, clientId)
}

/** Returns undefined for a request that cannot be decoded. The broker will reject it. */
function matchRequest(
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

/** Whether the request or response body mentions the fault's topic. Always true for a fault without a topic. */
function namesTopic(fault: Fault, { api, matchesTopic }: MatchedRequest, body: Body, side: 'request' | 'response'): boolean {
  return fault.topic === undefined || partsOf(body, [topicLists[api.name]?.[side] ?? []].flat()).some(matchesTopic)
}

type Topics = RequestOf<typeof produce>['topicData']

/**
 * Appends the records of a Produce request twice, as if the application had resent them. Consumers skip offsets that they have already
 * seen, so the duplicate has to be in the log. Transactional requests are not duplicated, because the copy would survive an abort.
 */
function writeTwice(request: MatchedRequest, crc32c: Crc32c): PendingReply {
  const body = request.body as RequestOf<typeof produce>
  if (body.transactionalId !== null || !request.takeHit()) return request.passOn(request.frame)
  // Copy first, because the broker modifies the original batches in place.
  const copies = body.topicData.filter(request.matchesTopic).map(topic => ({
    ...topic,
    partitionData: topic.partitionData.map(({ index, records }) => ({ index, records: withoutProducer(records, crc32c) })),
  }))
  return Promise.resolve(request.passOn(request.frame)).then(async reply => {
    await request.passOn(reencodeRequest(request, { ...body, topicData: filterAccepted(copies, request, reply) }))
    return reply
  })
}

/** Keeps the partitions for which the original request has succeeded. With acks=0 there is no reply, and all are kept. */
function filterAccepted(copies: Topics, request: MatchedRequest, reply: ReplyChunks): Topics {
  if (reply === undefined) return copies
  const { responses } = decodeReply(request, reply) as ResponseOf<typeof produce>
  return copies.map(topic => {
    const partitionResponses = responses.find(
      ({ name, topicId }) => name === topic.name && topicId === topic.topicId,
    )?.partitionResponses
    const acceptedPartitions = new Set(partitionResponses?.filter(it => it.errorCode === 0).map(it => it.index))
    return { ...topic, partitionData: topic.partitionData.filter(({ index }) => acceptedPartitions.has(index)) }
  })
}

/** Removes the producer id and sequence, which would let the broker deduplicate the copy. A corrupt batch stays corrupt. */
function withoutProducer(records: Records | null, crc32c: Crc32c): Records {
  const bytes = joinBytes(records?.chunks ?? [])
  if (bytes.length >= batchHeaderBytes && batchCrcIsValid(bytes, 0, crc32c)) {
    writeBatchHeader(bytes, 0, { ...readBatchHeader(bytes), producerId: -1, producerEpoch: -1, baseSequence: -1 })
    stampCrc(bytes, 0, crc32c)
  }
  return { chunks: [bytes], sizeBytes: bytes.length }
}
