// Decides whether the proxy forwards a client's request. There are three outcomes:
// - The request is forwarded.
// - The proxy itself responds with an error, for example to a Produce request on a read-only connection.
// - The connection is closed, because no error response is possible, for example for a Produce request with acks=0.
import type { RequestOf } from '../../kafka/protocol/api.ts'
import type { DecodedRequest } from '../../kafka/protocol/frames.ts'
import { saslHandshake } from '../../kafka/protocol/messages/17-sasl-handshake.ts'
import { saslAuthenticate } from '../../kafka/protocol/messages/36-sasl-authenticate.ts'
import { encodeProxyReply, type ProxyReply, type ReadableRequest } from './client-reply.ts'
import { authorizationError, onlyReads } from './read-only.ts'
import { handshakeRefusal, hasResponse, readRequest } from './requests.ts'

interface ProxyPolicy {
  /** Whether the proxy authenticates to the brokers on behalf of its clients. */
  readonly signsIn: boolean
  isReadOnly(): boolean
  /** Shows a message to the user. */
  notice(sentence: string): void
}

export interface RequestAdmission {
  readonly decoded: DecodedRequest
  /** The correlation id of the response, or 'nothing' if the request has no response. */
  readonly expects: number | 'nothing'
  /** The proxy's own error response. Undefined if the request is to be forwarded. */
  readonly rejection: ProxyReply | undefined
}

/** Decodes and checks a request. Throws if the connection has to be closed. */
export function admitRequest(frame: Uint8Array, policy: ProxyPolicy): RequestAdmission {
  const decoded = readRequest(frame)
  const expectsResponse = hasResponse(frame, decoded)
  const isReadOnly = policy.isReadOnly()
  const isForbiddenWrite = isReadOnly && !onlyReads(decoded)
  const rejection = isForbiddenWrite
    ? rejectWrite(decoded, expectsResponse, policy)
    : rejectUnsupportedSasl(decoded, isReadOnly, policy)
  return { decoded, expects: expectsResponse ? decoded.header.correlationId : 'nothing', rejection }
}

function rejectWrite(decoded: DecodedRequest, expectsResponse: boolean, { notice }: ProxyPolicy): ProxyReply {
  const name = decoded.kind === 'unknown-api' ? `API ${decoded.header.apiKey}` : decoded.api.name
  // An error response can only be built for a request that was decoded, and not for every API.
  const response = expectsResponse ? authorizationError(decoded) : undefined
  if (response === undefined) throw new Error(`the connection is read-only, and the client has sent ${name}`)
  notice(`refused ${name}: the connection is read-only`)
  return encodeProxyReply(decoded as ReadableRequest, response)
}

/** Returns undefined for a request that is not about SASL, and for a SASL exchange that the proxy can forward. */
function rejectUnsupportedSasl(
  decoded: DecodedRequest,
  isReadOnly: boolean,
  { signsIn, notice }: ProxyPolicy,
): ProxyReply | undefined {
  const { apiKey, apiVersion } = decoded.header
  // A proxy that authenticates for its clients rejects every SaslHandshake, so no token may follow.
  if (signsIn && apiKey === saslAuthenticate.key) throw new Error('the client has sent a token without a handshake')
  if (apiKey !== saslHandshake.key) return undefined
  if (decoded.kind !== 'request') throw new Error('the proxy cannot read this SaslHandshake')
  const { mechanism } = decoded.body as RequestOf<typeof saslHandshake>
  const refusal = handshakeRefusal(apiVersion, mechanism, { signsIn, isReadOnly })
  if (refusal === undefined) return undefined
  notice(`refused a sign-in: ${refusal.reason}`)
  return encodeProxyReply(decoded, refusal.response)
}
