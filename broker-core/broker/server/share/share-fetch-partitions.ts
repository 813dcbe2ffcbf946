// Tracks which partitions of a share session one ShareFetch request can use, and which have an error. The session has an `entry` for each
// partition. `entry.share` is its *share partition*: the group's state of that partition's records, which the leader loads and keeps.
// Once a partition has an error, it is not used again during this request.

import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { Deliveries } from '../../share/deliveries.ts'
import type { SharePartition } from '../../share/share-partition.ts'
import type { SessionEntry } from '../../share/share-sessions.ts'
import { findLeaderReplica, type ShareCaller, type ShareDeps } from './share-requests.ts'

export class ShareFetchPartitions {
  readonly entries: readonly SessionEntry[]
  readonly #deps: ShareDeps
  /** The group member that sent the request. */
  readonly #caller: ShareCaller
  readonly #errors = new Map<SessionEntry, KafkaErrorName>()

  constructor(deps: ShareDeps, caller: ShareCaller, entries: readonly SessionEntry[]) {
    this.entries = entries
    this.#deps = deps
    this.#caller = caller
  }

  get errors(): ReadonlyMap<SessionEntry, KafkaErrorName> {
    return this.#errors
  }

  /** Attaches each entry to its share partition and starts loading that partition's state, or records why that is not possible. */
  attachAll(): void {
    for (const entry of this.entries) this.#attach(entry)
  }

  #attach(entry: SessionEntry): void {
    // A string is the name of an error.
    const replicaOrError = findLeaderReplica(this.#deps, this.#caller, entry)
    // The share partition from an earlier request is outdated if it was closed, or if its replica can no longer be used.
    if (entry.share !== undefined && (entry.share.isClosed || entry.share.replica !== replicaOrError)) {
      entry.share.detach()
      entry.share = undefined
    }
    if (typeof replicaOrError === 'string') {
      this.#errors.set(entry, replicaOrError)
      return
    }
    entry.share ??= this.#deps.shares.attach(this.#caller.groupId, replicaOrError)
    if (entry.share === undefined) this.#errors.set(entry, 'NOT_LEADER_OR_FOLLOWER')
    else entry.share.load()
  }

  /** Checks the partitions again, because the broker can lose leadership, or the user a permission, while a fetch is waiting. */
  recordNewErrors(): void {
    for (const entry of this.entries) {
      const error = entry.share === undefined ? undefined : this.#findError(entry, entry.share)
      if (error !== undefined) this.#errors.set(entry, error)
    }
  }

  #findError(entry: SessionEntry, share: SharePartition): KafkaErrorName | undefined {
    const replicaOrError = findLeaderReplica(this.#deps, this.#caller, entry)
    if (typeof replicaOrError === 'string') return replicaOrError
    return share.isClosed ? 'NOT_LEADER_OR_FOLLOWER' : share.loadError
  }

  /** Returns the share partitions that have no error. */
  listUsable(): SharePartition[] {
    return this.entries.flatMap(entry => (entry.share === undefined || this.#errors.has(entry) ? [] : [entry.share]))
  }

  /** Returns the object from which the partition's records are acquired. Undefined after an error, and until its state is loaded. */
  findDeliveries(entry: SessionEntry): Deliveries | undefined {
    return this.#errors.has(entry) ? undefined : entry.share?.deliveries
  }
}
