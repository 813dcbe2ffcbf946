import type { BrokerThreads } from '../../local-cluster/brokers/broker-thread.ts'

/** A plaintext listener for clients outside a container. Both addresses are `HOST:PORT`. */
export interface ExtraListener {
  readonly bound: string
  readonly advertised: string
}

/**
 * Wraps the runner of a single-broker cluster, so that it adds these listeners to the broker's properties. The broker keeps its loopback
 * listener, which the test cluster's own methods such as `reset()` use.
 */
export function withExtraListeners(threads: BrokerThreads, listeners: readonly ExtraListener[]): BrokerThreads {
  if (listeners.length === 0) return threads
  const nameListener = (index: number) => `CLIENT_${index + 1}`
  // The extra listeners come first, so they are bound first. If a randomly chosen port of the broker equals one of theirs, it is then
  // reported as a port in use, and the start is retried with another random port.
  const prependListeners = (address: keyof ExtraListener, existingListeners: string | undefined) =>
    [...listeners.map((listener, index) => `${nameListener(index)}://${listener[address]}`), existingListeners].join(',')
  const names = ['PLAINTEXT', 'CONTROLLER', ...listeners.map((_, index) => nameListener(index))]
  const addListenerProperties = (properties: ReadonlyMap<string, string>) =>
    new Map([
      ...properties,
      ['listeners', prependListeners('bound', properties.get('listeners'))],
      ['advertised.listeners', prependListeners('advertised', properties.get('advertised.listeners'))],
      ['listener.security.protocol.map', names.map(name => `${name}:PLAINTEXT`).join(',')],
      ['inter.broker.listener.name', 'PLAINTEXT'],
    ])
  return { ...threads, run: (properties, ...callbacks) => threads.run(addListenerProperties(properties), ...callbacks) }
}
