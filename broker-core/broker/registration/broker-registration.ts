// The broker's side of its lifecycle (KIP-631), like Kafka's BrokerLifecycleManager. The broker registers with the active
// controller (`starting`), catches up with the metadata while it is fenced (`recovery`), is unfenced (`running`), and finally
// requests a controlled shutdown. Heartbeats are periodic, but events that the controller should know of trigger one at once. Ids
// such as REPL-19 refer to docs/rules.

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
  /** Registers again with other listeners; epoch and partitions stay. Rejects when the controller does not take them. */
  announce(listeners: BrokerRegistrationOptions['listeners']): Promise<void>
  /** Another node leads the quorum now, and gets a heartbeat at once. */
  leaderChanged(): void
  /** LEAD-07: sends a heartbeat at once. It and all later ones carry what `reports` returns at that time. */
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
  /** Advertised addresses with real ports. Protocol 0 is PLAINTEXT. */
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
  /** KIP-966: undefined after an unclean stop. */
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

/** The delay between two attempts to register. */
const registrationPauseMs = 100
/** The heartbeat interval during a controlled shutdown. */
const shutdownPauseMs = 20
/** Heartbeats follow each other quickly until the broker is unfenced for the first time. */
const startPauseMs = 10
/** A broker that is fenced later (after a long pause, or without a controller) tries again at this interval. */
const fencedPauseMs = 200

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
  #brokerEpoch = -1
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
    // A caller that does not wait for it must not fail because of its rejection.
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
    if (this.#brokerEpoch < 0 || this.#isStopped) return Promise.resolve('timed-out')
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
    // Only a heartbeat tells the controller which directories are cordoned.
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
        // The broker epoch is the offset of the registration record. A heartbeat can unfence the broker only after it has applied that record.
        await metadata.whenAtLeast(this.#brokerEpoch + 1, timeoutMs)
        return this.#sendHeartbeat()
      }
      const errorText = response === undefined ? 'no controller' : errorName(response.errorCode)
      env.logger.write('warn', 'broker.registration-refused', { broker: nodeId, error: errorText })
      const isPermanentError =
        response !== undefined && errorText !== 'DUPLICATE_BROKER_REGISTRATION' && errorText !== 'NOT_CONTROLLER'
      // The cluster uses a feature level that this release does not support. Wait for the full timeout: the metadata that is
      // still being fetched will stop this broker first, with an error that names the level.
      if (errorText === 'UNSUPPORTED_VERSION') await metadata.whenAtLeast(Number.POSITIVE_INFINITY, timeoutMs)
      if (isPermanentError || env.clock.monotonicMs() >= deadlineMs) {
        return this.#settleReady.reject(new Error(`broker ${nodeId} cannot register: ${errorText}`))
      }
      await new Promise<void>(resolve => env.timers.after(registrationPauseMs, resolve))
    }
  }

  /** Sends one heartbeat at a time. If another one becomes due meanwhile, it follows at once. */
  async #sendHeartbeat(): Promise<void> {
    if (this.#isStopped || this.#brokerEpoch < 0) return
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
    // If the broker was unregistered while it is running, it registers again, unless it is shutting down anyway.
    if (errorText !== 'BROKER_ID_NOT_REGISTERED' || this.#state === 'pending-controlled-shutdown') return
    this.#brokerEpoch = -1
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
    if (this.#state === 'pending-controlled-shutdown') return shutdownPauseMs
    if (this.#state === 'recovery') return startPauseMs
    return this.#isFenced ? fencedPauseMs : this.#options.heartbeatIntervalMs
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
    features: registeredFeatures.filter(feature => feature.maxSupportedVersion > 0),
    rack: options.rack,
    isMigratingZkBroker: false,
    logDirs: options.logDirectoryIds,
    previousBrokerEpoch: options.previousBrokerEpoch ?? -1,
  }
}
