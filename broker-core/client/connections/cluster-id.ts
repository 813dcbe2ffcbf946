import { errorName } from '../../kafka/model/kafka-errors.ts'
import { metadata } from '../../kafka/protocol/messages/03-metadata.ts'
import { describeCluster } from '../../kafka/protocol/messages/60-describe-cluster.ts'
import { ConnectionLost } from '../../kafka/wire/connection-errors.ts'
import type { OutboundConnection } from '../../kafka/wire/outbound-connection.ts'

/** Metadata responses have had a cluster id since KIP-78. */
const firstMetadataVersionWithClusterId = 2
/** The `endpointType` with which DescribeCluster v1 and later addresses a controller (KIP-919). */
const controllerEndpointType = 2

/**
 * Returns the id of the cluster that the connected node belongs to, or null if the node does not report one. It sends a Metadata request
 * without topics, which needs no permission and which old brokers support too.
 */
export async function clusterIdOf(connection: OutboundConnection): Promise<string | null> {
  const version = connection.negotiatedVersion(metadata)
  if (version === undefined) return await requestIdFromController(connection)
  if (version < firstMetadataVersionWithClusterId) return null
  const reply = await connection.call(metadata, version, { ...metadata.request.zero, topics: [] })
  if (reply.errorCode !== 0) throw new ConnectionLost(`Metadata: ${errorName(reply.errorCode)}`)
  return reply.clusterId || null
}

/** A controller's listener does not support Metadata. Its cluster must still be identified, because it can create and delete topics. */
async function requestIdFromController(connection: OutboundConnection): Promise<string | null> {
  const version = connection.negotiatedVersion(describeCluster) ?? 0
  if (version < 1) return null
  const request = { ...describeCluster.request.zero, endpointType: controllerEndpointType }
  return (await connection.call(describeCluster, version, request)).clusterId || null
}
