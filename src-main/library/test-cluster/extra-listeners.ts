import type { BrokerThreads } from '../../local-cluster/brokers/broker-thread.ts'

/** A plaintext listener for clients outside a container. Both addresses are `HOST:PORT`. */
export interface ExtraListener {
  readonly bound: string
  readonly advertised: string
}

/** Adds listeners to a cluster of one broker. Its loopback listener stays, for `reset()` and the other calls. */
export function withExtraListeners(threads: BrokerThreads, listeners: readonly ExtraListener[]): BrokerThreads {
  if (listeners.length === 0) return threads
  const nameOf = (index: number) => `CLIENT_${index + 1}`
  // With these first, a clash with a randomly chosen port shows as a port in use, and the start is retried with another one.
  const prepend = (address: keyof ExtraListener, own: string | undefined) =>
    [...listeners.map((listener, index) => `${nameOf(index)}://${listener[address]}`), own].join(',')
  const names = ['PLAINTEXT', 'CONTROLLER', ...listeners.map((_, index) => nameOf(index))]
  const extend = (properties: ReadonlyMap<string, string>) =>
    new Map([
      ...properties,
      ['listeners', prepend('bound', properties.get('listeners'))],
      ['advertised.listeners', prepend('advertised', properties.get('advertised.listeners'))],
      ['listener.security.protocol.map', names.map(name => `${name}:PLAINTEXT`).join(',')],
      ['inter.broker.listener.name', 'PLAINTEXT'],
    ])
  return { ...threads, run: (properties, ...callbacks) => threads.run(extend(properties), ...callbacks) }
}
