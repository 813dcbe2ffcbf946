import { partitionName, type TopicPartition } from '../../kafka/model/ids.ts'
import { listOffsets } from '../admin/offsets.ts'
import { pause } from '../cancel.ts'
import { KafkaClientError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'
import type { TopicMetadata } from '../metadata/cluster-metadata.ts'
import { fetchPartitions, type FetchedPartition } from './fetch-partitions.ts'
import { type AnswerBatch, isDamaged, readAnswer } from './fetched-batch.ts'
import { readPartition } from './read-partition.ts'
import type { OnTailError, Receive, TailOptions } from './topic-tail.ts'

const waitDefaultMs = 500
const fetchBytesDefault = 4 * 1024 * 1024
const partitionBytesMax = 1024 * 1024
const checkLeadersMs = 500
const retryTopicAfterMs = 5_000
const newPartitionsEveryMs = 3_000

/** Errors of a topic, as opposed to connection errors. */
const topicErrors: ReadonlySet<string> = new Set(['UNKNOWN_TOPIC_OR_PARTITION', 'UNKNOWN_TOPIC_ID', 'TOPIC_AUTHORIZATION_FAILED'])

interface FollowedPartition extends TopicPartition {
  offset: number
  startsAtEnd?: boolean
  /** The id of the topic that the offset belongs to; undefined before the first request. */
  topicId: string | undefined
  skippedFrom: number | undefined
}

/** A running tail: its positions, and one loop of requests for each leader. */
export class Tail {
  readonly #client: KafkaClient
  readonly #options: TailOptions
  readonly #receive: Receive
  readonly #onError: OnTailError
  /** In the order of the requests, because a broker fills its response from the front. */
  #follows: readonly FollowedPartition[]
  readonly #busy = new Set<string>()
  readonly #absent = new Map<string, { readonly error: KafkaClientError; readonly againAtMs: number }>()

  #partitionsKnownAtMs: number

  constructor(client: KafkaClient, options: TailOptions, receive: Receive, onError: OnTailError) {
    this.#client = client
    this.#options = options
    this.#receive = receive
    this.#onError = onError
    this.#partitionsKnownAtMs = client.env.clock.monotonicMs()
    this.#follows = options.positions.map(it => ({ ...it, topicId: undefined, skippedFrom: undefined }))
  }

  /**
   * Runs one loop for each broker that leads any of the partitions. A loop ends when its broker leads none, and new ones are
   * started.
   */
  async run(): Promise<void> {
    const { signal } = this.#options
    const loops = new Map<number, Promise<void>>()
    const failures: unknown[] = []
    let onLoopEnded = (): void => {}
    while (!signal.aborted && failures.length === 0) {
      if (this.#options.newPartitions === true) await this.#lookForPartitions()
      for (const [leaderId, some] of await this.#byLeader()) {
        // Another loop is still fetching these partitions. A new loop would end immediately and be started again, endlessly.
        if (loops.has(leaderId) || some.every(it => this.#isBusy(it))) continue
        const loop = this.#follow(leaderId).catch((error: unknown) => failures.push(error))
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
        pause(this.#client.env.timers, checkLeadersMs, signal).then(resolve, reject)
      })
    }
    await Promise.all(loops.values())
    if (failures.length > 0) throw failures[0]
  }

  async #lookForPartitions(): Promise<void> {
    const nowMs = this.#client.env.clock.monotonicMs()
    if (nowMs - this.#partitionsKnownAtMs < newPartitionsEveryMs) return
    this.#partitionsKnownAtMs = nowMs
    const topics = [...new Set(this.#follows.map(it => it.topic))]
    const { signal } = this.#options
    // Connection errors are reported by the requests for records.
    await this.#client.refresh(topics, { signal, timeoutMs: newPartitionsEveryMs }).catch(() => undefined)
    const known = new Set(this.#follows.map(it => partitionName(it.topic, it.partition)))
    const all = topics.flatMap(topic =>
      (this.#client.cluster().topics.get(topic)?.partitions ?? []).map(({ partition }) => ({ topic, partition })),
    )
    const added = all.filter(it => !known.has(partitionName(it.topic, it.partition)))
    const follows = added.map(it => ({ ...it, offset: 0, topicId: undefined, skippedFrom: undefined }))
    if (follows.length > 0) this.#follows = [...this.#follows, ...follows]
  }

  async #byLeader(): Promise<ReadonlyMap<number, readonly FollowedPartition[]>> {
    const { signal } = this.#options
    return this.#client.retry(
      async () => {
        try {
          return await this.#leaders()
        } catch (error) {
          this.#reportError(error)
          throw error
        }
      },
      { signal, timeoutMs: Number.POSITIVE_INFINITY },
    )
  }

  async #leaders(): Promise<ReadonlyMap<number, readonly FollowedPartition[]>> {
    const byLeader = new Map<number, FollowedPartition[]>()
    let missing: KafkaClientError | undefined
    for (const it of this.#follows) {
      const topic = await this.#topic(it.topic)
      if (topic instanceof KafkaClientError) {
        missing = topic
        continue
      }
      this.#followTopic(it, topic.topicId)
      const leaderId = topic.partitions[it.partition]?.leaderId ?? -1
      if (leaderId < 0) {
        missing = new KafkaClientError('LEADER_NOT_AVAILABLE', { topic: it.topic, partition: it.partition })
        this.#options.onUnreadable?.(it, missing)
      } else byLeader.set(leaderId, [...(byLeader.get(leaderId) ?? []), it])
    }
    if (byLeader.size === 0) throw missing ?? new KafkaClientError('UNKNOWN_TOPIC_OR_PARTITION')
    return byLeader
  }

  /** An error of one topic must not stop the others. It is reported, and the topic is tried again later. */
  async #topic(name: string): Promise<TopicMetadata | KafkaClientError> {
    const nowMs = this.#client.env.clock.monotonicMs()
    const known = this.#absent.get(name)
    if (known !== undefined && nowMs < known.againAtMs) return known.error
    try {
      const topic = await this.#client.topic(name, { signal: this.#options.signal })
      this.#absent.delete(name)
      return topic
    } catch (error) {
      if (!(error instanceof KafkaClientError) || !topicErrors.has(error.code)) throw error
      this.#absent.set(name, { error, againAtMs: this.#client.env.clock.monotonicMs() + retryTopicAfterMs })
      this.#onError(error)
      return error
    }
  }

  /** Follows a recreated topic from its start. */
  #followTopic(it: FollowedPartition, topicId: string): void {
    it.topicId ??= topicId
    if (it.topicId === topicId) return
    it.topicId = topicId
    it.skippedFrom ??= it.offset
    it.offset = 0
  }

  /** Reads from one broker until it leads none of the partitions. */
  async #follow(leaderId: number): Promise<void> {
    const { signal } = this.#options
    for (;;) {
      const round = async (): Promise<boolean> => {
        const mine = (await this.#leaders()).get(leaderId)?.filter(it => !this.#isBusy(it)) ?? []
        if (mine.length === 0 || signal.aborted) return false
        await this.#exclusively(mine, () => this.#fetch(leaderId, mine))
        return true
      }
      const goesOn = await this.#client.retry(
        () =>
          round().catch((error: unknown) => {
            this.#reportError(error)
            throw error
          }),
        { signal, timeoutMs: Number.POSITIVE_INFINITY },
      )
      if (!goesOn) return
    }
  }

  #isBusy({ topic, partition }: TopicPartition): boolean {
    return this.#busy.has(partitionName(topic, partition))
  }

  /** Prevents that two loops fetch the same partition while its leader changes. */
  async #exclusively(some: readonly FollowedPartition[], act: () => Promise<void>): Promise<void> {
    const names = some.map(it => partitionName(it.topic, it.partition))
    for (const name of names) this.#busy.add(name)
    try {
      await act()
    } finally {
      for (const name of names) this.#busy.delete(name)
    }
  }

  async #fetch(leaderId: number, some: readonly FollowedPartition[]): Promise<void> {
    const {
      isolation = 'read_uncommitted',
      connectionName,
      signal,
      waitMs = waitDefaultMs,
      fetchBytesMax = fetchBytesDefault,
    } = this.#options
    const { topics } = this.#client.cluster()
    const positions = some.map(({ topic, partition, offset }) => {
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
    const byName = new Map(some.map(it => [partitionName(it.topic, it.partition), it]))
    if (fetched.length === 0)
      for (const it of some) this.#options.onUnreadable?.(it, new KafkaClientError('THROTTLING_QUOTA_EXCEEDED'))
    const served = new Set<FollowedPartition>()
    let failure: KafkaClientError | undefined
    for (const one of fetched) {
      const { topic, partition } = one
      const follow = byName.get(partitionName(topic, partition))
      if (follow === undefined) continue
      if (one.error === 'NONE' || one.error === 'CORRUPT_MESSAGE') {
        if (await this.#deliver(follow, one)) served.add(follow)
      } else if (one.error === 'OFFSET_OUT_OF_RANGE') await this.#adjustToLog(follow)
      else failure = new KafkaClientError(one.error, { api: 'Fetch', topic, partition })
    }
    // Partitions that returned records go to the end, so that they do not keep others from being read.
    if (served.size > 0) this.#follows = [...this.#follows.filter(it => !served.has(it)), ...served]
    // Partitions without errors must not wait for those with errors.
    if (failure !== undefined) throw failure
  }

  /** Returns true if there were records. */
  async #deliver(follow: FollowedPartition, fetched: FetchedPartition): Promise<boolean> {
    const { topic, partition } = follow
    const { highWatermark, lastStableOffset, isolation, error } = fetched
    if (error === 'NONE') this.#options.onFetched?.(fetched)
    if (follow.startsAtEnd === true && error === 'NONE') {
      follow.offset = isolation === 'read_committed' ? lastStableOffset : highWatermark
      follow.startsAtEnd = false
      follow.skippedFrom = undefined
      await this.#receive({ topic, partition, batches: [], fromOffset: follow.offset, highWatermark })
      return false
    }
    const batches = await this.#read(fetched, follow.offset)
    const last = batches.at(-1)
    if (last === undefined) return false
    const { offset: fromOffset, skippedFrom } = follow
    follow.offset = last.lastOffset + 1
    follow.skippedFrom = undefined
    const skipped = skippedFrom === undefined ? {} : { skippedFrom }
    await this.#receive({ topic, partition, batches, fromOffset, highWatermark, ...skipped })
    return true
  }

  /** Returns the batches of a response from an offset on. If they may be damaged or aborted, `readPartition` finds out which ones. */
  async #read(fetched: FetchedPartition, offset: number): Promise<readonly AnswerBatch[]> {
    const { batches, unclear } = readAnswer(fetched, offset, this.#client.env)
    const isClear = unclear === undefined && batches.every(batch => isDamaged(batch) || batch.outcome !== 'unknown')
    if (isClear && fetched.error === 'NONE') return batches
    const { topic, partition } = fetched
    const { isolation = 'read_uncommitted', signal } = this.#options
    return (await readPartition(this.#client, { topic, partition, offset, isolation, bytesMax: partitionBytesMax, signal }))
      .batches
  }

  /** Continues at the start of the log if records were deleted, or at its end if the log was truncated. */
  async #adjustToLog(follow: FollowedPartition): Promise<void> {
    const { topic, partition } = follow
    const { signal } = this.#options
    const questions = (['earliest', 'latest'] as const).map(at => ({ topic, partition, at }))
    const [start, end] = await listOffsets(this.#client, questions, { signal })
    if (start === undefined || end === undefined || start.error !== 'NONE' || end.error !== 'NONE') return
    follow.skippedFrom ??= follow.offset
    follow.offset = follow.offset < start.offset ? start.offset : end.offset
  }

  #reportError(error: unknown): void {
    if (error instanceof KafkaClientError && error.code !== 'CANCELLED') this.#onError(error)
  }
}
