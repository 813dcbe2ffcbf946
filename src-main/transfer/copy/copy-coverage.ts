import type { Coverage, Gap } from '../../contract/coverage.ts'
import type { MaskReport } from '../../contract/slice-contents.ts'
import type { CopyPosition } from '../../contract/views/copy.ts'
import { createGap, toCoverage } from '../../shared/gaps.ts'
import { createGapRejection } from '../reject-gaps.ts'
import { damagedReason } from './copy-gate.ts'
import type { CopyContext } from './copy-context.ts'

type Losses = Pick<CopyPosition, 'leftOut' | 'expired'>

/** Combines the gaps that this run has met with the losses that the position has counted in all runs. */
export function computeCopyCoverage(context: CopyContext, gaps: readonly Gap[], { leftOut, expired }: Losses): Coverage {
  const damaged = leftOut.find(it => it.reason === damagedReason)?.records ?? 0
  const counted = [
    ...(damaged === 0 ? [] : [createGap('damaged', { records: damaged, detail: 'an earlier run of this copy' })]),
    ...(expired === 0 ? [] : [createGap('deleted', { records: expired })]),
  ]
  const unreported = counted.filter(({ reason }) => !gaps.some(gap => gap.reason === reason && !gap.isRoutine))
  return toCoverage(gaps, unreported, listUnmaskableGaps(context, leftOut))
}

/** Unless the user has chosen to skip them, records that cannot be masked fail the copy, so the report must not call them skipped. */
export function reportMasking({ masker, skipsByDefault }: CopyContext): { masking?: MaskReport } {
  const report = masker?.summarize().reports[0]
  if (report === undefined) return {}
  const { unmaskable: _unmaskable, ...withoutChoice } = report
  return { masking: skipsByDefault === true ? withoutChoice : report }
}

function listUnmaskableGaps({ skipsByDefault, masker, request }: CopyContext, leftOut: Losses['leftOut']): Gap[] {
  if (skipsByDefault !== true) return []
  // A position does not tell these records from rejected ones that the user has chosen to skip. The masker knows those of this run.
  const skipped = request.skipsRefused
    ? (masker?.summarize().reports[0]?.dropped ?? [])
    : leftOut.filter(it => it.reason !== damagedReason)
  return skipped.map(({ reason, records }) => createGap('unmaskable', { records, detail: reason }))
}

/** Returns the error for gaps that the check has met, unless the copy should go ahead and report them. */
export function findGapProblem(
  context: CopyContext,
  selectionGaps: readonly Gap[],
  readGaps: readonly Gap[],
  leftOut: Losses['leftOut'],
) {
  // Damaged records will never be readable, so the others are copied.
  const schemaGaps = readGaps.filter(gap => gap.reason === 'schema')
  // A resumed copy cannot change its masking options.
  const unmaskableGaps = context.request.continueFrom === undefined ? listUnmaskableGaps(context, leftOut) : []
  return createGapRejection(toCoverage(selectionGaps, schemaGaps, unmaskableGaps))
}
