import type { ClientEnv, ClientOptions } from './client-options.ts'
import { createClient } from './connect-cluster.ts'
import type { KafkaClient } from './kafka-client.ts'

/**
 * A producer or consumer is created with one of these. Given an environment (network, clock and so on), it creates its own client. Given
 * an existing client, it shares that client's connections, and never closes it.
 */
export type ClientSource = ClientEnv | KafkaClient

/** Makes `bootstrap.servers` optional in the properties of a producer or consumer, because a shared client already has an address. */
export type Shareable<P> = Omit<P, 'bootstrap.servers'> & { readonly 'bootstrap.servers'?: string }

export interface UsedClient {
  readonly client: KafkaClient
  /** Closes the client, unless it is shared. */
  close(): Promise<void>
}

export function clientFrom(source: ClientSource, options: () => ClientOptions): UsedClient {
  const isExistingClient = 'send' in source
  if (isExistingClient) return { client: source, close: async () => {} }
  const client = createClient(options(), source)
  return { client, close: () => client.close() }
}
