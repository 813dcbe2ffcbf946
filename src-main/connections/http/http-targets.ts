// Works out how to reach an HTTP service that belongs to a cluster, such as its schema registry: directly, through an HTTP proxy, or
// through the tunnel of the Kafka connection. A `ClientTunnel` has a `relay`, a local socket that leads into the tunnel (null if there
// is none), and `mappings`, which replace advertised addresses with reachable ones.
import type { SecureContext } from 'node:tls'
import type { Dispatcher, buildConnector } from 'undici'
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { secureContextOf } from '../../../broker-core/kafka/env/node/security/tls-connect.ts'
import { readTrustedCertificates, systemTrust } from '../../../broker-core/kafka/env/node/security/trusted-certificates.ts'
import { tidyPem } from '../../../broker-core/kafka/env/node/certificates/pem-text.ts'
import { type HttpAddress, type HttpProxy, serviceUrls } from './http-address.ts'
import { reachableEndpoint } from '../../../broker-core/kafka/env/address-mapping.ts'
import type { Endpoint } from '../../../broker-core/kafka/env/network.ts'
import type { ClientTunnel } from '../tunnels/client-tunnel.ts'
import { dialRelay } from '../tunnels/relay.ts'

const toEndpoint = ({ hostname, port, protocol }: Pick<URL, 'hostname' | 'port' | 'protocol'>): Endpoint => ({
  // A URL has brackets around an IPv6 address.
  host: hostname.replace(/^\[|\]$/g, ''),
  port: Number(port || (protocol === 'https:' ? 443 : 80)),
})

/** With a relay, every address is tunneled. Without one, only the addresses that have a mapping are redirected. */
function isTunneled({ relay, mappings }: ClientTunnel, url: string): boolean {
  const endpoint = toEndpoint(new URL(url))
  return relay !== null || reachableEndpoint(mappings, endpoint) !== endpoint
}

/** Connects through a connection's tunnel and mappings. `startTls` adds TLS for the host name in the URL. */
function tunneledConnector(
  tunnel: ClientTunnel,
  startTls: buildConnector.connector,
  timeoutMs: number,
): buildConnector.connector {
  const connectThroughTunnel = async (...[options, done]: Parameters<buildConnector.connector>) => {
    try {
      const httpSocket = await dial(tunnel, toEndpoint(options), timeoutMs)
      if (options.protocol === 'https:') startTls({ ...options, httpSocket }, done)
      else done(null, httpSocket)
    } catch (error) {
      done(error as Error, null)
    }
  }
  return (options, done) => void connectThroughTunnel(options, done)
}

async function dial({ relay, mappings }: ClientTunnel, advertised: Endpoint, timeoutMs: number): Promise<Socket> {
  const { host, port } = reachableEndpoint(mappings, advertised)
  if (relay !== null) return await dialRelay(relay, { host, port }, timeoutMs)
  const socket = connect({ host, port, noDelay: true })
  const timer = setTimeout(() => socket.destroy(new Error(`no connection to ${host}:${port} within ${timeoutMs} ms`)), timeoutMs)
  await once(socket, 'connect').finally(() => clearTimeout(timer))
  return socket
}

/** One way to reach a service: one of its addresses, directly or through a proxy. */
export interface HttpTarget {
  readonly url: string
  readonly dispatcher: Dispatcher
  /** Names the proxy in error messages. Empty if no proxy is used. */
  readonly via: string
}

const connectTimeoutMs = 4_000
const responseTimeoutMs = 5_000
/** The maximum number of connections to one address. Further requests wait. */
const connectionsMax = 8

type Environment = Readonly<Record<string, string | undefined>>

/**
 * Returns all ways to reach a service, in the order in which they are tried. For each of its URLs, the first of these rules applies:
 * 1. If the service has a proxy of its own, only that proxy is used.
 * 2. If the Kafka connection's tunnel covers the URL, only the tunnel is used.
 * 3. Otherwise the proxy from the environment variables is tried, if there is one, and then a direct connection.
 */
export async function httpTargets(address: HttpAddress, environment: Environment = process.env): Promise<readonly HttpTarget[]> {
  // Loaded on the first request, because most connections have no REST service.
  const { Agent, buildConnector, EnvHttpProxyAgent, ProxyAgent } = await import('./undici-parts.ts')
  const socketOptions = { ...(await buildTlsOptions(address)), timeout: connectTimeoutMs }
  const agentOptions = {
    connect: socketOptions,
    headersTimeout: responseTimeoutMs,
    bodyTimeout: responseTimeoutMs,
    connections: connectionsMax,
  }
  // `proxyTunnel: false` sends plain HTTP requests to the proxy without CONNECT, because many proxies allow CONNECT only to port 443.
  const proxyAgentOptions = { ...agentOptions, requestTls: socketOptions, proxyTunnel: false }
  const directAgent = new Agent(agentOptions)
  const urls = serviceUrls(address.url)
  const { proxy: ownProxy, route: tunnel } = address
  if (ownProxy !== null && ownProxy !== undefined) {
    const dispatcher = new ProxyAgent({ ...proxyAgentOptions, uri: buildProxyUri(ownProxy) })
    return urls.map(url => ({ url, dispatcher, via: `through the proxy ${ownProxy.url}` }))
  }

  const tunnelAgent =
    tunnel && new Agent({ ...agentOptions, connect: tunneledConnector(tunnel, buildConnector(socketOptions), connectTimeoutMs) })
  const proxyVariables = environmentProxy(environment)
  const environmentAgent = proxyVariables && new EnvHttpProxyAgent({ ...proxyAgentOptions, ...proxyVariables })
  return urls.flatMap((url): HttpTarget[] => {
    if (tunnelAgent && isTunneled(tunnel, url)) return [{ url, dispatcher: tunnelAgent, via: '' }]
    const directTarget = { url, dispatcher: directAgent, via: '' }
    if (!environmentAgent || isLoopback(url)) return [directTarget]
    // This proxy is often meant for the internet only, while the service is in the local network. So a direct connection is tried too.
    return [{ url, dispatcher: environmentAgent, via: 'through the proxy from the environment variables' }, directTarget]
  })
}

export interface ProxyVariables {
  readonly httpProxy?: string
  readonly httpsProxy?: string
  readonly noProxy: string
}

/** Reads the proxy from the usual environment variables, in lower or upper case. */
export function environmentProxy(environment: Environment): ProxyVariables | undefined {
  const readVariable = (name: string) => environment[name] || environment[name.toUpperCase()] || undefined
  const readProxyUrl = (name: string) => {
    const proxy = readVariable(name)
    if (proxy === undefined || /^https?:\/\//i.test(proxy)) return proxy
    // A value without a scheme, such as `proxy:3128`, is common. Other schemes, such as socks5, are not supported.
    return proxy.includes('://') ? undefined : `http://${proxy}`
  }
  const fallbackProxy = readProxyUrl('all_proxy')
  const httpProxy = readProxyUrl('http_proxy') ?? fallbackProxy
  const httpsProxy = readProxyUrl('https_proxy') ?? fallbackProxy
  if (httpProxy === undefined && httpsProxy === undefined) return undefined
  return {
    ...(httpProxy === undefined ? {} : { httpProxy }),
    ...(httpsProxy === undefined ? {} : { httpsProxy }),
    noProxy: readVariable('no_proxy') ?? '',
  }
}

export const isLoopback = (url: string): boolean => /^(localhost|.*\.localhost|127\.[\d.]+|\[::1\])$/.test(new URL(url).hostname)

function buildProxyUri({ url, username, password }: HttpProxy): string {
  const uri = new URL(url)
  if (username !== null) uri.username = encodeURIComponent(username)
  if (password !== null) uri.password = encodeURIComponent(password)
  return uri.href
}

interface TlsOptions {
  readonly rejectUnauthorized: boolean
  readonly secureContext?: SecureContext
}

/** The given certificates are trusted in addition to the system's, because the service and the brokers often have different owners. */
export const addSystemTrust = async (caPem: string): Promise<string> =>
  [tidyPem(caPem), ...(await readTrustedCertificates(systemTrust))].join('')

async function buildTlsOptions({ url, caPem, certificatePem, keyPem, verify }: HttpAddress): Promise<TlsOptions> {
  const rejectUnauthorized = verify !== false
  if (!url.includes('https:')) return { rejectUnauthorized }
  const trustedPem = caPem ? await addSystemTrust(caPem) : undefined
  const secureContext = await secureContextOf({
    rejectUnauthorized,
    ...(trustedPem === undefined ? {} : { caPem: trustedPem }),
    ...(certificatePem ? { certificatePem: tidyPem(certificatePem) } : {}),
    ...(certificatePem && keyPem ? { keyPem: tidyPem(keyPem) } : {}),
  })
  return { rejectUnauthorized, secureContext }
}
