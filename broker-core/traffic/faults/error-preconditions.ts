// Kafka returns many errors only to certain requests. For example, only a Produce with acks=all can get NOT_ENOUGH_REPLICAS, and only a
// static member can get FENCED_INSTANCE_ID. A fault that injects such an error leaves all other requests alone.
import { joinBytes } from '../../kafka/base/bytes/join-bytes.ts'
import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { RequestOf } from '../../kafka/protocol/api.ts'
import { heartbeatApis } from '../../kafka/protocol/group-heartbeats.ts'
import type { produce } from '../../kafka/protocol/messages/00-produce.ts'
import { batchCompression, batchHeaderBytes, batchProducerId } from '../../kafka/records/batch-header.ts'
import { acknowledgementErrors } from './api-errors.ts'
import type { Body } from './topic-parts.ts'

export interface ErrorPrecondition {
  /** Describes the requests to the user. It completes the sentence "It hits only …". */
  readonly requests: string
  /** `request` is the decoded body of a request of any API. */
  holds(request: Body): boolean
}

type PreconditionsByError = Readonly<Partial<Record<KafkaErrorName, ErrorPrecondition | undefined>>>

/** Returns the precondition of each error in one API. An error without a precondition can hit any request. */
export const listPreconditions = (api: string): PreconditionsByError => ({ ...preconditions, ...preconditionsByApi[api] })

/** Creates a precondition from its description and its test. */
const only = (requests: string, holds: ErrorPrecondition['holds']): ErrorPrecondition => ({ requests, holds })
const readArray = (body: Body, field: string) => (body[field] ?? []) as readonly Body[]
const hasText = (body: Body, field: string) => typeof body[field] === 'string' && body[field] !== ''

/** Whether a Produce request has a partition whose first batch has a matching header. */
const hasBatch = (request: Body, matches: (header: Uint8Array) => boolean): boolean =>
  (request as RequestOf<typeof produce>).topicData.some(({ partitionData }) =>
    partitionData.some(({ records }) => {
      const header = joinBytes((records?.chunks ?? []).map(chunk => chunk.subarray(0, batchHeaderBytes)))
      return header.length >= batchHeaderBytes && matches(header)
    }),
  )

const acksAll = only('requests with acks=all', it => it['acks'] === -1)
const idempotent = only('idempotent producers', it => hasBatch(it, header => batchProducerId(header, 0) >= 0))
const transactional = only('transactional producers', it => hasText(it, 'transactionalId'))
const member = only('members of a group', request => {
  // Newer versions of OffsetFetch name a member for each of their `groups`. Other requests name it at the top level.
  const namesMember = (fields: Body) => hasText(fields, 'memberId')
  return namesMember(request) || readArray(request, 'groups').some(namesMember)
})
const staticMember = only('members with a group.instance.id', request => {
  // The classic APIs call the field `groupInstanceId`, and the newer heartbeats `instanceId`. LeaveGroup has a list of `members`.
  const namesInstance = (fields: Body) => hasText(fields, 'groupInstanceId') || hasText(fields, 'instanceId')
  return namesInstance(request) || readArray(request, 'members').some(namesInstance)
})
// A member epoch or a session epoch is 0 in the request that joins the group or opens the session.
const joining = only('members that are joining', it => it['memberEpoch'] === 0)
const joined = only('members that have joined', it => Number(it['memberEpoch']) > 0)
const inFetchSession = only('requests in a fetch session', it => Number(it['sessionEpoch']) > 0)
const inShareSession = only('requests in a share session', it => it['shareSessionEpoch'] !== 0)
const withLeaderEpoch = only('clients that send a leader epoch', it => {
  const partitions = readArray(it, 'topics').flatMap(topic => readArray(topic, 'partitions'))
  // In a fetch session, a request omits the partitions that have not changed. If it lists none, it is assumed to have sent their epochs.
  if (partitions.length === 0) return inFetchSession.holds(it)
  return partitions.some(partition => Number(partition['currentLeaderEpoch']) >= 0)
})
const acknowledging = only('requests that acknowledge records', it =>
  readArray(it, 'topics').some(topic =>
    readArray(topic, 'partitions').some(item => readArray(item, 'acknowledgementBatches').length > 0),
  ),
)
const namingTopics = only('requests that name a topic', it => readArray(it, 'topics').length > 0)

/** For each error, the requests that can get it, in any API. */
const preconditions: PreconditionsByError = {
  FENCED_INSTANCE_ID: staticMember,
  UNRELEASED_INSTANCE_ID: staticMember,
  ILLEGAL_GENERATION: member,
  STALE_MEMBER_EPOCH: member,
  UNKNOWN_MEMBER_ID: member,
  FENCED_MEMBER_EPOCH: joined,
  STREAMS_INVALID_TOPOLOGY_EPOCH: joining,
  FENCED_LEADER_EPOCH: withLeaderEpoch,
  UNKNOWN_LEADER_EPOCH: withLeaderEpoch,
  FETCH_SESSION_ID_NOT_FOUND: inFetchSession,
  INVALID_FETCH_SESSION_EPOCH: inFetchSession,
  SHARE_SESSION_NOT_FOUND: inShareSession,
  INVALID_SHARE_SESSION_EPOCH: inShareSession,
  SHARE_SESSION_LIMIT_REACHED: only('requests that open a share session', it => !inShareSession.holds(it)),
  INVALID_RECORD_STATE: acknowledging,
  UNSTABLE_OFFSET_COMMIT: only('consumers that ask for stable offsets', it => it['requireStable'] === true),
  UNSUPPORTED_ASSIGNOR: only('members that choose an assignor', it => hasText(it, 'serverAssignor')),
  INVALID_REGULAR_EXPRESSION: only('members that subscribe to a pattern', it => hasText(it, 'subscribedTopicRegex')),
}

/** Overrides a general precondition with none. */
const anyRequest = undefined

/** The heartbeat APIs of consumer, share and streams groups all have these preconditions. */
const heartbeatPreconditions: PreconditionsByError = { GROUP_MAX_SIZE_REACHED: joining, UNKNOWN_MEMBER_ID: joined }

/** For one API, these add to or replace the entries of `preconditions`. */
const preconditionsByApi: Readonly<Record<string, PreconditionsByError | undefined>> = {
  Produce: {
    NOT_ENOUGH_REPLICAS: acksAll,
    NOT_ENOUGH_REPLICAS_AFTER_APPEND: acksAll,
    REQUEST_TIMED_OUT: acksAll,
    // The valid values are -1, 0 and 1.
    INVALID_REQUIRED_ACKS: only('requests with an invalid acks', it => Math.abs(Number(it['acks'])) > 1),
    UNSUPPORTED_COMPRESSION_TYPE: only('zstd batches', it => hasBatch(it, header => batchCompression(header, 0) === 'zstd')),
    DUPLICATE_SEQUENCE_NUMBER: idempotent,
    OUT_OF_ORDER_SEQUENCE_NUMBER: idempotent,
    UNKNOWN_PRODUCER_ID: idempotent,
    INVALID_PRODUCER_EPOCH: idempotent,
    CLUSTER_AUTHORIZATION_FAILED: idempotent,
    TRANSACTIONAL_ID_AUTHORIZATION_FAILED: transactional,
    INVALID_PRODUCER_ID_MAPPING: transactional,
    INVALID_TXN_STATE: transactional,
    CONCURRENT_TRANSACTIONS: transactional,
    TRANSACTION_ABORTABLE: transactional,
  },
  Metadata: {
    UNKNOWN_TOPIC_OR_PARTITION: namingTopics,
    TOPIC_AUTHORIZATION_FAILED: namingTopics,
    INVALID_TOPIC_EXCEPTION: namingTopics,
    INVALID_REPLICATION_FACTOR: namingTopics,
    UNKNOWN_TOPIC_ID: only('requests that name a topic by its id', it =>
      readArray(it, 'topics').some(item => !hasText(item, 'name')),
    ),
  },
  // These errors are reported for each partition with acknowledgements, so a request without any cannot get them.
  ShareAcknowledge: Object.fromEntries(acknowledgementErrors.map(error => [error, acknowledging])),
  // A commit without a member id gets this error too, if the group has members.
  OffsetCommit: { UNKNOWN_MEMBER_ID: anyRequest },
  // LeaveGroup is always about members, but may name them in a list or by their instance ids, which `member` does not check.
  LeaveGroup: { UNKNOWN_MEMBER_ID: anyRequest },
  FindCoordinator: {
    GROUP_AUTHORIZATION_FAILED: only('lookups of a group', it => it['keyType'] === 0),
    TRANSACTIONAL_ID_AUTHORIZATION_FAILED: only('lookups of a transactional id', it => it['keyType'] === 1),
  },
  InitProducerId: {
    CLUSTER_AUTHORIZATION_FAILED: only('producers without a transactional id', it => !transactional.holds(it)),
    COORDINATOR_NOT_AVAILABLE: transactional,
    NOT_COORDINATOR: transactional,
    TRANSACTIONAL_ID_AUTHORIZATION_FAILED: transactional,
    INVALID_TRANSACTION_TIMEOUT: transactional,
    INVALID_PRODUCER_EPOCH: transactional,
    INVALID_PRODUCER_ID_MAPPING: transactional,
    INVALID_TXN_STATE: transactional,
    CONCURRENT_TRANSACTIONS: transactional,
    TRANSACTION_ABORTABLE: transactional,
    PRODUCER_FENCED: transactional,
  },
  ...Object.fromEntries(Object.values(heartbeatApis).map(({ name }) => [name, heartbeatPreconditions])),
}
