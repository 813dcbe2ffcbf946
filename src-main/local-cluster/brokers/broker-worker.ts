// The code of a broker's worker thread. It starts the broker, and serves the calls of the host, which is the thread that manages the local
// cluster. The thread exits when the host stops it, when the broker fails, and on the first uncaught error.
import { type MessagePort, parentPort } from 'node:worker_threads'
import { type RunningBroker, startBroker } from '../../../broker-core/broker/cluster/broker.ts'
import { backgroundSyncProperty, brokerConfig } from '../../../broker-core/broker/config/broker-config.ts'
import { StorageFailure } from '../../../broker-core/broker/storage/partition-log.ts'
import type { MaintenanceResult } from '../../../broker-core/broker/storage/directory/log-directory-port.ts'
import { InjectedDiskError, isBusy, isDiskFull } from '../../../broker-core/kafka/env/disk.ts'
import type { Logger } from '../../../broker-core/kafka/env/logger.ts'
import { NetworkError } from '../../../broker-core/kafka/env/network.ts'
import { skipDiskSyncs } from '../../../broker-core/kafka/env/node/disk/disk.ts'
import { relyOnParentLock } from '../../../broker-core/kafka/env/node/disk/disk-lock.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { sharedTimers } from '../../../broker-core/kafka/env/node/shared-timers.ts'
import { tickIntervalMs } from '../../../broker-core/traffic/pause-detector.ts'
import { runTrafficQuery } from '../../../broker-core/traffic/traffic.ts'
import { deferred } from '../../base/scheduling/async.ts'
import { trimHeapRegularly } from '../../base/process/heap-trimmer.ts'
import { rpcClient, serveRpc } from '../../base/process/thread-rpc.ts'
import { serveFaults, serveHolds } from './broker-blocking.ts'
import type { FailureCause, MaintenanceRequest } from './broker-runner.ts'
import type { BrokerHostMethods, BrokerStart, BrokerThreadMethods } from './broker-thread.ts'
import { InternalConnections } from '../security/internal-connections.ts'

if (parentPort === null) throw new Error('this file runs as a worker thread of Brokerbench')
const host = rpcClient<BrokerHostMethods>(parentPort)

/** Errors caused by the environment, whose message is enough. Any other error is a bug, so its stack trace is sent as well. */
const environmentErrors: ReadonlySet<string> = new Set([
  'ConfigError',
  'DiskError',
  'NetworkError',
  'NewerLevelError',
  'StorageFailure',
])

/** Sends events to the host, except debug events that were not explicitly enabled. */
const logger: Logger = {
  write(level, event, fields = {}, isEnabled = false) {
    if (level !== 'debug' || isEnabled) host.notify('log', { level, event, fields })
  },
}

/** Undefined until the broker has opened its directories and ports. Until then, most calls return an empty result. */
let broker: RunningBroker | undefined
/** Resolves with `broker`, for calls that have to wait for it. */
let startingBroker: Promise<RunningBroker> | undefined
let isStopping = false
/**
 * The host resolves this with a metadata offset once all brokers that start together are ready. This broker delays client requests until
 * it has applied the metadata up to that offset.
 */
const clusterReady = deferred<number>()

const methods: BrokerThreadMethods = {
  start,
  stop,
  maintain,
  admitClients: clusterReady.resolve,
  ping: () => true,
  changeSecurity: async change => await (await startingBroker)?.changeSecurity(change),
  // `start` reports a failure to start.
  holdClients: async scope => (await startingBroker?.catch(() => undefined))?.holdClients(scope) ?? [],
  // After the reset of a test cluster, sets the offsets at which its topics continue.
  continueOffsets: offsets => broker?.continueOffsets(offsets),
  // Reports which permissions users have needed. The given users are allowed everything from now on, so that all their needs show up.
  permissions: unrestrictedUsers => broker?.permissions(unrestrictedUsers),
  // Imports batches at their original offsets.
  place: batches => broker?.place(batches) ?? 'NOT_LEADER_OR_FOLLOWER',
  queryTraffic: query => broker && runTrafficQuery(broker.traffic, query),
  recordsInFlight: query => broker?.recordsInFlight(query) ?? [],
  // Removes the group members whose connection has closed.
  balanceLeaders: async () => await broker?.balanceLeaders(),
  releaseLostClients: async () => (await broker?.releaseLostClients()) ?? [],
  settings: async replacement => await broker?.settings(replacement),
}
// Only `changeSecurity` reports its errors to the host. An error in any other method is a bug, and crashes the thread.
serveRpc(parentPort, methods, { mayFail: ['changeSecurity'] })

/**
 * `faultPort` receives injected faults, such as a pause or a slow disk. `snapshotPort` receives "holds": requests to block while a
 * snapshot copies the broker's files. Both are separate from the main port, so that the thread can poll them even while it is blocked.
 */
async function start(options: BrokerStart, faultPort: MessagePort, snapshotPort: MessagePort): Promise<void> {
  const { properties, internalConnections } = options
  const isTestCluster = internalConnections !== undefined
  if (isTestCluster) {
    skipDiskSyncs()
    relyOnParentLock()
  } else trimHeapRegularly()
  try {
    // The host has already shown the warnings about these properties, once for all brokers.
    const ignoreWarning = () => undefined
    // All replicas share one computer, so replication does not protect them from a power cut.
    const config = brokerConfig(new Map([[backgroundSyncProperty, String(!isTestCluster)], ...properties]), ignoreWarning)
    const pollSnapshotPort = serveHolds(snapshotPort, () => broker?.readyForCopy() ?? new Map())
    // A snapshot must also work while a fault has paused this thread, so the snapshot port is polled during a pause.
    const { faults, ready: allowPauses } = serveFaults(faultPort, createEnv(internalConnections), pollSnapshotPort)
    const observer: Parameters<typeof startBroker>[2] = {
      onRecovery: progress => host.notify('recovering', progress),
      clusterReady: clusterReady.promise,
      tracksProduceAttempts: isTestCluster,
    }
    // `faults` injects failures through the environment (disk and network) and into the handling of requests.
    startingBroker = startBroker(config, faults.env, observer, faults.requests)
    broker = await startingBroker
    // The broker detects pauses by this timer: if a tick comes late, the thread was suspended, for example while the computer slept.
    setInterval(() => broker?.traffic.tick(), tickIntervalMs).unref()
    // `stop` was called before there was a broker to stop.
    if (isStopping) return await broker.stop()
    void broker.failed.then(error => exitWithFailure(error))
    await broker.ready
    host.notify('ready', broker.metadataOffset())
    // Pausing earlier would leave the host waiting for `ready` forever.
    allowPauses()
  } catch (error) {
    if (!isStopping) exitWithFailure(error)
  }
}

/** In a test cluster, the brokers recognise each other's connections, so that a test's ACLs and limits don't apply to them. */
function createEnv(internalConnections: BrokerStart['internalConnections']) {
  const env = nodeEnv({ logger, timers: sharedTimers })
  if (internalConnections === undefined) return env
  return { ...env, network: new InternalConnections(internalConnections).wrap(env.network) }
}

/** A disk failure is returned as the result. Any other error is a bug and crashes the thread. */
async function maintain({ topic, partition, task }: MaintenanceRequest): Promise<MaintenanceResult> {
  if (broker === undefined) throw new Error('maintenance needs a running broker')
  try {
    return await broker.maintainNow(topic, partition, task)
  } catch (error) {
    // A broker that is stopping abandons the work, which is not a bug. Never respond: the host rejects the call when this thread exits.
    if (isStopping) return await new Promise<never>(() => {})
    if (!(error instanceof StorageFailure) && !isDiskFull(error)) throw error
    return { ok: false, reason: error.message }
  }
}

/** With `handsOver`, this is a controlled shutdown: the broker first moves its partition leaderships to other brokers. */
async function stop(handsOver: boolean): Promise<void> {
  isStopping = true
  try {
    await broker?.stop({ handsOver })
  } finally {
    process.exit(0)
  }
}

function findCause(error: unknown): FailureCause | undefined {
  if (error instanceof InjectedDiskError) return 'fault'
  if (isDiskFull(error)) return 'disk-full'
  if (isBusy(error)) return 'file-locked'
  return error instanceof Error ? findCause(error.cause) : undefined
}

function exitWithFailure(error: unknown): void {
  const { name, message, stack } = error instanceof Error ? error : new Error(String(error))
  const isPortInUse = error instanceof NetworkError && error.kind === 'address-in-use'
  host.notify('failed', {
    message,
    isPortInUse,
    cause: findCause(error),
    stack: environmentErrors.has(name) ? '' : (stack ?? ''),
  })
  process.exit(1)
}
