// Implements FindCoordinator. The coordinator of a key, such as a group id, is the leader of the key's partition in an internal topic. That
// topic is created on first use, from a "plan": its name, partition count, replication factor and configs.
import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { CoordinatorPorts, InternalTopicPlan } from './ports.ts'
import { partitionFor } from './runtime/partitioner.ts'
import type { ShareStateSettings } from './share-state/settings.ts'
import { isShareKey, shareStateTopic } from './share-state/share-key.ts'

/** The `keyType` values of FindCoordinator. */
export const coordinatorKeyTypes = ['group', 'transaction', 'share'] as const
type CoordinatorKeyType = (typeof coordinatorKeyTypes)[number]

export type FoundCoordinator =
  | { readonly error: 'NONE'; readonly nodeId: number; readonly host: string; readonly port: number }
  | { readonly error: Exclude<KafkaErrorName, 'NONE'> }

export interface CoordinatorFinder {
  /**
   * The broker that coordinates `key`, with its endpoint on `listener`. Has the internal topic created if it is missing (INT-01).
   */
  find(keyType: CoordinatorKeyType, key: string, listener: string): Promise<FoundCoordinator>
  /**
   * Has the internal topic created if it is missing, and waits a moment until it is in this broker's metadata. Returns false if it is not
   * there yet.
   */
  ensureTopic(keyType: CoordinatorKeyType): Promise<boolean>
}

/** All brokers usually know a new topic within milliseconds, so waiting is cheaper than another request from the client. */
const topicKnownWithinMs = 1_000

export interface CoordinatorTopics {
  readonly group: InternalTopicPlan
  readonly transaction: InternalTopicPlan
  readonly share: InternalTopicPlan
}

export function coordinatorFinder(
  ports: Pick<CoordinatorPorts, 'metadata' | 'internalTopics' | 'timers'>,
  topics: CoordinatorTopics,
): CoordinatorFinder {
  const { metadata, internalTopics, timers } = ports
  const isKnown = (name: string): boolean => metadata.topic(name) !== undefined
  async function ensureTopic(keyType: CoordinatorKeyType): Promise<boolean> {
    const plan = topics[keyType]
    if (isKnown(plan.name)) return true
    await internalTopics.ensure(plan)
    if (isKnown(plan.name)) return true
    await new Promise<void>(resolve => {
      const done = (): void => {
        cancel()
        unwatch()
        resolve()
      }
      const cancel = timers.after(topicKnownWithinMs, done)
      const unwatch = metadata.watchTopics(({ changed }) => {
        if (changed.has(plan.name)) done()
      })
    })
    return isKnown(plan.name)
  }
  return {
    ensureTopic,
    async find(keyType, key, listener) {
      if (keyType === 'share' && !isShareKey(key)) return { error: 'INVALID_REQUEST' }
      if (keyType === 'group' && key === '') return { error: 'INVALID_GROUP_ID' }
      const plan = topics[keyType]
      await ensureTopic(keyType)
      const topic = metadata.topic(plan.name)
      if (topic === undefined) return { error: 'COORDINATOR_NOT_AVAILABLE' }
      const nodeId = metadata.partitionLeader(plan.name, partitionFor(key, topic.partitionCount))
      const endpoint = nodeId === undefined ? undefined : metadata.endpoint(nodeId, listener)
      if (nodeId === undefined || endpoint === undefined) return { error: 'COORDINATOR_NOT_AVAILABLE' }
      return { error: 'NONE', nodeId, host: endpoint.host, port: endpoint.port }
    },
  }
}

/** INT-01: the settings of `__consumer_offsets`. */
export const offsetsTopicPlan = (options: {
  readonly partitionCount: number
  readonly replicationFactor: number
  readonly segmentBytes: number
}): InternalTopicPlan => ({
  name: '__consumer_offsets',
  partitionCount: options.partitionCount,
  replicationFactor: options.replicationFactor,
  configs: { 'cleanup.policy': 'compact', 'segment.bytes': `${options.segmentBytes}`, 'compression.type': 'producer' },
})

/** INT-01: the settings of `__transaction_state`. */
export const transactionTopicPlan = (options: {
  readonly partitionCount: number
  readonly replicationFactor: number
  readonly segmentBytes: number
  readonly inSyncReplicasMin: number
}): InternalTopicPlan => ({
  name: '__transaction_state',
  partitionCount: options.partitionCount,
  replicationFactor: options.replicationFactor,
  configs: {
    'cleanup.policy': 'compact',
    'segment.bytes': `${options.segmentBytes}`,
    'compression.type': 'uncompressed',
    'min.insync.replicas': `${options.inSyncReplicasMin}`,
    'unclean.leader.election.enable': 'false',
  },
})

/**
 * INT-01, SH-21: the settings of `__share_group_state`. It has no retention, because the share coordinators delete old records
 * themselves.
 */
export const shareTopicPlan = (settings: ShareStateSettings): InternalTopicPlan => ({
  name: shareStateTopic,
  partitionCount: settings.stateTopicPartitions,
  replicationFactor: settings.stateTopicReplicationFactor,
  configs: {
    'cleanup.policy': 'delete',
    'segment.bytes': `${settings.stateTopicSegmentBytes}`,
    'compression.type': 'producer',
    'min.insync.replicas': `${settings.stateTopicInSyncReplicasMin}`,
    'retention.ms': '-1',
  },
})
