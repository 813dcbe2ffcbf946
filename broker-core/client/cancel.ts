import type { Timers } from '../kafka/env/clock.ts'
import { KafkaClientError } from './client-error.ts'

/** The part of an AbortSignal that the client uses, so that any platform's signal can be passed. */
export interface CancelSignal {
  readonly aborted: boolean
  addEventListener(type: 'abort', listener: () => void): void
  removeEventListener(type: 'abort', listener: () => void): void
}

export function throwIfCancelled(signal: CancelSignal | undefined): void {
  if (signal?.aborted) throw new KafkaClientError('CANCELLED')
}

/**
 * Each signal gets a single abort handler, which calls all our listeners. Platforms warn of a leak from the eleventh handler on, and
 * reading a topic with a hundred partitions would need more.
 */
const listenersBySignal = new WeakMap<CancelSignal, Set<() => void>>()
const abortHandlers = new WeakMap<CancelSignal, () => void>()

/** Runs `listener` when the signal aborts. Returns a function that removes the listener. */
export function onCancel(signal: CancelSignal, listener: () => void): () => void {
  const listeners = listenersBySignal.get(signal) ?? startListening(signal)
  listeners.add(listener)
  return () => {
    listeners.delete(listener)
    const handler = abortHandlers.get(signal)
    // The last listener removes the shared handler. If the signal no longer maps to this set, that has already happened.
    if (listeners.size > 0 || listenersBySignal.get(signal) !== listeners || handler === undefined) return
    listenersBySignal.delete(signal)
    signal.removeEventListener('abort', handler)
  }
}

function startListening(signal: CancelSignal): Set<() => void> {
  const listeners = new Set<() => void>()
  const notify = (): void => {
    listenersBySignal.delete(signal)
    signal.removeEventListener('abort', notify)
    for (const listener of [...listeners]) listener()
  }
  listenersBySignal.set(signal, listeners)
  abortHandlers.set(signal, notify)
  signal.addEventListener('abort', notify)
  return listeners
}

/** Resolves with `promise`, or rejects with CANCELLED as soon as the signal aborts. The work behind the promise may continue. */
export function orCancelled<T>(promise: Promise<T>, signal: CancelSignal | undefined): Promise<T> {
  if (signal === undefined) return promise
  if (signal.aborted) {
    promise.catch(() => undefined)
    return Promise.reject(new KafkaClientError('CANCELLED'))
  }
  return new Promise((resolve, reject) => {
    const stopWaiting = onCancel(signal, () => reject(new KafkaClientError('CANCELLED')))
    promise.then(resolve, reject).finally(stopWaiting)
  })
}

/** Waits for `delayMs`. Rejects with CANCELLED if the signal aborts. */
export function pause(timers: Timers, delayMs: number, signal?: CancelSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) return reject(new KafkaClientError('CANCELLED'))
    const onAbort = (): void => {
      cancelTimer()
      reject(new KafkaClientError('CANCELLED'))
    }
    const stopWaiting = signal === undefined ? () => {} : onCancel(signal, onAbort)
    const cancelTimer = timers.after(delayMs, () => {
      stopWaiting()
      resolve()
    })
  })
}
