// Commits a consumer's offsets as a member of its group. The requests are sent one after the other, so that an older commit never
// overwrites a newer one.
import { partitionName, type TopicPartition } from '../../kafka/model/ids.ts'
import { alterGroupOffsets } from '../admin/group-offsets.ts'
import { KafkaClientError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'
import type { ConsumerGroupMetadata, OffsetToCommit } from '../producer/producer-types.ts'
import type { ConsumerEvents } from './consumer-events.ts'

const partitionsLostMessage =
  'The group gave the partitions to others, so the offsets were not committed. Poll more often, or raise max.poll.interval.ms.'

const commitErrorMessages: Readonly<Record<string, string>> = {
  ILLEGAL_GENERATION: partitionsLostMessage,
  UNKNOWN_MEMBER_ID: partitionsLostMessage,
  REBALANCE_IN_PROGRESS: 'The group is rebalancing: poll, and commit again.',
}

/** The error for a commit by a consumer that has left its group, and has thereby lost its partitions. */
export const createCommitAfterLossError = (group: string): KafkaClientError =>
  new KafkaClientError('UNKNOWN_MEMBER_ID', { group }, partitionsLostMessage)

export class OffsetCommits {
  readonly #client: KafkaClient
  /** Returns the current member id and generation, which change with rebalances. */
  readonly #identity: () => ConsumerGroupMetadata
  readonly #events: ConsumerEvents
  /** The last committed offset, by partition name. */
  readonly #committed = new Map<string, number>()
  /** Resolves when the latest commit has succeeded or failed. */
  #lastCommit: Promise<unknown> = Promise.resolve()

  constructor(client: KafkaClient, identity: () => ConsumerGroupMetadata, events: ConsumerEvents) {
    this.#client = client
    this.#identity = identity
    this.#events = events
  }

  /** Sends only offsets that have changed since the last commit. */
  commitChanged(offsets: readonly OffsetToCommit[]): Promise<void> {
    const changed = offsets.filter(it => this.#committed.get(partitionName(it.topic, it.partition)) !== it.offset)
    return changed.length === 0 ? Promise.resolve() : this.commit(changed)
  }

  commit(offsets: readonly OffsetToCommit[]): Promise<void> {
    const next = this.#lastCommit.then(() => this.#send(offsets, { isRetry: false }))
    this.#lastCommit = next.catch(() => undefined)
    return next
  }

  async #send(offsets: readonly OffsetToCommit[], { isRetry }: { readonly isRetry: boolean }): Promise<void> {
    const { groupId, memberId, generationId, groupInstanceId } = this.#identity()
    const member = { memberId, generationOrEpoch: generationId, instanceId: groupInstanceId }
    const requestedOffsets = offsets.map(({ topic, partition, offset, metadata = '' }) => ({
      topic,
      partition,
      offset,
      metadata,
    }))
    const outcomes = await alterGroupOffsets(this.#client, groupId, requestedOffsets, { member })
    // If the coordinator has raised the member epoch in the meantime (KIP-848), retry once with the member's current epoch.
    if (!isRetry && outcomes.some(it => it.error === 'STALE_MEMBER_EPOCH')) return this.#send(offsets, { isRetry: true })
    const failedOutcome = outcomes.find(it => it.error !== 'NONE')
    if (failedOutcome !== undefined) {
      const { error, topic, partition } = failedOutcome
      throw new KafkaClientError(error, { group: groupId, topic, partition }, commitErrorMessages[error] ?? null)
    }
    for (const { topic, partition, offset } of requestedOffsets) this.#committed.set(partitionName(topic, partition), offset)
    this.#events.emit?.({ type: 'committed', offsets: requestedOffsets })
  }

  /** Drops partitions that now belong to other members. */
  forget(partitions: readonly TopicPartition[]): void {
    for (const { topic, partition } of partitions) this.#committed.delete(partitionName(topic, partition))
  }
}
