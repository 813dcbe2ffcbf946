import { type ChildProcess, type ChildProcessByStdio, spawn } from 'node:child_process'
import type { Readable } from 'node:stream'

export type Environment = Readonly<Record<string, string | undefined>>

/** Pass this as `spawn`'s option `detached`. The child then gets its own process group, and can be killed along with its subprocesses. */
export const hasProcessGroups = process.platform !== 'win32'

export function killProcessGroup({ pid }: ChildProcess): void {
  if (pid === undefined) return
  if (!hasProcessGroups)
    return void spawn('taskkill', ['/pid', String(pid), '/t', '/f'], { windowsHide: true }).on('error', () => {})
  try {
    process.kill(-pid, 'SIGKILL')
  } catch {
    // All processes of the group have already exited.
  }
}

const outputBytesMax = 1024 * 1024
const stderrCharsMax = 500

export const withOutput = (message: string, stderr: string): string =>
  stderr.trim() === '' ? message : `${message}. Its output: ${stderr.trim()}`

export class ChildProcessFailure extends Error {
  /** The message without the command's error output. */
  readonly summary: string
  /** True if the command hung, printed too much or could not be started. */
  readonly wasKilled: boolean

  constructor(summary: string, stderr: string, wasKilled: boolean) {
    super(withOutput(summary, stderr))
    this.summary = summary
    this.wasKilled = wasKilled
  }
}

/** Waits for the process to succeed, or rejects with a `ChildProcessFailure`. The error never contains stdout, which may be a token. */
export function collectOutput(
  child: ChildProcessByStdio<null, Readable, Readable>,
  name: string,
  limitMs: number,
): Promise<{ readonly stdout: string; readonly stderr: string }> {
  return new Promise((resolve, reject) => {
    let stdout = ''
    let stderr = ''
    let killReason: string | undefined
    const killChild = (reason: string): void => {
      killReason ??= reason
      killProcessGroup(child)
      // A process outside the group may hold the pipes open.
      for (const pipe of [child.stdout, child.stderr]) pipe.destroy()
    }
    const timer = setTimeout(() => killChild(`did not finish within ${limitMs / 1_000} s`), limitMs)
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      stdout += text
      if (stdout.length > outputBytesMax) killChild('printed more than 1 MiB')
    })
    child.stderr.on('data', (bytes: Buffer) => {
      stderr = `${stderr}${bytes.toString('utf8')}`.slice(-stderrCharsMax)
    })
    child.on('error', error => killChild(`could not be started: ${error.message}`))
    child.on('close', status => {
      clearTimeout(timer)
      if (status === 0 && killReason === undefined) resolve({ stdout, stderr })
      else
        reject(
          new ChildProcessFailure(
            `${name} ${killReason ?? `failed with exit status ${status}`}`,
            stderr,
            killReason !== undefined,
          ),
        )
    })
  })
}

/**
 * If this process is killed, it cannot clean up, so a separate shell (the *guard*) does. The guard reads lines of process group ids until
 * its stdin closes, which happens when this process exits. It then kills the groups in the last line, and removes the folder `$1`.
 * It is not a Node script, because the desktop app's executable cannot run one.
 */
const guardScript = `while read -r line; do groups=$line; done
for group in $groups; do kill -s KILL -- "-$group"; done
[ -z "$1" ] || rm -rf -- "$1"`

export interface Guard {
  /** Replaces the list of process groups to kill. */
  watch(groups: readonly number[]): void
  /** Cleans up now. */
  close(): void
}

/** Kills the watched process groups and removes the folder when this process exits, however that happens. Does nothing on Windows. */
export function startGuard(folder = ''): Guard {
  if (!hasProcessGroups) return { watch: () => undefined, close: () => undefined }
  const shell = spawn('/bin/sh', ['-c', guardScript, 'brokerbench-guard', folder], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  for (const part of [shell, shell.stdin]) part.on('error', () => undefined)
  shell.unref()
  return { watch: groups => void shell.stdin.write(`${groups.join(' ')}\n`), close: () => void shell.stdin.end() }
}
