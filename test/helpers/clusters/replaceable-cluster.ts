import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { fetch } from '../../../broker-core/kafka/protocol/messages/01-fetch.ts'

export const clusterIds = { staging: 'staging-00000000000000', production: 'production-00000000000' } as const
export type ClusterName = keyof typeof clusterIds

interface SingleBroker {
  readonly port: number
  close(): Promise<void>
}

/**
 * Two clusters of one broker each. Both advertise one address, which leads to one of them at a time, as a tunnel does.
 * A browser spec starts them as processes, because Playwright would take most of a minute to compile a broker's sources.
 */
export async function replaceableCluster<Cluster extends SingleBroker>(
  startBroker: (properties: Readonly<Record<string, string>>) => Promise<Cluster>,
) {
  const sockets = new Set<Socket>()
  let current: ClusterName = 'staging'
  let onFetch: (() => void) | undefined
  const server = createServer(client => {
    const broker = connect({ host: '127.0.0.1', port: clusters[current].port, noDelay: true })
    for (const socket of [client, broker]) {
      sockets.add(socket.on('error', () => undefined))
      socket.on('close', () => {
        sockets.delete(socket)
        client.destroy()
        broker.destroy()
      })
    }
    client.on('data', (bytes: Buffer) => {
      const isFetch = bytes.length >= 6 && bytes.readInt16BE(4) === fetch.key
      if (onFetch !== undefined && isFetch) onFetch()
      else broker.write(bytes)
    })
    broker.pipe(client.setNoDelay())
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`
  const start = (name: ClusterName) =>
    startBroker({ 'cluster.id': clusterIds[name], 'advertised.listeners': `PLAINTEXT://${address}` })
  const [staging, production] = await Promise.all([start('staging'), start('production')])
  const clusters: Record<ClusterName, Cluster> = { staging, production }
  const leadTo = (name: ClusterName) => {
    current = name
    onFetch = undefined
    for (const socket of sockets) socket.destroy()
  }
  return {
    address,
    clusters,
    /** Breaks all connections. New ones reach this cluster. */
    leadTo,
    /** Leaves Fetch requests unanswered until the next `leadTo`. Resolves at the first one. */
    stallFetches: () => new Promise<void>(resolve => (onFetch = resolve)),
    async close() {
      leadTo(current)
      server.close()
      await Promise.all([staging.close(), production.close()])
    },
  }
}
