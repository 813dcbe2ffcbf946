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
  const whole = path.replace(/^~(?=[/\\])/, () => homedir())
  const found = await stat(whole)
  if (!found.isFile() || found.size > fileBytesMax) throw new Error('it is not a file of at most 16 MiB')
  return await readFile(whole, 'utf8')
}

/** Returns the authentication methods in the order in which they are tried. Throws TunnelError before anything is connected. */
async function authenticationMethods(
  host: SshHost,
  given: SshCredentials,
  parseKey: typeof utils.parseKey,
): Promise<AnyAuthMethod[]> {
  const { username, signIn } = host
  if (signIn === 'key') return [{ type: 'publickey', username, key: await privateKey(host, given.passphrase, parseKey) }]
  if (signIn === 'password') return passwordMethods(host, given.password)
  const agent = given.agent || (process.platform === 'win32' ? windowsAgent : undefined)
  if (agent === undefined)
    throw new TunnelError('there is no SSH agent: SSH_AUTH_SOCK is not set. Start one, or choose a key file')
  return [{ type: 'agent', username, agent }]
}

/** Many servers accept a password only through keyboard-interactive. Other prompts get an empty response. */
function passwordMethods({ username, host }: SshHost, password: string | null): AnyAuthMethod[] {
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

async function privateKey({ keyFile, host }: SshHost, passphrase: string | null, parseKey: typeof utils.parseKey) {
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

/** The library reads RSA and ECDSA keys only in their traditional PEM formats. */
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

const nameOf = ({ role, host }: Hop): string => `the ${role === 'jump' ? 'jump host' : 'SSH server'} ${endpointText(host)}`

/** One SSH session, with a channel for each stream. */
export function sshTunnel(settings: SshSettings, secrets: TunnelSecrets, agent: string | undefined): Tunnel {
  const knownHostsFile = settings.knownHostsFile ?? defaultKnownHosts
  const hop = (role: SshHop, host: SshHost, password: string | null, passphrase: string | null): Hop => ({
    role,
    host,
    credentials: { password, passphrase, agent },
    knownHostsFile,
  })
  const server = hop('server', settings.server, secrets.sshPassword, secrets.sshPassphrase)
  const jump = settings.jump && hop('jump', settings.jump, secrets.jumpPassword, secrets.jumpPassphrase)
  return restartingTunnel(async life => {
    const client = await connectAndAuthenticate(
      server,
      life,
      jump === null ? undefined : await streamThrough(jump, server.host, life),
    )
    return endpoint => forward(client, server, endpoint)
  })
}

async function streamThrough(jump: Hop, server: Endpoint, life: AbortController): Promise<Duplex> {
  return await forward(await connectAndAuthenticate(jump, life), jump, server).catch((error: NetworkError) => {
    throw new TunnelError(error.detail)
  })
}

async function connectAndAuthenticate(hop: Hop, life: AbortController, stream?: Duplex): Promise<Client> {
  const { default: ssh } = await import('ssh2')
  const known = parseKnownHosts(await knownHostsText(hop.knownHostsFile), hop.host)
  const config: ConnectConfig = {
    ...timeouts,
    ...(stream === undefined ? { host: hop.host.host, port: hop.host.port } : { sock: stream }),
    username: hop.host.username,
    authHandler: await authenticationMethods(hop.host, hop.credentials, ssh.utils.parseKey),
    algorithms: { serverHostKey: hostKeyAlgorithms(known) },
  }
  if (life.signal.aborted) throw new TunnelError(`the connection to ${nameOf(hop)} has ended`)
  const client = new ssh.Client()
  life.signal.addEventListener('abort', () => client.end().destroy())
  await ready(client, config, hop, known)
  return client.once('close', () => life.abort())
}

/** Verifies the host key before any credentials are sent. */
function ready(client: Client, config: ConnectConfig, hop: Hop, known: readonly KnownKey[]): Promise<void> {
  return new Promise((resolve, reject) => {
    const hostVerifier = (key: Buffer) => {
      const refusal = hostKeyError(fingerprintOf(key), hop, known)
      if (refusal !== undefined) reject(refusal)
      return refusal === undefined
    }
    // Servers reject a login in many ways, such as by disconnecting. So any failure after the handshake counts as a rejection.
    let isAuthenticating = false
    const fail = (error: SshError) =>
      reject(isAuthenticating ? loginFailure(error, hop) : new TunnelError(`${nameOf(hop)} cannot be reached: ${error.message}`))
    client.once('handshake', () => (isAuthenticating = true))
    client.on('error', fail).once('close', () => fail(new Error('it has closed the connection')))
    client.once('ready', () => resolve())
    client.connect({ ...config, hostVerifier }).setNoDelay(true)
  })
}

const knownHostsText = (path: string): Promise<string> =>
  readSshFile(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT' && path === defaultKnownHosts) return ''
    throw new TunnelError(
      `the known hosts in ${path} cannot be read: ${error.code === 'ENOENT' ? 'there is no such file' : error.message}`,
    )
  })

function hostKeyError(fingerprint: string, hop: Hop, known: readonly KnownKey[]): TunnelError | undefined {
  const verdict = verifyHostKey(fingerprint, known, hop.host.fingerprint)
  const changed = `the key of ${nameOf(hop)} has changed to ${fingerprint}. Someone may be impersonating that host. If its administrator confirms the new key,`
  switch (verdict.kind) {
    case 'trusted':
      return undefined
    case 'unknown':
      return new TunnelError(
        `the key of ${nameOf(hop)} is not known yet. If its fingerprint ${fingerprint} is correct, accept it in the connection test`,
        { offer: { kind: 'host-key', hop: hop.role, fingerprint } },
      )
    case 'not-the-accepted':
      return new TunnelError(`${changed} remove the old one in the connection settings`)
    case 'not-the-known':
      return new TunnelError(`${changed} remove line ${verdict.line} of ${hop.knownHostsFile}`)
    case 'revoked':
      return new TunnelError(`the key of ${nameOf(hop)} is revoked in line ${verdict.line} of ${hop.knownHostsFile}`)
  }
}

type SshError = Error & { readonly level?: string }

function loginFailure({ level, message }: SshError, hop: Hop): TunnelError {
  const { signIn, username, keyFile } = hop.host
  if (level === 'agent') return rejectedLogin(`the SSH agent cannot be used: ${message}`)
  const what = { password: 'the password', key: `the key ${keyFile}`, agent: 'the keys of the SSH agent' }[signIn]
  const cause = level === 'client-authentication' ? '' : `: ${message}`
  return rejectedLogin(`${nameOf(hop)} does not accept ${what} for ${username}${cause}`)
}

/** RFC 4254, 5.1. */
const administrativelyProhibited = 1

function forward(client: Client, hop: Hop, endpoint: Endpoint): Promise<Duplex> {
  const opened = new Promise<Duplex>((resolve, reject) => {
    client.forwardOut('127.0.0.1', 0, endpoint.host, endpoint.port, (error, stream) => (error ? reject(error) : resolve(stream)))
  })
  return opened.catch(({ reason, message }: Error & { readonly reason?: unknown }) => {
    const where = endpointText(endpoint)
    if (typeof reason !== 'number') throw new TunnelError(`the connection to ${nameOf(hop)} has ended`)
    if (reason === administrativelyProhibited)
      throw new TunnelError(`${nameOf(hop)} does not forward to ${where}: see AllowTcpForwarding and PermitOpen in its settings`)
    throw new NetworkError('unreachable', `${nameOf(hop)} cannot reach ${where}: ${message.replace(/^.*open failure: /, '')}`)
  })
}
