import { updateFeatures } from '../../../kafka/protocol/messages/57-update-features.ts'
import type { Controller } from '../../controller/controller.ts'
import { refusal, refusalFields, replyOnly } from '../../controller/decisions/decision.ts'
import { decideUpdateFeatures } from '../../controller/decisions/features.ts'
import { handler, type Handler } from '../handler.ts'
import { notController } from './decided.ts'

/** A hook that is awaited before new feature levels are written to the metadata log. If it rejects, the update fails. */
export type BeforeLevels = (levels: ReadonlyMap<string, number>) => Promise<void>

/** Handles UpdateFeatures v0-2 (META-11). `controller.perform` resolves to undefined if this node is not the active controller. */
export function updateFeaturesHandler(controller: Controller, beforeLevels?: BeforeLevels): Handler<typeof updateFeatures> {
  const buildErrorResponse = (fields: ReturnType<typeof refusalFields>) => ({ throttleTimeMs: 0, ...fields, results: [] })
  return handler(updateFeatures, async request => {
    if (beforeLevels !== undefined && !request.validateOnly) {
      // The hook must only see valid updates, so first compute the response without writing any records.
      const dryRun = await controller.perform(state => replyOnly(decideUpdateFeatures(state, request).reply))
      if (dryRun?.errorCode !== 0) return dryRun ?? buildErrorResponse(notController)
      try {
        await beforeLevels(new Map(request.featureUpdates.map(update => [update.feature, update.maxVersionLevel])))
      } catch (error) {
        return buildErrorResponse(refusalFields(refusal('FEATURE_UPDATE_FAILED', (error as Error).message)))
      }
    }
    return (await controller.perform(state => decideUpdateFeatures(state, request))) ?? buildErrorResponse(notController)
  })
}
