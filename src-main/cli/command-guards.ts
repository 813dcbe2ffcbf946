// A write guard rejects the writes that a saved connection does not allow, for example because it is read-only. This file loads the guards
// for one CLI command and watches them, so that the command can be ended at the first rejected write, even if it catches the error.
import { allowWrites, type WriteGuard } from '../../broker-core/client/write-guard.ts'
import type { CommandIo } from './shell/io.ts'

interface CommandGuards {
  /** Returns the guard of the saved connection with this name. Without a name, the guard allows every write. */
  readonly load: (connectionName: string | undefined) => Promise<WriteGuard>
  /** Fails as soon as one of the loaded guards has rejected a write. It never resolves. */
  readonly rejected: Promise<never>
}

export function createCommandGuards(io: CommandIo): CommandGuards {
  let reject: (error: unknown) => void = () => undefined
  const rejected = new Promise<never>((_, fail) => {
    reject = fail
  })
  // Prevents an unhandled rejection if nobody awaits the promise.
  rejected.catch(() => undefined)
  async function load(connectionName: string | undefined): Promise<WriteGuard> {
    if (connectionName === undefined) return allowWrites
    const { createSavedGuard } = await import('./connection/saved-guard.ts')
    return watchRejections(createSavedGuard(connectionName, io), reject)
  }
  return { load, rejected }
}

/** Returns a guard that decides like the given one, and also passes each rejection to `onRejected`. */
function watchRejections(guard: WriteGuard, onRejected: (error: unknown) => void): WriteGuard {
  return {
    ...guard,
    admit(write) {
      try {
        return guard.admit(write)
      } catch (error) {
        onRejected(error)
        throw error
      }
    },
  }
}
