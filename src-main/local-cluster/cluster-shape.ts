// Defines the configuration of the local cluster, `ClusterShape`, and derives the addresses and each node's `server.properties` from it.
// Example: with ports [9092, 9093, 9094] and one added broker, nodes 1 to 3 are brokers and KRaft voters, and node 4 is only a broker.
import { type HostedNodes, hostedNodesProperty } from '../../broker-core/broker/peers/hosted-nodes.ts'
import { brokerConfigEntry } from '../../broker-core/kafka/model/broker-config-table.ts'
import { containersHostName } from '../shared/compose-lines.ts'
import type { ContainerAddress } from './containers/container-address.ts'
import { containersListener, type ExtraListener, toContainerPort, withExtraListeners } from './extra-listeners.ts'
import type { ClusterSecurity } from './security/cluster-security.ts'
import { type HostFault, securedBindHost, securedProperties } from './security/secured-properties.ts'

/** A broker that was added after the cluster was created. It is an observer of the metadata quorum, not a voter. */
export interface AddedBroker {
  readonly brokerId: number
  readonly port: number
}

/** The complete configuration of one local cluster. Its voters are the nodes 1 to `ports.length` and never change. */
export interface ClusterShape {
  readonly clusterId: string
  readonly host: string
  /** The plaintext client port of each voter, starting with node 1. */
  readonly ports: readonly number[]
  readonly controllerPorts: readonly number[]
  /**
   * Directory ids that the voters were formatted with (kraft.version 1). Missing in clusters of older releases, which have static voters.
   */
  readonly voterDirectoryIds?: readonly string[]
  /** In order of id. */
  readonly added: readonly AddedBroker[]
  readonly dataDirectory: string
  /** Whether the data is discarded when the cluster stops, as in a test. */
  readonly isTemporary?: boolean | undefined
  /** Server properties that the user has chosen in the app's settings, the same for every broker. `overrides` take precedence. */
  readonly chosen?: Readonly<Record<string, string>>
  /** Undefined for a cluster that has only plaintext listeners. */
  readonly security?: ClusterSecurity
  /** Set while the brokers also listen for containers on this computer. */
  readonly containers?: ContainerAddress | undefined
  readonly extraListeners?: readonly ExtraListener[] | undefined
  /** Set while the user has injected a security failure, such as an expired certificate. */
  readonly fault?: HostFault | undefined
  /** Kafka's server properties given on the command line; the same for every broker. */
  readonly overrides: Readonly<Record<string, string>>
}

/** Server properties that Brokerbench sets for each broker, and that the user cannot override. */
export const ownProperties = [
  'node.id',
  'broker.id',
  'cluster.id',
  'listeners',
  'advertised.listeners',
  'advertised.host.aliases',
  'controller.quorum.voters',
  'controller.quorum.bootstrap.servers',
  'controller.listener.names',
  hostedNodesProperty,
  'log.dir',
  'log.dirs',
  'process.roles',
]

export const brokerDirectory = (dataDirectory: string, nodeId: number): string => `${dataDirectory}/broker-${nodeId}`

/** The maximum number of brokers, voters included: all of them share one process. */
export const brokersMax = 9
/** The number of brokers of a new cluster. */
export const defaultBrokers = 3

type Members = Pick<ClusterShape, 'ports' | 'added'>

/** Every broker with its client port, voters first. */
export const membersOf = ({ ports, added }: Members): readonly AddedBroker[] => [
  ...ports.map((port, index) => ({ brokerId: index + 1, port })),
  ...added,
]

export const isVoter = ({ ports }: Pick<ClusterShape, 'ports'>, brokerId: number): boolean =>
  brokerId >= 1 && brokerId <= ports.length

/** The smallest free id above those of the voters. */
export function freeBrokerId({ ports, added }: Members, isTaken: (brokerId: number) => boolean = () => false): number {
  let brokerId = ports.length + 1
  while (added.some(broker => broker.brokerId === brokerId) || isTaken(brokerId)) brokerId += 1
  return brokerId
}

export const bootstrapOf = (shape: Members & Pick<ClusterShape, 'host'>): string =>
  membersOf(shape)
    .map(({ port }) => `${shape.host}:${port}`)
    .join(',')

/** The bootstrap servers of the secured listeners. Undefined for a cluster that is not secured. */
export const securedBootstrapOf = ({ host, security }: ClusterShape): string | undefined =>
  security &&
  Object.values(security.ports)
    .map(port => `${host}:${port}`)
    .join(',')

export const listClientPorts = (shape: ClusterShape): number[] => [
  ...membersOf(shape).map(({ port }) => port),
  ...Object.values(shape.security?.ports ?? {}),
  ...(shape.containers === undefined ? [] : membersOf(shape).map(({ port }) => toContainerPort(port))),
  ...(shape.extraListeners ?? []).map(({ bound }) => Number(bound.split(':').at(-1))),
]

/** Every port on which a node of the cluster listens. */
export const listPorts = (shape: ClusterShape): number[] => [...listClientPorts(shape), ...shape.controllerPorts]

/**
 * Lists the current addresses of all nodes, which replace those that the metadata log has from earlier starts: each voter's controller
 * address, and each broker's addresses by listener. `runId` identifies this start of the cluster.
 */
export function describeHostedNodes(shape: ClusterShape, runId: string): HostedNodes {
  const { controllerPorts, host, security } = shape
  const brokers = membersOf(shape).map(({ brokerId, port }) => {
    const securedPort = security?.ports[brokerId]
    const isSecured = security !== undefined && securedPort !== undefined
    const securedListener = isSecured ? { [security.listener.protocol]: { host, port: securedPort } } : {}
    const forContainers = shape.containers && { [containersListener]: { host: containersHostName, port: toContainerPort(port) } }
    return [brokerId, { PLAINTEXT: { host, port }, ...securedListener, ...forContainers }] as const
  })
  return {
    runId,
    voters: Object.fromEntries(controllerPorts.map((port, index) => [index + 1, { host, port }])),
    brokers: Object.fromEntries(brokers),
  }
}

/** Voters that are recorded in the metadata log are discovered through the bootstrap servers. Static voters have to be listed. */
function quorumProperty({ controllerPorts, host, voterDirectoryIds }: ClusterShape): [name: string, value: string] {
  return voterDirectoryIds === undefined || voterDirectoryIds.length === 0
    ? ['controller.quorum.voters', controllerPorts.map((port, index) => `${index + 1}@${host}:${port}`).join(',')]
    : ['controller.quorum.bootstrap.servers', controllerPorts.map(port => `${host}:${port}`).join(',')]
}

/** Returns the replication settings. Kafka's defaults for internal topics need three brokers, so a smaller cluster gets lower values. */
export function replicationProperties(voterCount: number): [name: string, value: string][] {
  const replicationFactor = String(Math.min(3, voterCount))
  return [
    ['default.replication.factor', replicationFactor],
    ['offsets.topic.replication.factor', replicationFactor],
    ['transaction.state.log.replication.factor', replicationFactor],
    ['transaction.state.log.min.isr', String(Math.min(2, voterCount))],
    ['share.coordinator.state.topic.replication.factor', replicationFactor],
    ['share.coordinator.state.topic.min.isr', String(Math.min(2, voterCount))],
  ]
}

/** The `server.properties` of one node. */
export function nodeProperties(shape: ClusterShape, nodeId: number): Map<string, string> {
  const { host, ports, controllerPorts, security } = shape
  const isController = isVoter(shape, nodeId)
  // The secured listener may bind to another address than the one that it advertises.
  const bindHost = security === undefined ? host : securedBindHost(security, host)
  const brokerListeners = formatBrokerListeners(shape, nodeId, bindHost)
  const directory = brokerDirectory(shape.dataDirectory, nodeId)
  // Later entries override earlier ones.
  const properties = new Map<string, string>([
    // `log.dirs` below is normally split at commas. If it equals this property, it is not, so the directory's path may contain commas.
    ['metadata.log.dir', directory],
    ...replicationProperties(ports.length),
    ...(security === undefined ? [] : securedProperties(security, shape.fault)),
    ...Object.entries(shape.chosen ?? {}),
    ...Object.entries(shape.overrides),
    ['node.id', String(nodeId)],
    ['cluster.id', shape.clusterId],
    ['process.roles', isController ? 'broker,controller' : 'broker'],
    ['listeners', isController ? `${brokerListeners},CONTROLLER://${host}:${controllerPorts[nodeId - 1]}` : brokerListeners],
    ['advertised.listeners', formatBrokerListeners(shape, nodeId, host)],
    ['controller.listener.names', 'CONTROLLER'],
    quorumProperty(shape),
    ['log.dirs', directory],
  ])
  return withExtraListeners(shape.isTemporary ? withLateRetention(properties) : properties, shape, findClientPort(shape, nodeId))
}

/**
 * Postpones the first retention check by one check interval, because tests often produce records with old timestamps. A persistent
 * cluster must free its disk space even if it never runs for that long.
 */
export function withLateRetention(properties: ReadonlyMap<string, string>): Map<string, string> {
  const intervalProperty = 'log.retention.check.interval.ms'
  const intervalMs = properties.get(intervalProperty) ?? String(brokerConfigEntry(intervalProperty)?.fallback)
  return new Map([['log.initial.task.delay.ms', intervalMs], ...properties])
}

const findClientPort = (shape: Members, nodeId: number): number =>
  membersOf(shape).find(member => member.brokerId === nodeId)?.port ?? 0

/** Formats a node's plaintext listener, followed by its secured one on `securedHost` if it has one. */
function formatBrokerListeners(shape: ClusterShape, nodeId: number, securedHost: string): string {
  const { host, security } = shape
  const plainListener = `PLAINTEXT://${host}:${findClientPort(shape, nodeId)}`
  const securedPort = security?.ports[nodeId]
  if (security === undefined || securedPort === undefined) return plainListener
  return `${plainListener},${security.listener.protocol}://${securedHost}:${securedPort}`
}
