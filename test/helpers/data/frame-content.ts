import type { Api } from '../../../broker-core/kafka/protocol/api.ts'
import { encodeRequest, encodeResponse } from '../../../broker-core/kafka/protocol/frames.ts'

const sizeBytes = 4
const withoutSize = (chunks: readonly Uint8Array[]): Uint8Array => Buffer.concat(chunks).subarray(sizeBytes)

type Caller = { readonly correlationId: number; readonly clientId: string | null }

/** The header and body of a request, without the size field. */
export const requestContent = <Req>(api: Api<Req, unknown>, version: number, caller: Caller, body: Req): Uint8Array =>
  withoutSize(encodeRequest(api, version, caller, body))

/** The header and body of a response, without the size field. */
export const responseContent = <Res>(api: Api<unknown, Res>, version: number, correlationId: number, body: Res): Uint8Array =>
  withoutSize(encodeResponse(api, version, correlationId, body))
