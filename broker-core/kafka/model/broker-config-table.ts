import { clusterWide, readOnly, type BrokerConfigEntry, type BrokerConfigs } from './broker-configs/entry.ts'
import { ignoredConfigs } from './broker-configs/ignored.ts'
import { restrictedConfigs } from './broker-configs/restricted.ts'
import { securedConfigs, undescribedConfigs } from './broker-configs/secured.ts'
import { servedConfigs } from './broker-configs/served.ts'

export type { BrokerConfigEntry } from './broker-configs/entry.ts'

/**
 * Every broker property that Kafka 4.4 describes, by name. The table is used to check `server.properties` and to answer
 * DescribeConfigs.
 */
export const brokerConfigTable: BrokerConfigs = { ...servedConfigs, ...securedConfigs, ...restrictedConfigs, ...ignoredConfigs }

/** The properties that DescribeConfigs leaves out. Those named here are Brokerbench's own. */
const unlistedConfigs: BrokerConfigs = {
  ...undescribedConfigs,
  // The cluster id for log directories that have not been formatted yet.
  'cluster.id': readOnly('string', null),
  // Other host names by which clients can reach all brokers of the local cluster.
  'advertised.host.aliases': readOnly('string', null),
  // The addresses that the local cluster's nodes have in this run.
  'hosted.nodes': readOnly('string', null),
  // Whether new records are synced in the background.
  'brokerbench.log.sync.enable': readOnly('boolean', 'false'),
  // The free disk space below which new records are rejected.
  'brokerbench.log.reserve.bytes': readOnly('long', '0', { min: 0 }),
  // Whether committed offsets are kept beyond Kafka's default retention.
  'brokerbench.offsets.keep': clusterWide('string', null),
}

/** The only properties of a listener that can be set for all brokers at once, as in `listener.name.external.max.connections`. */
const clusterWideListenerProperties: ReadonlySet<string> = new Set([
  'max.connections',
  'max.connection.creation.rate',
  'num.network.threads',
])

/** The parts of `listener.name.<listener>.<mechanism>.<property>`, in which the mechanism or the whole prefix may be missing. */
interface PropertyScope {
  readonly listener?: string
  readonly mechanism?: string
  readonly property: string
}

/**
 * A mechanism can have several dot-separated parts, because Docker images turn the underscores of environment variables into dots:
 * `listener.name.sasl.ssl.scram.sha.512.sasl.jaas.config`.
 */
const mechanismPartsMax = 6

/** Splits a property name into its parts. As in Kafka, whatever is between the listener and a known property counts as the mechanism. */
export function scopeOf(name: string): PropertyScope {
  const [, listener, rest] = /^listener\.name\.([^.]+)\.(.+)$/.exec(name) ?? []
  if (listener === undefined || rest === undefined) return { property: name }
  const parts = rest.split('.')
  const propertyStart = parts.findIndex(
    (_, index) => index <= mechanismPartsMax && findEntry(parts.slice(index).join('.')) !== undefined,
  )
  // There is no mechanism if the property follows the listener directly (0), or if it is unknown (-1).
  if (propertyStart <= 0) return { listener, property: rest }
  return { listener, mechanism: parts.slice(0, propertyStart).join('.'), property: parts.slice(propertyStart).join('.') }
}

/** The property without its prefix for a listener; undefined for a name without that prefix. */
export function stripListenerPrefix(name: string): string | undefined {
  const { listener, property } = scopeOf(name)
  return listener === undefined ? undefined : property
}

/** Whether the property cannot be set for all brokers at once. That applies to most properties with a listener prefix. */
export function isPerBroker(name: string): boolean {
  const listenerProperty = stripListenerPrefix(name)
  return listenerProperty === undefined
    ? brokerConfigEntry(name)?.isPerBroker === true
    : !clusterWideListenerProperties.has(listenerProperty)
}

/** Also finds properties of one listener. Undefined for an unknown name. */
export const brokerConfigEntry = (name: string): BrokerConfigEntry | undefined => findEntry(scopeOf(name).property)

function findEntry(property: string): BrokerConfigEntry | undefined {
  if (Object.hasOwn(brokerConfigTable, property)) return brokerConfigTable[property]
  return Object.hasOwn(unlistedConfigs, property) ? unlistedConfigs[property] : undefined
}
