// The partitions that a *tail* follows, with its position in each one. A tail keeps fetching new records without a consumer group, like
// `tail -f`. This file keeps the partitions in step with the cluster's metadata: it finds their leaders, and starts again
// at offset 0 if a topic has been recreated.
import type { TopicPartition } from '../../kafka/model/ids.ts'
import type { CancelSignal } from '../cancel.ts'
import { KafkaClientError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'
import type { TopicMetadata } from '../metadata/cluster-metadata.ts'

const retryTopicAfterMs = 5_000

/** Errors of a topic, as opposed to connection errors. */
const topicErrors: ReadonlySet<string> = new Set(['UNKNOWN_TOPIC_OR_PARTITION', 'UNKNOWN_TOPIC_ID', 'TOPIC_AUTHORIZATION_FAILED'])

export interface TailedPosition extends TopicPartition {
  /** The next offset to fetch. */
  offset: number
  /** If true, `offset` is not known yet: the first response sets it to the end of the partition. */
  startsAtEnd?: boolean
  /** Whether the partition has been suspended since its last response. */
  hasFailed?: boolean
  /** The id of the topic that the offset belongs to; undefined before the first request. */
  topicId: string | undefined
  /** The previous offset, if `offset` had to jump, for example past deleted records. It is reported with the next batches. */
  skippedFrom: number | undefined
}

type PositionsByLeader = ReadonlyMap<number, readonly TailedPosition[]>

/** Tells the fetch loops what to fetch. */
export interface TailedPartitions {
  /** How long a Fetch request may wait at the broker, and the shortest time between two of them while no partition lags. */
  readonly pace: { readonly waitMs: number; readonly intervalMs: number }
  /** Looks for new partitions, if that is due. */
  refresh?(): Promise<void>
  groupByLeader(): Promise<PositionsByLeader> | PositionsByLeader
  moveToEnd(moved: ReadonlySet<TailedPosition>): void
  /** False once a position has been replaced, because its topic was recreated. */
  has?(position: TailedPosition): boolean
  /** Leaves failed partitions out for a while. Unless this returns true, the error fails their broker's whole fetch. */
  suspend?(positions: readonly TailedPosition[], error: unknown): boolean
}

interface PositionsOptions {
  /** Where to start in each partition. */
  readonly positions: readonly Omit<TailedPosition, 'topicId' | 'skippedFrom'>[]
  readonly signal: CancelSignal
  /** Called for a partition that has no leader. */
  readonly onUnreadable?: (partition: TopicPartition, error: KafkaClientError) => void
}

export class TailPositions implements TailedPartitions {
  readonly pace = { waitMs: 500, intervalMs: 0 }
  readonly #client: KafkaClient
  readonly #options: PositionsOptions
  readonly #onTopicError: (error: KafkaClientError) => void
  /** Requests list the partitions in this order. It matters because a broker fills its response from the front. */
  #positions: readonly TailedPosition[]
  /** The topics that are missing or not authorized, each with the time of its next attempt. */
  readonly #failedTopics = new Map<string, { readonly error: KafkaClientError; readonly retryAtMs: number }>()

  constructor(client: KafkaClient, options: PositionsOptions, onTopicError: (error: KafkaClientError) => void) {
    this.#client = client
    this.#options = options
    this.#onTopicError = onTopicError
    this.#positions = options.positions.map(it => ({ ...it, topicId: undefined, skippedFrom: undefined }))
  }

  /** Groups the partitions by the id of their leader, leaving out those without one. Throws if none has a leader. */
  async groupByLeader(): Promise<PositionsByLeader> {
    const byLeader = new Map<number, TailedPosition[]>()
    let lastError: KafkaClientError | undefined
    for (const position of this.#positions) {
      const topicOrError = await this.#tryGetTopic(position.topic)
      if (topicOrError instanceof KafkaClientError) {
        lastError = topicOrError
        continue
      }
      const { topicId, partitions } = topicOrError
      restartIfRecreated(position, topicId)
      const leaderId = partitions[position.partition]?.leaderId ?? -1
      if (leaderId < 0) {
        lastError = new KafkaClientError('LEADER_NOT_AVAILABLE', { topic: position.topic, partition: position.partition })
        this.#options.onUnreadable?.(position, lastError)
        continue
      }
      byLeader.set(leaderId, [...(byLeader.get(leaderId) ?? []), position])
    }
    if (byLeader.size === 0) throw lastError ?? new KafkaClientError('UNKNOWN_TOPIC_OR_PARTITION')
    return byLeader
  }

  /** An error of one topic must not stop the others, so it is reported and returned instead of thrown. The topic is tried again later. */
  async #tryGetTopic(name: string): Promise<TopicMetadata | KafkaClientError> {
    const nowMs = this.#client.env.clock.monotonicMs()
    const lastFailure = this.#failedTopics.get(name)
    if (lastFailure !== undefined && nowMs < lastFailure.retryAtMs) return lastFailure.error
    try {
      const topic = await this.#client.topic(name, { signal: this.#options.signal })
      this.#failedTopics.delete(name)
      return topic
    } catch (error) {
      if (!(error instanceof KafkaClientError) || !topicErrors.has(error.code)) throw error
      this.#failedTopics.set(name, { error, retryAtMs: this.#client.env.clock.monotonicMs() + retryTopicAfterMs })
      this.#onTopicError(error)
      return error
    }
  }

  /** Makes later requests list these partitions last. */
  moveToEnd(moved: ReadonlySet<TailedPosition>): void {
    if (moved.size > 0) this.#positions = [...this.#positions.filter(it => !moved.has(it)), ...moved]
  }
}

/** A different topic id means that the topic was recreated, so the partition is read from its start. */
function restartIfRecreated(position: TailedPosition, topicId: string): void {
  position.topicId ??= topicId
  if (position.topicId === topicId) return
  position.topicId = topicId
  position.skippedFrom ??= position.offset
  position.offset = 0
}
