import { serveRegistry } from './http/registry-server.ts'
import type { Serving } from './http/serving.ts'

/** A schema registry with Confluent's API. It stores everything in the topic `_schemas` of a cluster. */
export interface SchemaRegistry {
  readonly url: string
  /** Reads the schemas of this cluster and serves them. Rejects if they cannot be read. */
  connect(bootstrap: string): Promise<void>
  /** Until the next `connect`, every request is refused with a temporary error. */
  disconnect(): Promise<void>
  close(): Promise<void>
}

export interface RegistryOptions {
  /** Leaves the cluster as it is until the first change, which creates the topic. */
  readonly isLazy?: boolean
  /** The properties with which its clients sign in, asked at each `connect`. */
  readonly signIn?: () => Readonly<Record<string, string>>
}

/** Listens on loopback. `port` 0 chooses a free one. Rejects if the port is in use. */
export async function openSchemaRegistry(port: number, options: RegistryOptions = {}): Promise<SchemaRegistry> {
  let now: Serving | undefined
  const server = await serveRegistry(port, () => now)
  let content: Promise<Pick<SchemaRegistry, 'connect' | 'disconnect'>> | undefined
  // Loaded with the first cluster, because brokers and window need the processor first.
  const load = () =>
    (content ??= import('./registry-content.ts').then(({ registryContent }) =>
      registryContent(options, serving => {
        now = serving
      }),
    ))
  const disconnect = async () => await (await content)?.disconnect()
  return {
    url: `http://127.0.0.1:${server.port}`,
    connect: async bootstrap => await (await load()).connect(bootstrap),
    disconnect,
    async close() {
      await Promise.all([server.close(), disconnect()])
    },
  }
}
