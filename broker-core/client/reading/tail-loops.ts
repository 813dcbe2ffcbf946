// A *tail* follows partitions like `tail -f`: it keeps fetching their new records, without a consumer group, until it is aborted.
import { ByPartition } from '../../kafka/model/by-partition.ts'
import { listOffsets } from '../admin/offsets.ts'
import { pause } from '../cancel.ts'
import { KafkaClientError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'
import { fetchPartitions, type FetchedPartition } from './fetch-partitions.ts'
import { type FetchedOrDamagedBatch, hasUnknownOutcome, splitIntoBatches } from './fetched-batch.ts'
import { LeaderLoops } from './leader-loops.ts'
import { readPartition } from './read-partition.ts'
import { type TailedPartitions, type TailedPosition, TailPositions } from './tail-positions.ts'
import { TailSubscription } from './tail-subscription.ts'
import type { OnTailError, Receive, TailOptions } from './topic-tail.ts'

const fetchBytesDefault = 4 * 1024 * 1024
const partitionBytesMax = 1024 * 1024
const leaderCheckIntervalMs = 500
/** A longer poll is abandoned when its broker gets another partition. That costs a new connection. */
const newPartitionDelayMaxMs = 2_000

/** Runs one loop of Fetch requests per leader, and passes the batches to `receive`. */
export class Tail {
  readonly #client: KafkaClient
  readonly #options: TailOptions
  readonly #receive: Receive
  readonly #onError: OnTailError
  /** The followed partitions, each with the next offset to fetch. */
  readonly #positions: TailedPartitions
  /** The partitions that a loop is fetching, so that two loops don't fetch the same partition while its leader changes. */
  readonly #partitionsInFlight = new Set<TailedPosition>()
  /** The Fetch request that is waiting at each leader. */
  readonly #polls = new Map<number, { readonly endsAtMs: number; readonly abandon: () => void }>()
  readonly #loops = new LeaderLoops()
  /** For the extra requests of one partition. A subscription doesn't retry them, because the other topics would have to wait. */
  readonly #retryLimit: { readonly timeoutMs?: number }

  constructor(client: KafkaClient, options: TailOptions, receive: Receive, onError: OnTailError) {
    this.#client = client
    this.#options = options
    this.#receive = receive
    this.#onError = onError
    const { subscription } = options
    this.#positions =
      subscription === undefined
        ? new TailPositions(client, options, onError)
        : new TailSubscription(client, subscription, options, onError)
    this.#retryLimit = subscription === undefined ? {} : { timeoutMs: 0 }
  }

  /**
   * Runs one loop for each broker that leads any of the partitions. When leaders change, a loop whose broker no longer leads any of them
   * ends, and loops for the new leaders are started.
   */
  async run(): Promise<void> {
    const { signal } = this.#options
    const loops = this.#loops
    while (!signal.aborted && !loops.hasFailed()) {
      await this.#positions.refresh?.()
      for (const [leaderId, positions] of await this.#groupByLeaderWithRetries()) {
        // After a leader change, the old leader's loop may still be fetching all of these partitions. A new loop would end at once.
        if (positions.every(it => this.#isInFlight(it))) continue
        if (loops.isRunning(leaderId)) this.#abandonLongPoll(leaderId)
        else
          loops.add(
            leaderId,
            this.#runFetchLoop(leaderId).finally(() => this.#closeOwnConnection(leaderId)),
          )
      }
      // The wait has a time limit, because a partition may move to a broker without a loop while all loops keep running.
      await loops.waitForAnyEnd(this.#client.env.timers, leaderCheckIntervalMs, signal)
    }
    await loops.waitForAll()
    loops.throwIfFailed()
  }

  #abandonLongPoll(leaderId: number): void {
    const poll = this.#polls.get(leaderId)
    if (poll === undefined || poll.endsAtMs - this.#client.env.clock.monotonicMs() <= newPartitionDelayMaxMs) return
    poll.abandon()
    this.#closeOwnConnection(leaderId)
  }

  /** A subscription has a name for each broker's connection, so that it can close just one. */
  #getConnectionName(leaderId: number): string {
    const { connectionName, subscription } = this.#options
    return subscription === undefined ? connectionName : `${connectionName}-${leaderId}`
  }

  #closeOwnConnection(leaderId: number): void {
    if (this.#options.subscription !== undefined) this.#client.closeConnections(this.#getConnectionName(leaderId))
  }

  async #groupByLeaderWithRetries(): Promise<ReadonlyMap<number, readonly TailedPosition[]>> {
    const { signal } = this.#options
    return this.#client.retry(
      async () => {
        try {
          return await this.#positions.groupByLeader()
        } catch (error) {
          this.#reportError(error)
          throw error
        }
      },
      { signal, timeoutMs: Number.POSITIVE_INFINITY },
    )
  }

  /** Reads from one broker until it leads none of the partitions. Retriable errors are reported, and retried without a time limit. */
  async #runFetchLoop(leaderId: number): Promise<void> {
    const { signal } = this.#options
    const attempt = () =>
      this.#fetchOnce(leaderId).catch((error: unknown) => {
        this.#reportError(error)
        throw error
      })
    // In a subscription, only an error that concerns all brokers fails a loop.
    while (this.#options.subscription === undefined || !this.#loops.hasFailed()) {
      const outcome = await this.#client.retry(attempt, { signal, timeoutMs: Number.POSITIVE_INFINITY })
      if (outcome === 'nothing to fetch') return
    }
  }

  async #fetchOnce(leaderId: number): Promise<'fetched' | 'nothing to fetch'> {
    const positionsByLeader = await this.#positions.groupByLeader()
    const positions = positionsByLeader.get(leaderId)?.filter(it => !this.#isInFlight(it)) ?? []
    if (positions.length === 0 || this.#options.signal.aborted) return 'nothing to fetch'
    const { clock, timers } = this.#client.env
    const nextFetchAtMs = clock.monotonicMs() + this.#positions.pace.intervalMs
    let hasLag = false
    for (const position of positions) this.#partitionsInFlight.add(position)
    try {
      hasLag = await this.#fetchAndDeliver(leaderId, positions)
    } catch (error) {
      this.#suspendOrThrow(positions, error)
    } finally {
      for (const position of positions) this.#partitionsInFlight.delete(position)
    }
    const delayMs = nextFetchAtMs - clock.monotonicMs()
    if (!hasLag && delayMs > 0) await pause(timers, delayMs, this.#options.signal)
    return 'fetched'
  }

  #isInFlight(position: TailedPosition): boolean {
    return this.#partitionsInFlight.has(position)
  }

  #suspendOrThrow(positions: readonly TailedPosition[], error: unknown): void {
    if (this.#positions.suspend?.(positions, error) !== true) throw error
  }

  /** Returns true if a partition has more records than the response had room for. */
  async #fetchAndDeliver(leaderId: number, positions: readonly TailedPosition[]): Promise<boolean> {
    const responses = await this.#sendFetch(leaderId, positions)
    if (responses === undefined) return false
    // A throttled client gets an empty response (KIP-219).
    if (responses.length === 0) {
      const error = new KafkaClientError('THROTTLING_QUOTA_EXCEEDED')
      for (const position of positions) this.#options.onUnreadable?.(position, error)
    }
    const requested = new ByPartition<TailedPosition>()
    for (const position of positions) requested.set(position.topic, position.partition, position)
    const positionsWithRecords = new Set<TailedPosition>()
    let failure: KafkaClientError | undefined
    let hasLag = false
    for (const response of responses) {
      const { topic, partition, error } = response
      const position = requested.get(topic, partition)
      if (position === undefined || this.#positions.has?.(position) === false) continue
      position.hasFailed = false
      if (error === 'NONE') this.#options.onFetched?.(response)
      const isIdle = error === 'NONE' && response.records.length === 0 && position.offset === response.highWatermark
      if (isIdle && position.startsAtEnd !== true) continue
      const onError = (cause: unknown) => this.#suspendOrThrow([position], cause)
      if (error === 'NONE' || error === 'CORRUPT_MESSAGE') {
        const hadRecords = await this.#deliver(position, response).catch(onError)
        if (hadRecords === true) positionsWithRecords.add(position)
        hasLag ||= position.offset < response.lastStableOffset
      } else if (error === 'OFFSET_OUT_OF_RANGE') {
        await this.#resetOffset(position).catch(onError)
      } else {
        const partitionError = new KafkaClientError(error, { api: 'Fetch', topic, partition })
        if (this.#positions.suspend?.([position], partitionError) !== true) failure = partitionError
      }
    }
    // A broker fills its response from the front of the request, so busy partitions must not stay there and crowd out the others.
    this.#positions.moveToEnd(positionsWithRecords)
    // The error is thrown only now, so that the partitions without errors have been delivered.
    if (failure !== undefined) throw failure
    return hasLag
  }

  /** Resolves with undefined if the request is abandoned. */
  #sendFetch(leaderId: number, positions: readonly TailedPosition[]): Promise<readonly FetchedPartition[] | undefined> {
    const {
      isolation = 'read_uncommitted',
      signal,
      waitMs = this.#positions.pace.waitMs,
      fetchBytesMax: bytesMax = fetchBytesDefault,
    } = this.#options
    const { topics } = this.#client.cluster()
    const fetchPositions = positions.map(({ topic, partition, offset }) => {
      const leaderEpoch = topics.get(topic)?.partitions[partition]?.leaderEpoch ?? -1
      return { topic, partition, offset, leaderEpoch, bytesMax: partitionBytesMax }
    })
    // Only a response gives a partition its start offset, or closes its gap.
    const pollMs = positions.some(it => it.startsAtEnd === true || it.hasFailed === true)
      ? Math.min(waitMs, leaderCheckIntervalMs)
      : waitMs
    const options = { isolation, waitMs: pollMs, bytesMax, connectionName: this.#getConnectionName(leaderId), signal }
    return new Promise<readonly FetchedPartition[] | undefined>((resolve, reject) => {
      this.#polls.set(leaderId, { endsAtMs: this.#client.env.clock.monotonicMs() + pollMs, abandon: () => resolve(undefined) })
      fetchPartitions(this.#client, leaderId, fetchPositions, options).then(resolve, reject)
    }).finally(() => this.#polls.delete(leaderId))
  }

  /** Passes the fetched batches to the receiver, and advances `position.offset` past them. Returns true if there were records. */
  async #deliver(position: TailedPosition, fetched: FetchedPartition): Promise<boolean> {
    const { topic, partition } = position
    const { highWatermark, lastStableOffset, isolation, error } = fetched
    if (position.startsAtEnd === true && error === 'NONE') {
      // This first response only serves to find the end of the partition. The receiver gets that offset, without any batches.
      position.offset = isolation === 'read_committed' ? lastStableOffset : highWatermark
      position.startsAtEnd = false
      position.skippedFrom = undefined
      await this.#receive({ topic, partition, batches: [], fromOffset: position.offset, highWatermark })
      return false
    }
    const batches = await this.#readBatches(fetched, position.offset)
    const lastBatch = batches.at(-1)
    if (lastBatch === undefined || this.#positions.has?.(position) === false) return false
    // `skippedFrom` is set if the offset had to jump, for example past deleted records. The receiver is told once.
    const { offset: fromOffset, skippedFrom } = position
    position.offset = lastBatch.lastOffset + 1
    position.skippedFrom = undefined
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
    const isDamageUnclear = damageOfUnknownLength !== undefined || fetched.error !== 'NONE'
    const isOutcomeUnknown = batches.some(hasUnknownOutcome)
    if (!isDamageUnclear && !isOutcomeUnknown) return batches
    const { topic, partition } = fetched
    const { isolation = 'read_uncommitted', signal } = this.#options
    const reread = await readPartition(this.#client, {
      topic,
      partition,
      offset,
      isolation,
      bytesMax: partitionBytesMax,
      signal,
      ...this.#retryLimit,
    })
    return reread.batches
  }

  /** Continues at the start of the log if records were deleted, or at its end if the log was truncated. */
  async #resetOffset(position: TailedPosition): Promise<void> {
    const { topic, partition } = position
    const { signal } = this.#options
    const requests = (['earliest', 'latest'] as const).map(at => ({ topic, partition, at }))
    const [start, end] = await listOffsets(this.#client, requests, { signal, ...this.#retryLimit })
    if (start === undefined || end === undefined) return
    const error = start.error === 'NONE' ? end.error : start.error
    if (error !== 'NONE') {
      this.#positions.suspend?.([position], new KafkaClientError(error, { topic, partition }))
      return
    }
    position.skippedFrom ??= position.offset
    position.offset = position.offset < start.offset ? start.offset : end.offset
  }

  #reportError(error: unknown): void {
    if (error instanceof KafkaClientError && error.code !== 'CANCELLED') this.#onError(error)
  }
}
