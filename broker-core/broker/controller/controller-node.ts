import { assert } from '../../kafka/base/assert.ts'
import { lateTimerShare } from '../consensus/fetch-timeout.ts'
import type { RaftNode } from '../consensus/raft-node.ts'
import type { CancelTimer, Clock, Random, Timers } from '../../kafka/env/clock.ts'
import type { Digest } from '../../kafka/env/digest.ts'
import type { Logger } from '../../kafka/env/logger.ts'
import { bootstrapRecords } from './bootstrap-records.ts'
import type { BrokerWatch } from './broker-watch.ts'
import type { Controller, ControllerDefaults, ControllerState, ControllerDecision } from './controller.ts'
import { fenceRecords } from './decisions/broker-changes.ts'
import { balanceRecords } from './decisions/elect-leaders.ts'
import { metadataVersionOf } from './feature-levels.ts'
import { evolveImage } from './image-draft.ts'
import type { MetadataImage } from './image.ts'
import { readLogEnds } from './log-end-reports.ts'
import type { MetadataLoader } from './metadata-loader.ts'
import { encodeMetadataRecords } from './metadata-record-codec.ts'
import type { MetadataRecord } from './metadata-records.ts'
import { openSessions, type SessionBook } from './sessions.ts'

interface ControllerOptions {
  readonly raft: RaftNode
  /** The committed metadata of this node. It must subscribe to `raft` before the controller does. */
  readonly metadata: MetadataLoader
  readonly defaults: ControllerDefaults
  /**
   * The records that this node's directory was formatted with, for the first active controller of the cluster to write. If this is
   * undefined, the cluster starts with the newest feature levels.
   */
  readonly bootstrap?: readonly MetadataRecord[] | undefined
  readonly clock: Clock
  readonly timers: Timers
  readonly random: Random
  readonly digest: Digest
  readonly logger: Logger
  /** Detects at once that a broker's process has ended. Without it, the controller only notices when the session expires. */
  readonly watch?: BrokerWatch
}

/**
 * Starts the KRaft controller of one node. Call it before `raft.start()`. It becomes active when this node leads the quorum and knows
 * everything that was committed. From then on, `perform` runs a request's `decide` function, appends the metadata records that it
 * returns, and replies once they are committed. `decide` sees a metadata image that includes uncommitted records.
 */
export function startController(options: ControllerOptions): Controller {
  const { raft, clock } = options
  let active: ActiveController | undefined
  let isStopped = false
  const resign = (): void => {
    active?.resign()
    active = undefined
  }
  raft.subscribe({
    loadSnapshot() {},
    commit() {},
    leaderChanged(leaderId, epoch) {
      resign()
      if (leaderId !== raft.nodeId || isStopped) return
      active = new ActiveController(options, epoch)
      active.begin()
    },
  })
  return {
    isActive: () => active !== undefined,
    async perform<Reply>(decide: (state: ControllerState) => ControllerDecision<Reply>): Promise<Reply | undefined> {
      const controller = active
      if (controller === undefined) return undefined
      const { records, reply, kraftVersion } = decide(controller.state())
      if (kraftVersion !== undefined) {
        const upgradeProblem = raft.upgradeKRaftVersion(kraftVersion, { isTrial: false })
        assert(upgradeProblem === undefined, `controller: kraft.version was not upgraded: ${upgradeProblem}`)
      }
      // A response without records waits too, because it may be based on records that are not committed yet.
      const lastOffset = records.length === 0 ? raft.logEndOffset - 1 : controller.append(records)
      if (lastOffset === undefined) return undefined
      return (await raft.whenCommitted(lastOffset, controller.epoch)) ? reply : undefined
    },
    heartbeatReceived(request) {
      const { brokerId, brokerEpoch, currentMetadataOffset } = request
      if (active?.image.brokers.get(brokerId)?.brokerEpoch !== brokerEpoch) return
      active.inContact.add(brokerId)
      active.sessions.renew(brokerId, currentMetadataOffset, clock.monotonicMs())
      active.sessions.replaceLogEnds(brokerId, readLogEnds(request) ?? [])
    },
    stop() {
      isStopped = true
      resign()
    },
  }
}

/**
 * How long live brokers have to contact a new controller. After that, a refused connection counts against a broker that has not
 * been in contact.
 */
const firstContactTimeoutMs = 120

const unknownMetadataOffset = -1

/** State that exists only on the active controller: the image including uncommitted records, sessions, watches, timers. */
class ActiveController {
  readonly epoch: number
  readonly sessions: SessionBook
  /** Brokers that have sent a heartbeat to this controller in this epoch. */
  readonly inContact = new Set<number>()
  readonly #activeSinceMs: number
  image: MetadataImage
  readonly #options: ControllerOptions
  /** By broker: the watched registration, and how to end the watch. */
  readonly #watches = new Map<number, { readonly brokerEpoch: number; cancel(): void }>()
  #cancelExpiry: CancelTimer = () => {}
  #cancelBalance: CancelTimer = () => {}
  #hasResigned = false

  constructor(options: ControllerOptions, epoch: number) {
    this.epoch = epoch
    this.#options = options
    this.#activeSinceMs = options.clock.monotonicMs()
    this.image = options.metadata.image()
    this.sessions = openSessions({
      sessionTimeoutMs: options.defaults.sessionTimeoutMs,
      image: () => this.image,
      nowMs: () => options.clock.monotonicMs(),
    })
  }

  begin(): void {
    const { raft, logger, defaults, bootstrap } = this.#options
    logger.write('info', 'controller.active', { node: raft.nodeId, epoch: this.epoch, offset: this.image.offset })
    if (!this.image.features.has('metadata.version')) {
      this.append(bootstrapRecords(bootstrap, defaults))
    }
    this.#scheduleSessionExpiry()
    this.#updateProcessWatches()
    this.#scheduleLeaderBalancing()
  }

  resign(): void {
    const { raft, logger } = this.#options
    logger.write('info', 'controller.resigned', { node: raft.nodeId, epoch: this.epoch })
    this.#hasResigned = true
    this.#cancelExpiry()
    this.#cancelBalance()
    for (const watch of this.#watches.values()) watch.cancel()
  }

  state(): ControllerState {
    const { raft, clock, defaults, random, digest } = this.#options
    return {
      image: this.image,
      nextOffset: raft.logEndOffset,
      nowMs: clock.monotonicMs(),
      defaults,
      sessions: this.sessions,
      random,
      digest,
      quorum: {
        nodeId: raft.nodeId,
        kraftVersion: raft.membership().kraftVersion,
        whyNotUpgraded: level => raft.upgradeKRaftVersion(level, { isTrial: true }),
      },
    }
  }

  /**
   * Appends the records and applies them to the image. Returns the last offset, or undefined when this node is no longer the
   * active controller.
   */
  append(records: readonly MetadataRecord[]): number | undefined {
    const lastOffset = this.#options.raft.append(encodeMetadataRecords(records, metadataVersionOf(this.image)), this.epoch)
    if (lastOffset === undefined) return undefined
    const { brokers } = this.image
    this.image = evolveImage(this.image, records, { offset: lastOffset + 1, epoch: this.epoch })
    for (const record of records) this.#updateSessions(record, lastOffset)
    if (this.image.brokers !== brokers) this.#updateProcessWatches()
    return lastOffset
  }

  #updateSessions(record: MetadataRecord, lastOffset: number): void {
    if (record.type === 'RegisterBrokerRecord' || record.type === 'UnregisterBrokerRecord') this.sessions.forget(record.brokerId)
    if (record.type !== 'BrokerRegistrationChangeRecord') return
    // In this record, `inControlledShutdown: 1` begins a controlled shutdown, and `fenced: -1` unfences the broker.
    if (record.inControlledShutdown === 1) this.sessions.shutdownDecided(record.brokerId, lastOffset)
    if (record.fenced === -1) {
      this.sessions.renew(record.brokerId, unknownMetadataOffset, this.#options.clock.monotonicMs())
      this.#scheduleSessionExpiry()
    }
  }

  /** REPL-20: sets one timer for the earliest time at which a session can expire. Heartbeats do not reset the timer. */
  #scheduleSessionExpiry(): void {
    const { clock, timers } = this.#options
    this.#cancelExpiry()
    const nextExpiryMs = this.sessions.nextExpiryMs(this.image)
    if (nextExpiryMs === undefined) return
    this.#cancelExpiry = timers.after(Math.max(1, nextExpiryMs - clock.monotonicMs()), () => {
      if (this.#hasResigned) return
      this.#expireSessions(clock.monotonicMs() - nextExpiryMs)
      this.#scheduleSessionExpiry()
    })
  }

  #expireSessions(lateMs: number): void {
    const { clock, defaults } = this.#options
    const nowMs = clock.monotonicMs()
    // A very late timer means that this process was paused. Heartbeats may still be waiting to be read, so all sessions start afresh.
    if (lateMs > defaults.sessionTimeoutMs * lateTimerShare) this.sessions.renewAll(nowMs)
    for (const brokerId of this.sessions.expired(this.image, nowMs)) this.#fence(brokerId, 'session-expired')
  }

  #fence(brokerId: number, reason: string): void {
    const { raft, logger } = this.#options
    const broker = this.image.brokers.get(brokerId)
    assert(broker !== undefined, `controller: broker ${brokerId}, which is to be fenced, is not registered`)
    logger.write('info', 'controller.broker-fenced', { node: raft.nodeId, broker: brokerId, reason })
    this.append(fenceRecords(this.state(), broker))
  }

  /** Keeps one watch on each unfenced broker other than this node, and fences a broker as soon as its process is gone. */
  #updateProcessWatches(): void {
    const { raft, watch } = this.#options
    if (watch === undefined) return
    for (const [brokerId, watched] of this.#watches) {
      const broker = this.image.brokers.get(brokerId)
      if (broker?.brokerEpoch === watched.brokerEpoch && !broker.fenced) continue
      watched.cancel()
      this.#watches.delete(brokerId)
    }
    for (const { brokerId, brokerEpoch, fenced, endpoints } of this.image.brokers.values()) {
      const [endpoint] = endpoints
      if (fenced || brokerId === raft.nodeId || endpoint === undefined || this.#watches.has(brokerId)) continue
      // The callback runs when a connection is refused. `wasReached` says whether an earlier connection succeeded.
      const cancel = watch.watch(endpoint, wasReached => {
        const isStillWatched = !this.#hasResigned && this.#watches.get(brokerId)?.brokerEpoch === brokerEpoch
        if (isStillWatched && (wasReached || this.#hasMissedFirstContact(brokerId))) this.#fence(brokerId, 'process-gone')
      })
      this.#watches.set(brokerId, { brokerEpoch, cancel })
    }
  }

  /**
   * Live brokers contact a new controller at once. A broker that does not, and cannot be reached, ended together with the old
   * controller.
   */
  #hasMissedFirstContact(brokerId: number): boolean {
    return !this.inContact.has(brokerId) && this.#options.clock.monotonicMs() - this.#activeSinceMs > firstContactTimeoutMs
  }

  /** LEAD-02: periodically moves leaderships back to the preferred replicas. */
  #scheduleLeaderBalancing(): void {
    const { defaults, timers } = this.#options
    if (defaults.leaderBalanceIntervalMs === undefined) return
    this.#cancelBalance = timers.after(defaults.leaderBalanceIntervalMs, () => {
      if (this.#hasResigned) return
      const records = balanceRecords(this.state())
      if (records.length > 0) this.append(records)
      this.#scheduleLeaderBalancing()
    })
  }
}
