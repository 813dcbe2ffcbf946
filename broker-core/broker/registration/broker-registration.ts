// The broker's side of its lifecycle (KIP-631), like Kafka's BrokerLifecycleManager. The broker registers with the active
// controller (`starting`), catches up with the metadata while it is fenced (`recovery`), is unfenced (`running`), and finally
// requests a controlled shutdown. Heartbeats are periodic, but events that the controller should know of trigger one at once.

import { resourceTypes } from '../../kafka/model/config-values.ts'
import type { ControllerChannel } from '../controller/controller-channel.ts'
import { configKey, type MetadataDelta, type MetadataView } from '../controller/image.ts'
import { type LogEndReport, withLogEnds } from '../controller/log-end-reports.ts'
import type { Env } from '../../kafka/env/env.ts'
import { errorName } from '../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import { brokerRegistration } from '../../kafka/protocol/messages/62-broker-registration.ts'
import { brokerHeartbeat } from '../../kafka/protocol/messages/63-broker-heartbeat.ts'
import { type BrokerDescription, buildBrokerHeartbeatRequest, buildBrokerRegistrationRequest } from './broker-requests.ts'
import { BrokerHeartbeatLoop } from './heartbeat-loop.ts'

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
  announce(listeners: BrokerDescription['listeners']): Promise<void>
  /** Call this when there is a new active controller. It gets a heartbeat at once. */
  leaderChanged(): void
  /**
   * LEAD-07: if no replica of a partition is known to be complete, the controller compares the replicas' log ends to elect a leader.
   * From now on, every heartbeat includes the result of `reports`. The first such heartbeat is sent at once.
   */
  reportLogEnds(reports: () => readonly LogEndReport[]): void
  /** Ends heartbeats; nothing is sent afterwards. */
  stop(): void
}

interface BrokerRegistrationOptions extends BrokerDescription {
  readonly channel: ControllerChannel
  /** The metadata that this broker has applied. Heartbeats report its offset, which tells the controller whether it has caught up. */
  readonly metadata: MetadataView
  readonly env: Pick<Env, 'clock' | 'timers' | 'logger'>
  /** broker.heartbeat.interval.ms */
  readonly heartbeatIntervalMs: number
  /** broker.session.timeout.ms */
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
  readonly #heartbeats: BrokerHeartbeatLoop<ResponseOf<typeof brokerHeartbeat>>
  #state: BrokerState = 'starting'
  #brokerEpoch = noBrokerEpoch
  #isFenced = true
  #isStopped = false
  #resolveReady: () => void = () => {}
  #rejectReady: (error: Error) => void = () => {}
  #unsubscribe: () => void = () => {}
  #onShutdownAllowed: () => void = () => {}
  #readLogEnds: () => readonly LogEndReport[] = () => []

  constructor(options: BrokerRegistrationOptions) {
    this.#options = options
    this.#heartbeats = new BrokerHeartbeatLoop<ResponseOf<typeof brokerHeartbeat>>({
      timers: options.env.timers,
      isRegistered: () => this.#isRegistered(),
      send: () => this.#sendHeartbeat(),
      onResponse: response => this.#onHeartbeatResponse(response),
      chooseIntervalMs: () => this.#chooseHeartbeatIntervalMs(),
    })
    this.ready = new Promise<void>((resolve, reject) => {
      this.#resolveReady = resolve
      this.#rejectReady = reject
    })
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
      this.#heartbeats.trigger()
    })
  }

  async announce(listeners: BrokerDescription['listeners']): Promise<void> {
    const { channel, logDirectoryIds, nodeId, sessionTimeoutMs: timeoutMs } = this.#options
    if (JSON.stringify(listeners) === JSON.stringify(this.#options.listeners)) return
    const offlineIds = this.#options.offlineLogDirectoryIds()
    const onlineIds = logDirectoryIds.filter(id => !offlineIds.includes(id))
    const nextOptions = { ...this.#options, listeners, logDirectoryIds: onlineIds }
    const { errorCode } = await channel.send(brokerRegistration, buildBrokerRegistrationRequest(nextOptions), { timeoutMs })
    if (errorCode !== 0) throw new Error(`broker ${nodeId} cannot register its listeners: ${errorName(errorCode)}`)
    this.#options = nextOptions
    // A registration does not list the cordoned directories, so a heartbeat must report them again.
    this.#heartbeats.trigger()
  }

  leaderChanged(): void {
    if (this.#state === 'running') this.#heartbeats.trigger()
  }

  reportLogEnds(reports: () => readonly LogEndReport[]): void {
    this.#readLogEnds = reports
    if (this.#state !== 'starting') this.#heartbeats.trigger()
  }

  stop(): void {
    this.#isStopped = true
    this.#state = 'shutting-down'
    this.#heartbeats.stop()
    this.#unsubscribe()
    // This has no effect if `ready` has already resolved.
    this.#rejectReady(new Error(`broker ${this.#options.nodeId} stopped before it was ready`))
  }

  /** Sends registration requests until one is accepted. Rejects `ready` if an error is not retriable, or if the time is up. */
  async #register(): Promise<void> {
    const { channel, env, nodeId, registrationTimeoutMs: timeoutMs } = this.#options
    const deadlineMs = env.clock.monotonicMs() + timeoutMs
    for (;;) {
      const request = buildBrokerRegistrationRequest(this.#options)
      const response = await this.#trySend(() => channel.send(brokerRegistration, request, { timeoutMs }))
      if (this.#isStopped) return
      if (response?.errorCode === 0) return this.#onRegistered(response.brokerEpoch)

      const errorText = response === undefined ? 'no controller' : errorName(response.errorCode)
      env.logger.write('warn', 'broker.registration-refused', { broker: nodeId, error: errorText })
      if (errorText === 'UNSUPPORTED_VERSION') await this.#waitForFeatureLevelError(timeoutMs)
      const isRetriable = response === undefined || retriableRegistrationErrors.includes(errorText)
      const mayRetry = isRetriable && env.clock.monotonicMs() < deadlineMs
      if (!mayRetry) return this.#rejectReady(new Error(`broker ${nodeId} cannot register: ${errorText}`))
      await new Promise<void>(resolve => env.timers.after(registrationRetryMs, resolve))
    }
  }

  async #onRegistered(brokerEpoch: number): Promise<void> {
    const { env, metadata, nodeId, registrationTimeoutMs } = this.#options
    this.#brokerEpoch = brokerEpoch
    this.#state = 'recovery'
    env.logger.write('info', 'broker.registered', { broker: nodeId, epoch: brokerEpoch })
    // The broker is unfenced only once it has applied its own registration record, whose offset is the broker epoch. So the first
    // heartbeat waits for that record.
    await metadata.whenAtLeast(brokerEpoch + 1, registrationTimeoutMs)
    this.#heartbeats.trigger()
  }

  /**
   * UNSUPPORTED_VERSION means that the cluster uses a feature level which this release does not support, but does not say which.
   * The broker keeps fetching the metadata, and stops with a better error when it finds that level there. This function leaves it
   * time for that, by waiting for a metadata offset that is never reached.
   */
  #waitForFeatureLevelError(timeoutMs: number): Promise<boolean> {
    const unreachableOffset = Number.POSITIVE_INFINITY
    return this.#options.metadata.whenAtLeast(unreachableOffset, timeoutMs)
  }

  #isRegistered(): boolean {
    return this.#brokerEpoch >= 0
  }

  #sendHeartbeat(): Promise<ResponseOf<typeof brokerHeartbeat> | undefined> {
    const { channel, metadata, sessionTimeoutMs } = this.#options
    return this.#trySend(() => {
      const request = buildBrokerHeartbeatRequest(this.#options, {
        brokerEpoch: this.#brokerEpoch,
        metadataEndOffset: metadata.image().offset,
        wantShutDown: this.#state === 'pending-controlled-shutdown',
      })
      return channel.send(brokerHeartbeat, withLogEnds(request, this.#readLogEnds()), { timeoutMs: sessionTimeoutMs / 2 })
    })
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
    if (this.#state === 'running' && metadata.image().brokers.get(nodeId)?.fenced === false) this.#resolveReady()
  }

  #onMetadataChange(delta: MetadataDelta): void {
    if (this.#isFenced) return
    // KIP-1066: a change of this broker's config may cordon a directory. The controller must know before it places more replicas there.
    const ownConfigKey = configKey(resourceTypes.broker, String(this.#options.nodeId))
    if (delta.changedConfigKeys.has(ownConfigKey)) this.#heartbeats.trigger()
    if (!delta.brokersChanged) return
    this.#resolveReadyIfUnfencedInImage()
    this.#acknowledgeControlledShutdowns(delta)
  }

  /**
   * REPL-19: a broker in controlled shutdown may stop only when the other brokers have applied its leader changes. This broker reports its
   * new metadata offset at once, so that the stopping broker does not have to wait for the next periodic heartbeat.
   */
  #acknowledgeControlledShutdowns(delta: MetadataDelta): void {
    for (const broker of delta.next.brokers.values()) {
      const previousBroker = delta.previous.brokers.get(broker.brokerId)
      const hasBegunShutdown = previousBroker !== undefined && !previousBroker.inControlledShutdown && broker.inControlledShutdown
      if (hasBegunShutdown) this.#heartbeats.trigger()
    }
  }

  #chooseHeartbeatIntervalMs(): number {
    if (this.#state === 'pending-controlled-shutdown') return shutdownHeartbeatIntervalMs
    if (this.#state === 'recovery') return startupHeartbeatIntervalMs
    return this.#isFenced ? fencedHeartbeatIntervalMs : this.#options.heartbeatIntervalMs
  }

  /** Resolves with undefined if no controller has responded. */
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
