// A compact table of numbers with one row for each partition, and searches in sorted lists of partitions.
import { comparePartitions, type TopicPartition } from '../../../broker-core/kafka/model/ids.ts'

const noNumbers = new Float64Array(0)

/**
 * A few numbers for each partition of a group, in one typed array. With objects, the 400,000 committed offsets of a large cluster would
 * take five times the memory, and slow down every garbage collection.
 */
export class PartitionRows<Column extends number> {
  /** Sorted. */
  readonly partitions: readonly TopicPartition[]
  readonly #columnCount: number
  /** The cells, row after row. NaN stands for null. */
  readonly #numbers: Float64Array

  /** All cells start as null. */
  constructor(partitions: readonly TopicPartition[], columnCount: number) {
    this.partitions = partitions
    this.#columnCount = columnCount
    this.#numbers = partitions.length === 0 ? noNumbers : new Float64Array(partitions.length * columnCount).fill(Number.NaN)
  }

  /** Returns the row of a partition, or -1. `likelyRow` is checked first, which usually saves the binary search. */
  find(partition: TopicPartition, likelyRow?: number): number {
    if (likelyRow !== undefined && this.#isRowOf(partition, likelyRow)) return likelyRow
    return findPartitionIndex(this.partitions, partition)
  }

  #isRowOf(partition: TopicPartition, row: number): boolean {
    const partitionInRow = this.partitions[row]
    return partitionInRow !== undefined && comparePartitions(partitionInRow, partition) === 0
  }

  get(row: number, column: Column): number | null {
    const value = this.#numbers[row * this.#columnCount + column] as number
    return Number.isNaN(value) ? null : value
  }

  set(row: number, column: Column, value: number | null): void {
    this.#numbers[row * this.#columnCount + column] = value ?? Number.NaN
  }
}

/** Returns the index of a partition in a sorted list, or -1. */
export function findPartitionIndex(partitions: readonly TopicPartition[], wanted: TopicPartition): number {
  const index = findLowerBound(partitions, wanted)
  const found = partitions[index]
  return found !== undefined && comparePartitions(found, wanted) === 0 ? index : -1
}

/** A binary search that returns the index of the wanted partition, or else the index at which it would be inserted. */
export function findLowerBound(partitions: readonly TopicPartition[], wanted: TopicPartition): number {
  let low = 0
  let high = partitions.length
  while (low < high) {
    const middle = Math.floor((low + high) / 2)
    if (comparePartitions(partitions[middle] as TopicPartition, wanted) < 0) low = middle + 1
    else high = middle
  }
  return low
}

export const areSamePartitions = (left: readonly TopicPartition[], right: readonly TopicPartition[]): boolean =>
  left === right ||
  (left.length === right.length && left.every((it, index) => comparePartitions(it, right[index] as TopicPartition) === 0))
