import { joinBytes } from '../../kafka/base/bytes/join-bytes.ts'
import { WireFormatError } from '../../kafka/base/bytes/wire-format-error.ts'
import type { Api } from '../../kafka/protocol/api.ts'
import { type DecodedRequest, decodeRequest, decodeResponse, encodeRequest, encodeResponse } from '../../kafka/protocol/frames.ts'
import type { RequestHeader } from '../../kafka/protocol/headers.ts'
import { apisByKey } from '../../kafka/protocol/registry.ts'
import type { ReplyChunks } from '../../kafka/wire/reply-slots.ts'
import type { Body, TopicPart } from './topic-parts.ts'

export type PendingReply = ReplyChunks | Promise<ReplyChunks>
/** Takes a request frame without its size, and returns the whole response frame. */
export type PassOn = (frame: Uint8Array) => PendingReply

/** A request whose client, API and broker match a fault. */
export interface MatchedRequest {
  readonly frame: Uint8Array
  readonly api: Api
  readonly header: RequestHeader
  readonly body: Body
  readonly passOn: PassOn
  /** True for every topic if the fault selects none. */
  matchesTopic(topic: TopicPart): boolean
  /** See `takeHit`. */
  takeHit(): boolean
}

export type HitRequest = Pick<MatchedRequest, 'api' | 'header'> & { readonly body?: unknown }

/** The connection must be closed, after the responses to earlier requests. */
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

export const reencodeRequest = ({ api, header }: MatchedRequest, body: Body): Uint8Array =>
  joinBytes(encodeRequest(api, header.apiVersion, header, body)).subarray(4)

export const encodeReply = ({ api, header }: MatchedRequest, body: unknown): ReplyChunks =>
  encodeResponse(api, header.apiVersion, header.correlationId, body)

export const decodeReply = ({ api, header }: MatchedRequest, reply: readonly Uint8Array[]): Body =>
  decodeResponse<Body>(api, header.apiVersion, joinBytes(reply).subarray(4)).body
