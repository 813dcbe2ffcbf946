import { isDeepStrictEqual } from 'node:util'
import type { Network } from '../../../broker-core/kafka/env/network.ts'
import { nodeNetwork } from '../../../broker-core/kafka/env/node/network/network.ts'
import { tunnelSecretNames } from '../../contract/views/tunnels.ts'
import { type ClientTunnel, tunneledNetwork } from './client-tunnel.ts'
import { openTunnel, type OpenTunnel } from './open-tunnel.ts'
import type { Connections } from '../connections.ts'

/** The tunnel and address mappings of each connection, cached until their settings or secrets change. */
export interface ConnectionTunnels {
  /** Undefined if the connection has neither a tunnel nor mappings. Throws NOT_FOUND. */
  of(connection: string): ClientTunnel | undefined
  /** Returns a network whose sockets use the settings that are saved when they connect. */
  network(connection: string): Network
  /** Call it when the user has saved or removed a connection. Closes its tunnel if that is outdated, and otherwise allows another login. */
  refresh(connection: string): void
  close(): void
}

export function connectionTunnels(connections: Connections): ConnectionTunnels {
  const opened = new Map<string, { readonly tunnel: OpenTunnel; readonly inputs: unknown }>()
  let isClosed = false
  const inputs = (id: string) => {
    const { route: settings, bootstrap } = connections.list.value.find(it => it.id === id) ?? {}
    const secrets = connections.secrets(id)
    return [settings, settings?.tunnel?.kind === 'kubectl' && bootstrap, ...tunnelSecretNames.map(name => secrets[name])]
  }
  const closeOutdated = (id: string) => {
    const known = opened.get(id)
    if (known === undefined || isDeepStrictEqual(known.inputs, inputs(id))) return
    known.tunnel.close()
    opened.delete(id)
  }
  const of = (id: string) => {
    closeOutdated(id)
    const { route: settings, bootstrap } = connections.get(id)
    if (!settings) return undefined
    const known = opened.get(id) ?? { tunnel: openTunnel(settings, connections.secrets(id), { bootstrap }), inputs: inputs(id) }
    opened.set(id, known)
    if (isClosed) known.tunnel.close()
    return known.tunnel.forClients
  }
  return {
    of,
    network: id => ({
      listen: (...given) => nodeNetwork.listen(...given),
      connect: async (...given) => await tunneledNetwork(of(id)).connect(...given),
    }),
    refresh(id) {
      closeOutdated(id)
      opened.get(id)?.tunnel.tunnel?.retry()
    },
    close() {
      isClosed = true
      for (const { tunnel } of opened.values()) tunnel.close()
    },
  }
}
