// Writes the file of `copy --resume`. The process that runs the copy does so, because a checkpoint must be stored before its records are sent.
import type { z } from 'zod'
import { refused } from '../../base/failures.ts'
import { messageOf } from '../../base/process/process-end.ts'
import type { resumeFields } from '../../contract/calls/copy.ts'
import type { CopyPosition } from '../../contract/views/copy.ts'
import { writeJsonFile } from '../../settings/json-file.ts'

export interface ResumeTarget {
  readonly path: string
  readonly fields: z.output<typeof resumeFields>
}

/** The version for a copy without masking. */
export const plainFileVersion = 1
/**
 * The version for a copy with masking. Earlier releases wrote 2 or 3, and compute different pseudonyms. The higher version makes them
 * reject this file, instead of continuing the copy with their own pseudonyms.
 */
export const maskedFileVersion = 4
/** The same, if the pseudonyms depend on a partitioner that 0.4.0 does not know. */
const maskedWithPartitionersVersion = 5

/** The position is null when the copy is complete. */
export function writeResumeFile({ path, fields }: ResumeTarget, position: CopyPosition | null): void {
  const version = position?.masking?.partitioners === undefined ? fields.version : maskedWithPartitionersVersion
  try {
    writeJsonFile(path, { ...fields, version, position })
  } catch (error) {
    throw refused(`cannot write ${path}: ${messageOf(error)}`)
  }
}
