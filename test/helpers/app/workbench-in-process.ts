import { BrokerFaults } from '../../../broker-core/traffic/faults/broker-faults.ts'
import { runTrafficQuery } from '../../../broker-core/traffic/traffic.ts'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { brokerConfig } from '../../../broker-core/broker/config/broker-config.ts'
import { startBroker } from '../../../broker-core/broker/cluster/broker.ts'
import type { Logger } from '../../../broker-core/kafka/env/logger.ts'
import { lockFile } from '../../../broker-core/kafka/env/node/disk/disk-lock.ts'
import { createFaultInjector } from '../../../src-main/chaos/faults/cluster-faults.ts'
import type { RunBroker } from '../../../src-main/local-cluster/brokers/broker-runner.ts'
import type { ClusterHost } from '../../../src-main/local-cluster/cluster-host.ts'
import { openLocalCluster, type LocalClusterOptions } from '../../../src-main/local-cluster/open-local-cluster.ts'
import { withLateRetention } from '../../../src-main/local-cluster/cluster-shape.ts'
import { registryAccess } from '../../../src-main/local-cluster/security/registry-access.ts'
import type { Volume } from '../../../src-main/local-cluster/snapshots/linked-copy.ts'
import type { CallName, InputOf, ItemOf, OutputOf, StreamName } from '../../../src-main/contract/contract.ts'
import { bridgeTo } from '../../../src-main/base/calls/handlers.ts'
import { openLocalRegistry } from '../../../src-main/startup/local-registry.ts'
import { deferred } from '../../../src-main/base/scheduling/async.ts'
import { newNotices } from '../../../src-main/base/notices.ts'
import { sessionSecrets } from '../../../src-main/settings/secret-store.ts'
import type { OpenTarget } from '../../../src-main/connections/open-target.ts'
import type { StartWorker } from '../../../src-main/api/workers/worker-process.ts'
import { startInThreadWorker } from './in-thread-worker.ts'
import { steadyEnv } from '../waiting/steady-env.ts'
import { caughtUp } from '../waiting/caught-up.ts'
import { type ControlApi, openApi } from '../../../src-main/api/api.ts'
import type { ClientEnv } from '../../../broker-core/client/client-options.ts'
import type { ApiOptions } from '../../../src-main/api/workbench.ts'

/** The workbench on a running cluster. Tests call the contract as the UI does. */
export interface WorkbenchInProcess {
  /** The id of the connection to the opened cluster. */
  readonly connection: string
  readonly folder: string
  call<N extends CallName>(name: N, input: InputOf<N>): Promise<OutputOf<N>>
  /** Calls as an MCP server does, which may use calls that the UI lacks. */
  readonly callAsMcp: WorkbenchInProcess['call']
  stream<N extends StreamName>(name: N, input: InputOf<N>, signal: AbortSignal): AsyncIterable<ItemOf<N>>
  isPolling(): Promise<boolean>
  close(): Promise<void>
}

/** `target` is a comma-separated list of `host:port`, or a log directory. Without one, there is no connection at first. */
export function openWorkbenchOn(
  target?: string | OpenTarget,
  startWorker: StartWorker = startInThreadWorker,
  env?: ClientEnv,
): WorkbenchInProcess {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
  const open = typeof target === 'string' ? { kind: 'cluster' as const, bootstrap: target.split(',') } : target
  const api = workbenchIn(folder, { host: undefined, open, startWorker, env })
  return inProcess(api, 'opened', folder, async () => {
    await (await api.workbench)?.close()
    rmSync(folder, { recursive: true, force: true })
  })
}

export interface LocalWorkbench extends WorkbenchInProcess {
  /** Starts the brokers, and waits until the schema registry, if there is one, has connected to them. */
  start(): Promise<void>
  readonly host: ClusterHost
  readonly pendingWrites: ControlApi['pendingWrites']
  readonly registryUrl: string | undefined
  /** The warnings and errors that the brokers have logged. */
  readonly complaints: readonly string[]
  /** Resolves when every running broker knows of all changes that the controller has confirmed. */
  caughtUp(): Promise<void>
}

/**
 * The local cluster with its workbench, as in the app, except that by default the brokers run in this thread. `close` keeps
 * the folder. `hasRegistry` starts a schema registry beside it. Without `hasUi`, sampling begins with the first call that needs it.
 */
export async function openLocalWorkbench(
  folder: string,
  {
    hasRegistry = false,
    hasUi = true,
    volume,
    ...options
  }: Partial<LocalClusterOptions> & { readonly hasRegistry?: boolean; readonly hasUi?: boolean; readonly volume?: Volume } = {},
  run: RunBroker = runBrokersInThisThread(),
): Promise<LocalWorkbench> {
  const complaints: string[] = []
  const cluster = await openLocalCluster(
    { dataDirectory: folder, brokers: undefined, port: undefined, overrides: {}, ...options },
    {
      run,
      createFaultInjector,
      volume,
      lock: lockFile,
      notice: (_level, title, detail) => complaints.push(`${title}: ${detail}`),
      onEvent(brokerId, { level, event, fields }) {
        if (level === 'warn' || level === 'error') complaints.push(`[${brokerId}] ${event} ${JSON.stringify(fields)}`)
      },
      nowMs: Date.now,
    },
  )
  const registry = hasRegistry
    ? await openLocalRegistry(0, cluster.host.view, {
        ...registryAccess(cluster.host),
        containers: cluster.host.containers,
        isLazy: true,
      })
    : undefined
  const api = workbenchIn(folder, {
    host: cluster.host,
    open: undefined,
    startWorker: startInThreadWorker,
    registryUrl: registry?.url,
    hasUi,
  })
  const close = async () => {
    await registry?.close()
    await (await api.workbench)?.close()
    await cluster.close()
  }
  const { host } = cluster
  const ports = () => host.view.value.brokers.filter(({ state }) => state === 'running').map(({ port }) => port)
  const start = async () => {
    await host.start()
    await registry?.caughtUp()
  }
  const own = { host, start, registryUrl: registry?.url, complaints, caughtUp: () => caughtUp(ports()) }
  return { ...inProcess(api, 'local', folder, close), ...own, pendingWrites: api.pendingWrites }
}

export const runBrokersInThisThread =
  (createEnv = steadyEnv): RunBroker =>
  (...args) =>
    runBroker(createEnv, ...args)

function runBroker(
  createEnv: typeof steadyEnv,
  ...[properties, onEvent, onRecovery]: Parameters<RunBroker>
): ReturnType<RunBroker> {
  const logger: Logger = { write: (level, event, fields = {}) => onEvent({ level, event, fields }) }
  // In the test's own thread, a broker can neither be paused nor have a slow disk.
  const faults = new BrokerFaults(createEnv(logger), () => undefined)
  const clusterReady = deferred<number>()
  const started = startBroker(
    brokerConfig(withLateRetention(properties), () => undefined),
    faults.env,
    { onRecovery, clusterReady: clusterReady.promise },
    faults.requests,
  )
  let end!: (failure: string | undefined) => void
  const ended = new Promise<{ failure: string | undefined }>(resolve => {
    end = failure => resolve({ failure })
  })
  started
    .then(broker => broker.failed)
    .then(
      error => end(error.message),
      (error: Error) => end(error.message),
    )
  const ready = started.then(broker => broker.ready.then(broker.metadataOffset))
  ready.catch(() => undefined)
  const ending = async (how: 'stop' | 'kill') => {
    await (await started)[how]()
    end(undefined)
  }
  return {
    ready,
    ended,
    admitClients: clusterReady.resolve,
    stop: () => ending('stop'),
    kill: () => ending('kill'),
    delayMs: () => Promise.resolve(0),
    permissions: async learning => (await started).permissions(learning),
    changeSecurity: async change => await (await started).changeSecurity(change),
    holdClients: async scope => (await started).holdClients(scope),
    continueOffsets: async offsets => (await started).continueOffsets(offsets),
    settings: async replacement => await (await started).settings(replacement),
    place: async placed => (await started).place(placed),
    recordsInFlight: async question => (await started).recordsInFlight(question),
    // The host copies before this thread does anything else, so no latch is needed.
    hold: async () => (await started).readyForCopy(),
    setFaults: async order => faults.set(order),
    queryTraffic: async question => runTrafficQuery((await started).traffic, question),
    balanceLeaders: async () => await (await started).balanceLeaders(),
    releaseLostClients: async () => await (await started).releaseLostClients(),
    maintain: async ({ topic, partition, task }) => await (await started).maintainNow(topic, partition, task),
  }
}

function workbenchIn(
  folder: string,
  { hasUi = true, ...options }: Pick<ApiOptions, 'host' | 'open' | 'startWorker' | 'registryUrl' | 'env'> & { hasUi?: boolean },
): ControlApi {
  const api = openApi({
    ...options,
    notices: newNotices(Date.now, () => undefined),
    secrets: sessionSecrets(),
    version: '0.0.0',
    door: 'browser',
    runtime: 'test',
    dataDirectory: folder,
    startedAtMs: options.env?.clock.nowMs() ?? Date.now(),
    mainFolder: join(import.meta.dirname, '../../../out/main'),
  })
  // A failure also rejects every call.
  if (hasUi) api.startMonitoring().catch(() => undefined)
  return api
}

function inProcess(api: ControlApi, connection: string, folder: string, close: () => Promise<void>): WorkbenchInProcess {
  const isPolling = async () => (await api.workbench)?.monitors.find(connection) !== undefined
  const callAsMcp = bridgeTo(api.dispatcher('mcp'), 'test').call
  return { ...bridgeTo(api.dispatcher('ui'), 'test'), callAsMcp, connection, folder, isPolling, close }
}
