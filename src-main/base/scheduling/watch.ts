// Two ways to pass changes to many readers of different speed, both with bounded memory: `Watched` for a value, and `Feed` for events.

/** A value whose changes can be followed. Only the newest value is kept, so a slow reader misses the values in between. */
export interface Watched<T> {
  readonly value: T
  set(value: T): void
  /** Yields the current value immediately, then the newest value after each change, until the signal aborts. */
  read(signal: AbortSignal): AsyncGenerator<T, void>
}

export function watched<T>(initial: T): Watched<T> {
  let value = initial
  let version = 0
  const changes = createNotifier()
  return {
    get value() {
      return value
    },
    set(next) {
      value = next
      version += 1
      changes.notify()
    },
    async *read(signal) {
      let yieldedVersion: number | undefined
      while (!signal.aborted) {
        if (yieldedVersion !== version) {
          yieldedVersion = version
          yield value
        } else await changes.next(signal)
      }
    },
  }
}

/** Yields immediately, and then after any of the sources has changed, until the signal aborts. */
export async function* readChanges(
  sources: readonly Pick<Watched<unknown>, 'read'>[],
  signal: AbortSignal,
): AsyncGenerator<void, void> {
  // The value is not used. Setting it just wakes up the reader below.
  const changes = watched(undefined)
  const ended = new AbortController()
  const readSignal = AbortSignal.any([signal, ended.signal])
  const forward = async (source: (typeof sources)[number]) => {
    for await (const _ of source.read(readSignal)) changes.set(undefined)
  }
  for (const source of sources) void forward(source)
  try {
    yield* changes.read(readSignal)
  } finally {
    ended.abort()
  }
}

/** Keeps the most recent items and gives them to every new reader. A reader that falls too far behind misses the oldest ones. */
export interface Feed<T> {
  push(item: T): void
  readonly items: readonly T[]
  /** The number of items ever pushed. `items` contains the last of them. */
  readonly pushed: number
  /**
   * Yields the kept items immediately, then each new one, until the signal aborts. With `from`,
   * the first `from` items ever pushed are left out.
   */
  read(signal: AbortSignal, from?: number): AsyncGenerator<T, void>
}

export function feed<T>(capacity: number): Feed<T> {
  let items: T[] = []
  let pushedCount = 0
  const changes = createNotifier()
  return {
    push(item) {
      items.push(item)
      pushedCount += 1
      // Remove old items rarely, so that a push stays cheap.
      if (items.length >= capacity * 2) items = items.slice(-capacity)
      changes.notify()
    },
    get items() {
      return items.slice(-capacity)
    },
    get pushed() {
      return pushedCount
    },
    async *read(signal, from) {
      let nextIndex = from ?? Math.max(0, pushedCount - capacity)
      while (!signal.aborted) {
        // `nextIndex` counts all items ever pushed. A reader whose next item has been dropped continues with the oldest that is left.
        const droppedCount = pushedCount - items.length
        nextIndex = Math.max(nextIndex, droppedCount)
        if (nextIndex < pushedCount) {
          yield items[nextIndex - droppedCount] as T
          nextIndex += 1
        } else await changes.next(signal)
      }
    },
  }
}

function createNotifier(): { notify(): void; next(signal: AbortSignal): Promise<void> } {
  const waiters = new Set<() => void>()
  return {
    notify() {
      for (const wake of [...waiters]) wake()
    },
    next(signal) {
      return new Promise(resolve => {
        const wake = () => {
          waiters.delete(wake)
          signal.removeEventListener('abort', wake)
          resolve()
        }
        if (signal.aborted) return resolve()
        waiters.add(wake)
        signal.addEventListener('abort', wake, { once: true })
      })
    },
  }
}
