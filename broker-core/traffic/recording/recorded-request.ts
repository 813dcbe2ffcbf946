// Turns the frames of a request and its response into what the request log stores. Only the first few KiB of a frame are kept, and never a
// password or token.
import { Reader } from '../../kafka/base/bytes/reader.ts'
import { unlessMalformed } from '../../kafka/base/bytes/wire-format-error.ts'
import { errorCode } from '../../kafka/model/kafka-errors.ts'
import { type Api, hasVersion } from '../../kafka/protocol/api.ts'
import { decodeRequest, decodeResponse } from '../../kafka/protocol/frames.ts'
import { readRequestHeader, type RequestHeader } from '../../kafka/protocol/headers.ts'
import { apiVersions } from '../../kafka/protocol/messages/18-api-versions.ts'
import type { Software } from '../exchange.ts'
import { decodeFields, type FrameStart, type MessageFields } from './fields.ts'
import { mayHaveSecrets } from './secrets.ts'
import type { Summary } from './summary.ts'

/** A request with its response, as plain data without secrets. */
export interface RecordedRequest extends Summary {
  readonly atMs: number
  /** Null if the frame has no header, because it is a raw SASL token or not a request at all. */
  readonly header: Pick<RequestHeader, 'apiKey' | 'apiVersion'> | null
  readonly clientId: string
  readonly software: Software | null
  readonly address: string
  readonly tookMs: number
  /** The part of `tookMs` before the broker responded or started to wait. */
  readonly workMs: number
  /** Why the connection was closed instead of sending a response. */
  readonly closedFor: string | null
  readonly request: RecordedMessage
  /** Null if there was none. */
  readonly response: RecordedMessage | null
}

export type RecordedMessage =
  /** The usual case: the first bytes of the frame, which are decoded only when the user opens the request. */
  | ({ readonly kind: 'bytes'; readonly version: number } & FrameStart)
  /** A message that may hold secrets is decoded at once, and only its safe fields are kept. */
  | ({ readonly kind: 'fields'; readonly sizeBytes: number | null } & MessageFields)
  /** The format is unknown, so any byte may be a secret. */
  | { readonly kind: 'withheld'; readonly sizeBytes: null }

export const withheldContent: RecordedMessage = { kind: 'withheld', sizeBytes: null }
export const recordedBytesMax = 4_096
const sizeFieldBytes = 4

/** Rough overheads of the JavaScript objects. */
const requestOverheadBytes = 500
const fieldOverheadBytes = 100
const bytesPerCharacter = 2

/** A rough size in bytes, for the limits of ring buffers. */
export const estimateMemory = ({ request, response }: RecordedRequest): number =>
  requestOverheadBytes + estimateMessageMemory(request) + estimateMessageMemory(response)

function estimateMessageMemory(message: RecordedMessage | null): number {
  if (message?.kind === 'bytes') return message.bytes.length
  if (message?.kind !== 'fields') return 0
  return message.fields.reduce((sum, field) => sum + fieldOverheadBytes + bytesPerCharacter * (field.hex?.length ?? 0), 0)
}

/** If text is misread as a header, its printable characters give an API version of at least 0x20 (a space). Real versions are lower. */
const textVersionMin = 0x20

/**
 * Reads the part of the header that all versions share. Returns undefined if the frame does not seem to be a request. It may then be a
 * password that was sent by mistake, whose bytes must not end up in the log as header fields.
 */
export function tryReadHeader(frame: Uint8Array): RequestHeader | undefined {
  // If it finds no API for the key, `readRequestHeader` reads only the shared fields.
  const findNoApi = () => undefined
  const header = unlessMalformed(() => readRequestHeader(new Reader(frame), findNoApi))
  if (header === undefined) return undefined
  // Clients may probe with any version of ApiVersions.
  if (header.apiKey === apiVersions.key) return header
  return header.apiVersion >= 0 && header.apiVersion < textVersionMin ? header : undefined
}

export const tryDecodeBody = (frame: Uint8Array, apis: ReadonlyMap<number, Api>): unknown =>
  unlessMalformed(() => {
    const decoded = decodeRequest(frame, apis)
    return decoded.kind === 'request' ? decoded.body : undefined
  })

export const recordRequest = (api: Api, version: number, frame: Uint8Array): RecordedMessage =>
  hasVersion(api, version)
    ? recordMessage(api, version, 'request', copyFrameStart([frame], /* skippedBytes */ 0))
    : withheldContent

const unsupportedVersion = errorCode('UNSUPPORTED_VERSION')

/**
 * Returns the `message` to store, and the decoded `response`, which the caller summarizes. `reply` has the encoded response, including its
 * size field. A large response cannot be decoded from the few bytes that are kept, so the caller passes it as `largeBody` if it has it.
 */
export function recordResponse(api: Api, requestedVersion: number, reply: readonly Uint8Array[], largeBody: unknown) {
  const start = copyFrameStart(reply, sizeFieldBytes)
  // If the version of an ApiVersions request is not supported, its response has version 0 (KIP-511). Either this code does not know the
  // requested version, or the error code shows that the broker does not.
  const assumedVersion = hasVersion(api, requestedVersion) ? requestedVersion : 0
  const response = largeBody ?? unlessMalformed(() => decodeResponse<unknown>(api, assumedVersion, start.bytes).body)
  const isVersionRejected =
    api === apiVersions && (response as { errorCode: number } | undefined)?.errorCode === unsupportedVersion
  const actualVersion = isVersionRejected ? 0 : assumedVersion
  return { message: recordMessage(api, actualVersion, 'response', start), response }
}

function recordMessage(api: Api, version: number, side: 'request' | 'response', start: FrameStart): RecordedMessage {
  if (!mayHaveSecrets(api)) return { kind: 'bytes', version, bytes: start.bytes, sizeBytes: start.sizeBytes }
  const { fields, end } = decodeFields(api, version, side, start)
  // A secret field has the value null. The size of a message that may have one is withheld, because it would reveal the secret's length.
  const hasSecret = end === 'malformed' || fields.some(it => it.value === null)
  return { kind: 'fields', fields, end, sizeBytes: hasSecret ? null : start.sizeBytes }
}

/**
 * Joins the chunks of a frame, leaves out its first `skippedBytes`, and keeps at most `recordedBytesMax` bytes. The bytes must be copied,
 * because the server reuses the frame's memory, and modifies Produce requests in it.
 */
function copyFrameStart(chunks: readonly Uint8Array[], skippedBytes: number): FrameStart {
  const sizeBytes = chunks.reduce((sum, chunk) => sum + chunk.length, -skippedBytes)
  const bytes = new Uint8Array(Math.min(sizeBytes, recordedBytesMax))
  // The position of the current chunk in `bytes`. It is negative while the chunk starts within the skipped bytes.
  let chunkStart = -skippedBytes
  for (const chunk of chunks) {
    if (chunkStart >= bytes.length) break
    const skippedInChunk = Math.max(0, -chunkStart)
    bytes.set(chunk.subarray(skippedInChunk, bytes.length - chunkStart), chunkStart + skippedInChunk)
    chunkStart += chunk.length
  }
  return { bytes, sizeBytes }
}
