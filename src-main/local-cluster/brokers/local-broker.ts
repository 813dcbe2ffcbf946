// One broker of the local cluster, across all its starts and stops. This file keeps its state machine and its status for the UI (`view`),
// restarts it after transient failures, and forwards calls to the broker's thread while there is one.
import type { SecurityChange } from '../../../broker-core/broker/cluster/security-change.ts'
import type { BrokerFault } from '../../../broker-core/broker/security/broker-security.ts'
import type { PermissionReport } from '../../../broker-core/broker/security/usage.ts'
import type { ContinuedOffset, PlacedBatches, RecoveryProgress, StopFiles } from '../../../broker-core/broker/cluster/broker.ts'
import type { ClusterSettings, SettingsResult } from '../../../broker-core/broker/controller/decisions/cluster-settings.ts'
import type { KafkaErrorName } from '../../../broker-core/kafka/model/kafka-errors.ts'
import type { MaintenanceResult } from '../../../broker-core/broker/storage/directory/log-directory-port.ts'
import type { LocalBrokerState, LocalBrokerView, LostRecordsView, UncleanableView } from '../../contract/views/local-cluster.ts'
import { messageOf } from '../../base/process/process-end.ts'
import { FailureError } from '../../contract/failure.ts'
import { BrokerRestarter, type RestartEnv } from './broker-restart.ts'
import type { BrokerEvent, BrokerExit, BrokerHandle, MaintenanceRequest, RunBroker } from './broker-runner.ts'
import { trackRecovery } from './recovery-progress.ts'
import { withSecurityOf } from '../security/secured-properties.ts'
import type { Latch } from './broker-blocking.ts'

/** The allowed state transitions. */
const transitions: Readonly<Record<LocalBrokerState, readonly LocalBrokerState[]>> = {
  stopped: ['starting'],
  starting: ['running', 'stopping', 'failed', 'stopped'],
  running: ['stopping', 'failed', 'stopped'],
  stopping: ['stopped', 'failed'],
  failed: ['starting'],
}

export interface LocalBroker {
  readonly view: LocalBrokerView
  /** Resolves when the broker accepts requests. Throws FailureError if it is not stopped, and Error if it exits while starting. */
  start(): Promise<void>
  /**
   * Resolves when the broker has exited, or immediately if it was not running. With `handsOver`, which is the default, this is a
   * controlled shutdown: other brokers first take over its partitions. Like `kill`, it cancels a pending restart.
   */
  stop(withinMs: number, how?: { readonly handsOver: boolean }): Promise<void>
  kill(): Promise<void>
  /** Whether its properties have changed since it was started. */
  needsRestart(): boolean
  /** Measures the broker's event loop delay, and stores it in `view`. */
  measureDelay(): Promise<void>
  /** Runs a segment roll, retention or compaction on one replica now. Throws FailureError if the broker is not running, or exits. */
  maintain(request: MaintenanceRequest): Promise<MaintenanceResult>
  /** Removes group members whose connection has closed. Returns the transactional ids of connected producers; none if not running. */
  releaseLostClients(): Promise<readonly string[]>
  /** Sets the offsets at which topics continue after the reset of a test cluster. Does nothing if the broker is not running. */
  continueOffsets(offsets: readonly ContinuedOffset[]): Promise<void>
  /** Imports batches at their own offsets. Returns BROKER_NOT_AVAILABLE if the broker is down, or exits during the call. */
  place(placed: PlacedBatches): Promise<KafkaErrorName>
  /**
   * Returns the cluster's settings, and then replaces them if `replacement` is given. Returns undefined if the broker is not the
   * active controller, is down, or exits during the call.
   */
  settings(replacement?: ClusterSettings): Promise<SettingsResult | undefined>
  /**
   * Blocks the broker's thread, so that its files can be copied for a snapshot. The caller unblocks it by opening the `latch`, a flag in
   * shared memory. Returns the files that a clean shutdown would add, which the snapshot must include.
   */
  hold(latch: Latch): Promise<StopFiles>
  /**
   * Reports which permissions users have needed. From now on, the users in `learning` are allowed everything, so that their needs can be
   * recorded. Undefined if the broker is not running, or has no authorizer.
   */
  permissions(learning?: readonly string[]): Promise<PermissionReport | undefined>
  /**
   * Applies the current security settings without a restart. A stopped broker gets them at its next start. Throws FailureError.
   * `forgetsRefusals` also clears the broker's list of rejected clients, and `disconnects` closes the connections of a listener.
   */
  changeSecurity(how: Pick<SecurityChange, 'forgetsRefusals' | 'disconnects'>): Promise<void>
}

const isDown = ({ state }: LocalBrokerView): boolean => state === 'stopped' || state === 'failed'

export const hasEnded = ({ view }: LocalBroker): boolean => isDown(view)

export interface LocalBrokerOptions {
  readonly brokerId: number
  readonly host: string
  readonly port: number
  readonly isVoter: boolean
  /** The properties for its next start. */
  readonly properties: () => ReadonlyMap<string, string>
  /** The security failure that the user has injected, such as a changed password, if any. */
  readonly fault: () => BrokerFault | undefined
  /** Starts the broker's thread. */
  readonly run: RunBroker
  readonly onChange: () => void
  readonly onEvent: (event: BrokerEvent) => void
  readonly nowMs: () => number
  readonly restartEnv: RestartEnv
}

const notRunningFields = { startedAtMs: null, eventLoopDelayMs: null, recovery: null }
/** `uncleanable` lists the partitions whose compaction has failed. */
const initialViewFields = { startedAtMs: null, failure: null, eventLoopDelayMs: null, recovery: null, uncleanable: [] }

/** Holds a broker's view, and checks its state transitions. */
function createStatusHolder({ brokerId, host, port, isVoter, onChange }: LocalBrokerOptions, restarter: BrokerRestarter) {
  let view: LocalBrokerView = { brokerId, host, port, isVoter, state: 'stopped', ...initialViewFields }
  const updateSilently = (change: Partial<LocalBrokerView>) => {
    view = { ...view, ...change, restart: restarter.state }
  }
  const updateAndNotify = (change: Partial<LocalBrokerView>) => {
    updateSilently(change)
    onChange()
  }
  const moveToState = (state: LocalBrokerState, otherChanges: Partial<LocalBrokerView> = {}) => {
    if (!transitions[view.state].includes(state)) throw new Error(`broker ${brokerId} cannot go from ${view.state} to ${state}`)
    updateAndNotify({ ...otherChanges, state })
  }
  return { view: () => view, updateSilently, updateAndNotify, moveToState }
}

export function localBroker(options: LocalBrokerOptions): LocalBroker {
  const restarter = new BrokerRestarter(options, start)
  const { view, updateSilently, updateAndNotify, moveToState } = createStatusHolder(options, restarter)
  // The connection to the broker's thread. It exists from the start until the exit, so also while starting or stopping.
  let handle: BrokerHandle | undefined
  let appliedProperties: ReadonlyMap<string, string> = new Map()

  const runningHandle = () => (view().state === 'running' ? handle : undefined)
  const terminate = async (stopOrKill: (currentHandle: BrokerHandle) => Promise<void>) => {
    const currentHandle = handle
    restarter.cancel()
    // If the broker is already down, an empty update still publishes the restarter's new state.
    if (currentHandle === undefined) return updateAndNotify({})
    if (view().state !== 'stopping') moveToState('stopping')
    await stopOrKill(currentHandle)
    await currentHandle.ended
  }
  const onExit = ({ failure, cause }: BrokerExit) => {
    handle = undefined
    if (failure === undefined) restarter.onStopped()
    else restarter.onFailed(cause)
    const reason = cause === 'disk-full' ? 'the disk is full' : (failure ?? null)
    moveToState(failure === undefined ? 'stopped' : 'failed', { ...notRunningFields, failure: reason })
  }
  const changeSecurity: LocalBroker['changeSecurity'] = async how => {
    // Only the security properties can change without a restart. All others keep the values that the broker was started with.
    const properties = withSecurityOf(options.properties(), appliedProperties)
    const isApplied = await tryChangeSecurity(handle, view, { ...how, properties, fault: options.fault() })
    if (isApplied) appliedProperties = properties
  }
  async function start(): Promise<void> {
    if (!isDown(view())) throw createStateError(view(), 'started')
    restarter.onStarting()
    moveToState('starting', { failure: null, wasKilled: false, startedAtMs: options.nowMs(), uncleanable: [] })
    const { onEvent, onRecovery } = createRunCallbacks(options, view, updateAndNotify)
    appliedProperties = options.properties()
    handle = launch(() => options.run(appliedProperties, onEvent, onRecovery), onExit)
    void handle.ended.then(onExit)
    await handle.ready
    // An injected security fault is not part of the start properties, so it has to be applied now.
    if (options.fault() !== undefined) await changeSecurity({})
    // The broker may have been stopped meanwhile.
    if (view().state !== 'starting') return
    restarter.onRunning()
    moveToState('running', { recovery: null })
  }

  return {
    get view() {
      return view()
    },
    start,
    stop: (withinMs, how = { handsOver: true }) => terminate(currentHandle => currentHandle.stop(withinMs, how)),
    async kill() {
      if (handle === undefined && view().restart !== 'pending') throw createStateError(view(), 'killed')
      updateSilently({ wasKilled: true })
      await terminate(currentHandle => currentHandle.kill())
    },
    needsRestart: () =>
      handle !== undefined && serializeProperties(appliedProperties) !== serializeProperties(options.properties()),
    async measureDelay() {
      const currentHandle = runningHandle()
      if (currentHandle === undefined) return
      const delayMs = await currentHandle.delayMs()
      if (runningHandle() === currentHandle) updateSilently({ eventLoopDelayMs: delayMs ?? null })
    },
    changeSecurity,
    ...callsInAnyState(() => handle),
    ...callsWhileRunning(runningHandle),
    maintain: request => maintainReplica(runningHandle(), view(), request),
  }
}

/** If `run` throws, there is no thread whose exit could report the failure, so this calls `onExit` itself. */
function launch(run: () => BrokerHandle, onExit: (exit: BrokerExit) => void): BrokerHandle {
  try {
    return run()
  } catch (error) {
    onExit({ failure: messageOf(error) })
    throw error
  }
}

/** The calls that reach a broker only in the state `running`. In other states, they return an empty result. */
const callsWhileRunning = (
  handle: () => BrokerHandle | undefined,
): Pick<LocalBroker, 'continueOffsets' | 'permissions' | 'releaseLostClients'> => ({
  continueOffsets: async offsets => await handle()?.continueOffsets(offsets),
  permissions: async learning => await handle()?.permissions(learning),
  releaseLostClients: async () => (await handle()?.releaseLostClients()) ?? [],
})

/** The calls that also reach a broker while it is starting or stopping. */
function callsInAnyState(handle: () => BrokerHandle | undefined): Pick<LocalBroker, 'hold' | 'place' | 'settings'> {
  // A call is rejected if the broker exits before it responds.
  const ignoreExit = <T>(call: Promise<T> | undefined) => call?.catch(() => undefined)
  return {
    hold: async latch => (await handle()?.hold(latch)) ?? new Map(),
    place: async placed => (await ignoreExit(handle()?.place(placed))) ?? 'BROKER_NOT_AVAILABLE',
    settings: async replacement => await ignoreExit(handle()?.settings(replacement)),
  }
}

const createStateError = ({ brokerId, state }: LocalBrokerView, action: 'started' | 'killed'): FailureError =>
  new FailureError({ code: 'REFUSED', message: `broker ${brokerId} is ${state} and cannot be ${action}` })

/** Returns whether the change was applied. Only a running broker's error is thrown: any other broker gets the change at its next start. */
async function tryChangeSecurity(handle: BrokerHandle | undefined, view: () => LocalBrokerView, change: SecurityChange) {
  try {
    await handle?.changeSecurity(change)
    return handle !== undefined
  } catch (error) {
    if (view().state !== 'running') return false
    throw new FailureError(
      { code: 'REFUSED', message: `broker ${view().brokerId}: ${(error as Error).message}` },
      { cause: error },
    )
  }
}

async function maintainReplica(
  running: BrokerHandle | undefined,
  { brokerId, state }: LocalBrokerView,
  request: MaintenanceRequest,
): Promise<MaintenanceResult> {
  if (running === undefined) throw new FailureError({ code: 'REFUSED', message: `broker ${brokerId} is ${state}` })
  try {
    return await running.maintain(request)
  } catch (error) {
    const message = `broker ${brokerId} exited before it had finished: ${(error as Error).message}`
    throw new FailureError({ code: 'REFUSED', message }, { cause: error })
  }
}

const serializeProperties = (properties: ReadonlyMap<string, string>): string =>
  JSON.stringify([...properties].map(String).sort())

/** Callbacks for one run of a broker. They forward its events, and keep recovery progress and compaction errors in the view. */
function createRunCallbacks(
  options: LocalBrokerOptions,
  view: () => LocalBrokerView,
  updateAndNotify: (change: Partial<LocalBrokerView>) => void,
) {
  const logProgress = (detail: string) => options.onEvent({ level: 'info', event: 'broker.recovering', fields: { detail } })
  const tracker = trackRecovery(options.nowMs, logProgress)
  return {
    onRecovery(progress: RecoveryProgress) {
      if (view().state !== 'starting') return
      tracker.update(progress)
      updateAndNotify({ recovery: tracker.view })
    },
    onEvent(event: BrokerEvent) {
      if (event.event === 'log.uncleanable') updateAndNotify({ uncleanable: withUncleanable(view().uncleanable, event.fields) })
      const lostRecords = addLostRecords(view().lostRecords, event)
      if (lostRecords !== undefined) updateAndNotify({ lostRecords })
      options.onEvent(event)
    },
  }
}

/** Undefined for an event that reports no loss. Each partition is listed once for each cause, which bounds the list. */
function addLostRecords(
  earlierLosses: readonly LostRecordsView[] = [],
  { event, fields }: BrokerEvent,
): LostRecordsView[] | undefined {
  if (event !== 'log.records-lost' && event !== 'log.committed-records-removed') return undefined
  const { topic, partition, offsets, directory } = fields
  const loss: LostRecordsView = {
    topic: String(topic),
    partition: Number(partition),
    offsets: String(offsets),
    ...(directory === undefined ? {} : { keptIn: String(directory) }),
  }
  // There are two causes: the records were lost, or a truncation removed them and kept them in a directory.
  const wasTruncated = ({ keptIn }: LostRecordsView) => keptIn !== undefined
  const isSame = (other: LostRecordsView) =>
    other.topic === loss.topic && other.partition === loss.partition && wasTruncated(other) === wasTruncated(loss)
  return [...earlierLosses.filter(other => !isSame(other)), loss]
}

const uncleanableMax = 100

/** Adds or replaces the compaction error of a partition, unless the list is full. */
function withUncleanable(
  failures: readonly UncleanableView[],
  { partition, error }: BrokerEvent['fields'],
): readonly UncleanableView[] {
  const otherFailures = failures.filter(failure => failure.partition !== partition)
  return otherFailures.length >= uncleanableMax
    ? failures
    : [...otherFailures, { partition: String(partition), error: String(error) }]
}
