// Hands out producer ids that were never used in the cluster (IDEM-01 in docs/rules). The broker takes them from a block of consecutive
// ids, and requests the next block from the controller (AllocateProducerIds) when the current one is used up.

import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { ProducerIdBlocks } from '../ports.ts'

export class ProducerIdAllocator {
  readonly #blocks: ProducerIdBlocks
  #nextId = 0
  #remainingIds = 0
  /** The request for a new block while it is in flight. All callers share it. */
  #pendingRefill: Promise<boolean> | undefined

  constructor(blocks: ProducerIdBlocks) {
    this.#blocks = blocks
  }

  /** Returns a new producer id. If the controller provides no block, it returns an error after which clients try again. */
  async next(): Promise<number | KafkaErrorName> {
    // This is a loop because other callers may use up the new block first.
    while (this.#remainingIds === 0) {
      this.#pendingRefill ??= this.#refill()
      const isRefilled = await this.#pendingRefill
      if (!isRefilled) return 'COORDINATOR_LOAD_IN_PROGRESS'
    }
    this.#remainingIds--
    return this.#nextId++
  }

  /** Resolves with false if the request for a block fails. */
  async #refill(): Promise<boolean> {
    try {
      const block = await this.#blocks.allocate()
      this.#nextId = block.firstProducerId
      this.#remainingIds = block.length
      return true
    } catch {
      // `allocate` has already logged the reason.
      return false
    } finally {
      this.#pendingRefill = undefined
    }
  }
}
