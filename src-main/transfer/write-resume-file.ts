// Writes the file of `copy --resume`, or of a window's copy or import. The process that runs the transfer does so, because a checkpoint
// must be stored before its records are sent.
import type { z } from 'zod'
import { refused } from '../base/failures.ts'
import { messageOf } from '../base/process/process-end.ts'
import type { resumeTarget } from '../contract/calls/transfer.ts'
import type { CopyPosition } from '../contract/views/copy.ts'
import type { ImportPosition } from '../contract/views/transfer.ts'
import { writeJsonFile } from '../settings/json-file.ts'

export type ResumeTarget = z.output<typeof resumeTarget>

/** Raise it when pseudonyms or selections change, so that an earlier release cannot continue the copy with its own. */
export const resumeFileVersion = 7

/** The position is null when the copy is complete. */
export function writeResumeFile({ path, fields }: ResumeTarget, position: CopyPosition | ImportPosition | null): void {
  try {
    writeJsonFile(path, { ...fields, position })
  } catch (error) {
    throw refused(`cannot write ${path}: ${messageOf(error)}`)
  }
}
