import type { Clock, Timers } from '../../../kafka/env/clock.ts'
import type { Api, RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { produce } from '../../../kafka/protocol/messages/00-produce.ts'
import { fetch } from '../../../kafka/protocol/messages/01-fetch.ts'
import { writeTxnMarkers } from '../../../kafka/protocol/messages/27-write-txn-markers.ts'
import { shareFetch } from '../../../kafka/protocol/messages/78-share-fetch.ts'
import { initializeShareGroupState } from '../../../kafka/protocol/messages/83-initialize-share-group-state.ts'
import { readShareGroupState } from '../../../kafka/protocol/messages/84-read-share-group-state.ts'
import { writeShareGroupState } from '../../../kafka/protocol/messages/85-write-share-group-state.ts'
import { deleteShareGroupState } from '../../../kafka/protocol/messages/86-delete-share-group-state.ts'
import { readShareGroupStateSummary } from '../../../kafka/protocol/messages/87-read-share-group-state-summary.ts'
import type { Dispatch } from '../dispatch.ts'
import type { Handler, RequestContext } from '../handler.ts'
import type { ClientQuotas, QuotaClient } from './client-quotas.ts'
import type { ControllerMutations } from './controller-mutations.ts'

interface ThrottlingDeps {
  readonly quotas: ClientQuotas
  readonly mutations: ControllerMutations
  readonly clock: Clock
  readonly timers: Timers
}

/** With more entries than this, those whose pause has ended are removed. */
const pausesMax = 1000
/** QUO-03: one sample. */
const requestWaitMsMax = 1000

/**
 * QUO-04: a client above its quota gets its response at once, with the time for which its connection will be paused; its next
 * requests wait. Produce is counted by received bytes, Fetch by bytes to be sent, topic changes by partitions, and every request
 * by its time. Brokers (QUO-05) and internal connections are exempt.
 */
export class Throttling {
  readonly #deps: ThrottlingDeps
  /** By connection: the end of its pause (monotonic). */
  readonly #pausedUntilMs = new Map<number, number>()

  constructor(deps: ThrottlingDeps) {
    this.#deps = deps
  }

  /** Adds quotas to the handlers. */
  handlers(handlers: readonly Handler[]): Handler[] {
    return handlers.map(one => {
      const limited = one.api.key === fetch.key ? this.#fetch(one) : this.#timed(this.#counted(one))
      return { ...one, handle: (request, context) => (context.isInternal === true ? one : limited).handle(request, context) }
    })
  }

  #counted(inner: Handler): Handler {
    if (inner.api.key === produce.key) return this.#produce(inner)
    if (inner.api.key === shareFetch.key) return this.#shareFetch(inner)
    return this.#deps.mutations.appliesTo(inner.api) ? this.#mutating(inner) : inner
  }

  dispatch(dispatch: Dispatch): Dispatch {
    return {
      served: dispatch.served,
      handle: (frame, caller) => {
        const pauseMs = this.#pauseMs(caller.connectionId)
        if (pauseMs <= 0) return dispatch.handle(frame, caller)
        return new Promise<void>(resolve => this.#deps.timers.after(pauseMs, resolve)).then(() =>
          caller.isClosed() ? undefined : dispatch.handle(frame, caller),
        )
      },
    }
  }

  #timed(inner: Handler): Handler {
    const { clock, quotas } = this.#deps
    return {
      ...inner,
      handle: (request, context) => {
        if (quotas.areNone() || isOfBroker(inner.api, request)) return inner.handle(request, context)
        const startMs = clock.monotonicMs()
        const response = inner.handle(request, context)
        const waitMs = this.#countTime(clientOf(context), startMs)
        if (waitMs === 0) return response
        return Promise.resolve(response).then(answer => this.#slowedDown(answer, context, waitMs))
      },
    }
  }

  /**
   * QUO-03 for the time of the broker's thread: the time until the handler responds or begins to wait. Later work, such as reading
   * for a waiting fetch, is small.
   */
  #countTime(client: QuotaClient, startMs: number): number {
    const nowMs = this.#deps.clock.monotonicMs()
    const percentSeconds = (nowMs - startMs) / 10
    return Math.min(this.#deps.quotas.record('request_percentage', client, percentSeconds, nowMs), requestWaitMsMax)
  }

  #slowedDown(response: ResponseOf<Api> | undefined, context: RequestContext, waitMs: number): ResponseOf<Api> | undefined {
    const present: unknown = response?.throttleTimeMs
    const throttleTimeMs = Math.max(waitMs, typeof present === 'number' ? present : 0)
    this.#pause(context, throttleTimeMs)
    return response === undefined || present === undefined ? response : { ...response, throttleTimeMs }
  }

  #mutating(inner: Handler): Handler {
    const { mutations, quotas } = this.#deps
    return {
      ...inner,
      handle: async (request, context) => {
        if (quotas.areNone()) return await inner.handle(request, context)
        const response = await mutations.handle(inner.api, request, context.apiVersion, clientOf(context), it =>
          inner.handle(it, context),
        )
        if (response !== undefined) this.#pause(context, response.throttleTimeMs)
        return response
      },
    }
  }

  #produce(inner: Handler): Handler {
    return {
      ...inner,
      handle: (request: RequestOf<typeof produce>, context) =>
        this.#deps.quotas.areNone() ? inner.handle(request, context) : this.#countedProduce(inner, request, context),
    }
  }

  async #countedProduce(inner: Handler, request: RequestOf<typeof produce>, context: RequestContext) {
    const response: ResponseOf<typeof produce> | undefined = await inner.handle(request, context)
    const throttleTimeMs = this.#count('producer_byte_rate', clientOf(context), producedBytes(request))
    this.#pause(context, throttleTimeMs)
    return response === undefined || throttleTimeMs === 0 ? response : { ...response, throttleTimeMs }
  }

  #fetch(inner: Handler): Handler {
    return {
      ...inner,
      handle: (request: RequestOf<typeof fetch>, context) =>
        this.#deps.quotas.areNone() || isOfBroker(fetch, request)
          ? inner.handle(request, context)
          : this.#countedFetch(inner, request, context),
    }
  }

  /** QUO-04: both quotas are checked before the response is built, because a throttled fetch must not change its session. */
  #countedFetch(inner: Handler, request: RequestOf<typeof fetch>, context: RequestContext) {
    const { clock, quotas } = this.#deps
    const client = clientOf(context)
    const startMs = clock.monotonicMs()
    let requestWaitMs: number | undefined
    const throttleFetch = (sizeBytes: number): number => {
      requestWaitMs ??= this.#countTime(client, startMs)
      const throttleTimeMs = Math.max(requestWaitMs, this.#count('consumer_byte_rate', client, sizeBytes))
      if (throttleTimeMs > 0) quotas.unrecord('consumer_byte_rate', client, sizeBytes, clock.monotonicMs())
      this.#pause(context, throttleTimeMs)
      return throttleTimeMs
    }
    // A response larger than a whole window could never be sent.
    const maxBytes = Math.min(request.maxBytes, quotas.windowBytes('consumer_byte_rate', client))
    const response = inner.handle({ ...request, maxBytes }, { ...context, throttleFetch })
    requestWaitMs ??= this.#countTime(client, startMs)
    return response
  }

  /** SH-13: acquired records have to be sent, so only the next request waits. */
  #shareFetch(inner: Handler): Handler {
    return {
      ...inner,
      handle: async (request: RequestOf<typeof shareFetch>, context) => {
        if (this.#deps.quotas.areNone()) return await inner.handle(request, context)
        const client = clientOf(context)
        const maxBytes = Math.min(request.maxBytes, this.#deps.quotas.windowBytes('consumer_byte_rate', client))
        const response: ResponseOf<typeof shareFetch> = await inner.handle({ ...request, maxBytes }, context)
        const throttleTimeMs = this.#count('consumer_byte_rate', client, fetchedBytes(response))
        this.#pause(context, throttleTimeMs)
        return { ...response, throttleTimeMs }
      },
    }
  }

  #count(quota: 'producer_byte_rate' | 'consumer_byte_rate', client: QuotaClient, bytes: number): number {
    return this.#deps.quotas.record(quota, client, bytes, this.#deps.clock.monotonicMs())
  }

  #pause({ connectionId }: RequestContext, throttleTimeMs: number): void {
    if (throttleTimeMs <= 0) return
    const nowMs = this.#deps.clock.monotonicMs()
    if (this.#pausedUntilMs.size > pausesMax) {
      for (const [id, untilMs] of this.#pausedUntilMs) if (untilMs <= nowMs) this.#pausedUntilMs.delete(id)
    }
    this.#pausedUntilMs.set(connectionId, nowMs + throttleTimeMs)
  }

  #pauseMs(connectionId: number): number {
    if (this.#pausedUntilMs.size === 0) return 0
    const leftMs = (this.#pausedUntilMs.get(connectionId) ?? 0) - this.#deps.clock.monotonicMs()
    if (leftMs <= 0) this.#pausedUntilMs.delete(connectionId)
    return leftMs
  }
}

const apisOfBrokers: ReadonlySet<number> = new Set(
  [
    writeTxnMarkers,
    initializeShareGroupState,
    readShareGroupState,
    writeShareGroupState,
    deleteShareGroupState,
    readShareGroupStateSummary,
  ].map(api => api.key),
)

/** QUO-05: requests between brokers. */
const isOfBroker = (api: Api, request: RequestOf<Api>): boolean =>
  apisOfBrokers.has(api.key) || request.replicaId >= 0 || request.replicaState?.replicaId >= 0

const principalPrefix = 'User:'

const clientOf = ({ principal, clientId }: RequestContext): QuotaClient => ({
  user: principal.startsWith(principalPrefix) ? principal.slice(principalPrefix.length) : principal,
  clientId: clientId ?? '',
})

function producedBytes(request: RequestOf<typeof produce>): number {
  let bytes = 0
  for (const topic of request.topicData) for (const partition of topic.partitionData) bytes += partition.records?.sizeBytes ?? 0
  return bytes
}

function fetchedBytes(response: ResponseOf<typeof shareFetch>): number {
  let bytes = 0
  for (const topic of response.responses) for (const partition of topic.partitions) bytes += partition.records?.sizeBytes ?? 0
  return bytes
}
