import { setNewest } from '../../../kafka/base/newest-entries.ts'
import type { StorageEnv } from './log-directory-port.ts'

const warningAfterMs = 10_000
/** After a longer pause between two attempts, the file may have been unlocked in between, so the time is counted from 0 again. */
const pauseMsMax = 60_000
const pathsMax = 100

/**
 * On Windows, another program such as a virus scanner can lock a file of the log (DISK-39). Returns a function to call for each attempt
 * that finds a file locked. It logs one warning when the file has been locked for `warningAfterMs`.
 */
export function createLockWarnings({ clock, logger }: Pick<StorageEnv, 'clock' | 'logger'>): (path: string) => void {
  /** By path: the times of the first and the latest attempt that found the file locked. */
  const locks = new Map<string, { readonly firstMs: number; readonly lastMs: number }>()
  return path => {
    const nowMs = clock.monotonicMs()
    const knownLock = locks.get(path)
    const isSameLock = knownLock !== undefined && nowMs - knownLock.lastMs <= pauseMsMax
    const { firstMs, lastMs } = isSameLock ? knownLock : { firstMs: nowMs, lastMs: nowMs }
    const dueMs = firstMs + warningAfterMs
    const hasJustBecomeDue = lastMs < dueMs && nowMs >= dueMs
    if (hasJustBecomeDue) logger.write('warn', 'log-directory.file-locked', { path })
    // Only the most recent `pathsMax` paths are remembered.
    setNewest(locks, path, { firstMs, lastMs: nowMs }, pathsMax)
  }
}
