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

/** When more connections than this have a pause on record, the pauses that have ended are removed. */
const pausesMax = 1000
/** The longest throttle time for `request_percentage`. As in Kafka, it is the length of one quota sample (QUO-03). */
const requestWaitMsMax = 1000

/**
 * Enforces client quotas by wrapping the request handlers. A client above its quota gets its response at once, with a throttle time. Its
 * connection is paused for that long, so that its next requests wait (QUO-04). Produce is counted by received bytes, Fetch by bytes to be
 * sent, topic changes by partitions, and every request by its time. Brokers (QUO-05) and internal connections are exempt.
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
    return handlers.map(handler => {
      const throttledHandler =
        handler.api.key === fetch.key ? this.#withFetchQuotas(handler) : this.#withRequestTimeQuota(this.#withApiQuota(handler))
      return {
        ...handler,
        handle: (request, context) => (context.isInternal === true ? handler : throttledHandler).handle(request, context),
      }
    })
  }

  /** Adds the quota that is specific to the handler's API, if there is one. */
  #withApiQuota(inner: Handler): Handler {
    if (inner.api.key === produce.key) return this.#withProduceQuota(inner)
    if (inner.api.key === shareFetch.key) return this.#withShareFetchQuota(inner)
    return this.#deps.mutations.appliesTo(inner.api) ? this.#withMutationQuota(inner) : inner
  }

  /** Wraps the dispatcher, so that a request on a paused connection waits until the pause is over. */
  dispatch(dispatch: Dispatch): Dispatch {
    return {
      served: dispatch.served,
      handle: (frame, caller) => {
        const pauseMs = this.#remainingPauseMs(caller.connectionId)
        if (pauseMs <= 0) return dispatch.handle(frame, caller)
        return new Promise<void>(resolve => this.#deps.timers.after(pauseMs, resolve)).then(() =>
          caller.isClosed() ? undefined : dispatch.handle(frame, caller),
        )
      },
    }
  }

  #withRequestTimeQuota(inner: Handler): Handler {
    const { clock, quotas } = this.#deps
    return {
      ...inner,
      handle: (request, context) => {
        if (quotas.areNone() || isFromBroker(inner.api, request)) return inner.handle(request, context)
        const startMs = clock.monotonicMs()
        const response = inner.handle(request, context)
        const waitMs = this.#countTime(toQuotaClient(context), startMs)
        if (waitMs === 0) return response
        return Promise.resolve(response).then(answer => this.#applyThrottleTime(answer, context, waitMs))
      },
    }
  }

  /**
   * Counts the thread's time since `startMs` against `request_percentage` (QUO-03), and returns the throttle time. Callers measure only
   * until the handler responds or begins to wait. Later work, such as reading for a waiting fetch, is small.
   */
  #countTime(client: QuotaClient, startMs: number): number {
    const nowMs = this.#deps.clock.monotonicMs()
    // One second of the thread's time is 100 percent for one second.
    const percentSeconds = (nowMs - startMs) / 10
    return Math.min(this.#deps.quotas.record('request_percentage', client, percentSeconds, nowMs), requestWaitMsMax)
  }

  /** Pauses the connection, and raises the response's throttle time to at least `waitMs`, if it has that field. */
  #applyThrottleTime(
    response: ResponseOf<Api> | undefined,
    context: RequestContext,
    waitMs: number,
  ): ResponseOf<Api> | undefined {
    const existingThrottleMs: unknown = response?.throttleTimeMs
    const throttleTimeMs = Math.max(waitMs, typeof existingThrottleMs === 'number' ? existingThrottleMs : 0)
    this.#pause(context, throttleTimeMs)
    return response === undefined || existingThrottleMs === undefined ? response : { ...response, throttleTimeMs }
  }

  #withMutationQuota(inner: Handler): Handler {
    const { mutations, quotas } = this.#deps
    return {
      ...inner,
      handle: async (request, context) => {
        if (quotas.areNone()) return await inner.handle(request, context)
        const response = await mutations.handle(inner.api, request, context.apiVersion, toQuotaClient(context), it =>
          inner.handle(it, context),
        )
        if (response !== undefined) this.#pause(context, response.throttleTimeMs)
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
    this.#pause(context, throttleTimeMs)
    return response === undefined || throttleTimeMs === 0 ? response : { ...response, throttleTimeMs }
  }

  #withFetchQuotas(inner: Handler): Handler {
    return {
      ...inner,
      handle: (request: RequestOf<typeof fetch>, context) =>
        this.#deps.quotas.areNone() || isFromBroker(fetch, request)
          ? inner.handle(request, context)
          : this.#handleFetch(inner, request, context),
    }
  }

  /**
   * Applies both the byte rate and the request time quota. The handler calls `throttleFetch` before it builds the response, because a
   * throttled fetch returns no records and must not change its fetch session (QUO-04).
   */
  #handleFetch(inner: Handler, request: RequestOf<typeof fetch>, context: RequestContext) {
    const { clock, quotas } = this.#deps
    const client = toQuotaClient(context)
    const startMs = clock.monotonicMs()
    let requestWaitMs: number | undefined
    const throttleFetch = (sizeBytes: number): number => {
      requestWaitMs ??= this.#countTime(client, startMs)
      const throttleTimeMs = Math.max(requestWaitMs, this.#countBytes('consumer_byte_rate', client, sizeBytes))
      // A throttled fetch sends nothing, so its bytes don't count.
      if (throttleTimeMs > 0) quotas.unrecord('consumer_byte_rate', client, sizeBytes, clock.monotonicMs())
      this.#pause(context, throttleTimeMs)
      return throttleTimeMs
    }
    // A response with more bytes than the quota allows in its whole window would always be throttled.
    const maxBytes = Math.min(request.maxBytes, quotas.windowBytes('consumer_byte_rate', client))
    const response = inner.handle({ ...request, maxBytes }, { ...context, throttleFetch })
    // If the fetch is waiting for records, `throttleFetch` has not been called yet, and the wait must not count as request time.
    requestWaitMs ??= this.#countTime(client, startMs)
    return response
  }

  /** Unlike Fetch, a throttled ShareFetch still returns its records, because the member has already acquired them (SH-13). */
  #withShareFetchQuota(inner: Handler): Handler {
    return {
      ...inner,
      handle: async (request: RequestOf<typeof shareFetch>, context) => {
        if (this.#deps.quotas.areNone()) return await inner.handle(request, context)
        const client = toQuotaClient(context)
        const maxBytes = Math.min(request.maxBytes, this.#deps.quotas.windowBytes('consumer_byte_rate', client))
        const response: ResponseOf<typeof shareFetch> = await inner.handle({ ...request, maxBytes }, context)
        const throttleTimeMs = this.#countBytes('consumer_byte_rate', client, sumFetchedBytes(response))
        this.#pause(context, throttleTimeMs)
        return { ...response, throttleTimeMs }
      },
    }
  }

  /** Counts the bytes against the quota, and returns the throttle time. */
  #countBytes(quota: 'producer_byte_rate' | 'consumer_byte_rate', client: QuotaClient, bytes: number): number {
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

  #remainingPauseMs(connectionId: number): number {
    if (this.#pausedUntilMs.size === 0) return 0
    const leftMs = (this.#pausedUntilMs.get(connectionId) ?? 0) - this.#deps.clock.monotonicMs()
    if (leftMs <= 0) this.#pausedUntilMs.delete(connectionId)
    return leftMs
  }
}

const interBrokerApiKeys: ReadonlySet<number> = new Set(
  [
    writeTxnMarkers,
    initializeShareGroupState,
    readShareGroupState,
    writeShareGroupState,
    deleteShareGroupState,
    readShareGroupStateSummary,
  ].map(api => api.key),
)

/** Whether another broker has sent the request. A follower sets its replica id, in one of two fields depending on the version. */
const isFromBroker = (api: Api, request: RequestOf<Api>): boolean =>
  interBrokerApiKeys.has(api.key) || request.replicaId >= 0 || request.replicaState?.replicaId >= 0

const principalPrefix = 'User:'

const toQuotaClient = ({ principal, clientId }: RequestContext): QuotaClient => ({
  user: principal.startsWith(principalPrefix) ? principal.slice(principalPrefix.length) : principal,
  clientId: clientId ?? '',
})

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
