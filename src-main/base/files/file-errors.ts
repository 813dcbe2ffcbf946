import { DiskError } from '../../../broker-core/kafka/env/disk.ts'
import type { FailureError } from '../../contract/failure.ts'
import { causesOf, refused } from '../failures.ts'
import { messageOf } from '../process/process-end.ts'

const otherFolderHint = 'Choose another folder.'
const explanationsByCode: Readonly<Record<string, readonly [description: string, hint: string]>> = {
  EACCES: ['permission denied', otherFolderHint],
  EPERM: ['permission denied', otherFolderHint],
  EBUSY: ['another program is using it', 'Close that program, and try again.'],
  EROFS: ['the file system is read-only', otherFolderHint],
  EISDIR: ['it is a folder', 'Name a file.'],
}

const getErrorCode = (error: unknown): string => (error as NodeJS.ErrnoException | undefined)?.code ?? ''

export function isOutOfSpace(error: unknown): boolean {
  return error instanceof DiskError ? error.kind === 'no-space' : ['ENOSPC', 'EDQUOT'].includes(getErrorCode(error))
}

/** Returns a `DISK_FULL` failure if a full disk or an exhausted quota caused the error. `context` starts the message. */
export function diskFullFailure(error: unknown, context: string, hint = 'Free some space.'): FailureError | undefined {
  return causesOf(error).some(isOutOfSpace) ? refused(`${context}: the disk is full`, hint, 'DISK_FULL') : undefined
}

/** Describes why a file or folder could not be written. `context` starts the message, as in "cannot write /tmp/a". */
export function writeFailure(error: unknown, context: string, diskFullHint?: string): FailureError {
  const [description, hint] = explanationsByCode[getErrorCode(error)] ?? [messageOf(error)]
  return diskFullFailure(error, context, diskFullHint) ?? refused(`${context}: ${description}`, hint)
}

export const fileExists = (path: string): FailureError =>
  refused(`${path} already exists`, 'Choose another name, or choose to replace it.', 'FILE_EXISTS')

/** Runs `write`, and converts a file system error into a failure for the user. */
export async function writingTo<T>(path: string, write: () => Promise<T>): Promise<T> {
  try {
    return await write()
  } catch (error) {
    const isFileSystemError = (error as NodeJS.ErrnoException).syscall !== undefined
    if (!isFileSystemError) throw error
    throw writeFailure(error, `cannot write ${path}`, 'Free some space, or take fewer records.')
  }
}
