// Looks up the records at a list of positions (partition and offset), with one fetch for all positions that are close together.
// A position may have no record, for example after compaction. Example: the offsets 5, 6 and 9 are wanted, and a fetch from 5 returns the
// records 5, 7, 8 and 9 → [5, record 5], [6, undefined], [9, record 9].
import type { PartitionAnswer } from '../../../broker-core/client/reading/read-partition.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { type BatchReadOptions, recordsOfBatch } from './batch-records.ts'

interface RecordPosition {
  readonly partition: number
  readonly offset: number
}

interface MatchOptions {
  /** Fetches once. The response's `nextOffset` is where its batches end. */
  readonly readBatches: (partition: number, offset: number) => Promise<PartitionAnswer>
  readonly compression: BatchReadOptions['compression']
  /** How many records of a batch are decoded at a time. */
  readonly atOnce: number
  /** Once a position is past the end of its partition, the later ones count as missing without a fetch. */
  readonly stopsAtLogEnd: boolean
}

/** Yields each position with its record, or with undefined. The positions must be sorted by partition and offset, and may repeat. */
export async function* matchRecordsToPositions<Position extends RecordPosition>(
  sortedPositions: readonly Position[],
  { readBatches, compression, atOnce, stopsAtLogEnd }: MatchOptions,
): AsyncGenerator<readonly [Position, LogRecord | undefined]> {
  const pending = new PositionQueue(sortedPositions)
  while (!pending.isEmpty()) {
    const { partition, offset } = pending.peek()
    const { batches, nextOffset } = await readBatches(partition, offset)
    for (const records of readRecordGroups(batches, { compression, from: offset, atOnce })) {
      for (const record of records) {
        // Records come in order, so a pending position before this record has none.
        while (pending.isNextBefore(partition, record.offset)) yield [pending.take(), undefined]
        // Now come the positions with exactly this record's offset.
        while (pending.isNextBefore(partition, record.offset + 1)) yield [pending.take(), record]
      }
    }
    // The remaining positions within the fetched range have no record either. That range includes the requested offset even if the
    // fetch returned nothing, so that the loop always advances.
    const fetchedUntilOffset = Math.max(nextOffset, offset + 1)
    const isPastLogEnd = nextOffset <= offset
    const searchedUntilOffset = isPastLogEnd && stopsAtLogEnd ? Number.POSITIVE_INFINITY : fetchedUntilOffset
    while (pending.isNextBefore(partition, searchedUntilOffset)) yield [pending.take(), undefined]
  }
}

function* readRecordGroups(batches: PartitionAnswer['batches'], options: BatchReadOptions): Generator<LogRecord[]> {
  for (const batch of batches) yield* recordsOfBatch(batch, options)
}

/** The positions that have not been yielded yet. */
class PositionQueue<Position extends RecordPosition> {
  /** The next position is at the end. */
  readonly #stack: Position[]

  constructor(sortedPositions: readonly Position[]) {
    this.#stack = sortedPositions.toReversed()
  }

  isEmpty(): boolean {
    return this.#stack.length === 0
  }

  /** Whether there is a next position, and it is in this partition and before this offset. */
  isNextBefore(partition: number, endOffset: number): boolean {
    const next = this.#stack.at(-1)
    return next !== undefined && next.partition === partition && next.offset < endOffset
  }

  peek(): Position {
    return this.#stack.at(-1) as Position
  }

  take(): Position {
    return this.#stack.pop() as Position
  }
}
