// Recognizes a client that speaks TLS or HTTP on a plaintext Kafka port, such as a browser that opens the proxy's address. A Kafka request
// begins with its size in four bytes. Read as a size, the first bytes of these protocols would mean hundreds of megabytes, so they cannot
// be confused with a real request.
import { speaksTls } from '../../kafka/wire/frame-splitter.ts'

export interface OtherProtocol {
  /** Tells the user why the connection is closed. */
  readonly reason: string
  /** An error message in the client's own protocol. */
  readonly reply?: Uint8Array
}

const tlsHandshakeRecordType = 0x16
const tlsMajorVersion = 0x03
/** The first four characters of the HTTP methods. `PRI` begins an HTTP/2 connection. */
const httpMethodPrefix = /^(GET |POST|PUT |HEAD|DELE|OPTI|PATC|CONN|PRI )/

const httpText = 'This port is a proxy of Brokerbench for Kafka clients. It does not speak HTTP.\n'
const httpHeaders = ['Content-Type: text/plain', `Content-Length: ${httpText.length}`, 'Connection: close']
const httpReply = new TextEncoder().encode(['HTTP/1.1 400 Bad Request', ...httpHeaders, '', httpText].join('\r\n'))

/** Returns undefined if the first bytes of a connection may be those of a Kafka request. */
export function detectOtherProtocol(firstBytes: Uint8Array): OtherProtocol | undefined {
  if (isTlsHandshake(firstBytes)) return { reason: speaksTls }
  if (isHttpRequest(firstBytes)) return { reason: 'the client speaks HTTP, and this port is for Kafka clients', reply: httpReply }
  return undefined
}

function isTlsHandshake(bytes: Uint8Array): boolean {
  return bytes[0] === tlsHandshakeRecordType && bytes[1] === tlsMajorVersion
}

function isHttpRequest(bytes: Uint8Array): boolean {
  return httpMethodPrefix.test(String.fromCharCode(...bytes.subarray(0, 4)))
}
