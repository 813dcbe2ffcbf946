import { EventEmitter, once } from 'node:events'
import { heldBytesMax, itemRowsMax, type TailQueue } from '../search/tail-queue.ts'

/** The queues are trimmed to this total once they have twice as many records, so that trimming is rare. */
const keptRowsMax = 10_000

/** Shares the memory and the items of a tail among its topics' queues. Only the longest queues ever wait or are trimmed. */
export class TailBacklog<Topic extends { readonly queue: TailQueue }> {
  /** The topics that have something to report, with what they contribute to the totals. */
  readonly #changed = new Map<Topic, { readonly rows: number; readonly bytes: number }>()
  readonly #events = new EventEmitter().setMaxListeners(0)
  readonly #isLossless: boolean
  #rows = 0
  #bytes = 0

  /** A lossless backlog is never trimmed. It is full instead. */
  constructor({ isLossless = false }: { readonly isLossless?: boolean | undefined } = {}) {
    this.#isLossless = isLossless
  }

  get hasRows(): boolean {
    return this.#rows > 0
  }

  get heldBytes(): number {
    return this.#bytes
  }

  get isFull(): boolean {
    return this.#bytes > heldBytesMax || (this.#isLossless && this.#rows > keptRowsMax)
  }

  async waitForRoom(signal: AbortSignal): Promise<void> {
    while (this.isFull) await once(this.#events, 'taken', { signal })
  }

  noteChange(topic: Topic): void {
    this.#recount(topic)
    if (this.#isLossless || this.#rows <= 2 * Math.max(keptRowsMax, this.#changed.size)) return
    const share = this.#findFairShare(keptRowsMax)
    for (const other of this.#changed.keys()) {
      other.queue.skipOldest(other.queue.records.length - share)
      this.#recount(other)
    }
  }

  /** Calls `take` for each topic of the next item, to remove at most `rowsMax` records from its queue. */
  takeEach<Taken>(take: (topic: Topic, rowsMax: number) => Taken): Taken[] {
    const share = this.#findFairShare(itemRowsMax)
    const taken = [...this.#changed.keys()].slice(0, itemRowsMax).map(topic => {
      const result = take(topic, share)
      const counts = this.#recount(topic)
      this.#changed.delete(topic)
      if (counts.rows > 0) this.#changed.set(topic, counts)
      return result
    })
    this.#events.emit('taken')
    return taken
  }

  #recount(topic: Topic) {
    const earlier = this.#changed.get(topic)
    const counts = { rows: topic.queue.records.length, bytes: topic.queue.heldBytes }
    this.#rows += counts.rows - (earlier?.rows ?? 0)
    this.#bytes += counts.bytes - (earlier?.bytes ?? 0)
    this.#changed.set(topic, counts)
    return counts
  }

  /** Returns the highest limit per queue with which all of them fit into `total`, but at least 1. */
  #findFairShare(total: number): number {
    const lengths = [...this.#changed.values()].map(it => it.rows).sort((a, b) => a - b)
    let remaining = total
    for (const [index, length] of lengths.entries()) {
      const share = Math.floor(remaining / (lengths.length - index))
      if (length > share) return Math.max(1, share)
      remaining -= length
    }
    return total
  }
}
