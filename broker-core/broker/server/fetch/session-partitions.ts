import { ByPartition } from '../../../kafka/model/by-partition.ts'
import { WatchList } from '../../replication/delayed/watch-list.ts'
import type { PartitionAddress } from '../partition-access.ts'

/** The fetch parameters of one partition. An incremental fetch session caches them between requests (KIP-227). */
export interface FetchTarget extends PartitionAddress {
  readonly currentLeaderEpoch: number
  readonly fetchOffset: number
  readonly lastFetchedEpoch: number
  readonly logStartOffset: number
  readonly maxBytes: number
}

/** The part of a response that is compared with the previous one (FS-03). */
export interface FetchedState {
  readonly errorCode: number
  readonly highWatermark: number
  readonly lastStableOffset: number
  readonly logStartOffset: number
}

/** One partition of a fetch, and the state that was last sent to the client. The offsets are -1 until something is sent. */
export interface FetchEntry {
  target: FetchTarget
  highWatermark: number
  lastStableOffset: number
  logStartOffset: number
  hadError: boolean
  /** FETCH-08: the name that the topic id had when the session first served it. */
  topicName: string | undefined
  /** Responses are filled in ascending order of rank (FS-07). */
  rank: number
  /** Set while the partition is watched: the `WatchList`s of its replica, and the callback that was added to them. */
  watching: { readonly lists: readonly WatchList[]; readonly onReplicaChange: () => void } | undefined
}

export const unsentEntry = (target: FetchTarget, rank = 0): FetchEntry => ({
  target,
  highWatermark: -1,
  lastStableOffset: -1,
  logStartOffset: -1,
  hadError: false,
  topicName: undefined,
  rank,
  watching: undefined,
})

/**
 * The partitions of one fetch session. A fetch reads only those that are "awake". An idle partition "sleeps" until its replica reports a
 * change or the client lists it in a request again, so a fetch costs the same whether the session has ten partitions or ten thousand.
 *
 * A change travels through two `WatchList`s, which are lists of callbacks that `notify` calls synchronously. The replica notifies one of
 * its lists, which the session has joined in `watch`. The session then wakes the partition and notifies its own list, `changed`, which a
 * waiting fetch has joined.
 */
export class SessionPartitions {
  /** Notified when the replica of a watched partition changes. A waiting fetch joins this list only. */
  readonly changed = new WatchList()
  /** The partition that has changed. It is set only during that notification, so that the fetch need not check all the others. */
  changedEntry: FetchEntry | undefined
  /** Whether the client identifies topics by id rather than by name. */
  readonly #byId: boolean
  readonly #all = new ByPartition<FetchEntry>()
  readonly #awake = new Set<FetchEntry>()
  /** Caches the awake partitions, sorted by rank. Undefined after a change. */
  #sortedAwake: readonly FetchEntry[] | undefined
  #lastRank = 0
  #isClosed = false

  constructor(byId: boolean) {
    this.#byId = byId
  }

  get size(): number {
    return this.#all.size
  }

  /** Adds a partition or updates its fetch parameters, and wakes it. */
  put(target: FetchTarget): void {
    const existing = this.#all.get(this.#getTopicKey(target), target.partition)
    const entry = existing ?? unsentEntry(target, ++this.#lastRank)
    if (existing === undefined) this.#all.set(this.#getTopicKey(target), target.partition, entry)
    entry.target = target
    this.#wake(entry)
  }

  delete(at: Omit<PartitionAddress, 'byId'>): void {
    const entry = this.#all.get(this.#getTopicKey(at), at.partition)
    if (entry === undefined) return
    this.#all.delete(this.#getTopicKey(at), at.partition)
    this.sleep(entry)
    unwatch(entry)
  }

  /** The partitions that do not sleep, in the order in which the response is filled (FS-07). */
  awake(): readonly FetchEntry[] {
    return (this.#sortedAwake ??= [...this.#awake].sort((one, other) => one.rank - other.rank))
  }

  wakeAll(): void {
    for (const entry of this.#all.values()) this.#wake(entry)
  }

  /** Call `watch` first. Otherwise, only `wakeAll` and `put` can wake the partition again. */
  sleep(entry: FetchEntry): void {
    if (this.#awake.delete(entry)) this.#sortedAwake = undefined
  }

  /** Wakes the partition whenever one of `lists`, which belong to its replica, is notified. */
  watch(entry: FetchEntry, lists: readonly WatchList[]): void {
    // Each replica has its own lists, so the first one tells whether this is still the same replica.
    const isAlreadyWatched = entry.watching?.lists[0] === lists[0]
    if (this.#isClosed || isAlreadyWatched) return
    unwatch(entry)
    const onReplicaChange = (): void => this.#onReplicaChange(entry)
    for (const list of lists) list.join(onReplicaChange)
    entry.watching = { lists, onReplicaChange }
  }

  #onReplicaChange(entry: FetchEntry): void {
    // A notification that is already running also calls the callbacks that have been removed in the meantime.
    if (entry.watching === undefined) return
    this.#wake(entry)
    const isFetchWaiting = this.changed.size > 0
    // The client may be gone, so the watch ends. The partition is awake now, so the next fetch reads it anyway.
    if (!isFetchWaiting) return unwatch(entry)
    this.changedEntry = entry
    this.changed.notify()
    this.changedEntry = undefined
  }

  /**
   * FS-03: returns whether the partition belongs in an incremental response, and if so, stores `state` in `entry` as sent. It belongs
   * there if an offset has changed, if it has an error or had one last time, or if it `hasNews`: records, a diverging epoch or a preferred
   * read replica.
   */
  noteSent(entry: FetchEntry, state: FetchedState, hasNews: boolean): boolean {
    const hasSameOffsets =
      state.highWatermark === entry.highWatermark &&
      state.lastStableOffset === entry.lastStableOffset &&
      state.logStartOffset === entry.logStartOffset
    const hasError = state.errorCode !== 0
    const mustSend = !hasSameOffsets || hasError || entry.hadError || hasNews
    if (!mustSend) return false
    entry.highWatermark = state.highWatermark
    entry.lastStableOffset = state.lastStableOffset
    entry.logStartOffset = state.logStartOffset
    entry.hadError = hasError
    // A partition that has been served moves to the end of the order, so that it cannot starve the others.
    if (hasNews && entry.rank < this.#lastRank) {
      entry.rank = ++this.#lastRank
      this.#sortedAwake = undefined
    }
    return true
  }

  /** Stops watching all partitions. A fetch that is still waiting is not notified, and ends at its deadline. */
  close(): void {
    this.#isClosed = true
    for (const entry of this.#all.values()) unwatch(entry)
  }

  #wake(entry: FetchEntry): void {
    if (this.#awake.has(entry)) return
    this.#awake.add(entry)
    this.#sortedAwake = undefined
  }

  #getTopicKey(at: Omit<PartitionAddress, 'byId'>): string {
    return this.#byId ? at.topicId : at.topic
  }
}

function unwatch(entry: FetchEntry): void {
  const { watching } = entry
  if (watching === undefined) return
  for (const list of watching.lists) list.leave(watching.onReplicaChange)
  entry.watching = undefined
}
