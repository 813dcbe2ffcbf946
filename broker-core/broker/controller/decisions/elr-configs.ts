import { resourceTypes } from '../../../kafka/model/config-values.ts'
import type { ControllerState } from '../controller.ts'
import { configKey } from '../image.ts'
import { type MetadataRecord, partitionChange } from '../metadata-records.ts'
import { minInsyncReplicasConfig } from '../topic-settings.ts'
import { partitionsWhere } from './decision.ts'

/** The keys in `image.configs` are this prefix plus a broker id, or plus the empty name for the cluster-wide default. */
const brokerKeyPrefix = configKey(resourceTypes.broker, '')
const clusterWide = ''

/**
 * Returns the records for enabling eligible leader replicas (ELR, KIP-966), which requires a cluster-wide `min.insync.replicas` (LEAD-08).
 * If there is none yet, they set it to the static value. They also delete the overrides of single brokers.
 */
export function elrConfigRecords({ image, defaults }: Pick<ControllerState, 'image' | 'defaults'>): MetadataRecord[] {
  // A null value deletes the config.
  const createMinIsrRecord = (resourceName: string, value: string | null): MetadataRecord => ({
    type: 'ConfigRecord',
    resourceType: resourceTypes.broker,
    resourceName,
    name: minInsyncReplicasConfig,
    value,
  })
  const configsWithMinIsr = [...image.configs].filter(
    ([key, values]) => key.startsWith(brokerKeyPrefix) && values.has(minInsyncReplicasConfig),
  )
  const resourceNames = configsWithMinIsr.map(([key]) => key.slice(brokerKeyPrefix.length))
  const clusterWideRecords = resourceNames.includes(clusterWide)
    ? []
    : [createMinIsrRecord(clusterWide, defaults.staticConfigs.get(minInsyncReplicasConfig) ?? '1')]
  return [
    ...clusterWideRecords,
    ...resourceNames.filter(name => name !== clusterWide).map(name => createMinIsrRecord(name, null)),
  ]
}

/**
 * Returns the records for disabling ELR, which clear each partition's lists. Otherwise the same replicas would be eligible when the feature
 * returns, although they lack records that were acknowledged meanwhile. Where no replica is in sync, the eligible ones become the
 * ISR, because without the feature an ISR is never empty.
 */
export function elrEndRecords({ image }: Pick<ControllerState, 'image'>): MetadataRecord[] {
  const partitionsWithElr = partitionsWhere(image, each => each.eligibleLeaderReplicas.length + each.lastKnownElr.length > 0)
  return [...partitionsWithElr].map(({ topic, partition: { partition, isr, eligibleLeaderReplicas } }) => ({
    ...partitionChange(topic.topicId, partition),
    // Null leaves the ISR unchanged.
    isr: isr.length === 0 && eligibleLeaderReplicas.length > 0 ? eligibleLeaderReplicas : null,
    eligibleLeaderReplicas: [],
    lastKnownElr: [],
  }))
}
