// Summarizes a recorded request and its response for one row of the live list of requests: what the request is about, its first error, and
// whether it is *routine*, such as a heartbeat or a Fetch without records.
import { errorName, type KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { Api, ResponseOf } from '../../kafka/protocol/api.ts'
import { fetch } from '../../kafka/protocol/messages/01-fetch.ts'
import { heartbeat } from '../../kafka/protocol/messages/12-heartbeat.ts'
import { apiVersions } from '../../kafka/protocol/messages/18-api-versions.ts'
import type { TopicNames } from '../exchange.ts'
import { readHeartbeat } from '../groups/heartbeats.ts'
import { truncateText } from '../activity-table.ts'
import { describeRequestContent, hasFetchedRecords } from './request-descriptions.ts'

/** A request and its response in one line. */
export interface Summary {
  /** What the request is about, such as `3 records to orders-0`. Empty if that is unknown. */
  readonly about: string
  /** The first error in the response, including partition-level errors. */
  readonly error: KafkaErrorName | null
  /** Set for routine requests, which are rarely of interest. */
  readonly routine: 'heartbeat' | 'empty-fetch' | 'expected-error' | null
}

/**
 * `request` is undefined if it was not decoded, and `response` if there was none. `names` resolves topic ids.
 * Reads only names and numbers, never a field that may be a secret.
 */
export function summarizeRequest(api: Api, request: unknown, response: unknown, names: TopicNames): Summary {
  const about = request === undefined ? '' : truncateText(describeRequestContent(api, request, response, names))
  const code = findFirstErrorCode(response)
  const error = code === 0 ? null : errorName(code)
  if (error !== null) return { about, error, routine: isExpectedError(api, error) ? 'expected-error' : null }
  return { about, error, routine: response === undefined ? null : classifyRoutine(api, request, response) }
}

/** These errors are a normal part of joining a group and of negotiating API versions. */
const isExpectedError = (api: Api, error: KafkaErrorName): boolean =>
  error === 'MEMBER_ID_REQUIRED' || error === 'REBALANCE_IN_PROGRESS' || (error === 'UNSUPPORTED_VERSION' && api === apiVersions)

/** Classifies a successful request. Returns null if it is not routine. */
function classifyRoutine(api: Api, request: unknown, response: unknown): Summary['routine'] {
  if (api === fetch) return isEmptyFetch(response as ResponseOf<typeof fetch>) ? 'empty-fetch' : null
  return api === heartbeat || isRoutineGroupHeartbeat(api, request, response) ? 'heartbeat' : null
}

const isEmptyFetch = ({ responses }: ResponseOf<typeof fetch>): boolean =>
  !responses.some(it => it.partitions.some(hasFetchedRecords))

/** In consumer, share and streams groups, a heartbeat is routine unless the member joins or leaves, or either side reports a change. */
function isRoutineGroupHeartbeat(api: Api, request: unknown, response: unknown): boolean {
  const groupHeartbeat = readHeartbeat(api, request, response)
  // The request belongs to another API.
  if (groupHeartbeat === undefined) return false
  const { topics, assigned, statuses } = groupHeartbeat
  const { memberEpoch, topicPartitions: ownedPartitions, activeTasks: ownedTasks } = request as Readonly<Record<string, unknown>>
  const { activeTasks: assignedTasks } = response as Readonly<Record<string, unknown>>
  // Each of these fields is null or missing unless it has changed.
  const hasChange = [topics, assigned, statuses?.[0], ownedPartitions, ownedTasks, assignedTasks].some(Boolean)
  const isJoinedMember = Number(memberEpoch) > 0
  return isJoinedMember && !hasChange
}

/** Searches a response and everything nested in it. Returns 0 if it has no error. */
function findFirstErrorCode(value: unknown): number {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return 0
  const { errorCode, partitionErrorCode } = value as { readonly errorCode?: number; readonly partitionErrorCode?: number }
  let code = errorCode || partitionErrorCode || 0
  for (const part of Array.isArray(value) ? value : Object.values(value)) code ||= findFirstErrorCode(part)
  return code
}
