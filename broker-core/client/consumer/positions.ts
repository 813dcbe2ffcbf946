import { partitionName, type TopicPartition } from '../../kafka/model/ids.ts'
import type { PartitionRecords } from './partition-records.ts'

/** One partition of a consumer, with its position and the records that were fetched in advance. */
export interface PartitionFetchState extends TopicPartition {
  /** The offset of the next record that `poll` returns. Undefined until it is known. */
  position: number | undefined
  /** The offset of the next fetch. -1 while the position is unknown. */
  fetchFrom: number
  /** Fetched records after `position`, in order. */
  readonly fetched: PartitionRecords[]
  isPaused: boolean
  /** The replica to fetch from instead of the leader, until `untilMs` (KIP-392). */
  preferred: { readonly brokerId: number; readonly untilMs: number } | undefined
  /** The partition is not fetched before this monotonic time, as a backoff after an error. */
  notBeforeMs: number
  /** Counts the seeks, so that responses to requests from before the last seek can be ignored. */
  turn: number
  /** The value of `turn` when the fetch in flight was sent; -1 if there is none. */
  requestedInTurn: number
}

/** The partitions that a consumer reads. */
export class Positions {
  readonly #fetchStates = new Map<string, PartitionFetchState>()

  all(): readonly PartitionFetchState[] {
    return [...this.#fetchStates.values()]
  }

  partitions(): readonly TopicPartition[] {
    return this.all().map(({ topic, partition }) => ({ topic, partition }))
  }

  find({ topic, partition }: TopicPartition): PartitionFetchState | undefined {
    return this.#fetchStates.get(partitionName(topic, partition))
  }

  /** Replaces the partitions. Those that remain keep their position. Returns the new ones. */
  assign(partitions: readonly TopicPartition[]): readonly TopicPartition[] {
    const names = new Set(partitions.map(it => partitionName(it.topic, it.partition)))
    for (const name of this.#fetchStates.keys()) if (!names.has(name)) this.#fetchStates.delete(name)
    const added = partitions.filter(it => this.find(it) === undefined)
    for (const it of added) this.#fetchStates.set(partitionName(it.topic, it.partition), createFetchState(it))
    return added
  }

  remove(partitions: readonly TopicPartition[]): void {
    for (const it of partitions) this.#fetchStates.delete(partitionName(it.topic, it.partition))
  }

  /** Moves to an offset, and discards the prefetched records. An undefined offset means that the position has to be looked up. */
  seek(fetchState: PartitionFetchState, offset: number | undefined): void {
    fetchState.turn++
    fetchState.position = offset
    fetchState.fetchFrom = offset ?? -1
    fetchState.fetched.length = 0
    fetchState.notBeforeMs = 0
  }

  /** Moves the partition to the end of `all()`. Called after its records were returned, so that the other partitions come first. */
  moveToEnd(fetchState: PartitionFetchState): void {
    const name = partitionName(fetchState.topic, fetchState.partition)
    this.#fetchStates.delete(name)
    this.#fetchStates.set(name, fetchState)
  }

  /** The offsets to commit, for partitions with a known position. */
  toCommit(): readonly (TopicPartition & { readonly offset: number })[] {
    return this.all().flatMap(({ topic, partition, position }) =>
      position === undefined ? [] : [{ topic, partition, offset: position }],
    )
  }
}

const createFetchState = ({ topic, partition }: TopicPartition): PartitionFetchState => ({
  topic,
  partition,
  position: undefined,
  fetchFrom: -1,
  fetched: [],
  isPaused: false,
  preferred: undefined,
  notBeforeMs: 0,
  turn: 0,
  requestedInTurn: -1,
})
