// The messages that tell the user why a poll of the cluster has failed, or why its list of groups is incomplete.
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import { appendHint, NetworkError, type NetworkErrorKind } from '../../../broker-core/kafka/env/network.ts'
import { toFailure } from '../../base/failures.ts'
import type { Failure } from '../../contract/failure.ts'

const networkErrorTexts: Readonly<Partial<Record<NetworkErrorKind, string>>> = {
  refused: 'refuses connections',
  timeout: 'does not answer',
  unreachable: 'cannot be reached from this network',
  'not-found': 'cannot be found: check the host name',
  reset: 'closed the connection',
}

/** Explains why a poll failed. If no broker was reachable, names the last one that was tried, with a short reason. */
export function describePollFailure(error: unknown): Failure {
  const failure = toFailure(error)
  // The cluster id has changed. The UI shows both ids in a banner, so the message can be short enough for the status bar.
  if (failure.clusterChange !== undefined) return { ...failure, message: 'Its address now leads to a different cluster.' }
  const message = describeNetworkError(error)
  return message === undefined ? failure : { ...failure, message }
}

/** Returns a message such as "localhost:9092 refuses connections", or undefined if the error has another cause. */
function describeNetworkError(error: unknown): string | undefined {
  if (!(error instanceof KafkaClientError)) return undefined
  // If the client has retried the request, its error wraps the error of the last attempt.
  const lastAttempt = error.cause instanceof KafkaClientError ? error.cause : error
  if (!(lastAttempt.cause instanceof NetworkError)) return undefined
  const reason = networkErrorTexts[lastAttempt.cause.kind]
  if (reason === undefined) return undefined
  return appendHint(`${lastAttempt.context.broker ?? 'the broker'} ${reason}`, lastAttempt.cause.hint)
}

/** A poll times out if almost no bytes are transferred for this long. */
export const pollTimeoutMs = 15_000

export const pollTimeoutFailure: Failure = {
  code: 'UNREACHABLE',
  message: `the cluster did not answer all requests within ${pollTimeoutMs / 1_000} s`,
  retriable: true,
}

/** `unresponsiveBrokers` has the reason for each coordinator that did not respond. */
export function describeUnresponsiveCoordinators(unresponsiveBrokers: ReadonlyMap<number, string>): Failure | null {
  if (unresponsiveBrokers.size === 0) return null
  const brokers = [...unresponsiveBrokers].map(([brokerId, reason]) => `broker ${brokerId} (${reason})`).join(', ')
  return {
    code: 'UNREACHABLE',
    message: `no answer from ${brokers}: groups coordinated there may be outdated or missing`,
    retriable: true,
  }
}
