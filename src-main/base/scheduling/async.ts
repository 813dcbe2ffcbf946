import { setImmediate } from 'node:timers/promises'

/** The main process serves all windows, so long-running work is split into time slices of about this length. */
const timeSliceMs = 8

/** Returns a function to call frequently during long-running work. It yields to the event loop when the time slice is used up. */
export function createYielder(signal?: AbortSignal): () => Promise<void> {
  let sinceMs = performance.now()
  return async () => {
    if (performance.now() - sinceMs < timeSliceMs) return
    await setImmediate()
    signal?.throwIfAborted()
    sinceMs = performance.now()
  }
}

/** A promise with functions to resolve and reject it. */
export function deferred<T>() {
  let resolve!: (value: T) => void
  let reject!: (error: Error) => void
  const promise = new Promise<T>((onResolve, onReject) => {
    resolve = onResolve
    reject = onReject
  })
  return { promise, resolve, reject }
}

/** Closes something and ignores errors, because it is no longer needed. */
export async function closeQuietly(what: { close(): Promise<void> } | undefined): Promise<void> {
  await what?.close().catch(() => undefined)
}

/** Runs `action` for all items, at most `concurrency` at a time. The results are in the order of the items. */
export async function mapConcurrently<T, R>(
  items: readonly T[],
  concurrency: number,
  action: (item: T) => Promise<R>,
): Promise<R[]> {
  const results: R[] = []
  let next = 0
  const worker = async () => {
    while (next < items.length) {
      const index = next
      next += 1
      results[index] = await action(items[index] as T)
    }
  }
  await Promise.all(Array.from({ length: Math.min(concurrency, items.length) }, worker))
  return results
}
