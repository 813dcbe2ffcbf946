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
  sendAfterMs: number
}

/** Connections by address and name. They are opened when they are needed and closed after a long time without use. */
export class BrokerPool {
  readonly #settings: ClientSettings
  readonly #env: ClientEnv
  readonly #guard: ClusterGuard
  readonly #slots = new Map<string, Slot>()
  /** The time of the last failed attempt to connect, by address. */
  readonly #failures = new Map<string, number>()
  /** When a broker was found to be silent, by address. Its next response removes it. */
  readonly #silences = new Map<string, number>()
  /** The requests that are waiting for a shared connection or for a response on it, by address. */
  readonly #pendingCounts = new Map<string, number>()
  #isClosed = false
  #cancelSweep: CancelTimer | undefined

  constructor(settings: ClientSettings, env: ClientEnv, cluster: Pick<ClusterGuardPorts, 'onReplaced'>) {
    this.#settings = settings
    this.#env = env
    const { tls, sasl, clientId, connectTimeoutMs } = settings
    const options = { clientId, requestTimeoutMs: connectTimeoutMs, tls, sasl }
    this.#guard = new ClusterGuard(settings, {
      clock: env.clock,
      open: brokerOpener(options, env),
      onReplaced: () => {
        for (const slot of this.#slots.values()) if (slot.connection !== undefined) this.#drop(slot)
        cluster.onReplaced()
      },
    })
  }

  identity(): ClusterIdentity | undefined {
    return this.#guard.identity()
  }

  /** Rejects with INCONSISTENT_CLUSTER_ID if one of these addresses led to another cluster before, and still does. */
  async checkRefused(brokers: readonly Endpoint[]): Promise<void> {
    for (const broker of brokers.filter(it => this.#guard.hasRefused(it))) {
      await this.connection(broker, sharedConnection, {}).catch((error: unknown) => {
        if (isOtherCluster(error)) throw error
      })
    }
  }

  /** Returns an open connection. Rejects with KafkaClientError. A failed attempt is not kept, so the next call tries again. */
  async connection(endpoint: Endpoint, name: string, context: ErrorContext): Promise<OutboundConnection> {
    if (this.#isClosed) throw new KafkaClientError('CLOSED')
    const key = this.#keyOf(endpoint, name)
    const slot = this.#slots.get(key) ?? this.#open(key, endpoint, name)
    slot.usedAtMs = this.#env.clock.monotonicMs()
    try {
      const connection = await slot.opening
      this.#failures.delete(addressOf(endpoint))
      await this.#throttled(slot)
      // A connection that was opened after `close` would never be closed.
      if (this.#isClosed) throw new KafkaClientError('CLOSED')
      if (connection.isOpen()) return connection
      this.#forget(slot)
      // The connection broke while it was idle. Opening a new one is not a retry, because nothing was sent yet. Another call may
      // have started that already.
      return await (this.#slots.get(key) ?? this.#open(key, endpoint, name)).opening
    } catch (error) {
      if (this.#isClosed) throw new KafkaClientError('CLOSED')
      this.#failures.set(addressOf(endpoint), this.#env.clock.monotonicMs())
      throw asClientError(error, context)
    }
  }

  /** True for some seconds after a failed attempt to connect or a silence, so that other brokers are tried first. */
  failedRecently(endpoint: Endpoint): boolean {
    const agoMs = (times: ReadonlyMap<string, number>) =>
      this.#env.clock.monotonicMs() - (times.get(addressOf(endpoint)) ?? Number.NEGATIVE_INFINITY)
    return agoMs(this.#failures) < avoidFailedMs || agoMs(this.#silences) < avoidSilentMs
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
      const left = this.countPending(endpoint) - 1
      if (left > 0) this.#pendingCounts.set(address, left)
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
    const slot = this.#slots.get(this.#keyOf(endpoint, name))
    if (slot === undefined) return
    slot.usedAtMs = this.#env.clock.monotonicMs()
    if (throttleTimeMs <= 0) return
    slot.sendAfterMs = slot.usedAtMs + Math.min(throttleTimeMs, throttleMaxMs)
    this.#settings.onThrottle(throttleTimeMs)
  }

  /** Waits here, because the broker would not read the request before, and its timeout would already be running. */
  async #throttled(slot: Slot): Promise<void> {
    const waitMs = slot.sendAfterMs - this.#env.clock.monotonicMs()
    if (waitMs > 0) await pause(this.#env.timers, waitMs)
  }

  closeNamed(name: string): void {
    for (const slot of this.#slots.values()) if (slot.name === name) this.#drop(slot)
  }

  /** The number of connections, including those that are being opened. For tests and diagnostics. */
  size(): number {
    return this.#slots.size
  }

  async close(): Promise<void> {
    this.#isClosed = true
    this.#cancelSweep?.()
    const slots = [...this.#slots.values()]
    for (const slot of slots) this.#drop(slot)
    await Promise.all(slots.map(slot => slot.opening.then(it => it.closed).catch(() => undefined)))
  }

  #keyOf(endpoint: Endpoint, name: string): string {
    const own = `${addressOf(endpoint)}/${name}`
    if (name === sharedConnection || this.#slots.has(own) || this.#slots.size < connectionsMax) return own
    return `${addressOf(endpoint)}/${sharedConnection}`
  }

  #open(key: string, endpoint: Endpoint, name: string): Slot {
    const opening = this.#guard.connect(endpoint)
    const slot: Slot = { key, name, opening, usedAtMs: this.#env.clock.monotonicMs(), sendAfterMs: 0 }
    this.#slots.set(key, slot)
    opening.then(
      connection => {
        slot.connection = connection
        return connection.closed.then(() => this.#forget(slot))
      },
      () => this.#forget(slot),
    )
    this.#sweepLater()
    return slot
  }

  #forget(slot: Slot): void {
    if (this.#slots.get(slot.key) === slot) this.#slots.delete(slot.key)
  }

  #drop(slot: Slot): void {
    this.#forget(slot)
    slot.opening.then(connection => connection.close()).catch(() => undefined)
  }

  #sweepLater(): void {
    this.#cancelSweep ??= this.#env.timers.after(this.#settings.idleConnectionMs / 2, () => {
      this.#cancelSweep = undefined
      const before = this.#env.clock.monotonicMs() - this.#settings.idleConnectionMs
      for (const slot of this.#slots.values()) if (slot.usedAtMs < before) this.#drop(slot)
      if (this.#slots.size > 0) this.#sweepLater()
    })
  }
}
