import type { Timers } from '../../../kafka/env/clock.ts'
import type { WatchList } from './watch-list.ts'

/**
 * Lets a request wait. Resolves when `isOver` holds or `timeoutMs` have passed. There is no polling: the condition is checked now and at
 * every notification of the lists, so it must be cheap.
 */
export function waitForPartitions(
  isOver: () => boolean,
  lists: readonly WatchList[],
  timeoutMs: number,
  timers: Timers,
): Promise<void> {
  if (timeoutMs <= 0 || isOver()) return Promise.resolve()
  return new Promise(resolve => {
    let isDone = false
    const finish = (): void => {
      isDone = true
      cancelDeadline()
      for (const list of lists) list.leave(check)
      resolve()
    }
    const check = (): void => {
      if (!isDone && isOver()) finish()
    }
    const cancelDeadline = timers.after(timeoutMs, finish)
    for (const list of lists) list.join(check)
  })
}
