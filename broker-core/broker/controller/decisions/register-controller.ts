import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { controllerRegistration } from '../../../kafka/protocol/messages/70-controller-registration.ts'
import type { unregisterController } from '../../../kafka/protocol/messages/94-unregister-controller.ts'
import type { ControllerState, ControllerDecision } from '../controller.ts'
import { metadataVersionOf } from '../feature-levels.ts'
import { unregisterControllerMetadataVersion } from '../metadata-version.ts'
import { type Refusal, refusal, refusalFields, replyOnly } from './decision.ts'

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
  const refused = unregisterRefusal(state, controllerId)
  if (refused !== undefined) return replyOnly({ throttleTimeMs: 0, ...refusalFields(refused) })
  return {
    records: [{ type: 'UnregisterControllerRecord', controllerId }],
    reply: { throttleTimeMs: 0, errorCode: 0, errorMessage: null },
  }
}

function unregisterRefusal({ image, quorum }: ControllerState, controllerId: number): Refusal | undefined {
  if (controllerId === quorum.nodeId) return refusal('INVALID_REQUEST', 'Controller cannot unregister itself while it is active.')
  if (metadataVersionOf(image) < unregisterControllerMetadataVersion)
    return refusal('UNSUPPORTED_VERSION', 'The current MetadataVersion is too old to support controller unregistration.')
  if (image.controllers.has(controllerId)) return undefined
  return refusal('CONTROLLER_ID_NOT_REGISTERED', `Controller ID ${controllerId} is not currently registered.`)
}
