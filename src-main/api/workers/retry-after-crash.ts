// Recovers a job that only reads from a record value whose decoding crashes or hangs its worker process:
// 1. A second worker continues the job, and notes each value in a file before it decodes it.
// 2. If that worker crashes too, the last value that it noted is the bad one.
// 3. A third worker continues, and skips that value.
// A worker's "guard" has these instructions: whether to note its values, and which ones to skip. `CrashingValues` creates the guards, and
// remembers the bad values for later jobs.
import type { CrashingValues, DecodeGuard } from './decode-guard.ts'
import { WorkerLost } from './worker-watch.ts'

/**
 * Yields the items of all attempts. `runAttempt` continues the job in a new worker, and throws WorkerLost if that worker crashes. The job
 * is retried for as long as each crash reveals a new bad value. Otherwise the crash has another cause, and its error is thrown.
 */
export async function* retryAfterCrash<Item>(
  crashingValues: CrashingValues,
  runAttempt: (guard: DecodeGuard) => AsyncIterable<Item>,
): AsyncGenerator<Item, void> {
  let hasCrashed = false
  for (;;) {
    // Noting each value is slow, so it starts only after a crash.
    const shouldNoteValues = hasCrashed
    const guard = crashingValues.guard(shouldNoteValues)
    try {
      yield* runAttempt(guard)
      return
    } catch (error) {
      if (!(error instanceof WorkerLost)) throw error
      const hasFoundBadValue = crashingValues.learn(guard)
      // The first worker does not note its values, so the first crash reveals nothing and is always retried.
      if (hasCrashed && !hasFoundBadValue) throw error
      hasCrashed = true
    } finally {
      // Deletes the file with the worker's notes.
      crashingValues.discard(guard)
    }
  }
}
