import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf } from '../../../kafka/protocol/api.ts'
import type { shareFetch } from '../../../kafka/protocol/messages/78-share-fetch.ts'
import { waitForPartitions } from '../../replication/delayed/wait-for.ts'
import type { Acquisition } from '../../share/acquisition.ts'
import type { Deliveries } from '../../share/deliveries.ts'
import type { SharePartition } from '../../share/share-partition.ts'
import type { SessionEntry, ShareSession } from '../../share/share-sessions.ts'
import { ledReplica, type PartitionId, type ShareCaller, type ShareDeps } from './share-requests.ts'

type Request = RequestOf<typeof shareFetch>

export interface Fetched extends PartitionId {
  readonly error: KafkaErrorName
  readonly acquisition?: Acquisition
}

interface Taken {
  readonly entry: SessionEntry
  readonly deliveries: Deliveries
  readonly acquisition: Acquisition
}

export const acquireModes = { batchOptimized: 0, recordLimit: 1 } as const

/** Even a fetch that does not want to wait gives a state this long to load, so that the first one of a session finds records. */
const loadWaitMs = 500
const skipPauseMs = 5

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
    const taken = await this.#acquireOrWait()
    const [confirmed] = await Promise.all([Promise.all(taken.map(({ isConfirmed }) => isConfirmed)), acknowledged])
    const sent = taken.filter(({ acquisition, deliveries }, index) => {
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

  async #acquireOrWait(): Promise<(Taken & { readonly isConfirmed: Promise<boolean> })[]> {
    const { clock, timers } = this.#deps
    const startMs = clock.monotonicMs()
    for (;;) {
      if (this.#session.isEnded) return []
      this.#noteErrors()
      const isLoading = this.#usableShares().some(share => share.isLoading)
      const leftMs = startMs + Math.max(this.#request.maxWaitMs, isLoading ? loadWaitMs : 0) - clock.monotonicMs()
      const isLast = leftMs <= 0 || this.#entries.length === 0 || (this.#errors.size > 0 && !isLoading)
      const mayAcquire = isLast || this.#hasEnough()
      const taken = mayAcquire ? this.#acquire() : []
      // Asked in this very turn, so that it shares the write of the acknowledgements.
      if (isLast || taken.length > 0) return taken.map(it => ({ ...it, isConfirmed: it.deliveries.confirm() }))
      // If there seem to be records although none was taken, only offsets without any were passed. Others get their turn first.
      if (mayAcquire && this.#hasEnough()) await new Promise<void>(resolve => timers.after(skipPauseMs, resolve))
      else await this.#waitForNews(leftMs, isLoading)
    }
  }

  #waitForNews(timeoutMs: number, wasLoading: boolean): Promise<void> {
    const shares = this.#usableShares()
    const hasLoaded = () => wasLoading && !shares.some(({ isLoading }) => isLoading)
    const hasNews = () => this.#session.isEnded || hasLoaded() || shares.some(({ isClosed }) => isClosed) || this.#hasEnough()
    const lists = [this.#session.ended, ...shares.flatMap(({ changed, replica }) => [changed, replica.watermarkMoved])]
    return waitForPartitions(hasNews, lists, Math.ceil(timeoutMs), this.#deps.timers)
  }

  /** Leadership and permissions may end while a fetch waits. */
  #noteErrors(): void {
    for (const entry of this.#entries) {
      const { share } = entry
      if (share === undefined) continue
      const replica = ledReplica(this.#deps, this.#caller, entry)
      const error = typeof replica === 'string' ? replica : share.isClosed ? 'NOT_LEADER_OR_FOLLOWER' : share.loadError
      if (error !== undefined) this.#errors.set(entry, error)
    }
  }

  /** A partition whose error is noted has no more news. Waiting for it would end at once, again and again. */
  #usableShares(): SharePartition[] {
    return this.#entries.flatMap(entry => (this.#errors.has(entry) ? [] : (entry.share ?? [])))
  }

  #deliveriesOf(entry: SessionEntry): Deliveries | undefined {
    return this.#errors.has(entry) ? undefined : entry.share?.deliveries
  }

  #hasEnough(): boolean {
    const { maxBytes, maxRecords, minBytes } = this.#request
    if (maxRecords <= 0 || maxBytes <= 0) return false
    let missing = Math.max(1, Math.min(minBytes, maxBytes))
    return this.#entries.some(entry => (missing -= this.#deliveriesOf(entry)?.bytesAvailable(missing) ?? 0) <= 0)
  }

  #acquire(): Taken[] {
    const { batchSize, maxBytes, maxRecords, shareAcquireMode } = this.#request
    const taken: Taken[] = []
    let records = maxRecords
    let bytes = Math.min(maxBytes, this.#deps.maxBytes)
    for (const entry of this.#entries) {
      const deliveries = this.#deliveriesOf(entry)
      if (deliveries === undefined || records <= 0 || bytes <= 0) continue
      const isStrict = shareAcquireMode === acquireModes.recordLimit
      const wanted = { records, bytes, atLeastOneBatch: taken.length === 0, isStrict, batchSize }
      const acquisition = deliveries.acquire(this.#caller.memberId, wanted)
      if (acquisition.recordCount > 0) taken.push({ entry, deliveries, acquisition })
      records -= acquisition.recordCount
      bytes -= acquisition.sizeBytes
    }
    return taken
  }
}
