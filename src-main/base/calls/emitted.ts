import { setMaxListeners } from 'node:events'
import { FailureError } from '../../contract/failure.ts'

/** Combines the last queued item and a new one into a single item. Returns undefined if both must be kept. */
export type Merge<Item> = (previous: Item, next: Item) => Item | undefined

/** A `Merge` that keeps only the newer item. Suits progress reports, where each one supersedes the last. */
export const keepNewestItem = <Item>(_previous: Item, next: Item): Item => next

/**
 * Runs `work`, and yields the items that it emits. Items are queued while the reader is busy, and `merge` can keep that queue short. If the
 * reader stops early, the work is cancelled, and the generator waits for it to end.
 */
export async function* streamEmitted<Item>(
  signal: AbortSignal,
  work: (emit: (item: Item) => void, signal: AbortSignal) => Promise<void>,
  merge: Merge<Item> = () => undefined,
): AsyncGenerator<Item, void> {
  const queue: Item[] = []
  const readerLeft = new AbortController()
  const workSignal = AbortSignal.any([signal, readerLeft.signal])
  // One call can send requests to many brokers, and each of them adds a listener. This disables Node's warning about a leak.
  setMaxListeners(0, signal, workSignal)
  const state = { isOver: false }
  let wakeReader = () => {}
  const emit = (item: Item) => {
    const merged = queue.length === 0 ? undefined : merge(queue.at(-1) as Item, item)
    if (merged !== undefined) queue.pop()
    queue.push(merged ?? item)
    wakeReader()
  }
  const workResult = work(emit, workSignal).finally(() => {
    state.isOver = true
    wakeReader()
  })
  // This prevents an unhandled rejection. The error is thrown below, once the queue is empty.
  workResult.catch(() => undefined)
  try {
    while (queue.length > 0 || !state.isOver) {
      if (queue.length > 0) yield queue.shift() as Item
      else await new Promise<void>(resolve => (wakeReader = resolve))
    }
    await workResult
  } finally {
    readerLeft.abort(new FailureError({ code: 'CANCELLED', message: 'cancelled' }))
    await workResult.catch(() => undefined)
  }
}
