import { brokerConfigEntry } from '../../kafka/model/broker-config-table.ts'
import type { SecurityProtocol } from './security-protocol.ts'

/** The TLS and SASL properties that are in effect for one listener. */
export interface ListenerSettings {
  readonly name: string
  readonly protocol: SecurityProtocol
  /** Returns the most specific value: that for the listener and SASL mechanism, for the listener, for the broker, or Kafka's default. */
  value(property: string, mechanism?: string): string | null
  /** The full name under which that value was set; undefined for the default. */
  source(property: string, mechanism?: string): string | undefined
}

export const hasTls = (protocol: SecurityProtocol): boolean => protocol === 'SSL' || protocol === 'SASL_SSL'
export const hasSasl = (protocol: SecurityProtocol): boolean => protocol.startsWith('SASL')

/** Returns the name of a property for one listener or one of its mechanisms, such as `listener.name.client.plain.sasl.jaas.config`. */
export const prefixed = (listener: string, property: string, mechanism?: string): string =>
  `listener.name.${listener}.${mechanism === undefined ? '' : `${mechanism}.`}`.toLowerCase() + property

/** Resolves the properties of a listener. `getConfigured` returns the value that the broker's config has under exactly that name. */
export function listenerSettings(
  name: string,
  protocol: SecurityProtocol,
  getConfigured: (fullName: string) => string | undefined,
): ListenerSettings {
  const source: ListenerSettings['source'] = (property, mechanism) => {
    // KIP-684: a SASL_SSL listener does not inherit the broker-wide `ssl.client.auth`. Everything else is inherited.
    const isInherited = property !== 'ssl.client.auth' || protocol !== 'SASL_SSL'
    const names = [prefixed(name, property, mechanism), prefixed(name, property), ...(isInherited ? [property] : [])]
    return names.find(fullName => getConfigured(fullName) !== undefined)
  }
  return {
    name,
    protocol,
    source,
    value(property, mechanism) {
      const fullName = source(property, mechanism)
      return (fullName === undefined ? brokerConfigEntry(property)?.fallback : getConfigured(fullName)) ?? null
    },
  }
}
