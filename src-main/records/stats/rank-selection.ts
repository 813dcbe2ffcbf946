// Finds percentiles without sorting all numbers, by quickselect: it splits the numbers around a pivot, and continues only in the half
// that contains the requested rank.

/** A range of at most this size is sorted instead of being split further. */
const sortedRangeMax = 32
/** After this many splits, the pivots have been unlucky, and sorting the rest bounds the time. */
const splitsMax = 64

/**
 * Returns a function that finds the number that sorting would put at a rank, several times faster than sorting (quickselect). It reorders
 * `numbers`, and must be called with ranks that do not decrease.
 */
export function createRankSelection(numbers: Float64Array): (rank: number) => number {
  /** No number before this index is greater than a later one, so later calls can skip them. */
  let searchFrom = 0
  return rank => {
    let low = searchFrom
    let high = numbers.length - 1
    for (let splits = 0; high - low > sortedRangeMax && splits < splitsMax; splits += 1) {
      const split = splitAroundPivot(numbers, low, high)
      if (rank <= split) high = split
      else low = split + 1
    }
    numbers.subarray(low, high + 1).sort()
    searchFrom = low
    return numbers[rank] as number
  }
}

/** Hoare's partition scheme. Reorders the range so that no number up to the returned position is greater than one after it. */
function splitAroundPivot(numbers: Float64Array, low: number, high: number): number {
  const pivot = numbers[(low + high) >> 1] as number
  for (let left = low, right = high; ; left += 1, right -= 1) {
    while ((numbers[left] as number) < pivot) left += 1
    while ((numbers[right] as number) > pivot) right -= 1
    if (left >= right) return right
    const swapped = numbers[left] as number
    numbers[left] = numbers[right] as number
    numbers[right] = swapped
  }
}
