import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import { NetworkError, type NetworkErrorKind } from '../../../broker-core/kafka/env/network.ts'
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
  // Headlines and the status bar show this short message. A banner shows the cluster ids.
  if (failure.clusterChange !== undefined) return { ...failure, message: 'Its address now leads to a different cluster.' }
  // After retries, the client's error has that of the last attempt as its cause.
  const lastAttemptError = error instanceof KafkaClientError && error.cause instanceof KafkaClientError ? error.cause : error
  if (!(lastAttemptError instanceof KafkaClientError) || !(lastAttemptError.cause instanceof NetworkError)) return failure
  const reason = networkErrorTexts[lastAttemptError.cause.kind]
  return reason === undefined ? failure : { ...failure, message: `${lastAttemptError.context.broker ?? 'the broker'} ${reason}` }
}

/** A poll is given up if next to nothing arrives for this long. */
export const pollTimeoutMs = 15_000

export const tooSlow: Failure = {
  code: 'UNREACHABLE',
  message: `the cluster did not answer all requests within ${pollTimeoutMs / 1_000} s`,
  retriable: true,
}

/** `silent` has the reason for each coordinator that did not respond. */
export function describeSilentCoordinators(silent: ReadonlyMap<number, string>): Failure | null {
  if (silent.size === 0) return null
  const brokers = [...silent].map(([brokerId, reason]) => `broker ${brokerId} (${reason})`).join(', ')
  return {
    code: 'UNREACHABLE',
    message: `no answer from ${brokers}: groups coordinated there may be outdated or missing`,
    retriable: true,
  }
}
