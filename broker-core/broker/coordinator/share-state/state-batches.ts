// Merges the state batches of a share partition. A batch gives a range of offsets one delivery state and one delivery count.
// A *run* is a list of batches in offset order and without overlaps.
// Example: 0–9 with count 1, merged with 5–14 with count 2, gives 0–4 with count 1 and 5–14 with count 2.

import type { StateBatch } from './store.ts'

/**
 * SH-05: what is known about the records from `startOffset` on, in order and without overlaps. As in Kafka, the higher delivery
 * count wins where batches overlap, and then the higher state, whichever was written first. `stored` is such a result.
 */
export function combinedBatches(
  stored: readonly StateBatch[],
  added: readonly StateBatch[],
  startOffset: number,
): readonly StateBatch[] {
  let combined = stored
  for (const run of splitIntoRuns(added)) combined = mergeRuns(combined, run, startOffset)
  // Even without new batches, the offsets below `startOffset` must be dropped.
  if (added.length === 0) combined = mergeRuns(stored, [], startOffset)
  return combined.length === 0 ? noBatches : combined
}

/** Most share partitions have none, and they share this list. */
export const noBatches: readonly StateBatch[] = []

/** Distributes batches that may overlap over runs. The batches that a leader sends form a single run. */
function splitIntoRuns(batches: readonly StateBatch[]): StateBatch[][] {
  const runs: StateBatch[][] = []
  for (const batch of batches.toSorted((a, b) => a.firstOffset - b.firstOffset)) {
    const run = runs.find(candidate => (candidate.at(-1)?.lastOffset ?? -1) < batch.firstOffset)
    if (run === undefined) runs.push([batch])
    else run.push(batch)
  }
  return runs
}

/** Walks through two runs, from each offset at which a batch begins or ends to the next. */
function mergeRuns(left: readonly StateBatch[], right: readonly StateBatch[], startOffset: number): StateBatch[] {
  const result: StateBatch[] = []
  let leftIndex = 0
  let rightIndex = 0
  let offset = startOffset
  for (;;) {
    while ((left[leftIndex]?.lastOffset ?? Infinity) < offset) leftIndex++
    while ((right[rightIndex]?.lastOffset ?? Infinity) < offset) rightIndex++
    const leftBatch = left[leftIndex]
    const rightBatch = right[rightIndex]
    const nextBoundary = Math.min(findNextBoundary(offset, leftBatch), findNextBoundary(offset, rightBatch))
    // Beyond 2^53 an offset has no successor.
    if (nextBoundary === Infinity || nextBoundary <= offset) return result
    const winner = pickWinner(keepIfStarted(offset, leftBatch), keepIfStarted(offset, rightBatch))
    if (winner !== undefined) appendRange(result, winner, offset, nextBoundary - 1)
    offset = nextBoundary
  }
}

/** Returns the start of the batch if it lies after `offset`, and otherwise the offset after its end. */
function findNextBoundary(offset: number, batch: StateBatch | undefined): number {
  if (batch === undefined) return Infinity
  return batch.firstOffset > offset ? batch.firstOffset : batch.lastOffset + 1
}

const keepIfStarted = (offset: number, batch: StateBatch | undefined) =>
  batch && batch.firstOffset <= offset ? batch : undefined

function pickWinner(leftBatch: StateBatch | undefined, rightBatch: StateBatch | undefined): StateBatch | undefined {
  if (leftBatch === undefined || rightBatch === undefined) return leftBatch ?? rightBatch
  const order = leftBatch.deliveryCount - rightBatch.deliveryCount || leftBatch.deliveryState - rightBatch.deliveryState
  return order > 0 ? leftBatch : rightBatch
}

/** Appends a range of offsets, or extends the last batch if it is adjacent and has the same state and count. */
function appendRange(
  batches: StateBatch[],
  { deliveryCount, deliveryState }: StateBatch,
  firstOffset: number,
  lastOffset: number,
): void {
  const last = batches.at(-1)
  const continuesLast =
    last?.lastOffset === firstOffset - 1 && last.deliveryState === deliveryState && last.deliveryCount === deliveryCount
  if (continuesLast) batches.pop()
  batches.push({ firstOffset: continuesLast ? last.firstOffset : firstOffset, lastOffset, deliveryState, deliveryCount })
}
