// Assembles the KRaft side of a node: its Raft replica of the metadata log, the loader that turns committed records into a
// metadata image, the controller, and the node's registrations with the active controller.

import { assert } from '../../kafka/base/assert.ts'
import { uuidFromRandom } from '../../kafka/base/bytes/uuid.ts'
import { createRaftNode } from '../consensus/node.ts'
import type { RaftNode } from '../consensus/raft-node.ts'
import type { VoterListener } from '../consensus/voter-set.ts'
import type { ControllerChannel } from '../controller/controller-channel.ts'
import { startController } from '../controller/controller-node.ts'
import type { Controller } from '../controller/controller.ts'
import { metadataLoader, type MetadataLoader } from '../controller/metadata-loader.ts'
import type { Disk } from '../../kafka/env/disk.ts'
import { hasStoredRecords } from '../metadata-log/stored-log-end.ts'
import { LogDirectoryRefused } from '../storage/directory/log-directory-port.ts'
import type { Env } from '../../kafka/env/env.ts'
import { type Endpoint, isSameEndpoint } from '../../kafka/env/network.ts'
import { readBootstrapFile } from '../metadata-log/bootstrap-file.ts'
import { configBoolean, configNumber, type BrokerConfig } from '../config/broker-config.ts'
import { registerBroker, type RunningRegistration } from '../registration/broker-registration.ts'
import { brokerWatch } from '../peers/broker-watch.ts'
import { controllerChannel } from '../peers/controller-channel.ts'
import { createIncarnationId, readHostedNodes, withCurrentAddresses } from '../peers/hosted-nodes.ts'
import { registerController } from '../registration/controller-registration.ts'
import { guardedDisk } from './guarded-disk.ts'
import type { ListenerConfig } from '../config/listener-config.ts'
import { protocolOf, securityProtocols } from '../config/security-protocol.ts'
import type { BrokerSecurity } from '../security/broker-security.ts'
import type { ListenerPair } from './listener-pair.ts'
import type { OpenStorage } from './open-storage.ts'
import { controllerConnector } from './peer-wiring.ts'
import { quorumStateFile } from '../metadata-log/quorum-state-file.ts'
import { openRaftLog } from '../metadata-log/raft-log.ts'
import { raftPeers } from '../peers/raft-peers.ts'
import { controllerDefaults } from './static-defaults.ts'
import type { Timers } from '../../kafka/env/clock.ts'
import { levelGuard } from '../controller/newer-levels.ts'

interface MetadataNodeOptions {
  readonly config: BrokerConfig
  readonly security: BrokerSecurity
  readonly env: Env
  readonly storage: OpenStorage
  readonly listeners: ListenerPair
  /** Reports a broken invariant of the quorum, or a failure of its log. The node then stops. */
  bug(error: unknown): void
}

/** The part of a broker that handles metadata: a member of the quorum, possibly its active controller, and registered as a broker. */
export interface MetadataNode {
  readonly raft: RaftNode
  readonly metadata: MetadataLoader
  readonly controller: Controller
  /** Sends requests to the active controller, whichever node that is. */
  readonly channel: ControllerChannel
  /** The broker epoch since this node last started; -1 before registration. */
  brokerEpoch(): number
  /** Tells the controller where this broker's logs end, so that it can elect a leader in an unclean recovery. */
  reportLogEnds: RunningRegistration['reportLogEnds']
  /** Joins the quorum as a controller-only node. The controller listener must already be accepting requests. */
  join(): void
  /** Joins the quorum and registers as a broker. The controller listener must already be accepting requests. */
  start(): RunningRegistration
  /** Sends the listeners of this configuration to the controller, if they differ from the registered ones. */
  announce(config: BrokerConfig): Promise<void>
  /** Tells the active controller that the protocol of this node's controller listener has changed. */
  registerControllerAgain(): void
  /** Leaves the quorum, and informs the others if this node leads it. */
  stop(): Promise<void>
  /** Stops at once, without informing the other nodes. */
  kill(): void
}

/**
 * The app runs all nodes of its local cluster in one process, and passes their current addresses to each of them in a broker property.
 * Returns those addresses, or undefined for a node that runs on its own.
 */
const findLocalClusterNodes = ({ given: properties }: BrokerConfig) => readHostedNodes(properties)

export function metadataNode(options: MetadataNodeOptions): MetadataNode {
  const { config, storage } = options
  // An error in a timer's callback stops this node, instead of crashing the whole thread.
  const env: Env = { ...options.env, timers: guardTimers(options.env.timers, options.bug) }
  const { connect, raft, closeQuorum } = openQuorum(options, env)
  const incarnationId = createIncarnationId(uuidFromRandom(env.random.bytes(16)), findLocalClusterNodes(config))
  const metadata = startMetadataLoader(options, env, raft)
  const controller = startController({
    ...env,
    raft,
    metadata,
    defaults: { ...controllerDefaults(config), ignoresCase: storage.directories.ignoresCase, ownIncarnationId: incarnationId },
    bootstrap: readBootstrap(config, env),
    // This lets the controller notice that a broker has died before its session times out.
    watch: brokerWatch(env, options.bug),
  })
  const requestTimeoutMs = configNumber(config, 'controller.quorum.request.timeout.ms')
  const channel = controllerChannel({ nodeId: config.nodeId, raft, env, requestTimeoutMs, connect })
  let registration: RunningRegistration | undefined
  onNewLeader(raft, () => registration?.leaderChanged())
  let stopControllerRegistration = () => {}
  const join = () => {
    raft.start()
    stopControllerRegistration = registerAsController(config, channel, env)
  }
  const stopComponents = () => {
    registration?.stop()
    stopControllerRegistration()
    channel.close()
    controller.stop()
  }
  return {
    raft,
    metadata,
    controller,
    channel,
    brokerEpoch: () => registration?.brokerEpoch() ?? -1,
    reportLogEnds: reports => registration?.reportLogEnds(reports),
    join,
    start() {
      join()
      registration = registerBroker({ ...buildRegistrationOptions(options, channel, metadata), incarnationId })
      return registration
    },
    announce: async nextConfig => await registration?.announce(listAdvertisedEndpoints(nextConfig, options.listeners)),
    registerControllerAgain() {
      stopControllerRegistration()
      stopControllerRegistration = registerAsController(config, channel, env)
    },
    async stop() {
      stopComponents()
      await raft.stop()
      closeQuorum()
    },
    kill() {
      stopComponents()
      raft.abandon()
      closeQuorum()
    },
  }
}

/** Builds the metadata image from the committed records of the Raft log, and writes snapshots of it. */
function startMetadataLoader({ config, storage }: MetadataNodeOptions, env: Env, raft: RaftNode): MetadataLoader {
  // The nodes of the app's local cluster may get other ports at each start, so stored broker registrations are updated as they are read.
  const localClusterNodes = findLocalClusterNodes(config)
  const metadata = metadataLoader({
    ...env,
    clusterId: storage.clusterId,
    correct: record => withCurrentAddresses(record, localClusterNodes),
  })
  // The guard stops the node if a feature level is too new for this release. It must see each record before the loader does.
  raft.subscribe(levelGuard(() => raft.highWatermark))
  raft.subscribe(metadata.listener)
  metadata.snapshotInto(raft, {
    bytes: configNumber(config, 'metadata.log.max.record.bytes.between.snapshots'),
    intervalMs: configNumber(config, 'metadata.log.max.snapshot.interval.ms'),
  })
  return metadata
}

function onNewLeader(raft: RaftNode, callback: () => void): void {
  raft.subscribe({
    loadSnapshot() {},
    commit() {},
    leaderChanged(leaderId) {
      if (leaderId !== undefined) callback()
    },
  })
}

/** Returns a function that stops the attempts to register. */
function registerAsController({ controllerListener, ...config }: BrokerConfig, channel: ControllerChannel, env: Env): () => void {
  if (controllerListener === undefined) return () => {}
  const { host, name, port } = controllerListener
  const listener = { host, name, port, securityProtocol: findSecurityProtocolId(config, name) }
  return registerController({ nodeId: config.nodeId, listener, channel, env })
}

/** Reads `bootstrap.checkpoint`, which has the first records of a new cluster. Only controllers need it. */
function readBootstrap({ controllerListener, logDirectories: [firstDirectory] }: BrokerConfig, env: Env) {
  return controllerListener === undefined || firstDirectory === undefined ? undefined : readBootstrapFile(firstDirectory, env)
}

/** Returns this node's raft node, its connector to other controllers, and a function that closes its log and connections. */
function openQuorum(options: MetadataNodeOptions, env: Env) {
  const { config, storage } = options
  const { nodeId } = config
  const { clusterId, metadataLogPath: directory } = storage
  const voters = listVoters(options)
  const directoryId = storage.directories.all[0]?.directoryId
  assert(directoryId !== undefined, 'metadata: no log directory')
  // The guarded disk reports its failures to `options.bug`, which stops the node.
  const disk = guardedDisk(storage.metadataDisk, options.bug)
  const isLogLost = hasLostMetadataLog(options, disk)
  if (isLogLost) requireAnotherVoter(options)
  const log = openRaftLog({ directory, disk, clock: env.clock, codecs: env, logger: env.logger })
  const requestTimeoutMs = configNumber(config, 'controller.quorum.request.timeout.ms')
  // The raft node needs `peers`, and `peers` and `connect` need the raft node. So they get it later, through this object.
  const lateBound: { raft?: RaftNode } = {}
  const connect = controllerConnector({ ...options, env }, () => lateBound.raft?.leaderAndEpoch().leaderId)
  const peers = raftPeers({ nodeId, endpointsOf: id => lateBound.raft?.endpointsOf(id) ?? [], requestTimeoutMs, connect })
  const raft = createRaftNode({
    nodeId,
    directoryId,
    clusterId,
    voters,
    // A node asks other nodes for the leader, never itself.
    bootstrapServers: config.bootstrapServers.filter(server => !isOwnListener(options, server)),
    voterAddresses: findLocalClusterNodes(config)?.voters,
    listeners: listControllerListeners(options),
    autoJoins: configBoolean(config, 'controller.quorum.auto.join.enable'),
    // This flag keeps the node out of elections until it has fetched the log again. With only two voters it is not set, because no
    // leader could then be elected.
    hasLostLog: isLogLost && countVoters(config) > 2,
    log,
    state: quorumStateFile({ directory, disk, clusterId, staticVoterIds: [...voters.keys()] }),
    peers,
    clock: env.clock,
    timers: env.timers,
    random: env.random,
    logger: env.logger,
    bug: options.bug,
    timeouts: {
      electionTimeoutMs: configNumber(config, 'controller.quorum.election.timeout.ms'),
      electionBackoffMaxMs: configNumber(config, 'controller.quorum.election.backoff.max.ms'),
      fetchTimeoutMs: configNumber(config, 'controller.quorum.fetch.timeout.ms'),
    },
  })
  lateBound.raft = raft
  return {
    raft,
    connect,
    closeQuorum() {
      peers.close()
      log.close()
    },
  }
}

/** Partitions are only created from metadata records. So if a controller has partitions but no such records, it has lost its log. */
function hasLostMetadataLog({ config, storage }: MetadataNodeOptions, disk: Disk): boolean {
  const isController = config.controllerListener !== undefined
  const hasPartitions = storage.directories.all.some(directory => [...directory.logs()].length > 0)
  return isController && hasPartitions && !hasStoredRecords(storage.metadataLogPath, disk)
}

/** Throws LogDirectoryRefused if there is no other voter from which a lost metadata log could be fetched. */
function requireAnotherVoter({ config, storage }: MetadataNodeOptions): void {
  if (!isOnlyVoter(config, config.controllerListener?.port)) return
  throw new LogDirectoryRefused(
    `the metadata log in ${storage.metadataLogPath} is missing, and there is no other controller to fetch it from. ` +
      'Restore the log directory from a backup, or use an empty one. The records that are left can be read and exported with brokerbench open',
  )
}

/** A static quorum configures its voters. A dynamic one configures bootstrap servers instead, which are taken to be its voters. */
const countVoters = ({ voters, bootstrapServers }: BrokerConfig): number => Math.max(voters.length, bootstrapServers.length)

function isOnlyVoter({ nodeId, voters, bootstrapServers }: BrokerConfig, controllerPort: number | undefined): boolean {
  if (voters.length > 0) return voters.every(voter => voter.nodeId === nodeId)
  // A dynamic quorum (KIP-853) configures no voters, so the bootstrap servers are the only evidence of other controllers.
  return bootstrapServers.length <= 1 && bootstrapServers.every(server => server.port === controllerPort)
}

/** The static voters by id. If this node is configured with port 0, its entry gets the port that it has bound. */
function listVoters({ config, listeners }: MetadataNodeOptions): Map<number, Endpoint> {
  const voters = new Map<number, Endpoint>(config.voters.map(({ nodeId, host, port }) => [nodeId, { host, port }]))
  const ownEndpoint = voters.get(config.nodeId)
  if (ownEndpoint?.port === 0 && listeners.controller !== undefined)
    voters.set(config.nodeId, { ...ownEndpoint, port: listeners.controller.port })
  return voters
}

/** The address of this node's controller listener, as other nodes learn it. */
function listControllerListeners({ config, listeners }: MetadataNodeOptions): VoterListener[] {
  const { controllerListener: listener } = config
  if (listener === undefined || listeners.controller === undefined) return []
  return [{ name: listener.name, host: listener.host, port: listener.advertisedPort ?? listeners.controller.port }]
}

const isOwnListener = (options: MetadataNodeOptions, server: Endpoint): boolean =>
  listControllerListeners(options).some(listener => isSameEndpoint(listener, server))

/** Returns the id that a listener's security protocol has on the wire. */
const findSecurityProtocolId = ({ given: properties }: Pick<BrokerConfig, 'given'>, listener: string): number =>
  securityProtocols.indexOf(protocolOf(properties, listener))

/** A listener that is configured with port 0 is advertised with the port that it has bound. */
function listAdvertisedEndpoints(config: BrokerConfig, listeners: ListenerPair) {
  const toEndpoint = ({ host, name, port }: ListenerConfig, boundPort: number | undefined) => ({
    name,
    host,
    securityProtocol: findSecurityProtocolId(config, name),
    port: port === 0 ? (boundPort ?? 0) : port,
  })
  return [
    toEndpoint(config.advertised, listeners.client.port),
    ...config.otherListeners.flatMap((listener, index) =>
      listener.advertised === undefined ? [] : [toEndpoint(listener.advertised, listeners.others[index]?.port)],
    ),
  ]
}

function buildRegistrationOptions(options: MetadataNodeOptions, channel: ControllerChannel, metadata: MetadataLoader) {
  const { config, env, listeners, storage } = options
  const { nodeId, rack } = config
  return {
    nodeId,
    clusterId: storage.clusterId,
    rack,
    listeners: listAdvertisedEndpoints(config, listeners),
    logDirectoryIds: storage.directories.all.map(directory => directory.directoryId),
    offlineLogDirectoryIds: () =>
      storage.directories.all.filter(directory => directory.failure !== undefined).map(directory => directory.directoryId),
    cordonedLogDirectoryIds: () => storage.directories.cordonedIds,
    previousBrokerEpoch: storage.previousBrokerEpoch,
    channel,
    metadata,
    env,
    heartbeatIntervalMs: configNumber(config, 'broker.heartbeat.interval.ms'),
    sessionTimeoutMs: configNumber(config, 'broker.session.timeout.ms'),
    registrationTimeoutMs: configNumber(config, 'initial.broker.registration.timeout.ms'),
  }
}

/** Wraps timers so that an error in a callback, such as a bug or a failed disk, is passed to `onError`. */
function guardTimers(timers: Timers, onError: (error: unknown) => void): Timers {
  const guarded = (callback: () => void) => () => {
    try {
      callback()
    } catch (error) {
      onError(error)
    }
  }
  return {
    after: (delayMs, callback) => timers.after(delayMs, guarded(callback)),
    soon: callback => timers.soon(guarded(callback)),
  }
}
