// Enforces the quota `controller_mutation_rate` (KIP-599), which limits how many partitions a client may create or delete per second.
// A request lists topics, and each topic costs as many tokens as it has partitions to change. While the client's token bucket is in
// debt, its topics are rejected with THROTTLING_QUOTA_EXCEEDED. The others are passed on to the controller.
import { zeroUuid } from '../../../kafka/base/bytes/uuid.ts'
import { errorCode, errorMessage } from '../../../kafka/model/kafka-errors.ts'
import type { MetadataImage } from '../../controller/image.ts'
import type { Api, RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { createTopics } from '../../../kafka/protocol/messages/19-create-topics.ts'
import { deleteTopics } from '../../../kafka/protocol/messages/20-delete-topics.ts'
import { createPartitions } from '../../../kafka/protocol/messages/37-create-partitions.ts'
import type { ClientQuotas, QuotaClient } from './client-quotas.ts'
import type { RateWindow } from './rate.ts'
import { TokenBucket } from './token-bucket.ts'
import { setNewest } from '../../../kafka/base/newest-entries.ts'

interface MutationDeps {
  readonly quotas: ClientQuotas
  image(): MetadataImage
  /** `num.partitions`. */
  readonly partitionsDefault: number
  /** `controller.quota.window.…`; without it, Kafka's defaults. */
  readonly window?: RateWindow
  nowMs(): number
}

/** Beyond this many token buckets, the least recently used one is dropped. */
const bucketsMax = 10_000

/** How the quota applies to one API. */
interface Mutation {
  /** The first version that can be rejected. Older clients don't know the error, so they are only told to wait. */
  readonly rejectsSince: number
  listTopics(request: RequestOf<Api>, version: number): readonly RequestedTopic[]
  /** Returns the request with only these topics. */
  keepTopics(request: RequestOf<Api>, topics: readonly RequestedTopic[], version: number): RequestOf<Api>
  readonly emptyResponse: ResponseOf<Api>
  /** Returns the response with an error for each of these topics. */
  addErrors(response: ResponseOf<Api>, topics: readonly RequestedTopic[]): ResponseOf<Api>
}

interface RequestedTopic {
  readonly name: string | null
  readonly topicId?: string
  /** The number of partitions that would be created or deleted. */
  readonly cost: number
  /** The topic's entry in the request. */
  readonly requested: unknown
}

/**
 * QUO-06: the broker that receives a request enforces the quota, because a request that is forwarded to the controller does not contain
 * the principal. A client that uses several brokers therefore gets the full rate from each of them (QUO-05).
 */
export class ControllerMutations {
  readonly #deps: MutationDeps
  readonly #mutations: ReadonlyMap<number, Mutation>
  readonly #buckets = new Map<string, TokenBucket>()

  constructor(deps: MutationDeps) {
    this.#deps = deps
    this.#mutations = new Map([
      [createTopics.key, forCreateTopics(deps)],
      [deleteTopics.key, forDeleteTopics(deps)],
      [createPartitions.key, forCreatePartitions(deps)],
    ])
  }

  appliesTo(api: Api): boolean {
    return this.#mutations.has(api.key)
  }

  /** Forwards what the quota allows and rejects the rest. The response contains the time to wait. */
  async handle(
    api: Api,
    request: RequestOf<Api>,
    version: number,
    client: QuotaClient,
    forward: (request: RequestOf<Api>) => Promise<ResponseOf<Api> | undefined> | ResponseOf<Api> | undefined,
  ): Promise<ResponseOf<Api> | undefined> {
    const mutation = this.#mutations.get(api.key)
    const limit = this.#deps.quotas.limitOf('controller_mutation_rate', client)
    if (mutation === undefined || limit === undefined || request.validateOnly === true) return forward(request)
    const bucket = this.#getBucket(limit.share)
    const canReject = version >= mutation.rejectsSince
    const rejected: RequestedTopic[] = []
    const allowed: RequestedTopic[] = []
    for (const topic of mutation.listTopics(request, version)) {
      const nowMs = this.#deps.nowMs()
      if (canReject && topic.cost > 0 && bucket.isInDebt(limit.perSecond, nowMs)) rejected.push(topic)
      else {
        allowed.push(topic)
        bucket.take(topic.cost, limit.perSecond, nowMs)
      }
    }
    const allowedRequest = rejected.length === 0 ? request : mutation.keepTopics(request, allowed, version)
    const areAllRejected = allowed.length === 0 && rejected.length > 0
    const response = areAllRejected ? mutation.emptyResponse : await forward(allowedRequest)
    if (response === undefined) return undefined
    const waitMs = bucket.waitMs(limit.perSecond, this.#deps.nowMs())
    return { ...mutation.addErrors(response, rejected), throttleTimeMs: Math.max(response.throttleTimeMs, waitMs) }
  }

  /** `share` identifies the clients that share one quota, such as all clients of a user. */
  #getBucket(share: string): TokenBucket {
    const bucket = this.#buckets.get(share) ?? new TokenBucket(this.#deps.window)
    setNewest(this.#buckets, share, bucket, bucketsMax)
    return bucket
  }
}

const throttlingError = {
  errorCode: errorCode('THROTTLING_QUOTA_EXCEEDED'),
  errorMessage: errorMessage('THROTTLING_QUOTA_EXCEEDED'),
}

function forCreateTopics(deps: MutationDeps): Mutation {
  type Request = RequestOf<typeof createTopics>
  /** Existing topics cost nothing, because the controller rejects them. */
  const countPartitions = ({ name, assignments, numPartitions }: Request['topics'][number]) => {
    if (deps.image().topicsByName.has(name)) return 0
    if (assignments.length > 0) return assignments.length
    return numPartitions < 0 ? deps.partitionsDefault : numPartitions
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

function forDeleteTopics(deps: MutationDeps): Mutation {
  type Request = RequestOf<typeof deleteTopics>
  const byName = (name: string) => deps.image().topicsByName.get(name)
  const byId = (topicId: string) => deps.image().topicsById.get(topicId)
  const fromName = (name: string): RequestedTopic => ({ name, cost: byName(name)?.partitions.length ?? 0, requested: name })
  return {
    rejectsSince: 5,
    listTopics: (request: Request, version) =>
      version < deleteByIdSince
        ? request.topicNames.map(fromName)
        : request.topics.map(requested => {
            const topic = requested.name === null ? byId(requested.topicId) : byName(requested.name)
            return { name: requested.name, topicId: requested.topicId, cost: topic?.partitions.length ?? 0, requested }
          }),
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

function forCreatePartitions(deps: MutationDeps): Mutation {
  type Request = RequestOf<typeof createPartitions>
  const countPartitions = (name: string, count: number) => {
    const topic = deps.image().topicsByName.get(name)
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
