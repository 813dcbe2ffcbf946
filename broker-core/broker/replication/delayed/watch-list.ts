/** Functions to call when something changes. Calls are synchronous; functions may be added or removed meanwhile. */
export class WatchList {
  readonly #watchers = new Set<() => void>()

  join(watcher: () => void): void {
    this.#watchers.add(watcher)
  }

  leave(watcher: () => void): void {
    this.#watchers.delete(watcher)
  }

  get size(): number {
    return this.#watchers.size
  }

  notify(): void {
    if (this.#watchers.size === 0) return
    for (const watcher of [...this.#watchers]) watcher()
  }
}
