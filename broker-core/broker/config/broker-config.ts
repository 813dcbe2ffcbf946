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
  findCombinationProblems,
  unsupportedProblem,
} from '../../kafka/model/broker-config-rules.ts'

export { ConfigError, type ConfigProblem } from './config-error.ts'

/** One broker's configuration, read from Kafka's `server.properties`. */
export interface BrokerConfig {
  readonly nodeId: number
  /** False for a node that is a controller only (`process.roles=controller`). */
  readonly isBroker: boolean
  /**
   * The inter-broker listener, which clients can use too. Port 0 means any free port. For a node that is a controller only, this is
   * its controller listener.
   */
  readonly listener: ListenerConfig
  /** The address that clients of this listener get. Port 0 stands for the port that was actually bound. */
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
  /** If undefined, the id is taken from `meta.properties`, or derived from the voters when the directory is new. */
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
 * Parses server properties. Throws ConfigError for invalid values, and for features that Brokerbench's broker does not have.
 * `warn` is called for properties that are unknown or have no effect. `kafkaRefuses` is called for values that this broker accepts but
 * Apache Kafka would reject, and warns by default. `containerName` is the host name if the node runs in Brokerbench's Docker image.
 */
export function brokerConfig(
  properties: ReadonlyMap<string, string>,
  warn: (message: string) => void,
  kafkaRefuses: (problem: ConfigProblem) => void = ({ message }) => warn(`accepted here, but not by Kafka: ${message}`),
  containerName?: string,
): BrokerConfig {
  const notices: ConfigNotices = { warn, kafkaRefuses }
  const given = validateProperties(properties, notices)
  const nodeId = parseNumber(given, 'node.id', given.get('node.id'))
  const readText = (name: string, defaultValue = '') => readEffectiveText(given, name) ?? defaultValue
  const bootstrapServers = parseEndpoints('controller.quorum.bootstrap.servers', given)
  const staticVoters = parseVoters(readText('controller.quorum.voters'))
  const roles = parseRoles(readText('process.roles', 'broker,controller'), nodeId, staticVoters)
  const isStandalone = staticVoters.length === 0 && bootstrapServers.length === 0
  if (isStandalone && !roles.isController)
    throw wrongValue(
      'process.roles',
      'a node with process.roles=broker needs controller.quorum.bootstrap.servers or controller.quorum.voters',
    )
  if (!roles.isController && readText('controller.quorum.auto.join.enable') === 'true')
    throw wrongValue(
      'controller.quorum.auto.join.enable',
      'controller.quorum.auto.join.enable needs a controller among process.roles',
    )
  const listenerProperties: ListenerProperties = {
    listeners: readText('listeners'),
    advertised: given.get('advertised.listeners'),
    controllerNames: readText('controller.listener.names', 'CONTROLLER'),
    securityMap: given.get('listener.security.protocol.map'),
    betweenBrokers: given.get('inter.broker.listener.name'),
    protocolBetweenBrokers: given.get('security.inter.broker.protocol'),
    containerName,
  }
  checkListeners(listenerProperties, roles, notices)
  const [mainListener, ...otherListeners] = roles.isBroker ? clientListeners(listenerProperties, notices) : []
  const ownVoter = staticVoters.find(voter => voter.nodeId === nodeId)
  const controllerEndpoint = roles.isController
    ? controllerListener(listenerProperties, ownVoter, mainListener?.advertised?.host)
    : undefined
  const listener = mainListener?.listener ?? (roles.isBroker ? undefined : controllerEndpoint)
  if (listener === undefined) throw wrongValue('listeners', 'listeners names no listener for clients')
  const allListeners = [mainListener?.listener, ...otherListeners.map(other => other.listener), controllerEndpoint]
  const listenerNames = allListeners.flatMap(it => it?.name ?? [])
  checkSecurity(given, listenerNames, notices)
  return {
    nodeId,
    isBroker: roles.isBroker,
    listener,
    advertised: mainListener?.advertised ?? listener,
    otherListeners,
    controllerListener: controllerEndpoint,
    // A node without any quorum settings is the only voter.
    voters:
      isStandalone && controllerEndpoint !== undefined
        ? [{ nodeId, host: controllerEndpoint.host, port: controllerEndpoint.port }]
        : staticVoters,
    bootstrapServers,
    logDirectories: readCheckedDirectories(given),
    rack: given.get('broker.rack') ?? null,
    clusterId: given.get('cluster.id'),
    given,
  }
}

/** Returns the given value, or else the default. Returns an empty string if Kafka's default is null. */
export function configValue(config: BrokerConfig, name: string): string {
  return readEffectiveText(config.given, name) ?? ''
}

/** The effective number. Throws ConfigError when the text is not a number. */
export function configNumber(config: BrokerConfig, name: string): number {
  return parseNumber(config.given, name, readEffectiveText(config.given, name) ?? undefined)
}

export function configBoolean(config: BrokerConfig, name: string): boolean {
  return configValue(config, name) === 'true'
}

function readEffectiveText(given: ReadonlyMap<string, string>, name: string): string | null {
  return given.get(name) ?? brokerConfigEntry(name)?.fallback ?? null
}

function parseNumber(given: ReadonlyMap<string, string>, name: string, text: string | undefined): number {
  if (text === undefined) throw wrongValue(name, `${name} is missing`)
  const value = Number(text)
  if (text.trim() === '' || !Number.isFinite(value))
    throw wrongValue(name, `${name} must be a number: ${given.get(name) ?? text}`)
  return value
}

function parseVoters(text: string): VoterConfig[] {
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

function parseEndpoints(name: string, given: ReadonlyMap<string, string>): { host: string; port: number }[] {
  return (readEffectiveText(given, name) ?? '')
    .split(',')
    .filter(part => part.trim() !== '')
    .map(part => {
      const match = /^\s*(.+):(\d+)\s*$/.exec(part)
      if (match === null) throw wrongValue(name, `${name} must be a list of HOST:PORT: ${part.trim()}`)
      return { host: (match[1] ?? '').replace(/^\[|\]$/g, ''), port: Number(match[2]) }
    })
}

/** Both the roles and the voters say what a node is, and they must agree. */
function parseRoles(text: string, nodeId: number, voters: readonly VoterConfig[]): NodeRoles {
  const roleNames = text.split(',').map(role => role.trim())
  const unknown = roleNames.find(role => role !== 'broker' && role !== 'controller')
  if (unknown !== undefined) throw wrongValue('process.roles', `process.roles must be broker, controller, or both: ${unknown}`)
  const roles = { isBroker: roleNames.includes('broker'), isController: roleNames.includes('controller') }
  if (voters.length === 0 || roles.isController === voters.some(voter => voter.nodeId === nodeId)) return roles
  throw wrongValue(
    'controller.quorum.voters',
    roles.isController
      ? `node ${nodeId} is not among controller.quorum.voters: use process.roles=broker to join as a broker, or controller.quorum.bootstrap.servers instead to become a voter later`
      : `node ${nodeId} is among controller.quorum.voters, but process.roles=broker`,
  )
}

/** Throws ConfigError when other properties name directories that are not in `log.dirs`. */
function readCheckedDirectories(given: ReadonlyMap<string, string>): string[] {
  const directories = readLogDirectories(given)
  const cordonMessage = cordonProblem(given.get(cordonedDirectoriesProperty) ?? '', directories)
  if (cordonMessage !== undefined) throw wrongValue(cordonedDirectoriesProperty, cordonMessage)
  const metadataDirectory = given.get('metadata.log.dir')
  if (metadataDirectory !== undefined && metadataDirectory !== directories[0])
    throw wrongValue(
      'metadata.log.dir',
      `metadata.log.dir must be the first directory of log.dirs, ${directories[0]}: ${metadataDirectory}`,
    )
  return directories
}

function readLogDirectories(given: ReadonlyMap<string, string>): string[] {
  const text = given.get('log.dirs') ?? readEffectiveText(given, 'log.dir') ?? ''
  // Kafka's lists cannot escape a comma in a path. `metadata.log.dir` is always a single path, so a text that equals it is not split.
  if (text !== '' && text === given.get('metadata.log.dir')) return [text]
  const directories = listItemsOf(text)
  if (directories.length === 0) throw wrongValue('log.dirs', 'log.dirs is empty')
  return directories
}

/**
 * Returns the properties with validated and normalized values. Throws one ConfigError for all invalid values and
 * missing features. Unknown names are kept, because they may belong to a plug-in.
 */
function validateProperties(properties: ReadonlyMap<string, string>, notices: ConfigNotices): Map<string, string> {
  const validated = new Map<string, string>()
  const problems: ConfigProblem[] = []
  for (const [name, value] of dropObsoleteProperties(properties, notices)) {
    const entry = brokerConfigEntry(name)
    if (entry === undefined) notices.warn(`${name} is unknown and ignored`)
    const message = findValueProblem(name, value)
    if (message !== undefined && isTolerated(name, value)) notices.kafkaRefuses({ name, message })
    else if (message !== undefined) problems.push({ name, message })
    validated.set(name, entry === undefined ? value : normalizeValue(name, value.trim(), entry))
  }
  if (problems.length > 0) throw new ConfigError(problems.map(({ message }) => message).join('; '), problems)
  const id = validated.get('node.id') ?? validated.get('broker.id')
  if (id !== undefined) for (const name of ['node.id', 'broker.id']) validated.set(name, id)
  reportIgnored(validated, notices)
  for (const problem of findCombinationProblems(validated)) notices.kafkaRefuses(problem)
  return validated
}

function normalizeValue(name: string, value: string, { type }: BrokerConfigEntry): string {
  if (type === 'boolean') return value.toLowerCase()
  return isUnlimited(name, value) ? '-1' : value
}

/** Broker properties accept any negative time as "unlimited", topics only -1. */
const isUnlimited = (name: string, value: string): boolean => name === 'log.retention.ms' && Number(value) < 0

/** Drops `zookeeper.connect`. Also drops `broker.id`, the older name of `node.id`, if both are given. */
function dropObsoleteProperties(properties: ReadonlyMap<string, string>, notices: ConfigNotices): Map<string, string> {
  const result = new Map(properties)
  const brokerId = properties.get('broker.id')
  const nodeId = properties.get('node.id')
  if (result.delete('zookeeper.connect'))
    notices.warn('zookeeper.connect is ignored: the brokers keep their metadata themselves (KRaft)')
  if (brokerId !== undefined && nodeId !== undefined && brokerId.trim() !== nodeId.trim())
    notices.kafkaRefuses({ name: 'broker.id', message: `broker.id must be the same as node.id, ${nodeId}: ${brokerId}` })
  if (nodeId !== undefined) result.delete('broker.id')
  return result
}

const findValueProblem = (name: string, value: string): string | undefined =>
  isUnlimited(name, value) ? undefined : (brokerValueProblem(name, value) ?? unsupportedProblem(name, value))

/** Segments below Kafka's current minimum are tolerated, because they are useful in tests. Before 4.1, this was Kafka's minimum too. */
const segmentBytesMin = 14
const isTolerated = (name: string, value: string): boolean => name === 'log.segment.bytes' && Number(value) >= segmentBytesMin

/** Warns about the properties that are set but have no effect in this broker. Those with the same reason share one warning. */
function reportIgnored(validated: ReadonlyMap<string, string>, notices: ConfigNotices): void {
  const namesByReason = new Map<string, string[]>()
  for (const [name, value] of validated) {
    const entry = brokerConfigEntry(name)
    if (entry?.withoutEffect === undefined || isDefaultValue(entry, value)) continue
    namesByReason.set(entry.withoutEffect, [...(namesByReason.get(entry.withoutEffect) ?? []), name])
  }
  for (const [why, ignored] of namesByReason)
    notices.warn(`${ignored.join(', ')} ${ignored.length === 1 ? 'has' : 'have'} no effect here: ${why}`)
}
