// Enforces the quota `controller_mutation_rate` (KIP-599), which limits how many partitions a client may create or delete per second.
// A request lists topics, and each topic costs as many tokens as it has partitions to change. While the client's token bucket is in
// debt, its topics are rejected with THROTTLING_QUOTA_EXCEEDED. The others are passed on to the controller.
import { setNewest } from '../../../kafka/base/newest-entries.ts'
import type { Api, RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { ClientQuotas, QuotaClient } from './client-quotas.ts'
import { createMutationApis, type MutatedCluster, type MutatedTopic, type MutationApi } from './mutation-apis.ts'
import type { QuotaWindow } from './rate.ts'
import { TokenBucket } from './token-bucket.ts'

interface MutationDeps extends MutatedCluster {
  readonly quotas: ClientQuotas
  /** `controller.quota.window.…`; without it, Kafka's defaults. */
  readonly window?: QuotaWindow
  nowMs(): number
}

/** Beyond this many token buckets, the least recently used one is dropped. */
const bucketsMax = 10_000

/**
 * QUO-06: the broker that receives a request enforces the quota, because a request that is forwarded to the controller does not contain
 * the principal. A client that uses several brokers therefore gets the full rate from each of them (QUO-05).
 */
export class ControllerMutations {
  readonly #deps: MutationDeps
  /** How to list the topics in the requests of each API, and how to reject them. */
  readonly #apisByKey: ReadonlyMap<number, MutationApi>
  readonly #buckets = new Map<string, TokenBucket>()

  constructor(deps: MutationDeps) {
    this.#deps = deps
    this.#apisByKey = createMutationApis(deps)
  }

  appliesTo(api: Api): boolean {
    return this.#apisByKey.has(api.key)
  }

  /** Forwards what the quota allows and rejects the rest. The response contains the time to wait. */
  async handle(
    api: Api,
    request: RequestOf<Api>,
    version: number,
    client: QuotaClient,
    forward: (request: RequestOf<Api>) => Promise<ResponseOf<Api> | undefined> | ResponseOf<Api> | undefined,
  ): Promise<ResponseOf<Api> | undefined> {
    const mutationApi = this.#apisByKey.get(api.key)
    const limit = this.#deps.quotas.limitOf('controller_mutation_rate', client)
    if (mutationApi === undefined || limit === undefined || request.validateOnly === true) return forward(request)
    const bucket = this.#getBucket(limit.share)
    // Older clients don't know the error. All their topics are forwarded, and they are only told to wait.
    const canReject = version >= mutationApi.rejectsSince
    const { allowed, rejected } = this.#chargeTopics(mutationApi.listTopics(request, version), bucket, limit.perSecond, canReject)
    const allowedRequest = rejected.length === 0 ? request : mutationApi.keepTopics(request, allowed, version)
    const areAllRejected = allowed.length === 0 && rejected.length > 0
    const response = areAllRejected ? mutationApi.emptyResponse : await forward(allowedRequest)
    if (response === undefined) return undefined
    const waitMs = bucket.waitMs(limit.perSecond, this.#deps.nowMs())
    return { ...mutationApi.addErrors(response, rejected), throttleTimeMs: Math.max(response.throttleTimeMs, waitMs) }
  }

  /** Takes the tokens for each topic in turn. A topic may put the bucket into debt, and the topics after it are then rejected. */
  #chargeTopics(
    topics: readonly MutatedTopic[],
    bucket: TokenBucket,
    perSecond: number,
    canReject: boolean,
  ): { allowed: MutatedTopic[]; rejected: MutatedTopic[] } {
    const allowed: MutatedTopic[] = []
    const rejected: MutatedTopic[] = []
    for (const topic of topics) {
      const nowMs = this.#deps.nowMs()
      if (canReject && topic.cost > 0 && bucket.isInDebt(perSecond, nowMs)) {
        rejected.push(topic)
      } else {
        allowed.push(topic)
        bucket.take(topic.cost, perSecond, nowMs)
      }
    }
    return { allowed, rejected }
  }

  /** `share` identifies the clients that share one quota, such as all clients of a user. */
  #getBucket(share: string): TokenBucket {
    const bucket = this.#buckets.get(share) ?? new TokenBucket(this.#deps.window)
    setNewest(this.#buckets, share, bucket, bucketsMax)
    return bucket
  }
}
