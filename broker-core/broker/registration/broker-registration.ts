// The broker's side of its lifecycle (KIP-631), like Kafka's BrokerLifecycleManager. The broker registers with the active
// controller (`starting`), catches up with the metadata while it is fenced (`recovery`), is unfenced (`running`), and finally
// requests a controlled shutdown. Heartbeats are periodic, but events that the controller should know of trigger one at once.

import { resourceTypes } from '../../kafka/model/config-values.ts'
import { assert } from '../../kafka/base/assert.ts'
import type { ControllerChannel } from '../controller/controller-channel.ts'
import { configKey, type MetadataDelta, type MetadataView } from '../controller/image.ts'
import { registeredFeatures } from '../controller/feature-levels.ts'
import { type LogEndReport, withLogEnds } from '../controller/log-end-reports.ts'
import type { CancelTimer } from '../../kafka/env/clock.ts'
import type { Env } from '../../kafka/env/env.ts'
import { errorName } from '../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { brokerRegistration } from '../../kafka/protocol/messages/62-broker-registration.ts'
import { brokerHeartbeat } from '../../kafka/protocol/messages/63-broker-heartbeat.ts'

/** The state of a broker as the controller sees it (names of Kafka's BrokerState). */
type BrokerState = 'starting' | 'recovery' | 'running' | 'pending-controlled-shutdown' | 'shutting-down'

/** Registers with the active controller and sends heartbeats. */
export interface RunningRegistration {
  state(): BrokerState
  /** -1 before registration. Sent with AlterPartition and Fetch (KIP-903). */
  brokerEpoch(): number
  /** Resolves when the controller has unfenced this broker for the first time; rejects when registration is refused for good. */
  readonly ready: Promise<void>
  /** REPL-19: asks the controller to move leadership elsewhere. Resolves when the controller allows the stop, or after `timeoutMs`. */
  controlledShutdown(timeoutMs: number): Promise<'allowed' | 'timed-out'>
  /** Registers again with new listeners. The broker keeps its epoch and its partitions. Rejects if the controller returns an error. */
  announce(listeners: BrokerRegistrationOptions['listeners']): Promise<void>
  /** Call this when there is a new active controller. It gets a heartbeat at once. */
  leaderChanged(): void
  /**
   * LEAD-07: if no replica of a partition is known to be complete, the controller compares the replicas' log ends to elect a leader.
   * This adds them to every heartbeat from now on, and sends one at once.
   */
  reportLogEnds(reports: () => readonly LogEndReport[]): void
  /** Ends heartbeats; nothing is sent afterwards. */
  stop(): void
}

interface BrokerRegistrationOptions {
  readonly nodeId: number
  readonly clusterId: string
  /** New at each start of the broker. */
  readonly incarnationId: string
  readonly rack: string | null
  /** The advertised listeners, with the ports that were actually bound. `securityProtocol` is Kafka's id, such as 0 for PLAINTEXT. */
  readonly listeners: readonly {
    readonly name: string
    readonly host: string
    readonly port: number
    readonly securityProtocol: number
  }[]
  readonly logDirectoryIds: readonly string[]
  /** The directories that have failed so far (DISK-38). */
  offlineLogDirectoryIds(): readonly string[]
  /** The directories that take no new replicas (KIP-1066). */
  cordonedLogDirectoryIds(): readonly string[]
  /** The epoch that the broker had at its last clean shutdown (KIP-966). Undefined after an unclean one. */
  readonly previousBrokerEpoch: number | undefined
  readonly channel: ControllerChannel
  /** The metadata that this broker has applied. Heartbeats report its offset, which tells the controller whether it has caught up. */
  readonly metadata: MetadataView
  readonly env: Pick<Env, 'clock' | 'timers' | 'logger'>
  /** broker.heartbeat.interval.ms, broker.session.timeout.ms */
  readonly heartbeatIntervalMs: number
  readonly sessionTimeoutMs: number
  /** initial.broker.registration.timeout.ms */
  readonly registrationTimeoutMs: number
}

const noBrokerEpoch = -1
/** A duplicate registration is retried, because the session of this broker's previous process will expire. */
const retriableRegistrationErrors: readonly string[] = ['DUPLICATE_BROKER_REGISTRATION', 'NOT_CONTROLLER']
const registrationRetryMs = 100
const shutdownHeartbeatIntervalMs = 20
/** Heartbeats follow each other quickly until the broker is unfenced for the first time. */
const startupHeartbeatIntervalMs = 10
/** A broker that is fenced later (after a long pause, or without a controller) tries again at this interval. */
const fencedHeartbeatIntervalMs = 200

/** Starts at once. The controller unfences the broker after the broker has applied the record of its own registration. */
export function registerBroker(options: BrokerRegistrationOptions): RunningRegistration {
  const registration = new Registration(options)
  registration.start()
  return registration
}

class Registration implements RunningRegistration {
  readonly ready: Promise<void>
  #options: BrokerRegistrationOptions
  readonly #settleReady: { resolve(): void; reject(error: Error): void }
  #state: BrokerState = 'starting'
  #brokerEpoch = noBrokerEpoch
  #isFenced = true
  #isStopped = false
  #isSending = false
  #isAnotherHeartbeatDue = false
  #cancelTimer: CancelTimer = () => {}
  #unsubscribe: () => void = () => {}
  #onShutdownAllowed: () => void = () => {}
  #logEnds: () => readonly LogEndReport[] = () => []

  constructor(options: BrokerRegistrationOptions) {
    this.#options = options
    let settle: { resolve(): void; reject(error: Error): void } | undefined
    this.ready = new Promise<void>((resolve, reject) => (settle = { resolve, reject }))
    assert(settle !== undefined, 'registration: a promise runs its executor at once')
    this.#settleReady = settle
    // Avoids an unhandled rejection if nobody awaits `ready`.
    this.ready.catch(() => undefined)
  }

  start(): void {
    this.#unsubscribe = this.#options.metadata.subscribe(delta => this.#onMetadataChange(delta))
    void this.#register()
  }

  state(): BrokerState {
    return this.#state
  }

  brokerEpoch(): number {
    return this.#brokerEpoch
  }

  controlledShutdown(timeoutMs: number): Promise<'allowed' | 'timed-out'> {
    if (!this.#isRegistered() || this.#isStopped) return Promise.resolve('timed-out')
    this.#state = 'pending-controlled-shutdown'
    return new Promise(resolve => {
      const cancel = this.#options.env.timers.after(timeoutMs, () => resolve('timed-out'))
      this.#onShutdownAllowed = () => {
        cancel()
        resolve('allowed')
      }
      void this.#sendHeartbeat()
    })
  }

  async announce(listeners: BrokerRegistrationOptions['listeners']): Promise<void> {
    const { channel, logDirectoryIds, nodeId, sessionTimeoutMs: timeoutMs } = this.#options
    if (JSON.stringify(listeners) === JSON.stringify(this.#options.listeners)) return
    const offlineIds = this.#options.offlineLogDirectoryIds()
    const nextOptions = { ...this.#options, listeners, logDirectoryIds: logDirectoryIds.filter(id => !offlineIds.includes(id)) }
    const { errorCode } = await channel.send(brokerRegistration, registrationRequest(nextOptions), { timeoutMs })
    if (errorCode !== 0) throw new Error(`broker ${nodeId} cannot register its listeners: ${errorName(errorCode)}`)
    this.#options = nextOptions
    // A registration does not list the cordoned directories, so a heartbeat must report them again.
    void this.#sendHeartbeat()
  }

  leaderChanged(): void {
    if (this.#state === 'running') void this.#sendHeartbeat()
  }

  reportLogEnds(reports: () => readonly LogEndReport[]): void {
    this.#logEnds = reports
    if (this.#state !== 'starting') void this.#sendHeartbeat()
  }

  stop(): void {
    this.#isStopped = true
    this.#state = 'shutting-down'
    this.#cancelTimer()
    this.#unsubscribe()
    this.#settleReady.reject(new Error(`broker ${this.#options.nodeId} stopped before it was ready`))
  }

  async #register(): Promise<void> {
    const { channel, env, metadata, nodeId, registrationTimeoutMs: timeoutMs } = this.#options
    const deadlineMs = env.clock.monotonicMs() + timeoutMs
    for (;;) {
      const request = registrationRequest(this.#options)
      const response = await this.#trySend(() => channel.send(brokerRegistration, request, { timeoutMs }))
      if (this.#isStopped) return
      if (response?.errorCode === 0) {
        this.#brokerEpoch = response.brokerEpoch
        this.#state = 'recovery'
        env.logger.write('info', 'broker.registered', { broker: nodeId, epoch: this.#brokerEpoch })
        // The broker is unfenced only once it has applied its own registration record, whose offset is the broker epoch.
        await metadata.whenAtLeast(this.#brokerEpoch + 1, timeoutMs)
        return this.#sendHeartbeat()
      }
      const errorText = response === undefined ? 'no controller' : errorName(response.errorCode)
      env.logger.write('warn', 'broker.registration-refused', { broker: nodeId, error: errorText })
      if (errorText === 'UNSUPPORTED_VERSION') await this.#waitForFeatureLevelError(timeoutMs)
      const isRetriable = response === undefined || retriableRegistrationErrors.includes(errorText)
      if (!isRetriable || env.clock.monotonicMs() >= deadlineMs) {
        return this.#settleReady.reject(new Error(`broker ${nodeId} cannot register: ${errorText}`))
      }
      await new Promise<void>(resolve => env.timers.after(registrationRetryMs, resolve))
    }
  }

  /**
   * UNSUPPORTED_VERSION means that the cluster uses a feature level which this release does not support, but does not say which.
   * The broker keeps fetching the metadata, and stops with a better error when it finds that level there. To leave it the time, this
   * waits for a metadata offset that is never reached.
   */
  #waitForFeatureLevelError(timeoutMs: number): Promise<boolean> {
    const unreachableOffset = Number.POSITIVE_INFINITY
    return this.#options.metadata.whenAtLeast(unreachableOffset, timeoutMs)
  }

  #isRegistered(): boolean {
    return this.#brokerEpoch >= 0
  }

  /** Sends one heartbeat at a time. If another one becomes due meanwhile, it follows at once. */
  async #sendHeartbeat(): Promise<void> {
    if (this.#isStopped || !this.#isRegistered()) return
    if (this.#isSending) {
      this.#isAnotherHeartbeatDue = true
      return
    }
    const { channel, env, sessionTimeoutMs } = this.#options
    this.#isSending = true
    this.#cancelTimer()
    const response = await this.#trySend(() =>
      channel.send(brokerHeartbeat, withLogEnds(this.#heartbeatRequest(), this.#logEnds()), { timeoutMs: sessionTimeoutMs / 2 }),
    )
    this.#isSending = false
    if (this.#isStopped) return
    if (response !== undefined) this.#onHeartbeatResponse(response)
    const isAnotherHeartbeatDue = this.#isAnotherHeartbeatDue
    this.#isAnotherHeartbeatDue = false
    if (isAnotherHeartbeatDue) return this.#sendHeartbeat()
    this.#cancelTimer = env.timers.after(this.#chooseHeartbeatIntervalMs(), () => void this.#sendHeartbeat())
  }

  #heartbeatRequest(): RequestOf<typeof brokerHeartbeat> {
    return {
      brokerId: this.#options.nodeId,
      brokerEpoch: this.#brokerEpoch,
      // The image's offset is exclusive, but the request needs the last applied offset.
      currentMetadataOffset: this.#options.metadata.image().offset - 1,
      wantFence: false,
      wantShutDown: this.#state === 'pending-controlled-shutdown',
      offlineLogDirs: this.#options.offlineLogDirectoryIds(),
      cordonedLogDirs: this.#options.cordonedLogDirectoryIds(),
    }
  }

  #onHeartbeatResponse(response: ResponseOf<typeof brokerHeartbeat>): void {
    const { env, nodeId } = this.#options
    if (response.errorCode !== 0) return this.#onHeartbeatError(errorName(response.errorCode))
    if (response.isFenced !== this.#isFenced) {
      env.logger.write('info', response.isFenced ? 'broker.fenced' : 'broker.unfenced', {
        broker: nodeId,
        epoch: this.#brokerEpoch,
      })
    }
    this.#isFenced = response.isFenced
    if (!this.#isFenced && this.#state === 'recovery') {
      this.#state = 'running'
      this.#resolveReadyIfUnfencedInImage()
    }
    if (response.shouldShutDown && this.#state === 'pending-controlled-shutdown') {
      this.#state = 'shutting-down'
      this.#onShutdownAllowed()
    }
  }

  #onHeartbeatError(errorText: string): void {
    const { env, nodeId } = this.#options
    env.logger.write('warn', 'broker.heartbeat-refused', { broker: nodeId, epoch: this.#brokerEpoch, error: errorText })
    const wasUnregistered = errorText === 'BROKER_ID_NOT_REGISTERED'
    const mustRegisterAgain = wasUnregistered && this.#state !== 'pending-controlled-shutdown'
    if (!mustRegisterAgain) return
    this.#brokerEpoch = noBrokerEpoch
    void this.#register()
  }

  /**
   * A heartbeat response can say "unfenced" before this broker's own metadata image does. `ready` waits for the image, so that
   * clients find the broker in its Metadata responses.
   */
  #resolveReadyIfUnfencedInImage(): void {
    const { metadata, nodeId } = this.#options
    if (this.#state === 'running' && metadata.image().brokers.get(nodeId)?.fenced === false) this.#settleReady.resolve()
  }

  #onMetadataChange(delta: MetadataDelta): void {
    if (this.#isFenced) return
    // KIP-1066: the controller must learn of cordoned directories before it places more replicas there.
    const ownConfigKey = configKey(resourceTypes.broker, String(this.#options.nodeId))
    if (delta.changedConfigKeys.has(ownConfigKey)) void this.#sendHeartbeat()
    if (!delta.brokersChanged) return
    this.#resolveReadyIfUnfencedInImage()
    // REPL-19: a broker in controlled shutdown may stop only when the other brokers have applied its leader changes. Report this
    // broker's new metadata offset at once, so that the stopping broker does not wait for the next periodic heartbeat.
    for (const broker of delta.next.brokers.values()) {
      const previousBroker = delta.previous.brokers.get(broker.brokerId)
      if (broker.inControlledShutdown && previousBroker?.inControlledShutdown === false) void this.#sendHeartbeat()
    }
  }

  #chooseHeartbeatIntervalMs(): number {
    if (this.#state === 'pending-controlled-shutdown') return shutdownHeartbeatIntervalMs
    if (this.#state === 'recovery') return startupHeartbeatIntervalMs
    return this.#isFenced ? fencedHeartbeatIntervalMs : this.#options.heartbeatIntervalMs
  }

  async #trySend<T>(send: () => Promise<T>): Promise<T | undefined> {
    try {
      return await send()
    } catch (error) {
      const { env, nodeId } = this.#options
      if (!this.#isStopped) env.logger.write('warn', 'broker.controller-unavailable', { broker: nodeId, error: String(error) })
      return undefined
    }
  }
}

function registrationRequest(options: BrokerRegistrationOptions): RequestOf<typeof brokerRegistration> {
  return {
    brokerId: options.nodeId,
    clusterId: options.clusterId,
    incarnationId: options.incarnationId,
    listeners: options.listeners,
    // A feature of which only level 0 is supported counts as unsupported, and is left out.
    features: registeredFeatures.filter(feature => feature.maxSupportedVersion > 0),
    rack: options.rack,
    isMigratingZkBroker: false,
    logDirs: options.logDirectoryIds,
    previousBrokerEpoch: options.previousBrokerEpoch ?? noBrokerEpoch,
  }
}
