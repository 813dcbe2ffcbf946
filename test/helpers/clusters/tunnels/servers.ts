import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { userInfo } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { freePorts } from '../../system/free-ports.ts'
import { scratchFolder } from '../../system/scratch-folder.ts'

const accepts = (port: number) =>
  new Promise<boolean>(resolve => {
    const socket = connect(port, '127.0.0.1', () => resolve(socket.destroy().destroyed)).on('error', () => resolve(false))
  })

/** A server that can be stopped and started again, with everything that it has printed. */
export function restartable(program: string, args: readonly string[], port: number, env = process.env) {
  let log = ''
  let pid = 0
  let stop = () => Promise.resolve()
  onTestFinished(() => stop())
  return {
    log: () => log,
    stop: () => stop(),
    /** For sshd, which has a child process for each session. */
    countSessions: () => listProcesses().filter(([, parent]) => parent === pid).length,
    async start() {
      const child = spawn(program, args, { env, stdio: ['ignore', 'ignore', 'pipe'] })
      pid = child.pid ?? 0
      child.stderr.on('data', (bytes: Buffer) => (log += String(bytes)))
      const closed = once(child, 'close')
      stop = async () => {
        if (child.exitCode === null && child.signalCode === null) for (const member of familyOf(pid)) end(member)
        await closed
      }
      await expect.poll(() => (child.exitCode === null ? accepts(port) : log)).toBe(true)
    },
  }
}

/** Returns the id and the parent's id of every process. */
function listProcesses(): number[][] {
  const rows = execFileSync('ps', ['-A', '-o', 'pid=,ppid='], { encoding: 'utf8' }).trim().split('\n')
  return rows.map(row => row.trim().split(/\s+/).map(Number))
}

/** sshd serves each session in a process of its own, which would outlive it. */
function familyOf(pid: number): number[] {
  const pairs = listProcesses()
  const below = (parent: number): number[] => [parent, ...pairs.flatMap(([own = 0, its]) => (its === parent ? below(own) : []))]
  return below(pid)
}

function end(pid: number): void {
  if (isAlive(pid)) process.kill(pid, 'SIGKILL')
}

/** A process that has ended counts as gone, also if nobody has collected its status yet. */
export function isAlive(pid: number): boolean {
  try {
    return !execFileSync('ps', ['-o', 'stat=', '-p', String(pid)], { encoding: 'utf8' })
      .trim()
      .startsWith('Z')
  } catch {
    return false
  }
}

export function newKey(path: string, type = 'ed25519', passphrase = '') {
  for (const file of [path, `${path}.pub`]) rmSync(file, { force: true })
  execFileSync('ssh-keygen', ['-q', '-t', type, '-N', passphrase, '-C', '', '-f', path])
  const fingerprint = execFileSync('ssh-keygen', ['-l', '-f', `${path}.pub`], { encoding: 'utf8' }).split(' ')[1] ?? ''
  return { path, fingerprint, publicKey: readFileSync(`${path}.pub`, 'utf8').trim() }
}

/** OpenSSH's server on loopback, with keys and settings of its own. It admits one key, whose passphrase is `open sesame`. */
export async function startSshd(settings: readonly string[] = []) {
  const folder = scratchFolder()
  const [port = 0] = await freePorts(1)
  // As root, sshd needs this empty folder, which its service would create.
  if (process.platform === 'linux' && process.getuid?.() === 0) mkdirSync('/run/sshd', { recursive: true })
  const hostKey = (type: string) => newKey(join(folder, `host-${type}`), type)
  const [ed25519, ecdsa, user] = [hostKey('ed25519'), hostKey('ecdsa'), newKey(join(folder, 'user'), 'ed25519', 'open sesame')]
  const lines = [
    `ListenAddress 127.0.0.1:${port}`,
    `HostKey ${ed25519.path}`,
    `HostKey ${ecdsa.path}`,
    `AuthorizedKeysFile ${user.path}.pub`,
    'PidFile none',
    // It only forwards: no shell, no command.
    'MaxSessions 0',
    'StrictModes no',
    'UsePAM no',
    'PasswordAuthentication no',
    'KbdInteractiveAuthentication no',
    'LogLevel DEBUG1',
  ]
  const [config, knownHostsFile] = [join(folder, 'sshd_config'), join(folder, 'known_hosts')]
  writeFileSync(config, [...lines, ...settings, ''].join('\n'))
  writeFileSync(knownHostsFile, '')
  const program = process.env['BROKERBENCH_SSHD'] ?? '/usr/sbin/sshd'
  const server = restartable(program, ['-D', '-e', '-f', config], port)
  await server.start()
  const { username } = userInfo()
  const host = { host: '127.0.0.1', port, username, signIn: 'key', keyFile: user.path, fingerprint: ed25519.fingerprint } as const
  return { ...server, host, ecdsa, knownHostsFile, folder, changeKey: () => hostKey('ed25519') }
}

/** Its user is sam, with the password `s0cks!`. */
export async function startMicrosocks() {
  const [port = 0] = await freePorts(1)
  const server = restartable('microsocks', ['-i', '127.0.0.1', '-p', String(port), '-u', 'sam', '-P', 's0cks!'], port)
  await server.start()
  return { ...server, tunnel: { kind: 'socks', host: '127.0.0.1', port, username: 'sam' } as const }
}
