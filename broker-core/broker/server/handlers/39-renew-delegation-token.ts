import type { Controller } from '../../controller/controller.ts'
import { decideExpireToken, decideRenewToken, type DelegationTokenRules } from '../../controller/decisions/delegation-tokens.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import { renewDelegationToken } from '../../../kafka/protocol/messages/39-renew-delegation-token.ts'
import { expireDelegationToken } from '../../../kafka/protocol/messages/40-expire-delegation-token.ts'
import { handler, type Handler } from '../handler.ts'
import { type TokenGate, tokenError } from './38-create-delegation-token.ts'

type RenewOrExpireApi = typeof renewDelegationToken | typeof expireDelegationToken

const errorResponse = (error: number) => ({ errorCode: error, expiryTimestampMs: -1, throttleTimeMs: 0 })

/**
 * Wraps the handler of RenewDelegationToken (39) or ExpireDelegationToken (40) in the checks that both brokers and controllers make.
 * `gate` says whether delegation tokens are enabled, and whether this client may send requests about them.
 */
export const checkedChangeTokenHandler = <A extends RenewOrExpireApi>(api: A, gate: TokenGate, next: Handler<A>): Handler<A> => ({
  api,
  handle(request, context) {
    const error = tokenError(gate, context)
    return error === undefined ? next.handle(request, context) : (errorResponse(error) as ReturnType<typeof next.handle>)
  },
})

/** `controller.perform` resolves with undefined if this node is not the active controller. The client then gets this response. */
const notControllerResponse = errorResponse(errorCode('NOT_CONTROLLER'))

/** RenewDelegationToken (39) at the controller. */
export const renewDelegationTokenHandler = (
  controller: Controller,
  rules: DelegationTokenRules,
): Handler<typeof renewDelegationToken> =>
  handler(
    renewDelegationToken,
    async (request, { principal }) =>
      (await controller.perform(state => decideRenewToken(state, request, principal, rules))) ?? notControllerResponse,
  )

/** ExpireDelegationToken (40) at the controller. */
export const expireDelegationTokenHandler = (
  controller: Controller,
  rules: DelegationTokenRules,
): Handler<typeof expireDelegationToken> =>
  handler(
    expireDelegationToken,
    async (request, { principal }) =>
      (await controller.perform(state => decideExpireToken(state, request, principal, rules))) ?? notControllerResponse,
  )
