// Decides what the proxy can do with a client's request. It forwards almost anything, but it has to know whether a response will follow,
// and it has to rewrite the broker addresses in responses such as Metadata, so that the client keeps going through the proxy.
import { Reader } from '../../kafka/base/bytes/reader.ts'
import { unlessMalformed, WireFormatError } from '../../kafka/base/bytes/wire-format-error.ts'
import { errorCode } from '../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { type DecodedRequest, decodeRequest } from '../../kafka/protocol/frames.ts'
import { readRequestHeader } from '../../kafka/protocol/headers.ts'
import { produce } from '../../kafka/protocol/messages/00-produce.ts'
import type { saslHandshake } from '../../kafka/protocol/messages/17-sasl-handshake.ts'
import { apisByKey } from '../../kafka/protocol/registry.ts'
import { addressFields } from './addresses.ts'

/** Reads the fields that the headers of all APIs and versions have, by treating the API as unknown. */
const readPlainHeader = (reader: Reader) => readRequestHeader(reader, () => undefined)

function respondsWithAddresses(apiKey: number, apiVersion: number): boolean {
  const firstVersion = addressFields.get(apiKey)?.since
  return firstVersion !== undefined && apiVersion >= firstVersion
}

/**
 * Decodes a request. If that fails, it returns only the header, so that the bytes can still be forwarded. Throws WireFormatError if
 * there is no header, or if the response may contain addresses that the proxy could not rewrite.
 */
export function readRequest(frame: Uint8Array): DecodedRequest {
  const decoded = unlessMalformed(() => decodeRequest(frame, apisByKey))
  if (decoded?.kind === 'request') return decoded
  const header = unlessMalformed(() => readPlainHeader(new Reader(frame)))
  if (header === undefined) throw new WireFormatError('the client has sent bytes that are no request')
  const api = apisByKey.get(header.apiKey)
  if (api !== undefined && respondsWithAddresses(api.key, header.apiVersion))
    throw new WireFormatError(`the proxy cannot read this ${api.name} request of version ${header.apiVersion}`)
  return api === undefined ? { kind: 'unknown-api', header } : { kind: 'unsupported-version', api, header }
}

/** A Produce with `acks=0` has no response (WIRE-13). Throws WireFormatError. */
export function hasResponse(frame: Uint8Array, decoded: DecodedRequest): boolean {
  if (decoded.header.apiKey !== produce.key) return true
  if (decoded.kind === 'request') return (decoded.body as RequestOf<typeof produce>).acks !== 0
  // The body could not be decoded. Before version 3, `acks` can still be read, because it is the first field after the header.
  if (decoded.header.apiVersion >= 3) throw new WireFormatError('the client has sent a malformed Produce request')
  const reader = new Reader(frame)
  readPlainHeader(reader)
  const acks = reader.int16()
  return acks !== 0
}

/**
 * After SaslHandshake version 0, a client sends its SASL tokens without a request header. The proxy must know how many, by mechanism, to
 * tell where requests resume. Kerberos is missing, because its number is unpredictable.
 */
export const bareTokens: ReadonlyMap<string, number> = new Map([
  ['PLAIN', 1],
  ['OAUTHBEARER', 1],
  ['SCRAM-SHA-256', 2],
  ['SCRAM-SHA-512', 2],
])

interface HandshakeRefusal {
  readonly reason: string
  readonly response: ResponseOf<typeof saslHandshake>
}

/** Returns undefined if the SaslHandshake can be forwarded. `signsIn` means that the proxy authenticates on behalf of its clients. */
export function handshakeRefusal(
  version: number,
  mechanism: string,
  proxy: { readonly signsIn: boolean; readonly isReadOnly: boolean },
): HandshakeRefusal | undefined {
  if (proxy.signsIn)
    return {
      reason: 'the client tries to sign in, which the proxy does for it: it needs security.protocol=PLAINTEXT',
      response: { errorCode: errorCode('ILLEGAL_SASL_STATE'), mechanisms: [] },
    }
  // A read-only proxy rejects version 0, because it may not forward anything that it cannot decode, such as bare tokens.
  if (version > 0 || (bareTokens.has(mechanism) && !proxy.isReadOnly)) return undefined
  return {
    reason: 'the proxy cannot follow this sign-in with version 0 of SaslHandshake: let the client use version 1',
    response: { errorCode: errorCode('UNSUPPORTED_SASL_MECHANISM'), mechanisms: [] },
  }
}
