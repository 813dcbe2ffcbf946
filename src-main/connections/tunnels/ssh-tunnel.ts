// Tunnels connections through an SSH server, with the ssh2 library. The server may itself be reached through a jump host, as with `ssh -J`.
// Each of the two is a hop, with its own credentials and host key.
import type { Duplex } from 'node:stream'
import type { Client, ConnectConfig, AnyAuthMethod, utils } from 'ssh2'
import { createPrivateKey, type KeyObject } from 'node:crypto'
import { readFile, stat } from 'node:fs/promises'
import { homedir } from 'node:os'
import { endpointText } from '../../../broker-core/kafka/env/address-mapping.ts'
import { type Endpoint, NetworkError } from '../../../broker-core/kafka/env/network.ts'
import type { SshHop, SshHost, SshSettings } from '../../contract/views/tunnels.ts'
import { fingerprintOf, hostKeyAlgorithms, verifyHostKey, parseKnownHosts, type KnownKey } from './known-hosts.ts'
import { rejectedLogin, restartingTunnel, type TunnelSecrets, type Tunnel, TunnelError } from './tunnel.ts'

interface SshCredentials {
  readonly password: string | null
  readonly passphrase: string | null
  /** The value of SSH_AUTH_SOCK. */
  readonly agent: string | undefined
}

const fileBytesMax = 16_777_216
const windowsAgent = String.raw`\\.\pipe\openssh-ssh-agent`

/** Reads a file whose path may begin with `~`. */
async function readSshFile(path: string): Promise<string> {
  const expandedPath = path.replace(/^~(?=[/\\])/, () => homedir())
  const stats = await stat(expandedPath)
  if (!stats.isFile() || stats.size > fileBytesMax) throw new Error('it is not a file of at most 16 MiB')
  return await readFile(expandedPath, 'utf8')
}

/** Returns the authentication methods in the order in which they are tried. Throws TunnelError before anything is connected. */
async function listAuthMethods(
  host: SshHost,
  credentials: SshCredentials,
  parseKey: typeof utils.parseKey,
): Promise<AnyAuthMethod[]> {
  const { username, signIn } = host
  if (signIn === 'key')
    return [{ type: 'publickey', username, key: await readPrivateKey(host, credentials.passphrase, parseKey) }]
  if (signIn === 'password') return listPasswordMethods(host, credentials.password)
  const agent = credentials.agent || (process.platform === 'win32' ? windowsAgent : undefined)
  if (agent === undefined)
    throw new TunnelError('there is no SSH agent: SSH_AUTH_SOCK is not set. Start one, or choose a key file')
  return [{ type: 'agent', username, agent }]
}

/** Many servers accept a password only through keyboard-interactive. Other prompts get an empty response. */
function listPasswordMethods({ username, host }: SshHost, password: string | null): AnyAuthMethod[] {
  if (password === null) throw new TunnelError(`the SSH password of ${username} on ${host} is missing`)
  return [
    { type: 'password', username, password },
    {
      type: 'keyboard-interactive',
      username,
      prompt: (_name, _instructions, _language, prompts, finish) =>
        finish(prompts.map(({ prompt }) => (/password/i.test(prompt) ? password : ''))),
    },
  ]
}

async function readPrivateKey({ keyFile, host }: SshHost, passphrase: string | null, parseKey: typeof utils.parseKey) {
  if (keyFile === null) throw new TunnelError(`no key file is set for ${host}`)
  const text = await readSshFile(keyFile).catch((error: NodeJS.ErrnoException) => {
    throw new TunnelError(
      `the key file ${keyFile} cannot be read: ${error.code === 'ENOENT' ? 'it does not exist' : error.message}`,
    )
  })
  const key = /-----BEGIN (ENCRYPTED )?PRIVATE KEY-----/.test(text)
    ? parsePkcs8(text, passphrase, parseKey)
    : parseKey(text, passphrase ?? undefined)
  if (!(key instanceof Error) && key.isPrivateKey()) return key
  if (!(key instanceof Error)) throw new TunnelError(`${keyFile} is a public key: choose the file without .pub`)
  if (!/passphrase/i.test(key.message))
    throw new TunnelError(`${keyFile} is not a supported private key: add it to your SSH agent, or choose the tunnel "OpenSSH"`)
  // Back off, because deriving a key from a passphrase is expensive and the result won't change.
  throw new TunnelError(`the passphrase of the key ${keyFile} is ${passphrase === null ? 'missing' : 'wrong'}`, {
    pauseMs: 60_000,
  })
}

/** Converts a PKCS #8 key before parsing it, because ssh2 reads RSA and ECDSA keys only in the PEM formats PKCS #1 and SEC 1. */
function parsePkcs8(text: string, passphrase: string | null, parseKey: typeof utils.parseKey): ReturnType<typeof parseKey> {
  let key: KeyObject
  try {
    key = createPrivateKey({ key: text, passphrase: passphrase ?? '' })
  } catch {
    return new Error(text.includes('ENCRYPTED') ? 'wrong passphrase' : 'damaged key')
  }
  const type = ({ rsa: 'pkcs1', ec: 'sec1' } as const)[key.asymmetricKeyType as 'rsa' | 'ec'] ?? 'pkcs8'
  return parseKey(key.export({ type, format: 'pem' }))
}

const defaultKnownHosts = '~/.ssh/known_hosts'
/** An unresponsive server is disconnected after 20 s. */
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
  // This callback starts a session whenever one is needed. Aborting `lifetime` ends the session, and a session that ends aborts it.
  return restartingTunnel(async lifetime => {
    const client = await connectAndAuthenticate(
      server,
      lifetime,
      jump === null ? undefined : await openStreamThroughJumpHost(jump, server.host, lifetime),
    )
    return endpoint => forward(client, server, endpoint)
  })
}

async function openStreamThroughJumpHost(jump: Hop, server: Endpoint, lifetime: AbortController): Promise<Duplex> {
  return await forward(await connectAndAuthenticate(jump, lifetime), jump, server).catch((error: NetworkError) => {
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
    const fail = (error: SshError) =>
      reject(
        isAuthenticating ? toLoginError(error, hop) : new TunnelError(`${describeHop(hop)} cannot be reached: ${error.message}`),
      )
    client.once('handshake', () => (isAuthenticating = true))
    client.on('error', fail).once('close', () => fail(new Error('it has closed the connection')))
    client.once('ready', () => resolve())
    client.connect({ ...config, hostVerifier }).setNoDelay(true)
  })
}

const readKnownHosts = (path: string): Promise<string> =>
  readSshFile(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT' && path === defaultKnownHosts) return ''
    throw new TunnelError(
      `the known hosts in ${path} cannot be read: ${error.code === 'ENOENT' ? 'there is no such file' : error.message}`,
    )
  })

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

type SshError = Error & { readonly level?: string }

function toLoginError({ level, message }: SshError, hop: Hop): TunnelError {
  const { signIn, username, keyFile } = hop.host
  if (level === 'agent') return rejectedLogin(`the SSH agent cannot be used: ${message}`)
  const credentialText = { password: 'the password', key: `the key ${keyFile}`, agent: 'the keys of the SSH agent' }[signIn]
  const cause = level === 'client-authentication' ? '' : `: ${message}`
  return rejectedLogin(`${describeHop(hop)} does not accept ${credentialText} for ${username}${cause}`)
}

/** The reason code with which a server forbids opening a channel (RFC 4254, section 5.1). */
const administrativelyProhibited = 1

/** Has the hop open a TCP connection to `endpoint`, and returns its stream. */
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
