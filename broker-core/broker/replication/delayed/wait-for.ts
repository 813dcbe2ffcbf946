import type { Timers } from '../../../kafka/env/clock.ts'
import type { WatchList } from './watch-list.ts'

/**
 * Delays a request, like Kafka's purgatory. Resolves when `isOver` holds or `timeoutMs` have passed. A watch list calls the functions
 * that have joined it whenever something changes, such as a partition's log. `isOver` is checked now and at every such change, so it
 * must be cheap.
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
