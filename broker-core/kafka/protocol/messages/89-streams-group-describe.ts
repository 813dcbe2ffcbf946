import { api } from '../api.ts'
import { array } from '../schema/array.ts'
import { bool, int8, int16, int32, int64, nullable, nullableString, string, uint16 } from '../schema/primitives.ts'
import { field, struct } from '../schema/struct.ts'

const names = array(string)
const keyValues = array(struct({ key: string, value: string }))
const topicInfos = array(struct({ name: string, partitions: int32, replicationFactor: int16, topicConfigs: keyValues }))

const subtopology = struct({
  subtopologyId: string,
  sourceTopics: names,
  repartitionSinkTopics: names,
  stateChangelogTopics: topicInfos,
  repartitionSourceTopics: topicInfos,
})

const topology = struct({
  epoch: int32,
  subtopologies: field(nullable(array(subtopology)), { default: null }),
})

const taskOffsets = array(struct({ subtopologyId: string, partition: int32, offset: int64 }))
const taskIds = array(struct({ subtopologyId: string, partitions: array(int32) }))
const assignment = struct({ activeTasks: taskIds, standbyTasks: taskIds, warmupTasks: taskIds })

const member = struct({
  memberId: string,
  memberEpoch: int32,
  instanceId: field(nullableString, { default: null }),
  rackId: field(nullableString, { default: null }),
  clientId: string,
  clientHost: string,
  topologyEpoch: int32,
  processId: string,
  userEndpoint: field(nullable(struct({ host: string, port: uint16 })), { default: null }),
  clientTags: keyValues,
  taskOffsets,
  taskEndOffsets: taskOffsets,
  assignment,
  targetAssignment: assignment,
  isClassic: bool,
})

const node = struct({
  name: string,
  nodeType: int8,
  sourceTopics: names,
  sinkTopic: field(nullableString, { default: null }),
  stores: names,
  successors: names,
})

const topologyDescription = struct({
  subtopologies: array(struct({ subtopologyId: string, nodes: array(node) })),
  globalStores: array(struct({ source: node, processor: node })),
})

const describedGroup = struct({
  errorCode: int16,
  errorMessage: field(nullableString, { default: null }),
  groupId: string,
  groupState: string,
  groupEpoch: int32,
  assignmentEpoch: int32,
  topology: field(nullable(topology), { default: null }),
  members: array(member),
  authorizedOperations: field(int32, { default: -2147483648 }),
  topologyDescription: field(nullable(topologyDescription), { since: 1, default: null }),
  topologyDescriptionStatus: field(int8, { since: 1 }),
  assignorName: field(nullableString, { since: 1, default: null, ignorable: true }),
})

/**
 * Describes the groups of Kafka Streams programs whose tasks the brokers assign (KIP-1071).
 * - v1: request includeTopologyDescription; response topologyDescription, topologyDescriptionStatus, assignorName
 */
export const streamsGroupDescribe = api({
  key: 89,
  name: 'StreamsGroupDescribe',
  versions: [0, 1],
  flexibleSince: 0,
  listeners: ['broker'],
  request: struct({
    groupIds: names,
    includeAuthorizedOperations: bool,
    includeTopologyDescription: field(bool, { since: 1 }),
  }),
  response: struct({
    throttleTimeMs: int32,
    groups: array(describedGroup),
  }),
})
