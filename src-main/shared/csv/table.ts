// Detects the separator, the quoting and the header row of a CSV file, which may have a title or notes above its table.
import { CsvParser, type CsvCell, type CsvRow, type Separator } from './csv-parser.ts'

const separators = [',', ';', '\t', '|'] as const satisfies readonly Separator[]

/** The format of a table in a text. */
export interface TableLayout {
  readonly separator: Separator
  /** True if every separator is followed by a space, which is not part of the cell. */
  readonly isSpaced: boolean
  /** True if all cells are quoted, so that an empty quoted cell means a missing value. */
  readonly isQuoted: boolean
  /** The header row; null if there is none. */
  readonly head: CsvRow | null
}

/** How many rows may come before the header row, such as a title or notes. */
const rowsAboveMax = 20
const sampleChars = 262_144

/**
 * Finds the separator and the header row from the start of a text. `countKnownNames` returns how many of a row's names the caller
 * recognizes. The header is the row with the most known names or, if there are none, the first of the widest rows.
 */
export function findLayout(
  text: string,
  countKnownNames: (names: readonly string[]) => number,
  chosenSeparator?: Separator,
): TableLayout {
  const sample = text.slice(0, sampleChars)
  const fixedSeparator = chosenSeparator ?? readSeparatorLine(sample)
  const layouts = (fixedSeparator === undefined ? separators : [fixedSeparator]).map(separator =>
    scoreLayout(sample, separator, countKnownNames),
  )
  const best = layouts.reduce((one, other) => (isBetter(other, one) ? other : one))
  return { separator: best.separator, isSpaced: best.isSpaced, isQuoted: best.isQuoted, head: best.head }
}

/** Reads the separator from a first line such as `sep=;`, which Excel supports. */
function readSeparatorLine(text: string): Separator | undefined {
  const match = /^"?sep=([,;\t|])"?[\r\n]/i.exec(text)
  return match?.[1] as Separator | undefined
}

interface ScoredLayout extends TableLayout {
  /** The number of known names in the header row. */
  readonly known: number
  /** The number of non-empty cells in the header row. */
  readonly width: number
}

const isBetter = (one: ScoredLayout, other: ScoredLayout): boolean =>
  one.known === other.known ? one.width > other.width : one.known > other.known

function scoreLayout(sample: string, separator: Separator, countKnownNames: (names: readonly string[]) => number): ScoredLayout {
  const rows = parseFirstRows(sample, separator)
  const scoredRows = rows.map(row => ({
    row,
    known: countKnownNames(headerNames(row)),
    width: row.cells.filter(it => it.text.trim() !== '').length,
  }))
  const widest = Math.max(0, ...scoredRows.map(it => it.width))
  const mostKnown = Math.max(0, ...scoredRows.map(it => it.known))
  const candidate = scoredRows.find(it => (mostKnown > 0 ? it.known === mostKnown : it.width === widest))
  // A candidate below a row that is just as wide is a data row that happens to contain a known name. The first row is used instead.
  const isBelowData =
    candidate !== undefined &&
    scoredRows.slice(0, scoredRows.indexOf(candidate)).some(it => it.width > 1 && it.width >= candidate.width)
  const header = isBelowData ? scoredRows[0] : candidate
  return {
    separator,
    isSpaced:
      header !== undefined && header.row.cells.length > 1 && header.row.cells.slice(1).every(cell => /^ \S/.test(cell.text)),
    isQuoted: header?.row.cells.every(cell => cell.quoted || cell.text === '') === true,
    head: header?.row ?? null,
    known: header?.known ?? 0,
    width: header?.width ?? 0,
  }
}

function parseFirstRows(sample: string, separator: Separator): CsvRow[] {
  const rows: CsvRow[] = []
  const parser = new CsvParser(separator)
  // The last row of a truncated sample is incomplete, so the parser is only flushed if the sample is the whole text.
  const isWhole = sample.length < sampleChars
  for (const row of isWhole ? [...parser.take(sample), ...flushRows(parser)] : parser.take(sample)) {
    if (!/^"?sep=/i.test(row.cells[0]?.text ?? '')) rows.push(row)
    if (rows.length > rowsAboveMax) break
  }
  return rows
}

/** Flushes the parser's last row. Errors are ignored, because a wrong guess of the separator can leave a quotation mark open. */
function flushRows(parser: CsvParser): CsvRow[] {
  try {
    return [...parser.end()]
  } catch {
    return []
  }
}

/** The column names of a row, trimmed and without a byte order mark. */
export const headerNames = (row: CsvRow): string[] => row.cells.map(cell => cell.text.replaceAll('\uFEFF', '').trim())

/** Applies the layout to a cell: removes the space after the separator, and quotation marks without meaning. */
export function normalizeCell({ isSpaced, isQuoted }: TableLayout, cell: CsvCell): CsvCell {
  if (isSpaced && !cell.quoted && cell.text.startsWith(' ')) return { ...cell, text: cell.text.slice(1) }
  return isQuoted && cell.quoted && cell.text === '' ? { text: '', quoted: false } : cell
}

/** Common names for a row with totals. */
export const isTotalName = (text: string): boolean =>
  /^(?:(?:grand |sub)?totals?|sum(?:me)?|gesamt(?:summe)?|somme|suma|totale):?$/i.test(text.trim())
