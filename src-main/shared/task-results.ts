// What a task's last progress report means. The main process and the window must agree on this.
import { type Coverage, findFailingGaps, fullCoverage } from '../contract/coverage.ts'
import type { Failure } from '../contract/failure.ts'
import type { CopyPosition, CopyProgress } from '../contract/views/copy.ts'
import type { ImportPosition } from '../contract/views/transfer.ts'

export interface TransferInput {
  readonly continueFrom?: ImportPosition | CopyPosition | undefined
  readonly rows?: { readonly positions: readonly unknown[] } | undefined
}

export interface LastReport extends Partial<Pick<CopyProgress, 'records' | 'leftOut' | 'rest'>> {
  readonly coverage?: Coverage | undefined
  readonly position?: ImportPosition | undefined
}

/** Returns the checkpoint from which an interrupted import or copy resumes, if it had started writing. */
export function findCheckpoint(
  kind: 'import' | 'copy',
  { continueFrom }: TransferInput,
  report: LastReport | null,
): ImportPosition | CopyPosition | undefined {
  if (kind === 'import') return report?.position ?? continueFrom
  // A copy reports progress before it writes, so without a report this attempt has copied nothing.
  return report === null ? continueFrom : report.rest
}

export const preventsResuming = (failure: Failure | null): boolean =>
  failure?.reason === 'CLUSTER_REPLACED' || failure?.reason === 'OUTDATED_CHECKPOINT'

/** Counts the selected rows that an export has not written. */
export const countMissingRows = ({ rows }: TransferInput, { records = 0 }: LastReport): number =>
  Math.max(0, (rows?.positions.length ?? 0) - records)

export const hasLeftOutRecords = (input: TransferInput, report: LastReport): boolean =>
  countMissingRows(input, report) > 0 ||
  (report.leftOut?.length ?? 0) > 0 ||
  findFailingGaps(report.coverage ?? fullCoverage).length > 0
