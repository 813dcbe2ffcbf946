import type { Api, RequestOf, ResponseOf } from '../../../broker-core/kafka/protocol/api.ts'
import { shareGroupHeartbeat } from '../../../broker-core/kafka/protocol/messages/76-share-group-heartbeat.ts'
import { shareFetch } from '../../../broker-core/kafka/protocol/messages/78-share-fetch.ts'
import { eventually } from '../waiting/eventually.ts'

export type Call = <A extends Api>(api: A, request: RequestOf<A>) => Promise<ResponseOf<A>>
type Acquired = ResponseOf<typeof shareFetch>['responses'][number]['partitions'][number]['acquiredRecords']

/** Joins the group, and resolves when it has been assigned something, so that the group has a state for the topics. */
export async function joinShareGroup(call: Call, groupId: string, topics: readonly string[]): Promise<void> {
  const body = { groupId, memberId: 'first', memberEpoch: 0, rackId: null, subscribedTopicNames: topics }
  await eventually(async () => {
    const { assignment, errorCode, memberEpoch } = await call(shareGroupHeartbeat, body)
    body.memberEpoch = errorCode === 0 ? memberEpoch : 0
    return assignment?.topicPartitions.length === topics.length ? true : undefined
  }, `${groupId} has an assignment`)
}

/** A share session for partition 0 of some topics. It ignores the records' content, and accepts them with its next fetch. */
export class BareShareMember {
  readonly #call: Call
  readonly #head: { readonly groupId: string; readonly memberId: string }
  /** By topic id. */
  readonly #held: Map<string, Acquired>
  #epoch = 0

  constructor(call: Call, groupId: string, memberId: string, topicIds: readonly string[]) {
    this.#call = call
    this.#head = { groupId, memberId }
    this.#held = new Map(topicIds.map(topicId => [topicId, []]))
  }

  async fetch(more: Partial<RequestOf<typeof shareFetch>> = {}) {
    const topics = [...this.#held].map(([topicId, ranges]) => {
      const acknowledgementBatches = ranges.map(({ firstOffset, lastOffset }) => ({
        firstOffset,
        lastOffset,
        acknowledgeTypes: [1],
      }))
      return { topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }
    })
    const limits = { maxWaitMs: 500, minBytes: 1, maxBytes: 50 * 1024 * 1024, maxRecords: 500, batchSize: 500 }
    const request = { ...shareFetch.request.zero, ...this.#head, ...limits, shareSessionEpoch: this.#epoch, topics, ...more }
    const response = await this.#call(shareFetch, request)
    this.#epoch = response.errorCode === 0 ? this.#epoch + 1 : 0
    const answerOf = (topicId: string) => response.responses.find(it => it.topicId === topicId)?.partitions[0]
    for (const topicId of this.#held.keys()) this.#held.set(topicId, answerOf(topicId)?.acquiredRecords ?? [])
    const recordCount = [...this.#held.values()].flat().reduce((sum, it) => sum + it.lastOffset - it.firstOffset + 1, 0)
    return { response, answerOf, recordCount }
  }
}
