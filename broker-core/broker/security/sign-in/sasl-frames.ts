// Decodes the frames that a client sends while it authenticates with SASL, and encodes the broker's replies. A frame is one message,
// without its size prefix. The mechanism's tokens travel in one of two ways:
// - In SaslAuthenticate requests and responses, which can also carry an error.
// - After SaslHandshake v0, as *bare* tokens: the whole frame is the token, and there is no request header (SEC-02).

import { getInt16, getInt32, setInt32 } from '../../../kafka/base/bytes/big-endian.ts'
import { WireFormatError } from '../../../kafka/base/bytes/wire-format-error.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { Api, RequestOf } from '../../../kafka/protocol/api.ts'
import { decodeRequest, encodeResponse } from '../../../kafka/protocol/frames.ts'
import { saslHandshake } from '../../../kafka/protocol/messages/17-sasl-handshake.ts'
import { saslAuthenticate } from '../../../kafka/protocol/messages/36-sasl-authenticate.ts'
import { ConnectionMustClose } from '../../server/connection-must-close.ts'
import type { Reply } from '../../server/dispatch.ts'

/** A request header begins with the API key, the API version and the correlation id. The client id follows them (WIRE-02). */
const fixedHeaderBytes = 8
const apiKeyAt = 0
const correlationIdAt = 4

const saslApisByKey: ReadonlyMap<number, Api> = new Map(
  [saslHandshake, saslAuthenticate].map((api): [number, Api] => [api.key, api]),
)

interface HandshakeRequest {
  readonly mechanism: string
  /** Whether the tokens that follow will be bare. */
  readonly announcesBareTokens: boolean
  encodeReply(error: 'NONE' | 'UNSUPPORTED_SASL_MECHANISM', enabledMechanisms: readonly string[]): Reply
}

/** A token from the client, and the encoders for the reply to it. */
export interface ClientSaslToken {
  readonly bytes: Uint8Array
  encodeSuccess(serverToken: Uint8Array, sessionLifetimeMs: number): Reply
  /** Undefined for a bare token, whose reply cannot carry an error. */
  readonly encodeFailure: ((errorMessage: string) => Reply) | undefined
}

export const isSaslHandshakeFrame = (frame: Uint8Array): boolean => getInt16(frame, apiKeyAt) === saslHandshake.key

/** Returns undefined if the frame is too short to be a request. */
export const readFrameApiKey = (frame: Uint8Array): number | undefined =>
  frame.length < fixedHeaderBytes ? undefined : getInt16(frame, apiKeyAt)

/** Returns an empty string if the frame has no client id. */
export function readFrameClientId(frame: Uint8Array): string {
  const textAt = fixedHeaderBytes + Int16Array.BYTES_PER_ELEMENT
  const length = frame.length < textAt ? 0 : getInt16(frame, fixedHeaderBytes)
  return length <= 0 ? '' : new TextDecoder().decode(frame.subarray(textAt, textAt + length))
}

export function decodeSaslHandshake(frame: Uint8Array): HandshakeRequest {
  const { body, correlationId, version } = decodeOrClose(frame, saslHandshake)
  return {
    mechanism: body.mechanism,
    announcesBareTokens: version === 0,
    encodeReply: (error, mechanisms) =>
      encodeResponse(saslHandshake, version, correlationId, { errorCode: errorCode(error), mechanisms }),
  }
}

export function decodeSaslAuthenticate(frame: Uint8Array): ClientSaslToken {
  const { body, correlationId, version } = decodeOrClose(frame, saslAuthenticate)
  const defaultFields = saslAuthenticate.response.zero
  const encodeReply = (fields: object): Reply =>
    encodeResponse(saslAuthenticate, version, correlationId, { ...defaultFields, ...fields })
  return {
    bytes: body.authBytes,
    encodeSuccess: (authBytes, sessionLifetimeMs) => encodeReply({ authBytes, sessionLifetimeMs }),
    encodeFailure: errorMessage => encodeReply({ errorCode: errorCode('SASL_AUTHENTICATION_FAILED'), errorMessage }),
  }
}

export function decodeBareSaslToken(frame: Uint8Array): ClientSaslToken {
  return { bytes: frame, encodeSuccess: prependSize, encodeFailure: undefined }
}

function prependSize(token: Uint8Array): Reply {
  const size = new Uint8Array(4)
  setInt32(size, 0, token.length)
  return [size, token]
}

/** Throws ConnectionMustClose if the frame is malformed. */
function decodeOrClose<A extends Api>(frame: Uint8Array, api: A): { body: RequestOf<A>; correlationId: number; version: number } {
  try {
    const decoded = decodeRequest(frame, saslApisByKey)
    if (decoded.kind === 'request')
      return {
        body: decoded.body as RequestOf<A>,
        correlationId: getInt32(frame, correlationIdAt),
        version: decoded.header.apiVersion,
      }
  } catch (error) {
    if (!(error instanceof WireFormatError)) throw error
  }
  throw new ConnectionMustClose(`malformed ${api.name}`)
}
