import type { CancelTimer } from '../../kafka/env/clock.ts'
import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { SharePartitionId } from '../coordinator/share-state/store.ts'
import { WatchList } from '../replication/delayed/watch-list.ts'
import type { Partition } from '../replication/partition.ts'
import { Deliveries, type SharePorts } from './deliveries.ts'
import { ShareActivityLog } from './activity-log.ts'
import { Ledger } from './ledger.ts'
import { ShareLog } from './share-log.ts'

/** Without a session, the history of a partition stays this long for those who want to know why its workers are gone. */
const keptWithoutSessionsMs = 600_000

/** What a fetch is told when the state cannot be read. Other failures pass, and clients do not expect them from a fetch. */
const fetchErrors: Partial<Record<KafkaErrorName, KafkaErrorName>> = {
  FENCED_LEADER_EPOCH: 'NOT_LEADER_OR_FOLLOWER',
  UNKNOWN_TOPIC_OR_PARTITION: 'UNKNOWN_TOPIC_OR_PARTITION',
  INVALID_REQUEST: 'UNKNOWN_SERVER_ERROR',
  GROUP_ID_NOT_FOUND: 'UNKNOWN_SERVER_ERROR',
}

/** One partition of one share group at its leader. It loads the stored state, and loads it anew when that was replaced. */
export class SharePartition {
  readonly id: SharePartitionId
  readonly replica: Partition
  /** Notified when records may have become available, and when loading ends. */
  readonly changed = new WatchList()
  leaderEpoch: number
  /** Without a stored start offset. A reset has created the topic anew, and `latest` would miss the first records of the next test. */
  beginsAtLogStart = false
  readonly #ports: SharePorts
  readonly #log: ShareLog
  readonly #onIdle: () => void
  #deliveries: Deliveries | undefined
  #isLoading = false
  #isClosed = false
  #loadError: KafkaErrorName | undefined
  #sessions = 0
  #cancelIdle: CancelTimer | undefined

  /** `onIdle` is called when it is no longer needed. */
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
   * A session begins to read it. Nobody tells a leader that the offsets of an empty group were altered or deleted (SH-11), so this
   * is the moment to look.
   */
  attach(): void {
    this.#sessions++
    this.#cancelIdle?.()
    if (this.deliveries?.isAtRest === false) this.deliveries.store()
    else this.deliveries?.end()
  }

  detach(): void {
    if (--this.#sessions > 0 || this.#isClosed) return
    this.#cancelIdle = this.#ports.timers.after(this.#deliveries === undefined ? 0 : keptWithoutSessionsMs, this.#onIdle)
  }

  /** Begins to load the state, unless it is there. */
  load(): void {
    if (this.deliveries !== undefined || this.#isLoading || this.#isClosed) return
    this.#isLoading = true
    this.#loadError = undefined
    this.#load().catch(this.#ports.bug)
  }

  /** A test cluster is reset: the records before `offset` are done, and their history is forgotten. */
  continueAt(offset: number): void {
    this.deliveries?.ledger.forgetBefore(offset)
    this.deliveries?.history.clear()
    this.deliveries?.store()
    this.changed.notify()
  }

  close(): void {
    this.#isClosed = true
    this.#cancelIdle?.()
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
      if (startOffset !== undefined) this.#begin(new Ledger({ ...stored, startOffset }), stored.stateEpoch, isNew)
    } else this.#loadError = fetchErrors[stored.error]
    this.changed.notify()
  }

  #begin(ledger: Ledger, stateEpoch: number, isNew: boolean): void {
    const before = this.#deliveries
    const goesOn = before?.stateEpoch === stateEpoch && before.ledger.startOffset === ledger.startOffset
    const history = goesOn ? before.history : new ShareActivityLog()
    this.#deliveries = new Deliveries({ partition: this, log: this.#log, ledger, stateEpoch, history }, this.#ports)
    // Stored at once: a later leader would choose a later `latest`, and the records in between would be lost to the group.
    if (isNew || !this.#deliveries.isAtRest) this.#deliveries.store()
  }
}
