// Finds the error codes in a decoded response of any API. Each API nests them differently, so they are found by the names of their fields.
// For example, a Produce response for two partitions of one topic has two outcomes, each with the topic, a partition and an error code.
import type { Api, ResponseOf } from '../kafka/protocol/api.ts'
import { produce } from '../kafka/protocol/messages/00-produce.ts'
import { fetch } from '../kafka/protocol/messages/01-fetch.ts'
import { truncateText } from './activity-table.ts'
import type { TopicNames } from './exchange.ts'

/** The result for one part of a response: the whole request, a group, a topic or a partition. */
export interface ResponseOutcome {
  /** The error code, which is 0 for success. */
  readonly code: number
  readonly topic: string | null
  readonly groupId: string | null
  readonly partition: number | null
  readonly message: string | null
}

/** An outcome without an error, which is not about a particular topic, group or partition. */
export const wholeRequestOutcome: ResponseOutcome = { code: 0, topic: null, groupId: null, partition: null, message: null }

/** A decoded request or response of any API, or a structure within one. */
export type DecodedFields = Readonly<Record<string, unknown>>

interface OutcomeOptions {
  /** If false, the outcomes of single partitions are left out. */
  readonly withPartitions: boolean
  /** Returns the name for a topic id. */
  readonly topicNames: TopicNames
}

/** Returns an outcome for each structure in the response that has an error code field, even if the code is 0. */
export function listOutcomes(response: unknown, options: OutcomeOptions): ResponseOutcome[] {
  const outcomes: ResponseOutcome[] = []
  collectOutcomes(response, wholeRequestOutcome, options, outcomes)
  return outcomes
}

/** Appends the outcomes within `value` to `outcomes`. A structure inherits the topic, group and partition of its parent. */
function collectOutcomes(value: unknown, parent: ResponseOutcome, options: OutcomeOptions, outcomes: ResponseOutcome[]): void {
  if (!isStructure(value)) return
  if (Array.isArray(value)) return value.forEach(item => collectOutcomes(item, parent, options, outcomes))
  const partition = value['partitionIndex'] ?? value['index']
  const code = value['errorCode'] ?? value['partitionErrorCode']
  const outcome: ResponseOutcome = {
    code: typeof code === 'number' ? code : 0,
    topic: findTopicField(value, options.topicNames) ?? parent.topic,
    groupId: toNonEmptyText(value['groupId']) ?? parent.groupId,
    partition: typeof partition === 'number' ? partition : parent.partition,
    message: toNonEmptyText(value['errorMessage']),
  }
  if (outcome.partition !== null && !options.withPartitions) return
  if (code !== undefined) outcomes.push(outcome)
  for (const field in value) collectOutcomes(value[field], outcome, options, outcomes)
}

/** Returns the name of the topic that a structure is about, if any. Each API has its own field name for the topic. */
export function findTopicField({ name, topic, topicName, topicId }: DecodedFields, topicNames: TopicNames): string | null {
  return (
    toNonEmptyText(name) ??
    toNonEmptyText(topic) ??
    toNonEmptyText(topicName) ??
    (typeof topicId === 'string' ? toNonEmptyText(topicNames(topicId)) : null)
  )
}

/** Returns a non-empty string, truncated if it is very long, and null for any other value. */
export const toNonEmptyText = (value: unknown): string | null =>
  typeof value === 'string' && value !== '' ? truncateText(value) : null

const isStructure = (value: unknown): value is DecodedFields =>
  typeof value === 'object' && value !== null && !ArrayBuffer.isView(value)

/** A quick check for any error code but 0. Produce and Fetch are on the hot path, so they are checked without the generic traversal. */
export function responseHasError(api: Api, response: unknown): boolean {
  // A Produce with acks=0 has no response.
  if (response === undefined) return false
  if (api === produce) {
    for (const topic of (response as ResponseOf<typeof produce>).responses)
      for (const partition of topic.partitionResponses) if (partition.errorCode !== 0) return true
    return false
  }
  if (api !== fetch) return containsError(response)
  const { errorCode, responses } = response as ResponseOf<typeof fetch>
  for (const topic of responses) for (const partition of topic.partitions) if (partition.errorCode !== 0) return true
  return errorCode !== 0
}

function containsError(value: unknown): boolean {
  if (!isStructure(value)) return false
  if (Array.isArray(value)) return value.some(containsError)
  if (value['errorCode'] || value['partitionErrorCode']) return true
  for (const field in value) if (containsError(value[field])) return true
  return false
}
