// Lets the active controller notice that a broker's process has ended, so that it can fence the broker before its session expires.
// The controller watches the endpoint of each unfenced broker. A refused connection means that the process is gone if an earlier
// connection succeeded. Without an earlier connection, the address may just be unreachable from here, so heartbeats decide.
import type { Clock } from '../../kafka/env/clock.ts'
import type { BrokerWatch } from './broker-watch.ts'
import type { BrokerRegistration } from './image.ts'

interface ProcessWatchOptions {
  /** Connects to an endpoint and reports refused connections. Without it, no broker is watched. */
  readonly watch: BrokerWatch | undefined
  /** The controller's own node, which is not watched. */
  readonly ownNodeId: number
  readonly clock: Clock
  onProcessGone(brokerId: number): void
}

/** A live broker sends a heartbeat to a new controller within this time. */
const firstHeartbeatTimeoutMs = 120

/** Created when a controller becomes active, and stopped when it resigns. */
export class BrokerProcessWatches {
  readonly #options: ProcessWatchOptions
  readonly #activeSinceMs: number
  /** By broker id: the epoch of the registration that is being watched, and how to end the watch. */
  readonly #watches = new Map<number, { readonly brokerEpoch: number; cancel(): void }>()
  readonly #brokersWithHeartbeat = new Set<number>()
  #isStopped = false

  constructor(options: ProcessWatchOptions) {
    this.#options = options
    this.#activeSinceMs = options.clock.monotonicMs()
  }

  recordHeartbeat(brokerId: number): void {
    this.#brokersWithHeartbeat.add(brokerId)
  }

  /** Call this whenever the registered brokers have changed. */
  update(brokers: ReadonlyMap<number, BrokerRegistration>): void {
    for (const [brokerId, watched] of this.#watches) {
      const broker = brokers.get(brokerId)
      const isStillNeeded = broker !== undefined && broker.brokerEpoch === watched.brokerEpoch && !broker.fenced
      if (isStillNeeded) continue
      watched.cancel()
      this.#watches.delete(brokerId)
    }
    for (const broker of brokers.values()) {
      const needsWatch = !broker.fenced && broker.brokerId !== this.#options.ownNodeId
      if (needsWatch && !this.#watches.has(broker.brokerId)) this.#startWatching(broker)
    }
  }

  stop(): void {
    this.#isStopped = true
    for (const watched of this.#watches.values()) watched.cancel()
  }

  #startWatching({ brokerId, brokerEpoch, endpoints: [endpoint] }: BrokerRegistration): void {
    const { watch, onProcessGone } = this.#options
    if (watch === undefined || endpoint === undefined) return
    const onRefused = (hasConnectedBefore: boolean): void => {
      const isStillWatched = !this.#isStopped && this.#watches.get(brokerId)?.brokerEpoch === brokerEpoch
      if (isStillWatched && (hasConnectedBefore || this.#hasMissedFirstHeartbeat(brokerId))) onProcessGone(brokerId)
    }
    const cancel = watch.watch(endpoint, onRefused)
    this.#watches.set(brokerId, { brokerEpoch, cancel })
  }

  /** Detects a broker that ended together with the previous controller, and that this controller has therefore never connected to. */
  #hasMissedFirstHeartbeat(brokerId: number): boolean {
    if (this.#brokersWithHeartbeat.has(brokerId)) return false
    return this.#options.clock.monotonicMs() - this.#activeSinceMs > firstHeartbeatTimeoutMs
  }
}
