// A fault can make a broker respond to requests with an error. These rules keep such injected errors realistic. They say which requests can
// get an error in Kafka, which error older API versions get instead, and whether the request has taken effect despite the error.
// Example: an injected NOT_ENOUGH_REPLICAS hits only Produce requests with acks=all.
import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import { type ErrorPrecondition, listPreconditions } from './error-preconditions.ts'
import type { Fault } from './fault.ts'
import type { Body } from './topic-parts.ts'

type ByError<Value> = Readonly<Partial<Record<KafkaErrorName, Value>>>
type ByApi<Value> = Readonly<Record<string, Value | undefined>>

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

/** Returns the condition that a request must meet to get the error, such as acks=all. Undefined if any request can get it. */
export const findPrecondition = (api: string, error: string): ErrorPrecondition | undefined =>
  listPreconditions(api)[error as KafkaErrorName]

/** Returns the error as this request would get it from Kafka, or undefined if it cannot get it. */
export function resolveError(api: string, version: number, request: Body, error: KafkaErrorName): KafkaErrorName | undefined {
  const precondition = findPrecondition(api, error)
  if (precondition !== undefined && !precondition.holds(request)) return undefined
  const rule = versionRules[error]
  const firstVersion = rule?.since[api] ?? 0
  return version >= firstVersion ? error : rule?.before
}

/** Kafka returns these errors only after the request has taken effect. */
const alwaysApplied: ByApi<readonly KafkaErrorName[]> = {
  Produce: ['NOT_ENOUGH_REPLICAS_AFTER_APPEND', 'REQUEST_TIMED_OUT', 'DUPLICATE_SEQUENCE_NUMBER'],
  DeleteRecords: ['REQUEST_TIMED_OUT'],
}

/** These errors leave open whether the request took effect, because they can also occur while it is being replicated. */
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
 * Checks a fault with `applied`, which makes a request take effect despite its error. If Kafka never applies a request with that error,
 * the fault gets a warning. It is not rejected, because users' tests rely on such faults.
 */
export function normalizeFault(fault: Fault): NormalizedFault {
  const { api = '', error = '', applied } = fault
  if (applied !== true) return { fault }
  const mayBeAppliedByKafka = isAlwaysApplied(api, error) || ambiguousErrors.some(it => it === error)
  if (mayBeAppliedByKafka) return { fault }
  const rule = `Kafka never applies a request that fails with ${error}`
  if (error !== 'NOT_ENOUGH_REPLICAS') return { fault, warning: `${rule}. Remove "applied" to get Kafka's behaviour.` }
  // Kafka has a separate error for records that were appended, but did not reach enough replicas.
  const substitute = 'NOT_ENOUGH_REPLICAS_AFTER_APPEND'
  return { fault: { ...fault, error: substitute }, warning: `${rule}, so ${substitute} is injected instead.` }
}
