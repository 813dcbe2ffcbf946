// The watchers of one broker's live list of requests. A watcher is a view that polls for the requests of the clients that it has selected.
// Its first poll adds it to the set. It expires when its polls stop, so a view that was closed needs no cleanup. Times are monotonic.
import { type RecordedRequests, type RequestSender, Watcher } from './watcher.ts'

/** Beyond this limit, the oldest watcher is dropped and has to start over. */
const watchersMax = 16

export class WatcherSet {
  /** By watcher id, oldest first. */
  readonly #watchers = new Map<number, Watcher>()

  get size(): number {
    return this.#watchers.size
  }

  /** Returns what was recorded for a watcher since its last poll. A new watcher selects the clients with these keys, or all for null. */
  poll(watcherId: number, keys: readonly string[] | null, nowMs: number): RecordedRequests {
    this.#removeExpired(nowMs)
    const watcher = this.#watchers.get(watcherId) ?? new Watcher(keys, nowMs)
    this.#watchers.set(watcherId, watcher)
    const oldestIdsBeyondLimit = [...this.#watchers.keys()].slice(0, -watchersMax)
    for (const id of oldestIdsBeyondLimit) this.remove(id)
    return watcher.take(nowMs)
  }

  remove(watcherId: number): void {
    this.#watchers.delete(watcherId)
  }

  /**
   * Offers a request to the watchers that have selected its sender, and returns those that admit it. Each admits only a limited rate, and
   * prefers *quiet* connections, which send little. This runs for every request, so it returns undefined instead of an empty array.
   */
  admit(sender: RequestSender, isQuiet: boolean, nowMs: number): Watcher[] | undefined {
    let admitting: Watcher[] | undefined
    for (const watcher of this.#watchers.values()) {
      if (watcher.isExpired(nowMs)) {
        this.#removeExpired(nowMs)
      } else if (watcher.wants(sender) && watcher.tryAdmit(isQuiet)) {
        admitting ??= []
        admitting.push(watcher)
      }
    }
    return admitting
  }

  #removeExpired(nowMs: number): void {
    for (const [id, watcher] of this.#watchers) if (watcher.isExpired(nowMs)) this.remove(id)
  }
}
