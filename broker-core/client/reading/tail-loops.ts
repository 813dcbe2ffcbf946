// A *tail* follows partitions like `tail -f`: it keeps fetching their new records, without a consumer group, until it is aborted.
import { partitionName, type TopicPartition } from '../../kafka/model/ids.ts'
import { listOffsets } from '../admin/offsets.ts'
import { pause } from '../cancel.ts'
import { KafkaClientError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'
import type { TopicMetadata } from '../metadata/cluster-metadata.ts'
import { fetchPartitions, type FetchedPartition } from './fetch-partitions.ts'
import { type FetchedOrDamagedBatch, isDamaged, readAnswer as splitIntoBatches } from './fetched-batch.ts'
import { readPartition } from './read-partition.ts'
import type { OnTailError, Receive, TailOptions } from './topic-tail.ts'

const waitDefaultMs = 500
const fetchBytesDefault = 4 * 1024 * 1024
const partitionBytesMax = 1024 * 1024
const leaderCheckIntervalMs = 500
const retryTopicAfterMs = 5_000
const partitionRefreshIntervalMs = 3_000

/** Errors of a topic, as opposed to connection errors. */
const topicErrors: ReadonlySet<string> = new Set(['UNKNOWN_TOPIC_OR_PARTITION', 'UNKNOWN_TOPIC_ID', 'TOPIC_AUTHORIZATION_FAILED'])

interface FollowedPartition extends TopicPartition {
  /** The next offset to fetch. */
  offset: number
  /** If true, `offset` is not known yet: the first response sets it to the end of the partition. */
  startsAtEnd?: boolean
  /** The id of the topic that the offset belongs to; undefined before the first request. */
  topicId: string | undefined
  /** The previous offset, if `offset` had to jump, for example past deleted records. The receiver is told with the next batches. */
  skippedFrom: number | undefined
}

/** Keeps the position in each partition, runs one loop of Fetch requests per leader, and passes the batches to `receive`. */
export class Tail {
  readonly #client: KafkaClient
  readonly #options: TailOptions
  readonly #receive: Receive
  readonly #onError: OnTailError
  /** Requests list the partitions in this order. It matters because a broker fills its response from the front. */
  #partitions: readonly FollowedPartition[]
  readonly #partitionsInFlight = new Set<string>()
  /** The topics that are missing or not authorized, each with the time of its next attempt. */
  readonly #failedTopics = new Map<string, { readonly error: KafkaClientError; readonly againAtMs: number }>()
  #partitionsRefreshedAtMs: number

  constructor(client: KafkaClient, options: TailOptions, receive: Receive, onError: OnTailError) {
    this.#client = client
    this.#options = options
    this.#receive = receive
    this.#onError = onError
    this.#partitionsRefreshedAtMs = client.env.clock.monotonicMs()
    this.#partitions = options.positions.map(it => ({ ...it, topicId: undefined, skippedFrom: undefined }))
  }

  /**
   * Runs one loop for each broker that leads any of the partitions. When leaders change, a loop whose broker no longer leads any of them
   * ends, and loops for the new leaders are started.
   */
  async run(): Promise<void> {
    const { signal } = this.#options
    const loops = new Map<number, Promise<void>>()
    const failures: unknown[] = []
    let onLoopEnded = (): void => {}
    while (!signal.aborted && failures.length === 0) {
      if (this.#options.newPartitions === true) await this.#addNewPartitions()
      for (const [leaderId, partitions] of await this.#groupByLeaderWithRetries()) {
        // While the previous leader's loop is still fetching all these partitions, a new loop would only end and restart, over and over.
        if (loops.has(leaderId) || partitions.every(it => this.#isInFlight(it))) continue
        const loop = this.#runFetchLoop(leaderId).catch((error: unknown) => failures.push(error))
        loops.set(
          leaderId,
          loop.then(() => {
            loops.delete(leaderId)
            onLoopEnded()
          }),
        )
      }
      // A partition may have moved to a broker without a loop, so check regularly. Racing the loops' own promises would leak a handler
      // on each of them with every check.
      await new Promise<void>((resolve, reject) => {
        onLoopEnded = resolve
        pause(this.#client.env.timers, leaderCheckIntervalMs, signal).then(resolve, reject)
      })
    }
    await Promise.all(loops.values())
    if (failures.length > 0) throw failures[0]
  }

  async #addNewPartitions(): Promise<void> {
    const nowMs = this.#client.env.clock.monotonicMs()
    if (nowMs - this.#partitionsRefreshedAtMs < partitionRefreshIntervalMs) return
    this.#partitionsRefreshedAtMs = nowMs
    const topics = [...new Set(this.#partitions.map(it => it.topic))]
    const { signal } = this.#options
    // Connection errors are reported by the requests for records.
    await this.#client.refresh(topics, { signal, timeoutMs: partitionRefreshIntervalMs }).catch(() => undefined)
    const followedNames = new Set(this.#partitions.map(it => partitionName(it.topic, it.partition)))
    const currentPartitions = topics.flatMap(topic =>
      (this.#client.cluster().topics.get(topic)?.partitions ?? []).map(({ partition }) => ({ topic, partition })),
    )
    const added = currentPartitions.filter(it => !followedNames.has(partitionName(it.topic, it.partition)))
    const newlyFollowed = added.map(it => ({ ...it, offset: 0, topicId: undefined, skippedFrom: undefined }))
    if (newlyFollowed.length > 0) this.#partitions = [...this.#partitions, ...newlyFollowed]
  }

  async #groupByLeaderWithRetries(): Promise<ReadonlyMap<number, readonly FollowedPartition[]>> {
    const { signal } = this.#options
    return this.#client.retry(
      async () => {
        try {
          return await this.#groupByLeader()
        } catch (error) {
          this.#reportError(error)
          throw error
        }
      },
      { signal, timeoutMs: Number.POSITIVE_INFINITY },
    )
  }

  /** Groups the partitions by the id of their leader, leaving out those without one. Throws if none has a leader. */
  async #groupByLeader(): Promise<ReadonlyMap<number, readonly FollowedPartition[]>> {
    const byLeader = new Map<number, FollowedPartition[]>()
    let lastError: KafkaClientError | undefined
    for (const followed of this.#partitions) {
      const topic = await this.#tryGetTopic(followed.topic)
      if (topic instanceof KafkaClientError) {
        lastError = topic
        continue
      }
      this.#restartIfRecreated(followed, topic.topicId)
      const leaderId = topic.partitions[followed.partition]?.leaderId ?? -1
      if (leaderId < 0) {
        lastError = new KafkaClientError('LEADER_NOT_AVAILABLE', { topic: followed.topic, partition: followed.partition })
        this.#options.onUnreadable?.(followed, lastError)
      } else byLeader.set(leaderId, [...(byLeader.get(leaderId) ?? []), followed])
    }
    if (byLeader.size === 0) throw lastError ?? new KafkaClientError('UNKNOWN_TOPIC_OR_PARTITION')
    return byLeader
  }

  /** An error of one topic must not stop the others. It is reported, and the topic is tried again later. */
  async #tryGetTopic(name: string): Promise<TopicMetadata | KafkaClientError> {
    const nowMs = this.#client.env.clock.monotonicMs()
    const lastFailure = this.#failedTopics.get(name)
    if (lastFailure !== undefined && nowMs < lastFailure.againAtMs) return lastFailure.error
    try {
      const topic = await this.#client.topic(name, { signal: this.#options.signal })
      this.#failedTopics.delete(name)
      return topic
    } catch (error) {
      if (!(error instanceof KafkaClientError) || !topicErrors.has(error.code)) throw error
      this.#failedTopics.set(name, { error, againAtMs: this.#client.env.clock.monotonicMs() + retryTopicAfterMs })
      this.#onError(error)
      return error
    }
  }

  /** A different topic id means that the topic was recreated, so the partition is read from its start. */
  #restartIfRecreated(followed: FollowedPartition, topicId: string): void {
    followed.topicId ??= topicId
    if (followed.topicId === topicId) return
    followed.topicId = topicId
    followed.skippedFrom ??= followed.offset
    followed.offset = 0
  }

  /** Reads from one broker until it leads none of the partitions. */
  async #runFetchLoop(leaderId: number): Promise<void> {
    const { signal } = this.#options
    for (;;) {
      const fetchOnce = async (): Promise<boolean> => {
        const idlePartitions = (await this.#groupByLeader()).get(leaderId)?.filter(it => !this.#isInFlight(it)) ?? []
        if (idlePartitions.length === 0 || signal.aborted) return false
        await this.#runExclusively(idlePartitions, () => this.#fetch(leaderId, idlePartitions))
        return true
      }
      const shouldContinue = await this.#client.retry(
        () =>
          fetchOnce().catch((error: unknown) => {
            this.#reportError(error)
            throw error
          }),
        { signal, timeoutMs: Number.POSITIVE_INFINITY },
      )
      if (!shouldContinue) return
    }
  }

  #isInFlight({ topic, partition }: TopicPartition): boolean {
    return this.#partitionsInFlight.has(partitionName(topic, partition))
  }

  /** Marks the partitions as in flight during `action`, so that two loops don't fetch the same partition while its leader changes. */
  async #runExclusively(partitions: readonly FollowedPartition[], action: () => Promise<void>): Promise<void> {
    const names = partitions.map(it => partitionName(it.topic, it.partition))
    for (const name of names) this.#partitionsInFlight.add(name)
    try {
      await action()
    } finally {
      for (const name of names) this.#partitionsInFlight.delete(name)
    }
  }

  async #fetch(leaderId: number, partitions: readonly FollowedPartition[]): Promise<void> {
    const {
      isolation = 'read_uncommitted',
      connectionName,
      signal,
      waitMs = waitDefaultMs,
      fetchBytesMax = fetchBytesDefault,
    } = this.#options
    const { topics } = this.#client.cluster()
    const positions = partitions.map(({ topic, partition, offset }) => {
      const leaderEpoch = topics.get(topic)?.partitions[partition]?.leaderEpoch ?? -1
      return { topic, partition, offset, leaderEpoch, bytesMax: partitionBytesMax }
    })
    const fetched = await fetchPartitions(this.#client, leaderId, positions, {
      isolation,
      waitMs,
      bytesMax: fetchBytesMax,
      connectionName,
      signal,
    })
    const byName = new Map(partitions.map(it => [partitionName(it.topic, it.partition), it]))
    // A throttled client gets an empty response (KIP-219).
    if (fetched.length === 0)
      for (const it of partitions) this.#options.onUnreadable?.(it, new KafkaClientError('THROTTLING_QUOTA_EXCEEDED'))
    const partitionsWithRecords = new Set<FollowedPartition>()
    let failure: KafkaClientError | undefined
    for (const response of fetched) {
      const { topic, partition } = response
      const followed = byName.get(partitionName(topic, partition))
      if (followed === undefined) continue
      if (response.error === 'NONE' || response.error === 'CORRUPT_MESSAGE') {
        if (await this.#deliver(followed, response)) partitionsWithRecords.add(followed)
      } else if (response.error === 'OFFSET_OUT_OF_RANGE') await this.#resetOffset(followed)
      else failure = new KafkaClientError(response.error, { api: 'Fetch', topic, partition })
    }
    // Partitions that returned records go to the end, so that they do not keep others from being read.
    if (partitionsWithRecords.size > 0)
      this.#partitions = [...this.#partitions.filter(it => !partitionsWithRecords.has(it)), ...partitionsWithRecords]
    // The error is thrown only now, so that the partitions without errors have been delivered.
    if (failure !== undefined) throw failure
  }

  /** Passes the fetched batches to the receiver, and advances `followed.offset` past them. Returns true if there were records. */
  async #deliver(followed: FollowedPartition, fetched: FetchedPartition): Promise<boolean> {
    const { topic, partition } = followed
    const { highWatermark, lastStableOffset, isolation, error } = fetched
    if (error === 'NONE') this.#options.onFetched?.(fetched)
    if (followed.startsAtEnd === true && error === 'NONE') {
      followed.offset = isolation === 'read_committed' ? lastStableOffset : highWatermark
      followed.startsAtEnd = false
      followed.skippedFrom = undefined
      await this.#receive({ topic, partition, batches: [], fromOffset: followed.offset, highWatermark })
      return false
    }
    const batches = await this.#readBatches(fetched, followed.offset)
    const lastBatch = batches.at(-1)
    if (lastBatch === undefined) return false
    const { offset: fromOffset, skippedFrom } = followed
    followed.offset = lastBatch.lastOffset + 1
    followed.skippedFrom = undefined
    const skipped = skippedFrom === undefined ? {} : { skippedFrom }
    await this.#receive({ topic, partition, batches, fromOffset, highWatermark, ...skipped })
    return true
  }

  /**
   * Returns the batches of a response from an offset on. If the response does not show where damaged bytes end, or whether a transaction
   * was aborted, `readPartition` reads the partition again to find out.
   */
  async #readBatches(fetched: FetchedPartition, offset: number): Promise<readonly FetchedOrDamagedBatch[]> {
    const { batches, unclear: damageOfUnknownLength } = splitIntoBatches(fetched, offset, this.#client.env)
    const isConclusive =
      damageOfUnknownLength === undefined && batches.every(batch => isDamaged(batch) || batch.outcome !== 'unknown')
    if (isConclusive && fetched.error === 'NONE') return batches
    const { topic, partition } = fetched
    const { isolation = 'read_uncommitted', signal } = this.#options
    return (await readPartition(this.#client, { topic, partition, offset, isolation, bytesMax: partitionBytesMax, signal }))
      .batches
  }

  /** Continues at the start of the log if records were deleted, or at its end if the log was truncated. */
  async #resetOffset(followed: FollowedPartition): Promise<void> {
    const { topic, partition } = followed
    const { signal } = this.#options
    const requests = (['earliest', 'latest'] as const).map(at => ({ topic, partition, at }))
    const [start, end] = await listOffsets(this.#client, requests, { signal })
    if (start === undefined || end === undefined || start.error !== 'NONE' || end.error !== 'NONE') return
    followed.skippedFrom ??= followed.offset
    followed.offset = followed.offset < start.offset ? start.offset : end.offset
  }

  #reportError(error: unknown): void {
    if (error instanceof KafkaClientError && error.code !== 'CANCELLED') this.#onError(error)
  }
}
