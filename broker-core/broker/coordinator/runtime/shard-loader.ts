// Rebuilds a coordinator's state from one partition of its internal topic, such as `__consumer_offsets`. The coordinator's state machine
// decodes each record into a *fact*, which is one change of the state, and applies it with `evolve`.
// The log is read in steps, and the event loop gets a turn after each, so that a long log does not block the broker.

import { assert } from '../../../kafka/base/assert.ts'
import type { Timers } from '../../../kafka/env/clock.ts'
import type { Compression } from '../../../kafka/env/codec.ts'
import type { FactLog } from '../ports.ts'
import { factsIn } from './fact-reader.ts'
import type { Machine } from './machine.ts'

interface ShardLoaderOptions<State, Fact> {
  readonly log: FactLog
  readonly machine: Pick<Machine<State, never, Fact, never>, 'decode' | 'evolve'>
  /** The empty state, which is changed in place. */
  readonly state: State
  readonly ports: { readonly timers: Timers; readonly compression: Compression }
  /** How many bytes of the log one step reads. */
  readonly stepBytes: number
  /** True once the broker has lost the leadership of the partition. Loading then stops, and `onLoaded` is never called. */
  isCancelled(): boolean
  /** Called at the end of the log, with the number of records that were skipped because their type is unknown. */
  onLoaded(unknownRecordCount: number): void
}

/** How long loading waits when a file of the log is temporarily locked. */
const lockedLogRetryMs = 200

export class ShardLoader<State, Fact> {
  readonly #options: ShardLoaderOptions<State, Fact>
  #unknownRecordCount = 0

  constructor(options: ShardLoaderOptions<State, Fact>) {
    this.#options = options
  }

  /** An empty log is completely loaded before this returns. */
  start(): void {
    this.#loadStep(this.#options.log.logStartOffset)
  }

  #loadStep(fromOffset: number): void {
    const { log, ports, stepBytes } = this.#options
    if (this.#options.isCancelled()) return
    const read = log.read(fromOffset, stepBytes)
    // A disk failure during the read ends the leadership before `read` returns.
    if (this.#options.isCancelled()) return
    if (read === undefined) {
      // The disk has not failed, so a file is locked for the moment.
      ports.timers.after(lockedLogRetryMs, () => this.#loadStep(fromOffset))
    } else if (read.chunks.length === 0) {
      this.#options.onLoaded(this.#unknownRecordCount)
    } else {
      const { chunks, nextOffset } = read
      for (const chunk of chunks) this.#applyChunk(chunk)
      assert(nextOffset > fromOffset, 'a log that has data moves forward')
      ports.timers.soon(() => this.#loadStep(nextOffset))
    }
  }

  #applyChunk(chunk: Uint8Array): void {
    const { machine, state, ports } = this.#options
    for (const { persisted, timestampMs } of factsIn(chunk, ports.compression)) {
      const fact = machine.decode(persisted, timestampMs)
      if (fact === undefined) this.#unknownRecordCount++
      else machine.evolve(state, fact)
    }
  }
}
