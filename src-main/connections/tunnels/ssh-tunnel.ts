// Tunnels connections through an SSH server, with the ssh2 library. The server may itself be reached through a jump host, as with `ssh -J`.
// The jump host and the SSH server are both called hops. Each hop has its own credentials and host key.
import type { Duplex } from 'node:stream'
import type { Client, ConnectConfig } from 'ssh2'
import { endpointText } from '../../../broker-core/kafka/env/address-mapping.ts'
import { type Endpoint, NetworkError } from '../../../broker-core/kafka/env/network.ts'
import { explainPlatformError } from '../../../broker-core/kafka/env/node/network/network-error.ts'
import type { SshHop, SshHost, SshSettings } from '../../contract/views/tunnels.ts'
import { fingerprintOf, hostKeyAlgorithms, verifyHostKey, parseKnownHosts, type KnownKey } from './known-hosts.ts'
import { listAuthMethods, readSshFile, type SshCredentials } from './ssh-credentials.ts'
import { rejectedLogin, restartingTunnel, type TunnelSecrets, type Tunnel, TunnelError } from './tunnel.ts'

const defaultKnownHosts = '~/.ssh/known_hosts'
/** An unresponsive server is disconnected after 20 s, when a fourth keepalive would be due. */
const timeouts = { readyTimeout: 10_000, keepaliveInterval: 5_000, keepaliveCountMax: 3 } as const

interface Hop {
  readonly role: SshHop
  readonly host: SshHost
  readonly credentials: SshCredentials
  readonly knownHostsFile: string
}

const describeHop = ({ role, host }: Hop): string => `the ${role === 'jump' ? 'jump host' : 'SSH server'} ${endpointText(host)}`

/** Creates a tunnel that uses one SSH session, with a channel for each forwarded connection. */
export function sshTunnel(settings: SshSettings, secrets: TunnelSecrets, agent: string | undefined): Tunnel {
  const knownHostsFile = settings.knownHostsFile ?? defaultKnownHosts
  const createHop = (role: SshHop, host: SshHost, password: string | null, passphrase: string | null): Hop => ({
    role,
    host,
    credentials: { password, passphrase, agent },
    knownHostsFile,
  })
  const server = createHop('server', settings.server, secrets.sshPassword, secrets.sshPassphrase)
  const jump = settings.jump && createHop('jump', settings.jump, secrets.jumpPassword, secrets.jumpPassphrase)
  // The callback starts a session whenever one is needed, and returns the function that opens a connection through that session.
  // Aborting `lifetime` ends the session. Conversely, a session that ends by itself aborts `lifetime`.
  return restartingTunnel(async lifetime => {
    const streamToServer = jump === null ? undefined : await openStreamThroughJumpHost(jump, server.host, lifetime)
    const client = await connectAndAuthenticate(server, lifetime, streamToServer)
    return endpoint => forward(client, server, endpoint)
  })
}

/** Opens a connection from the jump host to the SSH server. If the server is unreachable, the tunnel as a whole has failed. */
async function openStreamThroughJumpHost(jump: Hop, server: Endpoint, lifetime: AbortController): Promise<Duplex> {
  const jumpClient = await connectAndAuthenticate(jump, lifetime)
  return await forward(jumpClient, jump, server).catch((error: NetworkError) => {
    throw new TunnelError(error.detail)
  })
}

/** Opens an SSH session to the hop, over `stream` if it is given, and otherwise over a new TCP connection. */
async function connectAndAuthenticate(hop: Hop, lifetime: AbortController, stream?: Duplex): Promise<Client> {
  const { default: ssh } = await import('ssh2')
  const knownKeys = parseKnownHosts(await readKnownHosts(hop.knownHostsFile), hop.host)
  const config: ConnectConfig = {
    ...timeouts,
    ...(stream === undefined ? { host: hop.host.host, port: hop.host.port } : { sock: stream }),
    username: hop.host.username,
    authHandler: await listAuthMethods(hop.host, hop.credentials, ssh.utils.parseKey),
    algorithms: { serverHostKey: hostKeyAlgorithms(knownKeys) },
  }
  if (lifetime.signal.aborted) throw new TunnelError(`the connection to ${describeHop(hop)} has ended`)
  const client = new ssh.Client()
  lifetime.signal.addEventListener('abort', () => client.end().destroy())
  await connectUntilReady(client, config, hop, knownKeys)
  return client.once('close', () => lifetime.abort())
}

/** An error of ssh2. `level` names the step that failed, such as `agent` or `client-authentication`. */
type SshError = Error & { readonly level?: string }

/** Connects, and resolves once the client is authenticated. The host key is verified before any credentials are sent. */
function connectUntilReady(client: Client, config: ConnectConfig, hop: Hop, knownKeys: readonly KnownKey[]): Promise<void> {
  return new Promise((resolve, reject) => {
    const hostVerifier = (key: Buffer) => {
      const keyError = findHostKeyError(fingerprintOf(key), hop, knownKeys)
      if (keyError !== undefined) reject(keyError)
      return keyError === undefined
    }
    // Servers reject a login in many ways, such as by disconnecting. So any failure after the handshake counts as a rejection.
    let isAuthenticating = false
    const fail = (error: SshError) => {
      if (isAuthenticating) reject(toLoginError(error, hop))
      else reject(new TunnelError(`${describeHop(hop)} cannot be reached: ${explainPlatformError(error) ?? error.message}`))
    }
    client.once('handshake', () => (isAuthenticating = true))
    client.on('error', fail).once('close', () => fail(new Error('it has closed the connection')))
    client.once('ready', () => resolve())
    client.connect({ ...config, hostVerifier }).setNoDelay(true)
  })
}

const readKnownHosts = (path: string): Promise<string> =>
  readSshFile(path).catch((error: NodeJS.ErrnoException) => {
    // The default file is optional, but a file that the user has named must exist.
    if (error.code === 'ENOENT' && path === defaultKnownHosts) return ''
    throw new TunnelError(
      `the known hosts in ${path} cannot be read: ${error.code === 'ENOENT' ? 'there is no such file' : error.message}`,
    )
  })

/** Returns undefined if the key is trusted, which means that it is in the known_hosts file or that the user has accepted it. */
function findHostKeyError(fingerprint: string, hop: Hop, knownKeys: readonly KnownKey[]): TunnelError | undefined {
  const verdict = verifyHostKey(fingerprint, knownKeys, hop.host.fingerprint)
  const changed = `the key of ${describeHop(hop)} has changed to ${fingerprint}. Someone may be impersonating that host. If its administrator confirms the new key,`
  switch (verdict.kind) {
    case 'trusted':
      return undefined
    case 'unknown':
      return new TunnelError(
        `the key of ${describeHop(hop)} is not known yet. If its fingerprint ${fingerprint} is correct, accept it in the connection test`,
        { offer: { kind: 'host-key', hop: hop.role, fingerprint } },
      )
    // The key differs from the one that the user has accepted in the connection settings.
    case 'not-the-accepted':
      return new TunnelError(`${changed} remove the old one in the connection settings`)
    // The key differs from the one in the known_hosts file.
    case 'not-the-known':
      return new TunnelError(`${changed} remove line ${verdict.line} of ${hop.knownHostsFile}`)
    case 'revoked':
      return new TunnelError(`the key of ${describeHop(hop)} is revoked in line ${verdict.line} of ${hop.knownHostsFile}`)
  }
}

/** `rejectedLogin` creates an error after which the tunnel does not retry, because servers lock out clients that keep failing. */
function toLoginError({ level, message }: SshError, hop: Hop): TunnelError {
  const { signIn, username, keyFile } = hop.host
  if (level === 'agent') return rejectedLogin(`the SSH agent cannot be used: ${message}`)
  const credentialText = { password: 'the password', key: `the key ${keyFile}`, agent: 'the keys of the SSH agent' }[signIn]
  const cause = level === 'client-authentication' ? '' : `: ${message}`
  return rejectedLogin(`${describeHop(hop)} does not accept ${credentialText} for ${username}${cause}`)
}

/** The reason code with which a server forbids opening a channel (RFC 4254, section 5.1). */
const administrativelyProhibited = 1

/**
 * Asks the hop to open a TCP connection to `endpoint`, and returns its stream. Rejects with TunnelError if the problem is the hop itself,
 * and with a plain NetworkError if only that endpoint is unreachable.
 */
function forward(client: Client, hop: Hop, endpoint: Endpoint): Promise<Duplex> {
  const opened = new Promise<Duplex>((resolve, reject) => {
    client.forwardOut('127.0.0.1', 0, endpoint.host, endpoint.port, (error, stream) => (error ? reject(error) : resolve(stream)))
  })
  return opened.catch(({ reason, message }: Error & { readonly reason?: unknown }) => {
    const address = endpointText(endpoint)
    // An error has a reason code only if the server has responded.
    if (typeof reason !== 'number') throw new TunnelError(`the connection to ${describeHop(hop)} has ended`)
    if (reason === administrativelyProhibited)
      throw new TunnelError(
        `${describeHop(hop)} does not forward to ${address}: see AllowTcpForwarding and PermitOpen in its settings`,
      )
    throw new NetworkError(
      'unreachable',
      `${describeHop(hop)} cannot reach ${address}: ${message.replace(/^.*open failure: /, '')}`,
    )
  })
}
