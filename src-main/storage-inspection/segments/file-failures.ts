import { notFound, refused } from '../../base/failures.ts'

const reasons: Readonly<Record<string, string>> = {
  EACCES: 'permission denied',
  EPERM: 'permission denied',
  EISDIR: 'it is a folder',
  ELOOP: 'it is a broken symbolic link',
  EIO: 'the disk reported an error',
  EMFILE: 'too many files are open',
}

/** Says which file could not be read, and why. Other errors are returned unchanged. */
function toFileFailure(error: unknown): unknown {
  const { code, path } = error as NodeJS.ErrnoException
  const isSystemError = error instanceof Error && code !== undefined && /^E[A-Z]+$/.test(code)
  if (!isSystemError) return error
  const file = path ?? 'a log file'
  return code === 'ENOENT'
    ? notFound(`${file} is no longer on the disk`)
    : refused(`${file} cannot be read: ${reasons[code] ?? code}`)
}

/**
 * Wraps handlers that read log files, so that they reject with a message for the user instead of a system error. Such errors are expected,
 * because brokers rename and delete these files at any time. A result that is not a promise, such as a stream, is returned unchanged.
 */
export function withFileFailures<H extends object>(handlers: H): H {
  const wrappedEntries = Object.entries(handlers).map(([name, handler]: [string, (...input: unknown[]) => unknown]) => [
    name,
    (...input: unknown[]): unknown => {
      const result = handler(...input)
      return result instanceof Promise ? result.catch((error: unknown) => Promise.reject(toFileFailure(error))) : result
    },
  ])
  return Object.fromEntries(wrappedEntries) as H
}
