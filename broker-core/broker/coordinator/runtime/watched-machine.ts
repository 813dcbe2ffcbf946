import type { Machine } from './machine.ts'

export interface MachineWatch<State, Command, Fact> {
  /** Called for each command, also if it changes nothing. */
  commanded?(nowMs: number): void
  /** Called right before a fact changes the state. The returned function, if any, is called right after it. */
  changing(state: State, fact: Fact, cause: { readonly command: Command; readonly nowMs: number }): (() => void) | undefined
}

/**
 * Wraps a machine, and reports what commands change to a watcher. Facts that are loaded from the log are not reported: another
 * coordinator has done so.
 */
export function watchedMachine<State, Command, Fact, Effect>(
  machine: Machine<State, Command, Fact, Effect>,
  watch: MachineWatch<State, Command, Fact>,
): Machine<State, Command, Fact, Effect> {
  /** The last decision. Its facts are applied in this order before the next one, or not at all. */
  let decided: { readonly command: Command; readonly nowMs: number; readonly facts: readonly Fact[] } | undefined
  let next = 0
  return {
    ...machine,
    decide(state, command, nowMs) {
      watch.commanded?.(nowMs)
      const decision = machine.decide(state, command, nowMs)
      decided = decision.facts.length === 0 ? undefined : { command, nowMs, facts: decision.facts }
      next = 0
      return decision
    },
    evolve(state, fact) {
      if (decided === undefined || decided.facts[next] !== fact) return machine.evolve(state, fact)
      next++
      const done = watch.changing(state, fact, decided)
      machine.evolve(state, fact)
      done?.()
    },
  }
}
