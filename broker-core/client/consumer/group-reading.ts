// The group-related part of a consumer: handles rebalances, commits offsets, and enforces `max.poll.interval.ms`. Every poll calls
// `pollBegins` first, then `advance` each time before it checks for records, and `pollEnds` last. As in the Java consumer, the
// application's rebalance listener is only called during a poll, or when the consumer unsubscribes or closes.
import type { CancelTimer } from '../../kafka/env/clock.ts'
import type { TopicPartition } from '../../kafka/model/ids.ts'
import { KafkaClientError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'
import type { ConsumerGroupMetadata, OffsetToCommit } from '../producer/producer-types.ts'
import type { ConsumerValues } from '../properties/consumer-properties.ts'
import type { ConsumerEvents } from './consumer-events.ts'
import type { RebalanceListener } from './consumer-types.ts'
import { ConsumerGroupMember } from './group-member.ts'
import { memberSettings } from './member-settings.ts'
import { createCommitAfterLossError, OffsetCommits } from './offset-commits.ts'
import type { Positions } from './positions.ts'
import { Subscription, type TopicPattern } from './subscription.ts'

export interface GroupReadingCallbacks {
  /** Returns the offsets to commit for the records that the application has processed. */
  readonly processed: () => readonly OffsetToCommit[]
  /** Called after an assignment, so that the consumer finds the positions of its new partitions and starts fetching. */
  readonly assigned: () => void
  /** Wakes up a poll that is waiting. */
  readonly wake: () => void
  /** An error for the next poll to throw. */
  readonly onError: (error: KafkaClientError) => void
}

export class GroupReading<K, V> {
  readonly #client: KafkaClient
  readonly #config: ConsumerValues<K, V>
  /** The assigned partitions, each with its fetch position. */
  readonly #positions: Positions
  /** Its `trouble` method reports an error as a warning, without failing a poll. */
  readonly #events: ConsumerEvents
  readonly #callbacks: GroupReadingCallbacks
  readonly #commits: OffsetCommits
  readonly #connectionName: string
  /** Runs the group protocol. Undefined while the consumer is not subscribed, for example if its partitions are assigned manually. */
  #member: ConsumerGroupMember | undefined
  #subscription: Subscription | undefined
  #listener: RebalanceListener = {}
  #cancelPollTimeout: CancelTimer | undefined
  /** Partitions that the consumer lost when it left the group for not polling. The next poll reports them to the rebalance listener. */
  #lostByPollTimeout: readonly TopicPartition[] = []
  #nextAutoCommitAtMs = 0

  constructor(
    client: KafkaClient,
    config: ConsumerValues<K, V>,
    positions: Positions,
    events: ConsumerEvents,
    callbacks: GroupReadingCallbacks,
    connectionName: string,
  ) {
    this.#client = client
    this.#config = config
    this.#positions = positions
    this.#events = events
    this.#callbacks = callbacks
    this.#connectionName = connectionName
    this.#commits = new OffsetCommits(client, () => this.metadata(), events)
  }

  isSubscribed(): boolean {
    return this.#subscription !== undefined
  }

  /** Returns the subscribed topics. For a pattern, these are the topics that currently match it. Undefined without a subscription. */
  topics(): readonly string[] | undefined {
    return this.#subscription?.topics()
  }

  metadata(): ConsumerGroupMetadata {
    const { memberId, generation: generationId } = this.#member?.identity() ?? { memberId: '', generation: -1 }
    const groupInstanceId = memberId === '' ? null : this.#config['group.instance.id']
    return { groupId: this.#config['group.id'] ?? '', memberId, generationId, groupInstanceId }
  }

  subscribe(topics: readonly string[] | TopicPattern, listener: RebalanceListener): void {
    this.#subscription?.stop()
    this.#listener = listener
    this.#subscription = new Subscription(topics, {
      client: this.#client,
      leavesOutInternal: this.#config['exclude.internal.topics'],
      onChange: () => this.#member?.rejoin(),
      onMissing: error => (error.retriable ? this.#events.trouble(error) : this.#callbacks.onError(error)),
    })
    // Keeps the subscription's topics up to date in the background.
    void this.#subscription.follow()
    if (this.#member === undefined) this.#member = this.#createMember()
    else this.#member.rejoin()
  }

  #createMember(): ConsumerGroupMember {
    return new ConsumerGroupMember(
      this.#client,
      memberSettings(this.#config, () => this.topics() ?? []),
      this.#connectionName,
      {
        assigned: partitions => this.#onAssigned(partitions),
        revoked: partitions => this.#onRevoked(partitions),
        lost: partitions => this.#onLost(partitions),
      },
      this.#events,
      this.#callbacks.wake,
    )
  }

  async #onAssigned(partitions: readonly TopicPartition[]): Promise<void> {
    const added = this.#positions.assign(partitions)
    const { generationId, memberId } = this.metadata()
    this.#events.emit?.({ type: 'partitionsAssigned', partitions, memberId, generationId })
    await this.#listener.onPartitionsAssigned?.(added)
    this.#callbacks.assigned()
  }

  async #onRevoked(partitions: readonly TopicPartition[]): Promise<void> {
    if (this.#config['enable.auto.commit']) await this.#commitProcessed()
    await this.#listener.onPartitionsRevoked?.(partitions)
    this.#removePartitions(partitions)
    this.#events.emit?.({ type: 'partitionsRevoked', partitions })
  }

  async #onLost(partitions: readonly TopicPartition[]): Promise<void> {
    this.#removePartitions(partitions)
    this.#events.emit?.({ type: 'partitionsLost', partitions })
    await this.#listener.onPartitionsLost?.(partitions)
  }

  #removePartitions(partitions: readonly TopicPartition[]): void {
    this.#positions.remove(partitions)
    this.#commits.forget(partitions)
  }

  /** Called at the start of a poll. The application has processed the records of the last one, so this auto-commits them if it is due. */
  pollBegins(): void {
    this.#cancelPollTimeout?.()
    const nowMs = this.#client.env.clock.monotonicMs()
    const isAutoCommitDue = this.#config['enable.auto.commit'] && nowMs >= this.#nextAutoCommitAtMs
    if (!isAutoCommitDue || this.#hasLostPartitions()) return
    this.#nextAutoCommitAtMs = nowMs + this.#config['auto.commit.interval.ms']
    void this.#commitProcessed()
  }

  /** Called during a poll: joins the group if necessary, and runs the listener callbacks that a rebalance is waiting for. */
  async advance(): Promise<void> {
    await this.#reportLostPartitions()
    await this.#member?.advance()
  }

  /** Starts the timer for `max.poll.interval.ms`, which the next poll cancels. */
  pollEnds(): void {
    if (this.#member === undefined) return
    const limitMs = this.#config['max.poll.interval.ms']
    this.#cancelPollTimeout = this.#client.env.timers.after(limitMs, () => void this.#leaveAfterPollTimeout(limitMs))
  }

  /** Leaves the group because the application has not polled in time. The next poll joins it again. */
  async #leaveAfterPollTimeout(limitMs: number): Promise<void> {
    this.#lostByPollTimeout = this.#positions.partitions()
    const detail = `no poll for ${limitMs} ms (max.poll.interval.ms): the consumer left its group until the next one`
    this.#events.trouble(new KafkaClientError('UNKNOWN_MEMBER_ID', {}, detail))
    await this.#member?.leave('no poll within max.poll.interval.ms').catch(() => undefined)
  }

  #hasLostPartitions(): boolean {
    return this.#lostByPollTimeout.length > 0
  }

  async #reportLostPartitions(): Promise<void> {
    const lost = this.#lostByPollTimeout
    this.#lostByPollTimeout = []
    if (lost.length > 0) await this.#onLost(lost)
  }

  async commit(offsets: readonly OffsetToCommit[]): Promise<void> {
    // The consumer has to reject this commit itself, because the coordinator would accept it if the group were empty.
    if (this.#hasLostPartitions()) throw createCommitAfterLossError(this.metadata().groupId)
    await this.#commits.commit(offsets)
  }

  /** Auto-commits. A failure is only reported, because the next auto-commit includes these offsets. */
  async #commitProcessed(): Promise<void> {
    await this.#commits.commitChanged(this.#callbacks.processed()).catch((error: unknown) => {
      if (!(error instanceof KafkaClientError)) throw error
      this.#events.trouble(error)
    })
  }

  /** Commits, gives up all partitions and leaves the group. */
  async leave(): Promise<void> {
    this.#stop()
    await this.#reportLostPartitions()
    const partitions = this.#positions.partitions()
    const hasPartitionsFromGroup = this.#member !== undefined && partitions.length > 0
    // Revoking partitions includes the auto-commit.
    if (hasPartitionsFromGroup) await this.#onRevoked(partitions)
    else if (this.#config['enable.auto.commit']) await this.#commitProcessed()
    const member = this.#member
    this.#member = undefined
    await member?.leave().catch(() => undefined)
  }

  #stop(): void {
    this.#cancelPollTimeout?.()
    this.#subscription?.stop()
    this.#subscription = undefined
  }

  /** Stops like a crashed process: commits nothing and stays in the group until its session times out. */
  abandon(): void {
    this.#stop()
    this.#member?.abandon()
    this.#member = undefined
  }
}

/** Calls the callback of an asynchronous commit, with its error or with undefined. */
export async function reportOutcome(
  commit: Promise<void>,
  callback: (error: KafkaClientError | undefined) => void,
): Promise<void> {
  let failure: KafkaClientError | undefined
  try {
    await commit
  } catch (error) {
    if (!(error instanceof KafkaClientError)) throw error
    failure = error
  }
  callback(failure)
}
