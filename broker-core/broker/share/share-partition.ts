import type { CancelTimer } from '../../kafka/env/clock.ts'
import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { SharePartitionId } from '../coordinator/share-state/store.ts'
import { WatchList } from '../replication/delayed/watch-list.ts'
import type { Partition } from '../replication/partition.ts'
import { Deliveries, type SharePorts } from './deliveries.ts'
import { ShareActivityLog } from './activity-log.ts'
import { Ledger } from './ledger.ts'
import { ShareLog } from './share-log.ts'

/** After its last share session has closed, a partition is kept this long, so that the user can still inspect its history. */
const keptWithoutSessionsMs = 600_000

/** Maps an error from reading the share state to the error for ShareFetch. Other errors are transient, and are not passed to clients. */
const fetchErrorsByStoreError: Partial<Record<KafkaErrorName, KafkaErrorName>> = {
  FENCED_LEADER_EPOCH: 'NOT_LEADER_OR_FOLLOWER',
  UNKNOWN_TOPIC_OR_PARTITION: 'UNKNOWN_TOPIC_OR_PARTITION',
  INVALID_REQUEST: 'UNKNOWN_SERVER_ERROR',
  GROUP_ID_NOT_FOUND: 'UNKNOWN_SERVER_ERROR',
}

/**
 * One partition of one share group, on the partition's leader. It loads the state that the share coordinator has stored, and creates
 * `Deliveries` from it, which hand out records to members and track each record's state in a `Ledger`. If the stored state may have been
 * replaced, the deliveries are ended, and the state is loaded again.
 */
export class SharePartition {
  readonly id: SharePartitionId
  readonly replica: Partition
  /** Notified when records may have become available, and when loading ends. */
  readonly changed = new WatchList()
  leaderEpoch: number
  /**
   * If true, a group without a stored start offset begins at `earliest`, whatever its config says. It is set after the reset of a test
   * cluster has recreated the topic, because `latest` would miss the first records of the next test.
   */
  beginsAtLogStart = false
  readonly #ports: SharePorts
  readonly #log: ShareLog
  readonly #onIdle: () => void
  #deliveries: Deliveries | undefined
  #isLoading = false
  #isClosed = false
  #loadError: KafkaErrorName | undefined
  #sessionCount = 0
  #cancelIdleTimer: CancelTimer | undefined

  /** `onIdle` is called when no session is using the partition any more, so that it can be discarded. */
  constructor(groupId: string, replica: Partition, ports: SharePorts, onIdle: () => void) {
    this.id = { groupId, topicId: replica.topicId, partition: replica.partition }
    this.replica = replica
    this.leaderEpoch = replica.leaderEpoch
    this.#ports = ports
    this.#log = new ShareLog(replica)
    this.#onIdle = onIdle
  }

  /** Undefined until the state is loaded. */
  get deliveries(): Deliveries | undefined {
    return this.#deliveries?.isEnded === false ? this.#deliveries : undefined
  }
  get isLoading(): boolean {
    return this.#isLoading
  }
  get isClosed(): boolean {
    return this.#isClosed
  }
  get loadError(): KafkaErrorName | undefined {
    return this.#loadError
  }

  /**
   * Adds a share session. A leader is not told when the offsets of an empty group are altered or deleted (SH-11), so it checks now.
   * Deliveries that are at rest, with nothing in flight or unsaved, are ended so that the state is reloaded. Others are stored instead.
   */
  attach(): void {
    this.#sessionCount++
    this.#cancelIdleTimer?.()
    if (this.deliveries?.isAtRest === false) this.deliveries.store()
    else this.deliveries?.end()
  }

  detach(): void {
    this.#sessionCount--
    if (this.#sessionCount > 0 || this.#isClosed) return
    this.#cancelIdleTimer = this.#ports.timers.after(this.#deliveries === undefined ? 0 : keptWithoutSessionsMs, this.#onIdle)
  }

  /** Starts to load the state, unless it is already loaded or loading. */
  load(): void {
    if (this.deliveries !== undefined || this.#isLoading || this.#isClosed) return
    this.#isLoading = true
    this.#loadError = undefined
    this.#load().catch(this.#ports.bug)
  }

  /** For the reset of a test cluster: treats the records before `offset` as finished, and clears the history. */
  continueAt(offset: number): void {
    this.deliveries?.ledger.forgetBefore(offset)
    this.deliveries?.history.clear()
    this.deliveries?.store()
    this.changed.notify()
  }

  close(): void {
    this.#isClosed = true
    this.#cancelIdleTimer?.()
    this.#deliveries?.end()
    this.changed.notify()
  }

  async #load(): Promise<void> {
    const stored = await this.#ports.store.read(this.id, this.leaderEpoch)
    this.#isLoading = false
    if (this.#isClosed) return
    if (stored.error === 'NONE') {
      const isNew = stored.startOffset < 0
      const settings = this.#ports.settingsOf(this.id.groupId)
      const offsetReset = this.beginsAtLogStart ? 'earliest' : settings.offsetReset
      const startOffset = isNew
        ? this.#log.firstOffsetOf({ ...settings, offsetReset }, this.#ports.clock.nowMs())
        : stored.startOffset
      // The offset is undefined if the log cannot tell it yet. The next `load` tries again.
      if (startOffset !== undefined) this.#startDeliveries(new Ledger({ ...stored, startOffset }), stored.stateEpoch, isNew)
    } else this.#loadError = fetchErrorsByStoreError[stored.error]
    this.changed.notify()
  }

  #startDeliveries(ledger: Ledger, stateEpoch: number, isNew: boolean): void {
    const previous = this.#deliveries
    const isSameState = previous?.stateEpoch === stateEpoch && previous.ledger.startOffset === ledger.startOffset
    const history = isSameState ? previous.history : new ShareActivityLog()
    this.#deliveries = new Deliveries({ partition: this, log: this.#log, ledger, stateEpoch, history }, this.#ports)
    // A new start offset is stored at once. Otherwise the next leader would pick a later `latest`, and the group would skip records.
    if (isNew || !this.#deliveries.isAtRest) this.#deliveries.store()
  }
}
