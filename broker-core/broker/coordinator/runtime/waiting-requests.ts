import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'

interface Waiter {
  resolve(value: unknown): void
  reject(error: KafkaErrorName): void
}

/**
 * The requests that are waiting for a coordinator's response. Each is identified by a number, its ticket, and gets only the first
 * response or error for that ticket.
 */
export class WaitingRequests {
  readonly #waiters = new Map<number, Waiter>()
  #lastTicket = 0

  get size(): number {
    return this.#waiters.size
  }

  /** Returns the ticket. */
  add(waiter: Waiter): number {
    this.#waiters.set(++this.#lastTicket, waiter)
    return this.#lastTicket
  }

  respond(ticket: number, value: unknown): void {
    const waiter = this.#waiters.get(ticket)
    this.#waiters.delete(ticket)
    waiter?.resolve(value)
  }

  reject(ticket: number, error: KafkaErrorName): void {
    const waiter = this.#waiters.get(ticket)
    this.#waiters.delete(ticket)
    waiter?.reject(error)
  }

  rejectAll(error: KafkaErrorName): void {
    for (const ticket of [...this.#waiters.keys()]) this.reject(ticket, error)
  }
}
