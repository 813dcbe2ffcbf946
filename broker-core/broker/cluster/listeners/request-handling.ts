// Creates and connects the components of a broker that handle requests:
// - `topics` creates topics automatically, through the controller.
// - `coordinators` are the group, transaction and share coordinators.
// - `shares` hands out the records of the partitions that this broker leads to share groups.
// - `data` manages this broker's replicas, and reports when one of them gains or loses leadership.
// - `dispatches` route the requests of each listener to these components.
import { type CoordinatorSettings, coordinatorTopics } from '../../coordinator/coordinators.ts'
import type { Env } from '../../../kafka/env/env.ts'
import type { RequestFaults } from '../../../traffic/faults/request-faults.ts'
import type { Traffic } from '../../../traffic/traffic.ts'
import type { BrokerLoggers } from '../../server/broker-loggers.ts'
import type { BrokerLayers } from '../../server/config-layers.ts'
import type { StorageFailure } from '../../storage/partition-log.ts'
import { configNumber, type BrokerConfig } from '../../config/broker-config.ts'
import { type Coordination, coordination } from '../coordination.ts'
import { type DataPlane, dataPlane } from '../data-plane.ts'
import { type ListenerDispatches, listenerDispatches } from './listener-dispatch.ts'
import type { BrokerSecurity } from '../../security/broker-security.ts'
import type { MetadataNode } from '../metadata-node.ts'
import type { OpenStorage } from '../open-storage.ts'
import type { ConnectToPeer } from '../../peers/peer-connector.ts'
import { type Shares, shareWiring } from '../share-wiring.ts'
import { topicDefaults } from '../static-defaults.ts'
import { topicCreation } from '../topic-creation.ts'
import type { ClientHold } from './client-hold.ts'

/** The dependencies that nearly all components of a broker have. */
interface SharedParts {
  readonly config: BrokerConfig
  readonly env: Env & { readonly logger: BrokerLoggers }
  /** The static and dynamic configs. */
  readonly layers: BrokerLayers
  readonly security: BrokerSecurity
  /** Tracks the activity of clients. */
  readonly traffic: Traffic
  /** The errors and delays that the user has injected into requests. */
  readonly faults: RequestFaults | undefined
  readonly connectToBroker: ConnectToPeer
  readonly clientHold: ClientHold
}

/** What is available once the log directories and the metadata log are open. */
interface OpenedParts {
  /** This node's part in the metadata quorum, with its view of the metadata and its channel to the controller. */
  readonly node: MetadataNode
  readonly storage: OpenStorage
  readonly settings: CoordinatorSettings
  /** Reports an unexpected error, which stops the broker. */
  bug(error: unknown): void
  storageFailed(error: StorageFailure): void
}

interface RequestHandling extends ListenerDispatches {
  readonly data: DataPlane
  readonly coordination: Coordination
  readonly shares: Shares
}

export function createRequestHandling(shared: SharedParts, opened: OpenedParts): RequestHandling {
  const { bug, node, settings, storage, storageFailed } = opened
  const { config, env } = shared
  const topics = topicCreation({
    controller: node.channel,
    metadata: node.metadata,
    logger: env.logger,
    timeoutMs: configNumber(config, 'request.timeout.ms'),
    internalTopics: Object.values(coordinatorTopics(settings)),
    defaults: topicDefaults(config),
  })
  const coordinators = coordination({
    ...shared,
    settings,
    metadata: node.metadata,
    channel: node.channel,
    internalTopics: topics.internalTopics,
    storage,
    bug,
    brokerEpoch: node.brokerEpoch,
  })
  // `shares` and `data` need each other, so `shares` looks up the replicas lazily.
  const replicas = () => data.replicas
  const shares = shareWiring({ ...shared, metadata: node.metadata, store: coordinators.shareStore, topics, replicas, bug })
  const data: DataPlane = dataPlane({
    ...shared,
    directories: storage.directories,
    metadata: node.metadata,
    controller: node.channel,
    brokerEpoch: node.brokerEpoch,
    reportLogEnds: node.reportLogEnds,
    storageFailed,
    leadershipChanged(change) {
      coordinators.leadershipChanged(change)
      shares.partitions.leadershipChanged(change.replica, change.isLeader)
    },
    bug,
  })
  const dispatches = listenerDispatches({
    ...shared,
    loggers: env.logger,
    node,
    data,
    directories: storage.directories,
    topics,
    coordination: coordinators,
    shares,
    bug,
  })
  return { ...dispatches, data, coordination: coordinators, shares }
}
