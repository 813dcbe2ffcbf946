// Moves offset ranges forward by what a Fetch response returned for their partitions. Usually that is a list of batches, but the log may
// also be damaged, have been truncated, or have lost its oldest records. Example: a range is at offset 100 and ends at 500.
// - The response has batches up to offset 199: the range moves to 200.
// - The log now starts at 300: the offsets 100 to 299 are reported as deleted, and the range moves to 300.
// - The response starts with damaged bytes: the partition is fetched *alone*, with `readPartition`, which finds the end of the damage.
import { type IsolationLevel, offsetRanges } from '../admin/offsets.ts'
import type { CancelSignal } from '../cancel.ts'
import type { KafkaClient } from '../kafka-client.ts'
import type { FetchedPartition } from './fetch-partitions.ts'
import { partitionBytesMax } from './fetch-size.ts'
import { type FetchedOrDamagedBatch, isDamaged, splitIntoBatches } from './fetched-batch.ts'
import { type KnownTopic, type PartitionAnswer, readPartition } from './read-partition.ts'
import type { SpareBatches } from './spare-batches.ts'

/** The offsets of one partition from `from` up to `to`, exclusive. */
interface OffsetRange {
  readonly partition: number
  readonly from: number
  readonly to: number
  /** The offset of the next request. It is updated in place. */
  next: number
  /** Brokers return whole batches, which may extend beyond a range. Such *spare* batches are cached here for the adjacent range. */
  readonly spare?: SpareBatches
}

/** One move of a range's `next`, from `fromOffset` to `toOffset`. */
export interface RangeStep<Range> {
  readonly range: Range
  readonly fromOffset: number
  readonly toOffset: number
  /** The batches at those offsets, and the size of their response. Undefined if the offsets were skipped. */
  readonly received: { readonly batches: readonly FetchedOrDamagedBatch[]; readonly bytes: number } | undefined
}

interface AdvancerOptions {
  readonly client: KafkaClient
  readonly topic: string
  readonly isolation: IsolationLevel
  readonly known: KnownTopic
  readonly signal: CancelSignal
  /** The time limit for fetching a partition alone, including retries. */
  readonly timeoutMs: number
  /** Called for offsets that are no longer in the log. `to` is exclusive. */
  readonly onDeleted?: (partition: number, from: number, to: number) => void
}

/** The partition errors that `advanceByResponse` handles. It ignores partitions with any other error. */
export const advanceableErrors: ReadonlySet<string> = new Set(['NONE', 'OFFSET_OUT_OF_RANGE', 'CORRUPT_MESSAGE'])

export class RangeAdvancer<Range extends OffsetRange> {
  readonly #options: AdvancerOptions

  constructor(options: AdvancerOptions) {
    this.#options = options
  }

  /**
   * Advances the ranges by a read_committed response, which ends at the last stable offset. If the caller wants read_uncommitted, a
   * range may continue after that offset. Such ranges are returned as `unstableRanges`, and have to be finished with `fetchAlone`.
   */
  async advanceByResponse(
    ranges: readonly Range[],
    fetchedPartitions: readonly FetchedPartition[],
  ): Promise<{ readonly steps: readonly RangeStep<Range>[]; readonly unstableRanges: readonly Range[] }> {
    const { client, isolation } = this.#options
    const steps: RangeStep<Range>[] = []
    const unstableRanges: Range[] = []
    const isWholeResponseEmpty = fetchedPartitions.every(({ records }) => records.length === 0)
    const rangesByPartition = new Map(ranges.map(range => [range.partition, range]))
    for (const fetched of fetchedPartitions) {
      const range = rangesByPartition.get(fetched.partition)
      const isOkOrDamaged = fetched.error === 'NONE' || fetched.error === 'CORRUPT_MESSAGE'
      if (range === undefined || !isOkOrDamaged) continue
      const { batches, unclear: damagedBytesAtStart } = splitIntoBatches(fetched, range.next, client.env)
      const startsWithDamage = damagedBytesAtStart !== undefined || fetched.error === 'CORRUPT_MESSAGE'
      if (startsWithDamage) {
        steps.push(await this.fetchAlone(range))
      } else if (batches.length > 0) {
        steps.push(
          this.#advanceOverBatches(range, { batches, bytes: fetched.records.length, startOffset: fetched.logStartOffset }),
        )
      } else if (range.next < fetched.lastStableOffset) {
        // The partition has records, but none were returned. If other partitions have filled the response, the next request tries again.
        // If the whole response is empty, repeating it would not help, so the partition is fetched alone.
        if (isWholeResponseEmpty) steps.push(await this.fetchAlone(range))
      } else if (isolation === 'read_uncommitted' && range.next < fetched.highWatermark) {
        unstableRanges.push(range)
      } else {
        // The readable part of the log ends before the range does.
        steps.push(this.#skipTo(range, range.to))
      }
    }
    const outOfRange = fetchedPartitions.filter(fetched => fetched.error === 'OFFSET_OUT_OF_RANGE')
    if (outOfRange.length > 0) steps.push(...(await this.#skipMissingOffsets(ranges, outOfRange)))
    return { steps, unstableRanges }
  }

  /** Reads once from a single partition. This needs more requests, but skips damage and also reads after the last stable offset. */
  async fetchAlone(range: Range): Promise<RangeStep<Range>> {
    const { client, topic, isolation, known, signal, timeoutMs } = this.#options
    const request = { topic, partition: range.partition, offset: range.next, isolation, bytesMax: partitionBytesMax }
    const response = await readPartition(client, { ...request, known, signal, timeoutMs })
    if (response.batches.length > 0) return this.#advanceOverBatches(range, response)
    // There are no batches if the offset is before the start of the log, or if the log ends before the range does.
    const isBeforeLogStart = range.next < response.startOffset
    return this.#skipTo(range, isBeforeLogStart ? response.startOffset : range.to)
  }

  /** Advances a range that starts with spare batches, without a request. */
  advanceOverSpareBatches(range: Range): RangeStep<Range> {
    const emptyResponse = { batches: [], bytes: 0, startOffset: 0 }
    return this.#advanceOverBatches(range, emptyResponse)
  }

  /** Moves the range past the batches of a response, and past the spare batches that follow them without a gap. */
  #advanceOverBatches(range: Range, response: Pick<PartitionAnswer, 'batches' | 'bytes' | 'startOffset'>): RangeStep<Range> {
    const { partition, to, next: fromOffset, spare } = range
    const offsetAfterResponse = findOffsetAfter(response.batches) ?? fromOffset
    const batches = spare === undefined ? response.batches : [...response.batches, ...spare.from(offsetAfterResponse)]
    spare?.keep(response.batches, range)
    const [firstBatch] = batches
    const firstOffset = firstBatch === undefined ? to : getFirstOffset(firstBatch)
    // Only offsets before the start of the log count as deleted. A gap after the start comes from compaction.
    const deletedTo = Math.min(response.startOffset, firstOffset, to)
    if (fromOffset < deletedTo) this.#options.onDeleted?.(partition, fromOffset, deletedTo)
    range.next = Math.min(findOffsetAfter(batches) ?? to, to)
    return { range, fromOffset, toOffset: range.next, received: { batches, bytes: response.bytes } }
  }

  /** Handles OFFSET_OUT_OF_RANGE: looks up where each log now starts and ends, and skips the offsets that were deleted or truncated. */
  async #skipMissingOffsets(
    ranges: readonly Range[],
    outOfRange: readonly FetchedPartition[],
  ): Promise<readonly RangeStep<Range>[]> {
    const { client, topic, isolation, signal } = this.#options
    const affectedRanges = ranges.filter(range => outOfRange.some(({ partition }) => partition === range.partition))
    const partitions = affectedRanges.map(({ partition }) => ({ topic, partition }))
    const bounds = await offsetRanges(client, partitions, { signal, isolation })
    return affectedRanges.map((range, index) => {
      const { startOffset = 0, endOffset = 0 } = bounds[index] ?? {}
      if (range.next < startOffset) return this.#skipTo(range, startOffset)
      const wasTruncated = range.next > endOffset
      // If the offset is within the log after all, nothing is skipped, and the request is repeated.
      return this.#skipTo(range, wasTruncated ? range.to : range.next)
    })
  }

  /** Moves the range to `offset`, and reports the skipped offsets as deleted. */
  #skipTo(range: Range, offset: number): RangeStep<Range> {
    const fromOffset = range.next
    range.next = Math.min(offset, range.to)
    if (fromOffset < range.next) this.#options.onDeleted?.(range.partition, fromOffset, range.next)
    return { range, fromOffset, toOffset: range.next, received: undefined }
  }
}

const getFirstOffset = (batch: FetchedOrDamagedBatch): number => (isDamaged(batch) ? batch.firstOffset : batch.header.baseOffset)

function findOffsetAfter(batches: readonly FetchedOrDamagedBatch[]): number | undefined {
  const lastBatch = batches.at(-1)
  return lastBatch === undefined ? undefined : lastBatch.lastOffset + 1
}
