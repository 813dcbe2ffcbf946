// Opens the tunnel (SSH, SOCKS or kubectl) through which a connection reaches its brokers. Clients use it through a relay: a local socket
// that worker processes can connect to as well. Mappings translate the addresses that brokers advertise to ones that can be reached.
import { endpointText, parseAddressMapping, reachableEndpoint } from '../../../broker-core/kafka/env/address-mapping.ts'
import { parseBootstrap } from '../../../broker-core/client/client-options.ts'
import type { Environment } from '../../base/process/child-processes.ts'
import type { TunnelOptions, SocksSettings } from '../../contract/views/tunnels.ts'
import type { ClientTunnel } from './client-tunnel.ts'
import { kubectlTunnel } from './kubectl-tunnel.ts'
import { openSshTunnel } from './openssh-tunnel.ts'
import { openRelay } from './relay.ts'
import { sshTunnel } from './ssh-tunnel.ts'
import { type TunnelSecrets, type Tunnel, TunnelError } from './tunnel.ts'
import { findLocalNetworkHint } from '../../../broker-core/kafka/env/node/network/local-network.ts'
import { appendHint, type Endpoint, NetworkError } from '../../../broker-core/kafka/env/network.ts'

const timeoutMs = 10_000
/** SOCKS5 has one byte for the length of a host, a user name or a password (RFC 1928 and RFC 1929). */
const textBytesMax = 255

/** A SOCKS5 proxy, with a separate connection for each stream. */
function createSocksTunnel(settings: SocksSettings, password: string | null): Tunnel {
  const { host, port, username } = settings
  const name = `the SOCKS proxy ${endpointText(settings)}`
  return {
    async open(destination) {
      if (username !== null && password === null)
        throw new TunnelError(`${name} needs the password of ${username}: enter it in the connection settings`)
      if ([destination.host, username, password].some(text => Buffer.byteLength(text ?? '') > textBytesMax))
        throw new TunnelError(`${name} accepts hosts, users and passwords of at most ${textBytesMax} bytes`)
      const { SocksClient } = await import('socks')
      const proxy = { host, port, type: 5 as const, ...(username === null ? {} : { userId: username, password: password ?? '' }) }
      try {
        const { socket } = await SocksClient.createConnection({ command: 'connect', proxy, destination, timeout: timeoutMs })
        return socket.setNoDelay(true).setKeepAlive(true, 30_000)
      } catch (error) {
        // Pass on only the message, because the library's error object contains the password.
        throw toSocksError((error as Error).message, name, destination)
      }
    },
    retry: () => {},
    close: () => {},
  }
}

function toSocksError(message: string, name: string, destination: Endpoint): NetworkError {
  const reason = /rejected connection - (\w+)/.exec(message)?.[1]
  if (reason === 'ConnectionRefused')
    return new NetworkError('refused', `${endpointText(destination)} refuses connections from ${name}`)
  if (reason !== undefined)
    return new NetworkError('unreachable', `${name} cannot reach ${endpointText(destination)} (${reason})`)
  if (/Authentication failed/i.test(message)) return new TunnelError(`${name} rejected the user name or password`)
  if (/authentication type/i.test(message))
    return new TunnelError(`${name} requires a user name and password, or another authentication method`)
  if (/timed out/i.test(message))
    return new NetworkError('timeout', `${name} did not reach ${endpointText(destination)} within ${timeoutMs / 1_000} s`)
  const unreachableHost = /EHOSTUNREACH (\S+):\d+/.exec(message)?.[1] ?? ''
  return new TunnelError(appendHint(`${name} cannot be used: ${message}`, findLocalNetworkHint(unreachableHost)))
}

/** A connection's tunnel and mappings, in the process that owns the tunnel. The tunnel starts when the first client connects. */
export interface OpenTunnel {
  readonly forClients: ClientTunnel
  readonly tunnel: Tunnel | undefined
  close(): void
}

type TunnelSettings = NonNullable<TunnelOptions['tunnel']>

interface TunnelContext {
  /** The connection's bootstrap servers, which tell kubectl the namespace of the brokers. */
  readonly bootstrap?: readonly string[]
  readonly environment?: Environment
}

export function openTunnel(settings: TunnelOptions, secrets: TunnelSecrets, context: TunnelContext = {}): OpenTunnel {
  const { bootstrap = [], environment = process.env } = context
  const mappings = settings.mappings.map(parseAddressMapping)
  if (settings.tunnel === null) return { forClients: { mappings, relay: null }, tunnel: undefined, close: () => {} }
  const bootstrapHosts = bootstrap.flatMap(tryParseBootstrap).map(it => reachableEndpoint(mappings, it).host)
  const tunnel = createTunnel(settings.tunnel, secrets, bootstrapHosts, environment)
  const relay = openRelay(tunnel, tunnelName(settings.tunnel))
  return {
    forClients: { mappings, relay: relay.address },
    tunnel,
    close() {
      relay.close()
      tunnel.close()
    },
  }
}

/** Ignores an invalid address, because the Kafka client reports it later. */
function tryParseBootstrap(address: string): readonly Endpoint[] {
  try {
    return parseBootstrap(address)
  } catch {
    return []
  }
}

function createTunnel(
  settings: TunnelSettings,
  secrets: TunnelSecrets,
  bootstrapHosts: readonly string[],
  environment: Environment,
): Tunnel {
  if (settings.kind === 'openssh') return openSshTunnel(settings, environment)
  if (settings.kind === 'ssh') return sshTunnel(settings, secrets, environment['SSH_AUTH_SOCK'])
  return settings.kind === 'socks'
    ? createSocksTunnel(settings, secrets.socksPassword)
    : kubectlTunnel(settings, bootstrapHosts, environment)
}

function tunnelName(settings: TunnelSettings): string {
  if (settings.kind === 'openssh') return `ssh ${settings.destination}`
  if (settings.kind === 'ssh') return `the SSH server ${endpointText(settings.server)}`
  return settings.kind === 'socks' ? `the SOCKS proxy ${endpointText(settings)}` : 'kubectl port-forward'
}
