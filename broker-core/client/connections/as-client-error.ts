import { FieldNotInVersion, WireFormatError } from '../../kafka/base/bytes/wire-format-error.ts'
import { NetworkError } from '../../kafka/env/network.ts'
import { AuthenticationFailed, ConnectionBusy, ConnectionLost, RequestTimeout } from '../../kafka/wire/connection-errors.ts'
import { type ClientErrorCode, type ErrorContext, KafkaClientError } from '../client-error.ts'
import { unsupportedApi } from '../unsupported-api.ts'

/** Converts a connection error into a KafkaClientError. Returns other errors unchanged. */
export function asClientError(error: unknown, context: ErrorContext): unknown {
  // The request sets a field that needs a newer API version than the broker supports.
  if (error instanceof FieldNotInVersion && error.addedIn !== undefined && context.api !== undefined)
    return unsupportedApi(context.api, error.addedIn, context)
  const code = findErrorCode(error)
  if (code === undefined) return error
  return new KafkaClientError(code, context, describeReason(error, code), error)
}

function describeReason(error: unknown, code: ClientErrorCode): string | null {
  if (code === 'TLS_FAILED') return findTlsError(error)?.detail ?? null
  const { message } = error as Error
  return code === 'INVALID_REQUEST' ? `the request has a value of the wrong type: ${message}` : message
}

/** A TLS error may also be the cause of a lost connection: with TLS 1.3, a broker rejects a client certificate after the handshake. */
function findTlsError(error: unknown): NetworkError | undefined {
  const cause = error instanceof ConnectionLost ? error.cause : error
  return cause instanceof NetworkError && cause.kind === 'tls' ? cause : undefined
}

function findErrorCode(error: unknown): ClientErrorCode | undefined {
  if (findTlsError(error) !== undefined) return 'TLS_FAILED'
  if (error instanceof NetworkError) return 'CONNECTION_FAILED'
  if (error instanceof AuthenticationFailed) return 'SASL_AUTHENTICATION_FAILED'
  if (error instanceof RequestTimeout) return 'REQUEST_TIMED_OUT'
  if (error instanceof ConnectionBusy) return 'OVERLOADED'
  if (error instanceof ConnectionLost) return isCausedByMalformedResponse(error) ? 'NOT_KAFKA' : 'NETWORK_EXCEPTION'
  // A malformed response is reported as ConnectionLost, above. A plain WireFormatError means that the request could not be encoded.
  if (error instanceof WireFormatError) return 'INVALID_REQUEST'
  return undefined
}

const isCausedByMalformedResponse = (error: Error): boolean => error.cause instanceof WireFormatError
