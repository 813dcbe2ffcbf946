// Lists the request handlers of a node's two kinds of listener: the client listeners of a broker, and the controller listener.
// Requests that change metadata are decided by the active controller, so a broker only forwards them. All others are handled locally,
// many of them from the `image`, which is the node's current copy of the cluster metadata.
import type { RaftNode } from '../../consensus/raft-node.ts'
import { endpointOfVoter } from '../../consensus/voter-set.ts'
import { supportedFeatures } from '../../controller/feature-levels.ts'
import type { Env } from '../../../kafka/env/env.ts'
import type { Api } from '../../../kafka/protocol/api.ts'
import { createTopics } from '../../../kafka/protocol/messages/19-create-topics.ts'
import { createAcls } from '../../../kafka/protocol/messages/30-create-acls.ts'
import { deleteAcls } from '../../../kafka/protocol/messages/31-delete-acls.ts'
import type { BrokerSecurity } from '../../security/broker-security.ts'
import { checkedHandlers } from '../../security/permission-checks/checked-handlers.ts'
import { alterConfigs } from '../../../kafka/protocol/messages/33-alter-configs.ts'
import { incrementalAlterConfigs } from '../../../kafka/protocol/messages/44-incremental-alter-configs.ts'
import { alterUserScramCredentials } from '../../../kafka/protocol/messages/51-alter-user-scram-credentials.ts'
import { describeQuorum } from '../../../kafka/protocol/messages/55-describe-quorum.ts'
import { addRaftVoter } from '../../../kafka/protocol/messages/80-add-raft-voter.ts'
import { removeRaftVoter } from '../../../kafka/protocol/messages/81-remove-raft-voter.ts'
import type { Replicas } from '../../replication/replicas.ts'
import { effectiveTopicConfig, type BrokerLayers } from '../../server/config-layers.ts'
import { decisions } from '../../server/decisions.ts'
import { controllerHandlers } from '../../server/controller-handlers.ts'
import { FetchSessions } from '../../server/fetch/fetch-session.ts'
import type { Dispatch } from '../../server/dispatch.ts'
import type { Handler } from '../../server/handler.ts'
import { produceHandler } from '../../server/handlers/00-produce.ts'
import { fetchHandler } from '../../server/handlers/01-fetch.ts'
import { listOffsetsHandler } from '../../server/handlers/02-list-offsets.ts'
import { metadataHandler } from '../../server/handlers/03-metadata.ts'
import { topicConfigList } from '../../../kafka/model/topic-configs.ts'
import { apiVersionsHandler, type ServedApi, type SupportedFeature } from '../../server/handlers/18-api-versions.ts'
import { deleteRecordsHandler } from '../../server/handlers/21-delete-records.ts'
import { offsetForLeaderEpochHandler } from '../../server/handlers/23-offset-for-leader-epoch.ts'
import { describeConfigsHandler } from '../../server/handlers/32-describe-configs.ts'
import { alterReplicaLogDirsHandler } from '../../server/handlers/34-alter-replica-log-dirs.ts'
import { describeLogDirsHandler } from '../../server/handlers/35-describe-log-dirs.ts'
import { describeClientQuotasHandler } from '../../server/handlers/48-describe-client-quotas.ts'
import { describeClusterHandler } from '../../server/handlers/60-describe-cluster.ts'
import { describeProducersHandler } from '../../server/handlers/61-describe-producers.ts'
import { listConfigResourcesHandler } from '../../server/handlers/74-list-config-resources.ts'
import { describeTopicPartitionsHandler } from '../../server/handlers/75-describe-topic-partitions.ts'
import { ownConfigsHandler } from '../../server/handlers/own-configs.ts'
import { forwardedHandler } from '../../server/handlers/forwarded.ts'
import { ReplicationThrottle } from '../../server/quotas/replication-throttle.ts'
import type { TransactionGate } from '../../server/transaction-gate.ts'
import { alteringLoggers, describingLoggers } from '../../server/handlers/logger-configs.ts'
import type { BrokerLoggers } from '../../server/broker-loggers.ts'
import { configBoolean, configNumber, configValue, type BrokerConfig } from '../../config/broker-config.ts'
import type { LogDirectories } from '../../replicas/log-directories.ts'
import type { ReplicaMoves } from '../../replicas/replica-moves.ts'
import type { MetadataNode } from '../metadata-node.ts'
import { ownConfigChecks } from '../own-config-checks.ts'
import type { TopicCreators } from '../topic-creation.ts'
import { withTopicPropagation } from '../topic-propagation.ts'
import type { BrokerPeers } from '../../peers/broker-peers.ts'
import { readHostedNodes } from '../../peers/hosted-nodes.ts'
import { controllerSecurityHandlers, forwardingSecurityHandlers, localSecurityHandlers } from './security-handlers.ts'
import { type ClientHold, isOwnClient } from './client-hold.ts'

interface HandlerParts {
  readonly config: BrokerConfig
  readonly security: BrokerSecurity
  readonly env: Env
  readonly loggers: BrokerLoggers
  /** This node's part in the metadata quorum, with its `channel` to the active controller. */
  readonly node: MetadataNode
  readonly replicas: Replicas
  readonly directories: LogDirectories
  /** The static and dynamic configs, from which effective values are computed. */
  readonly layers: BrokerLayers
  readonly topics: TopicCreators
  readonly peers: BrokerPeers
  /** Verifies with the transaction coordinator that a producer may write to a partition. */
  readonly gate: TransactionGate
  /** Moves replicas between this broker's log directories. */
  readonly moves: ReplicaMoves
  /** The APIs that this listener serves. It is a function, because they are known only once all handlers have been created. */
  served(): readonly ServedApi[]
  readonly clientHold: ClientHold
}

/** A broker validates config changes before it forwards them, so these APIs have handlers of their own. */
const validatedApis: readonly Api[] = [alterConfigs, incrementalAlterConfigs]

/**
 * The APIs that a broker forwards unchanged (META-02). Most come from `decisions`, the table of the APIs whose whole response is computed
 * by the active controller.
 */
const forwardedApis: readonly Api[] = [
  ...decisions.map(({ api }) => api).filter(api => api.listeners.includes('broker') && !validatedApis.includes(api)),
  alterUserScramCredentials,
  describeQuorum,
  addRaftVoter,
  removeRaftVoter,
]

/** The keys of the APIs that only the controller authorizes. Config changes are not included, since brokers handle some themselves. */
export const decidedByController: ReadonlySet<number> = new Set([...forwardedApis, createAcls, deleteAcls].map(({ key }) => key))

/** The handlers of the client listener, except those that need coordinators. */
export function clientHandlers(parts: HandlerParts): Handler[] {
  const { config, directories, env, layers, node, replicas } = parts
  const image = () => node.metadata.image()
  const partitionLookup = { replicas, image }
  // Returns a random number from 0 to 1.
  const fraction = () => env.random.fraction()
  return [
    produceHandler({ ...partitionLookup, timers: env.timers, gate: parts.gate, isOwnClient }),
    createFetchHandler(parts),
    listOffsetsHandler(partitionLookup),
    metadataHandler({
      image,
      fraction,
      createsTopics: configBoolean(config, 'auto.create.topics.enable'),
      createTopics: names => parts.topics.createByName(names),
    }),
    versionsHandler(parts),
    deleteRecordsHandler({ ...partitionLookup, timers: env.timers, cleanupPolicy: topic => readCleanupPolicy(layers, topic) }),
    offsetForLeaderEpochHandler(partitionLookup),
    ...localSecurityHandlers(parts),
    ...forwardingSecurityHandlers(parts),
    // `describingLoggers` handles the resources that are broker loggers, and passes the others on.
    describingLoggers(describeConfigsHandler(layers), { nodeId: config.nodeId, loggers: parts.loggers }),
    alterReplicaLogDirsHandler({
      move: (path, topic, partition) => parts.moves.alter(path, topic, partition),
    }),
    describeLogDirsHandler({ directories: () => directories.describe() }),
    describeClusterHandler({ image, fraction }),
    describeProducersHandler(partitionLookup),
    listConfigResourcesHandler({ image }),
    describeTopicPartitionsHandler({ image, partitionsMax: configNumber(config, 'max.request.partition.size.limit') }),
    describeClientQuotasHandler({ image }),
    ...forwardedApis.filter(api => api.key !== createTopics.key).map(api => forwardedHandler(api, node.channel)),
    createTopicsHandler(parts),
    ...alterConfigsHandlers(parts),
  ]
}

function createTopicsHandler({ config, env, node, peers }: HandlerParts): Handler {
  const forwarded = forwardedHandler(createTopics, node.channel)
  if (readHostedNodes(config.given) === undefined) return forwarded
  return withTopicPropagation(forwarded, { ...env, nodeId: config.nodeId, metadata: node.metadata, peers })
}

function createFetchHandler({ clientHold, config, env, layers, node, replicas }: HandlerParts): Handler {
  const nowMs = (): number => env.clock.monotonicMs()
  const sessions = new FetchSessions({
    slots: configNumber(config, 'max.incremental.fetch.session.cache.slots'),
    // An incremental fetch session checks all of its partitions at least this often, so that an idle follower stays in the ISR.
    checkAllWithinMs: configNumber(config, 'replica.lag.time.max.ms') / 6,
    nowMs,
    fraction: () => env.random.fraction(),
  })
  return fetchHandler({
    waitForAdmission: clientHold.waitForAdmission,
    replicas,
    image: () => node.metadata.image(),
    clock: env.clock,
    timers: env.timers,
    sessions,
    maxBytes: configNumber(config, 'fetch.max.bytes'),
    selectsByRack: configValue(config, 'replica.selector.class').endsWith('RackAwareReplicaSelector'),
    catchUpLimit: new ReplicationThrottle('leader', layers, nowMs),
  })
}

/** Before it forwards a config change, a broker validates what only it can check, such as the paths of its key stores. */
function alterConfigsHandlers(parts: HandlerParts): Handler[] {
  const { config, loggers, node } = parts
  const brokerChecks = ownConfigChecks(parts)
  const alterHandler = ownConfigsHandler(forwardedHandler(alterConfigs, node.channel), brokerChecks)
  const incrementalHandler = ownConfigsHandler(forwardedHandler(incrementalAlterConfigs, node.channel), brokerChecks)
  // `alteringLoggers` applies changes of log levels locally, and passes the other resources on.
  return [alterHandler, alteringLoggers(incrementalHandler, { nodeId: config.nodeId, loggers })]
}

interface ControllerHandlerParts extends Pick<HandlerParts, 'config' | 'env' | 'node' | 'security' | 'served'> {
  /** Returns this listener's dispatcher, which runs the requests that brokers have forwarded. */
  dispatch(): Dispatch
}

/** The handlers of the controller listener: requests of the quorum, and decisions of the active controller. */
export function controllerListenerHandlers(parts: ControllerHandlerParts): Handler[] {
  const { config, env, node } = parts
  const { controller, raft } = node
  const image = () => node.metadata.image()
  const handlers = [
    ...controllerHandlers({
      controller,
      raft,
      dispatch: () => parts.dispatch(),
    }),
    describeConfigsHandler({ nodeId: config.nodeId, given: config.given, image }),
    ...localSecurityHandlers(parts),
    ...controllerSecurityHandlers(parts),
    versionsHandler(parts),
    describeClusterHandler({
      image,
      fraction: () => env.random.fraction(),
      controllers: { leaderId: () => raft.leaderAndEpoch().leaderId ?? -1, nodes: () => listVoterEndpoints(raft) },
    }),
  ]
  // `checkedHandlers` wraps each handler in the authorization check for its API.
  return checkedHandlers(handlers, 'controller', { image, createsTopics: false })
}

const listVoterEndpoints = (raft: RaftNode) =>
  [...raft.membership().voters.values()].flatMap(voter => {
    const endpoint = endpointOfVoter(voter)
    return endpoint === undefined ? [] : [{ nodeId: voter.id, ...endpoint }]
  })

function versionsHandler({ config, node, served, env }: Pick<HandlerParts, 'config' | 'node' | 'served' | 'env'>): Handler {
  const features: SupportedFeature[] = [...supportedFeatures].map(([name, { min, max }]) => ({
    name,
    minVersion: min,
    maxVersion: max,
  }))
  return apiVersionsHandler({
    served,
    image: () => node.metadata.image(),
    kraftVersion: () => node.raft.membership().kraftVersion,
    nodeId: config.nodeId,
    supportedFeatures: features,
    logger: env.logger,
  })
}

const readCleanupPolicy = (layers: BrokerLayers, topic: string): readonly string[] =>
  topicConfigList(effectiveTopicConfig(layers, topic), 'cleanup.policy')
