import { DiskError, type DiskErrorKind } from '../../disk.ts'

const kindsBySystemCode: Readonly<Record<string, DiskErrorKind>> = {
  ENOENT: 'not-found',
  ENOTDIR: 'not-found',
  ENOSPC: 'no-space',
  EDQUOT: 'no-space',
  EFBIG: 'no-space',
  // On Windows, any of these three can mean that another program has the file open. A missing permission has the same codes there,
  // and differs only in that retrying never helps.
  EBUSY: 'busy',
  EPERM: 'busy',
  EACCES: process.platform === 'win32' ? 'busy' : 'not-permitted',
  // Windows keeps the name of a removed file in its directory until the last program has closed it.
  ENOTEMPTY: 'busy',
  EROFS: 'not-permitted',
  EMFILE: 'too-many-open',
  ENFILE: 'too-many-open',
}

/** Runs a call of `node:fs` and converts any error that it throws to a DiskError. */
export function withDiskErrors<T>(path: string, call: () => T): T {
  try {
    return call()
  } catch (error) {
    throw diskError(path, error)
  }
}

export function diskError(path: string, error: unknown): DiskError {
  return new DiskError(
    kindsBySystemCode[systemCodeOf(error) ?? ''] ?? 'io',
    path,
    error instanceof Error ? error.message : String(error),
  )
}

export function systemCodeOf(error: unknown): string | undefined {
  return error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : undefined
}
