import { shareGroupHeartbeat } from '../../../../broker-core/kafka/protocol/messages/76-share-group-heartbeat.ts'
import { shareGroupDescribe } from '../../../../broker-core/kafka/protocol/messages/77-share-group-describe.ts'
import { describeShareGroupOffsets } from '../../../../broker-core/kafka/protocol/messages/90-describe-share-group-offsets.ts'
import { alterShareGroupOffsets } from '../../../../broker-core/kafka/protocol/messages/91-alter-share-group-offsets.ts'
import { deleteShareGroupOffsets } from '../../../../broker-core/kafka/protocol/messages/92-delete-share-group-offsets.ts'
import { ask, type PlayedRequest } from './requests.ts'

/** The user `reader` may read groups with this prefix, and only one of the topics. */
export const shareGroupId = 'pattern-shared'
export const sharedTopics = ['orders', 'secret']

const groupId = shareGroupId
const stranger = { groupId, memberId: 'gone', memberEpoch: 5, rackId: null }

/** For a group whose member reads `sharedTopics`. */
export const shareMemberRequests: readonly PlayedRequest[] = [
  ask('', shareGroupHeartbeat, 1, { ...stranger, subscribedTopicNames: sharedTopics }),
  ask('of one topic', shareGroupHeartbeat, 1, { ...stranger, subscribedTopicNames: ['orders'] }),
  ask('', shareGroupDescribe, 1, { groupIds: [groupId, 'missing'], includeAuthorizedOperations: true }),
  ask('of all', describeShareGroupOffsets, 1, { groups: [{ groupId, topics: null }] }),
  ask('', describeShareGroupOffsets, 1, {
    groups: [{ groupId, topics: sharedTopics.map(topicName => ({ topicName, partitions: [0] })) }],
  }),
]

/** For the same group after its member has left. */
export const shareOffsetRequests: readonly PlayedRequest[] = [
  ask('', alterShareGroupOffsets, 0, {
    groupId,
    topics: sharedTopics.map(topicName => ({ topicName, partitions: [{ partitionIndex: 0, startOffset: 0 }] })),
  }),
  ask('', deleteShareGroupOffsets, 0, { groupId, topics: sharedTopics.map(topicName => ({ topicName })) }),
]
