import { ControllerUnavailable, type ControllerChannel } from '../../controller/controller-channel.ts'
import { joinBytes } from '../../../kafka/base/bytes/join-bytes.ts'
import { errorCode, errorName } from '../../../kafka/model/kafka-errors.ts'
import type { Api, RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { defaultPrincipal } from '../../../kafka/protocol/embedded/default-principal.ts'
import { decodeResponse, encodeRequest } from '../../../kafka/protocol/frames.ts'
import { encodeVersioned } from '../../../kafka/protocol/message.ts'
import { envelope } from '../../../kafka/protocol/messages/58-envelope.ts'
import { internalPrincipal } from '../access.ts'
import { addressBytes } from '../address-bytes.ts'
import { ConnectionMustClose } from '../connection-must-close.ts'
import { handler, type Handler, type RequestContext } from '../handler.ts'

/** For requests without a timeout of their own. */
const defaultTimeoutMs = 30_000
/** Time for the way to the controller and back, in addition to the request's own timeout. */
const roundTripMs = 1_000
const frameSizeFieldBytes = 4

/**
 * META-02: forwards a request that only the active controller can decide, in the client's version, and returns the controller's
 * response. If the client has authenticated or ACLs apply, the request is wrapped in an Envelope with the principal, since the
 * controller checks permissions (KIP-590). If no controller responds in time, the connection is closed and the client tries again.
 */
export function forwardedHandler<A extends Api>(api: A, controller: ControllerChannel): Handler<A> {
  return handler(api, async (request, context) => {
    const timeoutMs = readTimeoutMs(request) + roundTripMs
    const needsEnvelope = context.access !== undefined || context.principal !== 'User:ANONYMOUS'
    try {
      if (needsEnvelope) return await forwardInEnvelope(api, request, context, controller, timeoutMs)
      // `isMisdirected` recognizes a response from a node that is no longer the active controller, so that the request is sent again.
      return await controller.send<A>(api, request, { version: context.apiVersion, timeoutMs, isMisdirected: isNotController })
    } catch (error) {
      if (error instanceof ControllerUnavailable) throw new ConnectionMustClose(`no controller answers: ${error.message}`)
      throw error
    }
  })
}

async function forwardInEnvelope<A extends Api>(
  api: A,
  request: RequestOf<A>,
  context: RequestContext,
  controller: ControllerChannel,
  timeoutMs: number,
): Promise<ResponseOf<A>> {
  const { apiVersion, clientId, correlationId, isByToken = false, remoteAddress } = context
  // An internal client is part of the cluster itself, such as another broker.
  const principal = context.isInternal === true ? internalPrincipal : context.principal
  const colon = principal.indexOf(':')
  const user = { type: principal.slice(0, colon), name: principal.slice(colon + 1), tokenAuthenticated: isByToken }
  const envelopeRequest = {
    requestData: joinBytes(encodeRequest(api, apiVersion, { correlationId, clientId }, request)).subarray(frameSizeFieldBytes),
    requestPrincipal: encodeVersioned(defaultPrincipal, 0, user),
    clientHostAddress: addressBytes(remoteAddress),
  }
  const decodeInnerResponse = (data: Uint8Array) => decodeResponse<ResponseOf<A>>(api, apiVersion, data).body
  const envelopeResponse = await controller.send(envelope, envelopeRequest, {
    timeoutMs,
    isMisdirected: ({ errorCode: error, responseData }) =>
      error === notController || (responseData !== null && isNotController(decodeInnerResponse(responseData))),
  })
  if (envelopeResponse.responseData !== null) return decodeInnerResponse(envelopeResponse.responseData)
  throw new ConnectionMustClose(`${api.name}: the controller answers ${errorName(envelopeResponse.errorCode)}`)
}

function readTimeoutMs(request: RequestOf<Api>): number {
  const requestedTimeoutMs: unknown = request.timeoutMs
  return typeof requestedTimeoutMs === 'number' && requestedTimeoutMs > 0 ? requestedTimeoutMs : defaultTimeoutMs
}

const notController = errorCode('NOT_CONTROLLER')
/** Errors are at most two levels deep, as in topics and their partitions. */
const nestingMax = 2

/** Whether the response has the error NOT_CONTROLLER. Some APIs have it at the top level, and others repeat it in every item. */
function isNotController(response: ResponseOf<Api>, depth = 0): boolean {
  if (response.errorCode === notController) return true
  if (depth === nestingMax) return false
  return Object.values(response).some(
    value =>
      Array.isArray(value) && value.some(item => item !== null && typeof item === 'object' && isNotController(item, depth + 1)),
  )
}
