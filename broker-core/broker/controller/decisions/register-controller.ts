import { errorCode, errorMessage } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { controllerRegistration } from '../../../kafka/protocol/messages/70-controller-registration.ts'
import type { unregisterController } from '../../../kafka/protocol/messages/94-unregister-controller.ts'
import type { ControllerState, ControllerDecision } from '../controller.ts'
import { replyOnly } from './decision.ts'

/** ControllerRegistration (70), KIP-919: the addresses and supported features of each controller. */
export function decideControllerRegistration(
  state: ControllerState,
  request: RequestOf<typeof controllerRegistration>,
): ControllerDecision<ResponseOf<typeof controllerRegistration>> {
  const reply = { throttleTimeMs: 0, errorCode: 0, errorMessage: null }
  const { controllerId, incarnationId, zkMigrationReady, listeners, features } = request
  if (state.image.controllers.get(controllerId)?.incarnationId === incarnationId) return replyOnly(reply)
  const endPoints = listeners
  return {
    records: [{ type: 'RegisterControllerRecord', controllerId, incarnationId, zkMigrationReady, endPoints, features }],
    reply,
  }
}

/** UnregisterController (94). */
export function decideUnregisterController(
  state: ControllerState,
  { controllerId }: RequestOf<typeof unregisterController>,
): ControllerDecision<ResponseOf<typeof unregisterController>> {
  const error = 'CONTROLLER_ID_NOT_REGISTERED'
  if (!state.image.controllers.has(controllerId)) {
    return replyOnly({ throttleTimeMs: 0, errorCode: errorCode(error), errorMessage: errorMessage(error) })
  }
  return {
    records: [{ type: 'UnregisterControllerRecord', controllerId }],
    reply: { throttleTimeMs: 0, errorCode: 0, errorMessage: null },
  }
}
