import { type ChildProcess, spawn } from 'node:child_process'

export type Environment = Readonly<Record<string, string | undefined>>

/** Pass it as `detached`, so that a child can be ended together with everything that it starts. */
export const hasProcessGroups = process.platform !== 'win32'

/** On macOS, apps started from the desktop don't have the package managers' folders in their PATH. */
export const withUserPath = (environment: Environment): Environment =>
  process.platform === 'darwin'
    ? { ...environment, PATH: `${environment['PATH'] ?? ''}:/opt/homebrew/bin:/usr/local/bin` }
    : environment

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

/**
 * A killed process cannot clean up, so a shell does. Its stdin closes when this process exits, and the last line lists the process groups.
 * It is not a Node script, because the desktop app cannot run as Node.
 */
const guardScript = `while read -r line; do groups=$line; done
for group in $groups; do kill -s KILL -- "-$group"; done
[ -z "$1" ] || rm -rf -- "$1"`

export interface Guard {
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
