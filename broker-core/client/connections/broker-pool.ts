// Holds the connections of one client. Each broker has one shared connection for ordinary requests. A request that would block it, such
// as a long poll, asks for a separate connection by name. The pool also tracks which brokers are failing, slow or busy, so that requests
// which any broker can serve go to another one.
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

/** How long other brokers are preferred after a failed attempt to connect. */
const avoidFailedMs = 5_000
/** How long other brokers are preferred to one that has left a metadata request unanswered. */
const avoidUnresponsiveMs = 30_000

/** The longest throttle time that is respected. */
const throttleMaxMs = 60_000

/** A connection that is open or being opened. */
interface PoolEntry {
  readonly key: string
  readonly name: string
  readonly opening: Promise<OutboundConnection>
  /** Undefined while it is being opened. */
  connection?: OutboundConnection
  usedAtMs: number
  /** Nothing is sent before this time, because the broker has throttled the client. */
  sendAfterMs: number
}

const toEntryKey = (endpoint: Endpoint, name: string): string => `${addressOf(endpoint)}/${name}`

/** Connections by address and name. They are opened when they are needed and closed after a long time without use. */
export class BrokerPool {
  readonly #settings: ClientSettings
  readonly #env: ClientEnv
  readonly #clusterGuard: ClusterGuard
  readonly #entries = new Map<string, PoolEntry>()
  /** The time of the last failed attempt to connect, by address. */
  readonly #failedAtMs = new Map<string, number>()
  /** When a broker was found to be unresponsive, by address. Its next response removes the entry. */
  readonly #unresponsiveAtMs = new Map<string, number>()
  /** The requests that are waiting for a shared connection or for a response on it, by address. */
  readonly #pendingCounts = new Map<string, number>()
  #isClosed = false
  #cancelIdleCheck: CancelTimer | undefined

  constructor(settings: ClientSettings, env: ClientEnv, cluster: Pick<ClusterGuardPorts, 'onReplaced'>) {
    this.#settings = settings
    this.#env = env
    const { tls, sasl, clientId, connectTimeoutMs } = settings
    const options = { clientId, requestTimeoutMs: connectTimeoutMs, tls, sasl }
    // The guard opens all connections, and checks that each leads to the same cluster id. `onReplaced` is called if the client switches to
    // another cluster, and the connections to the old one are then closed.
    this.#clusterGuard = new ClusterGuard(settings, {
      clock: env.clock,
      open: brokerOpener(options, env),
      onReplaced: () => {
        for (const entry of this.#entries.values()) if (entry.connection !== undefined) this.#closeEntry(entry)
        cluster.onReplaced()
      },
    })
  }

  identity(): ClusterIdentity | undefined {
    return this.#clusterGuard.identity()
  }

  /** Rejects with INCONSISTENT_CLUSTER_ID if one of these addresses led to another cluster before, and still does. */
  async recheckWrongClusterAddresses(brokers: readonly Endpoint[]): Promise<void> {
    for (const broker of brokers.filter(it => this.#clusterGuard.ledToOtherCluster(it))) {
      await this.connection(broker, sharedConnection, {}).catch((error: unknown) => {
        if (isOtherCluster(error)) throw error
      })
    }
  }

  /** Returns an open connection. Rejects with KafkaClientError. A failed attempt is not kept, so the next call tries again. */
  async connection(endpoint: Endpoint, name: string, context: ErrorContext): Promise<OutboundConnection> {
    if (this.#isClosed) throw new KafkaClientError('CLOSED')
    const grantedName = this.#grantName(endpoint, name)
    const entry = this.#findOrOpen(endpoint, grantedName)
    entry.usedAtMs = this.#env.clock.monotonicMs()
    try {
      const connection = await entry.opening
      this.#failedAtMs.delete(addressOf(endpoint))
      await this.#waitForThrottle(entry)
      // A connection that was opened after `close` would never be closed.
      if (this.#isClosed) throw new KafkaClientError('CLOSED')
      if (connection.isOpen()) return connection
      this.#removeEntry(entry)
      // The connection broke while it was idle. Opening a new one is not a retry, because nothing was sent yet. Another call may
      // have started that already.
      return await this.#findOrOpen(endpoint, grantedName).opening
    } catch (error) {
      if (this.#isClosed) throw new KafkaClientError('CLOSED')
      this.#failedAtMs.set(addressOf(endpoint), this.#env.clock.monotonicMs())
      throw asClientError(error, context)
    }
  }

  /** True for some seconds after a broker was unreachable or unresponsive, so that other brokers are tried first. */
  failedRecently(endpoint: Endpoint): boolean {
    const isWithin = (periodMs: number, atMs: number | undefined) =>
      atMs !== undefined && this.#env.clock.monotonicMs() - atMs < periodMs
    const address = addressOf(endpoint)
    return (
      isWithin(avoidFailedMs, this.#failedAtMs.get(address)) || isWithin(avoidUnresponsiveMs, this.#unresponsiveAtMs.get(address))
    )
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

  /** Called for a broker that has not responded to a metadata request, although another broker that was asked later has. */
  noteUnresponsive(endpoint: Endpoint): void {
    this.#unresponsiveAtMs.set(addressOf(endpoint), this.#env.clock.monotonicMs())
  }

  /**
   * Called after each response. Restarts the connection's idle time, so that a long poll does not count as idling. If the broker
   * throttles this client, nothing is sent for that time (KIP-219).
   */
  noteResponse(endpoint: Endpoint, name: string, throttleTimeMs: number): void {
    if (this.#unresponsiveAtMs.size > 0) this.#unresponsiveAtMs.delete(addressOf(endpoint))
    const entry = this.#entries.get(toEntryKey(endpoint, this.#grantName(endpoint, name)))
    if (entry === undefined) return
    entry.usedAtMs = this.#env.clock.monotonicMs()
    if (throttleTimeMs <= 0) return
    entry.sendAfterMs = entry.usedAtMs + Math.min(throttleTimeMs, throttleMaxMs)
    this.#settings.onThrottle(throttleTimeMs)
  }

  /** Waits until the throttle time is over. The broker would not read a request before then, and the request could time out meanwhile. */
  async #waitForThrottle(entry: PoolEntry): Promise<void> {
    const waitMs = entry.sendAfterMs - this.#env.clock.monotonicMs()
    if (waitMs > 0) await pause(this.#env.timers, waitMs)
  }

  closeNamed(name: string): void {
    for (const entry of this.#entries.values()) if (entry.name === name) this.#closeEntry(entry)
  }

  /** The number of connections, including those that are being opened. For tests and diagnostics. */
  size(): number {
    return this.#entries.size
  }

  async close(): Promise<void> {
    this.#isClosed = true
    this.#cancelIdleCheck?.()
    const entries = [...this.#entries.values()]
    for (const entry of entries) this.#closeEntry(entry)
    await Promise.all(entries.map(entry => entry.opening.then(it => it.closed).catch(() => undefined)))
  }

  /** Returns the requested name, or that of the shared connection if the limit allows no further connection. */
  #grantName(endpoint: Endpoint, name: string): string {
    return this.#entries.size < connectionsMax || this.#entries.has(toEntryKey(endpoint, name)) ? name : sharedConnection
  }

  #findOrOpen(endpoint: Endpoint, name: string): PoolEntry {
    const key = toEntryKey(endpoint, name)
    return this.#entries.get(key) ?? this.#open(key, endpoint, name)
  }

  #open(key: string, endpoint: Endpoint, name: string): PoolEntry {
    const opening = this.#clusterGuard.connect(endpoint)
    const entry: PoolEntry = { key, name, opening, usedAtMs: this.#env.clock.monotonicMs(), sendAfterMs: 0 }
    this.#entries.set(key, entry)
    opening.then(
      connection => {
        entry.connection = connection
        return connection.closed.then(() => this.#removeEntry(entry))
      },
      () => this.#removeEntry(entry),
    )
    this.#scheduleIdleCheck()
    return entry
  }

  #removeEntry(entry: PoolEntry): void {
    if (this.#entries.get(entry.key) === entry) this.#entries.delete(entry.key)
  }

  #closeEntry(entry: PoolEntry): void {
    this.#removeEntry(entry)
    entry.opening.then(connection => connection.close()).catch(() => undefined)
  }

  #scheduleIdleCheck(): void {
    this.#cancelIdleCheck ??= this.#env.timers.after(this.#settings.idleConnectionMs / 2, () => {
      this.#cancelIdleCheck = undefined
      const idleCutoffMs = this.#env.clock.monotonicMs() - this.#settings.idleConnectionMs
      for (const entry of this.#entries.values()) if (entry.usedAtMs < idleCutoffMs) this.#closeEntry(entry)
      if (this.#entries.size > 0) this.#scheduleIdleCheck()
    })
  }
}
