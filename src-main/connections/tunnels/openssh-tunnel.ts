// Tunnels connections through OpenSSH, with two kinds of process:
// - A *session* is one login. It is held by the user's own ControlMaster if one is open, or else by an `ssh -N` that is started here.
// - A *stream* is one connection, for example to a broker. It is an `ssh -W`, which reaches the session through its control socket.
// Each session has a `lifetime`, which works in both directions: aborting it ends the processes that were started here, and it is aborted
// when the session ends by itself.
import { type ChildProcess, spawn } from 'node:child_process'
import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Duplex } from 'node:stream'
import { endpointText } from '../../../broker-core/kafka/env/address-mapping.ts'
import { findLocalNetworkHint } from '../../../broker-core/kafka/env/node/network/local-network.ts'
import { appendHint, type Endpoint, NetworkError } from '../../../broker-core/kafka/env/network.ts'
import { type Environment, type Guard, hasProcessGroups, startGuard } from '../../base/process/child-processes.ts'
import { loadUserEnvironment } from '../../base/process/user-environment.ts'
import type { OpenSshSettings } from '../../contract/views/tunnels.ts'
import {
  escapeTokens,
  findForegroundOptions,
  querySsh,
  readSshConfig,
  type SshConfig,
  type SshContext,
  toOptions,
} from './openssh-config.ts'
import { followOutput, lastLine, startTimeoutMs, startTunnelProgram } from './tunnel-program.ts'
import { rejectedLogin, restartingTunnel, type Tunnel, TunnelError } from './tunnel.ts'

/** Each stream is a process, and applications that connect through the app's proxy could otherwise start any number of them. */
const streamsMax = 500
/** OpenSSH for Windows cannot share a session, so there each stream logs in again. */
const canShareSession = process.platform !== 'win32'

/** There is no terminal for prompts, and the forwardings in the user's configuration are meant for other sessions. */
const loginOptions = toOptions(
  'BatchMode=yes',
  'ClearAllForwardings=yes',
  'ConnectTimeout=10',
  'ServerAliveInterval=5',
  'ServerAliveCountMax=3',
  'ControlPersist=no',
)

/** ssh runs the local command once it has logged in and is listening on its control socket. */
const readyOptions = toOptions('LogLevel=INFO', 'PermitLocalCommand=yes', 'LocalCommand=echo brokerbench-ready')

/**
 * A tunnel that runs the user's own `ssh`, so that their configuration applies exactly as in a terminal. Unlike `ssh -D` or `-L`, it opens
 * no port that other users could connect to.
 */
export function openSshTunnel({ destination }: OpenSshSettings, environment: Environment): Tunnel {
  // `restartingTunnel` starts a session for the first connection, and another for the first connection after that session has ended.
  return restartingTunnel(async lifetime => {
    const env = await loadUserEnvironment(environment)
    return await startSession({ destination, env, signal: lifetime.signal }, lifetime)
  })
}

interface TunnelContext extends SshContext {
  readonly destination: string
}

/** Joins the user's session or logs in, and returns the function that opens a stream in that session. */
async function startSession(context: TunnelContext, lifetime: AbortController): Promise<Tunnel['open']> {
  const config = await readSshConfig(['--', context.destination], context)
  const userSessionArgs = await findUserSession(config, context)
  const sessionArgs = userSessionArgs ?? (await logIn(config, context, lifetime))
  throwIfClosed(lifetime)
  const processes = new Set<ChildProcess>()
  const guard = startGuard()
  lifetime.signal.addEventListener('abort', () => guard.close())
  return async endpoint => {
    if (processes.size >= streamsMax) throw new TunnelError(`ssh already carries ${streamsMax} connections, which is the limit`)
    try {
      return await openStream({ ...context, sessionArgs, processes, guard }, endpoint)
    } catch (error) {
      // The user's ControlMaster is not a child of this process, so only a failed stream shows that it has ended.
      const hasUserSessionEnded = userSessionArgs !== undefined && (await findUserSession(config, context)) === undefined
      if (hasUserSessionEnded) lifetime.abort()
      throw error
    }
  }
}

/** Must be called before starting a process, because nothing would end one that starts after the abort. */
function throwIfClosed({ signal }: AbortController): void {
  if (signal.aborted) throw new TunnelError('the tunnel was closed')
}

/**
 * Returns the arguments that make ssh use the session at this control socket, and no config file. If the session has just ended, ssh
 * would log in by itself. `ProxyCommand=false` makes that fail.
 */
const toSessionArgs = (path: string): string[] => [
  '-F',
  '/dev/null',
  '-S',
  escapeTokens(path),
  ...toOptions('ProxyCommand=false'),
]

/** Returns the arguments with which a stream uses the user's ControlMaster session. Undefined if none is open. */
async function findUserSession(config: SshConfig, context: TunnelContext): Promise<string[] | undefined> {
  const path = config.get('controlpath')
  if (path === undefined || !canShareSession) return undefined
  const sessionArgs = toSessionArgs(path)
  const isOpen = (await querySsh([...sessionArgs, '-O', 'check', '--', context.destination], context)) !== undefined
  return isOpen ? sessionArgs : undefined
}

/**
 * Starts a session that ends with `lifetime`, and returns the arguments with which a stream uses it. If sessions cannot be shared, there is
 * no control socket. This login then only shows that logging in works, and the result has the arguments for a stream's own login.
 */
async function logIn(config: SshConfig, context: TunnelContext, lifetime: AbortController): Promise<string[]> {
  const { destination, env } = context
  const options = [...loginOptions, ...(await findForegroundOptions(config, context))]
  throwIfClosed(lifetime)
  const folder = canShareSession ? createSocketFolder() : undefined
  const socket = folder === undefined ? undefined : join(folder, 'ssh')
  const masterArgs = socket === undefined ? [] : ['-M', '-S', escapeTokens(socket)]
  const args = ['-N', ...masterArgs, ...options, ...readyOptions, '--', destination]
  const toError = (reason: string, stderr: string) => explainSshFailure(destination, reason, stderr)
  await startTunnelProgram({ program: 'ssh', args, env, folder, ready: /^brokerbench-ready/m, toError }, lifetime)
  return socket === undefined ? options : toSessionArgs(socket)
}

/**
 * Creates a folder for the control socket. It uses /tmp if the temp folder's path is too long (a socket path has at most 104 bytes, of
 * which ssh needs 17 for a suffix), or if it contains `${`, which ssh would expand.
 */
function createSocketFolder(): string {
  const isUsable = Buffer.byteLength(tmpdir()) <= 60 && !tmpdir().includes('${')
  return mkdtempSync(join(isUsable ? tmpdir() : '/tmp', 'brokerbench-'))
}

const networkFailure =
  /Connection (refused|reset)|timed out|Could not resolve|No route to host|is unreachable|kex_exchange_identification|banner exchange/i

/**
 * Converts ssh's output into an error. A plain TunnelError is retried automatically, and a `rejectedLogin` is not, because repeated
 * failures can lock the user out. So only failures that are known to precede authentication get the former. With a jump host, `stderr`
 * has the failures of both hops.
 */
function explainSshFailure(destination: string, reason: string, stderr: string): TunnelError {
  const name = `ssh ${destination}`
  const terminalHint = `Check that "${name}" works in a terminal without a prompt`
  if (/IDENTIFICATION HAS CHANGED|REVOKED HOST KEY/.test(stderr))
    return rejectedLogin(
      `${name} found a changed or revoked host key. Somebody may be posing as that host: ask its administrator`,
    )
  if (stderr.includes('Host key verification failed'))
    return rejectedLogin(`${name} does not know the host key yet. Run "${name}" in a terminal, and compare the fingerprint`)
  const rejectionLine = /^.*(Permission denied \(|Too many authentication failures).*$/m.exec(stderr)?.[0].trim()
  if (rejectionLine !== undefined)
    return rejectedLogin(`${name} was rejected: ${rejectionLine.replace(/\.$/, '')}. ${terminalHint}`)
  // The last lines may only say that a proxy command or jump host has closed the connection. The real cause comes before them.
  const informativeOutput = stderr.replace(/^(kex_exchange_identification|Connection closed by UNKNOWN).*$/gm, '')
  const cause = lastLine(informativeOutput) || lastLine(stderr)
  const unreachableHost = /connect to host (\S+) port \d+: No route to host/.exec(stderr)?.[1] ?? ''
  const detail = appendHint(`${name} ${reason}${cause === '' ? '' : `: ${cause}`}`, findLocalNetworkHint(unreachableHost))
  const isBeforeAuthentication = networkFailure.test(stderr) || reason.startsWith('cannot start')
  return isBeforeAuthentication ? new TunnelError(detail) : rejectedLogin(detail)
}

interface StreamContext extends TunnelContext {
  readonly sessionArgs: readonly string[]
  /** The `ssh -W` processes of all open streams. */
  readonly processes: Set<ChildProcess>
  /** A helper process that kills the streams if this process dies. The user's ControlMaster would otherwise keep them running. */
  readonly guard: Guard
}

/** ssh reports an open stream only in its debug output: with the first text in a shared session, and with the second in its own. */
const streamOpened = /master session id|Entering interactive session/

/** Starts an `ssh -W`, whose stdin and stdout are the connection. Rejects if it exits first, or is not ready in time. */
function openStream(
  { destination, sessionArgs, env, signal, processes, guard }: StreamContext,
  endpoint: Endpoint,
): Promise<Duplex> {
  const where = endpointText(endpoint)
  const args = [...sessionArgs, ...toOptions('LogLevel=DEBUG1'), '-W', where, '--', destination]
  return new Promise((resolve, reject) => {
    const child = spawn('ssh', args, { env, detached: hasProcessGroups, windowsHide: true })
    const updateGuard = () => guard.watch([...processes].flatMap(({ pid }) => pid ?? []))
    processes.add(child)
    updateGuard()
    const stop = () => void child.kill('SIGKILL')
    const timer = setTimeout(stop, startTimeoutMs)
    const stream = Duplex.from({ readable: child.stdout, writable: child.stdin })
    let stderr = ''
    // Errors of the stream and of the process are ignored here, because the `close` handler reports a failure to open.
    stream.on('error', () => {})
    signal.addEventListener('abort', stop)
    followOutput(child.stderr, recentOutput => {
      stderr = recentOutput
      if (!streamOpened.test(stderr)) return
      clearTimeout(timer)
      resolve(stream)
    })
    child.on('error', () => {})
    child.on('close', () => {
      clearTimeout(timer)
      signal.removeEventListener('abort', stop)
      processes.delete(child)
      updateGuard()
      // Rejecting has no effect if the stream had opened.
      const hint = 'nothing is listening there, or the server does not allow it (AllowTcpForwarding, PermitOpen)'
      if (/refused by peer/.test(stderr))
        reject(new NetworkError('unreachable', `ssh ${destination} cannot reach ${where}: ${hint}`))
      else reject(new TunnelError(`ssh ${destination} did not open a connection to ${where}`))
    })
  })
}
