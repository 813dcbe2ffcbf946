// A key or value may crash the worker process that decodes it, for example by exhausting its memory. To find that value, the next worker
// writes a "note" to a file before it decodes each one. If it crashes too, the note names the value, and later workers don't decode it.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { dropOldest } from '../../../broker-core/kafka/base/newest-entries.ts'
import { discardPathSync } from '../../base/files/file-operations.ts'

/** Precautions that a worker takes when it decodes. */
export interface DecodeGuard {
  /** The values that have crashed a worker, by the ids in their notes. They are shown as bytes. */
  readonly known: readonly string[]
  /** The file in which the worker records the value that it is decoding, in case it crashes. Null if this is not needed. */
  readonly notePath: string | null
}

export const noGuard: DecodeGuard = { known: [], notePath: null }

const knownMax = 1_000

/** Remembers the last 1,000 values that crashed a worker. */
export interface CrashingValues {
  /** Returns the precautions for a worker that is about to start. Notes are slow, so only the successor of a crashed worker takes them. */
  guard(takesNotes: boolean): DecodeGuard
  /** Call this after a worker has crashed. Returns true if the crash revealed a new bad value. */
  learn(guard: DecodeGuard): boolean
  /** Deletes the note file of a worker that finished normally. */
  discard(guard: DecodeGuard): void
}

export function createCrashingValues(folder: string): CrashingValues {
  const known = new Set<string>()
  let noteFileCount = 0
  const discard = ({ notePath }: DecodeGuard) => {
    if (notePath !== null) discardPathSync(notePath)
  }
  return {
    guard(takesNotes) {
      if (takesNotes) noteFileCount += 1
      return { known: [...known], notePath: takesNotes ? join(folder, `brokerbench-${process.pid}-${noteFileCount}.note`) : null }
    },
    learn(guard) {
      const value = readLastNote(guard)
      discard(guard)
      if (value === '' || known.has(value)) return false
      known.add(value)
      dropOldest(known, knownMax)
      return true
    },
    discard,
  }
}

/** Returns the id of the value that the worker was decoding last. Empty if it was not decoding, or took no notes. */
function readLastNote({ notePath }: DecodeGuard): string {
  if (notePath === null) return ''
  try {
    return readFileSync(notePath, 'utf8').split('\n', 1)[0] ?? ''
  } catch {
    // The worker never decoded anything.
    return ''
  }
}
