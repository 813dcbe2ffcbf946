import { fstatSync } from 'node:fs'

const checkEveryMs = 500

/**
 * Calls `onGone` when the process that started this one has exited, for whatever reason. This is detected in two ways:
 * - By polling the parent's process id. That is not enough if a launcher such as npx runs in between and stays alive.
 * - By the end of `input`, a pipe that the starting process keeps open. That is not enough if a fork of it has inherited the pipe.
 */
export function watchParent(onGone: () => void, input?: NodeJS.ReadStream & { readonly fd: number }): void {
  const parentId = process.ppid
  const timer = setInterval(() => {
    if (process.ppid === parentId && isAlive(parentId)) return
    clearInterval(timer)
    onGone()
  }, checkEveryMs)
  timer.unref()
  if (input !== undefined && isPipe(input.fd)) input.on('end', onGone).on('error', onGone).resume()
}

/** `process.ppid` usually changes when the parent exits, but on some systems it does not, so the process itself is checked too. */
function isAlive(processId: number): boolean {
  try {
    // Signal 0 only tests whether the process exists. EPERM means that it does, but belongs to another user.
    return process.kill(processId, 0)
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM'
  }
}

function isPipe(descriptor: number): boolean {
  try {
    // `bigint` works around a bug in Node 20: without it, module resolution reuses this stat result and then misses symlinked packages.
    const stats = fstatSync(descriptor, { bigint: true })
    return stats.isFIFO() || stats.isSocket()
  } catch {
    return false
  }
}
