import { z } from 'zod'
import type { ApiErrorsView, FaultView } from '../views/faults.ts'
import { call, onConnection, stream } from './common.ts'

const withFault = onConnection.extend({ fault: z.record(z.string(), z.unknown()) })

/** For a connection that holds faults. */
export const faultsCalls = {
  /** Resolves when the fault is on. Its names and values are checked by whoever holds it. */
  'faults.add': call<FaultView>()(withFault),
  /** What `faults.add` would do, without doing it. It fails in the same way for wrong names and values. */
  'faults.describe': call<{ readonly sentence: string; readonly lastsMs: number }>()(withFault),
  /** Those that are on and those that ended last, oldest first. */
  'faults.list': call<readonly FaultView[]>()(onConnection),
  /** The list after each change, and twice a second while a fault is on. */
  'faults.watch': stream<readonly FaultView[]>()(onConnection),
  'faults.remove': call<null>()(onConnection.extend({ id: z.number().int() })),
  'faults.clear': call<null>()(onConnection),
  'faults.errors': call<readonly ApiErrorsView[]>()(onConnection),
} as const
