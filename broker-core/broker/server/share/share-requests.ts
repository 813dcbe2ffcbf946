// What ShareFetch and ShareAcknowledge have in common.
import type { Clock, Timers } from '../../../kafka/env/clock.ts'
import { aclOperation, aclResource } from '../../../kafka/model/acls.ts'
import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { Partition } from '../../replication/partition.ts'
import { type AcknowledgementBatch, acknowledgementsOf } from '../../share/acknowledgements.ts'
import type { AcknowledgeResult } from '../../share/deliveries.ts'
import type { Worker } from '../../share/activity-log.ts'
import type { ShareSettings } from '../../share/settings.ts'
import type { SharePartitions } from '../../share/share-partitions.ts'
import type { ShareSessions } from '../../share/share-sessions.ts'
import type { RequestContext } from '../handler.ts'
import { findReplica, leaderHint, noLeaderHint, type PartitionDirectory } from '../partition-access.ts'

export interface ShareDeps extends PartitionDirectory {
  readonly clock: Clock
  readonly timers: Timers
  readonly shares: SharePartitions
  readonly sessions: ShareSessions
  /** `fetch.max.bytes`. */
  readonly maxBytes: number
  settingsOf(groupId: string): ShareSettings
}

export interface ShareCaller extends Worker {
  readonly groupId: string
  readonly context: RequestContext
}

export interface ShareRequestError {
  readonly error: KafkaErrorName
  readonly message?: string
}

export interface PartitionId {
  readonly topicId: string
  readonly partition: number
}

interface ShareRequest {
  readonly groupId: string | null
  readonly memberId: string | null
  readonly isRenewAck: boolean
  readonly topics: readonly {
    readonly topicId: string
    readonly partitions: readonly { partitionIndex: number; acknowledgementBatches: readonly AcknowledgementBatch[] }[]
  }[]
}

/** As in Kafka: a UUID with its hyphens. */
const memberIdLengthMax = 36

/** Who asks, or why the whole request is refused (SH-08, SH-13). */
export function callerOf(
  deps: ShareDeps,
  { groupId, memberId }: ShareRequest,
  context: RequestContext,
): ShareCaller | ShareRequestError {
  if ((deps.image().features.get('share.version') ?? 0) < 1)
    return {
      error: 'UNSUPPORTED_VERSION',
      message: 'This cluster has no share groups until its feature share.version is raised.',
    }
  if (groupId === null || groupId === '') return { error: 'INVALID_REQUEST', message: 'The request names no group.' }
  if (context.access?.may(aclOperation.read, aclResource.group, groupId) === false) return { error: 'GROUP_AUTHORIZATION_FAILED' }
  if (memberId === null || memberId === '' || memberId.length > memberIdLengthMax)
    return { error: 'INVALID_REQUEST', message: `A member id has 1 to ${memberIdLengthMax} characters.` }
  return { groupId, memberId, clientId: context.clientId ?? '', context }
}

/** The replica, if this broker leads it and the user may read it. Asked each time, because a session names a partition once. */
export function findLeaderReplica(
  deps: ShareDeps,
  { context }: ShareCaller,
  { topicId, partition }: PartitionId,
): Partition | KafkaErrorName {
  const topic = deps.image().topicsById.get(topicId)?.name
  if (topic === undefined) return 'UNKNOWN_TOPIC_ID'
  if (context.access?.may(aclOperation.read, aclResource.topic, topic) === false) return 'TOPIC_AUTHORIZATION_FAILED'
  const replica = findReplica(deps, { topic, topicId, partition, byId: true })
  return typeof replica === 'string' ? replica : (replica.accessRefusal(-1, false) ?? replica)
}

/** KIP-951 */
export const leaderAfter = (deps: ShareDeps, { topicId, partition }: PartitionId, errors: readonly KafkaErrorName[]) =>
  errors.includes('NOT_LEADER_OR_FOLLOWER') ? leaderHint(deps, { topic: '', topicId, partition, byId: true }) : noLeaderHint

/** Applies the acknowledgements of a request now, and resolves when they are stored. */
export function acknowledgeAll(
  deps: ShareDeps,
  caller: ShareCaller,
  request: ShareRequest,
): Promise<(PartitionId & AcknowledgeResult)[]> {
  const results = request.topics.flatMap(({ topicId, partitions }) =>
    partitions
      .filter(({ acknowledgementBatches }) => acknowledgementBatches.length > 0)
      .map(async ({ partitionIndex: partition, acknowledgementBatches: batches }) => {
        const { error, message } = await acknowledge(deps, caller, { topicId, partition }, batches, request.isRenewAck)
        return { topicId, partition, error, message }
      }),
  )
  return Promise.all(results)
}

function acknowledge(
  deps: ShareDeps,
  caller: ShareCaller,
  at: PartitionId,
  batches: readonly AcknowledgementBatch[],
  mayRenew: boolean,
): AcknowledgeResult | Promise<AcknowledgeResult> {
  const replica = findLeaderReplica(deps, caller, at)
  if (typeof replica === 'string') return { error: replica }
  const acknowledgements = acknowledgementsOf(batches, mayRenew)
  if (typeof acknowledgements === 'string') return { error: 'INVALID_REQUEST', message: acknowledgements }
  const share = deps.shares.find(caller.groupId, replica)
  const message = 'This leader has handed out none of these records.'
  if (share === undefined) return { error: 'UNKNOWN_TOPIC_OR_PARTITION', message }
  return share.deliveries?.acknowledge(caller, acknowledgements) ?? { error: 'INVALID_RECORD_STATE', message }
}
