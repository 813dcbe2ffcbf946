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
function fileFailure(error: unknown): unknown {
  const { code, path } = error as NodeJS.ErrnoException
  if (!(error instanceof Error) || code === undefined || !/^E[A-Z]+$/.test(code)) return error
  const file = path ?? 'a log file'
  return code === 'ENOENT'
    ? notFound(`${file} is no longer on the disk`)
    : refused(`${file} cannot be read: ${reasons[code] ?? code}`)
}

/** Translates the file errors of handlers that read files while brokers write, rename and delete them. Streams are returned unchanged. */
export function withFileFailures<H extends object>(handlers: H): H {
  const guarded = Object.entries(handlers).map(([name, handler]: [string, (...input: unknown[]) => unknown]) => [
    name,
    (...input: unknown[]): unknown => {
      const result = handler(...input)
      return result instanceof Promise ? result.catch((error: unknown) => Promise.reject(fileFailure(error))) : result
    },
  ])
  return Object.fromEntries(guarded) as H
}
