import { comparePartitions, type TopicPartition } from '../../../broker-core/kafka/model/ids.ts'

/** Returns the index of a partition in a sorted list, or -1. */
export function findPartitionIndex(partitions: readonly TopicPartition[], wanted: TopicPartition): number {
  const index = findFirstFrom(partitions, wanted)
  const found = partitions[index]
  return found !== undefined && comparePartitions(found, wanted) === 0 ? index : -1
}

/** Returns the index of the first partition that is not before the wanted one. */
export function findFirstFrom(partitions: readonly TopicPartition[], wanted: TopicPartition): number {
  let low = 0
  let high = partitions.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (comparePartitions(partitions[middle] as TopicPartition, wanted) < 0) low = middle + 1
    else high = middle
  }
  return low
}

export const areSamePartitions = (left: readonly TopicPartition[], right: readonly TopicPartition[]): boolean =>
  left === right ||
  (left.length === right.length && left.every((it, index) => comparePartitions(it, right[index] as TopicPartition) === 0))

const noNumbers = new Float64Array(0)

/**
 * A few numbers for each partition of a group, in one typed array. With objects, the 400,000 committed offsets of a large cluster would
 * take five times the memory, and slow down every garbage collection.
 */
export class PartitionRows<Column extends number> {
  /** Sorted. */
  readonly partitions: readonly TopicPartition[]
  readonly #columnCount: number
  readonly #numbers: Float64Array

  /** All cells start as null. */
  constructor(partitions: readonly TopicPartition[], columnCount: number) {
    this.partitions = partitions
    this.#columnCount = columnCount
    this.#numbers = partitions.length === 0 ? noNumbers : new Float64Array(partitions.length * columnCount).fill(Number.NaN)
  }

  /** Returns the row of a partition, or -1. `likelyRow` is checked first, which usually saves the binary search. */
  find(partition: TopicPartition, likelyRow = -1): number {
    const likelyPartition = likelyRow < 0 ? undefined : this.partitions[likelyRow]
    return likelyPartition !== undefined && comparePartitions(likelyPartition, partition) === 0
      ? likelyRow
      : findPartitionIndex(this.partitions, partition)
  }

  get(row: number, column: Column): number | null {
    const value = this.#numbers[row * this.#columnCount + column] as number
    return Number.isNaN(value) ? null : value
  }

  set(row: number, column: Column, value: number | null): void {
    this.#numbers[row * this.#columnCount + column] = value ?? Number.NaN
  }
}
