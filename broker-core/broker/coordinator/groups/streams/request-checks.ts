import { isInternalTopic } from '../../../../kafka/model/internal-topics.ts'
import { topicNameProblem } from '../../../../kafka/model/topic-name.ts'
import { listInputTopics, listTopologyTopics } from '../../../../kafka/protocol/streams-group-parts.ts'
import type { Rejection } from '../common/member-checks.ts'
import { joinEpoch, staticLeaveEpoch } from '../common/members.ts'
import type { StreamsHeartbeat } from './commands.ts'
import { taskRoles } from './tasks.ts'
import { subtopologiesMax, type SubtopologyRecord, summarize, tasksMax, type Topology } from './topology.ts'

/** STR-01, STR-02: validates a StreamsGroupHeartbeat request, as far as that is possible without the state of its group. */
export function checkHeartbeat(request: StreamsHeartbeat): Rejection | undefined {
  const invalidRequest = findRequestProblem(request)
  if (invalidRequest !== undefined) return { error: 'INVALID_REQUEST', message: invalidRequest }
  const invalidTopology = request.topology === null ? undefined : findTopologyProblem(request.topology)
  return invalidTopology === undefined ? undefined : { error: 'STREAMS_INVALID_TOPOLOGY', message: invalidTopology }
}

function findRequestProblem(request: StreamsHeartbeat): string | undefined {
  const { memberEpoch, topology } = request
  const blankField = (['memberId', 'groupId', 'instanceId', 'rackId'] as const).find(name => request[name]?.trim() === '')
  if (blankField !== undefined) return `${blankField} must not be empty.`
  if (memberEpoch < staticLeaveEpoch) return `The member epoch ${memberEpoch} is invalid.`
  if (memberEpoch === staticLeaveEpoch && request.instanceId === null) return 'Only a static member can leave temporarily.'
  const reportedRoles = taskRoles.filter(role => request[role] !== null)
  if (reportedRoles.length > 0 && reportedRoles.length < taskRoles.length)
    return 'Active, standby and warm-up tasks must be reported together.'
  if (Math.max(request.taskOffsets?.length ?? 0, request.taskEndOffsets?.length ?? 0) > tasksMax)
    return `A member can report the offsets of at most ${tasksMax} tasks.`
  if (memberEpoch !== joinEpoch) return topology === null ? undefined : 'Only a joining member may send a topology.'
  // The remaining checks apply to a joining member.
  if (request.rebalanceTimeoutMs < 0) return 'A joining member must send its rebalance timeout.'
  if (taskRoles.some(role => request[role]?.length !== 0)) return 'A joining member must send empty lists of tasks.'
  if (topology === null) return 'A joining member must send its topology.'
  if (topology.subtopologies.some(it => it.sourceTopicRegex.length > 0))
    return 'Streams groups do not support patterns for source topics. Name the topics, or use group.protocol=classic.'
  return undefined
}

function findTopologyProblem({ epoch, subtopologies }: Topology): string | undefined {
  if (epoch < 0) return `The topology epoch ${epoch} is negative.`
  if (subtopologies.length > subtopologiesMax) return `A topology can have at most ${subtopologiesMax} subtopologies.`
  if (new Set(subtopologies.map(it => it.subtopologyId)).size < subtopologies.length) return 'Two subtopologies have the same id.'
  const topics = [...listTopologyTopics(subtopologies)]
  const internalTopics = topics.filter(isInternalTopic)
  if (internalTopics.length > 0) return `A topology must not use the brokers' internal topics: ${summarize(internalTopics)}.`
  const nameProblem = topics.map(topicNameProblem).find(Boolean)
  return nameProblem?.slice(0, messageLengthMax) ?? subtopologies.map(findSubtopologyProblem).find(Boolean)
}

/** Error messages are truncated, because they quote names from the request, which can be very long. */
const messageLengthMax = 500

function findSubtopologyProblem(subtopology: SubtopologyRecord): string | undefined {
  const { sourceTopics, repartitionSourceTopics } = subtopology
  const subject = `Subtopology ${subtopology.subtopologyId.slice(0, messageLengthMax)}`
  if (listInputTopics(subtopology).length === 0) return `${subject} has no source topic.`
  const sizedChangelog = subtopology.stateChangelogTopics.find(it => it.partitions !== 0)
  if (sizedChangelog !== undefined)
    return `The changelog topic ${sizedChangelog.name} must not have a partition count of its own.`
  const negativeTopic = repartitionSourceTopics.find(it => it.partitions < 0)
  if (negativeTopic !== undefined) return `The repartition topic ${negativeTopic.name} has a negative partition count.`
  // A copartition group refers to topics by their indexes in the subtopology's lists.
  const hasValidIndexes = subtopology.copartitionGroups.every(
    group =>
      group.sourceTopics.every(index => index in sourceTopics) &&
      group.repartitionSourceTopics.every(index => index in repartitionSourceTopics),
  )
  return hasValidIndexes ? undefined : `${subject} has a copartition group with a topic that it does not consume.`
}
