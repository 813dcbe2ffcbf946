// Injects an error into the broker's real response to a Fetch, Metadata or OffsetFetch, for a fault that the user has set up.
// `response.zero` is an API's response with default values in all fields.
import { errorCode, type KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { Api, ResponseOf } from '../../kafka/protocol/api.ts'
import { fetch } from '../../kafka/protocol/messages/01-fetch.ts'
import { metadata } from '../../kafka/protocol/messages/03-metadata.ts'
import { offsetFetch } from '../../kafka/protocol/messages/09-offset-fetch.ts'
import { fetchSessionErrors, offsetPartitionErrors } from './api-errors.ts'
import type { TopicPart } from './topic-parts.ts'

interface InjectedError {
  readonly error: KafkaErrorName
  readonly version: number
  /** Whether the fault applies to this topic entry of the response. */
  matchesTopic(topic: TopicPart): boolean
}

/** Puts an error into a response. Returns undefined if the response has nothing that the error applies to. */
type FailRead<A extends Api = Api> = (response: ResponseOf<A>, injected: InjectedError) => ResponseOf<A> | undefined

const unknownPartitionState = {
  highWatermark: -1,
  lastStableOffset: -1,
  logStartOffset: -1,
  abortedTransactions: null,
  preferredReadReplica: -1,
}
const noRecords = { chunks: [], sizeBytes: 0 }

const failFetch: FailRead<typeof fetch> = (response, { error, matchesTopic }) => {
  // A session error fails the whole response. It does not apply to a fetch without a session, whose id is 0.
  if (fetchSessionErrors.includes(error))
    return response.sessionId === 0 ? undefined : { ...fetch.response.zero, errorCode: errorCode(error) }
  if (!response.responses.some(matchesTopic)) return undefined
  const errorFields = { ...unknownPartitionState, errorCode: errorCode(error), records: noRecords }
  return {
    ...response,
    responses: response.responses.map(topic => (matchesTopic(topic) ? withPartitions(topic, errorFields) : topic)),
  }
}

const failMetadata: FailRead<typeof metadata> = (response, { error, matchesTopic }) => {
  if (error === 'REBOOTSTRAP_REQUIRED') return { ...metadata.response.zero, errorCode: errorCode(error) }
  if (!response.topics.some(matchesTopic)) return undefined
  const errorFields = { errorCode: errorCode(error), partitions: [] }
  return { ...response, topics: response.topics.map(topic => (matchesTopic(topic) ? { ...topic, ...errorFields } : topic)) }
}

const failOffsetFetch: FailRead<typeof offsetFetch> = (response, { error, version, matchesTopic }) => {
  const groupErrorFields = { errorCode: errorCode(error), topics: [] }
  // Since v2, most errors are reported for the whole group, and not per partition. Since v8, a response has a list of groups.
  if (version >= 2 && !offsetPartitionErrors.includes(error))
    return version < 8
      ? { ...response, ...groupErrorFields }
      : { ...response, groups: response.groups.map(it => ({ ...it, ...groupErrorFields })) }
  if (![response, ...response.groups].some(({ topics }) => topics.some(matchesTopic))) return undefined
  const errorFields = { errorCode: errorCode(error), committedOffset: -1, committedLeaderEpoch: -1, metadata: '' }
  const failMatchingTopics = <Topic extends TopicPart & Partitioned>(topics: readonly Topic[]) =>
    topics.map(topic => (matchesTopic(topic) ? withPartitions(topic, errorFields) : topic))
  const groups = response.groups.map(group => ({ ...group, topics: failMatchingTopics(group.topics) }))
  return { ...response, topics: failMatchingTopics(response.topics), groups }
}

interface Partitioned {
  readonly partitions: readonly object[]
}

/** Sets `fields` in every partition of the topic. */
const withPartitions = <Topic extends Partitioned>(topic: Topic, fields: object): Topic => ({
  ...topic,
  partitions: topic.partitions.map(partition => ({ ...partition, ...fields })),
})

/**
 * These requests do not always list their topics: they can ask for all topics, or continue a fetch session. So the broker handles them
 * normally, which also keeps the session epoch in sync, and the error is then put into its response.
 */
export const readFailuresByApi: ReadonlyMap<Api, FailRead> = new Map<Api, FailRead>([
  [fetch, failFetch],
  [metadata, failMetadata],
  [offsetFetch, failOffsetFetch],
])
