import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import { reasonOf } from '../../base/failures.ts'
import { createGap, type Gap } from '../../contract/coverage.ts'

/** A busy transactional producer always has a transaction open. One that ends within this time is not reported. */
export const shortTransactionMs = 500
/** A followed partition normally responds twice a second. */
const silenceMs = 5_000

interface Offsets {
  readonly from: number
  /** Exclusive. */
  readonly to: number
}

interface PartitionState {
  /** The end of the offsets that the result is about. */
  to?: number
  deleted?: Offsets
  /** From the last stable offset to the high watermark, and since when the former has not moved. */
  held?: (Offsets & { readonly sinceMs: number }) | undefined
  failure?: Gap | undefined
  /** Only for followed partitions. */
  respondedAtMs?: number
}

/** Turns what a reader observes about the partitions of a topic into gaps. */
export class PartitionGaps {
  readonly #nowMs: () => number
  readonly #partitions = new Map<number, PartitionState>()

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /** Records from this offset on are not expected. */
  expectUntil(partition: number, offset: number): void {
    const state = this.#stateOf(partition)
    state.to = Math.min(offset, state.to ?? offset)
  }

  expectResponses(partition: number): void {
    this.#stateOf(partition).respondedAtMs ??= this.#nowMs()
  }

  noteDeleted(partition: number, from: number, to: number): void {
    const state = this.#stateOf(partition)
    if (from >= to) return
    // Pages may request the same offsets repeatedly, so the ranges are united instead of added up.
    state.deleted = { from: Math.min(from, state.deleted?.from ?? from), to: Math.max(to, state.deleted?.to ?? to) }
  }

  /** For a transaction whose end the caller has already waited for. */
  noteHeld(partition: number, { from, to }: Offsets): void {
    this.#stateOf(partition).held = { from, to, sinceMs: Number.NEGATIVE_INFINITY }
  }

  noteResponse(partition: number, readableEnd: number, highWatermark: number): void {
    const state = this.#stateOf(partition)
    const sinceMs = state.held?.from === readableEnd ? state.held.sinceMs : this.#nowMs()
    state.held = readableEnd < highWatermark ? { from: readableEnd, to: highWatermark, sinceMs } : undefined
    state.failure = undefined
    if (state.respondedAtMs !== undefined) state.respondedAtMs = this.#nowMs()
  }

  noteFailure(partition: number, error: unknown): void {
    this.#stateOf(partition).failure = toReadGap(error, [partition])
  }

  /** Returns one gap for each partition and reason. */
  list(): Gap[] {
    const nowMs = this.#nowMs()
    const gaps: Gap[] = []
    for (const [partition, { to = Number.POSITIVE_INFINITY, deleted, held, failure, respondedAtMs }] of this.#partitions) {
      const partitions = [partition]
      if (failure !== undefined) gaps.push(failure)
      else if (nowMs - (respondedAtMs ?? nowMs) > silenceMs) gaps.push(toReadGap(new KafkaClientError('TIMED_OUT'), partitions))
      if (deleted !== undefined) gaps.push(createGap('deleted', { partitions, records: deleted.to - deleted.from }))
      if (held !== undefined && held.from < to && nowMs - held.sinceMs > shortTransactionMs)
        gaps.push(createGap('open-transaction', { partitions, records: Math.min(held.to, to) - held.from }))
    }
    return gaps
  }

  #stateOf(partition: number): PartitionState {
    const state = this.#partitions.get(partition) ?? {}
    this.#partitions.set(partition, state)
    return state
  }
}

/** Describes partitions that could not be read because of this error. */
export function toReadGap(error: unknown, partitions: readonly number[]): Gap {
  const isThrottled = (it: unknown) => it instanceof KafkaClientError && it.code === 'THROTTLING_QUOTA_EXCEEDED'
  return isThrottled(error) || (error instanceof Error && isThrottled(error.cause))
    ? createGap('throttled', { partitions })
    : createGap('unreachable', { partitions, detail: reasonOf(error) })
}
