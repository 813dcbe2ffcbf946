import { formatCount } from './numbers.ts'

/** `a`, `a and b`, or `a, b, c and 4 more`. A single further name is shown, since it is no longer than "1 more". */
export function formatList(names: readonly (string | number)[], namedMax = 3): string {
  const named =
    names.length > namedMax + 1 ? [...names.slice(0, namedMax), `${formatCount(names.length - namedMax)} more`] : names
  return named.length < 2 ? named.join('') : `${named.slice(0, -1).join(', ')} and ${named.at(-1)}`
}

/** Like `formatList`, for untrusted names of any length. */
export const formatQuotedList = (names: readonly string[]): string =>
  formatList(
    names.map(name => `“${name.slice(0, 40)}”`),
    4,
  )
