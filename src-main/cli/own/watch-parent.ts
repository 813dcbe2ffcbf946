import { fstatSync } from 'node:fs'

const checkEveryMs = 500

/**
 * Calls `onGone` when the parent process has exited, for whatever reason. `input` is a pipe that the parent keeps open: it closes with
 * the parent even if a launcher such as npx runs in between. The pipe alone is not enough, because a forked child inherits it.
 */
export function watchParent(onGone: () => void, input?: NodeJS.ReadStream & { readonly fd: number }): void {
  const parent = process.ppid
  const timer = setInterval(() => {
    if (process.ppid === parent && isAlive(parent)) return
    clearInterval(timer)
    onGone()
  }, checkEveryMs)
  timer.unref()
  if (input !== undefined && isPipe(input.fd)) input.on('end', onGone).on('error', onGone).resume()
}

/** On some systems an orphaned process keeps the id of its old parent, so check whether that process is alive. */
function isAlive(processId: number): boolean {
  try {
    return process.kill(processId, 0)
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM'
  }
}

function isPipe(descriptor: number): boolean {
  try {
    // Without `bigint`, Node 20 reuses this result for the next path that it resolves, and then misses linked packages.
    const input = fstatSync(descriptor, { bigint: true })
    return input.isFIFO() || input.isSocket()
  } catch {
    return false
  }
}
