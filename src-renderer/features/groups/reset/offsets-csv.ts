import { FailureError } from '../../../../src-main/contract/failure.ts'
import { CsvParser, type CsvRow } from '../../../../src-main/shared/csv/csv-parser.ts'
import { findLayout, isTotalName, headerNames } from '../../../../src-main/shared/csv/table.ts'
import { type ParsedNumber, parseWholeNumber } from '../../../../src-main/shared/text/typed-number.ts'
import { texts } from './texts.ts'

const words = texts.reset

/** One row of an offsets file. */
interface OffsetRow {
  readonly topic: string
  readonly partition: number
  readonly offset: number
}

const head = 'topic,partition,offset'
/** Matches the limit in the contract. */
const linesMax = 100_000

export function formatOffsetsAsCsv(
  partitions: readonly { readonly topic: string; readonly partition: number; readonly committed: number | null }[],
): string {
  const lines = partitions
    .filter(({ committed }) => committed !== null)
    .map(({ topic, partition, committed }) => `${topic},${partition},${committed}`)
  return `${[head, ...lines].join('\n')}\n`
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
 * headers, or else assumed to be in that order. If there is a group column, only the rows for `group` are used. Errors include the line
 * number.
 */
export function parseOffsetsCsv(text: string, group: string): ParsedOffsets {
  try {
    const table = parseTable(text)
    const { groupAt } = table
    if (groupAt === -1) return readOffsets(table)
    const readGroup = (row: CsvRow) => row.cells[groupAt]?.text.trim() ?? ''
    const rows = table.rows.filter(row => readGroup(row) === group)
    if (rows.length > 0) return readOffsets({ ...table, rows })
    const others = [...new Set(table.rows.map(readGroup))]
    return { kind: 'error', message: words.noLineOfGroup(group, others.slice(0, groupsNamedMax).join(', ')) }
  } catch (error) {
    if (!(error instanceof FailureError)) throw error
    return { kind: 'error', message: `${error.message.charAt(0).toUpperCase()}${error.message.slice(1)}` }
  }
}

interface Table {
  readonly rows: readonly CsvRow[]
  readonly columns: Columns
  /** The index of the group column, or -1. */
  readonly groupAt: number
}

const groupsNamedMax = 5

type Columns = readonly [topic: number, partition: number, offset: number]

/** The accepted headers of the topic, partition and offset columns, after `normalizeHeader`. */
const knownHeaders = [['topic', 'topicname'], ['partition'], ['offset', 'currentoffset', 'committed', 'committedoffset']] as const
const normalizeHeader = (name: string): string => name.toLowerCase().replaceAll(/[^a-z]/g, '')

/** Returns the indexes of the topic, partition and offset columns, with -1 for a missing one. */
const findColumns = (row: readonly string[]): number[] =>
  knownHeaders.map(known => row.findIndex(name => known.some(it => it === normalizeHeader(name))))

function parseTable(text: string): Table {
  const written = text.replace(/^\uFEFF/, '')
  const layout = findLayout(written, row => findColumns(row).filter(at => at !== -1).length)
  const parser = new CsvParser(layout.separator)
  const rows = [...parser.take(written), ...parser.end()].filter(row => !isComment(row))
  const found = layout.head === null ? [] : findColumns(headerNames(layout.head))
  if (layout.head === null || found.length < 3 || found.includes(-1)) return inferColumns(rows)
  const { number } = layout.head
  const groupAt = headerNames(layout.head).findIndex(name => /^group(id|name)?$/.test(normalizeHeader(name)))
  return { rows: rows.filter(row => row.number > number), columns: found as unknown as Columns, groupAt }
}

/** When `kafka-consumer-groups` exports several groups, it puts the group in the first column. */
function inferColumns(rows: readonly CsvRow[]): Table {
  const isNumber = (row: CsvRow, at: number) => isNumberCell(row.cells[at]?.text.trim() ?? '')
  const hasGroups = rows.length > 0 && rows.every(row => row.cells.length === 4 && isNumber(row, 2) && isNumber(row, 3))
  const hasTopicsSecond = !rows.every(row => isNumber(row, 1))
  return hasGroups && hasTopicsSecond ? { rows, columns: [1, 2, 3], groupAt: 0 } : { rows, columns: [0, 1, 2], groupAt: -1 }
}

/** Also matches a line such as `sep=;`, which tells Excel the separator. */
const isComment = ({ cells: [first] }: CsvRow): boolean => /^\s*(#|sep=.$)/.test(first?.text ?? '')

function readOffsets({ rows, columns }: Table): ParsedOffsets {
  const offsets: OffsetRow[] = []
  const seen = new Map<string, number>()
  const error = (message: string): ParsedOffsets => ({ kind: 'error', message })
  for (const row of rows) {
    const cells = columns.map(at => row.cells[at]?.text.trim())
    if (row === rows.at(-1) && isTotal(cells, offsets)) return { kind: 'offsets', offsets, totalLine: row.number }
    const given = parseOffsetRow(cells)
    if (typeof given === 'string') return error(words.badLine(row.number, given))
    const key = `${given.topic}/${given.partition}`
    const earlier = seen.get(key)
    if (earlier !== undefined) return error(words.badLine(row.number, words.repeated(given.topic, given.partition, earlier)))
    seen.set(key, row.number)
    offsets.push(given)
    if (offsets.length > linesMax) return error(words.tooManyLines)
  }
  return offsets.length === 0 ? error(words.noLine) : { kind: 'offsets', offsets, totalLine: null }
}

/** A row counts as a total only if its sum is correct, because a topic could have the same name. */
const isTotal = ([topic, , offset]: readonly (string | undefined)[], above: readonly OffsetRow[]): boolean =>
  above.length > 1 &&
  isTotalName(topic ?? '') &&
  parseNumberCell(offset ?? '').value === above.reduce((sum, it) => sum + it.offset, 0)

/** Returns a row's offset, or an error message. */
function parseOffsetRow([topic, partition, offset]: readonly (string | undefined)[]): OffsetRow | string {
  if (topic === undefined || partition === undefined || offset === undefined) return words.lineShape
  if (!/^[A-Za-z0-9._-]{1,249}$/.test(topic)) return words.notTopic(topic)
  const partitionNumber = parseNumberCell(partition).value
  const { value: offsetNumber, ambiguity } = parseNumberCell(offset)
  if (partitionNumber === undefined || partitionNumber > 1_000_000) return words.notPartition(partition)
  if (offsetNumber === undefined) return ambiguity ?? words.notOffset(offset)
  return { topic, partition: partitionNumber, offset: offsetNumber }
}

function isNumberCell(text: string): boolean {
  const { value, ambiguity } = parseNumberCell(text)
  return (value ?? ambiguity) !== undefined
}

/** Accepts `1200` and the forms that spreadsheets write: `1200.0`, `1,200` and `1 200`. */
function parseNumberCell(text: string): ParsedNumber {
  const whole = parseWholeNumber(text)
  return (whole.value ?? whole.ambiguity) !== undefined ? whole : parseWholeNumber(text.replace(/[.,]0+$/, ''))
}
