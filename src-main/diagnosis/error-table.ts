// The usual cause and the fix for each error of the Kafka protocol and of the schema registry, as the diagnosis shows them.
import { errorMessage, type KafkaErrorName } from '../../broker-core/kafka/model/kafka-errors.ts'

/**
 * `routine`: part of the protocol, or an ordinary result of an admin request.
 * `retriable`: clients recover by themselves, so it is a problem only if it persists.
 * `fatal`: the same request fails again, so one occurrence is a problem.
 */
type ErrorClass = 'routine' | 'retriable' | 'fatal'

interface ErrorAdvice {
  readonly errorClass: ErrorClass
  /** What usually causes the error. */
  readonly cause: string
  readonly fix: string
}

/** Without a `cause`, Kafka's own description of the error is shown. */
type TableEntry = Omit<ErrorAdvice, 'cause'> & { readonly cause: string | undefined }

const routine = (fix: string, cause?: string): TableEntry => ({ errorClass: 'routine', fix, cause })
const retriable = (fix: string, cause?: string): TableEntry => ({ errorClass: 'retriable', fix, cause })
const fatal = (fix: string, cause?: string): TableEntry => ({ errorClass: 'fatal', fix, cause })

// Entries that several errors share.
const protocolStep = routine('Nothing to fix: the client library handles it.')
const adminResult = routine('Nothing to fix, unless the caller expected another result.')
const betweenBrokers = retriable('Check the logs of the brokers and controllers. Applications do not send this request.')
const leaderMoved = retriable(
  'Check that all brokers are running, and that the client refreshes its metadata and can reach the new leader.',
  'The partition has no leader, or the client keeps sending to a former leader.',
)
const coordinatorMoved = retriable(
  'Check that all brokers are running, and that there are enough of them for the replication factor of the internal topics.',
  'The coordinator is moving or loading, or its internal topic cannot be created.',
)
const coordinatorUnavailable = retriable(
  'Check that all brokers are running, that there are enough of them for the replication factor of the internal topics, and that their disks have room.',
  'The coordinator is moving or loading, or its internal topic cannot be created or written.',
)
const tooFewReplicas = retriable(
  'Start the missing brokers, or lower min.insync.replicas of the topic.',
  'Fewer replicas are in sync than min.insync.replicas requires.',
)
const noLongerMember = retriable(
  'Poll and send heartbeats more often, and commit only for partitions that the consumer still owns.',
  'The consumer was removed from its group, or missed a rebalance.',
)
const unknownTopic = retriable(
  'Create the topic, or correct the topic name or partition number in the application.',
  'The topic or partition does not exist.',
)
const brokerFailure = retriable("Check the broker's log, its disks and its connections to the other brokers.")
const denied = fatal('Add an ACL that allows the operation, or connect as another user.', 'The user lacks a permission.')
const badCredentials = fatal('Compare the SASL mechanism, user and password of the client with those on the Access page.')
const badArgument = fatal("Correct the request. The broker's message usually names the invalid value.")
const libraryBug = fatal('Upgrade the client library, and report the error to its maintainers if it remains.')
const fencedProducer = fatal(
  'Give each instance its own transactional.id, end transactions within transaction.timeout.ms, and recreate a fenced producer.',
  'Another producer has the same transactional.id, or the transaction timed out.',
)
const sharedInstanceId = fatal(
  'Give each instance its own group.instance.id. If one instance replaces another, stop the old one first.',
  'Two running consumers have the same group.instance.id.',
)
const lostProducerState = retriable(
  'Recreate the producer after this error, and keep max.in.flight.requests.per.connection at 5 or less.',
  'An earlier batch was lost or rejected, or the broker has expired the state of an idle producer.',
)
const staleSession = retriable('Check for two threads that share one consumer, and for brokers that keep restarting.')

/** The type requires an entry for every error of the protocol. */
const table: Readonly<Record<KafkaErrorName, TableEntry>> = {
  UNKNOWN_SERVER_ERROR: retriable(
    "Check the broker's log, its disks and its connections to the other brokers. For a producer, also check how its library compresses batches.",
  ),
  NONE: routine('Nothing to fix.', 'The request succeeded.'),
  OFFSET_OUT_OF_RANGE: retriable(
    "Reset the group's offsets, or set auto.offset.reset to earliest or latest.",
    'The offset was deleted or lies past the end of the partition, and the consumer does not reset it.',
  ),
  CORRUPT_MESSAGE: fatal(
    'Give every record for a compacted topic a key. Otherwise check the client library and any proxy in between.',
    'A batch failed its checksum, or a record for a compacted topic has no key.',
  ),
  UNKNOWN_TOPIC_OR_PARTITION: unknownTopic,
  INVALID_FETCH_SIZE: fatal('Set fetch.max.bytes and max.partition.fetch.bytes to positive values.'),
  LEADER_NOT_AVAILABLE: leaderMoved,
  NOT_LEADER_OR_FOLLOWER: leaderMoved,
  REQUEST_TIMED_OUT: retriable('Look for a slow or stopped replica, or raise request.timeout.ms.'),
  BROKER_NOT_AVAILABLE: brokerFailure,
  REPLICA_NOT_AVAILABLE: leaderMoved,
  MESSAGE_TOO_LARGE: fatal(
    'Send smaller records, or raise max.message.bytes of the topic.',
    'A batch exceeds max.message.bytes.',
  ),
  STALE_CONTROLLER_EPOCH: betweenBrokers,
  OFFSET_METADATA_TOO_LARGE: fatal('Commit less metadata, or raise offset.metadata.max.bytes of the brokers.'),
  NETWORK_EXCEPTION: brokerFailure,
  COORDINATOR_LOAD_IN_PROGRESS: coordinatorMoved,
  COORDINATOR_NOT_AVAILABLE: coordinatorUnavailable,
  NOT_COORDINATOR: coordinatorMoved,
  INVALID_TOPIC_EXCEPTION: fatal(
    'Use at most 249 letters, digits, dots, hyphens and underscores in the topic name.',
    'The topic name is invalid or collides with that of another topic, or the topic is internal.',
  ),
  RECORD_LIST_TOO_LARGE: fatal('Send smaller batches, or raise segment.bytes of the topic.'),
  NOT_ENOUGH_REPLICAS: tooFewReplicas,
  NOT_ENOUGH_REPLICAS_AFTER_APPEND: tooFewReplicas,
  INVALID_REQUIRED_ACKS: fatal('Set acks to 0, 1 or all.'),
  ILLEGAL_GENERATION: noLongerMember,
  INCONSISTENT_GROUP_PROTOCOL: fatal(
    'If it is a different application, give it its own group id. Otherwise configure the same assignor as the members.',
    'The consumer has no assignor in common with the members of the group.',
  ),
  INVALID_GROUP_ID: fatal('Set group.id to a non-empty name.'),
  UNKNOWN_MEMBER_ID: noLongerMember,
  INVALID_SESSION_TIMEOUT: fatal('Choose a session timeout within these limits, by default from 6 s to 30 min.'),
  REBALANCE_IN_PROGRESS: protocolStep,
  INVALID_COMMIT_OFFSET_SIZE: fatal('Commit fewer partitions or less metadata in one request.'),
  TOPIC_AUTHORIZATION_FAILED: denied,
  GROUP_AUTHORIZATION_FAILED: denied,
  CLUSTER_AUTHORIZATION_FAILED: denied,
  INVALID_TIMESTAMP: fatal(
    'Send timestamps in milliseconds, or raise message.timestamp.before.max.ms or message.timestamp.after.max.ms of the topic.',
    "A timestamp is too far from the broker's clock, often because it is in seconds or nanoseconds.",
  ),
  UNSUPPORTED_SASL_MECHANISM: badCredentials,
  ILLEGAL_SASL_STATE: badCredentials,
  UNSUPPORTED_VERSION: fatal(
    'Remove any setting that pins the client to a Kafka version or protocol, or upgrade its library.',
    'The broker does not support this version of the request, or the feature that it needs.',
  ),
  TOPIC_ALREADY_EXISTS: adminResult,
  INVALID_PARTITIONS: retriable('Request at least one partition, and more than an existing topic already has.'),
  INVALID_REPLICATION_FACTOR: fatal('Lower the replication factor, or start more brokers.'),
  INVALID_REPLICA_ASSIGNMENT: badArgument,
  INVALID_CONFIG: badArgument,
  NOT_CONTROLLER: retriable('Check that a majority of the controllers is running.'),
  INVALID_REQUEST: badArgument,
  UNSUPPORTED_FOR_MESSAGE_FORMAT: libraryBug,
  POLICY_VIOLATION: badArgument,
  OUT_OF_ORDER_SEQUENCE_NUMBER: lostProducerState,
  DUPLICATE_SEQUENCE_NUMBER: protocolStep,
  INVALID_PRODUCER_EPOCH: fencedProducer,
  INVALID_TXN_STATE: fatal(
    'Begin a transaction before sending, end it exactly once, and do not share a transactional producer between threads.',
    'The request does not fit the state of the transaction, which may have timed out.',
  ),
  INVALID_PRODUCER_ID_MAPPING: fatal(
    'Recreate the producer, or raise transactional.id.expiration.ms of the brokers.',
    'The transactional id expired while its producer was idle.',
  ),
  INVALID_TRANSACTION_TIMEOUT: fatal('Lower transaction.timeout.ms, or raise transaction.max.timeout.ms of the brokers.'),
  CONCURRENT_TRANSACTIONS: retriable('Check that all partitions of the previous transaction have a leader.'),
  TRANSACTION_COORDINATOR_FENCED: betweenBrokers,
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED: denied,
  SECURITY_DISABLED: adminResult,
  OPERATION_NOT_ATTEMPTED: protocolStep,
  KAFKA_STORAGE_ERROR: brokerFailure,
  LOG_DIR_NOT_FOUND: badArgument,
  SASL_AUTHENTICATION_FAILED: badCredentials,
  UNKNOWN_PRODUCER_ID: lostProducerState,
  REASSIGNMENT_IN_PROGRESS: adminResult,
  DELEGATION_TOKEN_AUTH_DISABLED: fatal('Set delegation.token.secret.key on the brokers.'),
  DELEGATION_TOKEN_NOT_FOUND: adminResult,
  DELEGATION_TOKEN_OWNER_MISMATCH: denied,
  DELEGATION_TOKEN_REQUEST_NOT_ALLOWED: badCredentials,
  DELEGATION_TOKEN_AUTHORIZATION_FAILED: denied,
  DELEGATION_TOKEN_EXPIRED: fatal('Create a new token, and renew it before it expires.'),
  INVALID_PRINCIPAL_TYPE: badArgument,
  NON_EMPTY_GROUP: adminResult,
  GROUP_ID_NOT_FOUND: adminResult,
  FETCH_SESSION_ID_NOT_FOUND: staleSession,
  INVALID_FETCH_SESSION_EPOCH: staleSession,
  LISTENER_NOT_FOUND: retriable('Give all brokers the same listener names.'),
  TOPIC_DELETION_DISABLED: fatal('Set delete.topic.enable=true on the brokers.'),
  FENCED_LEADER_EPOCH: leaderMoved,
  UNKNOWN_LEADER_EPOCH: leaderMoved,
  UNSUPPORTED_COMPRESSION_TYPE: fatal('Upgrade the client library, or use a codec other than zstd.'),
  STALE_BROKER_EPOCH: betweenBrokers,
  OFFSET_NOT_AVAILABLE: leaderMoved,
  MEMBER_ID_REQUIRED: protocolStep,
  PREFERRED_LEADER_NOT_AVAILABLE: adminResult,
  GROUP_MAX_SIZE_REACHED: fatal('Run fewer consumers, or raise group.max.size or group.consumer.max.size of the brokers.'),
  FENCED_INSTANCE_ID: sharedInstanceId,
  ELIGIBLE_LEADERS_NOT_AVAILABLE: adminResult,
  ELECTION_NOT_NEEDED: adminResult,
  NO_REASSIGNMENT_IN_PROGRESS: adminResult,
  GROUP_SUBSCRIBED_TO_TOPIC: adminResult,
  INVALID_RECORD: fatal(
    "Give every record for a compacted topic a key. For other causes, see the broker's message.",
    'A record failed validation, usually because it has no key and the topic is compacted.',
  ),
  UNSTABLE_OFFSET_COMMIT: retriable('Commit or abort the open transaction that contains offsets of this group.'),
  THROTTLING_QUOTA_EXCEEDED: retriable('Create or delete fewer partitions at once, or raise controller_mutation_rate.'),
  PRODUCER_FENCED: fencedProducer,
  RESOURCE_NOT_FOUND: adminResult,
  DUPLICATE_RESOURCE: badArgument,
  UNACCEPTABLE_CREDENTIAL: badArgument,
  INCONSISTENT_VOTER_SET: betweenBrokers,
  INVALID_UPDATE_VERSION: badArgument,
  FEATURE_UPDATE_FAILED: brokerFailure,
  PRINCIPAL_DESERIALIZATION_FAILURE: betweenBrokers,
  SNAPSHOT_NOT_FOUND: betweenBrokers,
  POSITION_OUT_OF_RANGE: betweenBrokers,
  UNKNOWN_TOPIC_ID: unknownTopic,
  DUPLICATE_BROKER_REGISTRATION: betweenBrokers,
  BROKER_ID_NOT_REGISTERED: adminResult,
  INCONSISTENT_TOPIC_ID: retriable('Restart the client. It still uses the id of a topic that was deleted and created again.'),
  INCONSISTENT_CLUSTER_ID: fatal('Check the bootstrap address: it leads to a different cluster than the client expects.'),
  TRANSACTIONAL_ID_NOT_FOUND: adminResult,
  FETCH_SESSION_TOPIC_ID_ERROR: staleSession,
  INELIGIBLE_REPLICA: betweenBrokers,
  NEW_LEADER_ELECTED: betweenBrokers,
  OFFSET_MOVED_TO_TIERED_STORAGE: betweenBrokers,
  FENCED_MEMBER_EPOCH: noLongerMember,
  UNRELEASED_INSTANCE_ID: sharedInstanceId,
  UNSUPPORTED_ASSIGNOR: fatal('Remove group.remote.assignor, or choose one from group.consumer.assignors of the brokers.'),
  STALE_MEMBER_EPOCH: noLongerMember,
  MISMATCHED_ENDPOINT_TYPE: fatal('Use bootstrap.servers for brokers, and bootstrap.controllers for controllers.'),
  UNSUPPORTED_ENDPOINT_TYPE: libraryBug,
  UNKNOWN_CONTROLLER_ID: betweenBrokers,
  UNKNOWN_SUBSCRIPTION_ID: protocolStep,
  TELEMETRY_TOO_LARGE: retriable('Subscribe to fewer client metrics, or raise telemetry.max.bytes of the brokers.'),
  INVALID_REGISTRATION: betweenBrokers,
  TRANSACTION_ABORTABLE: retriable('Abort the transaction, and send its records again in a new one.'),
  INVALID_RECORD_STATE: retriable('Acknowledge records before their lock expires, or raise share.record.lock.duration.ms.'),
  SHARE_SESSION_NOT_FOUND: staleSession,
  INVALID_SHARE_SESSION_EPOCH: staleSession,
  FENCED_STATE_EPOCH: betweenBrokers,
  INVALID_VOTER_KEY: betweenBrokers,
  DUPLICATE_VOTER: adminResult,
  VOTER_NOT_FOUND: adminResult,
  INVALID_REGULAR_EXPRESSION: fatal('Write the subscription pattern in RE2 syntax, which has no lookarounds or backreferences.'),
  REBOOTSTRAP_REQUIRED: protocolStep,
  STREAMS_INVALID_TOPOLOGY: badArgument,
  STREAMS_INVALID_TOPOLOGY_EPOCH: badArgument,
  STREAMS_TOPOLOGY_FENCED: fatal('Stop the instances that run an older topology.'),
  SHARE_SESSION_LIMIT_REACHED: retriable('Close unused share consumers, or raise group.share.max.share.sessions of the brokers.'),
  GROUP_DELETION_FAILED: brokerFailure,
  STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED: brokerFailure,
  CONTROLLER_ID_NOT_REGISTERED: adminResult,
}

export const adviceFor = (error: KafkaErrorName): ErrorAdvice => ({
  ...table[error],
  cause: table[error].cause ?? errorMessage(error),
})

const notRegistered = {
  cause: 'the subject or schema is not registered',
  fix: 'Register the schema or enable auto.register.schemas, and check the subject name strategy. A lookup needs an identical schema.',
}
const malformedRequest = {
  cause: 'the request is malformed',
  fix: 'Send {"schema": "…"} with the schema as a string, and the Content-Type application/vnd.schemaregistry.v1+json.',
}

/** The errors of the schema registry, by `error_code` or else by HTTP status. Others are routine, or not caused by the client. */
const registryTable: Readonly<Record<number, Omit<ErrorAdvice, 'errorClass'>>> = {
  400: malformedRequest,
  401: { cause: 'credentials are missing or wrong', fix: 'Set basic.auth.user.info to a user and password of the cluster.' },
  404: { cause: 'the path does not exist', fix: "Use the registry's URL without a path, and URL-encode subject names." },
  405: { cause: 'the HTTP method is wrong', fix: 'Register a schema with POST /subjects/SUBJECT/versions.' },
  409: {
    cause: 'the schema is incompatible',
    fix: "Keep the change compatible, for example by giving new fields a default, or change the subject's compatibility level.",
  },
  413: { cause: 'the request is too large', fix: 'Split the schema into references.' },
  415: malformedRequest,
  422: { cause: 'the request is invalid', fix: "Correct the value that the registry's message names." },
  40401: notRegistered,
  40402: notRegistered,
  40403: notRegistered,
  42201: {
    cause: 'the schema is invalid',
    fix: 'Correct the schema, set schemaType unless it is Avro, and register its references first.',
  },
  42205: { cause: 'the operation is not permitted', fix: 'Set the mode of the subject or the registry to READWRITE.' },
}

export const unknownSchemaIdFix =
  'Use the same schema registry in producers and consumers. If the registry was reset, restart the producers, which cache ids.'

/** Returns undefined for an error that the user need not fix. */
export function registryAdviceFor(code: number, message: string) {
  // The message has this name if a property was added to a JSON schema that already allows any property.
  if (message.includes('PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL')) {
    const fix = 'Start the subject again with "additionalProperties": false, or change its compatibility level.'
    return { cause: 'the schema is incompatible', fix }
  }
  // An error code such as 42202 is an HTTP status plus two digits. For 409 and 422, the advice for the status fits all of its codes.
  const fallsBackToStatus = /^(409|422)\d\d$/.test(String(code))
  return registryTable[code] ?? (fallsBackToStatus ? registryTable[Math.floor(code / 100)] : undefined)
}
