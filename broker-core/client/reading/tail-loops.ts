// A *tail* follows partitions like `tail -f`: it keeps fetching their new records, without a consumer group, until it is aborted.
import { partitionName, type TopicPartition } from '../../kafka/model/ids.ts'
import { listOffsets } from '../admin/offsets.ts'
import { KafkaClientError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'
import { fetchPartitions, type FetchedPartition } from './fetch-partitions.ts'
import { type FetchedOrDamagedBatch, isDamaged, splitIntoBatches } from './fetched-batch.ts'
import { LeaderLoops } from './leader-loops.ts'
import { readPartition } from './read-partition.ts'
import { type TailedPosition, TailPositions } from './tail-positions.ts'
import type { OnTailError, Receive, TailOptions } from './topic-tail.ts'

const waitDefaultMs = 500
const fetchBytesDefault = 4 * 1024 * 1024
const partitionBytesMax = 1024 * 1024
const leaderCheckIntervalMs = 500

/** Runs one loop of Fetch requests per leader, and passes the batches to `receive`. */
export class Tail {
  readonly #client: KafkaClient
  readonly #options: TailOptions
  readonly #receive: Receive
  readonly #onError: OnTailError
  /** The followed partitions, each with the next offset to fetch. */
  readonly #positions: TailPositions
  /** The names of the partitions that a loop is fetching, so that two loops don't fetch the same partition while its leader changes. */
  readonly #partitionsInFlight = new Set<string>()

  constructor(client: KafkaClient, options: TailOptions, receive: Receive, onError: OnTailError) {
    this.#client = client
    this.#options = options
    this.#receive = receive
    this.#onError = onError
    this.#positions = new TailPositions(client, options, onError)
  }

  /**
   * Runs one loop for each broker that leads any of the partitions. When leaders change, a loop whose broker no longer leads any of them
   * ends, and loops for the new leaders are started.
   */
  async run(): Promise<void> {
    const { signal } = this.#options
    const loops = new LeaderLoops()
    while (!signal.aborted && !loops.hasFailed()) {
      if (this.#options.newPartitions === true) await this.#positions.addNewPartitions()
      for (const [leaderId, positions] of await this.#groupByLeaderWithRetries()) {
        // After a leader change, the old leader's loop may still be fetching all of these partitions. A new loop would end at once.
        const needsLoop = !loops.isRunning(leaderId) && positions.some(it => !this.#isInFlight(it))
        if (needsLoop) loops.add(leaderId, this.#runFetchLoop(leaderId))
      }
      // The wait has a time limit, because a partition may move to a broker without a loop while all loops keep running.
      await loops.waitForAnyEnd(this.#client.env.timers, leaderCheckIntervalMs, signal)
    }
    await loops.waitForAll()
    loops.throwIfFailed()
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
    for (;;) {
      const outcome = await this.#client.retry(attempt, { signal, timeoutMs: Number.POSITIVE_INFINITY })
      if (outcome === 'nothing to fetch') return
    }
  }

  async #fetchOnce(leaderId: number): Promise<'fetched' | 'nothing to fetch'> {
    const positionsByLeader = await this.#positions.groupByLeader()
    const positions = positionsByLeader.get(leaderId)?.filter(it => !this.#isInFlight(it)) ?? []
    if (positions.length === 0 || this.#options.signal.aborted) return 'nothing to fetch'
    await this.#markInFlightDuring(positions, () => this.#fetchAndDeliver(leaderId, positions))
    return 'fetched'
  }

  #isInFlight({ topic, partition }: TopicPartition): boolean {
    return this.#partitionsInFlight.has(partitionName(topic, partition))
  }

  async #markInFlightDuring(positions: readonly TailedPosition[], action: () => Promise<void>): Promise<void> {
    const names = positions.map(it => partitionName(it.topic, it.partition))
    for (const name of names) this.#partitionsInFlight.add(name)
    try {
      await action()
    } finally {
      for (const name of names) this.#partitionsInFlight.delete(name)
    }
  }

  async #fetchAndDeliver(leaderId: number, positions: readonly TailedPosition[]): Promise<void> {
    const responses = await this.#sendFetch(leaderId, positions)
    // A throttled client gets an empty response (KIP-219).
    if (responses.length === 0)
      for (const it of positions) this.#options.onUnreadable?.(it, new KafkaClientError('THROTTLING_QUOTA_EXCEEDED'))
    const positionsByName = new Map(positions.map(it => [partitionName(it.topic, it.partition), it]))
    const positionsWithRecords = new Set<TailedPosition>()
    let failure: KafkaClientError | undefined
    for (const response of responses) {
      const { topic, partition, error } = response
      const position = positionsByName.get(partitionName(topic, partition))
      if (position === undefined) continue
      if (error === 'NONE' || error === 'CORRUPT_MESSAGE') {
        const hadRecords = await this.#deliver(position, response)
        if (hadRecords) positionsWithRecords.add(position)
      } else if (error === 'OFFSET_OUT_OF_RANGE') {
        await this.#resetOffset(position)
      } else {
        failure = new KafkaClientError(error, { api: 'Fetch', topic, partition })
      }
    }
    // A broker fills its response from the front of the request, so busy partitions must not stay there and crowd out the others.
    this.#positions.moveToEnd(positionsWithRecords)
    // The error is thrown only now, so that the partitions without errors have been delivered.
    if (failure !== undefined) throw failure
  }

  #sendFetch(leaderId: number, positions: readonly TailedPosition[]): Promise<readonly FetchedPartition[]> {
    const {
      isolation = 'read_uncommitted',
      connectionName,
      signal,
      waitMs = waitDefaultMs,
      fetchBytesMax: bytesMax = fetchBytesDefault,
    } = this.#options
    const { topics } = this.#client.cluster()
    const fetchPositions = positions.map(({ topic, partition, offset }) => {
      const leaderEpoch = topics.get(topic)?.partitions[partition]?.leaderEpoch ?? -1
      return { topic, partition, offset, leaderEpoch, bytesMax: partitionBytesMax }
    })
    return fetchPartitions(this.#client, leaderId, fetchPositions, { isolation, waitMs, bytesMax, connectionName, signal })
  }

  /** Passes the fetched batches to the receiver, and advances `position.offset` past them. Returns true if there were records. */
  async #deliver(position: TailedPosition, fetched: FetchedPartition): Promise<boolean> {
    const { topic, partition } = position
    const { highWatermark, lastStableOffset, isolation, error } = fetched
    if (error === 'NONE') this.#options.onFetched?.(fetched)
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
    if (lastBatch === undefined) return false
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
    const isOutcomeUnknown = batches.some(batch => !isDamaged(batch) && batch.outcome === 'unknown')
    if (!isDamageUnclear && !isOutcomeUnknown) return batches
    const { topic, partition } = fetched
    const { isolation = 'read_uncommitted', signal } = this.#options
    const reread = await readPartition(this.#client, { topic, partition, offset, isolation, bytesMax: partitionBytesMax, signal })
    return reread.batches
  }

  /** Continues at the start of the log if records were deleted, or at its end if the log was truncated. */
  async #resetOffset(position: TailedPosition): Promise<void> {
    const { topic, partition } = position
    const { signal } = this.#options
    const requests = (['earliest', 'latest'] as const).map(at => ({ topic, partition, at }))
    const [start, end] = await listOffsets(this.#client, requests, { signal })
    if (start === undefined || end === undefined || start.error !== 'NONE' || end.error !== 'NONE') return
    position.skippedFrom ??= position.offset
    position.offset = position.offset < start.offset ? start.offset : end.offset
  }

  #reportError(error: unknown): void {
    if (error instanceof KafkaClientError && error.code !== 'CANCELLED') this.#onError(error)
  }
}
