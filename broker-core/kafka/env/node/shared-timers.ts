import type { Timers } from '../clock.ts'
import { delayMsMax, nodeTimers } from './timers.ts'

interface Timer {
  readonly dueMs: number
  readonly callback: () => void
  /** Its index in `heap`; -1 after it fired or was cancelled. */
  index: number
}

/** A binary heap, earliest first. */
const heap: Timer[] = []
/** The one real timer of Node, and the time for which it is set. */
let alarm: NodeJS.Timeout | undefined
let alarmMs = Number.POSITIVE_INFINITY
/** When the latest timer was set. It increases with every timer. */
let lastSetMs = 0

/**
 * Timers for the thread of a broker. Nearly every request sets a deadline and cancels it a moment later. To make that cheap, all timers
 * share one Node timer, the alarm, which is left running when they are cancelled. Don't use them on a thread of the user's program, whose
 * tests may replace `setTimeout` for a while.
 */
export const sharedTimers: Timers = {
  after(delayMs, callback) {
    // The tiny increment makes timers with the same delay fire in the order in which they were set, even if the clock has not moved.
    lastSetMs = Math.max(performance.now(), lastSetMs + 1e-5)
    const timer: Timer = { dueMs: lastSetMs + (delayMs > 0 ? delayMs : 0), callback, index: heap.length }
    heap.push(timer)
    placeInHeap(timer, timer.index)
    if (alarm === undefined || timer.dueMs < alarmMs) setAlarm(timer.dueMs)
    // `remove` has unreferenced the alarm when the heap became empty.
    else if (heap.length === 1) alarm.ref()
    return () => remove(timer)
  },
  soon: nodeTimers.soon,
}

function setAlarm(dueMs: number): void {
  clearTimeout(alarm)
  alarmMs = dueMs
  alarm = setTimeout(runDue, Math.min(Math.max(1, Math.ceil(dueMs - performance.now())), delayMsMax))
}

/** Runs the timers that are due now. As in Node, a timer that one of them sets waits for the next turn of the event loop. */
function runDue(): void {
  alarm = undefined
  runEarliest(performance.now())
}

/** Runs the earliest timer if it is due, and then continues with the next. Otherwise, makes sure that the alarm is set for it. */
function runEarliest(nowMs: number): void {
  const first = heap[0]
  if (first === undefined) return
  // Even right after the alarm, nothing may be due: Node counts whole milliseconds, so the alarm may be a fraction early.
  if (first.dueMs > nowMs) {
    if (alarm === undefined || first.dueMs < alarmMs) setAlarm(first.dueMs)
    return
  }
  remove(first)
  // As in Node, the promises of this timer must run before the next timer. A `nextTick` from a microtask runs after all microtasks.
  queueMicrotask(() => process.nextTick(runEarliest, nowMs))
  first.callback()
}

function remove(timer: Timer): void {
  if (timer.index < 0) return
  const last = heap.pop() as Timer
  if (last !== timer) placeInHeap(last, timer.index)
  timer.index = -1
  // Otherwise a cancelled timer would keep the process alive.
  if (heap.length === 0) alarm?.unref()
}

/** Puts the timer into the free heap slot `from`, or as far above or below it as its time requires. */
function placeInHeap(timer: Timer, from: number): void {
  let at = from
  for (let next = findNextIndex(timer, at); next !== at; next = findNextIndex(timer, at)) {
    const other = heap[next] as Timer
    heap[at] = other
    other.index = at
    heap[next] = timer
    at = next
  }
  heap[at] = timer
  timer.index = at
}

/** Returns where the timer has to move from `at`: to a later parent, to its earliest child if that is earlier, or nowhere (`at`). */
function findNextIndex({ dueMs }: Timer, at: number): number {
  const parent = (at - 1) >> 1
  if (at > 0 && dueMs < dueMsAt(parent)) return parent
  const child = dueMsAt(2 * at + 2) < dueMsAt(2 * at + 1) ? 2 * at + 2 : 2 * at + 1
  return dueMsAt(child) < dueMs ? child : at
}

const dueMsAt = (index: number): number => (index < heap.length ? (heap[index] as Timer).dueMs : Number.POSITIVE_INFINITY)
