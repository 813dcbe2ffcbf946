import type { Clock, Timers } from '../../../kafka/env/clock.ts'
import type { Api, RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { produce } from '../../../kafka/protocol/messages/00-produce.ts'
import { fetch } from '../../../kafka/protocol/messages/01-fetch.ts'
import { shareFetch } from '../../../kafka/protocol/messages/78-share-fetch.ts'
import type { Dispatch } from '../dispatch.ts'
import type { Handler, RequestContext } from '../handler.ts'
import type { ClientQuotas, QuotaClient } from './client-quotas.ts'
import { ConnectionPauses } from './connection-pauses.ts'
import type { ControllerMutations } from './controller-mutations.ts'
import { isInterBrokerRequest, toQuotaClient } from './request-sender.ts'

interface ThrottlingDeps {
  readonly quotas: ClientQuotas
  readonly mutations: ControllerMutations
  readonly clock: Clock
  readonly timers: Timers
}

/** The longest throttle time for `request_percentage`. As in Kafka, it is the length of one quota sample (QUO-03). */
const requestThrottleMsMax = 1000

/**
 * Enforces client quotas by wrapping the request handlers. A client above its quota gets its response at once, with a throttle time. Its
 * connection is paused for that long, so that its next requests wait (QUO-04). Brokers (QUO-05) and internal connections are exempt.
 * - `request_percentage` counts the time that the broker's thread spends on each request.
 * - `producer_byte_rate` counts the bytes of Produce requests, and `consumer_byte_rate` those of Fetch and ShareFetch responses.
 * - `controller_mutation_rate` counts the partitions that are created or deleted.
 */
export class Throttling {
  readonly #deps: ThrottlingDeps
  readonly #pauses: ConnectionPauses

  constructor(deps: ThrottlingDeps) {
    this.#deps = deps
    this.#pauses = new ConnectionPauses(deps.clock, deps.timers)
  }

  /** Wraps the dispatcher, so that a request on a paused connection waits until the pause is over. */
  dispatch(dispatch: Dispatch): Dispatch {
    return this.#pauses.delayRequests(dispatch)
  }

  /** Adds quotas to the handlers. */
  handlers(handlers: readonly Handler[]): Handler[] {
    return handlers.map(handler => {
      const throttledHandler = this.#withQuotas(handler)
      return {
        ...handler,
        handle: (request, context) =>
          context.isInternal === true ? handler.handle(request, context) : throttledHandler.handle(request, context),
      }
    })
  }

  /** Every API has the request time quota, and some have a second one. Fetch applies both together, before it builds its response. */
  #withQuotas(inner: Handler): Handler {
    const { api } = inner
    if (api.key === fetch.key) return this.#withFetchQuotas(inner)
    if (api.key === produce.key) return this.#withRequestTimeQuota(this.#withProduceQuota(inner))
    if (api.key === shareFetch.key) return this.#withRequestTimeQuota(this.#withShareFetchQuota(inner))
    if (this.#deps.mutations.appliesTo(api)) return this.#withRequestTimeQuota(this.#withMutationQuota(inner))
    return this.#withRequestTimeQuota(inner)
  }

  #withRequestTimeQuota(inner: Handler): Handler {
    const { clock, quotas } = this.#deps
    return {
      ...inner,
      handle: (request, context) => {
        if (quotas.areNone() || isInterBrokerRequest(inner.api, request)) return inner.handle(request, context)
        const startMs = clock.monotonicMs()
        const response = inner.handle(request, context)
        const requestThrottleMs = this.#countTime(toQuotaClient(context), startMs)
        if (requestThrottleMs === 0) return response
        return Promise.resolve(response).then(result => this.#applyThrottleTime(result, context, requestThrottleMs))
      },
    }
  }

  /**
   * Counts the thread's time since `startMs` against `request_percentage` (QUO-03), and returns the throttle time. Callers measure only
   * until the handler responds or begins to wait. Later work, such as reading for a waiting fetch, is small.
   */
  #countTime(client: QuotaClient, startMs: number): number {
    const nowMs = this.#deps.clock.monotonicMs()
    // The quota is a percentage of the thread's time, so 1,000 ms of work count as 100.
    const percentSeconds = (nowMs - startMs) / 10
    return Math.min(this.#deps.quotas.record('request_percentage', client, percentSeconds, nowMs), requestThrottleMsMax)
  }

  /** Pauses the connection. If the response has a throttle time, which another quota may have set, the longer of the two applies. */
  #applyThrottleTime(
    response: ResponseOf<Api> | undefined,
    context: RequestContext,
    requestThrottleMs: number,
  ): ResponseOf<Api> | undefined {
    const existingThrottleMs: unknown = response?.throttleTimeMs
    const throttleTimeMs = Math.max(requestThrottleMs, typeof existingThrottleMs === 'number' ? existingThrottleMs : 0)
    this.#pauses.pause(context.connectionId, throttleTimeMs)
    return response === undefined || existingThrottleMs === undefined ? response : { ...response, throttleTimeMs }
  }

  #withMutationQuota(inner: Handler): Handler {
    const { mutations, quotas } = this.#deps
    return {
      ...inner,
      handle: async (request, context) => {
        if (quotas.areNone()) return await inner.handle(request, context)
        const response = await mutations.handle(inner.api, request, context.apiVersion, toQuotaClient(context), allowedPart =>
          inner.handle(allowedPart, context),
        )
        if (response !== undefined) this.#pauses.pause(context.connectionId, response.throttleTimeMs)
        return response
      },
    }
  }

  #withProduceQuota(inner: Handler): Handler {
    return {
      ...inner,
      handle: (request: RequestOf<typeof produce>, context) =>
        this.#deps.quotas.areNone() ? inner.handle(request, context) : this.#handleProduce(inner, request, context),
    }
  }

  async #handleProduce(inner: Handler, request: RequestOf<typeof produce>, context: RequestContext) {
    const response: ResponseOf<typeof produce> | undefined = await inner.handle(request, context)
    const throttleTimeMs = this.#countBytes('producer_byte_rate', toQuotaClient(context), sumProducedBytes(request))
    this.#pauses.pause(context.connectionId, throttleTimeMs)
    return response === undefined || throttleTimeMs === 0 ? response : { ...response, throttleTimeMs }
  }

  /** Counts the bytes against the quota, and returns the throttle time. */
  #countBytes(quota: 'producer_byte_rate' | 'consumer_byte_rate', client: QuotaClient, bytes: number): number {
    return this.#deps.quotas.record(quota, client, bytes, this.#deps.clock.monotonicMs())
  }

  #withFetchQuotas(inner: Handler): Handler {
    return {
      ...inner,
      handle: (request: RequestOf<typeof fetch>, context) =>
        this.#deps.quotas.areNone() || isInterBrokerRequest(fetch, request)
          ? inner.handle(request, context)
          : this.#handleFetch(inner, request, context),
    }
  }

  /**
   * A throttled fetch returns no records, and must not change its fetch session (QUO-04). So the handler has to know the throttle time
   * before it builds the response: it calls `context.throttleFetch` with the number of bytes that it is about to send.
   */
  #handleFetch(inner: Handler, request: RequestOf<typeof fetch>, context: RequestContext) {
    const { clock, quotas } = this.#deps
    const client = toQuotaClient(context)
    const startMs = clock.monotonicMs()
    // The request time is counted only once: when the handler responds, or when it begins to wait for records, whichever is first.
    let requestThrottleMs: number | undefined
    const throttleFetch = (sizeBytes: number): number => {
      requestThrottleMs ??= this.#countTime(client, startMs)
      const throttleTimeMs = Math.max(requestThrottleMs, this.#countBytes('consumer_byte_rate', client, sizeBytes))
      // A throttled fetch sends nothing, so its bytes don't count.
      if (throttleTimeMs > 0) quotas.unrecord('consumer_byte_rate', client, sizeBytes, clock.monotonicMs())
      this.#pauses.pause(context.connectionId, throttleTimeMs)
      return throttleTimeMs
    }
    const maxBytes = this.#limitFetchBytes(client, request.maxBytes)
    const response = inner.handle({ ...request, maxBytes }, { ...context, throttleFetch })
    // This is still undefined if the handler has begun to wait.
    requestThrottleMs ??= this.#countTime(client, startMs)
    return response
  }

  /** Lowers `max_bytes` to what the quota allows in its whole window, because a larger response would always be throttled. */
  #limitFetchBytes(client: QuotaClient, maxBytes: number): number {
    return Math.min(maxBytes, this.#deps.quotas.windowBytes('consumer_byte_rate', client))
  }

  /** Unlike Fetch, a throttled ShareFetch still returns its records, because the member has already acquired them (SH-13). */
  #withShareFetchQuota(inner: Handler): Handler {
    return {
      ...inner,
      handle: async (request: RequestOf<typeof shareFetch>, context) => {
        if (this.#deps.quotas.areNone()) return await inner.handle(request, context)
        const client = toQuotaClient(context)
        const maxBytes = this.#limitFetchBytes(client, request.maxBytes)
        const response: ResponseOf<typeof shareFetch> = await inner.handle({ ...request, maxBytes }, context)
        const throttleTimeMs = this.#countBytes('consumer_byte_rate', client, sumFetchedBytes(response))
        this.#pauses.pause(context.connectionId, throttleTimeMs)
        return { ...response, throttleTimeMs }
      },
    }
  }
}

function sumProducedBytes(request: RequestOf<typeof produce>): number {
  let bytes = 0
  for (const topic of request.topicData) for (const partition of topic.partitionData) bytes += partition.records?.sizeBytes ?? 0
  return bytes
}

function sumFetchedBytes(response: ResponseOf<typeof shareFetch>): number {
  let bytes = 0
  for (const topic of response.responses) for (const partition of topic.partitions) bytes += partition.records?.sizeBytes ?? 0
  return bytes
}
