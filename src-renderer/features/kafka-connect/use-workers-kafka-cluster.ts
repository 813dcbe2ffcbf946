import type { ConnectCluster } from '../../../src-main/contract/views/connect.ts'
import { useCall } from '../../bridge/use-call.ts'

/** The Kafka cluster that the Connect workers use. */
export interface WorkersKafkaCluster {
  /** Whether it is this connection's cluster, so that topics and groups can be linked. Undefined while unknown. */
  readonly isSame: boolean | undefined
  /** The number of brokers, which limits the replication factor of a dead-letter topic. */
  readonly brokers: number
}

/** If the number of brokers is unknown, it is assumed to be enough for Connect's default replication factor. */
const assumedBrokerCount = 3

/** Loads separately from the connectors, so that an unresponsive Kafka cluster does not delay them. */
export function useWorkersKafkaCluster(connection: string, cluster: ConnectCluster | null | undefined): WorkersKafkaCluster {
  const overview = useCall('cluster.overview', cluster ? { connection } : null, { refreshMs: 60_000 }).data
  const isSame = overview?.clusterId && cluster?.kafkaClusterId ? overview.clusterId === cluster.kafkaClusterId : undefined
  return { isSame, brokers: isSame === true ? (overview?.brokers.length ?? assumedBrokerCount) : assumedBrokerCount }
}
