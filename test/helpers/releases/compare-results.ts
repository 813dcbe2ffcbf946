// Compares results row by row, so that a listed difference cannot hide another one.
import type { AwkwardResults } from './awkward-programs.ts'

export interface ListedChange {
  readonly reason: string
  /** By result: its rows that differ, separated by spaces, or `all`. */
  readonly rows: Readonly<Record<string, string>>
}

export interface RowChange {
  readonly result: string
  readonly row: string
  /** Undefined if the row is missing, for example because the record was skipped. */
  readonly before: string | undefined
  readonly now: string | undefined
}

const findCommand = (result: string): string => result.slice(0, result.lastIndexOf(': '))
const hasCommand = (results: AwkwardResults, result: string): boolean =>
  Object.keys(results).some(name => findCommand(name) === findCommand(result))

const listRows = (result: string, before: AwkwardResults, now: AwkwardResults): string[] =>
  Object.keys({ ...before[result], ...now[result] })

/** Ignores commands that the release did not run. */
function findChanges(recorded: AwkwardResults, today: AwkwardResults): RowChange[] {
  return Object.keys({ ...recorded, ...today })
    .filter(result => hasCommand(recorded, result))
    .sort()
    .flatMap(result =>
      listRows(result, recorded, today).map(row => ({ result, row, before: recorded[result]?.[row], now: today[result]?.[row] })),
    )
    .filter(({ before, now }) => before !== now)
}

interface Comparison {
  readonly recorded: AwkwardResults
  /** Those of the next release. A row that has changed since then is that release's to explain. */
  readonly next: AwkwardResults | undefined
  readonly today: AwkwardResults
  readonly listed: readonly ListedChange[]
}

export function compareResults({ recorded, next, today, listed }: Comparison) {
  const changes = findChanges(recorded, today)
  const changedRows = new Set(changes.map(({ result, row }) => `${result} [${row}]`))
  const listedRows = new Set(
    listed.flatMap(({ rows }) =>
      Object.entries(rows).flatMap(([result, names]) => {
        const existing = listRows(result, recorded, today)
        return (names === 'all' && existing.length > 0 ? existing : names.split(' ')).map(row => `${result} [${row}]`)
      }),
    ),
  )
  const isListed = ({ result, row }: RowChange) => listedRows.has(`${result} [${row}]`)
  const hasChangedAgain = ({ result, row, now }: RowChange) => next !== undefined && next[result]?.[row] !== now
  return {
    explained: changes.filter(isListed),
    unexplained: changes.filter(change => !isListed(change) && !hasChangedAgain(change)),
    /** Listed, but the same as in the release. */
    obsolete: [...listedRows].filter(row => !changedRows.has(row)),
  }
}

/** Escapes control characters, which a terminal would hide or obey. */
const formatRow = (row: string | undefined): string =>
  row?.replaceAll(/\p{Cc}/gu, character => `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`) ?? '(no such row)'

export const formatChanges = (changes: readonly RowChange[]): string =>
  changes
    .map(({ result, row, before, now }) => `${result} [${row}]\n  was ${formatRow(before)}\n  now ${formatRow(now)}\n`)
    .join('')
