import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { Destination, KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { OnBytes } from '../../../broker-core/kafka/wire/request-queue.ts'
import { withSend } from '../../base/with-send.ts'
import { afterStandstill } from './standstill.ts'
import { connectionFor } from './polling-client.ts'

/** For this long after a broker was unresponsive, requests are retried for only `unsettledRetryMs`. */
const unsettledMs = 15_000
const unsettledRetryMs = 300

interface BrokerState {
  /** The last response time, by API. */
  readonly tookMs: Map<string, number>
  inFlight: number
  receivedBytes: number
  isSilent: boolean
  silentAtMs?: number
}

export interface CircuitBreaker {
  /**
   * Wraps the client so that requests to an unresponsive broker fail immediately with TIMED_OUT. One request stays in flight, and its
   * response marks the broker as responsive again.
   */
  skipping(client: KafkaClient): KafkaClient
  /** Whether this broker is not responding to group requests. */
  isCoordinatorSilent(brokerId: number): boolean
  /**
   * Shortens the retry period after a broker was unresponsive. Leaders and coordinators are moving then, and the next poll retries
   * anyway.
   */
  retryForMs(client: KafkaClient, usualMs: number): number
  readonly receivedBytes: number
}

/**
 * A circuit breaker that keeps one stalled broker from delaying the responses of the others. A request times out after the base timeout
 * plus twice the broker's last response time, so that a slow broker does not count as unresponsive.
 */
export function createCircuitBreaker(findBaseTimeoutMs: () => number): CircuitBreaker {
  const all = new Map<string, BrokerState>()
  const toKey = (to: Destination, api: string) => `${to.to === 'broker' ? to.nodeId : to.to} ${connectionFor(api) ?? ''}`
  function getState(key: string): BrokerState {
    const state: BrokerState = all.get(key) ?? { tookMs: new Map(), inFlight: 0, receivedBytes: 0, isSilent: false }
    all.set(key, state)
    return state
  }
  return {
    get receivedBytes() {
      return [...all.values()].reduce((bytes, state) => bytes + state.receivedBytes, 0)
    },
    isCoordinatorSilent: nodeId => getState(toKey({ to: 'broker', nodeId }, 'OffsetFetch')).isSilent,
    retryForMs({ env }, usualMs) {
      const sinceMs = env.clock.monotonicMs() - unsettledMs
      return [...all.values()].some(it => it.silentAtMs !== undefined && it.silentAtMs > sinceMs) ? unsettledRetryMs : usualMs
    },
    skipping: client =>
      withSend(client, (api, body, to, options) => {
        const state = getState(toKey(to, api.name))
        const onBytes: OnBytes = (bytes, direction) => {
          if (direction === 'received') state.receivedBytes += bytes
        }
        const send = () => client.send(api, body, to, { ...options, onBytes })
        return client.cluster().brokers.size < 2
          ? send()
          : sendWithTimeout(client, state, { api: api.name, baseTimeoutMs: findBaseTimeoutMs() }, send)
      }),
  }
}

interface TimedRequest {
  readonly api: string
  readonly baseTimeoutMs: number
}

function sendWithTimeout<T>(
  { env }: KafkaClient,
  state: BrokerState,
  { api, baseTimeoutMs }: TimedRequest,
  send: () => Promise<T>,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const giveUp = () => {
      state.isSilent = true
      state.silentAtMs = env.clock.monotonicMs()
      reject(new KafkaClientError('TIMED_OUT', { api }, 'it is silent'))
    }
    if (state.isSilent) {
      giveUp()
      // The caller has its error. The request is only sent if no other one is in flight, to notice when the broker responds again.
      if (state.inFlight > 0) return
    }
    const sentAtMs = env.clock.monotonicMs()
    const timeoutMs = baseTimeoutMs + 2 * (state.tookMs.get(api) ?? 0)
    // A broker that sends anything is responding, however slow the link is.
    const cancelTimer = afterStandstill({ timers: env.timers, timeoutMs, countBytes: () => state.receivedBytes }, 1, giveUp)
    const end = (isSilent: boolean) => {
      cancelTimer()
      state.inFlight--
      state.isSilent &&= isSilent
      if (!isSilent) state.tookMs.set(api, env.clock.monotonicMs() - sentAtMs)
    }
    state.inFlight++
    const result = send()
    result.then(resolve, reject)
    result.then(
      () => end(false),
      (error: unknown) => end(error instanceof KafkaClientError && error.retriable),
    )
  })
}
