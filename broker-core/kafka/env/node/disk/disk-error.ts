import { DiskError, type DiskErrorKind } from '../../disk.ts'

const kinds: Readonly<Record<string, DiskErrorKind>> = {
  ENOENT: 'not-found',
  ENOTDIR: 'not-found',
  ENOSPC: 'no-space',
  EDQUOT: 'no-space',
  EFBIG: 'no-space',
  // Windows reports a file in use with any of these three. A missing permission looks the same there, but it lasts.
  EBUSY: 'busy',
  EPERM: 'busy',
  EACCES: process.platform === 'win32' ? 'busy' : 'not-permitted',
  // Windows keeps the name of a removed file in its directory until the last program has closed it.
  ENOTEMPTY: 'busy',
  EROFS: 'not-permitted',
  EMFILE: 'too-many-open',
  ENFILE: 'too-many-open',
}

/** Runs a call of `node:fs` and converts its error to the port's. */
export function withDiskErrors<T>(path: string, call: () => T): T {
  try {
    return call()
  } catch (error) {
    throw diskError(path, error)
  }
}

export function diskError(path: string, error: unknown): DiskError {
  return new DiskError(kinds[systemCodeOf(error) ?? ''] ?? 'io', path, error instanceof Error ? error.message : String(error))
}

export function systemCodeOf(error: unknown): string | undefined {
  return error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : undefined
}
