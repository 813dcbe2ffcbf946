import { zeroUuid } from '../../../kafka/base/bytes/uuid.ts'
import { metadataTopic } from '../../consensus/ports.ts'
import type { RaftNode, QuorumReplicaProgress } from '../../consensus/raft-node.ts'
import { errorCode, errorMessage } from '../../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../../kafka/protocol/api.ts'
import { describeQuorum } from '../../../kafka/protocol/messages/55-describe-quorum.ts'
import { handler, type Handler } from '../handler.ts'
import { notController } from './decided.ts'

type Response = ResponseOf<typeof describeQuorum>

/** KIP-853: from this version on, the response has the directory id of each replica and the listeners of each voter. */
const kip853FieldsSince = 2

/** DescribeQuorum (55), META-10: answered by the leader of the quorum, because only it knows the positions of the others. */
export function describeQuorumHandler(raft: RaftNode): Handler<typeof describeQuorum> {
  return handler(describeQuorum, (request, { apiVersion }) => {
    const hasKip853Fields = apiVersion >= kip853FieldsSince
    if (raft.leaderAndEpoch().leaderId !== raft.nodeId) return { ...notController, topics: [], nodes: [] }
    const topics = request.topics.map(topic => ({
      topicName: topic.topicName,
      partitions: topic.partitions.map(({ partitionIndex }) =>
        describePartition(raft, topic.topicName, partitionIndex, hasKip853Fields),
      ),
    }))
    const nodes = [...raft.membership().voters.values()].map(({ id, listeners }) => ({ nodeId: id, listeners }))
    return { errorCode: 0, errorMessage: null, topics, nodes: hasKip853Fields ? nodes : [] }
  })
}

type Partition = Response['topics'][number]['partitions'][number]

function describePartition(raft: RaftNode, topic: string, partitionIndex: number, hasKip853Fields: boolean): Partition {
  if (topic !== metadataTopic || partitionIndex !== 0) {
    return {
      partitionIndex,
      errorCode: errorCode('UNKNOWN_TOPIC_OR_PARTITION'),
      errorMessage: errorMessage('UNKNOWN_TOPIC_OR_PARTITION'),
      leaderId: 0,
      leaderEpoch: 0,
      highWatermark: 0,
      currentVoters: [],
      observers: [],
    }
  }
  const { leaderId, leaderEpoch, highWatermark, voters, observers } = raft.describe()
  return {
    partitionIndex,
    errorCode: 0,
    errorMessage: null,
    leaderId,
    leaderEpoch,
    highWatermark,
    currentVoters: voters.map(progress => toReplicaState(progress, hasKip853Fields)),
    observers: observers.map(progress => toReplicaState(progress, hasKip853Fields)),
  }
}

const toReplicaState = (progress: QuorumReplicaProgress, hasKip853Fields: boolean): Partition['currentVoters'][number] => ({
  replicaId: progress.replicaId,
  replicaDirectoryId: (hasKip853Fields ? progress.directoryId : undefined) ?? zeroUuid,
  logEndOffset: progress.logEndOffset,
  lastFetchTimestamp: progress.lastFetchTimestampMs,
  lastCaughtUpTimestamp: progress.lastCaughtUpTimestampMs,
})
