// Writes and reads a group's offsets as CSV. Reading has three steps: find the columns, keep the rows of the group that is being
// reset, and validate each row.
import { FailureError } from '../../../../src-main/contract/failure.ts'
import { CsvParser, type CsvRow } from '../../../../src-main/shared/csv/csv-parser.ts'
import { findLayout, isTotalName, headerNames } from '../../../../src-main/shared/csv/table.ts'
import { type ParsedNumber, parseWholeNumber } from '../../../../src-main/shared/text/typed-number.ts'
import { texts } from './texts.ts'

const resetTexts = texts.reset

/** One row of an offsets file. */
interface OffsetRow {
  readonly topic: string
  readonly partition: number
  readonly offset: number
}

const headerLine = 'topic,partition,offset'
/** A reset request takes at most this many offsets. */
const linesMax = 100_000

export function formatOffsetsAsCsv(
  partitions: readonly { readonly topic: string; readonly partition: number; readonly committed: number | null }[],
): string {
  const lines = partitions
    .filter(({ committed }) => committed !== null)
    .map(({ topic, partition, committed }) => `${topic},${partition},${committed}`)
  return `${[headerLine, ...lines].join('\n')}\n`
}

export type ParsedOffsets =
  | {
      readonly kind: 'offsets'
      readonly offsets: readonly OffsetRow[]
      /** The line number of a trailing total row, which is ignored. */
      readonly totalLine: number | null
    }
  | { readonly kind: 'error'; readonly message: string }

/**
 * Parses a table of topics, partitions and offsets, as written by Kafka's tools or a spreadsheet. Columns are identified by their
 * headers, or else assumed to be in that order. If there is a group column, only the rows for `group` are used.
 * Errors include the line number.
 */
export function parseOffsetsCsv(text: string, group: string): ParsedOffsets {
  try {
    const table = parseTable(text)
    const { groupColumn } = table
    if (groupColumn === undefined) return readOffsets(table)
    const readGroup = (row: CsvRow) => row.cells[groupColumn]?.text.trim() ?? ''
    const rows = table.rows.filter(row => readGroup(row) === group)
    if (rows.length > 0) return readOffsets({ ...table, rows })
    const otherGroups = [...new Set(table.rows.map(readGroup))]
    return { kind: 'error', message: resetTexts.noLineOfGroup(group, otherGroups.slice(0, groupsNamedMax).join(', ')) }
  } catch (error) {
    if (!(error instanceof FailureError)) throw error
    return { kind: 'error', message: `${error.message.charAt(0).toUpperCase()}${error.message.slice(1)}` }
  }
}

interface Table {
  readonly rows: readonly CsvRow[]
  readonly columns: Columns
  readonly groupColumn: number | undefined
}

const groupsNamedMax = 5
const partitionMax = 1_000_000

/** The index of each required column. */
interface Columns {
  readonly topic: number
  readonly partition: number
  readonly offset: number
}

/** The accepted headers of each column, after `normalizeHeader`. */
const knownHeaders = {
  topic: ['topic', 'topicname'],
  partition: ['partition'],
  offset: ['offset', 'currentoffset', 'committed', 'committedoffset'],
  group: ['group', 'groupid', 'groupname'],
}
const requiredColumns = ['topic', 'partition', 'offset'] as const
const normalizeHeader = (name: string): string => name.toLowerCase().replaceAll(/[^a-z]/g, '')

function findColumn(headers: readonly string[], column: keyof typeof knownHeaders): number | undefined {
  const index = headers.findIndex(header => knownHeaders[column].includes(normalizeHeader(header)))
  return index < 0 ? undefined : index
}

const countRequiredHeaders = (headers: readonly string[]): number =>
  requiredColumns.filter(column => findColumn(headers, column) !== undefined).length

/** Splits the text into rows, and finds the columns by the header row. Without a complete header, they are inferred. */
function parseTable(text: string): Table {
  const textWithoutBom = text.replace(/^\uFEFF/, '')
  // `findLayout` detects the separator and the header row. It prefers the row with the most known headers.
  const { separator, head: headerRow } = findLayout(textWithoutBom, countRequiredHeaders)
  const parser = new CsvParser(separator)
  const rows = [...parser.take(textWithoutBom), ...parser.end()].filter(row => !isComment(row))
  if (headerRow === null) return inferColumns(rows)
  const headers = headerNames(headerRow)
  const topic = findColumn(headers, 'topic')
  const partition = findColumn(headers, 'partition')
  const offset = findColumn(headers, 'offset')
  if (topic === undefined || partition === undefined || offset === undefined) return inferColumns(rows)
  return {
    rows: rows.filter(row => row.number > headerRow.number),
    columns: { topic, partition, offset },
    groupColumn: findColumn(headers, 'group'),
  }
}

/**
 * Without headers, a row is `orders,0,1200`, or `billing,orders,0,1200` if `kafka-consumer-groups` has exported several groups.
 * In the second form, the third and fourth cells are numbers, and the second is not.
 */
function inferColumns(rows: readonly CsvRow[]): Table {
  const isNumber = (row: CsvRow, at: number) => isNumberCell(row.cells[at]?.text.trim() ?? '')
  const endsInTwoNumbers = rows.length > 0 && rows.every(row => row.cells.length === 4 && isNumber(row, 2) && isNumber(row, 3))
  const hasTopicsSecond = !rows.every(row => isNumber(row, 1))
  return endsInTwoNumbers && hasTopicsSecond
    ? { rows, columns: { topic: 1, partition: 2, offset: 3 }, groupColumn: 0 }
    : { rows, columns: { topic: 0, partition: 1, offset: 2 }, groupColumn: undefined }
}

/** Matches a line that starts with `#`, and one such as `sep=;`, which tells Excel the separator. */
const isComment = ({ cells: [first] }: CsvRow): boolean => /^\s*(#|sep=.$)/.test(first?.text ?? '')

function readOffsets({ rows, columns }: Table): ParsedOffsets {
  const offsets: OffsetRow[] = []
  const lineByPartition = new Map<string, number>()
  const toError = (message: string): ParsedOffsets => ({ kind: 'error', message })
  for (const row of rows) {
    const cells = readCells(row, columns)
    if (row === rows.at(-1) && isTotal(cells, offsets)) return { kind: 'offsets', offsets, totalLine: row.number }
    const offsetOrError = parseOffsetRow(cells)
    if (typeof offsetOrError === 'string') return toError(resetTexts.badLine(row.number, offsetOrError))
    const key = `${offsetOrError.topic}/${offsetOrError.partition}`
    const earlierLine = lineByPartition.get(key)
    if (earlierLine !== undefined)
      return toError(
        resetTexts.badLine(row.number, resetTexts.repeated(offsetOrError.topic, offsetOrError.partition, earlierLine)),
      )
    lineByPartition.set(key, row.number)
    offsets.push(offsetOrError)
    if (offsets.length > linesMax) return toError(resetTexts.tooManyLines)
  }
  return offsets.length === 0 ? toError(resetTexts.noLine) : { kind: 'offsets', offsets, totalLine: null }
}

/** The text of a row's cells. A cell is undefined if the row is too short. */
type Cells = Readonly<Record<keyof Columns, string | undefined>>

const readCells = ({ cells }: CsvRow, columns: Columns): Cells => ({
  topic: cells[columns.topic]?.text.trim(),
  partition: cells[columns.partition]?.text.trim(),
  offset: cells[columns.offset]?.text.trim(),
})

/** A spreadsheet may end with a row such as `Total,,3600`. Its sum must be correct, because a topic could have the same name. */
const isTotal = ({ topic, offset }: Cells, earlierRows: readonly OffsetRow[]): boolean =>
  earlierRows.length > 1 &&
  isTotalName(topic ?? '') &&
  parseNumberCell(offset ?? '').value === earlierRows.reduce((sum, it) => sum + it.offset, 0)

/** Returns a row's offset, or an error message. */
function parseOffsetRow({ topic, partition, offset }: Cells): OffsetRow | string {
  if (topic === undefined || partition === undefined || offset === undefined) return resetTexts.lineShape
  if (!/^[A-Za-z0-9._-]{1,249}$/.test(topic)) return resetTexts.notTopic(topic)
  const partitionNumber = parseNumberCell(partition).value
  const { value: offsetNumber, ambiguity } = parseNumberCell(offset)
  if (partitionNumber === undefined || partitionNumber > partitionMax) return resetTexts.notPartition(partition)
  if (offsetNumber === undefined) return ambiguity ?? resetTexts.notOffset(offset)
  return { topic, partition: partitionNumber, offset: offsetNumber }
}

/** A number whose separator can be read in two ways has an error message in `ambiguity` instead of a value, but is still a number. */
const looksLikeNumber = ({ value, ambiguity }: ParsedNumber): boolean => (value ?? ambiguity) !== undefined

const isNumberCell = (text: string): boolean => looksLikeNumber(parseNumberCell(text))

/** Accepts `1200` and the forms that spreadsheets write: `1200.0`, `1,200` and `1 200`. */
function parseNumberCell(text: string): ParsedNumber {
  const whole = parseWholeNumber(text)
  return looksLikeNumber(whole) ? whole : parseWholeNumber(text.replace(/[.,]0+$/, ''))
}
