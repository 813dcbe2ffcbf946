import type { Controller } from '../../controller/controller.ts'
import { decideExpireToken, decideRenewToken, type DelegationTokenRules } from '../../controller/decisions/delegation-tokens.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import { renewDelegationToken } from '../../../kafka/protocol/messages/39-renew-delegation-token.ts'
import { expireDelegationToken } from '../../../kafka/protocol/messages/40-expire-delegation-token.ts'
import { handler, type Handler } from '../handler.ts'
import { type TokenGate, tokenError } from './38-create-delegation-token.ts'

type Changing = typeof renewDelegationToken | typeof expireDelegationToken

const refused = (error: number) => ({ errorCode: error, expiryTimestampMs: -1, throttleTimeMs: 0 })

/** RenewDelegationToken (39) and ExpireDelegationToken (40): the checks that brokers and controllers both make. */
export const checkedChangeTokenHandler = <A extends Changing>(api: A, gate: TokenGate, next: Handler<A>): Handler<A> => ({
  api,
  handle(request, context) {
    const error = tokenError(gate, context)
    return error === undefined ? next.handle(request, context) : (refused(error) as ReturnType<typeof next.handle>)
  },
})

const notController = refused(errorCode('NOT_CONTROLLER'))

/** RenewDelegationToken (39) at the controller. */
export const renewDelegationTokenHandler = (
  controller: Controller,
  rules: DelegationTokenRules,
): Handler<typeof renewDelegationToken> =>
  handler(
    renewDelegationToken,
    async (request, { principal }) =>
      (await controller.perform(state => decideRenewToken(state, request, principal, rules))) ?? notController,
  )

/** ExpireDelegationToken (40) at the controller. */
export const expireDelegationTokenHandler = (
  controller: Controller,
  rules: DelegationTokenRules,
): Handler<typeof expireDelegationToken> =>
  handler(
    expireDelegationToken,
    async (request, { principal }) =>
      (await controller.perform(state => decideExpireToken(state, request, principal, rules))) ?? notController,
  )
