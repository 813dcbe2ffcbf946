// Builds the parts of the metadata image (brokers, partitions and credentials) from the KRaft records that describe them.
import { zeroUuid } from '../../kafka/base/bytes/uuid.ts'
import type { BrokerEndpoint, BrokerRegistration, FeatureRange, PartitionImage, ScramCredential } from './image.ts'
import {
  leaderUnchanged,
  type BrokerRegistrationChangeRecord,
  type PartitionChangeRecord,
  type PartitionRecord,
  type RecordEndpoint,
  type RecordFeature,
  type RegisterBrokerRecord,
} from './metadata-records.ts'

/** Returns a copy of a credential, so that the image does not keep views on the bytes of the metadata log. */
export const copyCredential = ({
  name,
  mechanism,
  salt,
  storedKey,
  serverKey,
  iterations,
}: ScramCredential): ScramCredential => ({
  name,
  mechanism,
  salt: new Uint8Array(salt),
  storedKey: new Uint8Array(storedKey),
  serverKey: new Uint8Array(serverKey),
  iterations,
})

/** Whether the partition has any current or last known eligible leader replicas (ELR, KIP-966). */
export const hasElr = (partition: PartitionImage): boolean =>
  partition.eligibleLeaderReplicas.length > 0 || partition.lastKnownElr.length > 0

export function registration(record: RegisterBrokerRecord): BrokerRegistration {
  return {
    brokerId: record.brokerId,
    brokerEpoch: record.brokerEpoch,
    incarnationId: record.incarnationId,
    endpoints: record.endPoints.map(endpointOf),
    rack: record.rack,
    fenced: record.fenced,
    inControlledShutdown: record.inControlledShutdown,
    logDirectoryIds: record.logDirs,
    cordonedLogDirectoryIds: record.cordonedLogDirs ?? [],
    features: featureRanges(record.features),
  }
}

/** In the record, a flag is 0 if it is unchanged and 1 if it is set. Any other value clears it. */
export function changedRegistrationFields(record: BrokerRegistrationChangeRecord): Partial<BrokerRegistration> {
  return {
    ...(record.fenced === 0 ? {} : { fenced: record.fenced === 1 }),
    ...(record.inControlledShutdown === 0 ? {} : { inControlledShutdown: record.inControlledShutdown === 1 }),
    ...(record.logDirs.length === 0 ? {} : { logDirectoryIds: record.logDirs }),
    ...(record.cordonedLogDirs === null ? {} : { cordonedLogDirectoryIds: record.cordonedLogDirs }),
  }
}

export const endpointOf = (endpoint: RecordEndpoint): BrokerEndpoint => ({
  listener: endpoint.name,
  host: endpoint.host,
  port: endpoint.port,
  securityProtocol: endpoint.securityProtocol,
})

export const featureRanges = (features: readonly RecordFeature[]): ReadonlyMap<string, FeatureRange> =>
  new Map(features.map(feature => [feature.name, { min: feature.minSupportedVersion, max: feature.maxSupportedVersion }]))

export function newPartition(record: PartitionRecord): PartitionImage {
  return {
    partition: record.partitionId,
    replicas: record.replicas,
    directories: record.directories.length > 0 ? record.directories : record.replicas.map(() => zeroUuid),
    isr: record.isr,
    addingReplicas: record.addingReplicas,
    removingReplicas: record.removingReplicas,
    eligibleLeaderReplicas: record.eligibleLeaderReplicas ?? [],
    lastKnownElr: record.lastKnownElr ?? [],
    leader: record.leader,
    // 1 is RECOVERING, and 0 is RECOVERED.
    leaderRecoveryState: record.leaderRecoveryState === 1 ? 1 : 0,
    leaderEpoch: record.leaderEpoch,
    partitionEpoch: record.partitionEpoch,
  }
}

/**
 * Applies a change record, in which null means unchanged. Every change increases the partition epoch. A change that sets the leader, even
 * to "no leader", also increases the leader epoch (REPL-10).
 */
export function changedPartition(partition: PartitionImage, record: PartitionChangeRecord): PartitionImage {
  const replicas = record.replicas ?? partition.replicas
  // In the record, a negative recovery state means that it is unchanged.
  const newRecoveryState = record.leaderRecoveryState === 1 ? 1 : 0
  return {
    partition: partition.partition,
    replicas,
    directories:
      record.directories ?? (record.replicas === null ? partition.directories : carryOverDirectories(partition, replicas)),
    isr: record.isr ?? partition.isr,
    addingReplicas: record.addingReplicas ?? partition.addingReplicas,
    removingReplicas: record.removingReplicas ?? partition.removingReplicas,
    eligibleLeaderReplicas: record.eligibleLeaderReplicas ?? partition.eligibleLeaderReplicas,
    lastKnownElr: record.lastKnownElr ?? partition.lastKnownElr,
    leader: record.leader === leaderUnchanged ? partition.leader : record.leader,
    leaderRecoveryState: record.leaderRecoveryState < 0 ? partition.leaderRecoveryState : newRecoveryState,
    leaderEpoch: partition.leaderEpoch + (record.leader === leaderUnchanged ? 0 : 1),
    partitionEpoch: partition.partitionEpoch + 1,
  }
}

/** Each replica keeps its log directory. A new replica gets the zero UUID, because its directory is not known yet. */
function carryOverDirectories(partition: PartitionImage, replicas: readonly number[]): string[] {
  return replicas.map(replica => partition.directories[partition.replicas.indexOf(replica)] ?? zeroUuid)
}
