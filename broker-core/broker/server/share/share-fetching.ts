import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf } from '../../../kafka/protocol/api.ts'
import type { shareFetch } from '../../../kafka/protocol/messages/78-share-fetch.ts'
import { waitForPartitions } from '../../replication/delayed/wait-for.ts'
import type { Acquisition } from '../../share/acquisition.ts'
import type { Deliveries } from '../../share/deliveries.ts'
import type { SharePartition } from '../../share/share-partition.ts'
import type { SessionEntry, ShareSession } from '../../share/share-sessions.ts'
import { ledReplica, type PartitionId, type ShareCaller, type ShareDeps } from './share-requests.ts'

// Gets the records for a ShareFetch request (KIP-932). A session has one *entry* per partition, whose `share` is the share partition.
// Its `deliveries` track which records are acquired by whom. An *acquisition* is what this request has acquired in one partition.
// It is handed over to the member once the pending state changes have been written (*confirmed*), and otherwise taken back.
// `ledReplica` returns the leader replica, or the name of an error.

type Request = RequestOf<typeof shareFetch>

export interface Fetched extends PartitionId {
  readonly error: KafkaErrorName
  readonly acquisition?: Acquisition
}

interface Acquired {
  readonly entry: SessionEntry
  readonly deliveries: Deliveries
  readonly acquisition: Acquisition
}

export const acquireModes = { batchOptimized: 0, recordLimit: 1 } as const

/** Even a fetch with no wait time gives a share partition this long to load its state, so that a session's first fetch finds records. */
const loadWaitMs = 500
const emptyAcquisitionPauseMs = 5

/** The part of one ShareFetch that gets records: it acquires, waits if there are none, and hands them over. */
export class ShareFetching {
  readonly #deps: ShareDeps
  readonly #caller: ShareCaller
  readonly #session: ShareSession
  readonly #request: Request
  readonly #entries: readonly SessionEntry[]
  readonly #errors = new Map<SessionEntry, KafkaErrorName>()

  constructor(deps: ShareDeps, caller: ShareCaller, session: ShareSession, request: Request) {
    this.#deps = deps
    this.#caller = caller
    this.#session = session
    this.#request = request
    this.#entries = session.entriesInTurn()
  }

  /** The partitions with records or an error. Locks begin after `acknowledged`, because the response waits for that too. */
  async run(acknowledged: Promise<unknown>): Promise<Fetched[]> {
    for (const entry of this.#entries) this.#open(entry)
    const acquired = await this.#acquireOrWait()
    const [confirmed] = await Promise.all([Promise.all(acquired.map(({ isConfirmed }) => isConfirmed)), acknowledged])
    const sent = acquired.filter(({ acquisition, deliveries }, index) => {
      const isSent = confirmed[index] === true && !deliveries.isEnded && !this.#session.isEnded
      if (isSent) deliveries.handOver(acquisition, this.#caller)
      else deliveries.takeBack(acquisition)
      return isSent
    })
    return [
      ...sent.map(({ acquisition, entry: { topicId, partition } }) => ({
        topicId,
        partition,
        error: 'NONE' as const,
        acquisition,
      })),
      ...[...this.#errors].map(([{ topicId, partition }, error]) => ({ topicId, partition, error })),
    ]
  }

  /** Connects the entry to its share partition, or notes why it has none. */
  #open(entry: SessionEntry): void {
    const replica = ledReplica(this.#deps, this.#caller, entry)
    if (entry.share !== undefined && (entry.share.isClosed || entry.share.replica !== replica)) {
      entry.share.detach()
      entry.share = undefined
    }
    if (typeof replica !== 'string') entry.share ??= this.#deps.shares.attach(this.#caller.groupId, replica)
    if (entry.share === undefined) this.#errors.set(entry, typeof replica === 'string' ? replica : 'NOT_LEADER_OR_FOLLOWER')
    entry.share?.load()
  }

  async #acquireOrWait(): Promise<(Acquired & { readonly isConfirmed: Promise<boolean> })[]> {
    const { clock, timers } = this.#deps
    const startMs = clock.monotonicMs()
    for (;;) {
      if (this.#session.isEnded) return []
      this.#recordErrors()
      const isLoading = this.#usableShares().some(share => share.isLoading)
      const remainingMs = startMs + Math.max(this.#request.maxWaitMs, isLoading ? loadWaitMs : 0) - clock.monotonicMs()
      const isLastAttempt = remainingMs <= 0 || this.#entries.length === 0 || (this.#errors.size > 0 && !isLoading)
      const mayAcquire = isLastAttempt || this.#hasMinBytes()
      const acquired = mayAcquire ? this.#acquire() : []
      // Confirmation is requested in this turn of the event loop, so that it shares one write with the request's acknowledgements.
      if (isLastAttempt || acquired.length > 0) return acquired.map(it => ({ ...it, isConfirmed: it.deliveries.confirm() }))
      // Bytes are available but nothing was acquired, so only offsets without records were skipped. Let other work run before retrying.
      if (mayAcquire && this.#hasMinBytes()) await new Promise<void>(resolve => timers.after(emptyAcquisitionPauseMs, resolve))
      else await this.#waitForChange(remainingMs, isLoading)
    }
  }

  #waitForChange(timeoutMs: number, wasLoading: boolean): Promise<void> {
    const shares = this.#usableShares()
    const hasLoaded = () => wasLoading && !shares.some(({ isLoading }) => isLoading)
    const shouldWake = () =>
      this.#session.isEnded || hasLoaded() || shares.some(({ isClosed }) => isClosed) || this.#hasMinBytes()
    const wakeUpSources = [this.#session.ended, ...shares.flatMap(({ changed, replica }) => [changed, replica.watermarkMoved])]
    return waitForPartitions(shouldWake, wakeUpSources, Math.ceil(timeoutMs), this.#deps.timers)
  }

  /** Leadership and permissions may end while a fetch waits. */
  #recordErrors(): void {
    for (const entry of this.#entries) {
      const { share } = entry
      if (share === undefined) continue
      const replica = ledReplica(this.#deps, this.#caller, entry)
      const shareError = share.isClosed ? 'NOT_LEADER_OR_FOLLOWER' : share.loadError
      const error = typeof replica === 'string' ? replica : shareError
      if (error !== undefined) this.#errors.set(entry, error)
    }
  }

  /** Leaves out the partitions with an error, because waiting for one of them would end at once, again and again. */
  #usableShares(): SharePartition[] {
    return this.#entries.flatMap(entry => (this.#errors.has(entry) ? [] : (entry.share ?? [])))
  }

  #deliveriesOf(entry: SessionEntry): Deliveries | undefined {
    return this.#errors.has(entry) ? undefined : entry.share?.deliveries
  }

  #hasMinBytes(): boolean {
    const { maxBytes, maxRecords, minBytes } = this.#request
    if (maxRecords <= 0 || maxBytes <= 0) return false
    let missingBytes = Math.max(1, Math.min(minBytes, maxBytes))
    for (const entry of this.#entries) {
      missingBytes -= this.#deliveriesOf(entry)?.bytesAvailable(missingBytes) ?? 0
      if (missingBytes <= 0) return true
    }
    return false
  }

  #acquire(): Acquired[] {
    const { batchSize, maxBytes, maxRecords, shareAcquireMode } = this.#request
    const acquired: Acquired[] = []
    let records = maxRecords
    let bytes = Math.min(maxBytes, this.#deps.maxBytes)
    for (const entry of this.#entries) {
      const deliveries = this.#deliveriesOf(entry)
      if (deliveries === undefined || records <= 0 || bytes <= 0) continue
      const isStrict = shareAcquireMode === acquireModes.recordLimit
      const wanted = { records, bytes, atLeastOneBatch: acquired.length === 0, isStrict, batchSize }
      const acquisition = deliveries.acquire(this.#caller.memberId, wanted)
      if (acquisition.recordCount > 0) acquired.push({ entry, deliveries, acquisition })
      records -= acquisition.recordCount
      bytes -= acquisition.sizeBytes
    }
    return acquired
  }
}
