import type { Faults, FaultStatus } from '../../../broker-core/traffic/faults/fault-list.ts'

/** A method of `Faults` as data, from another thread or from a command. */
export type FaultCall =
  | { readonly action: 'add'; readonly fault: unknown }
  | { readonly action: 'remove'; readonly id: number }
  | { readonly action: 'list' | 'clear' }

export async function answerFaultCall(faults: Faults, call: FaultCall): Promise<FaultStatus | FaultStatus[] | void> {
  if (call.action === 'add') return await faults.add(call.fault)
  return await (call.action === 'remove' ? faults.remove(call.id) : faults[call.action]())
}
