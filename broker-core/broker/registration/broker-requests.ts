// Builds the two requests with which a broker reports to the active controller (KIP-631): BrokerRegistration and BrokerHeartbeat.

import type { RequestOf } from '../../kafka/protocol/api.ts'
import type { brokerRegistration } from '../../kafka/protocol/messages/62-broker-registration.ts'
import type { brokerHeartbeat } from '../../kafka/protocol/messages/63-broker-heartbeat.ts'
import { registeredFeatures } from '../controller/feature-levels.ts'

/** What a broker tells the controller about itself. */
export interface BrokerDescription {
  readonly nodeId: number
  readonly clusterId: string
  /** New at each start of the broker. */
  readonly incarnationId: string
  readonly rack: string | null
  /** The advertised listeners, with the ports that were actually bound. `securityProtocol` is Kafka's id, such as 0 for PLAINTEXT. */
  readonly listeners: readonly {
    readonly name: string
    readonly host: string
    readonly port: number
    readonly securityProtocol: number
  }[]
  readonly logDirectoryIds: readonly string[]
  /** The directories that have failed so far (DISK-38). */
  offlineLogDirectoryIds(): readonly string[]
  /** The directories that take no new replicas (KIP-1066). */
  cordonedLogDirectoryIds(): readonly string[]
  /** The epoch that the broker had at its last clean shutdown (KIP-966). Undefined after an unclean one. */
  readonly previousBrokerEpoch: number | undefined
}

interface BrokerProgress {
  /** The epoch that the controller returned for the broker's registration. */
  readonly brokerEpoch: number
  /** The offset after the last metadata record that the broker has applied. */
  readonly metadataEndOffset: number
  /** True while the broker is requesting a controlled shutdown. */
  readonly wantShutDown: boolean
}

export function buildBrokerRegistrationRequest(broker: BrokerDescription): RequestOf<typeof brokerRegistration> {
  return {
    brokerId: broker.nodeId,
    clusterId: broker.clusterId,
    incarnationId: broker.incarnationId,
    listeners: broker.listeners,
    // A feature of which only level 0 is supported counts as unsupported, and is left out.
    features: registeredFeatures.filter(feature => feature.maxSupportedVersion > 0),
    rack: broker.rack,
    isMigratingZkBroker: false,
    logDirs: broker.logDirectoryIds,
    previousBrokerEpoch: broker.previousBrokerEpoch ?? -1,
  }
}

export function buildBrokerHeartbeatRequest(
  broker: BrokerDescription,
  progress: BrokerProgress,
): RequestOf<typeof brokerHeartbeat> {
  return {
    brokerId: broker.nodeId,
    brokerEpoch: progress.brokerEpoch,
    currentMetadataOffset: progress.metadataEndOffset - 1,
    wantFence: false,
    wantShutDown: progress.wantShutDown,
    offlineLogDirs: broker.offlineLogDirectoryIds(),
    cordonedLogDirs: broker.cordonedLogDirectoryIds(),
  }
}
