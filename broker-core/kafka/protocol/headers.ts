import type { Reader } from '../base/bytes/reader.ts'
import type { Writer } from '../base/bytes/writer.ts'
import type { Api } from './api.ts'
import { classicNullableString, int16, int32 } from './schema/primitives.ts'
import { struct } from './schema/struct.ts'
import type { TypeOf } from './schema/wire.ts'

/**
 * The request header has the versions 1 and 2 (WIRE-02). Version 2 adds tagged fields, but its client id is still not a compact string.
 * Version 0 was used only by ControlledShutdown v0, and no longer exists.
 */
const requestHeader = struct({
  apiKey: int16,
  apiVersion: int16,
  correlationId: int32,
  clientId: classicNullableString,
})

/** The response header has the versions 0 and 1 (WIRE-03). Version 1 adds tagged fields. */
const responseHeader = struct({ correlationId: int32 })

export type RequestHeader = TypeOf<typeof requestHeader>
type ResponseHeader = TypeOf<typeof responseHeader>

const apiVersionsKey = 18

const plainRequestHeader = requestHeader.layout({ version: 1, flexible: false })
const taggedRequestHeader = requestHeader.layout({ version: 2, flexible: true })
const plainResponseHeader = responseHeader.layout({ version: 0, flexible: false })
const taggedResponseHeader = responseHeader.layout({ version: 1, flexible: true })

const isFlexible = (api: Api, version: number): boolean => version >= api.flexibleSince

/**
 * The header of an ApiVersions response never has tagged fields (KIP-511). A server that does not know the requested version responds
 * in version 0, so the client must be able to read the header without knowing the version.
 */
const hasTaggedResponseHeader = (api: Api, version: number): boolean => api.key !== apiVersionsKey && isFlexible(api, version)

/**
 * Reads the header, so that the reader is at the body. The API key and version are peeked first, because they determine the
 * layout. If `apiOf` does not know the key, only the fixed fields are valid, and the body cannot be read. Throws WireFormatError.
 */
export function readRequestHeader(from: Reader, apiOf: (key: number) => Api | undefined): RequestHeader {
  const start = from.position
  const apiKey = from.int16()
  const apiVersion = from.int16()
  from.position = start
  const api = apiOf(apiKey)
  return (api !== undefined && isFlexible(api, apiVersion) ? taggedRequestHeader : plainRequestHeader).read(from)
}

export function writeRequestHeader(to: Writer, api: Api, header: RequestHeader): void {
  const layout = isFlexible(api, header.apiVersion) ? taggedRequestHeader : plainRequestHeader
  layout.write(to, header)
}

/** Reads the header, so that the reader is at the body. Throws WireFormatError. */
export function readResponseHeader(from: Reader, api: Api, version: number): ResponseHeader {
  return (hasTaggedResponseHeader(api, version) ? taggedResponseHeader : plainResponseHeader).read(from)
}

export function writeResponseHeader(to: Writer, api: Api, version: number, header: ResponseHeader): void {
  const layout = hasTaggedResponseHeader(api, version) ? taggedResponseHeader : plainResponseHeader
  layout.write(to, header)
}
