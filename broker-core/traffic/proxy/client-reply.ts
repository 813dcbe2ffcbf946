// Turns a broker's response into the reply that the proxy's client gets. Most responses are passed on byte for byte. Those that name
// brokers are re-encoded with the addresses of the proxy's ports, so that the client keeps going through the proxy. Example: in a Metadata
// response, broker 2 at kafka-2:9092 becomes broker 2 at the local port that stands for it. Records are never copied.
import { unlessMalformed } from '../../kafka/base/bytes/wire-format-error.ts'
import type { Api } from '../../kafka/protocol/api.ts'
import { type DecodedRequest, decodeResponse, encodeResponse } from '../../kafka/protocol/frames.ts'
import { metadata } from '../../kafka/protocol/messages/03-metadata.ts'
import type { ReplyChunks } from '../../kafka/wire/reply-slots.ts'
import { addressFields } from './addresses.ts'
import { withSizePrefix } from './frame-reader.ts'
import type { LocalPorts } from './local-ports.ts'
import type { Upstream } from './upstream.ts'

/** A request whose body the proxy could decode. */
export type ReadableRequest = Extract<DecodedRequest, { kind: 'request' }>

export interface ProxyReply {
  /** The bytes for the client. */
  readonly reply: ReplyChunks
  /** Their decoded body. Undefined if there is no reply, or if it was not decoded. */
  readonly response?: unknown
}

/** Returns undefined for a malformed response, which can still be passed on. Throws instead if it may contain addresses. */
export function decodeBrokerResponse(api: Api, version: number, frame: Uint8Array): unknown {
  const decodeBody = (): unknown => decodeResponse(api, version, frame).body
  const fields = addressFields.get(api.key)
  const mayHaveAddresses = fields !== undefined && version >= fields.since
  return mayHaveAddresses ? decodeBody() : unlessMalformed(decodeBody)
}

/**
 * `response` is the result of `decodeBrokerResponse` for the frame. `upstream` is told the real addresses of the brokers in it.
 * Returns a promise only if a broker is new to the proxy, because that broker needs a local port first.
 */
export function buildClientReply(
  request: ReadableRequest,
  { frame, response }: { readonly frame: Uint8Array; readonly response: unknown },
  { upstream, ports }: { readonly upstream: Upstream; readonly ports: LocalPorts },
): ProxyReply | Promise<ProxyReply> {
  const fields = addressFields.get(request.api.key)
  if (fields === undefined || response === undefined) return { reply: withSizePrefix(frame), response }
  const brokers = fields.brokersIn(response)
  // Metadata is always re-encoded, because a read-only proxy may have requested another version than the client has.
  if (brokers.length === 0 && request.api !== metadata) return { reply: withSizePrefix(frame), response }
  upstream.learn(brokers)
  const encodeWithProxyAddresses = (): ProxyReply => encodeProxyReply(request, fields.replaced(response, ports.addressOf))
  const hasNewBroker = brokers.some(it => !ports.has(it.nodeId))
  return hasNewBroker ? ports.open(brokers.map(it => it.nodeId)).then(encodeWithProxyAddresses) : encodeWithProxyAddresses()
}

export function encodeProxyReply({ api, header }: ReadableRequest, response: unknown): ProxyReply {
  return { response, reply: encodeResponse(api, header.apiVersion, header.correlationId, response) }
}
