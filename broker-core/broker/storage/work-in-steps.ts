import type { StorageEnv } from './directory/log-directory-port.ts'
import type { Pause } from './compaction/compaction-run.ts'

/** How long maintenance may use the broker's thread at a time. */
export const stepMs = 5

/** Continues the work for `stepMs` at most. Returns its result once it is done. */
export function continueWork<T>(steps: Generator<Pause, T>, clock: StorageEnv['clock']): { readonly value: T } | undefined {
  const startedMs = clock.monotonicMs()
  do {
    const step = steps.next()
    if (step.done === true) return step
    if (step.value === 'wait') return undefined
  } while (clock.monotonicMs() < startedMs + stepMs)
  return undefined
}

/** Does all of the work, with pauses as long as the steps take. Rejects if it fails, or if `isStopped` before it is done. */
export function runInSteps<T>(steps: Generator<Pause, T>, env: StorageEnv, isStopped: () => boolean): Promise<T> {
  return new Promise((resolve, reject) => {
    const next = () => {
      if (isStopped()) return reject(new Error('the log directory was closed'))
      try {
        const result = continueWork(steps, env.clock)
        if (result === undefined) env.timers.after(stepMs, next)
        else resolve(result.value)
      } catch (error) {
        reject(error)
      }
    }
    next()
  })
}
