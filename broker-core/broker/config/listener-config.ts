// Validates a node's `listeners` and `advertised.listeners`, and derives the addresses that it binds and advertises. What cannot work
// throws ConfigError. What works here but not in Kafka is reported through `notices.kafkaRefuses`.
// Example: `listeners=PLAINTEXT://:9092` binds and advertises 127.0.0.1. With `advertised.listeners=PLAINTEXT://kafka-1:9092`, it binds
// every address and advertises kafka-1.
import { listItemsOf } from '../../kafka/model/config-value.ts'
import { wrongValue, type ConfigNotices } from './config-error.ts'
import { protocolMap } from './security-protocol.ts'

export interface ListenerConfig {
  readonly name: string
  readonly host: string
  readonly port: number
}

/** A listener for clients. */
export interface ClientListener {
  /** The address to listen on. Port 0 means any free port, an empty host every address. */
  readonly listener: ListenerConfig
  /**
   * The address that clients of this listener get. Undefined when `advertised.listeners` leaves it out. Port 0 stands for the
   * real port.
   */
  readonly advertised: ListenerConfig | undefined
}

/** A listener of the quorum: `host` is the address for other nodes, `bindHost` the address to listen on. */
export interface ControllerListener extends ListenerConfig {
  readonly bindHost: string
  /** The port for other nodes, if it differs from the one to listen on. */
  readonly advertisedPort: number | undefined
}

/** The roles of a node, from `process.roles`. */
export interface NodeRoles {
  readonly isBroker: boolean
  readonly isController: boolean
}

/** The unparsed values of the broker's properties. */
export interface ListenerProperties {
  readonly listeners: string
  /** `advertised.listeners` */
  readonly advertised: string | undefined
  /** `controller.listener.names` */
  readonly controllerNames: string
  /** `listener.security.protocol.map` */
  readonly securityMap: string | undefined
  /** `inter.broker.listener.name` */
  readonly betweenBrokers: string | undefined
  /** `security.inter.broker.protocol`, which names the listener where `inter.broker.listener.name` does not. */
  readonly protocolBetweenBrokers?: string | undefined
  /**
   * The host name of the container that the node runs in. In a container, a listener without a host is advertised under this name. As
   * in Kafka, it also binds every address, because connections to a published port arrive at the container's own address.
   */
  readonly containerName?: string | undefined
}

const loopback = '127.0.0.1'
const isLoopback = (host: string): boolean => host === '' || host === 'localhost' || host === '::1' || host.startsWith('127.')
/** Addresses to listen on that no other machine can connect to. */
const isWildcardHost = (host: string): boolean => host === '0.0.0.0' || host === '::'
const isConcreteHost = (host: string): boolean => host !== '' && !isWildcardHost(host)

/** Throws ConfigError for listeners that cannot be served as configured. */
export function checkListeners(properties: ListenerProperties, roles: NodeRoles, notices: ConfigNotices): void {
  const all = parseListeners('listeners', properties.listeners)
  rejectDuplicates(all)
  reportUnmapped(all, properties, notices)
  const controllerNames = parseNames(properties.controllerNames)
  for (const { name } of all) {
    const hasRequiredRole = controllerNames.includes(name) ? roles.isController : roles.isBroker
    if (hasRequiredRole) continue
    const message = `listener ${name} has no purpose with these process.roles: remove it, or add the role`
    notices.kafkaRefuses({ name: 'listeners', message })
  }
}

function rejectDuplicates(listeners: readonly ListenerConfig[]): void {
  for (const [index, { name, host, port }] of listeners.entries()) {
    const earlier = listeners.slice(0, index)
    if (earlier.some(other => other.name === name))
      throw wrongValue('listeners', `listeners has ${name} twice: each needs its own name`)
    const coversAnyHost = host === '' || isWildcardHost(host)
    const isPortTaken = port !== 0 && earlier.some(other => other.port === port && (coversAnyHost || other.host === host))
    if (isPortTaken) throw wrongValue('listeners', `listeners has port ${port} twice: each needs its own port`)
  }
}

/** Reports the listeners that have no entry in `listener.security.protocol.map`. */
function reportUnmapped(listeners: readonly ListenerConfig[], properties: ListenerProperties, notices: ConfigNotices): void {
  const map = protocolMap(properties.securityMap)
  for (const { name } of listeners) {
    // As in Kafka, a controller listener defaults to PLAINTEXT if there is no map.
    const hasDefaultProtocol = properties.securityMap === undefined && parseNames(properties.controllerNames).includes(name)
    if (map.has(name) || hasDefaultProtocol) continue
    const message = `No security protocol defined for listener ${name}: add ${name}:PLAINTEXT to listener.security.protocol.map`
    notices.kafkaRefuses({
      name: properties.securityMap === undefined ? 'listeners' : 'listener.security.protocol.map',
      message,
    })
  }
}

/** The listeners for clients, beginning with the one that brokers use among themselves. Throws ConfigError. */
export function clientListeners(properties: ListenerProperties, notices: ConfigNotices): ClientListener[] {
  const all = parseListeners('listeners', properties.listeners)
  const controllerNames = parseNames(properties.controllerNames)
  const clients = all.filter(({ name }) => !controllerNames.includes(name))
  const advertisedListeners = parseAdvertisedListeners(properties, all)
  const { containerName } = properties
  const listeners = clients.map((listener): ClientListener => {
    const advertised =
      advertisedListeners === undefined
        ? advertiseOwnAddress(listener, containerName, notices)
        : findAdvertisedAddress(listener, advertisedListeners, containerName, notices)
    return { listener: { ...listener, host: chooseBindHost(listener.host, advertised?.host, containerName) }, advertised }
  })
  const interBrokerListener = findInterBrokerListener(listeners, properties, notices)
  return interBrokerListener === undefined
    ? listeners
    : [interBrokerListener, ...listeners.filter(listener => listener !== interBrokerListener)]
}

/** Returns undefined if `advertised.listeners` is not set. */
function parseAdvertisedListeners(properties: ListenerProperties, all: readonly ListenerConfig[]): ListenerConfig[] | undefined {
  if (properties.advertised === undefined) return undefined
  const advertised = parseListeners('advertised.listeners', properties.advertised)
  const unknownAdvertised = advertised.find(({ name }) => !all.some(listener => listener.name === name))
  if (unknownAdvertised !== undefined)
    throw wrongValue('advertised.listeners', `advertised.listeners names ${unknownAdvertised.name}, which is not among listeners`)
  return advertised
}

/** Without `advertised.listeners`, a listener advertises its own address, with loopback in place of an empty or wildcard host. */
function advertiseOwnAddress(
  listener: ListenerConfig,
  containerName: string | undefined,
  notices: ConfigNotices,
): ListenerConfig {
  const { name, port } = listener
  const host = listener.host || containerName || ''
  if (isWildcardHost(host)) notices.kafkaRefuses(describeUnreachable({ name, host, port }, 'listeners'))
  if (host === '')
    notices.warn(
      `${name}://:${port} has no host, so it only listens on ${loopback}; for other machines set advertised.listeners=${name}://HOST:${port}`,
    )
  return { name, host: isConcreteHost(host) ? host : loopback, port }
}

/** Returns the listener's entry in `advertised.listeners` with a host filled in, or undefined if it has no entry. */
function findAdvertisedAddress(
  listener: ListenerConfig,
  advertisedListeners: readonly ListenerConfig[],
  containerName: string | undefined,
  notices: ConfigNotices,
): ListenerConfig | undefined {
  const entry = advertisedListeners.find(({ name }) => name === listener.name)
  if (entry === undefined) return undefined
  const advertised = { ...entry, host: entry.host || containerName || loopback }
  if (isWildcardHost(advertised.host)) notices.kafkaRefuses(describeUnreachable(advertised, 'advertised.listeners'))
  return advertised
}

/** Returns the host to listen on. An empty result binds every address, for IPv4 and IPv6. */
function chooseBindHost(configuredHost: string, advertisedHost: string | undefined, containerName: string | undefined): string {
  // Java binds IPv6 as well for 0.0.0.0. A container does the same here, so that `localhost` works with either protocol.
  if (containerName !== undefined) return isWildcardHost(configuredHost) ? '' : configuredHost
  if (configuredHost !== '') return configuredHost
  // In Kafka, a listener without a host binds every address. Here it does so only if it is advertised to other machines.
  const isLocalOnly = advertisedHost === undefined || isLoopback(advertisedHost)
  return isLocalOnly ? loopback : ''
}

const describeUnreachable = ({ host, name, port }: ListenerConfig, property: string) => ({
  name: property,
  message: `clients cannot connect to ${host}: set advertised.listeners=${name}://HOST:${port} with an address that they can reach`,
})

/**
 * Returns the listener for connections between brokers, which must be advertised. As in Kafka, its name is `inter.broker.listener.name`,
 * or else the inter-broker protocol. Unlike in Kafka, the first advertised listener is used if none is named after that protocol.
 */
function findInterBrokerListener(
  listeners: readonly ClientListener[],
  { betweenBrokers: name, protocolBetweenBrokers }: ListenerProperties,
  notices: ConfigNotices,
): ClientListener | undefined {
  if (listeners.length === 0) return undefined
  const property = 'inter.broker.listener.name'
  const advertised = listeners.filter(listener => listener.advertised !== undefined)
  const names = advertised.map(({ listener }) => listener.name)
  const requestedName = (name ?? protocolBetweenBrokers ?? 'PLAINTEXT').trim().toUpperCase()
  const found = advertised.find(({ listener }) => listener.name === requestedName)
  if (found !== undefined) return found
  if (name !== undefined)
    throw wrongValue(property, `${property} must be one of the advertised listeners ${names.join(', ')}: ${name}`)
  if (advertised.length === 0) throw wrongValue('advertised.listeners', 'advertised.listeners names no listener for clients')
  if (advertised.length > 1) {
    const message = `${property} is missing: name the listener for connections between brokers, one of ${names.join(', ')}`
    notices.kafkaRefuses({ name: 'listeners', message })
  }
  return advertised[0]
}

/**
 * Returns the listener of the controller quorum. Its advertised host is the first concrete one among: advertised.listeners, listeners,
 * this node's entry in controller.quorum.voters (`ownVoter`), the host that is advertised to clients, and the container's name. The
 * container's name comes last, because it changes when the container is recreated.
 */
export function controllerListener(
  properties: ListenerProperties,
  ownVoter: { readonly host: string; readonly port: number } | undefined,
  clientHost: string | undefined,
): ControllerListener {
  const names = parseNames(properties.controllerNames)
  const controllerListeners = parseListeners('listeners', properties.listeners).filter(({ name }) => names.includes(name))
  if (controllerListeners.length > 1)
    throw wrongValue(
      'controller.listener.names',
      `only one controller listener is supported, not ${controllerListeners.length}: keep one of ${names.join(', ')}`,
    )
  // If `listeners` has no controller listener, the node listens at its address as a voter, or else on any free loopback port.
  const listener = controllerListeners[0] ?? {
    name: names[0] ?? 'CONTROLLER',
    host: ownVoter?.host ?? loopback,
    port: ownVoter?.port ?? 0,
  }
  const advertised = parseListeners('advertised.listeners', properties.advertised ?? '').find(
    ({ name }) => name === listener.name,
  )
  const candidateHosts = [advertised?.host, listener.host, ownVoter?.host, clientHost, properties.containerName]
  const host = candidateHosts.find(candidate => candidate !== undefined && isConcreteHost(candidate)) ?? loopback
  const bindHost = chooseBindHost(listener.host, host, properties.containerName)
  // An advertised port of 0 stands for the port that is bound, so it does not count as a different port.
  return { name: listener.name, host, port: listener.port, bindHost, advertisedPort: advertised?.port || undefined }
}

const parseNames = (list: string): string[] => listItemsOf(list.toUpperCase())

/** Parses `NAME://HOST:PORT,…`; names are upper case, as Kafka compares them. */
function parseListeners(property: string, text: string): ListenerConfig[] {
  return text
    .split(',')
    .filter(part => part.trim() !== '')
    .map(part => {
      const [, name, host, port] = /^\s*([A-Za-z_][\w-]*):\/\/(.*):(\d+)\s*$/.exec(part) ?? []
      if (name === undefined || host === undefined || Number(port) > 65_535)
        throw wrongValue(property, `${property} must be a list of NAME://HOST:PORT: ${part.trim()}`)
      return { name: name.toUpperCase(), host: host.replace(/^\[|\]$/g, ''), port: Number(port) }
    })
}
