import { refused } from '../base/failures.ts'
import { type Coverage, findFailingGaps, type GapReason, listGaps } from '../contract/coverage.ts'
import type { FailureError, FailureReason } from '../contract/failure.ts'

const hints: Readonly<Partial<Record<GapReason, string>>> = {
  deleted: 'Start at the oldest record instead of an offset.',
  group: 'Name the groups that you need.',
  schema: 'Check the schema registry of the source.',
  unmaskable: 'For records that cannot be masked, choose to write placeholders or to skip them.',
}

/** Returns the error with which a copy or a slice stops before it writes anything, if it can foresee that it would be incomplete. */
export function createGapRejection(coverage: Coverage, reason?: FailureReason): FailureError | undefined {
  const gaps = findFailingGaps(coverage)
  const [first] = gaps
  if (first === undefined) return undefined
  return refused(
    listGaps({ gaps }).join('; '),
    first.advice ?? hints[first.reason],
    first.reason === 'unmaskable' ? 'UNMASKABLE_RECORDS' : reason,
  )
}
