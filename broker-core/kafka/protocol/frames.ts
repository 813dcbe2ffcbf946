// Encodes and decodes whole requests and responses. On the wire, each is a frame: an int32 size, a header and a body.
import { Reader } from '../base/bytes/reader.ts'
import { WireFormatError } from '../base/bytes/wire-format-error.ts'
import { Writer } from '../base/bytes/writer.ts'
import { errorCode } from '../model/kafka-errors.ts'
import { hasVersion, oldestRequestVersion, type Api } from './api.ts'
import { readRequestHeader, readResponseHeader, type RequestHeader, writeRequestHeader, writeResponseHeader } from './headers.ts'
import type { Layout } from './schema/wire.ts'

/**
 * For `unknown-api` and `unsupported-version`, the body has not been read, and the broker closes the connection. The exception is an
 * unsupported version of ApiVersions, which gets an error response in version 0 (WIRE-08).
 */
export type DecodedRequest =
  | { readonly kind: 'request'; readonly api: Api; readonly header: RequestHeader; readonly body: unknown }
  | { readonly kind: 'unsupported-version'; readonly api: Api; readonly header: RequestHeader }
  | { readonly kind: 'unknown-api'; readonly header: RequestHeader }

interface Response<Body> {
  readonly correlationId: number
  readonly body: Body
}

/** The known APIs by key: `apisByKey` of the registry, or fewer. */
type ApisByKey = ReadonlyMap<number, Api>

/** Returns the layout that reads and writes one version of a body. `codec` is the API's request or response. */
function findLayout<T>(codec: { layout(wire: { version: number; flexible: boolean }): Layout<T> }, api: Api, version: number) {
  if (version < oldestRequestVersion(api) || version > api.versions[1])
    throw new WireFormatError(`${api.name} has no version ${version}`)
  return codec.layout({ version, flexible: version >= api.flexibleSince })
}

/**
 * Reads a request from a frame without its size. Byte fields and records are views on `frame`. As in Kafka, bytes after the body are
 * ignored. Throws WireFormatError for anything that is not a valid message of its API and version.
 */
export function decodeRequest(frame: Uint8Array, apis: ApisByKey): DecodedRequest {
  const reader = new Reader(frame)
  const header = readRequestHeader(reader, key => apis.get(key))
  const api = apis.get(header.apiKey)
  if (api === undefined) return { kind: 'unknown-api', header }
  if (!hasVersion(api, header.apiVersion)) return { kind: 'unsupported-version', api, header }
  return { kind: 'request', api, header, body: findLayout(api.request, api, header.apiVersion).read(reader) }
}

/**
 * Encodes a request as chunks, including the int32 size. Large byte fields and records are passed on by reference and must not change
 * until they are sent. Throws WireFormatError for a version that `api` does not have, or a value that the version cannot carry.
 */
export function encodeRequest<Req>(
  api: Api<Req, unknown>,
  version: number,
  caller: { readonly correlationId: number; readonly clientId: string | null },
  body: Req,
): Uint8Array[] {
  const layout = findLayout(api.request, api, version)
  const writer = new Writer()
  writer.startFrame()
  writeRequestHeader(writer, api, {
    apiKey: api.key,
    apiVersion: version,
    correlationId: caller.correlationId,
    clientId: caller.clientId,
  })
  layout.write(writer, body)
  return writer.finish()
}

/** Encodes a response as chunks, including the int32 size; otherwise like `encodeRequest`. */
export function encodeResponse<Res>(api: Api<unknown, Res>, version: number, correlationId: number, body: Res): Uint8Array[] {
  const layout = findLayout(api.response, api, version)
  const writer = new Writer()
  writer.startFrame()
  writeResponseHeader(writer, api, version, { correlationId })
  layout.write(writer, body)
  return writer.finish()
}

/** Reads the correlation id of a response. Throws WireFormatError. */
export function correlationIdOf(frame: Uint8Array): number {
  return new Reader(frame).int32()
}

const apiVersionsKey = 18

/**
 * Reads the response to a request of `version`. Byte fields and records are views on `frame`. An ApiVersions response with
 * UNSUPPORTED_VERSION has a body of version 0 (WIRE-08). Throws WireFormatError.
 */
export function decodeResponse<Res>(api: Api<unknown, Res>, version: number, frame: Uint8Array): Response<Res> {
  const reader = new Reader(frame)
  const { correlationId } = readResponseHeader(reader, api, version)
  const bodyVersion = api.key === apiVersionsKey && isUnsupportedVersion(frame, reader.position) ? 0 : version
  return { correlationId, body: findLayout(api.response, api, bodyVersion).read(reader) }
}

/** The body of every version of ApiVersions begins with the error code. */
function isUnsupportedVersion(frame: Uint8Array, bodyPosition: number): boolean {
  return new Reader(frame, bodyPosition).int16() === errorCode('UNSUPPORTED_VERSION')
}
