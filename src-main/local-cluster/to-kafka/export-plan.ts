import { voterSet } from '../../../broker-core/broker/consensus/voter-set.ts'
import type { MetadataImage } from '../../../broker-core/broker/controller/image.ts'
import { ownProperties } from '../cluster-shape.ts'
import { endpointsOf, fixedProperties, type KafkaCluster, type KafkaNode, nodeFiles } from './kafka-nodes.ts'
import { needsStartError, type SourceCluster } from './source-cluster.ts'
import type { StoredMetadata } from './stored-metadata.ts'
import { brokerValueProblem, togetherProblems } from '../../../broker-core/kafka/model/broker-config-rules.ts'
import { brokerConfigEntry } from '../../../broker-core/kafka/model/broker-config-table.ts'
import { resourceTypes } from '../../../broker-core/kafka/model/config-values.ts'
import { cordonedDirectoriesProperty } from '../../../broker-core/kafka/model/cordoned-directories.ts'
import { topicConfigProblem } from '../../../broker-core/kafka/model/topic-config-checks.ts'

export interface KafkaExportOptions {
  /** The published port of the first broker. If undefined, the brokers keep their current ports. */
  readonly port: number | undefined
  readonly overrides: Readonly<Record<string, string>>
}

export interface ExportPlan extends KafkaCluster {
  readonly metadata: StoredMetadata
  /** Notes for the user about what will be different in Kafka. */
  readonly notes: readonly string[]
}

/** Plans the Kafka cluster. `secret` becomes the inter-broker password. Throws an Error if the cluster cannot be exported. */
export function planExport(
  source: SourceCluster,
  stored: StoredMetadata,
  options: KafkaExportOptions,
  secret: string,
): ExportPlan {
  refuseIncomplete(source, stored)
  refuseLosingSecurity(source, stored.image)
  const { security } = source
  const notes = securityNotes(source, stored.image)
  const cluster: KafkaCluster = {
    nodes: nodesOf(source, stored, options.port),
    hasStaticVoters: stored.voters === undefined,
    security: security && {
      administrator: security.administrator,
      own: { name: security.own?.name ?? 'brokerbench', password: secret },
      tokenKey: security.tokenKey,
    },
    chosen: filterServerProperties({ ...source.file.properties, ...options.overrides }, note => notes.push(note)),
  }
  refuseFixed(cluster, Object.keys(options.overrides))
  const image = { ...stored.image, configs: filterDynamicConfigs(stored.image.configs, note => notes.push(note)) }
  return { ...cluster, metadata: withNewAddresses({ ...stored, image }, cluster), notes }
}

function nodesOf({ file, members, security }: SourceCluster, { voters }: StoredMetadata, first: number | undefined): KafkaNode[] {
  if ((first ?? 0) + members.length - 1 > 65_535) throw new Error(`--port ${first} leaves no room for ${members.length} brokers`)
  return members.map(({ brokerId, port }, index) => ({
    nodeId: brokerId,
    isVoter: voters?.has(brokerId) ?? brokerId <= file.brokers,
    publishedPort: first === undefined ? (security?.ports[brokerId] ?? port) : first + index,
  }))
}

function refuseIncomplete({ members }: SourceCluster, { image, voters }: StoredMetadata): void {
  if (image.brokers.size === 0) throw needsStartError('the metadata log has no brokers')
  const replicas = [...image.topicsById.values()].flatMap(topic => topic.partitions.flatMap(partition => partition.replicas))
  const needed = new Set([...(voters?.keys() ?? []), ...replicas])
  const foreign = [...needed].find(nodeId => !members.some(member => member.brokerId === nodeId))
  if (foreign !== undefined)
    throw new Error(
      `node ${foreign} is a voter or has replicas, but its files are not in the data directory: move its replicas to other brokers, and remove it from the quorum`,
    )
}

/** `serve --override` can also secure a cluster. Its properties are not stored, but the metadata shows that it was used. */
function refuseLosingSecurity({ security }: SourceCluster, { accessControlEntries, brokers }: MetadataImage): void {
  const endpoints = [...brokers.values()].flatMap(broker => broker.endpoints)
  if (security !== undefined || (accessControlEntries.size === 0 && endpoints.every(it => it.securityProtocol === 0))) return
  throw new Error(
    'the cluster has ACLs or a secured listener from --override, and would be open to everybody in Kafka: start it once with --secure, and export it then',
  )
}

function refuseFixed(cluster: KafkaCluster, names: readonly string[]): void {
  const fixed = cluster.nodes.flatMap(node => fixedProperties(cluster, node).map(([name]) => name))
  const own = names.find(name => fixed.includes(name) || ownProperties.includes(name))
  if (own !== undefined) throw new Error(`--override ${own} is not allowed: change it in ${nodeFiles.properties} afterwards`)
}

function securityNotes({ security }: SourceCluster, { accessControlEntries }: MetadataImage): string[] {
  const notes: string[] = []
  const hosts = new Set([...accessControlEntries.values()].map(acl => acl.host).filter(host => host !== '*'))
  if (security !== undefined && security.isPlainClosed !== true)
    notes.push('There is no plaintext listener: every client has to authenticate.')
  if (security?.isReachable === true) notes.push('Only this computer can reach the published ports.')
  if (hosts.size > 0)
    notes.push(`Check the ACLs for ${[...hosts].join(', ')}: in a container, Kafka sees clients at another address.`)
  return notes
}

/** Nodes must not use their old addresses, where the source cluster may still be listening. Controllers re-register automatically. */
function withNewAddresses({ image, voters }: StoredMetadata, cluster: KafkaCluster): StoredMetadata {
  const brokers = new Map(image.brokers)
  const movedVoters = new Map(voters)
  for (const node of cluster.nodes) {
    const { clients, controller, internal } = endpointsOf(cluster, node)
    const broker = brokers.get(node.nodeId)
    const voter = movedVoters.get(node.nodeId)
    const listeners = [{ name: controller.listener, host: controller.host, port: controller.port }]
    if (broker !== undefined) brokers.set(node.nodeId, { ...broker, endpoints: [clients, internal] })
    if (voter !== undefined) movedVoters.set(node.nodeId, { ...voter, listeners })
  }
  return { image: { ...image, brokers, controllers: new Map() }, voters: voters && voterSet(movedVoters.values()) }
}

// Some values work here but would prevent Kafka from starting, and earlier releases accepted invalid ones. They are dropped with a note.

type Settings = ReadonlyMap<string, string>
type Note = (sentence: string) => void
type ProblemOf = (name: string, value: string, all: Settings) => string | undefined

const filterServerProperties = (chosen: Readonly<Record<string, string>>, note: Note): Settings =>
  without(serverProblem, new Map(Object.entries(chosen)), 'the server properties', note)

/** Filters the dynamic configs in the metadata. */
function filterDynamicConfigs(configs: MetadataImage['configs'], note: Note): MetadataImage['configs'] {
  const kept = new Map(configs)
  for (const [key, settings] of configs) {
    const type = Number.parseInt(key, 10)
    const name = key.slice(key.indexOf(':') + 1)
    if (type === resourceTypes.topic) kept.set(key, without(topicProblem, settings, `topic ${name}`, note))
    if (type === resourceTypes.broker)
      kept.set(key, without(dynamicProblem, settings, name === '' ? 'all brokers' : `broker ${name}`, note))
  }
  return kept
}

/** Starts over after dropping a setting, because another one may have depended on it. */
function without(problemOf: ProblemOf, settings: Settings, owner: string, note: Note): Settings {
  for (const [name, value] of settings) {
    const problem = problemOf(name, value, settings)
    if (problem === undefined) continue
    note(`Left out ${name} of ${owner}: ${problem}.`)
    return without(problemOf, new Map([...settings].filter(([other]) => other !== name)), owner, note)
  }
  return settings
}

const topicProblem: ProblemOf = (name, value) => topicConfigProblem(name, value)

const serverProblem: ProblemOf = (name, value, all) =>
  brokerConfigEntry(name) === undefined
    ? 'Kafka does not recognize it'
    : (brokerValueProblem(name, value) ?? togetherProblems(all).find(problem => problem.name === name)?.message)

function dynamicProblem(name: string, value: string): string | undefined {
  if (/ssl\.(keystore|truststore|key)\./.test(name)) return 'the brokers start with the certificate of the cluster'
  if (name === cordonedDirectoriesProperty && value !== '*') return 'the log directory has another path'
  return brokerValueProblem(name, value)
}
