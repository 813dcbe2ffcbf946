import type { TopicPartition } from '../../kafka/model/ids.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import { streamsGroupDescribe } from '../../kafka/protocol/messages/89-streams-group-describe.ts'
import { throwOnError } from '../client-error.ts'
import type { KafkaClient, RetryOptions } from '../kafka-client.ts'
import { signalOf } from './controller-call.ts'

export type DescribedStreamsGroup = ResponseOf<typeof streamsGroupDescribe>['groups'][number]
export type StreamsTasks = DescribedStreamsGroup['members'][number]['assignment']
export type TopologyDescription = NonNullable<DescribedStreamsGroup['topologyDescription']>

/**
 * Describes a streams group (KIP-1071), without retrying. Throws GROUP_ID_NOT_FOUND for a group of another type. With
 * `includeTopologyDescription`, the result has the processors too, if the broker has them (KIP-1331).
 */
export async function streamsGroupOf(
  client: KafkaClient,
  groupId: string,
  options: RetryOptions & { readonly includeTopologyDescription?: boolean } = {},
): Promise<DescribedStreamsGroup> {
  const body = (version: number) => ({
    ...streamsGroupDescribe.request.zero,
    groupIds: [groupId],
    includeTopologyDescription: version >= 1 && options.includeTopologyDescription === true,
  })
  const reply = await client.send(streamsGroupDescribe, body, { to: 'coordinator', of: 'group', key: groupId }, signalOf(options))
  const [group] = reply.groups
  throwOnError(group?.errorCode ?? -1, { api: streamsGroupDescribe.name, group: groupId }, group?.errorMessage)
  return group as DescribedStreamsGroup
}

/** Returns the member's active tasks that are still restoring their state: their changelog offset is below its end offset. */
export function findRestoringTasks(
  member: Pick<DescribedStreamsGroup['members'][number], 'assignment' | 'taskOffsets' | 'taskEndOffsets'>,
): Pick<StreamsTasks, 'activeTasks'> {
  const indexByTaskId = (taskOffsets: typeof member.taskOffsets) =>
    new Map(taskOffsets.map(it => [`${it.subtopologyId}_${it.partition}`, it.offset]))
  const offsets = indexByTaskId(member.taskOffsets)
  const endOffsets = indexByTaskId(member.taskEndOffsets)
  const isRestoring = (task: string): boolean => {
    const endOffset = endOffsets.get(task) ?? 0
    // Streams reports an unknown end offset as the largest int64.
    const isEndKnown = Number.isSafeInteger(endOffset)
    const restoredOffset = Math.max(0, offsets.get(task) ?? endOffset)
    return isEndKnown && restoredOffset < endOffset
  }
  const activeTasks = member.assignment.activeTasks.map(({ subtopologyId, partitions }) => ({
    subtopologyId,
    partitions: partitions.filter(partition => isRestoring(`${subtopologyId}_${partition}`)),
  }))
  return { activeTasks }
}

/** Returns the partitions that the active tasks consume. Task `0_3` consumes partition 3 of each source topic of subtopology 0. */
export function partitionsOfTasks(
  { topology }: DescribedStreamsGroup,
  { activeTasks }: Pick<StreamsTasks, 'activeTasks'>,
): readonly TopicPartition[] {
  return activeTasks.flatMap(({ subtopologyId, partitions }) => {
    const subtopology = topology?.subtopologies?.find(it => it.subtopologyId === subtopologyId)
    const topics =
      subtopology === undefined ? [] : [...subtopology.sourceTopics, ...subtopology.repartitionSourceTopics.map(it => it.name)]
    return topics.flatMap(topic => partitions.map(partition => ({ topic, partition })))
  })
}
