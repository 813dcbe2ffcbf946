import { isInternalTopic } from '../../../../kafka/model/internal-topics.ts'
import { topicNameProblem } from '../../../../kafka/model/topic-name.ts'
import { listInputTopics, listTopologyTopics } from '../../../../kafka/protocol/streams-group-parts.ts'
import type { Rejection } from '../common/member-checks.ts'
import { joinEpoch, staticLeaveEpoch } from '../common/members.ts'
import type { StreamsHeartbeat } from './commands.ts'
import { taskRoles } from './tasks.ts'
import { subtopologiesMax, type Subtopology, summarize, tasksMax, type Topology } from './topology.ts'

/** STR-01, STR-02: checks what does not depend on the group. */
export function checkHeartbeat(request: StreamsHeartbeat): Rejection | undefined {
  const invalidRequest = findRequestProblem(request)
  if (invalidRequest !== undefined) return { error: 'INVALID_REQUEST', message: invalidRequest }
  const invalidTopology = request.topology === null ? undefined : findTopologyProblem(request.topology)
  return invalidTopology === undefined ? undefined : { error: 'STREAMS_INVALID_TOPOLOGY', message: invalidTopology }
}

function findRequestProblem(request: StreamsHeartbeat): string | undefined {
  const { memberEpoch, topology } = request
  const blank = (['memberId', 'groupId', 'instanceId', 'rackId'] as const).find(name => request[name]?.trim() === '')
  if (blank !== undefined) return `${blank} must not be empty.`
  if (memberEpoch < staticLeaveEpoch) return `The member epoch ${memberEpoch} is invalid.`
  if (memberEpoch === staticLeaveEpoch && request.instanceId === null) return 'Only a static member can leave temporarily.'
  if (new Set(taskRoles.map(role => request[role] === null)).size > 1)
    return 'Active, standby and warm-up tasks must be reported together.'
  if (Math.max(request.taskOffsets?.length ?? 0, request.taskEndOffsets?.length ?? 0) > tasksMax)
    return `A member can report the offsets of at most ${tasksMax} tasks.`
  if (memberEpoch !== joinEpoch) return topology === null ? undefined : 'Only a joining member may send a topology.'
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
  const reserved = topics.filter(isInternalTopic)
  if (reserved.length > 0) return `A topology must not use the brokers' internal topics: ${summarize(reserved)}.`
  const invalidName = topics.map(topicNameProblem).find(Boolean)
  return invalidName?.slice(0, messageLengthMax) ?? subtopologies.map(findSubtopologyProblem).find(Boolean)
}

/** The message quotes the name, which can be as long as a string of the protocol. */
const messageLengthMax = 500

function findSubtopologyProblem(subtopology: Subtopology): string | undefined {
  const { sourceTopics, repartitionSourceTopics } = subtopology
  const subject = `Subtopology ${subtopology.subtopologyId.slice(0, messageLengthMax)}`
  if (listInputTopics(subtopology).length === 0) return `${subject} has no source topic.`
  const changelog = subtopology.stateChangelogTopics.find(it => it.partitions !== 0)
  if (changelog !== undefined) return `The changelog topic ${changelog.name} must not have a partition count of its own.`
  const negative = repartitionSourceTopics.find(it => it.partitions < 0)
  if (negative !== undefined) return `The repartition topic ${negative.name} has a negative partition count.`
  const hasValidIndexes = subtopology.copartitionGroups.every(
    group =>
      group.sourceTopics.every(at => at in sourceTopics) &&
      group.repartitionSourceTopics.every(at => at in repartitionSourceTopics),
  )
  return hasValidIndexes ? undefined : `${subject} has a copartition group with a topic that it does not consume.`
}
