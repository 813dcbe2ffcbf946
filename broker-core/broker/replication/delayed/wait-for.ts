import type { Timers } from '../../../kafka/env/clock.ts'
import type { WatchList } from './watch-list.ts'

/**
 * A waiting request: a condition, the lists that say when to check it again, a deadline, and a completion that happens exactly
 * once. There is no polling: the condition is checked when the request starts to wait and at every notification.
 */
interface DelayedOperation {
  /** True when the wait is over. Called at every notification, so it must be cheap. */
  isOver(): boolean
  readonly watch: readonly WatchList[]
  readonly timeoutMs: number
  /** `expired`: the deadline was reached first. */
  complete(expired: boolean): void
}

/** Returns a function that ends the wait now, as expired. After the completion it has no effect. */
export function delayOperation(parking: DelayedOperation, timers: Timers): () => void {
  if (parking.isOver()) {
    parking.complete(false)
    return () => {}
  }
  if (parking.timeoutMs <= 0) {
    parking.complete(true)
    return () => {}
  }
  let isDone = false
  const leave: (() => void)[] = []
  const finish = (expired: boolean) => {
    if (isDone) return
    isDone = true
    cancelDeadline()
    for (const leaveList of leave) leaveList()
    parking.complete(expired)
  }
  const cancelDeadline = timers.after(parking.timeoutMs, () => finish(true))
  const look = () => {
    if (!isDone && parking.isOver()) finish(false)
  }
  for (const list of parking.watch) leave.push(list.join(look))
  return () => finish(true)
}
