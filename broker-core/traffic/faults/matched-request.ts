// A fault is a rule that disturbs the requests that it matches, for example by delaying them or by returning an error. This file has what
// a fault needs to act on such a request: the decoded request, and the functions to rewrite it or its response.
import { joinBytes } from '../../kafka/base/bytes/join-bytes.ts'
import { WireFormatError } from '../../kafka/base/bytes/wire-format-error.ts'
import type { Api } from '../../kafka/protocol/api.ts'
import { type DecodedRequest, decodeRequest, decodeResponse, encodeRequest, encodeResponse } from '../../kafka/protocol/frames.ts'
import type { RequestHeader } from '../../kafka/protocol/headers.ts'
import { apisByKey } from '../../kafka/protocol/registry.ts'
import type { ReplyChunks } from '../../kafka/wire/reply-slots.ts'
import type { Body, TopicPart } from './topic-parts.ts'

export type PendingReply = ReplyChunks | Promise<ReplyChunks>
/** Passes a request on for normal handling. It takes the request frame without its size prefix, and returns the whole response frame. */
export type PassOn = (frame: Uint8Array) => PendingReply

/** A request whose client, API and broker match a fault. */
export interface MatchedRequest {
  readonly frame: Uint8Array
  readonly api: Api
  readonly header: RequestHeader
  readonly body: Body
  readonly passOn: PassOn
  /** Whether the fault applies to this topic entry of the request. A fault without a topic filter applies to all of them. */
  matchesTopic(topic: TopicPart): boolean
  /** Counts one application (hit) of the fault. Returns false if it has ended or used up its count, and so must not be applied. */
  takeHit(): boolean
}

/** A request that a fault was applied to, as it is reported to the traffic log. */
export type HitRequest = Pick<MatchedRequest, 'api' | 'header'> & { readonly body?: unknown }

/** Thrown to close the connection, once the responses to earlier requests have been sent. */
export class ClosedByFault extends Error {
  override readonly name = 'ClosedByFault'
  override readonly message = 'a fault has closed it'
}

export function tryDecodeRequest(frame: Uint8Array): DecodedRequest | undefined {
  try {
    return decodeRequest(frame, apisByKey)
  } catch (error) {
    if (error instanceof WireFormatError) return undefined
    throw error
  }
}

/** A frame starts with its size as an int32. */
const sizePrefixBytes = 4

export const reencodeRequest = ({ api, header }: MatchedRequest, body: Body): Uint8Array =>
  joinBytes(encodeRequest(api, header.apiVersion, header, body)).subarray(sizePrefixBytes)

export const encodeReply = ({ api, header }: MatchedRequest, body: unknown): ReplyChunks =>
  encodeResponse(api, header.apiVersion, header.correlationId, body)

export const decodeReply = ({ api, header }: MatchedRequest, reply: readonly Uint8Array[]): Body =>
  decodeResponse<Body>(api, header.apiVersion, joinBytes(reply).subarray(sizePrefixBytes)).body
