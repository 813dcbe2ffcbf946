import { aclOperation, aclResource } from '../../../kafka/model/acls.ts'
import type { Controller } from '../../controller/controller.ts'
import {
  decideCreateToken,
  parseTokenOwner,
  parseTokenRequester,
  type DelegationTokenRules,
} from '../../controller/decisions/delegation-tokens.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import { createDelegationToken } from '../../../kafka/protocol/messages/38-create-delegation-token.ts'
import { handler, type Handler, type RequestContext } from '../handler.ts'

/** Decides whether a node serves requests about delegation tokens. */
export interface TokenGate {
  /** False without `delegation.token.secret.key`. */
  isEnabled(): boolean
  /** Whether the client may send such requests. Its listener must authenticate users, and it must not have used a token for that. */
  mayAsk(context: RequestContext): boolean
}

/** The error for a request about tokens; undefined if it may be served. */
export function tokenError(gate: TokenGate, context: RequestContext): number | undefined {
  if (!gate.isEnabled()) return errorCode('DELEGATION_TOKEN_AUTH_DISABLED')
  // The broker that forwarded a request has already checked the listener. What remains is whether the user authenticated with a token.
  const mayAsk = context.isForwarded === true ? context.isByToken !== true : gate.mayAsk(context)
  return mayAsk ? undefined : errorCode('DELEGATION_TOKEN_REQUEST_NOT_ALLOWED')
}

/** CreateDelegationToken (38): the checks that brokers and controllers both make. A token for another user needs permission (KIP-373). */
export const checkedCreateTokenHandler = (
  gate: TokenGate,
  next: Handler<typeof createDelegationToken>,
): Handler<typeof createDelegationToken> =>
  handler(createDelegationToken, (request, context) => {
    const { ownerPrincipalName: name, ownerPrincipalType: type } = request
    const owner = name ? `${type || 'User'}:${name}` : context.principal
    const principalFields = { ...parseTokenOwner(owner), ...parseTokenRequester(context.principal) }
    const errorResponse = tokenInVersion({ ...createDelegationToken.response.zero, ...principalFields }, context)
    const error = tokenError(gate, context)
    if (error !== undefined) return { ...errorResponse, errorCode: error }
    // Without an authorizer, `access` is undefined, and everything is allowed.
    const isAllowed =
      owner === context.principal || context.access?.may(aclOperation.createTokens, aclResource.user, owner) !== false
    if (isAllowed) return next.handle(request, context)
    return { ...errorResponse, errorCode: errorCode('DELEGATION_TOKEN_AUTHORIZATION_FAILED') }
  })

/** Clears the requester of a token for responses before version 3, which have no fields for it. */
export const tokenInVersion = <T extends object>(token: T, { apiVersion }: RequestContext): T =>
  apiVersion >= 3 ? token : { ...token, tokenRequesterPrincipalType: '', tokenRequesterPrincipalName: '' }

/** CreateDelegationToken (38) at the controller. */
export const createDelegationTokenHandler = (
  controller: Controller,
  rules: DelegationTokenRules,
): Handler<typeof createDelegationToken> =>
  handler(createDelegationToken, async (request, context) => {
    const reply = await controller.perform(state => decideCreateToken(state, request, context.principal, rules))
    // There is no reply if this node is not the active controller.
    return tokenInVersion(reply ?? { ...createDelegationToken.response.zero, errorCode: errorCode('NOT_CONTROLLER') }, context)
  })
