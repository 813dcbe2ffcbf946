// On Windows, a file operation fails while another program, such as a virus scanner, has locked the file. Most such locks last only a
// moment, so the operation is retried. The disk API is synchronous, so the whole thread sleeps between the attempts.
import { isBusy, type LockWait } from '../../disk.ts'
import { withDiskErrors } from './disk-error.ts'

const retryIntervalMs = 20
/** After this time, `onWaiting` is called, so that the user can be told about the wait. */
const noticeAfterMs = 1_000

/** How long to wait for a locked file. `runWithLockWait` overrides it temporarily. */
let lockWait: LockWait = { timeoutMs: 2_000 }
/** Paths whose retries have timed out. They are not retried until a call succeeds, so that a long lock blocks the thread only once. */
const timedOutPaths = new Set<string>()

/** Runs a call of `node:fs`, and if `mayWait`, repeats it while another program is using the file. Throws DiskError. */
export function retryWhileBusy<T>(path: string, mayWait: boolean, call: () => T): T {
  for (let waitedMs = 0; ; waitedMs += retryIntervalMs) {
    try {
      const result = withDiskErrors(path, call)
      timedOutPaths.delete(path)
      return result
    } catch (error) {
      const shouldRetry = isBusy(error) && mayWait && lockWait.timeoutMs !== 0 && !timedOutPaths.has(path)
      if (!shouldRetry) throw error
      if (waitedMs === noticeAfterMs) lockWait.onWaiting?.(path)
      // After the timeout, the next attempt is the last one.
      if (waitedMs >= lockWait.timeoutMs) timedOutPaths.add(path)
      blockThreadFor(retryIntervalMs)
    }
  }
}

/** Runs `work` with another timeout for locked files. */
export function runWithLockWait<T>(wait: LockWait, work: () => T): T {
  const previousWait = lockWait
  lockWait = wait
  try {
    return work()
  } finally {
    lockWait = previousWait
  }
}

function blockThreadFor(durationMs: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, durationMs)
}
