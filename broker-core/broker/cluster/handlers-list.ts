import type { RaftNode } from '../consensus/raft-node.ts'
import { endpointOfVoter } from '../consensus/voter-set.ts'
import { supportedFeatures } from '../controller/feature-levels.ts'
import type { Env } from '../../kafka/env/env.ts'
import type { Api } from '../../kafka/protocol/api.ts'
import { createAcls } from '../../kafka/protocol/messages/30-create-acls.ts'
import { deleteAcls } from '../../kafka/protocol/messages/31-delete-acls.ts'
import { createDelegationToken } from '../../kafka/protocol/messages/38-create-delegation-token.ts'
import { renewDelegationToken } from '../../kafka/protocol/messages/39-renew-delegation-token.ts'
import { expireDelegationToken } from '../../kafka/protocol/messages/40-expire-delegation-token.ts'
import type { BrokerSecurity } from '../security/broker-security.ts'
import { checkedHandlers } from '../security/permission-checks/checked-handlers.ts'
import { alterConfigs } from '../../kafka/protocol/messages/33-alter-configs.ts'
import { incrementalAlterConfigs } from '../../kafka/protocol/messages/44-incremental-alter-configs.ts'
import { alterUserScramCredentials } from '../../kafka/protocol/messages/51-alter-user-scram-credentials.ts'
import { describeQuorum } from '../../kafka/protocol/messages/55-describe-quorum.ts'
import { addRaftVoter } from '../../kafka/protocol/messages/80-add-raft-voter.ts'
import { removeRaftVoter } from '../../kafka/protocol/messages/81-remove-raft-voter.ts'
import type { Replicas } from '../replication/replicas.ts'
import { effectiveTopicConfig, type BrokerLayers } from '../server/config-layers.ts'
import { decisions } from '../server/decisions.ts'
import { controllerHandlers } from '../server/controller-handlers.ts'
import { FetchSessions } from '../server/fetch/fetch-session.ts'
import type { Dispatch } from '../server/dispatch.ts'
import type { Handler } from '../server/handler.ts'
import { produceHandler } from '../server/handlers/00-produce.ts'
import { fetchHandler } from '../server/handlers/01-fetch.ts'
import { listOffsetsHandler } from '../server/handlers/02-list-offsets.ts'
import { metadataHandler } from '../server/handlers/03-metadata.ts'
import { topicConfigList } from '../../kafka/model/topic-configs.ts'
import { saslHandshakeHandler } from '../server/handlers/17-sasl-handshake.ts'
import { apiVersionsHandler, type ServedApi, type SupportedFeature } from '../server/handlers/18-api-versions.ts'
import { deleteRecordsHandler } from '../server/handlers/21-delete-records.ts'
import { offsetForLeaderEpochHandler } from '../server/handlers/23-offset-for-leader-epoch.ts'
import { describeAclsHandler } from '../server/handlers/29-describe-acls.ts'
import { createAclsHandler, createNoAclsHandler } from '../server/handlers/30-create-acls.ts'
import { deleteAclsHandler, deleteNoAclsHandler } from '../server/handlers/31-delete-acls.ts'
import { describeConfigsHandler } from '../server/handlers/32-describe-configs.ts'
import { alterReplicaLogDirsHandler } from '../server/handlers/34-alter-replica-log-dirs.ts'
import { describeLogDirsHandler } from '../server/handlers/35-describe-log-dirs.ts'
import { saslAuthenticateHandler } from '../server/handlers/36-sasl-authenticate.ts'
import { checkedCreateTokenHandler, createDelegationTokenHandler } from '../server/handlers/38-create-delegation-token.ts'
import {
  checkedChangeTokenHandler,
  expireDelegationTokenHandler,
  renewDelegationTokenHandler,
} from '../server/handlers/39-renew-delegation-token.ts'
import { describeDelegationTokenHandler } from '../server/handlers/41-describe-delegation-token.ts'
import { describeClientQuotasHandler } from '../server/handlers/48-describe-client-quotas.ts'
import { describeUserScramCredentialsHandler } from '../server/handlers/50-describe-user-scram-credentials.ts'
import { describeClusterHandler } from '../server/handlers/60-describe-cluster.ts'
import { describeProducersHandler } from '../server/handlers/61-describe-producers.ts'
import { listConfigResourcesHandler } from '../server/handlers/74-list-config-resources.ts'
import { describeTopicPartitionsHandler } from '../server/handlers/75-describe-topic-partitions.ts'
import { ownConfigsHandler } from '../server/handlers/own-configs.ts'
import { forwardedHandler } from '../server/handlers/forwarded.ts'
import { ReplicationThrottle } from '../server/quotas/replication-throttle.ts'
import type { TransactionGate } from '../server/transaction-gate.ts'
import { alteringLoggers, describingLoggers } from '../server/handlers/logger-configs.ts'
import type { BrokerLoggers } from '../server/broker-loggers.ts'
import { configBoolean, configNumber, configValue, type BrokerConfig } from '../config/broker-config.ts'
import type { LogDirectories } from '../replicas/log-directories.ts'
import type { ReplicaMoves } from '../replicas/replica-moves.ts'
import type { MetadataNode } from './metadata-node.ts'
import { ownConfigChecks } from './own-config-checks.ts'
import type { TopicCreators } from './topic-creation.ts'
import type { BeforeLevels } from '../server/handlers/57-update-features.ts'

interface HandlerParts {
  readonly config: BrokerConfig
  readonly security: BrokerSecurity
  readonly env: Env
  readonly loggers: BrokerLoggers
  readonly node: MetadataNode
  readonly replicas: Replicas
  readonly directories: LogDirectories
  readonly layers: BrokerLayers
  readonly topics: TopicCreators
  readonly gate: TransactionGate
  readonly moves: ReplicaMoves
  /** The APIs of this listener's dispatch, which is made from these handlers. */
  served(): readonly ServedApi[]
}

/** Brokers check changes of configurations before they forward them. */
const checkedFirst: readonly Api[] = [alterConfigs, incrementalAlterConfigs]

/** Forwarded to the active controller by every broker (META-02). */
const forwarded: readonly Api[] = [
  ...decisions.map(({ api }) => api).filter(api => api.listeners.includes('broker') && !checkedFirst.includes(api)),
  alterUserScramCredentials,
  describeQuorum,
  addRaftVoter,
  removeRaftVoter,
]

/** Only the controller checks the permissions for these. Changes of configurations are not among them: brokers answer a part themselves. */
export const decidedByController: ReadonlySet<number> = new Set([...forwarded, createAcls, deleteAcls].map(({ key }) => key))

/** The handlers of the client listener, except those that need coordinators. */
export function clientHandlers(parts: HandlerParts): Handler[] {
  const { config, directories, env, layers, node, replicas } = parts
  const image = () => node.metadata.image()
  const directory = { replicas, image }
  const fraction = () => env.random.fraction()
  const sessions = new FetchSessions({
    slots: configNumber(config, 'max.incremental.fetch.session.cache.slots'),
    checkAllWithinMs: configNumber(config, 'replica.lag.time.max.ms') / 6,
    nowMs: () => env.clock.monotonicMs(),
    fraction,
  })
  return [
    produceHandler({ ...directory, timers: env.timers, gate: parts.gate }),
    fetchHandler({
      ...directory,
      clock: env.clock,
      timers: env.timers,
      sessions,
      maxBytes: configNumber(config, 'fetch.max.bytes'),
      selectsByRack: configValue(config, 'replica.selector.class').endsWith('RackAwareReplicaSelector'),
      catchUpLimit: new ReplicationThrottle('leader', layers, () => env.clock.monotonicMs()),
    }),
    listOffsetsHandler(directory),
    metadataHandler({
      image,
      fraction,
      createsTopics: configBoolean(config, 'auto.create.topics.enable'),
      createTopics: names => parts.topics.createByName(names),
    }),
    versionsHandler(parts),
    deleteRecordsHandler({ ...directory, timers: env.timers, cleanupPolicy: topic => cleanupPolicy(layers, topic) }),
    offsetForLeaderEpochHandler(directory),
    ...securityHandlers(parts),
    ...forwardedSecurity(parts),
    describingLoggers(describeConfigsHandler(layers), { nodeId: config.nodeId, loggers: parts.loggers }),
    alterReplicaLogDirsHandler({
      move: (path, topic, partition) => parts.moves.alter(path, topic, partition),
    }),
    describeLogDirsHandler({ directories: () => directories.describe() }),
    describeClusterHandler({ image, fraction }),
    describeProducersHandler(directory),
    listConfigResourcesHandler({ image }),
    describeTopicPartitionsHandler({ image, partitionsMax: configNumber(config, 'max.request.partition.size.limit') }),
    describeClientQuotasHandler({ image }),
    ...forwarded.map(api => forwardedHandler(api, node.channel)),
    ...alteringConfigs(parts),
  ]
}

function alteringConfigs(parts: HandlerParts): Handler[] {
  const { config, loggers, node } = parts
  const own = ownConfigChecks(parts)
  return [
    ownConfigsHandler(forwardedHandler(alterConfigs, node.channel), own),
    alteringLoggers(ownConfigsHandler(forwardedHandler(incrementalAlterConfigs, node.channel), own), {
      nodeId: config.nodeId,
      loggers,
    }),
  ]
}

type SecurityParts = Pick<HandlerParts, 'node' | 'security'>

/** On both listeners, answered from the metadata. */
function securityHandlers({ node, security }: SecurityParts): Handler[] {
  const image = () => node.metadata.image()
  return [
    saslHandshakeHandler(),
    saslAuthenticateHandler(),
    describeAclsHandler({ hasAuthorizer: () => security.authorizer !== undefined, image }),
    describeDelegationTokenHandler({ ...security.tokens, image }),
    describeUserScramCredentialsHandler({ image }),
  ]
}

/** Chooses the handler for each request, because a running broker can get an authorizer. */
const byAuthorizer = (secured: Handler, open: Handler): Handler => ({
  ...secured,
  handle: (request, context) => (context.access === undefined ? open : secured).handle(request, context),
})

/** On the client listeners: permissions and tokens are changed by the controller. */
function forwardedSecurity({ node: { channel }, security: { tokens } }: SecurityParts): Handler[] {
  return [
    byAuthorizer(forwardedHandler(createAcls, channel), createNoAclsHandler()),
    byAuthorizer(forwardedHandler(deleteAcls, channel), deleteNoAclsHandler()),
    checkedCreateTokenHandler(tokens, forwardedHandler(createDelegationToken, channel)),
    checkedChangeTokenHandler(renewDelegationToken, tokens, forwardedHandler(renewDelegationToken, channel)),
    checkedChangeTokenHandler(expireDelegationToken, tokens, forwardedHandler(expireDelegationToken, channel)),
  ]
}

/** On the controller listener. */
function decidedSecurity({ node: { controller }, security: { tokens } }: SecurityParts): Handler[] {
  return [
    byAuthorizer(createAclsHandler(controller), createNoAclsHandler()),
    byAuthorizer(deleteAclsHandler(controller), deleteNoAclsHandler()),
    checkedCreateTokenHandler(tokens, createDelegationTokenHandler(controller, tokens)),
    checkedChangeTokenHandler(renewDelegationToken, tokens, renewDelegationTokenHandler(controller, tokens)),
    checkedChangeTokenHandler(expireDelegationToken, tokens, expireDelegationTokenHandler(controller, tokens)),
  ]
}

interface ControllerHandlerParts extends Pick<HandlerParts, 'config' | 'env' | 'node' | 'security' | 'served'> {
  readonly beforeLevels?: BeforeLevels | undefined
  dispatch(): Dispatch
}

/** The handlers of the controller listener: requests of the quorum, and decisions of the active controller. */
export function controllerListenerHandlers(parts: ControllerHandlerParts): Handler[] {
  const { config, env, node } = parts
  const { controller, raft } = node
  const handlers = [
    ...controllerHandlers({
      controller,
      raft,
      beforeLevels: parts.beforeLevels,
      dispatch: () => parts.dispatch(),
    }),
    describeConfigsHandler({ nodeId: config.nodeId, given: config.given, image: () => node.metadata.image() }),
    ...securityHandlers(parts),
    ...decidedSecurity(parts),
    versionsHandler(parts),
    describeClusterHandler({
      image: () => node.metadata.image(),
      fraction: () => env.random.fraction(),
      controllers: { leaderId: () => raft.leaderAndEpoch().leaderId ?? -1, nodes: () => votersOf(raft) },
    }),
  ]
  return checkedHandlers(handlers, 'controller', { image: () => node.metadata.image(), createsTopics: false })
}

const votersOf = (raft: RaftNode) =>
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

const cleanupPolicy = (layers: BrokerLayers, topic: string): readonly string[] =>
  topicConfigList(effectiveTopicConfig(layers, topic), 'cleanup.policy')
