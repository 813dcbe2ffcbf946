import type { Controller, ControllerState, ControllerDecision } from '../../controller/controller.ts'
import { errorCode, errorMessage } from '../../../kafka/model/kafka-errors.ts'
import type { Api, RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { handler, type Handler } from '../handler.ts'

/** The error fields in the response of a node that is not the active controller. */
export const notController = { errorCode: errorCode('NOT_CONTROLLER'), errorMessage: errorMessage('NOT_CONTROLLER') }

/**
 * Creates the handler for an API that the active controller serves. `decide` returns the metadata records to write and the response,
 * which is sent once those records are committed. `perform` returns undefined if this node is not, or no longer, the active controller.
 */
export function createControllerHandler<A extends Api>(
  api: A,
  controller: Controller,
  decide: (state: ControllerState, request: RequestOf<A>) => ControllerDecision<ResponseOf<A>>,
  buildNotControllerResponse: (request: RequestOf<A>) => ResponseOf<A>,
): Handler<A> {
  return handler(
    api,
    async request => (await controller.perform(state => decide(state, request))) ?? buildNotControllerResponse(request),
  )
}
