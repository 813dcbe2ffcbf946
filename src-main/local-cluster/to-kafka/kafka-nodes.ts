// Generates the `server.properties` with which Apache Kafka can run the local cluster, with one container for each node. A node has
// a listener for clients, whose port is published on the host, and listeners for brokers and controllers within the containers' network.
import type { BrokerEndpoint } from '../../../broker-core/broker/controller/image.ts'
import { replicationProperties } from '../cluster-shape.ts'
import type { ClusterUser } from '../security/client-files.ts'
import { plainLogin, securedListener, standardAuthorizer } from '../security/secured-properties.ts'

export interface KafkaNode {
  readonly nodeId: number
  readonly isVoter: boolean
  /** The port on which clients on the host reach this node. */
  readonly publishedPort: number
}

interface KafkaSecurity {
  readonly administrator: ClusterUser
  /** The user for inter-broker and controller connections. */
  readonly own: ClusterUser
  /** The secret key for delegation tokens. */
  readonly tokenKey: string | undefined
}

/** The cluster as Apache Kafka will run it. */
export interface KafkaCluster {
  readonly nodes: readonly KafkaNode[]
  readonly hasStaticVoters: boolean
  readonly security: KafkaSecurity | undefined
  /** Server properties that the user chose. */
  readonly chosen: ReadonlyMap<string, string>
}

type Properties = [name: string, value: string][]

export const publishedHost = '127.0.0.1'
/** Each node has its own address, so all of them use the same ports. */
export const nodePorts = { clients: 9092, internal: 19_092, controller: 19_093 }
/** Relative to a node's folder, which is also its working directory, so that the folder can be moved. */
export const nodeFiles = { properties: 'server.properties', data: 'data', keyStore: 'broker.pem' }

/** The name of the node's folder, of its service in the compose file, and of its host. */
export const nodeName = (nodeId: number): string => `kafka-${nodeId}`

export const publishedBootstrap = ({ nodes }: KafkaCluster): string =>
  nodes.map(node => `${publishedHost}:${node.publishedPort}`).join()

/** Kafka's metadata stores a security protocol as its index in this list. */
const protocols = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL']

/**
 * Returns a node's advertised endpoints. The client listener is named after its protocol, as in the local cluster, so that its
 * listener-specific settings still apply.
 */
export function endpointsOf({ security }: KafkaCluster, { nodeId, publishedPort }: KafkaNode) {
  const [clientProtocol, internalProtocol] =
    security === undefined ? ['PLAINTEXT', 'PLAINTEXT'] : [securedListener, 'SASL_PLAINTEXT']
  const createInternalEndpoint = (listener: string, port: number): BrokerEndpoint => ({
    listener,
    host: nodeName(nodeId),
    port,
    securityProtocol: protocols.indexOf(internalProtocol),
  })
  return {
    clients: {
      listener: clientProtocol,
      host: publishedHost,
      port: publishedPort,
      securityProtocol: protocols.indexOf(clientProtocol),
    },
    internal: createInternalEndpoint('INTERNAL', nodePorts.internal),
    controller: createInternalEndpoint('CONTROLLER', nodePorts.controller),
  }
}

/** The `server.properties` of one node. */
export const kafkaProperties = (cluster: KafkaCluster, node: KafkaNode): Map<string, string> =>
  new Map([
    ...replicationProperties(cluster.nodes.filter(it => it.isVoter).length),
    ...cluster.chosen,
    ...fixedProperties(cluster, node),
  ])

/** The properties that the user cannot override. */
export function fixedProperties(cluster: KafkaCluster, node: KafkaNode): Properties {
  const { clients, controller, internal } = endpointsOf(cluster, node)
  const clientsInContainer = { ...clients, host: internal.host, port: nodePorts.clients }
  // A voter also gets the controller listener.
  const formatListeners = (...endpoints: BrokerEndpoint[]) =>
    [...endpoints, ...(node.isVoter ? [controller] : [])].map(it => `${it.listener}://${it.host}:${it.port}`).join()
  const protocolMap = [clients, internal, controller].map(it => `${it.listener}:${protocols[it.securityProtocol]}`)
  return [
    ['node.id', String(node.nodeId)],
    ['process.roles', node.isVoter ? 'broker,controller' : 'broker'],
    ['log.dirs', nodeFiles.data],
    ['listeners', formatListeners(clientsInContainer, internal)],
    ['advertised.listeners', formatListeners(clients, internal)],
    ['listener.security.protocol.map', protocolMap.join()],
    ['inter.broker.listener.name', internal.listener],
    ['controller.listener.names', controller.listener],
    quorumProperty(cluster),
    ...(cluster.security === undefined ? [] : securityProperties(cluster.security)),
  ]
}

function quorumProperty({ hasStaticVoters, nodes }: KafkaCluster): Properties[number] {
  const voters = nodes.filter(node => node.isVoter)
  const addressOf = ({ nodeId }: KafkaNode) => `${nodeName(nodeId)}:${nodePorts.controller}`
  return hasStaticVoters
    ? ['controller.quorum.voters', voters.map(node => `${node.nodeId}@${addressOf(node)}`).join()]
    : ['controller.quorum.bootstrap.servers', voters.map(addressOf).join()]
}

/** Every listener requires authentication, even if the source cluster's plaintext listener does not. */
function securityProperties({ administrator, own: brokerUser, tokenKey }: KafkaSecurity): Properties {
  const scramMechanisms = ['SCRAM-SHA-512', 'SCRAM-SHA-256']
  const listSaslProperties = (listener: string, mechanisms: readonly string[], jaasConfig: string): Properties => [
    [`listener.name.${listener}.sasl.enabled.mechanisms`, mechanisms.join()],
    ...mechanisms.map((it): Properties[number] => [`listener.name.${listener}.${it.toLowerCase()}.sasl.jaas.config`, jaasConfig]),
  ]
  return [
    ['authorizer.class.name', standardAuthorizer],
    ['super.users', `User:${administrator.name};User:${brokerUser.name}`],
    ['ssl.keystore.type', 'PEM'],
    ['ssl.keystore.location', nodeFiles.keyStore],
    ['sasl.mechanism.inter.broker.protocol', 'PLAIN'],
    ['sasl.mechanism.controller.protocol', 'PLAIN'],
    ...listSaslProperties(
      securedListener.toLowerCase(),
      scramMechanisms,
      'org.apache.kafka.common.security.scram.ScramLoginModule required;',
    ),
    ...['internal', 'controller'].flatMap(listener => listSaslProperties(listener, ['PLAIN'], plainLogin(brokerUser))),
    ...(tokenKey === undefined ? [] : ([['delegation.token.secret.key', tokenKey]] satisfies Properties)),
  ]
}
