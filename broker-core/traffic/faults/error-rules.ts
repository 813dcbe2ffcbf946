// A fault can make a broker respond to requests with an error. These rules keep such injected errors realistic. They say which requests can
// get an error in Kafka, which error older API versions get instead, and whether the request has taken effect despite the error.
// Example: an injected NOT_ENOUGH_REPLICAS hits only Produce requests with acks=all.
import { joinBytes } from '../../kafka/base/bytes/join-bytes.ts'
import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { RequestOf } from '../../kafka/protocol/api.ts'
import { heartbeatApis } from '../../kafka/protocol/group-heartbeats.ts'
import type { produce } from '../../kafka/protocol/messages/00-produce.ts'
import { batchCompression, batchHeaderBytes, batchProducerId } from '../../kafka/records/batch-header.ts'
import { acknowledgementErrors } from './api-errors.ts'
import type { Fault } from './fault.ts'
import type { Body } from './topic-parts.ts'

type ByError<Value> = Readonly<Partial<Record<KafkaErrorName, Value>>>
type ByApi<Value> = Readonly<Record<string, Value | undefined>>

interface Precondition {
  /** Completes the sentence "It hits only …". */
  readonly requests: string
  /** `request` is the decoded body of a request of any API. */
  holds(request: Body): boolean
}

const only = (requests: string, holds: Precondition['holds']): Precondition => ({ requests, holds })
const readArray = (body: Body, field: string) => (body[field] ?? []) as readonly Body[]
const hasText = (body: Body, field: string) => typeof body[field] === 'string' && body[field] !== ''

/** Whether the header of the first batch for any partition of a Produce request matches. */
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
const member = only('members of a group', it => [it, ...readArray(it, 'groups')].some(part => hasText(part, 'memberId')))
const staticMember = only('members with a group.instance.id', it =>
  [it, ...readArray(it, 'members')].some(part => hasText(part, 'groupInstanceId') || hasText(part, 'instanceId')),
)
const joining = only('members that are joining', it => it['memberEpoch'] === 0)
const joined = only('members that have joined', it => Number(it['memberEpoch']) > 0)
const inFetchSession = only('requests in a fetch session', it => Number(it['sessionEpoch']) > 0)
const inShareSession = only('requests in a share session', it => it['shareSessionEpoch'] !== 0)
const withLeaderEpoch = only('clients that send a leader epoch', it => {
  const partitions = readArray(it, 'topics').flatMap(topic => readArray(topic, 'partitions'))
  // In a fetch session, a request omits the partitions that have not changed.
  return partitions.length === 0 ? inFetchSession.holds(it) : partitions.some(item => Number(item['currentLeaderEpoch']) >= 0)
})
const acknowledging = only('requests that acknowledge records', it =>
  readArray(it, 'topics').some(topic =>
    readArray(topic, 'partitions').some(item => readArray(item, 'acknowledgementBatches').length > 0),
  ),
)
const namingTopics = only('requests that name a topic', it => readArray(it, 'topics').length > 0)

/** For each error, the requests that can get it, in any API. */
const preconditions: ByError<Precondition> = {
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

/** For one API, these add to or replace the entries of `preconditions`. Null means that any request can get the error. */
const preconditionsByApi: ByApi<ByError<Precondition | null>> = {
  Produce: {
    NOT_ENOUGH_REPLICAS: acksAll,
    NOT_ENOUGH_REPLICAS_AFTER_APPEND: acksAll,
    REQUEST_TIMED_OUT: acksAll,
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
  ShareAcknowledge: Object.fromEntries(acknowledgementErrors.map(error => [error, acknowledging])),
  OffsetCommit: { UNKNOWN_MEMBER_ID: null },
  LeaveGroup: { UNKNOWN_MEMBER_ID: null },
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
  ...Object.fromEntries(
    Object.values(heartbeatApis).map(({ name }) => [name, { GROUP_MAX_SIZE_REACHED: joining, UNKNOWN_MEMBER_ID: joined }]),
  ),
}

interface VersionRule {
  /** The first version of each API that has the error. */
  readonly since: ByApi<number>
  /** The error that older versions get instead. If there is none, the fault does not affect them. */
  readonly before?: KafkaErrorName
}

const versionRules: ByError<VersionRule> = {
  KAFKA_STORAGE_ERROR: { since: { Produce: 4, Fetch: 6 }, before: 'NOT_LEADER_OR_FOLLOWER' },
  OFFSET_NOT_AVAILABLE: { since: { ListOffsets: 5 }, before: 'LEADER_NOT_AVAILABLE' },
  PRODUCER_FENCED: {
    since: { InitProducerId: 4, AddPartitionsToTxn: 2, AddOffsetsToTxn: 2, EndTxn: 2 },
    before: 'INVALID_PRODUCER_EPOCH',
  },
  TRANSACTION_ABORTABLE: {
    since: { Produce: 11, InitProducerId: 5, AddPartitionsToTxn: 5, AddOffsetsToTxn: 4, EndTxn: 4, TxnOffsetCommit: 4 },
    before: 'INVALID_TXN_STATE',
  },
  CONCURRENT_TRANSACTIONS: { since: { Produce: 12 }, before: 'NOT_ENOUGH_REPLICAS' },
  UNKNOWN_TOPIC_ID: { since: { Produce: 13, Fetch: 13, OffsetCommit: 10, OffsetFetch: 10, DeleteTopics: 6, TxnOffsetCommit: 6 } },
  INCONSISTENT_TOPIC_ID: { since: { Fetch: 13 } },
  STALE_MEMBER_EPOCH: { since: { OffsetCommit: 9, TxnOffsetCommit: 6 } },
  GROUP_ID_NOT_FOUND: { since: { OffsetCommit: 9, TxnOffsetCommit: 6, DescribeGroups: 6 } },
  THROTTLING_QUOTA_EXCEEDED: { since: { CreateTopics: 6, DeleteTopics: 5, CreatePartitions: 3 } },
  REBOOTSTRAP_REQUIRED: { since: { Metadata: 13 } },
}

/** Kafka returns these only after the request has taken effect. */
const alwaysApplied: ByApi<readonly KafkaErrorName[]> = {
  Produce: ['NOT_ENOUGH_REPLICAS_AFTER_APPEND', 'REQUEST_TIMED_OUT', 'DUPLICATE_SEQUENCE_NUMBER'],
  DeleteRecords: ['REQUEST_TIMED_OUT'],
}

/** These leave open whether the request took effect, because they can also occur while it is being replicated. */
const ambiguousErrors: readonly KafkaErrorName[] = [
  'COORDINATOR_NOT_AVAILABLE',
  'KAFKA_STORAGE_ERROR',
  'LEADER_NOT_AVAILABLE',
  'NETWORK_EXCEPTION',
  'NOT_CONTROLLER',
  'NOT_COORDINATOR',
  'NOT_LEADER_OR_FOLLOWER',
  'REQUEST_TIMED_OUT',
  'UNKNOWN_SERVER_ERROR',
  'UNKNOWN_TOPIC_OR_PARTITION',
]

export const isAlwaysApplied = (api: string, error: string): boolean => alwaysApplied[api]?.some(it => it === error) === true

export interface NormalizedFault {
  readonly fault: Fault
  /** Set if Kafka never behaves this way. */
  readonly warning?: string | undefined
}

/**
 * A fault's `applied` makes the request take effect despite the error. For an error with which Kafka never does that, this returns a
 * warning rather than failing, because users' tests rely on it. NOT_ENOUGH_REPLICAS is replaced by Kafka's error for that case.
 */
export function normalizeFault(fault: Fault): NormalizedFault {
  const { api = '', error = '', applied } = fault
  if (applied !== true || isAlwaysApplied(api, error) || ambiguousErrors.some(it => it === error)) return { fault }
  const rule = `Kafka never applies a request that fails with ${error}`
  if (error !== 'NOT_ENOUGH_REPLICAS') return { fault, warning: `${rule}. Remove "applied" to get Kafka's behaviour.` }
  const substitute = 'NOT_ENOUGH_REPLICAS_AFTER_APPEND'
  return { fault: { ...fault, error: substitute }, warning: `${rule}, so ${substitute} is injected instead.` }
}

export const findPrecondition = (api: string, error: string): Precondition | undefined =>
  ({ ...preconditions, ...preconditionsByApi[api] })[error as KafkaErrorName] ?? undefined

/** Returns the error as this request would get it from Kafka, or undefined if it cannot get it. */
export function resolveError(api: string, version: number, request: Body, error: KafkaErrorName): KafkaErrorName | undefined {
  if (findPrecondition(api, error)?.holds(request) === false) return undefined
  const { since, before } = versionRules[error] ?? {}
  return version >= (since?.[api] ?? 0) ? error : before
}
