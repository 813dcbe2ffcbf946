// Validates a node's `listeners` and `advertised.listeners`, and derives the addresses that it binds and advertises. What cannot work
// throws ConfigError. What works here but not in Kafka is reported through `notices.kafkaRefuses`.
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

/** Throws ConfigError for listeners that cannot be served as configured. */
export function checkListeners(properties: ListenerProperties, roles: NodeRoles, notices: ConfigNotices): void {
  const all = parseListeners('listeners', properties.listeners)
  rejectDuplicates(all)
  reportUnmapped(all, properties, notices)
  const controllerNames = parseNames(properties.controllerNames)
  const isUnused = ({ name }: ListenerConfig) => !(controllerNames.includes(name) ? roles.isController : roles.isBroker)
  for (const { name } of all.filter(isUnused)) {
    const message = `listener ${name} has no purpose with these process.roles: remove it, or add the role`
    notices.kafkaRefuses({ name: 'listeners', message })
  }
}

/** The listeners for clients, beginning with the one that brokers use among themselves. Throws ConfigError. */
export function clientListeners(properties: ListenerProperties, notices: ConfigNotices): ClientListener[] {
  const all = parseListeners('listeners', properties.listeners)
  const controllerNames = parseNames(properties.controllerNames)
  const clients = all.filter(({ name }) => !controllerNames.includes(name))
  const advertised =
    properties.advertised === undefined ? undefined : parseListeners('advertised.listeners', properties.advertised)
  const unknownAdvertised = advertised?.find(({ name }) => !all.some(listener => listener.name === name))
  if (unknownAdvertised !== undefined)
    throw wrongValue('advertised.listeners', `advertised.listeners names ${unknownAdvertised.name}, which is not among listeners`)
  const { containerName } = properties
  const listeners = clients.map(listener => {
    const resolved = withAdvertised(
      withDefaultHost(listener, containerName),
      advertised?.map(it => withDefaultHost(it, containerName)),
      notices,
    )
    return containerName === undefined
      ? resolved
      : { ...resolved, listener: { ...listener, host: bindHostInContainer(listener) } }
  })
  const interBrokerListener = findInterBrokerListener(listeners, properties, notices)
  return interBrokerListener === undefined
    ? listeners
    : [interBrokerListener, ...listeners.filter(listener => listener !== interBrokerListener)]
}

const withDefaultHost = (listener: ListenerConfig, host = ''): ListenerConfig => ({ ...listener, host: listener.host || host })

/** Turns a wildcard into the empty host, which binds IPv4 and IPv6. Java does so for 0.0.0.0 too, so `localhost` works with either. */
const bindHostInContainer = ({ host }: ListenerConfig): string => (isWildcardHost(host) ? '' : host)

function rejectDuplicates(listeners: readonly ListenerConfig[]): void {
  for (const [index, { name, host, port }] of listeners.entries()) {
    const earlier = listeners.slice(0, index)
    if (earlier.some(other => other.name === name))
      throw wrongValue('listeners', `listeners has ${name} twice: each needs its own name`)
    const isPortTaken =
      port !== 0 && earlier.some(other => other.port === port && (other.host === host || isWildcardHost(host) || host === ''))
    if (isPortTaken) throw wrongValue('listeners', `listeners has port ${port} twice: each needs its own port`)
  }
}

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

/**
 * Pairs a listener with its advertised address. In Kafka, an empty host binds every address. Here it binds only the loopback address,
 * unless the advertised address is one that other machines can reach.
 */
function withAdvertised(
  listener: ListenerConfig,
  advertised: readonly ListenerConfig[] | undefined,
  notices: ConfigNotices,
): ClientListener {
  const { host, name, port } = listener
  const ownAdvertised = advertised?.find(other => other.name === name)
  if (advertised !== undefined) {
    if (ownAdvertised !== undefined && isWildcardHost(ownAdvertised.host))
      notices.kafkaRefuses(describeUnreachable(ownAdvertised, 'advertised.listeners'))
    const bindHost = host === '' && isLoopback(ownAdvertised?.host ?? '') ? loopback : host
    return {
      listener: { ...listener, host: bindHost },
      advertised: ownAdvertised && { ...ownAdvertised, host: ownAdvertised.host || loopback },
    }
  }
  // Without `advertised.listeners`, the listener advertises its own address, with loopback in place of an empty or wildcard host.
  if (isWildcardHost(host)) notices.kafkaRefuses(describeUnreachable(listener, 'listeners'))
  if (host === '')
    notices.warn(
      `${name}://:${port} has no host, so it only listens on ${loopback}; for other machines set advertised.listeners=${name}://HOST:${port}`,
    )
  const concreteListener = { ...listener, host: host === '' || isWildcardHost(host) ? loopback : host }
  return { listener: host === '' ? concreteListener : listener, advertised: concreteListener }
}

const describeUnreachable = ({ host, name, port }: ListenerConfig, property: string) => ({
  name: property,
  message: `clients cannot connect to ${host}: set advertised.listeners=${name}://HOST:${port} with an address that they can reach`,
})

/** Returns the configured inter-broker listener, or else the one named PLAINTEXT. Unless a name is given, the first one is the fallback. */
function findInterBrokerListener(
  listeners: readonly ClientListener[],
  { betweenBrokers: name, protocolBetweenBrokers }: ListenerProperties,
  notices: ConfigNotices,
): ClientListener | undefined {
  const property = 'inter.broker.listener.name'
  const advertised = listeners.filter(listener => listener.advertised !== undefined)
  const names = advertised.map(({ listener }) => listener.name)
  const requestedName = (name ?? protocolBetweenBrokers ?? 'PLAINTEXT').trim().toUpperCase()
  const found = advertised.find(({ listener }) => listener.name === requestedName)
  if (found !== undefined || listeners.length === 0) return found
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
 * Returns the listener of the controller quorum. Its advertised host is the first usable one among: advertised.listeners, listeners,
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
  const listener = controllerListeners[0] ?? {
    name: names[0] ?? 'CONTROLLER',
    host: ownVoter?.host ?? loopback,
    port: ownVoter?.port ?? 0,
  }
  const advertised = parseListeners('advertised.listeners', properties.advertised ?? '').find(
    ({ name }) => name === listener.name,
  )
  const firstUsableHost = [advertised?.host, listener.host, ownVoter?.host, clientHost, properties.containerName].find(
    host => host !== undefined && host !== '' && !isWildcardHost(host),
  )
  const host = firstUsableHost ?? loopback
  const bindHostWithoutContainer = listener.host === '' && isLoopback(host) ? loopback : listener.host
  const bindHost = properties.containerName === undefined ? bindHostWithoutContainer : bindHostInContainer(listener)
  return { name: listener.name, host, port: listener.port, bindHost, advertisedPort: advertised?.port || undefined }
}
