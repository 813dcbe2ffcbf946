import { updateFeatures } from '../../../kafka/protocol/messages/57-update-features.ts'
import type { Controller } from '../../controller/controller.ts'
import { refusal, refusalFields, replyOnly } from '../../controller/decisions/decision.ts'
import { decideUpdateFeatures } from '../../controller/decisions/features.ts'
import { handler, type Handler } from '../handler.ts'
import { notController } from './decided.ts'

/** Awaited before these levels are written to the metadata log. If it rejects, they are not. */
export type BeforeLevels = (levels: ReadonlyMap<string, number>) => Promise<void>

/** UpdateFeatures v0-2: META-11. */
export function updateFeaturesHandler(controller: Controller, beforeLevels?: BeforeLevels): Handler<typeof updateFeatures> {
  const failed = (fields: ReturnType<typeof refusalFields>) => ({ throttleTimeMs: 0, ...fields, results: [] })
  return handler(updateFeatures, async request => {
    if (beforeLevels !== undefined && !request.validateOnly) {
      const trial = await controller.perform(state => replyOnly(decideUpdateFeatures(state, request).reply))
      if (trial?.errorCode !== 0) return trial ?? failed(notController)
      try {
        await beforeLevels(new Map(request.featureUpdates.map(update => [update.feature, update.maxVersionLevel])))
      } catch (error) {
        return failed(refusalFields(refusal('FEATURE_UPDATE_FAILED', (error as Error).message)))
      }
    }
    return (await controller.perform(state => decideUpdateFeatures(state, request))) ?? failed(notController)
  })
}
