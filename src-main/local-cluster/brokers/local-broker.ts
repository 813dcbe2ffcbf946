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
   * Resolves when the broker has exited, or immediately if it was not running. By default, other brokers take over first.
   * Like `kill`, it cancels a pending restart.
   */
  stop(withinMs: number, how?: { readonly handsOver: boolean }): Promise<void>
  kill(): Promise<void>
  /** Whether its properties have changed since it was started. */
  needsRestart(): boolean
  /** Measures the broker's event loop delay, and stores it in `view`. */
  measureDelay(): Promise<void>
  /** Rolls, cleans up or compacts one replica now. Throws FailureError if the broker is not running, or exits during the call. */
  maintain(request: MaintenanceRequest): Promise<MaintenanceResult>
  /** See RunningBroker. Does nothing if the broker is not running. */
  releaseLostClients(): Promise<readonly string[]>
  /** See RunningBroker. Does nothing if the broker is not running. */
  continueOffsets(offsets: readonly ContinuedOffset[]): Promise<void>
  /** See RunningBroker. Returns BROKER_NOT_AVAILABLE if the broker is not running, or exits during the call. */
  place(placed: PlacedBatches): Promise<KafkaErrorName>
  /** See RunningBroker. Returns undefined if the broker is not running, or exits during the call. */
  settings(replacement?: ClusterSettings): Promise<SettingsResult | undefined>
  /** See BrokerHandle. Does nothing if the broker is not running. */
  hold(latch: Latch): Promise<StopFiles>
  /** Reports which permissions users have needed. Undefined if the broker is not running, or has no authorizer. */
  permissions(learning?: readonly string[]): Promise<PermissionReport | undefined>
  /** Applies the current security settings without a restart. A stopped broker gets them at its next start. Throws FailureError. */
  changeSecurity(how: Pick<SecurityChange, 'forgetsRefusals' | 'disconnects'>): Promise<void>
}

export const hasEnded = ({ view }: LocalBroker): boolean => view.state === 'stopped' || view.state === 'failed'

export interface LocalBrokerOptions {
  readonly brokerId: number
  readonly host: string
  readonly port: number
  readonly isVoter: boolean
  /** The properties for its next start. */
  readonly properties: () => ReadonlyMap<string, string>
  /** The active security fault, if any. */
  readonly fault: () => BrokerFault | undefined
  readonly run: RunBroker
  readonly onChange: () => void
  readonly onEvent: (event: BrokerEvent) => void
  readonly nowMs: () => number
  readonly restartEnv: RestartEnv
}

const idle = { startedAtMs: null, failure: null, eventLoopDelayMs: null, recovery: null, uncleanable: [] }

/** Holds a broker's view, and checks its state transitions. */
function brokerStatus({ brokerId, host, port, isVoter, onChange }: LocalBrokerOptions, restarter: BrokerRestarter) {
  let view: LocalBrokerView = { brokerId, host, port, isVoter, state: 'stopped', ...idle }
  const setSilently = (change: Partial<LocalBrokerView>) => {
    view = { ...view, ...change, restart: restarter.state }
  }
  const patch = (change: Partial<LocalBrokerView>) => {
    setSilently(change)
    onChange()
  }
  const move = (state: LocalBrokerState, more: Partial<LocalBrokerView> = {}) => {
    if (!transitions[view.state].includes(state)) throw new Error(`broker ${brokerId} cannot go from ${view.state} to ${state}`)
    patch({ ...more, state })
  }
  return { view: () => view, setSilently, patch, move }
}

export function localBroker(options: LocalBrokerOptions): LocalBroker {
  const restarter = new BrokerRestarter(options, start)
  const { view, setSilently, patch, move } = brokerStatus(options, restarter)
  let handle: BrokerHandle | undefined
  let startedWith: ReadonlyMap<string, string> = new Map()

  const runningHandle = () => (view().state === 'running' ? handle : undefined)
  const end = async (how: (running: BrokerHandle) => Promise<void>) => {
    const running = handle
    restarter.cancel()
    // Without a broker to end, only the cancelled restart has to be published.
    if (running === undefined) return patch({})
    if (view().state !== 'stopping') move('stopping')
    await how(running)
    await running.ended
  }
  const onExit = ({ failure, cause }: BrokerExit) => {
    handle = undefined
    if (failure === undefined) restarter.onStopped()
    else restarter.onFailed(cause)
    const reason = cause === 'disk-full' ? 'the disk is full' : (failure ?? null)
    const ended = { startedAtMs: null, eventLoopDelayMs: null, recovery: null, failure: reason }
    move(failure === undefined ? 'stopped' : 'failed', ended)
  }
  const changeSecurity: LocalBroker['changeSecurity'] = async how => {
    const properties = withSecurityOf(options.properties(), startedWith)
    const isApplied = await tryChangeSecurity(handle, view, { ...how, properties, fault: options.fault() })
    if (isApplied) startedWith = properties
  }
  async function start(): Promise<void> {
    refuseUnless(view().state === 'stopped' || view().state === 'failed', view(), 'started')
    restarter.onStarting()
    move('starting', { failure: null, wasKilled: false, startedAtMs: options.nowMs(), uncleanable: [] })
    const { onEvent, onRecovery } = startCallbacks(options, view, patch)
    startedWith = options.properties()
    handle = launch(() => options.run(startedWith, onEvent, onRecovery), onExit)
    void handle.ended.then(onExit)
    await handle.ready
    if (options.fault() !== undefined) await changeSecurity({})
    if (view().state !== 'starting') return
    restarter.onRunning()
    move('running', { recovery: null })
  }

  return {
    get view() {
      return view()
    },
    start,
    stop: (withinMs, how = { handsOver: true }) => end(running => running.stop(withinMs, how)),
    async kill() {
      refuseUnless(handle !== undefined || view().restart === 'pending', view(), 'killed')
      setSilently({ wasKilled: true })
      await end(running => running.kill())
    },
    needsRestart: () => handle !== undefined && serializeProperties(startedWith) !== serializeProperties(options.properties()),
    async measureDelay() {
      const running = runningHandle()
      if (running === undefined) return
      const delayMs = await running.delayMs()
      if (runningHandle() === running) setSilently({ eventLoopDelayMs: delayMs ?? null })
    },
    changeSecurity,
    ...callsInAnyState(() => handle),
    ...callsWhileRunning(runningHandle),
    maintain: request => maintainReplica(runningHandle(), view(), request),
  }
}

/** The host can reject a start before there is a broker that could fail. */
function launch(run: () => BrokerHandle, onExit: (exit: BrokerExit) => void): BrokerHandle {
  try {
    return run()
  } catch (error) {
    onExit({ failure: messageOf(error) })
    throw error
  }
}

const callsWhileRunning = (
  handle: () => BrokerHandle | undefined,
): Pick<LocalBroker, 'continueOffsets' | 'permissions' | 'releaseLostClients'> => ({
  continueOffsets: async offsets => await handle()?.continueOffsets(offsets),
  permissions: async learning => await handle()?.permissions(learning),
  releaseLostClients: async () => (await handle()?.releaseLostClients()) ?? [],
})

/** The calls that also reach a broker while it is starting or stopping. */
const callsInAnyState = (handle: () => BrokerHandle | undefined): Pick<LocalBroker, 'hold' | 'place' | 'settings'> => ({
  hold: async latch => (await handle()?.hold(latch)) ?? new Map(),
  place: async placed =>
    (await handle()
      ?.place(placed)
      .catch(() => undefined)) ?? 'BROKER_NOT_AVAILABLE',
  settings: async replacement =>
    await handle()
      ?.settings(replacement)
      .catch(() => undefined),
})

function refuseUnless(allowed: boolean, { brokerId, state }: LocalBrokerView, verb: string): void {
  if (!allowed) throw new FailureError({ code: 'REFUSED', message: `broker ${brokerId} is ${state} and cannot be ${verb}` })
}

/** Returns false if the broker is not running, or exits during the call. */
async function tryChangeSecurity(running: BrokerHandle | undefined, view: () => LocalBrokerView, change: SecurityChange) {
  try {
    await running?.changeSecurity(change)
    return running !== undefined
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
function startCallbacks(
  options: LocalBrokerOptions,
  view: () => LocalBrokerView,
  patch: (change: Partial<LocalBrokerView>) => void,
) {
  const line = (detail: string) => options.onEvent({ level: 'info', event: 'broker.recovering', fields: { detail } })
  const tracker = trackRecovery(options.nowMs, line)
  return {
    onRecovery(progress: RecoveryProgress) {
      if (view().state !== 'starting') return
      tracker.update(progress)
      patch({ recovery: tracker.view })
    },
    onEvent(event: BrokerEvent) {
      if (event.event === 'log.uncleanable') patch({ uncleanable: withUncleanable(view().uncleanable, event.fields) })
      const lostRecords = addLostRecords(view().lostRecords, event)
      if (lostRecords !== undefined) patch({ lostRecords })
      options.onEvent(event)
    },
  }
}

/** Undefined for an event that reports no loss. Each partition is listed once for each cause, which bounds the list. */
function addLostRecords(known: readonly LostRecordsView[] = [], { event, fields }: BrokerEvent): LostRecordsView[] | undefined {
  if (event !== 'log.records-lost' && event !== 'log.committed-records-removed') return undefined
  const { topic, partition, offsets, directory } = fields
  const loss: LostRecordsView = {
    topic: String(topic),
    partition: Number(partition),
    offsets: String(offsets),
    ...(directory === undefined ? {} : { keptIn: String(directory) }),
  }
  const wasTruncated = ({ keptIn }: LostRecordsView) => keptIn !== undefined
  const isSame = (other: LostRecordsView) =>
    other.topic === loss.topic && other.partition === loss.partition && wasTruncated(other) === wasTruncated(loss)
  return [...known.filter(other => !isSame(other)), loss]
}

const uncleanableMax = 100

function withUncleanable(
  known: readonly UncleanableView[],
  { partition, error }: BrokerEvent['fields'],
): readonly UncleanableView[] {
  const rest = known.filter(one => one.partition !== partition)
  return rest.length >= uncleanableMax ? known : [...rest, { partition: String(partition), error: String(error) }]
}
