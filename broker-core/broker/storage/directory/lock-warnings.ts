import { setNewest } from '../../../kafka/base/newest-entries.ts'
import type { StorageEnv } from './log-directory-port.ts'

const warningAfterMs = 10_000
/** After a longer pause between two attempts, the file may have been free meanwhile. */
const pauseMsMax = 60_000
const pathsMax = 100

/** DISK-39: returns a function to call for each attempt that finds a file locked. It warns once when that has lasted for a while. */
export function createLockWarnings({ clock, logger }: Pick<StorageEnv, 'clock' | 'logger'>): (path: string) => void {
  const locks = new Map<string, { readonly firstMs: number; readonly lastMs: number }>()
  return path => {
    const nowMs = clock.monotonicMs()
    const known = locks.get(path)
    const { firstMs, lastMs } =
      known !== undefined && nowMs - known.lastMs <= pauseMsMax ? known : { firstMs: nowMs, lastMs: nowMs }
    const dueMs = firstMs + warningAfterMs
    if (lastMs < dueMs && nowMs >= dueMs) logger.write('warn', 'log-directory.file-locked', { path })
    setNewest(locks, path, { firstMs, lastMs: nowMs }, pathsMax)
  }
}
