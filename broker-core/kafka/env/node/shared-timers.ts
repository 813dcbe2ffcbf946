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
let alarm: NodeJS.Timeout | undefined
let alarmMs = Number.POSITIVE_INFINITY
let lastSetMs = 0

/**
 * Timers for the thread of a broker. Nearly every request sets a deadline and cancels it a moment later, so all of them share one timer of
 * Node's, which is left running when they are cancelled. Not for threads of other programs, whose tests may replace `setTimeout` for a while.
 */
export const sharedTimers: Timers = {
  after(delayMs, callback) {
    // Timers with the same delay fire in the order in which they were set, even if the clock has not moved.
    lastSetMs = Math.max(performance.now(), lastSetMs + 1e-5)
    const timer: Timer = { dueMs: lastSetMs + (delayMs > 0 ? delayMs : 0), callback, index: heap.length }
    heap.push(timer)
    settle(timer, timer.index)
    if (alarm === undefined || timer.dueMs < alarmMs) setAlarm(timer.dueMs)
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

/** As in Node, the promises of one timer run before the next timer, and a timer that is set meanwhile waits for the next turn. */
function runDue(): void {
  alarm = undefined
  runFirst(performance.now())
}

function runFirst(nowMs: number): void {
  const first = heap[0]
  if (first === undefined) return
  // Node counts whole milliseconds, so the alarm may be a fraction early.
  if (first.dueMs > nowMs) return alarm === undefined || first.dueMs < alarmMs ? setAlarm(first.dueMs) : undefined
  remove(first)
  // A `nextTick` that is queued from a microtask runs after all other microtasks.
  queueMicrotask(() => process.nextTick(runFirst, nowMs))
  first.callback()
}

function remove(timer: Timer): void {
  if (timer.index < 0) return
  const last = heap.pop() as Timer
  if (last !== timer) settle(last, timer.index)
  timer.index = -1
  // Otherwise a cancelled timer would keep the process alive.
  if (heap.length === 0) alarm?.unref()
}

/** Puts the timer into the free heap slot `from`, or as far above or below it as its time requires. */
function settle(timer: Timer, from: number): void {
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

function findNextIndex({ dueMs }: Timer, at: number): number {
  const parent = (at - 1) >> 1
  if (at > 0 && dueMs < dueMsAt(parent)) return parent
  const child = dueMsAt(2 * at + 2) < dueMsAt(2 * at + 1) ? 2 * at + 2 : 2 * at + 1
  return dueMsAt(child) < dueMs ? child : at
}

const dueMsAt = (index: number): number => (index < heap.length ? (heap[index] as Timer).dueMs : Number.POSITIVE_INFINITY)
