import type { ExportedRows } from '../../contract/calls/transfer.ts'
import { type Coverage, type Gap, isFailedRead } from '../../contract/coverage.ts'
import { compareTopicNames, inTopic, toPartitionId } from '../../contract/topic-set.ts'
import type { OffsetRange } from '../../contract/views/search.ts'
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { SortKey } from '../../shared/fields/sort-key.ts'
import { createGap } from '../../shared/gaps.ts'

type Position = ExportedRows['positions'][number]

/** Rows that are at most this many offsets apart share a range, because reading what lies between is faster than another fetch. */
const skippedOffsetsMax = 200

const toPositionId = (position: Position): string => `${toPartitionId(position)}:${position.offset}`

/** The rows of an export that names its records by position. Tracks which of them have been found. */
export class ListedRows {
  readonly keepsOrder: boolean
  readonly #indexes: ReadonlyMap<string, number>
  readonly #missing: Map<string, Position>

  constructor({ positions, keepsOrder }: ExportedRows) {
    this.keepsOrder = keepsOrder
    this.#indexes = new Map(positions.map((position, index) => [toPositionId(position), index]))
    this.#missing = new Map(positions.map(position => [toPositionId(position), position]))
  }

  get count(): number {
    return this.#indexes.size
  }

  /** Returns the ranges that contain the rows which have not been found yet, in offset order. */
  listRanges(): OffsetRange[] {
    const sorted = [...this.#missing.values()].sort(
      (a, b) => compareTopicNames(a, b) || a.partition - b.partition || a.offset - b.offset,
    )
    const ranges: OffsetRange[] = []
    for (const { offset, timestampMs: _timestampMs, ...partition } of sorted) {
      const last = ranges.at(-1)
      if (last && toPartitionId(last) === toPartitionId(partition) && offset - last.toOffset <= skippedOffsetsMax)
        ranges[ranges.length - 1] = { ...last, toOffset: offset + 1 }
      else ranges.push({ ...partition, fromOffset: offset, toOffset: offset + 1 })
    }
    return ranges
  }

  /** Returns false if the record is not one of the rows. */
  markFound(position: Position): boolean {
    const id = toPositionId(position)
    const { timestampMs = position.timestampMs } = this.#missing.get(id) ?? {}
    return timestampMs === position.timestampMs && this.#missing.delete(id)
  }

  /** Sort keys are compared as text, so they have a fixed width. */
  getSortKey(position: Position): SortKey {
    return String(this.#indexes.get(toPositionId(position))).padStart(String(this.count).length, '0')
  }

  /**
   * Replaces the reader's gaps for deleted records with the rows that were not found. The reader also counts the offsets between the rows,
   * and does not notice what compaction has removed.
   */
  correctCoverage({ gaps }: Coverage): Coverage {
    const failedReads = groupedBy(gaps.filter(isFailedRead), gap => gap.topic)
    const isUnread = ({ topic, partition }: Position) =>
      failedReads.get(topic)?.some(({ partitions }) => partitions.length === 0 || partitions.includes(partition)) === true
    const deletedRows = [...this.#missing.values()].filter(row => !isUnread(row))
    const deletions = [...groupedBy(deletedRows, row => row.topic)].map(
      ([topic, rows]): Gap =>
        createGap('deleted', { ...inTopic(topic), partitions: rows.map(row => row.partition), records: rows.length }),
    )
    return { gaps: [...gaps.filter(gap => gap.reason !== 'deleted'), ...deletions] }
  }
}
