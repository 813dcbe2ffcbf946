import type { Controller, ControllerState, ControllerDecision } from '../../controller/controller.ts'
import { errorCode, errorMessage } from '../../../kafka/model/kafka-errors.ts'
import type { Api, RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { handler, type Handler } from '../handler.ts'

/** The fields of a refusal by a node that is not the active controller. */
export const notController = { errorCode: errorCode('NOT_CONTROLLER'), errorMessage: errorMessage('NOT_CONTROLLER') }

/** An API whose whole response is one decision of the active controller. The reply is sent when its records are committed. */
export function decided<A extends Api>(
  api: A,
  controller: Controller,
  decide: (state: ControllerState, request: RequestOf<A>) => ControllerDecision<ResponseOf<A>>,
  refuse: (request: RequestOf<A>) => ResponseOf<A>,
): Handler<A> {
  return handler(api, async request => (await controller.perform(state => decide(state, request))) ?? refuse(request))
}
