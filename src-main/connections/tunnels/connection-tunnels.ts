import { isDeepStrictEqual } from 'node:util'
import type { Network } from '../../../broker-core/kafka/env/network.ts'
import { nodeNetwork } from '../../../broker-core/kafka/env/node/network/network.ts'
import { tunnelSecretNames } from '../../contract/views/tunnels.ts'
import { type ClientTunnel, tunneledNetwork } from './client-tunnel.ts'
import { openTunnel, type OpenTunnel } from './open-tunnel.ts'
import type { Connections } from '../connections.ts'

/** The route of each connection, that is, its tunnel and address mappings. It is cached until its settings or secrets change. */
export interface ConnectionTunnels {
  /** Undefined if the connection has neither a tunnel nor mappings. Throws NOT_FOUND. */
  of(connection: string): ClientTunnel | undefined
  /** Returns a network whose sockets use the settings that are saved when they connect. */
  network(connection: string): Network
  /** Call this when the user has saved or removed a connection. It closes an outdated tunnel, and lets a failed one try again. */
  refresh(connection: string): void
  close(): void
}

export function connectionTunnels(connections: Connections): ConnectionTunnels {
  const cache = new Map<string, { readonly tunnel: OpenTunnel; readonly inputs: unknown }>()
  let isClosed = false
  /** Lists everything that a tunnel depends on, to detect changes. Only a kubectl tunnel depends on the bootstrap addresses. */
  const listInputs = (id: string) => {
    const { route: settings, bootstrap } = connections.list.value.find(it => it.id === id) ?? {}
    const secrets = connections.secrets(id)
    return [settings, settings?.tunnel?.kind === 'kubectl' && bootstrap, ...tunnelSecretNames.map(name => secrets[name])]
  }
  const hasInputs = (id: string, inputs: unknown) => {
    try {
      return isDeepStrictEqual(inputs, listInputs(id))
    } catch {
      // A secret is locked, so another instance of the app has saved it since the tunnel was opened.
      return false
    }
  }
  const closeOutdated = (id: string) => {
    const cached = cache.get(id)
    if (cached === undefined || hasInputs(id, cached.inputs)) return
    cached.tunnel.close()
    cache.delete(id)
  }
  const getOrOpen = (id: string) => {
    closeOutdated(id)
    const { route: settings, bootstrap } = connections.get(id)
    if (!settings) return undefined
    const cached = cache.get(id) ?? {
      tunnel: openTunnel(settings, connections.secrets(id), { bootstrap }),
      inputs: listInputs(id),
    }
    cache.set(id, cached)
    // After `close`, callers still get a tunnel, but a closed one.
    if (isClosed) cached.tunnel.close()
    return cached.tunnel.forClients
  }
  return {
    of: getOrOpen,
    network: id => ({
      listen: (...args) => nodeNetwork.listen(...args),
      connect: async (...args) => await tunneledNetwork(getOrOpen(id)).connect(...args),
    }),
    refresh(id) {
      closeOutdated(id)
      // The inner `tunnel` is the transport itself, such as SSH. It is undefined if the connection has only address mappings.
      cache.get(id)?.tunnel.tunnel?.retry()
    },
    close() {
      isClosed = true
      for (const { tunnel } of cache.values()) tunnel.close()
    },
  }
}
