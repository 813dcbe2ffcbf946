// Starts one broker: opens its log directories and listeners, joins the metadata quorum, and connects the components that handle
// requests. `RunningBroker` is the handle with which the app, the CLI and tests control it.

import type { ContinuedOffset } from '../replication/continued-offsets.ts'
import type { ClusterSettings, SettingsResult } from '../controller/decisions/cluster-settings.ts'
import type { BalanceResult } from '../controller/decisions/elect-leaders.ts'
import { emptyImage, type MetadataView } from '../controller/image.ts'
import type { Env } from '../../kafka/env/env.ts'
import { cordonedAmong, cordonedDirectoriesProperty } from '../../kafka/model/cordoned-directories.ts'
import type { InFlightQuestion, PartitionInFlight } from '../../kafka/model/records-in-flight.ts'
import type { RequestFaults } from '../../traffic/faults/request-faults.ts'
import { Traffic, type TrafficQueries } from '../../traffic/traffic.ts'
import { BrokerLoggers } from '../server/broker-loggers.ts'
import { type BrokerLayers, brokerValue, effectiveTopicConfig } from '../server/config-layers.ts'
import type {
  RecoveryProgress,
  ShutdownFiles,
  MaintenanceResult,
  MaintenanceTask,
} from '../storage/directory/log-directory-port.ts'
import type { StorageFailure } from '../storage/partition-log.ts'
import type { BrokerConfig } from '../config/broker-config.ts'
import { brokerFailure } from './broker-failure.ts'
import { ClientHold, type HoldScope, nodeClientId } from './listeners/client-hold.ts'
import { runBroker } from './start-and-stop.ts'
import { startControllerOnly } from './controller-only.ts'
import { coordinatorSettings } from './coordinator-settings.ts'
import type { PermissionReport } from '../security/usage.ts'
import { brokerSecurity, type BrokerSecurity } from '../security/broker-security.ts'
import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { PlacedBatches } from '../replication/placed-batches.ts'
import { closeListeners, openListeners, type ListenerPair } from './listeners/listener-pair.ts'
import { type MetadataNode, metadataNode } from './metadata-node.ts'
import type { SecurityChange } from './listeners/security-change.ts'
import { openStorage, type OpenStorage, runWhenFilesUnlocked } from './open-storage.ts'
import { readStoredConfigs } from '../metadata-log/stored-configs.ts'
import { brokerConnector } from './peer-wiring.ts'
import { createRequestHandling } from './listeners/request-handling.ts'

export type { RecoveryProgress, ShutdownFiles } from '../storage/directory/log-directory-port.ts'

export type { ClusterSettings, ContinuedOffset, HoldScope, PlacedBatches, SettingsResult }

/** One broker in this thread, and a voter of the metadata quorum if the configuration says so. */
export interface RunningBroker {
  readonly nodeId: number
  /** The real port of the client listener, also when port 0 was requested; -1 for a node that is a controller only. */
  readonly port: number
  /** -1 for a node that is a broker only. */
  readonly controllerPort: number
  readonly clusterId: string
  /** Resolves when the broker is registered, unfenced and caught up with the metadata; rejects when it stops or fails before. */
  readonly ready: Promise<void>
  /** The offset up to which this node has applied the metadata log. */
  metadataOffset(): number
  /**
   * Performs a controlled shutdown (REPL-19), flushes the logs, and writes the checkpoints and the clean-shutdown marker.
   * Resolves when everything has stopped, and is safe to call again. `handsOver: false` skips the controlled shutdown. Use it
   * when all brokers stop together, because no broker would be left to take over leadership.
   */
  stop(options?: { readonly handsOver: boolean }): Promise<void>
  /**
   * Removes group members whose connection has closed, without waiting for their sessions to expire. Returns the transactional ids
   * of the producers that are still connected.
   */
  releaseLostClients(): Promise<readonly string[]>
  /** Holds these requests of clients until the next call. Returns the ids of the clients whose Produce requests were held until now. */
  holdClients(scope: HoldScope): readonly string[]
  /** The activity of this broker's clients, as observed in their requests. */
  readonly traffic: TrafficQueries & { tick(): void }
  /** Lists the in-flight records of the share partitions that this broker leads, without changing their state. */
  recordsInFlight(query: InFlightQuestion): readonly PartitionInFlight[]
  /**
   * Sets the offset at which each emptied partition continues when a test cluster is reset, so that consumers that are still running get
   * no OFFSET_OUT_OF_RANGE. Replaces the offsets of earlier calls.
   */
  continueOffsets(offsets: readonly ContinuedOffset[]): void
  /**
   * Returns the cluster's current settings, and then replaces them if `replacement` is given. A test cluster uses this to save its
   * initial settings and to restore them at a reset. Resolves to undefined unless this node is the active controller.
   */
  settings(replacement?: ClusterSettings): Promise<SettingsResult | undefined>
  /** Elects the preferred replicas that are in sync. Resolves to undefined unless this node is the active controller. */
  balanceLeaders(): Promise<BalanceResult | undefined>
  /** Imports batches that were exported from another cluster, with their original offsets. This broker must lead the partition. */
  place(placed: PlacedBatches): KafkaErrorName
  /**
   * Prepares the first log directory for a snapshot, which copies or hard-links its files while this thread is blocked. Returns the
   * files that a clean shutdown would write, so that the snapshot can include them. If the preparation fails, the result is empty, and
   * a broker that starts from the snapshot recovers its logs as it would after a crash.
   */
  readyForCopy(): ShutdownFiles
  /** Runs a maintenance task on one replica immediately. Rejects with StorageFailure. */
  maintainNow(topic: string, partition: number, task: MaintenanceTask): Promise<MaintenanceResult>
  /**
   * Reports which permissions each user's requests have needed; undefined without an authorizer. From now on, ACLs are not enforced
   * for `unrestrictedUsers`, so that later reports show everything that those users need.
   */
  permissions(unrestrictedUsers?: readonly string[]): PermissionReport | undefined
  /** Changes listeners, certificates and the authorizer without a restart. Resolves after `ready`. Calls must not overlap. */
  changeSecurity(change: SecurityChange): Promise<void>
  /** Drops everything at once, like a crash: no checkpoint and no clean-shutdown marker. For tests and the fault panel. */
  kill(): Promise<void>
  /** Resolves with the error that stopped the broker (a bug, or its last log directory failed); never rejects. */
  readonly failed: Promise<Error>
}

/** Hooks for the code that starts a broker. */
interface BrokerObserver {
  /** Reports the progress of log recovery after an unclean shutdown, for one log directory after the other. */
  onRecovery?(progress: RecoveryProgress): void
  /**
   * When several brokers start together, this resolves to a metadata offset once they are ready. The broker delays client requests
   * until it has applied the metadata up to that offset.
   */
  readonly clusterReady?: Promise<number> | undefined
  readonly tracksProduceAttempts?: boolean
}

type StartBroker = (config: BrokerConfig, env: Env, observer?: BrokerObserver, faults?: RequestFaults) => Promise<RunningBroker>

/**
 * Resolves once the log directories and ports are open. The broker then joins the quorum and registers in the background, and reports
 * the outcome through `ready` and `failed`. If opening fails, this rejects with LogDirectoryRefused, StorageFailure, NewerLevelError,
 * ConfigError or NetworkError, and leaves nothing open.
 */
export const startBroker: StartBroker = async (initialConfig, hostEnv, observer = {}, faults) => {
  if (!initialConfig.isBroker) return startControllerOnly(initialConfig, hostEnv)
  // `given` holds the broker properties as configured. They are copied, because `changeSecurity` changes them at run time.
  const properties = new Map(initialConfig.given)
  const config = { ...initialConfig, given: properties }
  const env = { ...hostEnv, logger: new BrokerLoggers(hostEnv.logger) }
  const failure = brokerFailure()
  const stopWithError = failure.fail

  // The logs need their configuration before the metadata log is open, so `metadata` is only set further down.
  const lateBound: { metadata?: MetadataView } = {}
  const layers = createConfigLayers(config, () => lateBound.metadata)
  const traffic = createTrafficMonitor(env, layers, observer)
  // Security needs dynamic configs before the metadata is loaded, so it reads them from disk. Each step of the startup that reads files
  // waits while another program has locked one of them.
  const readConfigs = () => runWhenFilesUnlocked(env, () => readStoredConfigs(config, env))
  const security = await brokerSecurity({ config, env, layers, traffic, readStoredConfigs: readConfigs })
  const shared = { config, given: properties, env, layers, security, traffic, faults, clientHold: new ClientHold(env.clock) }
  const settings = coordinatorSettings(config, layers)

  // A disk failure is fatal during the start. Once the broker is running, only the failed directory is taken offline.
  let handleDiskFailure: (error: StorageFailure) => void = stopWithError
  const storageFailed = (error: StorageFailure): void => handleDiskFailure(error)
  const storage = openLogDirectories(config, env, {
    layers,
    hasMetadata: () => lateBound.metadata !== undefined,
    onFailure: storageFailed,
    observer,
  })
  const { listeners, node } = await openNode(config, security, env, storage, stopWithError)
  lateBound.metadata = node.metadata

  const connectToBroker = brokerConnector(shared, node.metadata)
  const requestHandling = createRequestHandling(
    { ...shared, connectToBroker },
    { node, storage, settings, bug: stopWithError, storageFailed },
  )
  const running = runBroker({ ...shared, ...requestHandling, failure, storage, listeners, node }, observer.clusterReady)
  handleDiskFailure = running.diskFailed
  return running.broker
}

/**
 * A configuration value is taken from the first layer that has it: the topic, the dynamic broker configuration, the properties or the
 * default. The first two are part of the metadata image, which is a snapshot of the cluster's metadata. Until the metadata log is open,
 * the image is empty.
 */
function createConfigLayers({ nodeId, given }: BrokerConfig, getMetadata: () => MetadataView | undefined): BrokerLayers {
  const unknownClusterId = ''
  const imageBeforeStart = emptyImage(unknownClusterId)
  return { nodeId, given, image: () => getMetadata()?.image() ?? imageBeforeStart }
}

const createTrafficMonitor = (
  { clock, compression }: Env,
  layers: BrokerLayers,
  { tracksProduceAttempts }: BrokerObserver,
): Traffic =>
  new Traffic({
    clock,
    compression,
    tracksProduceAttempts,
    topicNames: id => layers.image().topicsById.get(id)?.name,
    topicNamed: name => layers.image().topicsByName.get(name),
    isNode: clientId => nodeClientId.test(clientId),
  })

interface StorageHooks {
  readonly layers: BrokerLayers
  readonly observer: BrokerObserver
  hasMetadata(): boolean
  onFailure(error: StorageFailure): void
}

function openLogDirectories(
  config: BrokerConfig,
  env: Env,
  { layers, observer, hasMetadata, onFailure }: StorageHooks,
): OpenStorage {
  return runWhenFilesUnlocked(env, () =>
    openStorage(config, env, {
      configOf: topic => effectiveTopicConfig(layers, topic),
      // A cordoned log directory gets no new replicas.
      cordoned: paths => cordonedAmong(brokerValue(layers, cordonedDirectoriesProperty) ?? '', paths),
      // The expiration time can be changed dynamically, so no producer may expire until the metadata is available.
      producerIdExpirationMs: () =>
        hasMetadata() ? Number(brokerValue(layers, 'producer.id.expiration.ms')) : Number.POSITIVE_INFINITY,
      onFailure,
      onRecoveryProgress: progress => observer.onRecovery?.(progress),
    }),
  )
}

/** Opens the listeners and the metadata log. If a port is taken or the log is damaged, releases the log directories and throws. */
async function openNode(
  config: BrokerConfig,
  security: BrokerSecurity,
  env: Env,
  storage: OpenStorage,
  reportBug: (error: unknown) => void,
): Promise<{ listeners: ListenerPair; node: MetadataNode }> {
  let listeners: ListenerPair | undefined
  try {
    listeners = await openListeners(config, security, env)
    const options = { config, security, env, storage, listeners, bug: reportBug }
    return { listeners, node: runWhenFilesUnlocked(env, () => metadataNode(options)) }
  } catch (error) {
    if (listeners !== undefined) await closeListeners(listeners)
    for (const directory of storage.directories.all) directory.abandon()
    throw error
  }
}
