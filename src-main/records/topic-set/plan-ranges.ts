// Chooses the offsets that a planned search reads. All sizes are estimates.
import type { OffsetRange } from '../../contract/views/search.ts'

/** Selected offsets of one partition. */
export interface PlannedRange extends OffsetRange {
  /** Where the time range ends. The offsets from here to `toOffset` are read only to find late records. */
  readonly untilOffset: number
  readonly bytesPerOffset: number
}

/** A partition's offsets at a few minutes before a time, at that time, and at a few minutes after it. */
export type Surroundings = readonly [before: number, at: number, after: number]

export const sum = (numbers: readonly number[]): number => numbers.reduce((total, it) => total + it, 0)

export const estimateBytes = (ranges: readonly PlannedRange[]): number =>
  sum(ranges.map(it => (it.toOffset - it.fromOffset) * it.bytesPerOffset))

/** Returns the highest cap at which the sizes fit into the budget together. It is infinite if they need none. */
export function findFairShare(sizes: readonly number[], budget: number): number {
  let left = budget
  for (const [index, size] of sizes.toSorted((a, b) => a - b).entries()) {
    const share = left / (sizes.length - index)
    if (size > share) return share
    left -= size
  }
  return Number.POSITIVE_INFINITY
}

const withoutMargin = (range: PlannedRange): PlannedRange => ({ ...range, toOffset: range.untilOffset })

export const estimateTimeRangeBytes = (ranges: readonly PlannedRange[]): number => estimateBytes(ranges.map(withoutMargin))

/** Takes the same fraction of every partition, up to the end of the time range. Only if all of that fits does it continue beyond. */
export function chooseNewest(ranges: readonly PlannedRange[], budgetBytes: number): PlannedRange[] {
  const rangeBytes = estimateTimeRangeBytes(ranges)
  if (rangeBytes > budgetBytes)
    return ranges.map(withoutMargin).map(range => {
      const count = Math.ceil(((range.toOffset - range.fromOffset) * budgetBytes) / rangeBytes)
      return { ...range, fromOffset: range.toOffset - count }
    })
  const marginBytes = estimateBytes(ranges) - rangeBytes
  const fraction = marginBytes <= budgetBytes - rangeBytes ? 1 : (budgetBytes - rangeBytes) / marginBytes
  return ranges.map(it => ({ ...it, toOffset: it.untilOffset + Math.floor((it.toOffset - it.untilOffset) * fraction) }))
}

const bisectionSteps = 24

/** Takes the surroundings in each partition. If they exceed the budget, they all shrink towards their times by the same factor. */
export function chooseAround(
  ranges: readonly PlannedRange[],
  getSurroundings: (range: PlannedRange) => readonly Surroundings[],
  budgetBytes: number,
): PlannedRange[] {
  const choose = (scale: number) => ranges.flatMap(range => joinSurroundings(range, getSurroundings(range), scale))
  if (estimateBytes(choose(1)) <= budgetBytes) return choose(1)
  let fitting = 0
  for (let step = 1; step <= bisectionSteps; step++)
    if (estimateBytes(choose(fitting + 2 ** -step)) <= budgetBytes) fitting += 2 ** -step
  return choose(fitting)
}

function joinSurroundings(range: PlannedRange, surroundings: readonly Surroundings[], scale: number): PlannedRange[] {
  const parts = surroundings
    .map(([before, at, after]) => ({
      fromOffset: Math.max(range.fromOffset, at - Math.ceil((at - before) * scale)),
      toOffset: Math.min(range.toOffset, at + Math.ceil((after - at) * scale)),
    }))
    .filter(isNotEmpty)
    .sort((a, b) => a.fromOffset - b.fromOffset)
  const joined: typeof parts = []
  for (const part of parts) {
    const last = joined.at(-1)
    if (last !== undefined && part.fromOffset <= last.toOffset) last.toOffset = Math.max(last.toOffset, part.toOffset)
    else joined.push(part)
  }
  return joined.map(part => ({ ...range, ...part }))
}

export const isNotEmpty = ({ fromOffset, toOffset }: Pick<OffsetRange, 'fromOffset' | 'toOffset'>): boolean =>
  fromOffset < toOffset

/** Returns the offsets of `ranges` that are not in `parts`. Both belong to one topic. */
export function subtractRanges(ranges: readonly PlannedRange[], parts: readonly OffsetRange[]): PlannedRange[] {
  const partsByPartition = new Map<number, OffsetRange[]>()
  for (const part of parts.filter(isNotEmpty).sort((a, b) => a.fromOffset - b.fromOffset))
    partsByPartition.set(part.partition, [...(partsByPartition.get(part.partition) ?? []), part])
  return ranges.flatMap(range => {
    const rest: PlannedRange[] = []
    let { fromOffset } = range
    for (const part of partsByPartition.get(range.partition) ?? []) {
      rest.push({ ...range, fromOffset, toOffset: Math.min(range.toOffset, part.fromOffset) })
      fromOffset = Math.max(fromOffset, part.toOffset)
    }
    return [...rest, { ...range, fromOffset }].filter(isNotEmpty)
  })
}
