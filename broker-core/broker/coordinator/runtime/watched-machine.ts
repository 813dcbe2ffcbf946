import type { Machine } from './machine.ts'

// A coordinator is a state machine. For each command, such as a JoinGroup request, `decide` returns facts: events that describe the
// changes. `evolve` then applies each fact to the state, in place. This file lets a watcher observe those changes, with their causes.

export interface MachineWatch<State, Command, Fact> {
  /** Called for each command, also if it changes nothing. */
  commanded?(nowMs: number): void
  /** Called right before a fact changes the state. The returned function, if any, is called right after it. */
  changing(state: State, fact: Fact, cause: { readonly command: Command; readonly nowMs: number }): (() => void) | undefined
}

/**
 * Wraps a machine so that it reports each change that a command causes. Facts that are replayed from the log are not reported, because
 * the coordinator that wrote them has already done so.
 */
export function watchedMachine<State, Command, Fact, Effect>(
  machine: Machine<State, Command, Fact, Effect>,
  watch: MachineWatch<State, Command, Fact>,
): Machine<State, Command, Fact, Effect> {
  /** The facts of the last decision are passed to `evolve` in order, before the next decision is made, or not at all. */
  let lastDecision: { readonly command: Command; readonly nowMs: number; readonly facts: readonly Fact[] } | undefined
  let nextFactIndex = 0
  return {
    ...machine,
    decide(state, command, nowMs) {
      watch.commanded?.(nowMs)
      const decision = machine.decide(state, command, nowMs)
      lastDecision = decision.facts.length === 0 ? undefined : { command, nowMs, facts: decision.facts }
      nextFactIndex = 0
      return decision
    },
    evolve(state, fact) {
      // A fact that is not the next one of the last decision is being replayed from the log.
      if (lastDecision === undefined || lastDecision.facts[nextFactIndex] !== fact) return machine.evolve(state, fact)
      nextFactIndex++
      const afterChange = watch.changing(state, fact, lastDecision)
      machine.evolve(state, fact)
      afterChange?.()
    },
  }
}
