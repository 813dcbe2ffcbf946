// Describes the three APIs to which the quota `controller_mutation_rate` (KIP-599) applies: CreateTopics, DeleteTopics and
// CreatePartitions. For each, it says what the topics of a request *cost*, and how to reject some of them.
// Example: growing a topic from 3 to 8 partitions costs 5, and deleting it afterwards costs 8.
import { zeroUuid } from '../../../kafka/base/bytes/uuid.ts'
import { errorCode, errorMessage } from '../../../kafka/model/kafka-errors.ts'
import type { Api, RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { createTopics } from '../../../kafka/protocol/messages/19-create-topics.ts'
import { deleteTopics } from '../../../kafka/protocol/messages/20-delete-topics.ts'
import { createPartitions } from '../../../kafka/protocol/messages/37-create-partitions.ts'
import type { MetadataImage } from '../../controller/image.ts'

/** What is needed to count the partitions that a request changes. */
export interface MutatedCluster {
  /** Returns the current cluster metadata. */
  image(): MetadataImage
  /** `num.partitions`. */
  readonly partitionsDefault: number
}

/** How the quota applies to one API. */
export interface MutationApi {
  /** The first version that can be rejected. Older clients don't know the error, so they are only told to wait. */
  readonly rejectsSince: number
  listTopics(request: RequestOf<Api>, version: number): readonly MutatedTopic[]
  /** Returns the request with only these topics. */
  keepTopics(request: RequestOf<Api>, topics: readonly MutatedTopic[], version: number): RequestOf<Api>
  readonly emptyResponse: ResponseOf<Api>
  /** Returns the response with an error for each of these topics. */
  addErrors(response: ResponseOf<Api>, topics: readonly MutatedTopic[]): ResponseOf<Api>
}

export interface MutatedTopic {
  readonly name: string | null
  readonly topicId?: string
  /** The number of partitions that would be created or deleted. */
  readonly cost: number
  /** The topic's entry in the request. */
  readonly requested: unknown
}

/** Returns the descriptions by API key. */
export function createMutationApis(cluster: MutatedCluster): ReadonlyMap<number, MutationApi> {
  return new Map([
    [createTopics.key, forCreateTopics(cluster)],
    [deleteTopics.key, forDeleteTopics(cluster)],
    [createPartitions.key, forCreatePartitions(cluster)],
  ])
}

const throttlingError = {
  errorCode: errorCode('THROTTLING_QUOTA_EXCEEDED'),
  errorMessage: errorMessage('THROTTLING_QUOTA_EXCEEDED'),
}

function forCreateTopics(cluster: MutatedCluster): MutationApi {
  type Request = RequestOf<typeof createTopics>
  /** Existing topics cost nothing, because the controller rejects them. */
  const countPartitions = ({ name, assignments, numPartitions }: Request['topics'][number]) => {
    if (cluster.image().topicsByName.has(name)) return 0
    if (assignments.length > 0) return assignments.length
    return numPartitions < 0 ? cluster.partitionsDefault : numPartitions
  }
  return {
    rejectsSince: 6,
    listTopics: (request: Request) =>
      request.topics.map(requested => ({ name: requested.name, cost: countPartitions(requested), requested })),
    keepTopics: (request, topics) => ({ ...request, topics: topics.map(topic => topic.requested) }),
    emptyResponse: createTopics.response.zero,
    addErrors: (response: ResponseOf<typeof createTopics>, topics) => ({
      ...response,
      topics: [
        ...response.topics,
        ...topics.map(({ name }) => ({
          name: name ?? '',
          topicId: zeroUuid,
          ...throttlingError,
          topicConfigErrorCode: 0,
          numPartitions: -1,
          replicationFactor: -1,
          configs: null,
        })),
      ],
    }),
  }
}

/** From this version of DeleteTopics on, the list `topics`, with names or ids, replaces `topicNames`. */
const deleteByIdSince = 6

function forDeleteTopics(cluster: MutatedCluster): MutationApi {
  type Request = RequestOf<typeof deleteTopics>
  const fromName = (name: string): MutatedTopic => {
    const topic = cluster.image().topicsByName.get(name)
    return { name, cost: topic?.partitions.length ?? 0, requested: name }
  }
  const fromNameOrId = (requested: Request['topics'][number]): MutatedTopic => {
    const { name, topicId } = requested
    const topic = name === null ? cluster.image().topicsById.get(topicId) : cluster.image().topicsByName.get(name)
    return { name, topicId, cost: topic?.partitions.length ?? 0, requested }
  }
  return {
    rejectsSince: 5,
    listTopics: (request: Request, version) =>
      version < deleteByIdSince ? request.topicNames.map(fromName) : request.topics.map(fromNameOrId),
    keepTopics: (request, topics, version) => ({
      ...request,
      [version < deleteByIdSince ? 'topicNames' : 'topics']: topics.map(topic => topic.requested),
    }),
    emptyResponse: deleteTopics.response.zero,
    addErrors: (response: ResponseOf<typeof deleteTopics>, topics) => ({
      ...response,
      responses: [
        ...response.responses,
        ...topics.map(({ name, topicId }) => ({ name, topicId: topicId ?? zeroUuid, ...throttlingError })),
      ],
    }),
  }
}

function forCreatePartitions(cluster: MutatedCluster): MutationApi {
  type Request = RequestOf<typeof createPartitions>
  const countPartitions = (name: string, count: number) => {
    const topic = cluster.image().topicsByName.get(name)
    return topic === undefined ? 0 : Math.max(0, count - topic.partitions.length)
  }
  return {
    rejectsSince: 3,
    listTopics: (request: Request) =>
      request.topics.map(requested => ({
        name: requested.name,
        cost: countPartitions(requested.name, requested.count),
        requested,
      })),
    keepTopics: (request, topics) => ({ ...request, topics: topics.map(topic => topic.requested) }),
    emptyResponse: createPartitions.response.zero,
    addErrors: (response: ResponseOf<typeof createPartitions>, topics) => ({
      ...response,
      results: [...response.results, ...topics.map(({ name }) => ({ name: name ?? '', ...throttlingError }))],
    }),
  }
}
