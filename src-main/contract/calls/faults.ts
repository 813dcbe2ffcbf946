import { z } from 'zod'
import type { ApiErrorsView, FaultView } from '../views/faults.ts'
import { call, onConnection, stream } from './common.ts'

/** For a connection that holds faults. */
export const faultsCalls = {
  /** Resolves when the fault is on. Its names and values are checked by whoever holds it. */
  'faults.add': call<FaultView>()(onConnection.extend({ fault: z.record(z.string(), z.unknown()) })),
  /** Those that are on and those that ended last, oldest first. */
  'faults.list': call<readonly FaultView[]>()(onConnection),
  /** The list after each change, and twice a second while a fault is on. */
  'faults.watch': stream<readonly FaultView[]>()(onConnection),
  'faults.remove': call<null>()(onConnection.extend({ id: z.number().int() })),
  'faults.clear': call<null>()(onConnection),
  'faults.errors': call<readonly ApiErrorsView[]>()(onConnection),
} as const
