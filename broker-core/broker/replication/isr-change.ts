import type { IsrChangeResult } from './ports.ts'

/**
 * The in-sync replicas of one partition as its leader sees them: the committed ISR, and at most one change that was proposed to
 * the controller (REPL-05, REPL-06).
 */
export interface IsrState {
  readonly committed: readonly number[]
  readonly partitionEpoch: number
  readonly proposed: readonly number[] | undefined
}

/** Returns the union of the committed and the proposed ISR. The high watermark waits for exactly these replicas (REPL-06). */
export function maximalIsr(state: IsrState): readonly number[] {
  if (state.proposed === undefined) return state.committed
  return [...new Set([...state.committed, ...state.proposed])]
}

export function propose(state: IsrState, isr: readonly number[]): IsrState {
  return { ...state, proposed: isr }
}

/** Takes a newer state from the metadata log. It ends a proposal that was based on an older state. */
export function commitIsr(state: IsrState, isr: readonly number[], partitionEpoch: number): IsrState {
  if (partitionEpoch <= state.partitionEpoch) return state
  return { committed: isr, partitionEpoch, proposed: undefined }
}

/** After these errors it is certain that the controller has not applied the proposal. */
const errorsWithoutEffect: ReadonlySet<string> = new Set(['INELIGIBLE_REPLICA', 'OPERATION_NOT_ATTEMPTED'])

/**
 * Applies the controller's AlterPartition response to the proposal made at `proposedAtEpoch`. Most errors leave the proposal in place
 * until the metadata shows the result (REPL-06), because an earlier request whose response was lost may have applied it.
 */
export function settle(
  state: IsrState,
  proposedAtEpoch: number,
  result: IsrChangeResult,
): { readonly state: IsrState; readonly retry: boolean } {
  const isStale = state.proposed === undefined || state.partitionEpoch !== proposedAtEpoch
  if (isStale) return { state, retry: false }
  if (result.ok) return { state: commitIsr(state, result.isr, result.partitionEpoch), retry: false }
  if (result.retriable) return { state, retry: true }
  return { state: errorsWithoutEffect.has(result.error) ? { ...state, proposed: undefined } : state, retry: false }
}
