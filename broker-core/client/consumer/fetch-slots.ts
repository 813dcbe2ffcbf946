// Limits a consumer's parallel Fetch requests to each broker. A Fetch request may wait at the broker until records arrive, and blocks
// its connection meanwhile. So each broker has a few *slots*, each with its own connection: while one request is waiting, the other
// slots can fetch further partitions.

/** The slot numbers, which are the same for every broker. */
const slots: readonly number[] = [0, 1, 2]

export class FetchSlots {
  readonly #connectionNamePrefix: string
  readonly #busySlotsByBroker = new Map<number, Set<number>>()

  constructor(connectionNamePrefix: string) {
    this.#connectionNamePrefix = connectionNamePrefix
  }

  hasFreeSlot(brokerId: number): boolean {
    const busyCount = this.#busySlotsByBroker.get(brokerId)?.size ?? 0
    return busyCount < slots.length
  }

  /** Occupies the broker's lowest free slot, and returns its number. The caller has checked `hasFreeSlot`. */
  acquire(brokerId: number): number {
    const busySlots = this.#busySlotsByBroker.get(brokerId) ?? new Set<number>()
    this.#busySlotsByBroker.set(brokerId, busySlots)
    const slot = slots.find(it => !busySlots.has(it)) ?? 0
    busySlots.add(slot)
    return slot
  }

  release(brokerId: number, slot: number): void {
    this.#busySlotsByBroker.get(brokerId)?.delete(slot)
  }

  /** The client keeps a separate connection to a broker for each name. */
  formatConnectionName(slot: number): string {
    return `${this.#connectionNamePrefix} ${slot}`
  }

  listConnectionNames(): readonly string[] {
    return slots.map(slot => this.formatConnectionName(slot))
  }
}
