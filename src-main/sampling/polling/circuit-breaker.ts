// Keeps one unresponsive broker from delaying a whole poll. Once a request to it has timed out, further requests fail
// at once until it responds again.
// Example: broker 2 freezes. The first request to it fails after the timeout, and those of later polls fail immediately. One
// request at a time is still sent, and the first response marks the broker as responsive.
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { Destination, KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { OnBytes } from '../../../broker-core/kafka/wire/request-queue.ts'
import { withSend } from '../../base/with-send.ts'
import { startIdleTimeout } from './idle-timeout.ts'
import { connectionFor } from './polling-client.ts'

/** For this long after a broker was unresponsive, requests are retried for only `recoveryRetryMs`. */
const recoveryPeriodMs = 15_000
const recoveryRetryMs = 300
/** A broker that sends anything is responding, however slow the link is, so a single byte restarts the timeout. */
const progressBytesMin = 1

/** The state of one connection to a broker. */
interface ConnectionState {
  /** How long the last response took, by API. */
  readonly responseTimesMs: Map<string, number>
  inFlight: number
  receivedBytes: number
  isUnresponsive: boolean
  lastTimeoutAtMs?: number
}

export interface CircuitBreaker {
  /**
   * Wraps the client so that requests to an unresponsive broker fail immediately with TIMED_OUT. One request stays in flight, and its
   * response marks the broker as responsive again.
   */
  wrapClient(client: KafkaClient): KafkaClient
  /** Whether this broker is not responding to group requests. */
  isCoordinatorUnresponsive(brokerId: number): boolean
  /**
   * Returns for how long a request should be retried: `usualMs`, or much less if a broker has recently timed out. Leaders and
   * coordinators are moving then, and the next poll tries again anyway.
   */
  chooseRetryMs(client: KafkaClient, usualMs: number): number
  /** The total size of all responses through this breaker. */
  readonly receivedBytes: number
}

/** `findBaseTimeoutMs` returns how long a broker may send nothing before a request times out. A slow broker gets extra time. */
export function createCircuitBreaker(findBaseTimeoutMs: () => number): CircuitBreaker {
  const statesByConnection = new Map<string, ConnectionState>()
  function getState(destination: Destination, api: string): ConnectionState {
    const key = toConnectionKey(destination, api)
    const state: ConnectionState = statesByConnection.get(key) ?? {
      responseTimesMs: new Map(),
      inFlight: 0,
      receivedBytes: 0,
      isUnresponsive: false,
    }
    statesByConnection.set(key, state)
    return state
  }
  return {
    get receivedBytes() {
      return [...statesByConnection.values()].reduce((bytes, state) => bytes + state.receivedBytes, 0)
    },
    // All group requests share a connection, so any of their APIs leads to its state.
    isCoordinatorUnresponsive: nodeId => getState({ to: 'broker', nodeId }, 'OffsetFetch').isUnresponsive,
    chooseRetryMs({ env }, usualMs) {
      const sinceMs = env.clock.monotonicMs() - recoveryPeriodMs
      const hasRecentTimeout = ({ lastTimeoutAtMs }: ConnectionState) =>
        lastTimeoutAtMs !== undefined && lastTimeoutAtMs > sinceMs
      return [...statesByConnection.values()].some(hasRecentTimeout) ? recoveryRetryMs : usualMs
    },
    wrapClient: client =>
      withSend(client, (api, body, to, options) => {
        const state = getState(to, api.name)
        const onBytes: OnBytes = (bytes, direction) => {
          if (direction === 'received') state.receivedBytes += bytes
        }
        const send = () => client.send(api, body, to, { ...options, onBytes })
        // With a single broker, no other broker's responses can be delayed, so the breaker is not needed.
        if (client.cluster().brokers.size < 2) return send()
        return sendWithTimeout(client, state, { api: api.name, baseTimeoutMs: findBaseTimeoutMs() }, send)
      }),
  }
}

/** Group requests use a separate connection to each broker. The key is therefore the broker and the connection's name: "2 groups". */
function toConnectionKey(destination: Destination, api: string): string {
  const broker = destination.to === 'broker' ? destination.nodeId : destination.to
  return `${broker} ${connectionFor(api) ?? ''}`
}

interface TimedRequest {
  readonly api: string
  readonly baseTimeoutMs: number
}

/**
 * Sends a request, and updates `state` with the outcome. If the broker is unresponsive, the promise is rejected at once. The request may
 * still be sent then, as a probe that notices when the broker responds again.
 */
function sendWithTimeout<T>(
  { env }: KafkaClient,
  state: ConnectionState,
  { api, baseTimeoutMs }: TimedRequest,
  send: () => Promise<T>,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const failWithTimeout = () => {
      state.isUnresponsive = true
      state.lastTimeoutAtMs = env.clock.monotonicMs()
      reject(new KafkaClientError('TIMED_OUT', { api }, 'it is silent'))
    }
    if (state.isUnresponsive) {
      failWithTimeout()
      const isProbeInFlight = state.inFlight > 0
      if (isProbeInFlight) return
    }
    const sentAtMs = env.clock.monotonicMs()
    // The timeout grows with the broker's last response time, so that a slow broker is not mistaken for an unresponsive one.
    const timeoutMs = baseTimeoutMs + 2 * (state.responseTimesMs.get(api) ?? 0)
    const timeout = { timers: env.timers, timeoutMs, countBytes: () => state.receivedBytes }
    // The timer only fires once no byte has arrived for `timeoutMs`.
    const cancelTimer = startIdleTimeout(timeout, progressBytesMin, failWithTimeout)
    const finishRequest = ({ hasResponded }: { readonly hasResponded: boolean }) => {
      cancelTimer()
      state.inFlight--
      if (!hasResponded) return
      state.isUnresponsive = false
      state.responseTimesMs.set(api, env.clock.monotonicMs() - sentAtMs)
    }
    state.inFlight++
    const result = send()
    result.then(resolve, reject)
    result.then(
      () => finishRequest({ hasResponded: true }),
      (error: unknown) => {
        // A retriable error, such as a lost connection, does not show that the broker is responding.
        const isRetriable = error instanceof KafkaClientError && error.retriable
        finishRequest({ hasResponded: !isRetriable })
      },
    )
  })
}
