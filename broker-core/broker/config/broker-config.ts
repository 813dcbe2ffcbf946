import { listItemsOf } from '../../kafka/model/config-value.ts'
import { cordonedDirectoriesProperty, cordonProblem } from '../../kafka/model/cordoned-directories.ts'
import { brokerConfigEntry, type BrokerConfigEntry } from '../../kafka/model/broker-config-table.ts'
import { type ConfigNotices, type ConfigProblem, wrongValue, ConfigError } from './config-error.ts'
import {
  checkListeners,
  clientListeners,
  type ClientListener,
  controllerListener,
  type ControllerListener,
  type ListenerConfig,
  type ListenerProperties,
  type NodeRoles,
} from './listener-config.ts'
import { checkSecurity } from './security-checks.ts'
import {
  brokerValueProblem,
  isDefaultValue,
  togetherProblems,
  unsupportedProblem,
} from '../../kafka/model/broker-config-rules.ts'

export { ConfigError, type ConfigProblem } from './config-error.ts'

/** One broker's configuration, read from Kafka's `server.properties`. */
export interface BrokerConfig {
  readonly nodeId: number
  /** False for a node that is a controller only (`process.roles=controller`). */
  readonly isBroker: boolean
  /**
   * The client listener that brokers use among themselves. Port 0 means any free port. For a node that is a controller only, its
   * one listener.
   */
  readonly listener: ListenerConfig
  /** The address that clients of this listener get. Port 0 stands for the real port. */
  readonly advertised: ListenerConfig
  readonly otherListeners: readonly ClientListener[]
  /** Undefined for a node that is a broker only (`process.roles=broker`): an observer of the quorum. */
  readonly controllerListener: ControllerListener | undefined
  /** The static voters (kraft.version 0), among them every controller. Empty when only bootstrap servers are given. */
  readonly voters: readonly VoterConfig[]
  /** The nodes to ask for the leader of the quorum when the metadata log contains the voters (kraft.version 1). */
  readonly bootstrapServers: readonly { readonly host: string; readonly port: number }[]
  readonly logDirectories: readonly string[]
  readonly rack: string | null
  /** Undefined: taken from `meta.properties`, or derived from the voters when the directory is new. */
  readonly clusterId: string | undefined
  /** The values as given, by Kafka's names, including unknown properties. */
  readonly given: ReadonlyMap<string, string>
}

interface VoterConfig {
  readonly nodeId: number
  readonly host: string
  readonly port: number
}

/**
 * Reads Kafka's names. Throws ConfigError for values that no broker can start with and for features that are missing here. `warn`
 * receives unknown names and properties without effect; `kafkaRefuses` receives values that work here but not in Kafka (as a
 * warning unless given). `containerName` is the host name if the node runs in the image.
 */
export function brokerConfig(
  properties: ReadonlyMap<string, string>,
  warn: (message: string) => void,
  kafkaRefuses: (problem: ConfigProblem) => void = ({ message }) => warn(`accepted here, but not by Kafka: ${message}`),
  containerName?: string,
): BrokerConfig {
  const notices: ConfigNotices = { warn, kafkaRefuses }
  const given = knownProperties(properties, notices)
  const nodeId = integer(given, 'node.id', given.get('node.id'))
  const text = (name: string, otherwise = '') => textOf(given, name) ?? otherwise
  const bootstrapServers = endpointList('controller.quorum.bootstrap.servers', given)
  const named = voterList(text('controller.quorum.voters'))
  const roles = nodeRoles(text('process.roles', 'broker,controller'), nodeId, named)
  const isAlone = named.length === 0 && bootstrapServers.length === 0
  if (isAlone && !roles.isController)
    throw wrongValue(
      'process.roles',
      'a node with process.roles=broker needs controller.quorum.bootstrap.servers or controller.quorum.voters',
    )
  if (!roles.isController && text('controller.quorum.auto.join.enable') === 'true')
    throw wrongValue(
      'controller.quorum.auto.join.enable',
      'controller.quorum.auto.join.enable needs a controller among process.roles',
    )
  const listenerProperties: ListenerProperties = {
    listeners: text('listeners'),
    advertised: given.get('advertised.listeners'),
    controllerNames: text('controller.listener.names', 'CONTROLLER'),
    securityMap: given.get('listener.security.protocol.map'),
    betweenBrokers: given.get('inter.broker.listener.name'),
    protocolBetweenBrokers: given.get('security.inter.broker.protocol'),
    containerName,
  }
  checkListeners(listenerProperties, roles, notices)
  const [client, ...otherListeners] = roles.isBroker ? clientListeners(listenerProperties, notices) : []
  const own = named.find(voter => voter.nodeId === nodeId)
  const controller = roles.isController ? controllerListener(listenerProperties, own, client?.advertised?.host) : undefined
  const listener = client?.listener ?? (roles.isBroker ? undefined : controller)
  if (listener === undefined) throw wrongValue('listeners', 'listeners names no listener for clients')
  const served = [client?.listener, ...otherListeners.map(other => other.listener), controller].flatMap(one => one?.name ?? [])
  checkSecurity(given, served, notices)
  return {
    nodeId,
    isBroker: roles.isBroker,
    listener,
    advertised: client?.advertised ?? listener,
    otherListeners,
    controllerListener: controller,
    voters: isAlone && controller !== undefined ? [{ nodeId, host: controller.host, port: controller.port }] : named,
    bootstrapServers,
    logDirectories: directoriesOf(given),
    rack: given.get('broker.rack') ?? null,
    clusterId: given.get('cluster.id'),
    given,
  }
}

/** The effective value: the given one, otherwise the default. An empty text where Kafka's default is null. */
export function configValue(config: BrokerConfig, name: string): string {
  return textOf(config.given, name) ?? ''
}

/** The effective number. Throws ConfigError when the text is not a number. */
export function configNumber(config: BrokerConfig, name: string): number {
  return integer(config.given, name, textOf(config.given, name) ?? undefined)
}

export function configBoolean(config: BrokerConfig, name: string): boolean {
  return configValue(config, name) === 'true'
}

function textOf(given: ReadonlyMap<string, string>, name: string): string | null {
  return given.get(name) ?? brokerConfigEntry(name)?.fallback ?? null
}

function integer(given: ReadonlyMap<string, string>, name: string, text: string | undefined): number {
  if (text === undefined) throw wrongValue(name, `${name} is missing`)
  const value = Number(text)
  if (text.trim() === '' || !Number.isFinite(value))
    throw wrongValue(name, `${name} must be a number: ${given.get(name) ?? text}`)
  return value
}

function voterList(text: string): VoterConfig[] {
  return text
    .split(',')
    .filter(part => part.trim() !== '')
    .map(part => {
      const match = /^\s*(\d+)@(.*):(\d+)\s*$/.exec(part)
      if (match === null)
        throw wrongValue('controller.quorum.voters', `controller.quorum.voters must be a list of ID@HOST:PORT: ${part.trim()}`)
      return { nodeId: Number(match[1]), host: (match[2] ?? '').replace(/^\[|\]$/g, ''), port: Number(match[3]) }
    })
}

function endpointList(name: string, given: ReadonlyMap<string, string>): { host: string; port: number }[] {
  return (textOf(given, name) ?? '')
    .split(',')
    .filter(part => part.trim() !== '')
    .map(part => {
      const match = /^\s*(.+):(\d+)\s*$/.exec(part)
      if (match === null) throw wrongValue(name, `${name} must be a list of HOST:PORT: ${part.trim()}`)
      return { host: (match[1] ?? '').replace(/^\[|\]$/g, ''), port: Number(match[2]) }
    })
}

/** Both the roles and the voters say what a node is, and they must agree. */
function nodeRoles(text: string, nodeId: number, voters: readonly VoterConfig[]): NodeRoles {
  const named = text.split(',').map(role => role.trim())
  const unknown = named.find(role => role !== 'broker' && role !== 'controller')
  if (unknown !== undefined) throw wrongValue('process.roles', `process.roles must be broker, controller, or both: ${unknown}`)
  const roles = { isBroker: named.includes('broker'), isController: named.includes('controller') }
  if (voters.length === 0 || roles.isController === voters.some(voter => voter.nodeId === nodeId)) return roles
  throw wrongValue(
    'controller.quorum.voters',
    roles.isController
      ? `node ${nodeId} is not among controller.quorum.voters: use process.roles=broker to join as a broker, or controller.quorum.bootstrap.servers instead to become a voter later`
      : `node ${nodeId} is among controller.quorum.voters, but process.roles=broker`,
  )
}

/** Throws ConfigError when other properties name directories that are not in `log.dirs`. */
function directoriesOf(given: ReadonlyMap<string, string>): string[] {
  const directories = logDirectories(given)
  const cordonText = cordonProblem(given.get(cordonedDirectoriesProperty) ?? '', directories)
  if (cordonText !== undefined) throw wrongValue(cordonedDirectoriesProperty, cordonText)
  const metadata = given.get('metadata.log.dir')
  if (metadata !== undefined && metadata !== directories[0])
    throw wrongValue(
      'metadata.log.dir',
      `metadata.log.dir must be the first directory of log.dirs, ${directories[0]}: ${metadata}`,
    )
  return directories
}

function logDirectories(given: ReadonlyMap<string, string>): string[] {
  const text = given.get('log.dirs') ?? textOf(given, 'log.dir') ?? ''
  // Kafka's lists cannot escape a comma. `metadata.log.dir` is a single path, so if it is the whole text, that is no list.
  if (text !== '' && text === given.get('metadata.log.dir')) return [text]
  const directories = listItemsOf(text)
  if (directories.length === 0) throw wrongValue('log.dirs', 'log.dirs is empty')
  return directories
}

/**
 * A broker's properties with each value checked and written as Kafka writes it. Throws one ConfigError for all invalid values and
 * missing features. Unknown names are kept, because they may belong to a plug-in.
 */
function knownProperties(properties: ReadonlyMap<string, string>, notices: ConfigNotices): Map<string, string> {
  const known = new Map<string, string>()
  const problems: ConfigProblem[] = []
  for (const [name, value] of withOneId(properties, notices)) {
    const entry = brokerConfigEntry(name)
    if (entry === undefined) notices.warn(`${name} is unknown and ignored`)
    const message = problemOf(name, value)
    if (message !== undefined && isTolerated(name, value)) notices.kafkaRefuses({ name, message })
    else if (message !== undefined) problems.push({ name, message })
    known.set(name, entry === undefined ? value : normalized(name, value.trim(), entry))
  }
  if (problems.length > 0) throw new ConfigError(problems.map(({ message }) => message).join('; '), problems)
  const id = known.get('node.id') ?? known.get('broker.id')
  if (id !== undefined) for (const name of ['node.id', 'broker.id']) known.set(name, id)
  reportIgnored(known, notices)
  for (const problem of togetherProblems(known)) notices.kafkaRefuses(problem)
  return known
}

function normalized(name: string, value: string, { type }: BrokerConfigEntry): string {
  if (type === 'boolean') return value.toLowerCase()
  return isUnlimited(name, value) ? '-1' : value
}

/** Broker properties accept any negative time as "unlimited", topics only -1. */
const isUnlimited = (name: string, value: string): boolean => name === 'log.retention.ms' && Number(value) < 0

/** `broker.id` is an older name of `node.id`; when both are given, only `node.id` counts. */
function withOneId(properties: ReadonlyMap<string, string>, notices: ConfigNotices): Map<string, string> {
  const result = new Map(properties)
  const older = properties.get('broker.id')
  const nodeId = properties.get('node.id')
  if (result.delete('zookeeper.connect'))
    notices.warn('zookeeper.connect is ignored: the brokers keep their metadata themselves (KRaft)')
  if (older !== undefined && nodeId !== undefined && older.trim() !== nodeId.trim())
    notices.kafkaRefuses({ name: 'broker.id', message: `broker.id must be the same as node.id, ${nodeId}: ${older}` })
  if (nodeId !== undefined) result.delete('broker.id')
  return result
}

const problemOf = (name: string, value: string): string | undefined =>
  isUnlimited(name, value) ? undefined : (brokerValueProblem(name, value) ?? unsupportedProblem(name, value))

/** Small segments are useful in tests, and Kafka accepted them down to this size before 4.1. */
const segmentBytesMin = 14
const isTolerated = (name: string, value: string): boolean => name === 'log.segment.bytes' && Number(value) >= segmentBytesMin

/** One line for each reason, however many properties a file repeats. */
function reportIgnored(known: ReadonlyMap<string, string>, notices: ConfigNotices): void {
  const names = new Map<string, string[]>()
  for (const [name, value] of known) {
    const entry = brokerConfigEntry(name)
    if (entry?.withoutEffect === undefined || isDefaultValue(entry, value)) continue
    names.set(entry.withoutEffect, [...(names.get(entry.withoutEffect) ?? []), name])
  }
  for (const [why, ignored] of names)
    notices.warn(`${ignored.join(', ')} ${ignored.length === 1 ? 'has' : 'have'} no effect here: ${why}`)
}
