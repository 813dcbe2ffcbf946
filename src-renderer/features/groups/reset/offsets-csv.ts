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
/** Matches the limit in the contract. */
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
 * headers, or else assumed to be in that order. If there is a group column, only the rows for `group` are used. Errors include the line number.
 */
export function parseOffsetsCsv(text: string, group: string): ParsedOffsets {
  try {
    const table = parseTable(text)
    const { groupColumn } = table
    if (groupColumn === noColumn) return readOffsets(table)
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
  /** The index of the group column, or `noColumn`. */
  readonly groupColumn: number
}

/** What `findIndex` returns for a column that the table lacks. */
const noColumn = -1
const groupsNamedMax = 5
const partitionMax = 1_000_000

type Columns = readonly [topic: number, partition: number, offset: number]

/** The accepted headers of the topic, partition and offset columns, after `normalizeHeader`. */
const knownHeaders = [['topic', 'topicname'], ['partition'], ['offset', 'currentoffset', 'committed', 'committedoffset']] as const
const normalizeHeader = (name: string): string => name.toLowerCase().replaceAll(/[^a-z]/g, '')

/** Returns the indexes of the topic, partition and offset columns, with `noColumn` for a missing one. */
const findColumns = (row: readonly string[]): number[] =>
  knownHeaders.map(acceptedHeaders => row.findIndex(name => acceptedHeaders.some(it => it === normalizeHeader(name))))

/** Splits the text into rows, and finds the columns by the header row. Without a complete header, they are inferred. */
function parseTable(text: string): Table {
  const textWithoutBom = text.replace(/^\uFEFF/, '')
  const countKnownHeaders = (row: readonly string[]) => findColumns(row).filter(at => at !== noColumn).length
  // The layout has the separator, and in `head` the header row, if there is one.
  const layout = findLayout(textWithoutBom, countKnownHeaders)
  const parser = new CsvParser(layout.separator)
  const rows = [...parser.take(textWithoutBom), ...parser.end()].filter(row => !isComment(row))
  const columns = layout.head === null ? [] : findColumns(headerNames(layout.head))
  const hasAllColumns = columns.length === knownHeaders.length && !columns.includes(noColumn)
  if (layout.head === null || !hasAllColumns) return inferColumns(rows)
  const { number: headerRowNumber } = layout.head
  const groupColumn = headerNames(layout.head).findIndex(name => /^group(id|name)?$/.test(normalizeHeader(name)))
  return { rows: rows.filter(row => row.number > headerRowNumber), columns: columns as unknown as Columns, groupColumn }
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
    ? { rows, columns: [1, 2, 3], groupColumn: 0 }
    : { rows, columns: [0, 1, 2], groupColumn: noColumn }
}

/** Also matches a line such as `sep=;`, which tells Excel the separator. */
const isComment = ({ cells: [first] }: CsvRow): boolean => /^\s*(#|sep=.$)/.test(first?.text ?? '')

function readOffsets({ rows, columns }: Table): ParsedOffsets {
  const offsets: OffsetRow[] = []
  const lineByPartition = new Map<string, number>()
  const toError = (message: string): ParsedOffsets => ({ kind: 'error', message })
  for (const row of rows) {
    const cells = columns.map(at => row.cells[at]?.text.trim())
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

/** A row counts as a total only if its sum is correct, because a topic could have the same name. */
const isTotal = ([topic, , offset]: readonly (string | undefined)[], earlierRows: readonly OffsetRow[]): boolean =>
  earlierRows.length > 1 &&
  isTotalName(topic ?? '') &&
  parseNumberCell(offset ?? '').value === earlierRows.reduce((sum, it) => sum + it.offset, 0)

/** Returns a row's offset, or an error message. */
function parseOffsetRow([topic, partition, offset]: readonly (string | undefined)[]): OffsetRow | string {
  if (topic === undefined || partition === undefined || offset === undefined) return resetTexts.lineShape
  if (!/^[A-Za-z0-9._-]{1,249}$/.test(topic)) return resetTexts.notTopic(topic)
  const partitionNumber = parseNumberCell(partition).value
  const { value: offsetNumber, ambiguity } = parseNumberCell(offset)
  if (partitionNumber === undefined || partitionNumber > partitionMax) return resetTexts.notPartition(partition)
  if (offsetNumber === undefined) return ambiguity ?? resetTexts.notOffset(offset)
  return { topic, partition: partitionNumber, offset: offsetNumber }
}

/** An ambiguous number has an error message in `ambiguity` instead of a value, but is still a number. */
const looksLikeNumber = ({ value, ambiguity }: ParsedNumber): boolean => (value ?? ambiguity) !== undefined

const isNumberCell = (text: string): boolean => looksLikeNumber(parseNumberCell(text))

/** Accepts `1200` and the forms that spreadsheets write: `1200.0`, `1,200` and `1 200`. */
function parseNumberCell(text: string): ParsedNumber {
  const whole = parseWholeNumber(text)
  return looksLikeNumber(whole) ? whole : parseWholeNumber(text.replace(/[.,]0+$/, ''))
}
