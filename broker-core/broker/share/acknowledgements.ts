import type { InclusiveOffsetRange } from './runs.ts'

/** The ways in which a share group member can acknowledge a record (SH-04). The index is the type's code in the protocol. */
const acknowledgeTypes = ['gap', 'accept', 'release', 'reject', 'renew'] as const
type AcknowledgeType = (typeof acknowledgeTypes)[number]

/** Consecutive records that a member acknowledges in the same way. */
export interface Acknowledgement extends InclusiveOffsetRange {
  readonly type: AcknowledgeType
}

/** A batch as a request carries it. It has either one type code for all its offsets, or one for each. */
export interface AcknowledgementBatch extends InclusiveOffsetRange {
  readonly acknowledgeTypes: readonly number[]
}

/**
 * Converts the batches of one partition to ranges in offset order, and merges adjacent ranges of the same type. For example, offsets
 * 5 to 7 with the codes [1, 1, 2] become "accept 5 to 6" and "release 7". Returns an error message if the batches are invalid.
 */
export function acknowledgementsOf(batches: readonly AcknowledgementBatch[], mayRenew: boolean): Acknowledgement[] | string {
  const merged: { firstOffset: number; lastOffset: number; type: AcknowledgeType }[] = []
  for (const batch of batches) {
    const problem = findBatchProblem(batch, merged.at(-1)?.lastOffset ?? Number.NEGATIVE_INFINITY)
    if (problem !== undefined) return problem
    const { firstOffset, lastOffset, acknowledgeTypes: codes } = batch
    for (let index = 0; index < codes.length; index++) {
      const type = acknowledgeTypes[codes[index]!]
      if (type === undefined) return `There is no acknowledge type ${codes[index]}.`
      if (type === 'renew' && !mayRenew) return 'A request that renews locks has to set IsRenewAck, which needs version 2.'
      const start = firstOffset + index
      const end = codes.length === 1 ? lastOffset : start
      const previous = merged.at(-1)
      if (previous?.type === type && previous.lastOffset + 1 === start) previous.lastOffset = end
      else merged.push({ firstOffset: start, lastOffset: end, type })
    }
  }
  return merged
}

function findBatchProblem(
  { firstOffset, lastOffset, acknowledgeTypes: codes }: AcknowledgementBatch,
  previousLastOffset: number,
): string | undefined {
  if (firstOffset > lastOffset) return `The acknowledged offsets begin at ${firstOffset}, after their end at ${lastOffset}.`
  if (firstOffset <= previousLastOffset)
    return `Acknowledgements have to be in order and may not overlap: ${firstOffset} follows ${previousLastOffset}.`
  if (codes.length === 1 || codes.length === lastOffset - firstOffset + 1) return undefined
  return `The offsets ${firstOffset} to ${lastOffset} need one acknowledge type, or one each, but have ${codes.length}.`
}
