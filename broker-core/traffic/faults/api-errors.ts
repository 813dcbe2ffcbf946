// Lists the errors that a fault can inject into the responses of each API.
import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'

type Errors = readonly KafkaErrorName[]

const topicErrors: Errors = ['UNKNOWN_TOPIC_OR_PARTITION', 'TOPIC_AUTHORIZATION_FAILED']
const leaderErrors: Errors = [...topicErrors, 'NOT_LEADER_OR_FOLLOWER', 'KAFKA_STORAGE_ERROR']
const epochErrors: Errors = ['FENCED_LEADER_EPOCH', 'UNKNOWN_LEADER_EPOCH']
const coordinatorErrors: Errors = ['COORDINATOR_LOAD_IN_PROGRESS', 'COORDINATOR_NOT_AVAILABLE', 'NOT_COORDINATOR']
const groupErrors: Errors = [...coordinatorErrors, 'GROUP_AUTHORIZATION_FAILED', 'INVALID_GROUP_ID']
const memberErrors: Errors = [...groupErrors, 'UNKNOWN_MEMBER_ID', 'FENCED_INSTANCE_ID']
const generationErrors: Errors = [...memberErrors, 'ILLEGAL_GENERATION', 'REBALANCE_IN_PROGRESS']
const commitErrors: Errors = [...generationErrors, ...topicErrors, 'OFFSET_METADATA_TOO_LARGE', 'INVALID_COMMIT_OFFSET_SIZE']
const otherCommitErrors: Errors = ['REQUEST_TIMED_OUT', 'GROUP_ID_NOT_FOUND', 'STALE_MEMBER_EPOCH', 'UNKNOWN_TOPIC_ID']
const heartbeatErrors: Errors = [
  'FENCED_MEMBER_EPOCH',
  'GROUP_MAX_SIZE_REACHED',
  'GROUP_ID_NOT_FOUND',
  'TOPIC_AUTHORIZATION_FAILED',
]
const producerErrors: Errors = [
  'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
  'INVALID_PRODUCER_EPOCH',
  'INVALID_PRODUCER_ID_MAPPING',
  'INVALID_TXN_STATE',
  'CONCURRENT_TRANSACTIONS',
  'TRANSACTION_ABORTABLE',
]
const transactionErrors: Errors = [...coordinatorErrors, ...producerErrors, 'PRODUCER_FENCED']
const controllerErrors: Errors = ['NOT_CONTROLLER', 'REQUEST_TIMED_OUT', 'THROTTLING_QUOTA_EXCEEDED', 'INVALID_REQUEST']
const configErrors: Errors = [...topicErrors, 'CLUSTER_AUTHORIZATION_FAILED', 'INVALID_REQUEST']
const aclErrors: Errors = ['CLUSTER_AUTHORIZATION_FAILED', 'SECURITY_DISABLED', 'INVALID_REQUEST']
const shareSessionErrors: Errors = ['SHARE_SESSION_NOT_FOUND', 'INVALID_SHARE_SESSION_EPOCH', 'GROUP_AUTHORIZATION_FAILED']

/** These are top-level errors of a Fetch response, not partition errors. */
export const fetchSessionErrors: Errors = ['FETCH_SESSION_ID_NOT_FOUND', 'INVALID_FETCH_SESSION_EPOCH']
/** In an OffsetFetch response, these are partition errors. All others are group errors. */
export const offsetPartitionErrors: Errors = [...topicErrors, 'UNKNOWN_TOPIC_ID', 'UNSTABLE_OFFSET_COMMIT']

/** In share requests, these fail the acknowledgements of a partition. All others fail the whole request. */
export const acknowledgementErrors: Errors = [...leaderErrors, 'UNKNOWN_TOPIC_ID', 'INVALID_RECORD_STATE']

const errorsByApi = {
  Produce: [
    ...leaderErrors,
    ...producerErrors,
    'NOT_ENOUGH_REPLICAS',
    'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
    'LEADER_NOT_AVAILABLE',
    'REQUEST_TIMED_OUT',
    'NETWORK_EXCEPTION',
    'MESSAGE_TOO_LARGE',
    'RECORD_LIST_TOO_LARGE',
    'CORRUPT_MESSAGE',
    'INVALID_RECORD',
    'INVALID_TIMESTAMP',
    'INVALID_TOPIC_EXCEPTION',
    'INVALID_REQUIRED_ACKS',
    'UNSUPPORTED_COMPRESSION_TYPE',
    'UNSUPPORTED_FOR_MESSAGE_FORMAT',
    'OUT_OF_ORDER_SEQUENCE_NUMBER',
    'DUPLICATE_SEQUENCE_NUMBER',
    'UNKNOWN_PRODUCER_ID',
    'UNKNOWN_TOPIC_ID',
    'CLUSTER_AUTHORIZATION_FAILED',
  ],
  Fetch: [
    ...leaderErrors,
    ...epochErrors,
    ...fetchSessionErrors,
    'OFFSET_OUT_OF_RANGE',
    'OFFSET_NOT_AVAILABLE',
    'REPLICA_NOT_AVAILABLE',
    'CORRUPT_MESSAGE',
    'UNSUPPORTED_COMPRESSION_TYPE',
    'UNKNOWN_TOPIC_ID',
    'INCONSISTENT_TOPIC_ID',
  ],
  ListOffsets: [...leaderErrors, ...epochErrors, 'LEADER_NOT_AVAILABLE', 'OFFSET_NOT_AVAILABLE', 'REQUEST_TIMED_OUT'],
  Metadata: [
    ...topicErrors,
    'LEADER_NOT_AVAILABLE',
    'INVALID_TOPIC_EXCEPTION',
    'INVALID_REPLICATION_FACTOR',
    'UNKNOWN_TOPIC_ID',
    'REBOOTSTRAP_REQUIRED',
  ],
  OffsetCommit: [...commitErrors, ...otherCommitErrors],
  OffsetFetch: [...groupErrors, ...offsetPartitionErrors, 'UNKNOWN_MEMBER_ID', 'STALE_MEMBER_EPOCH'],
  FindCoordinator: ['COORDINATOR_NOT_AVAILABLE', 'GROUP_AUTHORIZATION_FAILED', 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED'],
  JoinGroup: [
    ...memberErrors,
    'REBALANCE_IN_PROGRESS',
    'INCONSISTENT_GROUP_PROTOCOL',
    'INVALID_SESSION_TIMEOUT',
    'GROUP_MAX_SIZE_REACHED',
  ],
  Heartbeat: generationErrors,
  LeaveGroup: memberErrors,
  SyncGroup: [...generationErrors, 'INCONSISTENT_GROUP_PROTOCOL'],
  DescribeGroups: [...groupErrors, 'GROUP_ID_NOT_FOUND'],
  ListGroups: ['COORDINATOR_LOAD_IN_PROGRESS', 'COORDINATOR_NOT_AVAILABLE'],
  ApiVersions: ['INVALID_REQUEST'],
  CreateTopics: [
    ...controllerErrors,
    'TOPIC_AUTHORIZATION_FAILED',
    'TOPIC_ALREADY_EXISTS',
    'INVALID_TOPIC_EXCEPTION',
    'INVALID_PARTITIONS',
    'INVALID_REPLICATION_FACTOR',
    'INVALID_REPLICA_ASSIGNMENT',
    'INVALID_CONFIG',
    'POLICY_VIOLATION',
  ],
  DeleteTopics: [...controllerErrors, ...topicErrors, 'UNKNOWN_TOPIC_ID', 'TOPIC_DELETION_DISABLED'],
  DeleteRecords: [...leaderErrors, 'OFFSET_OUT_OF_RANGE', 'POLICY_VIOLATION', 'REQUEST_TIMED_OUT'],
  InitProducerId: [...transactionErrors, 'CLUSTER_AUTHORIZATION_FAILED', 'INVALID_TRANSACTION_TIMEOUT'],
  OffsetForLeaderEpoch: [...leaderErrors, ...epochErrors],
  AddPartitionsToTxn: [...transactionErrors, ...topicErrors, 'OPERATION_NOT_ATTEMPTED'],
  AddOffsetsToTxn: [...transactionErrors, 'GROUP_AUTHORIZATION_FAILED'],
  EndTxn: transactionErrors,
  TxnOffsetCommit: [...commitErrors, ...otherCommitErrors, ...producerErrors],
  DescribeAcls: aclErrors,
  CreateAcls: aclErrors,
  DeleteAcls: aclErrors,
  DescribeConfigs: configErrors,
  AlterConfigs: [...configErrors, 'INVALID_CONFIG', 'POLICY_VIOLATION'],
  CreatePartitions: [...controllerErrors, ...topicErrors, 'INVALID_PARTITIONS', 'INVALID_REPLICA_ASSIGNMENT', 'POLICY_VIOLATION'],
  DeleteGroups: [...groupErrors, 'GROUP_ID_NOT_FOUND', 'NON_EMPTY_GROUP'],
  IncrementalAlterConfigs: [...configErrors, 'INVALID_CONFIG', 'POLICY_VIOLATION'],
  ConsumerGroupHeartbeat: [
    ...memberErrors,
    ...heartbeatErrors,
    'UNRELEASED_INSTANCE_ID',
    'UNSUPPORTED_ASSIGNOR',
    'INVALID_REGULAR_EXPRESSION',
  ],
  ShareGroupHeartbeat: [...groupErrors, ...heartbeatErrors, 'UNKNOWN_MEMBER_ID'],
  StreamsGroupHeartbeat: [
    ...memberErrors,
    ...heartbeatErrors,
    'UNRELEASED_INSTANCE_ID',
    'STREAMS_INVALID_TOPOLOGY',
    'STREAMS_INVALID_TOPOLOGY_EPOCH',
    'STREAMS_TOPOLOGY_FENCED',
  ],
  ShareFetch: [...shareSessionErrors, 'SHARE_SESSION_LIMIT_REACHED', 'INVALID_RECORD_STATE'],
  ShareAcknowledge: [...shareSessionErrors, ...acknowledgementErrors],
} as const satisfies Record<string, Errors>

export type ApiWithErrors = keyof typeof errorsByApi
export const apisWithErrors = Object.keys(errorsByApi) as readonly ApiWithErrors[]

/** Returns the errors that a fault can inject into an API, sorted. Empty if the API does not support error faults. */
export function errorsOfApi(api: string): Errors {
  const errors = (errorsByApi as Readonly<Record<string, Errors | undefined>>)[api]
  return errors === undefined ? [] : [...errors, 'UNKNOWN_SERVER_ERROR' as const].sort()
}
