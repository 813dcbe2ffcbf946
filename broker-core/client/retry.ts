import type { Clock, Random, Timers } from '../kafka/env/clock.ts'
import { type CancelSignal, pause, throwIfCancelled } from './cancel.ts'
import { type ClientErrorCode, KafkaClientError } from './client-error.ts'

export interface Backoff {
  readonly firstMs: number
  readonly maxMs: number
}

export const backoffDefault: Backoff = { firstMs: 50, maxMs: 1_000 }

/** The pause before a retry (1 is the first one). Doubles up to the limit and varies randomly by a fifth (KIP-580). */
export function backoffMs(retryNumber: number, random: Pick<Random, 'fraction'>, { firstMs, maxMs } = backoffDefault): number {
  const baseMs = Math.min(firstMs * 2 ** (retryNumber - 1), maxMs)
  return baseMs * (0.8 + 0.4 * random.fraction())
}

export interface RetryContext {
  readonly clock: Pick<Clock, 'monotonicMs'>
  readonly timers: Timers
  readonly random: Pick<Random, 'fraction'>
  readonly backoff?: Backoff
  /** Called before the next attempt, to refresh stale metadata. */
  readonly onRetriable: (error: KafkaClientError) => void
}

/**
 * How long to retry errors that usually do not go away. A new topic is not known to all brokers immediately, but nobody wants to
 * wait half a minute to learn that a topic does not exist.
 */
const retryLimitMsByCode: Partial<Record<ClientErrorCode, number>> = {
  UNKNOWN_TOPIC_OR_PARTITION: 1_500,
  UNKNOWN_TOPIC_ID: 1_500,
  INCONSISTENT_TOPIC_ID: 1_500,
}

/**
 * Repeats `attempt` until it succeeds, fails permanently or runs out of time. In the last case, it throws TIMED_OUT with the last
 * error as its cause.
 */
export async function retrying<T>(
  attempt: (attemptIndex: number) => Promise<T>,
  limits: { readonly timeoutMs: number; readonly signal?: CancelSignal | undefined },
  context: RetryContext,
): Promise<T> {
  const startedAtMs = context.clock.monotonicMs()
  for (let attemptIndex = 0; ; attemptIndex++) {
    throwIfCancelled(limits.signal)
    try {
      return await attempt(attemptIndex)
    } catch (error) {
      if (!(error instanceof KafkaClientError) || !error.retriable || isFinalTimeout(error, limits.timeoutMs)) throw error
      context.onRetriable(error)
      const delayMs = backoffMs(attemptIndex + 1, context.random, context.backoff)
      const elapsedAfterPauseMs = context.clock.monotonicMs() + delayMs - startedAtMs
      if (elapsedAfterPauseMs >= (retryLimitMsByCode[error.code] ?? Number.POSITIVE_INFINITY)) throw error
      if (elapsedAfterPauseMs >= limits.timeoutMs && !isFirstBrokenConnection(error, attemptIndex))
        throw createTimeoutError(error, attemptIndex + 1, limits.timeoutMs)
      await pause(context.timers, delayMs, limits.signal)
    }
  }
}

/** TIMED_OUT means that the attempt has already used up its own retries. It is repeated only if the caller has no time limit. */
const isFinalTimeout = (error: KafkaClientError, timeoutMs: number): boolean =>
  error.code === 'TIMED_OUT' && timeoutMs !== Number.POSITIVE_INFINITY

/**
 * If the connection breaks during the first attempt, there is always a second one on a new connection, however long the first one
 * took. The old connection was probably idle and had been closed by the broker or a firewall, or the computer was asleep.
 */
const isFirstBrokenConnection = (error: KafkaClientError, attemptIndex: number): boolean =>
  attemptIndex === 0 && error.code === 'NETWORK_EXCEPTION'

function createTimeoutError(lastError: KafkaClientError, attempts: number, timeoutMs: number): KafkaClientError {
  // After a single attempt, its error says more than a timeout.
  if (attempts === 1) return lastError
  const detail = `gave up after ${attempts} attempts in ${Math.round(timeoutMs / 1000)} s, the last with ${lastError.code}: ${lastError.detail}`
  return new KafkaClientError('TIMED_OUT', lastError.context, detail, lastError)
}
