// Gets the records for one ShareFetch request (KIP-932), in three steps:
// 1. Attach each partition of the share session to its share partition, which tracks the state of the group's records.
// 2. Acquire records for the member, and wait up to `max_wait_ms` if there are too few.
// 3. Write the share state to the share coordinator. That fails if another broker has become the leader, so it confirms the leadership.
//    Only then are the records delivered. If the write fails, they are released again.

import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf } from '../../../kafka/protocol/api.ts'
import type { shareFetch } from '../../../kafka/protocol/messages/78-share-fetch.ts'
import { waitForPartitions } from '../../replication/delayed/wait-for.ts'
import type { Acquisition } from '../../share/acquisition.ts'
import type { Deliveries } from '../../share/deliveries.ts'
import type { SharePartition } from '../../share/share-partition.ts'
import type { SessionEntry, ShareSession } from '../../share/share-sessions.ts'
import { findLeaderReplica, type PartitionId, type ShareCaller, type ShareDeps } from './share-requests.ts'

type Request = RequestOf<typeof shareFetch>

/** The result for one partition: either acquired records or an error. */
export interface Fetched extends PartitionId {
  readonly error: KafkaErrorName
  readonly acquisition?: Acquisition
}

/** The records that this request has acquired in one partition. */
interface Acquired {
  /** The partition's entry in the share session. */
  readonly entry: SessionEntry
  /** The share partition's in-flight records, and the members that hold them. */
  readonly deliveries: Deliveries
  readonly acquisition: Acquisition
}

interface AcquiredWithConfirmation extends Acquired {
  /** Resolves to whether the share state was written. */
  readonly isConfirmed: Promise<boolean>
}

export const acquireModes = { batchOptimized: 0, recordLimit: 1 } as const

/** Even a fetch with no wait time gives a share partition this long to load its state, so that a session's first fetch finds records. */
const loadWaitMs = 500
const emptyAcquisitionPauseMs = 5

export class ShareFetching {
  readonly #deps: ShareDeps
  readonly #caller: ShareCaller
  readonly #session: ShareSession
  readonly #request: Request
  /** The session's partitions. Their order rotates with each request, so that none is starved. */
  readonly #entries: readonly SessionEntry[]
  readonly #errors = new Map<SessionEntry, KafkaErrorName>()

  constructor(deps: ShareDeps, caller: ShareCaller, session: ShareSession, request: Request) {
    this.#deps = deps
    this.#caller = caller
    this.#session = session
    this.#request = request
    this.#entries = session.entriesInTurn()
  }

  /**
   * Returns the partitions that have records or an error. `acknowledged` resolves when the acknowledgements of the same request are
   * stored. The response has to wait for that, and the lock timeouts of the new records start only afterwards.
   */
  async run(acknowledged: Promise<unknown>): Promise<Fetched[]> {
    for (const entry of this.#entries) this.#attachSharePartition(entry)
    const acquired = await this.#acquireOrWait()
    const [confirmations] = await Promise.all([Promise.all(acquired.map(({ isConfirmed }) => isConfirmed)), acknowledged])
    const results: Fetched[] = []
    for (const [index, { acquisition, deliveries, entry }] of acquired.entries()) {
      const canDeliver = confirmations[index] === true && !deliveries.isEnded && !this.#session.isEnded
      if (canDeliver) {
        // This starts the timeout of the acquisition lock.
        deliveries.handOver(acquisition, this.#caller)
        results.push({ topicId: entry.topicId, partition: entry.partition, error: 'NONE', acquisition })
      } else {
        deliveries.takeBack(acquisition)
      }
    }
    for (const [{ topicId, partition }, error] of this.#errors) results.push({ topicId, partition, error })
    return results
  }

  /** Sets `entry.share` to the share partition and starts loading its state, or records why that is not possible. */
  #attachSharePartition(entry: SessionEntry): void {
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

  async #acquireOrWait(): Promise<AcquiredWithConfirmation[]> {
    const { clock, timers } = this.#deps
    const startMs = clock.monotonicMs()
    while (!this.#session.isEnded) {
      this.#recordErrors()
      const isLoading = this.#listUsableSharePartitions().some(share => share.isLoading)
      const waitMsMax = Math.max(this.#request.maxWaitMs, isLoading ? loadWaitMs : 0)
      const remainingMs = startMs + waitMsMax - clock.monotonicMs()
      if (this.#mustRespondNow(remainingMs, isLoading)) return requestConfirmations(this.#acquire())
      if (this.#hasMinBytes()) {
        const acquired = this.#acquire()
        if (acquired.length > 0) return requestConfirmations(acquired)
        // The available bytes had no records to deliver, as with transaction markers, and `#acquire` has moved past them. If there are
        // more bytes after them, let other work run and then retry.
        if (this.#hasMinBytes()) {
          await new Promise<void>(resolve => timers.after(emptyAcquisitionPauseMs, resolve))
          continue
        }
      }
      await this.#waitForChange(remainingMs, isLoading)
    }
    return []
  }

  /** An error is returned without waiting for records, unless another share partition is still loading its state. */
  #mustRespondNow(remainingMs: number, isLoading: boolean): boolean {
    const hasErrorToReturn = this.#errors.size > 0 && !isLoading
    return remainingMs <= 0 || this.#entries.length === 0 || hasErrorToReturn
  }

  /** Waits until there are enough bytes, loading has finished, the session or a share partition has closed, or the time is up. */
  #waitForChange(timeoutMs: number, wasLoading: boolean): Promise<void> {
    const shares = this.#listUsableSharePartitions()
    const hasLoaded = () => wasLoading && !shares.some(({ isLoading }) => isLoading)
    const shouldWake = () =>
      this.#session.isEnded || hasLoaded() || shares.some(({ isClosed }) => isClosed) || this.#hasMinBytes()
    const wakeUpSources = [this.#session.ended, ...shares.flatMap(({ changed, replica }) => [changed, replica.watermarkMoved])]
    return waitForPartitions(shouldWake, wakeUpSources, Math.ceil(timeoutMs), this.#deps.timers)
  }

  /** Checks the partitions again, because the broker can lose leadership, or the user a permission, while a fetch is waiting. */
  #recordErrors(): void {
    for (const entry of this.#entries) {
      const { share } = entry
      if (share === undefined) continue
      const replicaOrError = findLeaderReplica(this.#deps, this.#caller, entry)
      const shareError = share.isClosed ? 'NOT_LEADER_OR_FOLLOWER' : share.loadError
      const error = typeof replicaOrError === 'string' ? replicaOrError : shareError
      if (error !== undefined) this.#errors.set(entry, error)
    }
  }

  /** Returns the share partitions that have no error. One with an error would wake the waiting fetch at once, and cause a busy loop. */
  #listUsableSharePartitions(): SharePartition[] {
    return this.#entries.flatMap(entry => (this.#errors.has(entry) ? [] : (entry.share ?? [])))
  }

  #findDeliveries(entry: SessionEntry): Deliveries | undefined {
    return this.#errors.has(entry) ? undefined : entry.share?.deliveries
  }

  /** Whether the partitions together have at least `min_bytes` available to acquire. */
  #hasMinBytes(): boolean {
    const { maxBytes, maxRecords, minBytes } = this.#request
    if (maxRecords <= 0 || maxBytes <= 0) return false
    let missingBytes = Math.max(1, Math.min(minBytes, maxBytes))
    for (const entry of this.#entries) {
      missingBytes -= this.#findDeliveries(entry)?.bytesAvailable(missingBytes) ?? 0
      if (missingBytes <= 0) return true
    }
    return false
  }

  #acquire(): Acquired[] {
    const { batchSize, maxBytes, maxRecords, shareAcquireMode } = this.#request
    const acquired: Acquired[] = []
    let remainingRecords = maxRecords
    let remainingBytes = Math.min(maxBytes, this.#deps.maxBytes)
    for (const entry of this.#entries) {
      const deliveries = this.#findDeliveries(entry)
      if (deliveries === undefined || remainingRecords <= 0 || remainingBytes <= 0) continue
      // In record-limit mode, `max_records` is a strict limit. Otherwise whole batches may exceed it.
      const isStrict = shareAcquireMode === acquireModes.recordLimit
      const limits = {
        records: remainingRecords,
        bytes: remainingBytes,
        atLeastOneBatch: acquired.length === 0,
        isStrict,
        batchSize,
      }
      const acquisition = deliveries.acquire(this.#caller.memberId, limits)
      if (acquisition.recordCount > 0) acquired.push({ entry, deliveries, acquisition })
      remainingRecords -= acquisition.recordCount
      remainingBytes -= acquisition.sizeBytes
    }
    return acquired
  }
}

/**
 * Starts the writes of step 3. This must run in the same turn of the event loop as the acquisition, so that it can share a write with the
 * request's acknowledgements.
 */
const requestConfirmations = (acquired: readonly Acquired[]): AcquiredWithConfirmation[] =>
  acquired.map(it => ({ ...it, isConfirmed: it.deliveries.confirm() }))
