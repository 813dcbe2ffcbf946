import type { ControllerDefaults } from './controller.ts'
import { hasElrFeature } from './decisions/decision.ts'
import { elrConfigRecords } from './decisions/elr-configs.ts'
import { featureRecords, newClusterLevels } from './feature-levels.ts'
import { evolveImage } from './image-draft.ts'
import { emptyImage } from './image.ts'
import type { MetadataRecord } from './metadata-records.ts'

/**
 * Returns the metadata records that the first active controller of a new cluster writes: those that its directory was formatted with,
 * or else the feature levels of the newest release. If they enable eligible leader replicas (ELR), records are added for the
 * cluster-wide `min.insync.replicas` that ELR requires (LEAD-08).
 */
export function bootstrapRecords(
  formattedRecords: readonly MetadataRecord[] | undefined,
  defaults: ControllerDefaults,
): MetadataRecord[] {
  const records = formattedRecords ?? featureRecords(newClusterLevels())
  // This temporary image only shows what the records enable, so its cluster id and log position are placeholders.
  const image = evolveImage(emptyImage(''), records, { offset: 0, epoch: 0 })
  return [...records, ...(hasElrFeature(image) ? elrConfigRecords({ image, defaults }) : [])]
}
