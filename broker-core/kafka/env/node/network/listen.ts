import { createServer, type AddressInfo, type Server, type ServerOpts } from 'node:net'
import type { Listener } from '../../network.ts'
import { systemCodeOf } from '../disk/disk-error.ts'

export const loopback = '127.0.0.1'
export const ipv6Loopback = '::1'

/** How often the system is asked for another port, if the one that it chose is taken on `::1`. */
const choicesMax = 5

/** The servers that `listen` has added on `::1`, by port. Kafka lets another listener be configured there, which takes precedence. */
const addedServers = new Map<number, Server>()

/** Resolves with the port; 0 chooses a free one. Rejects with Node's error. */
export function bindServer(server: Server, host: string, port: number): Promise<number> {
  return new Promise((resolve, reject) => {
    const onListening = () => {
      server.off('error', onError)
      resolve((server.address() as AddressInfo).port)
    }
    const onError = (error: Error) => {
      server.off('listening', onListening)
      reject(error)
    }
    server.once('listening', onListening).once('error', onError).listen({ host, port, exclusive: true })
  })
}

/**
 * Like `bindServer`, but a server on 127.0.0.1 also gets the connections to `::1`, which Windows and macOS try first for `localhost`.
 * It works without them where IPv6 is off. `socketOptions` must be those of the server.
 */
export async function listen(server: Server, host: string, port: number, socketOptions: ServerOpts): Promise<Listener> {
  if (host === ipv6Loopback) addedServers.get(port)?.close()
  const ipv6 = createServer(socketOptions, socket => server.emit('connection', socket))
  let bound = await bindServer(server, host, port)
  const isTakenOnIpv6 = async () => host === loopback && !(await claimOnIpv6(ipv6, bound))
  for (let choices = 1; await isTakenOnIpv6(); choices += 1) {
    if (port !== 0 || choices === choicesMax) {
      process.emitWarning(`[::1]:${bound} has another listener, which may get the clients of localhost:${bound}`)
      break
    }
    server.close()
    bound = await bindServer(server, host, 0)
  }
  if (ipv6.listening) addedServers.set(bound, ipv6)
  const servers = [server, ipv6]
  // A connection that could not be accepted (too many open files) does not end the listener.
  for (const each of servers) each.on('error', () => {})
  return {
    port: bound,
    // Node's own callback waits for every open socket, but the port itself is free at once.
    close() {
      if (addedServers.get(bound) === ipv6) addedServers.delete(bound)
      for (const each of servers) each.close()
      return new Promise(resolve => setImmediate(resolve))
    },
  }
}

/** False only if another program has the port. Any other error means that `::1` cannot be used at all. */
const claimOnIpv6 = (server: Server, port: number): Promise<boolean> =>
  bindServer(server, ipv6Loopback, port).then(
    () => true,
    (error: unknown) => systemCodeOf(error) !== 'EADDRINUSE',
  )

/** Binds instead of connecting, because a VPN's firewall may silently drop all IPv6 packets. */
export async function isFreeOnIpv6(port: number): Promise<boolean> {
  const probe = createServer()
  const isFree = await claimOnIpv6(probe, port)
  probe.close()
  return isFree
}
