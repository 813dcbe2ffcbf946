import { Fifo } from '../../kafka/base/fifo.ts'
import type { CancelTimer, Clock, Timers } from '../../kafka/env/clock.ts'
import { KafkaClientError } from '../client-error.ts'

/** A record that cannot be added to a batch yet. */
export interface BlockedRecord {
  readonly topic: string
  readonly bytes: number
  /** Adds the record to a batch. */
  append(): void
  fail(error: KafkaClientError): void
}

interface Entry {
  readonly record: BlockedRecord
  /** When `max.block.ms` runs out. */
  readonly untilMs: number
}

export interface BlockedRecordsOptions {
  readonly clock: Pick<Clock, 'monotonicMs'>
  readonly timers: Timers
  /** Resolves when the partitions of the topic are known. */
  readonly lookUp: (topic: string) => Promise<unknown>
  readonly hasRoomFor: (bytes: number) => boolean
  /** Called when a record has to wait for memory, so that the producer sends its batches and frees some. */
  readonly onFull: () => void
}

/**
 * Holds the records for which Java's `send()` would block, and keeps their order. A record waits first for its topic's metadata, and
 * then for room in `buffer.memory`, for at most `max.block.ms`. Beyond a total of `bytesMax`, further records are rejected immediately.
 */
export class BlockedRecords {
  readonly #options: BlockedRecordsOptions
  readonly #maxBlockMs: number
  readonly #bytesMax: number
  /** By topic. */
  readonly #waitingForMetadata = new Map<string, Entry[]>()
  readonly #waitingForMemory = new Fifo<Entry>()
  #blockedBytes = 0
  #cancelTimer: CancelTimer | undefined
  #emptyListeners: (() => void)[] = []

  constructor(limits: { readonly maxBlockMs: number; readonly bytesMax: number }, options: BlockedRecordsOptions) {
    this.#options = options
    this.#maxBlockMs = limits.maxBlockMs
    this.#bytesMax = limits.bytesMax
  }

  /** Whether a new record of this topic has to wait as well, so that it does not overtake blocked ones. */
  isBusy(topic: string): boolean {
    return this.#waitingForMemory.length > 0 || this.#waitingForMetadata.has(topic)
  }

  isWaitingForMemory(): boolean {
    return this.#waitingForMemory.length > 0
  }

  add(record: BlockedRecord, isTopicKnown: boolean): void {
    if (this.#blockedBytes > 0 && this.#blockedBytes + record.bytes > this.#bytesMax) {
      const detail = 'too many records wait for room in buffer.memory: await the promises of earlier ones first'
      return record.fail(new KafkaClientError('OVERLOADED', { topic: record.topic }, detail))
    }
    const entry: Entry = { record, untilMs: this.#options.clock.monotonicMs() + this.#maxBlockMs }
    this.#blockedBytes += record.bytes
    const earlierEntries = this.#waitingForMetadata.get(record.topic)
    if (earlierEntries !== undefined) earlierEntries.push(entry)
    else if (isTopicKnown) this.#appendOrWaitForMemory(entry)
    else {
      this.#waitingForMetadata.set(record.topic, [entry])
      void this.#lookUp(record.topic)
    }
  }

  async #lookUp(topic: string): Promise<void> {
    let failure: KafkaClientError | undefined
    try {
      await this.#options.lookUp(topic)
    } catch (error) {
      failure = error instanceof KafkaClientError ? error : new KafkaClientError('UNKNOWN_SERVER_ERROR', { topic }, String(error))
    }
    const entries = this.#waitingForMetadata.get(topic) ?? []
    this.#waitingForMetadata.delete(topic)
    for (const entry of entries) {
      if (failure === undefined) this.#appendOrWaitForMemory(entry)
      else this.#reject(entry, failure)
    }
    this.#resolveIfEmpty()
  }

  #appendOrWaitForMemory(entry: Entry): void {
    if (this.#waitingForMemory.length === 0 && this.#options.hasRoomFor(entry.record.bytes)) return this.#append(entry)
    this.#waitingForMemory.push(entry)
    if (this.#waitingForMemory.length === 1) this.#options.onFull()
    this.#scheduleTimeout()
  }

  /** Called when memory has been freed. */
  retry(): void {
    for (let entry = this.#waitingForMemory.first(); entry !== undefined; entry = this.#waitingForMemory.first()) {
      if (!this.#options.hasRoomFor(entry.record.bytes)) break
      this.#waitingForMemory.shift()
      this.#append(entry)
    }
    if (this.#waitingForMemory.length === 0) this.#cancelTimeout()
    this.#resolveIfEmpty()
  }

  #append({ record }: Entry): void {
    this.#blockedBytes -= record.bytes
    record.append()
  }

  #reject({ record }: Entry, reason: KafkaClientError): void {
    this.#blockedBytes -= record.bytes
    record.fail(reason)
  }

  /** Starts the timer for the first record that is waiting for memory, unless it is already running. One timer serves all records. */
  #scheduleTimeout(): void {
    const first = this.#waitingForMemory.first()
    if (first === undefined || this.#cancelTimer !== undefined) return
    this.#cancelTimer = this.#options.timers.after(Math.max(0, first.untilMs - this.#options.clock.monotonicMs()), () => {
      this.#cancelTimer = undefined
      this.#rejectExpired()
      this.#scheduleTimeout()
    })
  }

  #cancelTimeout(): void {
    this.#cancelTimer?.()
    this.#cancelTimer = undefined
  }

  #rejectExpired(): void {
    const nowMs = this.#options.clock.monotonicMs()
    const detail = `buffer.memory stayed full for ${this.#maxBlockMs} ms (max.block.ms)`
    // `clear` empties the queue and returns its entries. Those with time left are put back.
    for (const entry of this.#waitingForMemory.clear()) {
      if (entry.untilMs > nowMs) this.#waitingForMemory.push(entry)
      else this.#reject(entry, new KafkaClientError('REQUEST_TIMED_OUT', { topic: entry.record.topic }, detail))
    }
    this.#resolveIfEmpty()
  }

  /** Resolves when no record is blocked any more, because all have been added to a batch or rejected. */
  async emptied(): Promise<void> {
    if (this.#blockedBytes > 0) await new Promise<void>(resolve => this.#emptyListeners.push(resolve))
  }

  #resolveIfEmpty(): void {
    if (this.#blockedBytes > 0) return
    for (const resolve of this.#emptyListeners.splice(0)) resolve()
  }

  /** Rejects all blocked records. */
  clear(reason: KafkaClientError): void {
    this.#cancelTimeout()
    const all = [
      ...this.#waitingForMemory.clear(),
      ...[...this.#waitingForMetadata.values()].flatMap(entries => entries.splice(0)),
    ]
    for (const entry of all) this.#reject(entry, reason)
    this.#resolveIfEmpty()
  }
}
