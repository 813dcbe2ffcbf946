/** An async queue with backpressure: `push` waits while the queue is full. */
export interface BoundedQueue<Item> {
  /** Resolves once there is room for the next item or the signal aborts. */
  push(item: Item, signal: AbortSignal): Promise<void>
  /** Call after the last item. The reader still gets the remaining items, then the error, if any. */
  end(error?: unknown): void
  read(): AsyncGenerator<Item, void>
}

export function createBoundedQueue<Item>(capacity: number): BoundedQueue<Item> {
  const items: Item[] = []
  // Set once the queue has ended.
  let ending: { readonly error: unknown } | undefined
  let wakeReader = (): void => undefined
  let wakeWriter = (): void => undefined
  return {
    async push(item, signal) {
      items.push(item)
      wakeReader()
      if (items.length < capacity || signal.aborted) return
      await new Promise<void>(resolve => {
        wakeWriter = resolve
        signal.addEventListener('abort', () => resolve(), { once: true })
      })
    },
    end(error) {
      ending ??= { error }
      wakeReader()
    },
    async *read() {
      for (;;) {
        while (items.length > 0) {
          yield items.shift() as Item
          wakeWriter()
        }
        if (ending !== undefined) break
        await new Promise<void>(resolve => {
          wakeReader = resolve
        })
      }
      if (ending.error !== undefined) throw ending.error
    },
  }
}
