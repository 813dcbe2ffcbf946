import { wrongValue } from './config-error.ts'

export type SecurityProtocol = 'PLAINTEXT' | 'SSL' | 'SASL_PLAINTEXT' | 'SASL_SSL'

/** In the order of their numbers in the protocol. */
export const securityProtocols: readonly SecurityProtocol[] = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL']

const property = 'listener.security.protocol.map'

/**
 * Parses `listener.security.protocol.map` into the protocol of each listener, by its name in upper case. If the property is not set,
 * returns Kafka's default, in which each protocol has a listener of the same name.
 */
export function protocolMap(text: string | undefined): ReadonlyMap<string, SecurityProtocol> {
  if (text === undefined) return new Map(securityProtocols.map(name => [name, name]))
  const entries = text.split(',').filter(part => part.trim() !== '')
  return new Map(
    entries.map(entry => {
      const [name = '', protocolName = ''] = entry.split(':').map(part => part.trim().toUpperCase())
      const protocol = securityProtocols.find(known => known === protocolName)
      if (protocol === undefined)
        throw wrongValue(
          property,
          `${property} must be a list of NAME:PROTOCOL with one of ${securityProtocols.join(', ')}: ${entry.trim()}`,
        )
      return [name, protocol]
    }),
  )
}

/** The protocol of one listener; a listener that is not in the map speaks PLAINTEXT. */
export const protocolOf = (properties: ReadonlyMap<string, string>, listener: string): SecurityProtocol =>
  protocolMap(properties.get(property)).get(listener.toUpperCase()) ?? 'PLAINTEXT'
