// Merges new state batches of a share partition (KIP-932) into the stored ones. A batch gives a range of offsets one delivery state and
// one delivery count. Example: 0–9 with count 1, merged with 5–14 with count 2, gives 0–4 with count 1 and 5–14 with count 2.

import type { StateBatch } from './store.ts'

/**
 * Returns the batches from `startOffset` on, sorted and without overlaps, as `stored` already is. Where batches overlap, the higher
 * delivery count wins, and then the higher state, regardless of which was written first. Kafka does the same (SH-05 in docs/rules).
 */
export function combinedBatches(
  stored: readonly StateBatch[],
  added: readonly StateBatch[],
  startOffset: number,
): readonly StateBatch[] {
  let combined = stored
  for (const layer of splitIntoLayers(added)) combined = mergeLayers(combined, layer, startOffset)
  // Even without new batches, the offsets below `startOffset` must be dropped.
  if (added.length === 0) combined = mergeLayers(stored, [], startOffset)
  return combined.length === 0 ? noBatches : combined
}

/** Most share partitions have no batches. They share this list to save memory. */
export const noBatches: readonly StateBatch[] = []

/** Splits batches that may overlap into layers: lists that are sorted and have no overlaps. Usually there is only one. */
function splitIntoLayers(batches: readonly StateBatch[]): StateBatch[][] {
  const layers: StateBatch[][] = []
  for (const batch of batches.toSorted((a, b) => a.firstOffset - b.firstOffset)) {
    const layer = layers.find(candidate => candidate.at(-1)!.lastOffset < batch.firstOffset)
    if (layer === undefined) layers.push([batch])
    else layer.push(batch)
  }
  return layers
}

/** Sweeps over both layers. Each step covers the offsets up to the next start or end of a batch, and takes the winning batch there. */
function mergeLayers(left: readonly StateBatch[], right: readonly StateBatch[], startOffset: number): StateBatch[] {
  const result: StateBatch[] = []
  let leftIndex = 0
  let rightIndex = 0
  let offset = startOffset
  for (;;) {
    while (endsBefore(offset, left[leftIndex])) leftIndex++
    while (endsBefore(offset, right[rightIndex])) rightIndex++
    const leftBatch = left[leftIndex]
    const rightBatch = right[rightIndex]
    const nextBoundary = Math.min(findNextBoundary(offset, leftBatch), findNextBoundary(offset, rightBatch))
    const areBothLayersDone = nextBoundary === Infinity
    if (areBothLayersDone) return result
    // Beyond 2^53, adding 1 may not change a number, and the loop would never end.
    if (nextBoundary <= offset) return result
    const winner = pickWinner(keepIfStarted(offset, leftBatch), keepIfStarted(offset, rightBatch))
    if (winner !== undefined) appendRange(result, winner, offset, nextBoundary - 1)
    offset = nextBoundary
  }
}

const endsBefore = (offset: number, batch: StateBatch | undefined): boolean => batch !== undefined && batch.lastOffset < offset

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
