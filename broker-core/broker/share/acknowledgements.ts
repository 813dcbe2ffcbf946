import type { OffsetRange } from './runs.ts'

/** SH-04, by their numbers on the wire. */
const acknowledgeTypes = ['gap', 'accept', 'release', 'reject', 'renew'] as const
type AcknowledgeType = (typeof acknowledgeTypes)[number]

/** Consecutive records that a member acknowledges in the same way. */
export interface Acknowledgement extends OffsetRange {
  readonly type: AcknowledgeType
}

/** As on the wire: one type for all its offsets, or one for each. */
export interface AcknowledgementBatch extends OffsetRange {
  readonly acknowledgeTypes: readonly number[]
}

/** The acknowledgements of one partition in the order of their offsets, or what is wrong with the batches. */
export function acknowledgementsOf(batches: readonly AcknowledgementBatch[], mayRenew: boolean): Acknowledgement[] | string {
  const all: { firstOffset: number; lastOffset: number; type: AcknowledgeType }[] = []
  for (const batch of batches) {
    const problem = problemOf(batch, all.at(-1)?.lastOffset ?? Number.NEGATIVE_INFINITY)
    if (problem !== undefined) return problem
    const { firstOffset, lastOffset, acknowledgeTypes: codes } = batch
    for (let index = 0; index < codes.length; index++) {
      const type = acknowledgeTypes[codes[index]!]
      if (type === undefined) return `There is no acknowledge type ${codes[index]}.`
      if (type === 'renew' && !mayRenew) return 'A request that renews locks has to set IsRenewAck, which needs version 2.'
      const end = codes.length === 1 ? lastOffset : firstOffset + index
      const previous = all.at(-1)
      if (previous?.type === type && previous.lastOffset + 1 === firstOffset + index) previous.lastOffset = end
      else all.push({ firstOffset: firstOffset + index, lastOffset: end, type })
    }
  }
  return all
}

function problemOf(
  { firstOffset, lastOffset, acknowledgeTypes: codes }: AcknowledgementBatch,
  before: number,
): string | undefined {
  if (firstOffset > lastOffset) return `The acknowledged offsets begin at ${firstOffset}, after their end at ${lastOffset}.`
  if (firstOffset <= before) return `Acknowledgements have to be in order and may not overlap: ${firstOffset} follows ${before}.`
  if (codes.length === 1 || codes.length === lastOffset - firstOffset + 1) return undefined
  return `The offsets ${firstOffset} to ${lastOffset} need one acknowledge type, or one each, but have ${codes.length}.`
}
