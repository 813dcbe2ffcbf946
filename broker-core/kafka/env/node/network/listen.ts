import { createServer, type AddressInfo, type Server, type ServerOpts } from 'node:net'
import type { Listener } from '../../network.ts'
import { systemCodeOf } from '../disk/disk-error.ts'

export const loopback = '127.0.0.1'
export const ipv6Loopback = '::1'

/** For port 0, how many free ports are tried to find one that is also free on `::1`. */
const attemptsMax = 5

/** The extra servers on `::1` that `listen` has opened for servers on 127.0.0.1, by port. */
const extraServers = new Map<number, Server>()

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
 * An extra server on `::1` hands them over, unless IPv6 is off. `socketOptions` must be the options that `server` was created with.
 */
export async function listen(server: Server, host: string, port: number, socketOptions: ServerOpts): Promise<Listener> {
  // Kafka allows a second listener with the same port on `::1`. It replaces the extra server.
  if (host === ipv6Loopback) extraServers.get(port)?.close()
  const ipv6Server = createServer(socketOptions, socket => server.emit('connection', socket))
  let boundPort = await bindServer(server, host, port)
  /** Binds the extra server if one is needed, and returns true if another program has its port. */
  const tryIpv6AndDetectConflict = async () => host === loopback && !(await claimOnIpv6(ipv6Server, boundPort))
  for (let attempt = 1; await tryIpv6AndDetectConflict(); attempt += 1) {
    if (port !== 0 || attempt === attemptsMax) {
      process.emitWarning(`[::1]:${boundPort} has another listener, which may get the clients of localhost:${boundPort}`)
      break
    }
    server.close()
    boundPort = await bindServer(server, host, 0)
  }
  if (ipv6Server.listening) extraServers.set(boundPort, ipv6Server)
  const servers = [server, ipv6Server]
  // A connection that could not be accepted (too many open files) does not end the listener.
  for (const each of servers) each.on('error', () => {})
  return {
    port: boundPort,
    // Node's own callback waits for every open socket, but the port itself is free at once.
    close() {
      if (extraServers.get(boundPort) === ipv6Server) extraServers.delete(boundPort)
      for (const each of servers) each.close()
      return new Promise(resolve => setImmediate(resolve))
    },
  }
}

/** Binds the server to `::1`. Returns false only if another program has the port. Any other error means that `::1` is unavailable. */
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
