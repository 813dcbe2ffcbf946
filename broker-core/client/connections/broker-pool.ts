// The connections of one client. Each broker has one *shared* connection for ordinary requests, and may have *named* ones for
// requests that would block it, such as long polls. A *slot* is one connection, including the time while it is being opened. A
// broker is *silent* if it has not responded to a metadata request that another broker, asked later, has already answered.

import type { CancelTimer } from '../../kafka/env/clock.ts'
import type { Endpoint } from '../../kafka/env/network.ts'
import type { OutboundConnection } from '../../kafka/wire/outbound-connection.ts'
import { pause } from '../cancel.ts'
import { type ErrorContext, KafkaClientError } from '../client-error.ts'
import type { ClientEnv, ClientSettings, ClusterIdentity } from '../client-options.ts'
import { brokerOpener } from './broker-opener.ts'
import { asClientError } from './as-client-error.ts'
import { addressOf, ClusterGuard, type ClusterGuardPorts, isOtherCluster } from './cluster-guard.ts'

export const sharedConnection = 'general'

/**
 * The maximum number of connections of one client. Beyond it, requests use the shared connection of their broker, where a long
 * poll delays the others.
 */
const connectionsMax = 256

/** How long other brokers are preferred after a failed attempt to connect, and after a silence. */
const avoidFailedMs = 5_000
const avoidSilentMs = 30_000

/** The longest throttle time that is respected. */
const throttleMaxMs = 60_000

interface Slot {
  readonly key: string
  readonly name: string
  readonly opening: Promise<OutboundConnection>
  /** Undefined while it is being opened. */
  connection?: OutboundConnection
  usedAtMs: number
  /** Nothing is sent before this time, because the broker has throttled the client. */
  sendAfterMs: number
}

const toSlotKey = (endpoint: Endpoint, name: string): string => `${addressOf(endpoint)}/${name}`

/** Connections by address and name. They are opened when they are needed and closed after a long time without use. */
export class BrokerPool {
  readonly #settings: ClientSettings
  readonly #env: ClientEnv
  readonly #clusterGuard: ClusterGuard
  readonly #slots = new Map<string, Slot>()
  /** The time of the last failed attempt to connect, by address. */
  readonly #failures = new Map<string, number>()
  /** When a broker was found to be silent, by address. Its next response removes it. */
  readonly #silences = new Map<string, number>()
  /** The requests that are waiting for a shared connection or for a response on it, by address. */
  readonly #pendingCounts = new Map<string, number>()
  #isClosed = false
  #cancelIdleCheck: CancelTimer | undefined

  constructor(settings: ClientSettings, env: ClientEnv, cluster: Pick<ClusterGuardPorts, 'onReplaced'>) {
    this.#settings = settings
    this.#env = env
    const { tls, sasl, clientId, connectTimeoutMs } = settings
    const options = { clientId, requestTimeoutMs: connectTimeoutMs, tls, sasl }
    this.#clusterGuard = new ClusterGuard(settings, {
      clock: env.clock,
      open: brokerOpener(options, env),
      onReplaced: () => {
        for (const slot of this.#slots.values()) if (slot.connection !== undefined) this.#closeSlot(slot)
        cluster.onReplaced()
      },
    })
  }

  identity(): ClusterIdentity | undefined {
    return this.#clusterGuard.identity()
  }

  /** Rejects with INCONSISTENT_CLUSTER_ID if one of these addresses led to another cluster before, and still does. */
  async checkRefused(brokers: readonly Endpoint[]): Promise<void> {
    for (const broker of brokers.filter(it => this.#clusterGuard.hasRefused(it))) {
      await this.connection(broker, sharedConnection, {}).catch((error: unknown) => {
        if (isOtherCluster(error)) throw error
      })
    }
  }

  /** Returns an open connection. Rejects with KafkaClientError. A failed attempt is not kept, so the next call tries again. */
  async connection(endpoint: Endpoint, name: string, context: ErrorContext): Promise<OutboundConnection> {
    if (this.#isClosed) throw new KafkaClientError('CLOSED')
    const grantedName = this.#grantName(endpoint, name)
    const slot = this.#findOrOpen(endpoint, grantedName)
    slot.usedAtMs = this.#env.clock.monotonicMs()
    try {
      const connection = await slot.opening
      this.#failures.delete(addressOf(endpoint))
      await this.#waitForThrottle(slot)
      // A connection that was opened after `close` would never be closed.
      if (this.#isClosed) throw new KafkaClientError('CLOSED')
      if (connection.isOpen()) return connection
      this.#removeSlot(slot)
      // The connection broke while it was idle. Opening a new one is not a retry, because nothing was sent yet. Another call may
      // have started that already.
      return await this.#findOrOpen(endpoint, grantedName).opening
    } catch (error) {
      if (this.#isClosed) throw new KafkaClientError('CLOSED')
      this.#failures.set(addressOf(endpoint), this.#env.clock.monotonicMs())
      throw asClientError(error, context)
    }
  }

  /** True for some seconds after a failed attempt to connect or a silence, so that other brokers are tried first. */
  failedRecently(endpoint: Endpoint): boolean {
    const measureAgeMs = (times: ReadonlyMap<string, number>) =>
      this.#env.clock.monotonicMs() - (times.get(addressOf(endpoint)) ?? Number.NEGATIVE_INFINITY)
    return measureAgeMs(this.#failures) < avoidFailedMs || measureAgeMs(this.#silences) < avoidSilentMs
  }

  countPending(endpoint: Endpoint): number {
    return this.#pendingCounts.get(addressOf(endpoint)) ?? 0
  }

  /** Counts a request on the broker's shared connection until it settles. */
  async trackPending<T>(endpoint: Endpoint, request: Promise<T>): Promise<T> {
    const address = addressOf(endpoint)
    this.#pendingCounts.set(address, this.countPending(endpoint) + 1)
    try {
      return await request
    } finally {
      const remainingCount = this.countPending(endpoint) - 1
      if (remainingCount > 0) this.#pendingCounts.set(address, remainingCount)
      else this.#pendingCounts.delete(address)
    }
  }

  noteSilent(endpoint: Endpoint): void {
    this.#silences.set(addressOf(endpoint), this.#env.clock.monotonicMs())
  }

  /**
   * Called after each response. A long poll counts as use until its end. If the broker throttles this client, nothing is sent for
   * that time (KIP-219).
   */
  answered(endpoint: Endpoint, name: string, throttleTimeMs: number): void {
    if (this.#silences.size > 0) this.#silences.delete(addressOf(endpoint))
    const slot = this.#slots.get(toSlotKey(endpoint, this.#grantName(endpoint, name)))
    if (slot === undefined) return
    slot.usedAtMs = this.#env.clock.monotonicMs()
    if (throttleTimeMs <= 0) return
    slot.sendAfterMs = slot.usedAtMs + Math.min(throttleTimeMs, throttleMaxMs)
    this.#settings.onThrottle(throttleTimeMs)
  }

  /** The client waits before sending, because the broker would not read the request earlier, while its timeout would already be running. */
  async #waitForThrottle(slot: Slot): Promise<void> {
    const waitMs = slot.sendAfterMs - this.#env.clock.monotonicMs()
    if (waitMs > 0) await pause(this.#env.timers, waitMs)
  }

  closeNamed(name: string): void {
    for (const slot of this.#slots.values()) if (slot.name === name) this.#closeSlot(slot)
  }

  /** The number of connections, including those that are being opened. For tests and diagnostics. */
  size(): number {
    return this.#slots.size
  }

  async close(): Promise<void> {
    this.#isClosed = true
    this.#cancelIdleCheck?.()
    const slots = [...this.#slots.values()]
    for (const slot of slots) this.#closeSlot(slot)
    await Promise.all(slots.map(slot => slot.opening.then(it => it.closed).catch(() => undefined)))
  }

  /** Returns the requested name, or that of the shared connection if the limit allows no further connection. */
  #grantName(endpoint: Endpoint, name: string): string {
    return this.#slots.size < connectionsMax || this.#slots.has(toSlotKey(endpoint, name)) ? name : sharedConnection
  }

  #findOrOpen(endpoint: Endpoint, name: string): Slot {
    const key = toSlotKey(endpoint, name)
    return this.#slots.get(key) ?? this.#open(key, endpoint, name)
  }

  #open(key: string, endpoint: Endpoint, name: string): Slot {
    const opening = this.#clusterGuard.connect(endpoint)
    const slot: Slot = { key, name, opening, usedAtMs: this.#env.clock.monotonicMs(), sendAfterMs: 0 }
    this.#slots.set(key, slot)
    opening.then(
      connection => {
        slot.connection = connection
        return connection.closed.then(() => this.#removeSlot(slot))
      },
      () => this.#removeSlot(slot),
    )
    this.#scheduleIdleCheck()
    return slot
  }

  #removeSlot(slot: Slot): void {
    if (this.#slots.get(slot.key) === slot) this.#slots.delete(slot.key)
  }

  #closeSlot(slot: Slot): void {
    this.#removeSlot(slot)
    slot.opening.then(connection => connection.close()).catch(() => undefined)
  }

  #scheduleIdleCheck(): void {
    this.#cancelIdleCheck ??= this.#env.timers.after(this.#settings.idleConnectionMs / 2, () => {
      this.#cancelIdleCheck = undefined
      const idleCutoffMs = this.#env.clock.monotonicMs() - this.#settings.idleConnectionMs
      for (const slot of this.#slots.values()) if (slot.usedAtMs < idleCutoffMs) this.#closeSlot(slot)
      if (this.#slots.size > 0) this.#scheduleIdleCheck()
    })
  }
}
