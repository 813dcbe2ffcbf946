import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { lockFile } from '../../broker-core/kafka/env/node/disk/disk-lock.ts'
import type { CancelTimer, Timers } from '../../broker-core/kafka/env/clock.ts'
import { nodeTimers } from '../../broker-core/kafka/env/node/timers.ts'
import { isOutOfSpace } from '../base/files/file-errors.ts'
import { FileLockedError, sleepSync } from '../base/files/file-operations.ts'
import { inBackground } from '../base/scheduling/time.ts'

/** A value in a file that several processes may change, such as the settings. */
export interface SharedValue<T> {
  /** As of the last `change` or `refresh`. */
  readonly value: T
  /** `change` receives the file's current content and must replace only its own part. It may be applied repeatedly. If it throws, nothing changes. */
  change(change: (before: T) => T): void
  /** Reloads what other processes have written. Keeps the current value if the file cannot be read, or if a local change is unsaved. */
  refresh(): void
}

export interface SharedFile<T> {
  /** All files of one folder share a lock. */
  readonly folder: string
  read(): T
  write(value: T): void
  /** Called when a change could not be written. It applies in memory, and is saved as soon as a later write succeeds. */
  readonly onUnsaved: (error: Error) => void
  readonly timers?: Timers | undefined
}

type Change<T> = (before: T) => T

const retryIntervalMs = 10_000
/** Beyond this many unsaved changes, they are merged into one, which overwrites what other processes have saved meanwhile. */
const unsavedMax = 100

/** Reads the file immediately, and again before every write. Throws what `read` throws. */
export function sharedValue<T>(file: SharedFile<T>): SharedValue<T> {
  let value = file.read()
  let unsaved: readonly Change<T>[] = []
  const { timers = nodeTimers } = file
  let cancelRetry: CancelTimer | undefined
  function withUnsaved(stored: T): T {
    try {
      return unsaved.reduce((before, change) => change(before), stored)
    } catch {
      // They no longer apply to what another process has saved.
      return value
    }
  }
  function save(change: Change<T>): Error | undefined {
    cancelRetry?.()
    try {
      value = withSettingsLock(file.folder, () => {
        const next = change(withUnsaved(file.read()))
        file.write(next)
        return next
      })
      unsaved = []
      return undefined
    } catch (error) {
      if (error instanceof FileLockedError || isOutOfSpace(error))
        cancelRetry = timers.after(retryIntervalMs, () => save(same => same), inBackground)
      return error as Error
    }
  }
  return {
    get value() {
      return value
    },
    change(change) {
      // Try the change first, so that an error from `change` is thrown before the file is touched.
      const next = change(value)
      const error = save(change)
      if (error === undefined) return
      value = next
      unsaved = unsaved.length < unsavedMax ? [...unsaved, change] : [() => next]
      file.onUnsaved(error)
    },
    refresh() {
      try {
        if (unsaved.length === 0) value = file.read()
      } catch {
        // The next change reports it.
      }
    },
  }
}

const tryEveryMs = 5
const waitMaxMs = 1_000

/**
 * A write takes a few milliseconds, so a process that holds the lock longer has been suspended. Proceeding without the lock then risks
 * one lost change, whereas waiting would block this process too.
 */
export function withSettingsLock<T>(folder: string, action: () => T): T {
  mkdirSync(folder, { recursive: true, mode: 0o700 })
  const path = join(folder, 'settings.lock')
  let lock = lockFile(path)
  for (let waitedMs = 0; lock === undefined && waitedMs < waitMaxMs; waitedMs += tryEveryMs) {
    sleepSync(tryEveryMs)
    lock = lockFile(path)
  }
  try {
    return action()
  } finally {
    lock?.release()
  }
}
