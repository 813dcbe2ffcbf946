// A *gap* tells the user that a result lacks some records of a topic, and why: a partition was unreachable or throttled, records were
// deleted, or an open transaction withholds them from a read_committed consumer. The last two are normal on a healthy cluster, and this
// file decides for every reader whether they are routine or a failure.
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import { reasonOf } from '../../base/failures.ts'
import { createGap } from '../../shared/gaps.ts'
import type { Gap } from '../../contract/coverage.ts'
import type { StuckReason } from '../transactions/stuck-transactions.ts'

/** A busy transactional producer always has a transaction open. One that ends within this time is not reported. */
export const shortTransactionMs = 500
/** A partition that is being tailed normally responds twice a second. After this long without a response, it counts as unreachable. */
const responseTimeoutMs = 5_000
/** Shared, because one silent broker can lead thousands of partitions. */
const timedOut = new KafkaClientError('TIMED_OUT')

interface OffsetRange {
  readonly from: number
  /** Exclusive. */
  readonly to: number
}

/** What a scan has found out about a transaction that holds back selected, committed records. */
export interface BlockingTransaction {
  readonly topic: string
  readonly lastStableOffset: number
  /** Whether the user has named offsets that it hides. */
  readonly hidesNamedOffsets: boolean
  readonly stuckReason: StuckReason | undefined
}

interface PartitionState {
  /** The end of the requested offsets, exclusive. Missing if there is no end. */
  to?: number
  /** Records from this offset on must not be missing. Earlier ones may expire. */
  requiredFrom?: number
  deleted?: OffsetRange
  blocking?: BlockingTransaction | undefined
  /** The offsets that an open transaction withholds: from the last stable offset, unchanged since `sinceMs`, to the high watermark. */
  held?: (OffsetRange & { readonly sinceMs: number }) | undefined
  failure?: Gap | undefined
  /** The time of the last response. It is only tracked after `expectResponses`. */
  respondedAtMs?: number
}

/** Turns what a reader observes about the partitions of a topic into gaps. */
export class PartitionGaps {
  /** Extends `responseTimeoutMs` for a tail with longer polls. */
  getExtraWaitMs = (): number => 0
  readonly #nowMs: () => number
  readonly #partitions = new Map<number, PartitionState>()

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /** Records from this offset on are not expected. */
  expectUntil(partition: number, offset: number): void {
    const state = this.#getOrCreateState(partition)
    state.to = Math.min(offset, state.to ?? offset)
  }

  /** Makes it a failure if records from this offset on are deleted before they are read. */
  requireFrom(partition: number, offset: number): void {
    const state = this.#getOrCreateState(partition)
    state.requiredFrom = Math.min(offset, state.requiredFrom ?? offset)
  }

  isRequired(partition: number, offset: number): boolean {
    return offset >= (this.#partitions.get(partition)?.requiredFrom ?? Number.POSITIVE_INFINITY)
  }

  /** Call this for a partition that is being tailed, so that it is reported if it stops responding. */
  expectResponses(partition: number): void {
    this.#getOrCreateState(partition).respondedAtMs ??= this.#nowMs()
  }

  noteDeleted(partition: number, from: number, to: number): void {
    const state = this.#getOrCreateState(partition)
    if (from >= to) return
    // Paging may request the same offsets repeatedly, so the ranges are merged instead of being added up.
    state.deleted = { from: Math.min(from, state.deleted?.from ?? from), to: Math.max(to, state.deleted?.to ?? to) }
  }

  /** Notes offsets that an open transaction withholds. The caller has already waited for its end, so it is reported without delay. */
  noteHeld(partition: number, { from, to }: OffsetRange, blocking?: BlockingTransaction): void {
    const state = this.#getOrCreateState(partition)
    state.held = { from, to, sinceMs: Number.NEGATIVE_INFINITY }
    state.blocking = blocking
  }

  /** `readableEnd` is the last stable offset with read_committed, and otherwise the high watermark. */
  noteResponse(partition: number, readableEnd: number, highWatermark: number): void {
    const state = this.#getOrCreateState(partition)
    const sinceMs = state.held?.from === readableEnd ? state.held.sinceMs : this.#nowMs()
    state.held = readableEnd < highWatermark ? { from: readableEnd, to: highWatermark, sinceMs } : undefined
    state.failure = undefined
    if (state.respondedAtMs !== undefined) state.respondedAtMs = this.#nowMs()
  }

  noteFailure(partition: number, error: unknown): void {
    this.#getOrCreateState(partition).failure = toReadGap(error, [partition])
  }

  /** Returns one gap for each partition and reason. */
  list(): Gap[] {
    const nowMs = this.#nowMs()
    const gaps: Gap[] = []
    for (const [partition, state] of this.#partitions) {
      const { to: requestedEnd = Number.POSITIVE_INFINITY, deleted, held, failure, respondedAtMs } = state
      const isSilent = respondedAtMs !== undefined && nowMs - respondedAtMs > responseTimeoutMs + this.getExtraWaitMs()
      const partitions = [partition]
      if (failure !== undefined) gaps.push(failure)
      else if (isSilent) gaps.push(toReadGap(timedOut, partitions))
      if (deleted !== undefined) {
        const isRoutine = !this.isRequired(partition, deleted.to - 1)
        gaps.push(createGap('deleted', { partitions, records: deleted.to - deleted.from, ...(isRoutine && { isRoutine }) }))
      }
      if (held !== undefined && held.from < requestedEnd && nowMs - held.sinceMs > shortTransactionMs)
        gaps.push(toTransactionGap(partition, { from: held.from, to: Math.min(held.to, requestedEnd) }, state.blocking))
    }
    return gaps
  }

  #getOrCreateState(partition: number): PartitionState {
    const state = this.#partitions.get(partition) ?? {}
    this.#partitions.set(partition, state)
    return state
  }
}

/** The last stable offset is the end of the topic, unless the user has asked for offsets beyond it, or it is not going to advance. */
function toTransactionGap(partition: number, { from, to }: OffsetRange, blocking: BlockingTransaction | undefined): Gap {
  const fields = { partitions: [partition], records: to - from }
  if (blocking === undefined) return createGap('open-transaction', { ...fields, isRoutine: true })
  const { topic, lastStableOffset, hidesNamedOffsets, stuckReason } = blocking
  if (stuckReason === undefined && !hidesNamedOffsets) {
    const hidden = [{ partition, fromOffset: lastStableOffset, toOffset: to }]
    return createGap('open-transaction', { ...fields, isRoutine: true, hidden })
  }
  const abortCommand = `brokerbench transactions abort --topic ${topic} --partition ${partition} --start-offset ${lastStableOffset}`
  const advice =
    stuckReason === 'hanging'
      ? `The transaction will never end. Abort it on the Transactions page, or by running this against the same cluster: ${abortCommand}`
      : 'Try again after the transaction has ended.'
  return createGap('open-transaction', { ...fields, detail: stuckReason === undefined ? null : `is ${stuckReason}`, advice })
}

/** Describes partitions that could not be read because of this error. */
export function toReadGap(error: unknown, partitions: readonly number[]): Gap {
  const codes = [error, error instanceof Error && error.cause].map(it => it instanceof KafkaClientError && it.code)
  if (codes.includes('THROTTLING_QUOTA_EXCEEDED')) return createGap('throttled', { partitions })
  const isMissing = codes.includes('UNKNOWN_TOPIC_OR_PARTITION') || codes.includes('UNKNOWN_TOPIC_ID')
  const detail = isMissing ? `it has been deleted, or has never existed (${reasonOf(error)})` : reasonOf(error)
  return createGap('unreachable', { partitions, detail })
}
