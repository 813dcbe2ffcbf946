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
  /**
   * REPL-19: asks the controller to move leadership elsewhere. Resolves when the controller allows the stop, or after
   * `timeoutMs`.
   */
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
  /** Its offset tells the controller whether this broker has caught up, so it must already be applied. */
  readonly metadata: MetadataView
  readonly env: Pick<Env, 'clock' | 'timers' | 'logger'>
  /** broker.heartbeat.interval.ms, broker.session.timeout.ms */
  readonly heartbeatIntervalMs: number
  readonly sessionTimeoutMs: number
  /** initial.broker.registration.timeout.ms */
  readonly registrationTimeoutMs: number
}

const registrationPauseMs = 100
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
  #epoch = -1
  #isFenced = true
  #isStopped = false
  #isSending = false
  #isDueAgain = false
  #cancelTimer: CancelTimer = () => {}
  #unsubscribe: () => void = () => {}
  #shutdownAllowed: () => void = () => {}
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
    return this.#epoch
  }

  controlledShutdown(timeoutMs: number): Promise<'allowed' | 'timed-out'> {
    if (this.#epoch < 0 || this.#isStopped) return Promise.resolve('timed-out')
    this.#state = 'pending-controlled-shutdown'
    return new Promise(resolve => {
      const cancel = this.#options.env.timers.after(timeoutMs, () => resolve('timed-out'))
      this.#shutdownAllowed = () => {
        cancel()
        resolve('allowed')
      }
      void this.#sendHeartbeat()
    })
  }

  async announce(listeners: BrokerRegistrationOptions['listeners']): Promise<void> {
    const { channel, logDirectoryIds, nodeId, sessionTimeoutMs: timeoutMs } = this.#options
    if (JSON.stringify(listeners) === JSON.stringify(this.#options.listeners)) return
    const offline = this.#options.offlineLogDirectoryIds()
    const next = { ...this.#options, listeners, logDirectoryIds: logDirectoryIds.filter(id => !offline.includes(id)) }
    const { errorCode } = await channel.send(brokerRegistration, registrationRequest(next), { timeoutMs })
    if (errorCode !== 0) throw new Error(`broker ${nodeId} cannot register its listeners: ${errorName(errorCode)}`)
    this.#options = next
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
        this.#epoch = response.brokerEpoch
        this.#state = 'recovery'
        env.logger.write('info', 'broker.registered', { broker: nodeId, epoch: this.#epoch })
        await metadata.whenAtLeast(this.#epoch + 1, timeoutMs)
        return this.#sendHeartbeat()
      }
      const problem = response === undefined ? 'no controller' : errorName(response.errorCode)
      env.logger.write('warn', 'broker.registration-refused', { broker: nodeId, error: problem })
      const isFinal = response !== undefined && problem !== 'DUPLICATE_BROKER_REGISTRATION' && problem !== 'NOT_CONTROLLER'
      // If a level is too new, the metadata that is on its way stops this broker first, and names the level.
      if (problem === 'UNSUPPORTED_VERSION') await metadata.whenAtLeast(Number.POSITIVE_INFINITY, timeoutMs)
      if (isFinal || env.clock.monotonicMs() >= deadlineMs) {
        return this.#settleReady.reject(new Error(`broker ${nodeId} cannot register: ${problem}`))
      }
      await new Promise<void>(resolve => env.timers.after(registrationPauseMs, resolve))
    }
  }

  /** Sends one heartbeat at a time. If another one becomes due meanwhile, it follows at once. */
  async #sendHeartbeat(): Promise<void> {
    if (this.#isStopped || this.#epoch < 0) return
    if (this.#isSending) {
      this.#isDueAgain = true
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
    const isDueAgain = this.#isDueAgain
    this.#isDueAgain = false
    if (isDueAgain) return this.#sendHeartbeat()
    this.#cancelTimer = env.timers.after(this.#pauseMs(), () => void this.#sendHeartbeat())
  }

  #heartbeatRequest(): RequestOf<typeof brokerHeartbeat> {
    return {
      brokerId: this.#options.nodeId,
      brokerEpoch: this.#epoch,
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
      env.logger.write('info', response.isFenced ? 'broker.fenced' : 'broker.unfenced', { broker: nodeId, epoch: this.#epoch })
    }
    this.#isFenced = response.isFenced
    if (!this.#isFenced && this.#state === 'recovery') {
      this.#state = 'running'
      this.#readyWhenSeen()
    }
    if (response.shouldShutDown && this.#state === 'pending-controlled-shutdown') {
      this.#state = 'shutting-down'
      this.#shutdownAllowed()
    }
  }

  #onHeartbeatError(problem: string): void {
    const { env, nodeId } = this.#options
    env.logger.write('warn', 'broker.heartbeat-refused', { broker: nodeId, epoch: this.#epoch, error: problem })
    // The broker was unregistered while it runs, so it registers again.
    if (problem !== 'BROKER_ID_NOT_REGISTERED' || this.#state === 'pending-controlled-shutdown') return
    this.#epoch = -1
    void this.#register()
  }

  /**
   * The heartbeat response is ahead of this broker's own image. `ready` waits for the image, so that clients find the broker in
   * it.
   */
  #readyWhenSeen(): void {
    const { metadata, nodeId } = this.#options
    if (this.#state === 'running' && metadata.image().brokers.get(nodeId)?.fenced === false) this.#settleReady.resolve()
  }

  #onMetadataChange(delta: MetadataDelta): void {
    if (this.#isFenced) return
    // KIP-1066: the controller must learn of cordoned directories before it places more replicas there.
    if (delta.changedConfigKeys.has(configKey(resourceTypes.broker, String(this.#options.nodeId)))) void this.#sendHeartbeat()
    if (!delta.brokersChanged) return
    this.#readyWhenSeen()
    // REPL-19: the controller allows a broker to stop when the others know the new leaders. A heartbeat at once saves it the
    // wait.
    for (const broker of delta.next.brokers.values()) {
      const before = delta.previous.brokers.get(broker.brokerId)
      if (broker.inControlledShutdown && before?.inControlledShutdown === false) void this.#sendHeartbeat()
    }
  }

  #pauseMs(): number {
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
