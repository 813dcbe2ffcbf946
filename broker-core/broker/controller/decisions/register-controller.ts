// Handles the requests with which controllers are registered and unregistered. Each function returns a decision: the metadata records
// to append, and the reply. `replyOnly` is a decision without records.
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { controllerRegistration } from '../../../kafka/protocol/messages/70-controller-registration.ts'
import type { unregisterController } from '../../../kafka/protocol/messages/94-unregister-controller.ts'
import type { ControllerState, ControllerDecision } from '../controller.ts'
import { metadataVersionOf } from '../feature-levels.ts'
import { unregisterControllerMetadataVersion } from '../metadata-version.ts'
import { type Refusal, refusal, refusalFields, replyOnly } from './decision.ts'

/** ControllerRegistration (70) records a controller's addresses and supported features (KIP-919). */
export function decideControllerRegistration(
  state: ControllerState,
  request: RequestOf<typeof controllerRegistration>,
): ControllerDecision<ResponseOf<typeof controllerRegistration>> {
  const reply = { throttleTimeMs: 0, errorCode: 0, errorMessage: null }
  const { controllerId, incarnationId, zkMigrationReady, listeners, features } = request
  // The incarnation id is new for each start of a controller, so the same id means that this request is a retry.
  const isAlreadyRegistered = state.image.controllers.get(controllerId)?.incarnationId === incarnationId
  if (isAlreadyRegistered) return replyOnly(reply)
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
  const rejection = validateUnregistration(state, controllerId)
  if (rejection !== undefined) return replyOnly({ throttleTimeMs: 0, ...refusalFields(rejection) })
  return {
    records: [{ type: 'UnregisterControllerRecord', controllerId }],
    reply: { throttleTimeMs: 0, errorCode: 0, errorMessage: null },
  }
}

function validateUnregistration({ image, quorum }: ControllerState, controllerId: number): Refusal | undefined {
  if (controllerId === quorum.nodeId) return refusal('INVALID_REQUEST', 'Controller cannot unregister itself while it is active.')
  if (metadataVersionOf(image) < unregisterControllerMetadataVersion)
    return refusal('UNSUPPORTED_VERSION', 'The current MetadataVersion is too old to support controller unregistration.')
  if (image.controllers.has(controllerId)) return undefined
  return refusal('CONTROLLER_ID_NOT_REGISTERED', `Controller ID ${controllerId} is not currently registered.`)
}
