// Runs the external program that provides a tunnel to a cluster, such as `ssh` or `kubectl port-forward`.
import { type ChildProcess, spawn } from 'node:child_process'
import { type Environment, hasProcessGroups, killProcessGroup, startGuard } from '../../base/process/child-processes.ts'

/** Generous, because the program may run a cloud provider's credential plugin or wait for a security key. */
export const startTimeoutMs = 30_000
const outputCharactersMax = 4_000

interface ProgramOptions {
  readonly program: string
  readonly args: readonly string[]
  readonly env: Environment
  /** What the program prints on stdout once it is forwarding. */
  readonly ready: RegExp
  /** A temporary folder for the program's files. It is removed when the program ends. */
  readonly folder?: string | undefined
  /** Turns a failure to start into an error. `reason` completes a sentence about the program. */
  toError(reason: string, stderr: string): Error
  /** Returns an error if this output means that the running program no longer works. */
  findBreakdown?(stderr: string): Error | undefined
}

/** Returns the last line that is not empty, shortened for an error message. */
export const lastLine = (output: string): string => output.trim().split(/\r?\n/).at(-1)?.slice(0, 500) ?? ''

/** After each chunk, calls back with the end of the output so far. Reading must never stop, because a program blocks on a full pipe. */
export function followOutput(stream: ChildProcess['stdout'], onOutput: (latest: string) => void): void {
  let latest = ''
  stream?.setEncoding('utf8').on('data', (text: string) => {
    latest = `${latest}${text}`.slice(-outputCharactersMax)
    onOutput(latest)
  })
}

/**
 * Starts the program behind a tunnel, and resolves with its `ready` output. The program, and every process that it starts, ends when
 * `lifetime` is aborted or this process exits. In turn, `lifetime` is aborted if the running program exits or stops working.
 */
export async function startTunnelProgram(options: ProgramOptions, lifetime: AbortController): Promise<RegExpExecArray> {
  const { program, args, env, ready, folder, toError, findBreakdown } = options
  const child = spawn(program, args, { env, detached: hasProcessGroups, windowsHide: true, stdio: ['ignore', 'pipe', 'pipe'] })
  // The guard is a helper process that kills the watched processes and removes the folder, even if this process is killed.
  const guard = startGuard(folder)
  guard.watch(child.pid === undefined ? [] : [child.pid])
  lifetime.signal.addEventListener('abort', () => {
    killProcessGroup(child)
    // The program has been killed, so closing the guard only has to remove the folder.
    guard.watch([])
    guard.close()
  })
  let stderr = ''
  let timer: NodeJS.Timeout | undefined
  const match = await new Promise<RegExpExecArray>((resolve, reject) => {
    const fail = (reason: string) => reject(toError(reason, stderr))
    timer = setTimeout(() => fail(`was not ready within ${startTimeoutMs / 1_000} s`), startTimeoutMs)
    followOutput(child.stdout, stdout => {
      const found = ready.exec(stdout)
      if (found !== null) resolve(found)
    })
    followOutput(child.stderr, latest => {
      stderr = latest
      const breakdown = findBreakdown?.(stderr)
      if (breakdown !== undefined) lifetime.abort(breakdown)
    })
    child.on('error', ({ code, message }: NodeJS.ErrnoException) =>
      fail(`cannot start: ${code === 'ENOENT' ? `${program} was not found. Install it, or add its folder to PATH` : message}`),
    )
    // `close` waits until the pipes are closed. A subprocess that outlived the program would keep them open, so the whole group is killed.
    child.on('exit', () => killProcessGroup(child)).on('close', () => fail('has ended'))
  }).finally(() => clearTimeout(timer))
  child.once('exit', () => lifetime.abort())
  return match
}
