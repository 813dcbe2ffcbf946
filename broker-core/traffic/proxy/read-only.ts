// The rules of a read-only proxy: which requests of its clients it forwards to the cluster, and how it responds to the others.
import { errorCode, type KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { RequestOf } from '../../kafka/protocol/api.ts'
import { type DecodedRequest, encodeRequest } from '../../kafka/protocol/frames.ts'
import type { RequestHeader } from '../../kafka/protocol/headers.ts'
import { fetch } from '../../kafka/protocol/messages/01-fetch.ts'
import { metadata } from '../../kafka/protocol/messages/03-metadata.ts'
import { isReadRequest } from '../../kafka/protocol/read-requests.ts'
import { errorsOfApi } from '../faults/api-errors.ts'
import { buildInjectedError } from '../faults/error-responses.ts'

/**
 * Whether a request may be forwarded. One that could not be decoded may not, except for ApiVersions in an unknown version, with which a
 * newer client negotiates its versions.
 */
export function onlyReads(decoded: DecodedRequest): boolean {
  if (decoded.kind !== 'request') return decoded.kind === 'unsupported-version' && decoded.api.name === 'ApiVersions'
  // DescribeDelegationToken only reads, but the tokens in its response would let a client authenticate without the proxy.
  if (decoded.api.name === 'DescribeDelegationToken') return false
  // A Metadata request could create topics, but the proxy prevents that with `withoutAutoCreation`.
  return decoded.api === metadata || isReadRequest(decoded.api, decoded.body)
}

const authorizationErrors: readonly KafkaErrorName[] = [
  'GROUP_AUTHORIZATION_FAILED',
  'TOPIC_AUTHORIZATION_FAILED',
  'CLUSTER_AUTHORIZATION_FAILED',
  'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
]

/** Builds an authorization error, so that the client does not retry. Returns undefined if the connection must be closed instead. */
export function authorizationError(decoded: DecodedRequest): unknown {
  if (decoded.kind !== 'request' || decoded.api === fetch) return undefined
  const { api, header, body } = decoded
  // Prefer an authorization error that is known for this API. Otherwise use the response's top-level error field, if it has one.
  const topLevelError = 'errorCode' in api.response.zero ? 'CLUSTER_AUTHORIZATION_FAILED' : undefined
  const error = authorizationErrors.find(name => errorsOfApi(api.name).includes(name)) ?? topLevelError
  return error && buildInjectedError(api, header.apiVersion, body, errorCode(error))
}

/** Older versions have no `allowAutoTopicCreation` field. */
const autoCreateFlagSince = 4

/** Re-encodes a Metadata request so that it cannot auto-create topics. That may raise its version, which is returned too. */
export function withoutAutoCreation(header: RequestHeader, request: RequestOf<typeof metadata>) {
  const version = Math.max(header.apiVersion, autoCreateFlagSince)
  // In version 0, an empty list stands for all topics.
  const topics = header.apiVersion === 0 && request.topics?.length === 0 ? null : request.topics
  return { version, chunks: encodeRequest(metadata, version, header, { ...request, topics, allowAutoTopicCreation: false }) }
}
