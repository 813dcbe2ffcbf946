// Wires up how a node serves requests. A `Dispatch` turns a listener's request frames into response frames, by calling the handler of each
// API. For clients, it is wrapped in layers, from the outside in: the hold, recording, authentication, injected faults, and quotas.
import type { Env } from '../../../kafka/env/env.ts'
import type { RequestFaults } from '../../../traffic/faults/request-faults.ts'
import type { Traffic } from '../../../traffic/traffic.ts'
import type { BrokerLoggers } from '../../server/broker-loggers.ts'
import type { BrokerLayers } from '../../server/config-layers.ts'
import { createDispatch, type Dispatch } from '../../server/dispatch.ts'
import { faultyDispatch } from '../../server/faulty-dispatch.ts'
import { ClientQuotas } from '../../server/quotas/client-quotas.ts'
import { ConnectionCounts, ConnectionLimits } from '../../server/quotas/connection-limits.ts'
import { ConnectionQuotas } from '../../server/quotas/connection-quotas.ts'
import { ControllerMutations } from '../../server/quotas/controller-mutations.ts'
import { rateWindow } from '../../server/quotas/rate-window.ts'
import { Throttling } from '../../server/quotas/throttling.ts'
import { recordedDispatch } from '../../server/recorded-dispatch.ts'
import { configBoolean, configNumber, type BrokerConfig } from '../../config/broker-config.ts'
import type { Coordination } from '../coordination.ts'
import type { DataPlane } from '../data-plane.ts'
import { accessChecks, type BrokerSecurity } from '../../security/broker-security.ts'
import { checkedHandlers } from '../../security/permission-checks/checked-handlers.ts'
import type { Handler } from '../../server/handler.ts'
import { clientHandlers, controllerListenerHandlers, decidedByController } from './handlers-list.ts'
import type { LogDirectories } from '../../replicas/log-directories.ts'
import type { MetadataNode } from '../metadata-node.ts'
import type { Shares } from '../share-wiring.ts'
import type { TopicCreators } from '../topic-creation.ts'
import { offsetCommitHandler } from '../../server/handlers/08-offset-commit.ts'
import { offsetFetchHandler } from '../../server/handlers/09-offset-fetch.ts'
import { findCoordinatorHandler } from '../../server/handlers/10-find-coordinator.ts'
import { joinGroupHandler } from '../../server/handlers/11-join-group.ts'
import { heartbeatHandler } from '../../server/handlers/12-heartbeat.ts'
import { leaveGroupHandler } from '../../server/handlers/13-leave-group.ts'
import { syncGroupHandler } from '../../server/handlers/14-sync-group.ts'
import { describeGroupsHandler } from '../../server/handlers/15-describe-groups.ts'
import { listGroupsHandler } from '../../server/handlers/16-list-groups.ts'
import { initProducerIdHandler } from '../../server/handlers/22-init-producer-id.ts'
import { addPartitionsToTxnHandler } from '../../server/handlers/24-add-partitions-to-txn.ts'
import { addOffsetsToTxnHandler } from '../../server/handlers/25-add-offsets-to-txn.ts'
import { endTxnHandler } from '../../server/handlers/26-end-txn.ts'
import { shareGroupStateHandlers } from '../../server/handlers/83-share-group-state.ts'
import { writeTxnMarkersHandler } from '../../server/handlers/27-write-txn-markers.ts'
import { txnOffsetCommitHandler } from '../../server/handlers/28-txn-offset-commit.ts'
import { deleteGroupsHandler } from '../../server/handlers/42-delete-groups.ts'
import { offsetDeleteHandler } from '../../server/handlers/47-offset-delete.ts'
import { describeTransactionsHandler } from '../../server/handlers/65-describe-transactions.ts'
import { listTransactionsHandler } from '../../server/handlers/66-list-transactions.ts'
import { consumerGroupHeartbeatHandler } from '../../server/handlers/68-consumer-group-heartbeat.ts'
import { consumerGroupDescribeHandler } from '../../server/handlers/69-consumer-group-describe.ts'
import { shareGroupHeartbeatHandler } from '../../server/handlers/76-share-group-heartbeat.ts'
import { shareGroupDescribeHandler } from '../../server/handlers/77-share-group-describe.ts'
import { streamsGroupHeartbeatHandler } from '../../server/handlers/88-streams-group-heartbeat.ts'
import { topologyDescriptionUpdateHandler } from '../../server/handlers/93-streams-group-topology-description-update.ts'
import { streamsTopicCreation } from '../streams-topics.ts'
import { streamsGroupDescribeHandler } from '../../server/handlers/89-streams-group-describe.ts'
import { describeShareGroupOffsetsHandler } from '../../server/handlers/90-describe-share-group-offsets.ts'
import { alterShareGroupOffsetsHandler } from '../../server/handlers/91-alter-share-group-offsets.ts'
import { deleteShareGroupOffsetsHandler } from '../../server/handlers/92-delete-share-group-offsets.ts'
import { markerWriter } from '../../server/marker-writer.ts'
import { coordinatorMetadata } from '../coordinator-metadata.ts'
import type { ClientHold } from './client-hold.ts'

interface DispatchParts {
  readonly config: BrokerConfig
  readonly security: BrokerSecurity
  readonly env: Env
  readonly loggers: BrokerLoggers
  /** This node's part in KRaft, including its current view of the cluster's metadata (the image). */
  readonly node: MetadataNode
  /** The broker's replicas. */
  readonly data: DataPlane
  /** The sources of the broker's configs, both static and dynamic. */
  readonly layers: BrokerLayers
  readonly directories: LogDirectories
  readonly topics: TopicCreators
  /** The broker's coordinators. Its `gate` verifies that a partition belongs to the producer's transaction (KIP-890). */
  readonly coordination: Coordination
  /** What the broker does for share groups as a partition leader. */
  readonly shares: Shares
  /** Tracks the activity of clients. */
  readonly traffic: Traffic
  /** The errors and delays that the user has injected into requests. */
  readonly faults: RequestFaults | undefined
  /** Reports an internal error. */
  bug(error: unknown): void
  readonly clientHold: ClientHold
}

export interface ListenerDispatches {
  /** Returns the dispatch of a client listener, with the authentication that its current settings require. */
  readonly clientDispatch: (listener: string) => Dispatch
  readonly controllerDispatch: Dispatch
  /** The connection limits of one client listener. Counts for the whole broker are shared between listeners. */
  readonly clientLimits: (listener: string) => ConnectionLimits
  readonly controllerLimits: ConnectionLimits
}

type AccessLookup = ReturnType<typeof accessChecks>

/** The prefixes of the configs that define a quota's window: `quota.window.num` and `controller.quota.window.num`, for example. */
const clientQuotaPrefix = ''
const controllerQuotaPrefix = 'controller.'

export function listenerDispatches(parts: DispatchParts): ListenerDispatches {
  const { config, env, layers, node, security, traffic } = parts
  const throttling = createThrottling(parts)
  // Looks up the permissions of a connection.
  const access = accessChecks(security)
  const throttledDispatch = throttling.dispatch(createBrokerDispatch(parts, throttling, access))
  const dispatchWithFaults = injectFaults(parts, throttledDispatch)
  const controllerDispatch = createControllerDispatch(parts, access)

  const nowMs = (): number => env.clock.monotonicMs()
  const brokerWideLimits = {
    connections: new ConnectionCounts(),
    quotas: new ConnectionQuotas(() => node.metadata.image(), nowMs, rateWindow(layers, clientQuotaPrefix)),
  }
  return {
    clientDispatch: listener =>
      parts.clientHold.wrap(recordedDispatch(security.dispatch(listener, dispatchWithFaults), traffic.recording)),
    controllerDispatch,
    clientLimits: listener => new ConnectionLimits({ layers, nowMs, listener, ...brokerWideLimits }),
    // As in Kafka, the controller counts its connections separately, and connection quotas per IP address don't apply to it.
    controllerLimits: new ConnectionLimits({ layers, nowMs, listener: config.controllerListener?.name ?? '' }),
  }
}

/** Enforces the client quotas, and the quota on creating and deleting partitions (KIP-599). */
function createThrottling({ config, env, layers, node }: DispatchParts): Throttling {
  const image = () => node.metadata.image()
  const quotas = new ClientQuotas(image, rateWindow(layers, clientQuotaPrefix))
  const mutations = new ControllerMutations({
    quotas,
    image,
    partitionsDefault: configNumber(config, 'num.partitions'),
    window: rateWindow(layers, controllerQuotaPrefix),
    nowMs: () => env.clock.monotonicMs(),
  })
  return new Throttling({ quotas, mutations, clock: env.clock, timers: env.timers })
}

/** Creates the innermost dispatch, which all client listeners share. */
function createBrokerDispatch(parts: DispatchParts, throttling: Throttling, access: AccessLookup): Dispatch {
  const { bug, config, coordination, data, env, node, shares, traffic } = parts
  const { moves, replicas } = data
  const handlers = [
    // `served` lists the APIs of the dispatch that is created below, so it is read lazily.
    ...clientHandlers({
      ...parts,
      replicas,
      moves,
      gate: coordination.gate,
      peers: coordination.lookupPeers,
      served: () => dispatch.served,
    }),
    ...coordinatorHandlers(parts),
    ...shares.handlers(replicas),
  ]
  const permissionContext = {
    image: () => node.metadata.image(),
    createsTopics: configBoolean(config, 'auto.create.topics.enable'),
  }
  // Each handler gets a permission check, except for the APIs that are forwarded to the controller and checked there.
  const authorizingHandlers = checkedHandlers(handlers, 'broker', permissionContext, decidedByController)
  const dispatch: Dispatch = createDispatch({
    handlers: throttling.handlers(authorizingHandlers),
    ...access,
    listenerKind: 'broker',
    traffic,
    logger: env.logger,
    bug,
  })
  return dispatch
}

function injectFaults({ config, faults, node, traffic }: DispatchParts, dispatch: Dispatch): Dispatch {
  const topicNames = (id: string): string | undefined => node.metadata.image().topicsById.get(id)?.name
  return faultyDispatch(dispatch, faults, { brokerId: config.nodeId, topicNames, topologies: traffic.topologies, traffic })
}

function createControllerDispatch(parts: DispatchParts, access: AccessLookup): Dispatch {
  const dispatch: Dispatch = createDispatch({
    // The handlers call the dispatch to run the requests that brokers have forwarded.
    handlers: controllerListenerHandlers({ ...parts, served: () => dispatch.served, dispatch: () => dispatch }),
    ...access,
    listenerKind: 'controller',
    traffic: parts.traffic.ofController,
    logger: parts.env.logger,
    bug: parts.bug,
  })
  return dispatch
}

/** How long the leader of a partition waits for the replication of a transaction marker. */
const markerTimeoutMs = 5_000

/** The handlers of the client listener that need coordinators. */
function coordinatorHandlers({ coordination, data, env, node, topics: topicCreators, traffic }: DispatchParts): Handler[] {
  const { metadata } = node
  const { finder, gate, groups, transactions } = coordination
  const topics = coordinatorMetadata(metadata)
  const writeMarker = markerWriter({
    replicas: data.replicas,
    image: () => metadata.image(),
    clock: env.clock,
    timers: env.timers,
    codecs: env,
    timeoutMs: markerTimeoutMs,
  })
  return [
    joinGroupHandler({ groups }),
    heartbeatHandler({ groups }),
    initProducerIdHandler({ transactions }),
    consumerGroupHeartbeatHandler({ groups }),
    offsetCommitHandler({ groups, topics }),
    offsetFetchHandler({ groups, topics }),
    findCoordinatorHandler({ coordinators: finder }),
    leaveGroupHandler({ groups }),
    syncGroupHandler({ groups }),
    describeGroupsHandler({ groups }),
    listGroupsHandler({ groups }),
    addPartitionsToTxnHandler({ transactions, topics }),
    addOffsetsToTxnHandler({ transactions, groups, coordinators: finder }),
    endTxnHandler({ transactions }),
    writeTxnMarkersHandler({ groups, gate, writeMarker, recovery: coordination.recovery }),
    txnOffsetCommitHandler({ groups, topics, gate }),
    deleteGroupsHandler({ groups }),
    offsetDeleteHandler({ groups, topics }),
    describeTransactionsHandler({ transactions }),
    listTransactionsHandler({ transactions }),
    ...shareGroupStateHandlers(coordination.shareState),
    consumerGroupDescribeHandler({ groups }),
    shareGroupHeartbeatHandler({ groups }),
    shareGroupDescribeHandler({ groups, topics }),
    streamsGroupHeartbeatHandler({
      groups,
      createTopics: streamsTopicCreation(topicCreators, env.clock),
      topologies: traffic.topologies,
    }),
    streamsGroupDescribeHandler({ groups }),
    topologyDescriptionUpdateHandler({ groups }),
    describeShareGroupOffsetsHandler({ groups }),
    alterShareGroupOffsetsHandler({ groups }),
    deleteShareGroupOffsetsHandler({ groups }),
  ]
}
