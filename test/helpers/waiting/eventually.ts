import type { Env } from '../../../broker-core/kafka/env/env.ts'
import { steadyEnv } from './steady-env.ts'

/** Polls `check` until it returns a value. */
export type Eventually = <T>(check: () => Promise<T | undefined> | T | undefined, what: string, withinMs?: number) => Promise<T>

export function createEventually({ clock, timers }: Pick<Env, 'clock' | 'timers'>): Eventually {
  return async (check, what, withinMs = 60_000) => {
    const deadlineMs = clock.monotonicMs() + withinMs
    let last: unknown
    while (clock.monotonicMs() < deadlineMs) {
      try {
        const result = await check()
        if (result !== undefined) return result
      } catch (error) {
        last = error
      }
      // The delay only avoids busy waiting.
      await new Promise<void>(resolve => timers.after(10, resolve))
    }
    throw new Error(`not within ${withinMs} ms: ${what}`, { cause: last })
  }
}

export const eventually: Eventually = createEventually(steadyEnv())
