// The KRaft controller of one node. It becomes active when the node leads the quorum and has applied everything that was committed.
// The active controller runs each request's `decide` function on the metadata image, appends the records that it returns, and responds
// once they are committed. It also fences brokers whose session has expired, and moves leadership back to preferred replicas.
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
import { BrokerProcessWatches } from './process-watches.ts'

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

/** Call this before `raft.start()`. */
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
    /** Resolves to undefined if this node is not the active controller, or stops being it before the records are committed. */
    async perform<Reply>(decide: (state: ControllerState) => ControllerDecision<Reply>): Promise<Reply | undefined> {
      const controller = active
      if (controller === undefined) return undefined
      const { records, reply, kraftVersion } = decide(controller.state())
      // kraft.version is stored by the Raft layer, and not in a metadata record. `decide` has already validated the upgrade.
      if (kraftVersion !== undefined) {
        const upgradeProblem = raft.upgradeKRaftVersion(kraftVersion, { isTrial: false })
        assert(upgradeProblem === undefined, `controller: kraft.version was not upgraded: ${upgradeProblem}`)
      }
      // A response without records waits too, because it may be based on records that are not committed yet.
      const lastOffset = records.length === 0 ? raft.logEndOffset - 1 : controller.append(records)
      if (lastOffset === undefined) return undefined
      const isCommitted = await raft.whenCommitted(lastOffset, controller.epoch)
      return isCommitted ? reply : undefined
    },
    heartbeatReceived(request) {
      const { brokerId, brokerEpoch, currentMetadataOffset } = request
      if (active === undefined) return
      const isCurrentRegistration = active.image.brokers.get(brokerId)?.brokerEpoch === brokerEpoch
      if (!isCurrentRegistration) return
      active.processWatches.recordHeartbeat(brokerId)
      active.sessions.renew(brokerId, currentMetadataOffset, clock.monotonicMs())
      // A heartbeat can report where the broker's logs end, which helps to elect a leader in an unclean recovery.
      active.sessions.replaceLogEnds(brokerId, readLogEnds(request) ?? [])
    },
    stop() {
      isStopped = true
      resign()
    },
  }
}

const unknownMetadataOffset = -1

/** The state and the timers that exist only while this node is the active controller, for one leader epoch. */
class ActiveController {
  readonly epoch: number
  readonly sessions: SessionBook
  /** Detects brokers whose process has ended before their session expires. */
  readonly processWatches: BrokerProcessWatches
  /** The metadata, including the records that are not committed yet. */
  image: MetadataImage
  readonly #options: ControllerOptions
  #cancelExpiry: CancelTimer = () => {}
  #cancelBalance: CancelTimer = () => {}
  #hasResigned = false

  constructor(options: ControllerOptions, epoch: number) {
    this.epoch = epoch
    this.#options = options
    this.processWatches = new BrokerProcessWatches({
      watch: options.watch,
      ownNodeId: options.raft.nodeId,
      clock: options.clock,
      onProcessGone: brokerId => this.#fence(brokerId, 'process-gone'),
    })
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
    const isNewCluster = !this.image.features.has('metadata.version')
    if (isNewCluster) this.append(bootstrapRecords(bootstrap, defaults))
    this.#scheduleSessionExpiry()
    this.processWatches.update(this.image.brokers)
    this.#scheduleLeaderBalancing()
  }

  resign(): void {
    const { raft, logger } = this.#options
    logger.write('info', 'controller.resigned', { node: raft.nodeId, epoch: this.epoch })
    this.#hasResigned = true
    this.#cancelExpiry()
    this.#cancelBalance()
    this.processWatches.stop()
  }

  /** Returns what a `decide` function gets to see. */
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
    const previousBrokers = this.image.brokers
    this.image = evolveImage(this.image, records, { offset: lastOffset + 1, epoch: this.epoch })
    for (const record of records) this.#updateSessions(record, lastOffset)
    if (this.image.brokers !== previousBrokers) this.processWatches.update(this.image.brokers)
    return lastOffset
  }

  #updateSessions(record: MetadataRecord, lastOffset: number): void {
    if (record.type === 'RegisterBrokerRecord' || record.type === 'UnregisterBrokerRecord') this.sessions.forget(record.brokerId)
    if (record.type !== 'BrokerRegistrationChangeRecord') return
    const beginsControlledShutdown = record.inControlledShutdown === 1
    const unfencesBroker = record.fenced === -1
    if (beginsControlledShutdown) this.sessions.shutdownDecided(record.brokerId, lastOffset)
    if (unfencesBroker) {
      this.sessions.renew(record.brokerId, unknownMetadataOffset, this.#options.clock.monotonicMs())
      this.#scheduleSessionExpiry()
    }
  }

  /**
   * REPL-20: sets one timer for the earliest time at which a session can expire. A heartbeat does not move the timer. If no session has
   * expired when it fires, it is just set again.
   */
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
