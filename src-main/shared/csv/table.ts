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
 * Finds the separator and the header row from the start of a text. `known` returns how many names the caller recognizes. If no
 * row contains a known name, the first complete row is the header.
 */
export function findLayout(text: string, known: (names: readonly string[]) => number, chosen?: Separator): TableLayout {
  const sample = text.slice(0, sampleChars)
  const given = chosen ?? separatorLine(sample)
  const layouts = (given === undefined ? separators : [given]).map(separator => scoreLayout(sample, separator, known))
  const best = layouts.reduce((one, other) => (isBetter(other, one) ? other : one))
  return { separator: best.separator, isSpaced: best.isSpaced, isQuoted: best.isQuoted, head: best.head }
}

/** Reads the separator from a first line such as `sep=;`, which Excel supports. */
function separatorLine(text: string): Separator | undefined {
  const match = /^"?sep=([,;\t|])"?[\r\n]/i.exec(text)
  return match?.[1] as Separator | undefined
}

interface ScoredLayout extends TableLayout {
  readonly known: number
  readonly width: number
}

const isBetter = (one: ScoredLayout, other: ScoredLayout): boolean =>
  one.known === other.known ? one.width > other.width : one.known > other.known

function scoreLayout(sample: string, separator: Separator, known: (names: readonly string[]) => number): ScoredLayout {
  const rows = firstRows(sample, separator)
  const scored = rows.map(row => ({
    row,
    known: known(headerNames(row)),
    width: row.cells.filter(it => it.text.trim() !== '').length,
  }))
  const widest = Math.max(0, ...scored.map(it => it.width))
  const most = Math.max(0, ...scored.map(it => it.known))
  const head = scored.find(it => (most > 0 ? it.known === most : it.width === widest))
  // If there are complete rows above it, all rows are data.
  const isBelowData =
    head !== undefined && scored.slice(0, scored.indexOf(head)).some(it => it.width > 1 && it.width >= head.width)
  const found = isBelowData ? scored[0] : head
  return {
    separator,
    isSpaced: found !== undefined && found.row.cells.length > 1 && found.row.cells.slice(1).every(cell => /^ \S/.test(cell.text)),
    isQuoted: found?.row.cells.every(cell => cell.quoted || cell.text === '') === true,
    head: found?.row ?? null,
    known: found?.known ?? 0,
    width: found?.width ?? 0,
  }
}

function firstRows(sample: string, separator: Separator): CsvRow[] {
  const rows: CsvRow[] = []
  const parser = new CsvParser(separator)
  const isWhole = sample.length < sampleChars
  for (const row of isWhole ? [...parser.take(sample), ...rowsAtEnd(parser)] : parser.take(sample)) {
    if (!/^"?sep=/i.test(row.cells[0]?.text ?? '')) rows.push(row)
    if (rows.length > rowsAboveMax) break
  }
  return rows
}

/** With the wrong separator, a quotation mark may remain open. */
function rowsAtEnd(parser: CsvParser): CsvRow[] {
  try {
    return [...parser.end()]
  } catch {
    return []
  }
}

/** The column names of a row, trimmed. */
export const headerNames = (row: CsvRow): string[] => row.cells.map(cell => cell.text.replaceAll('\uFEFF', '').trim())

/** Applies the layout to a cell: removes the space after the separator, and quotation marks without meaning. */
export function normalizeCell({ isSpaced, isQuoted }: TableLayout, cell: CsvCell): CsvCell {
  if (isSpaced && !cell.quoted && cell.text.startsWith(' ')) return { ...cell, text: cell.text.slice(1) }
  return isQuoted && cell.quoted && cell.text === '' ? { text: '', quoted: false } : cell
}

/** Common names for a row with totals. */
export const isTotalName = (text: string): boolean =>
  /^(?:(?:grand |sub)?totals?|sum(?:me)?|gesamt(?:summe)?|somme|suma|totale):?$/i.test(text.trim())
