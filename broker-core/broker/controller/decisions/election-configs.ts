// What the controller must do when a config changes that affects leader elections:
// - `min.insync.replicas` determines the eligible leader replicas (ELR, KIP-966): replicas outside the ISR that are safe to elect.
// - `unclean.leader.election.enable` can make a leader available for a partition that has none.
// `records` are the ConfigRecords of the change, and `state.image` is the cluster metadata before it.
import { resourceTypes } from '../../../kafka/model/config-values.ts'
import type { ControllerState } from '../controller.ts'
import { evolveImage } from '../image-draft.ts'
import { type ConfigRecord, noLeader, type MetadataRecord } from '../metadata-records.ts'
import { changeRecordFor } from '../partition-change.ts'
import { minInsyncReplicasConfig } from '../topic-settings.ts'
import { changeContext, hasElrFeature, partitionsWhere, refusal, type Refusal } from './decision.ts'
import { type AlteredResource, clusterDefaultName } from './config-change-checks.ts'

/** LEAD-08: while ELR is enabled, all brokers must share one min.insync.replicas, which cannot be removed. */
export function checkMinIsrChange(
  state: ControllerState,
  resource: AlteredResource,
  records: readonly MetadataRecord[],
): Refusal | undefined {
  const change = findMinIsrChange(records)
  if (change === undefined || resource.resourceType !== resourceTypes.broker || !hasElrFeature(state.image)) return undefined
  if (resource.resourceName !== clusterDefaultName) {
    return refusal('INVALID_CONFIG', 'Broker-level min.insync.replicas cannot be altered while ELR is enabled.')
  }
  const isRemoval = change.value === null
  return isRemoval
    ? refusal('INVALID_CONFIG', 'Cluster-level min.insync.replicas cannot be removed while ELR is enabled.')
    : undefined
}

/** LEAD-08: the ELR was computed for the old min.insync.replicas, so a change of that config clears it. */
export function createClearElrRecords(
  state: ControllerState,
  resource: AlteredResource,
  records: readonly MetadataRecord[],
): MetadataRecord[] {
  if (findMinIsrChange(records) === undefined || !hasElrFeature(state.image)) return []
  // An empty topic name clears the ELR of all topics.
  return [{ type: 'ClearElrRecord', topicName: resource.resourceType === resourceTypes.topic ? resource.resourceName : '' }]
}

/** LEAD-03: partitions without a leader get one as soon as unclean elections are allowed. */
export function electAfterUncleanElectionChange(state: ControllerState, records: readonly MetadataRecord[]): MetadataRecord[] {
  // Any change counts, even a removal: the topic may then inherit `true` from the cluster.
  const isConfigChanged = records.some(
    record => record.type === 'ConfigRecord' && record.name === 'unclean.leader.election.enable',
  )
  if (!isConfigChanged) return []
  // The elections must see the new configs, so they use a preview of the metadata. The records have no offsets in the metadata log yet,
  // so the preview keeps the current position.
  const logPosition = { offset: state.image.offset, epoch: state.image.epoch }
  const image = evolveImage(state.image, records, logPosition)
  const elections: MetadataRecord[] = []
  for (const { topic, partition } of partitionsWhere(image, each => each.leader === noLeader)) {
    // Undefined if the partition still has no electable replica.
    const record = changeRecordFor(partition, changeContext({ image, defaults: state.defaults }, topic))
    if (record !== undefined) elections.push(record)
  }
  return elections
}

const findMinIsrChange = (records: readonly MetadataRecord[]): ConfigRecord | undefined =>
  records.find((record): record is ConfigRecord => record.type === 'ConfigRecord' && record.name === minInsyncReplicasConfig)
