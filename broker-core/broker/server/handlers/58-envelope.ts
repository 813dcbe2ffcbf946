import { getInt16 } from '../../../kafka/base/bytes/big-endian.ts'
import { joinBytes } from '../../../kafka/base/bytes/join-bytes.ts'
import { WireFormatError } from '../../../kafka/base/bytes/wire-format-error.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import { defaultPrincipal } from '../../../kafka/protocol/embedded/default-principal.ts'
import { decodeVersioned } from '../../../kafka/protocol/message.ts'
import { envelope } from '../../../kafka/protocol/messages/58-envelope.ts'
import { internalPrincipal } from '../access.ts'
import { addressText } from '../address-bytes.ts'
import { ConnectionMustClose } from '../connection-must-close.ts'
import type { Dispatch, Reply } from '../dispatch.ts'
import { handler, type Handler, type RequestContext } from '../handler.ts'

/** The API keys of the admin requests that brokers forward to the active controller (KIP-590), such as CreateTopics (19). */
const forwardableApiKeys: ReadonlySet<number> = new Set([
  19, 20, 30, 31, 33, 37, 38, 39, 40, 43, 44, 45, 46, 49, 51, 55, 57, 64, 67, 80, 81, 94,
])
const sizePrefixBytes = 4

/**
 * Envelope (58) at the controller: META-02. The request inside, including its header, is answered as if it had come on its own.
 * The response, with its header but without a size, is sent back inside the envelope's response. The request is checked with the
 * permissions of the user whom the envelope names, not with those of the broker that sent it.
 */
export function envelopeHandler(deps: { dispatch(): Dispatch; isActive(): boolean }): Handler<typeof envelope> {
  return handler(envelope, async ({ clientHostAddress, requestData, requestPrincipal }, context) => {
    if (!deps.isActive()) return toErrorResponse('NOT_CONTROLLER')
    // A request starts with its API key, in two bytes.
    if (requestData.length < 2 || !forwardableApiKeys.has(getInt16(requestData, 0))) return toErrorResponse('INVALID_REQUEST')
    const user = requestPrincipal === null ? undefined : decodePrincipal(requestPrincipal)
    if (user === undefined) return toErrorResponse('PRINCIPAL_DESERIALIZATION_FAILURE')
    // Internal callers are super users. Anyone with ClusterAction can name the internal principal in an envelope, so that only counts if
    // the envelope itself has arrived on an internal connection.
    const isInternal = context.isInternal === true && user.principal === internalPrincipal
    try {
      const originalCaller = {
        ...pickConnectionFields(context),
        ...user,
        isInternal,
        isForwarded: true,
        remoteAddress: addressText(clientHostAddress),
      }
      const reply = await deps.dispatch().handle(requestData, originalCaller)
      return { responseData: removeSizePrefix(reply), errorCode: 0 }
    } catch (error) {
      // Sent directly, this request would have closed its connection. The forwarding broker's connection has to stay open.
      if (error instanceof ConnectionMustClose) return toErrorResponse('UNSUPPORTED_VERSION')
      throw error
    }
  })
}

/** Returns undefined if the bytes are malformed. `isByToken` is true if the user has authenticated with a delegation token. */
function decodePrincipal(bytes: Uint8Array): { principal: string; isByToken: boolean } | undefined {
  try {
    const { name, tokenAuthenticated, type } = decodeVersioned(defaultPrincipal, bytes)
    return { principal: `${type}:${name}`, isByToken: tokenAuthenticated }
  } catch (error) {
    if (error instanceof WireFormatError) return undefined
    throw error
  }
}

const toErrorResponse = (
  error: 'NOT_CONTROLLER' | 'INVALID_REQUEST' | 'UNSUPPORTED_VERSION' | 'PRINCIPAL_DESERIALIZATION_FAILURE',
) => ({
  responseData: null,
  errorCode: errorCode(error),
})

const pickConnectionFields = ({ connectionId, listener, principal, remoteAddress, isClosed }: RequestContext) => ({
  connectionId,
  listener,
  principal,
  remoteAddress,
  isClosed,
})

const removeSizePrefix = (reply: Reply): Uint8Array => joinBytes(reply ?? []).subarray(sizePrefixBytes)
