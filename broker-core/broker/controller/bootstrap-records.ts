import type { ControllerDefaults } from './controller.ts'
import { hasElrFeature } from './decisions/decision.ts'
import { elrConfigRecords } from './decisions/elr-configs.ts'
import { featureRecords, newClusterLevels } from './feature-levels.ts'
import { evolveImage } from './image-draft.ts'
import { emptyImage } from './image.ts'
import type { MetadataRecord } from './metadata-records.ts'

/**
 * The first records of a new cluster, written by its first active controller: those that its directory was formatted with,
 * otherwise the features of the newest release. With eligible leader replicas they include what LEAD-08 requires.
 */
export function bootstrapRecords(
  formatted: readonly MetadataRecord[] | undefined,
  defaults: ControllerDefaults,
): MetadataRecord[] {
  const records = formatted ?? featureRecords(newClusterLevels())
  const image = evolveImage(emptyImage(''), records, { offset: 0, epoch: 0 })
  return [...records, ...(hasElrFeature(image) ? elrConfigRecords({ image, defaults }) : [])]
}
