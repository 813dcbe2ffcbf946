// The `stats` command. It scans the selected records, and prints the figures of one field (count, sum, mean, …) and its most frequent
// values. With `--by`, it prints both for each value of a second field. Those values are the groups here, like those of
// SQL's GROUP BY.
import { formatCount, plural } from '../../../shared/text/numbers.ts'
import {
  describeRecordsRead,
  formatFieldValue,
  formatGroup,
  formatShare,
  listCounts,
  listFigures,
  listGroupFigures,
  listNotes,
} from '../../../shared/wording/stats-text.ts'
import { toFailure } from '../../../base/failures.ts'
import type { InputOf } from '../../../contract/contract.ts'
import { createGap, toCoverage } from '../../../shared/gaps.ts'
import type { FieldStats, Grouping, GroupStats } from '../../../contract/views/stats.ts'
import type { ClusterApi } from '../../connection/cluster-api.ts'
import { type CommandApi, openClusterApi } from '../../connection/command-api.ts'
import { widthOf } from '../../shell/columns.ts'
import { joinLines } from '../../shell/escaped-io.ts'
import { defineCommand } from '../../shell/command.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { flag, typedInteger, text } from '../../shell/options.ts'
import { countLeftOut } from '../../../shared/plan-gaps.ts'
import { adviseOnLimit, maxDownloadOptions, parsePlan } from './max-download.ts'
import { createScanProgressPrinter } from './scan-progress.ts'
import { describeHint, schemaOptions } from './command-decoding.ts'
import { parseSelection, printNotes, scanAdvice, selectionOptions } from './selection-options.ts'
import { listGaps, toSentence } from '../../../contract/coverage.ts'
import { assertAppliesToSet, parseTopicOrSet, resolveTopicSet, topicSetOptions, type TypedTopicSet } from './topic-set-options.ts'

const options = {
  field: text('FIELD', 'city, lines[*].sku, key, header.NAME, [topic], partition or size'),
  by: text('FIELD', 'print the figures and top values for each value of this field'),
  latest: flag("count only each key's newest value; filters apply to that value"),
  top: typedInteger('COUNT', 'how many of the most frequent values or groups to print, up to 1000; default 20'),
  ...selectionOptions,
  ...topicSetOptions,
  ...maxDownloadOptions,
  ...schemaOptions,
}

export const stats = defineCommand({
  summary: 'Counts the values of a field, and for numbers prints the sum, minimum, maximum, mean and percentiles.',
  options,
  onlyReads: () => true,
  examples: ['orders --field city --from -1h', 'orders --field total --by city', "--all-topics --field size --by '[topic]'"],
  gapAdvice: scanAdvice,
  async run(context) {
    // `given` holds the parsed command-line options.
    const { given, io } = context
    const { field, by, latest, top } = given
    const target = parseTopicOrSet(context)
    if (field === undefined) throw new UsageFailure('name a field, such as --field value.city')
    const plan = parsePlan(given['max-download'])
    // Both would pick their records from whichever parts were read, and download them a second time.
    const conflict = latest ? '--latest' : given.newest === undefined ? undefined : '--newest'
    if (plan !== undefined && conflict !== undefined) throw new UsageFailure(`give --max-download or ${conflict}, not both`)
    const request = { field, by, latest, top, plan, ...parseSelection(given, { onNote: printNotes(io) }) }
    if (typeof target !== 'string') assertAppliesToSet(request)
    const hasFilter = request.filter !== null
    const suggestsLimit = typeof target !== 'string' && plan === undefined && conflict === undefined
    const printer = createScanProgressPrinter(context, { hasFilter, suggestsLimit })
    const measuresSize = printer.isShown && (hasFilter || request.newest === null)
    const cluster = await openClusterApi(context)
    const input = { ...request, ...(await cluster.chooseDecoders(given)), measuresSize }
    const onProgress = ({ size, progress, recordsRead, recordsMatched }: FieldStats) =>
      printer.report({ ...size, fraction: progress, scanned: recordsRead, matches: recordsMatched })
    const finalStats = await readStats(cluster, target, input, onProgress).finally(() => printer.postpone())
    const { formatHint, plan: report, size: _size, ...result } = finalStats
    const lines = given.json ? [JSON.stringify(result)] : formatStats(result)
    await io.write(joinLines(lines))
    const advice = adviseOnLimit(report)
    if (advice !== undefined)
      io.printError(`Note: the statistics leave out up to ${plural(countLeftOut(report), 'record')}; ${advice}`)
    // A format hint suggests another decoder, by its flag. The other hints are about the query.
    if (formatHint !== undefined) io.printError(`Note: ${describeHint(formatHint, 'flag')}`)
    for (const { message } of result.explanation.hints) io.printError(`Note: ${message}`)
    if (result.problem !== null) throw new CommandFailure(`the statistics are incomplete: ${result.problem}`)
  },
})

type StatsInput = Omit<InputOf<'records.stats'>, 'connection' | 'topic'> & Awaited<ReturnType<CommandApi['chooseDecoders']>>

/** After an interruption, returns the figures so far as `incomplete`. */
export async function readStats(
  cluster: ClusterApi,
  target: string | TypedTopicSet,
  input: StatsInput,
  onProgress: (stats: FieldStats) => void,
): Promise<FieldStats> {
  let latest: FieldStats | undefined
  const onItem = (stats: FieldStats) => onProgress((latest = stats))
  try {
    if (typeof target === 'string') return await cluster.run('records.stats', { ...input, topic: target }, { onItem })
    const names = await resolveTopicSet(cluster, target)
    const decoders = names.map(topic => ({ topic, keyDecoder: input.keyDecoder, valueDecoder: input.valueDecoder }))
    return await cluster.run('topicSet.stats', { ...input, topics: { kind: 'names', names }, decoders }, { onItem })
  } catch (error) {
    if (toFailure(error).code !== 'CANCELLED') throw error
    if (latest === undefined) throw new CommandFailure('interrupted before the first result')
    const problem = `the scan was interrupted after ${plural(latest.recordsRead, 'record')}`
    const gap = createGap('limit', { detail: `partial result: ${problem}` })
    const coverage = toCoverage(latest.coverage.gaps, [gap])
    return { ...latest, state: 'incomplete', problem, coverage, notes: [gap.message, ...latest.notes] }
  }
}

/** Returns the lines of the report: a title, figures such as the sum and the mean, a table of values or groups, and notes. */
function formatStats(result: FieldStats): string[] {
  const figures = [...listCounts(result), ...listFigures(result)]
  const nameWidth = widthOf(figures.map(({ name }) => name))
  const table = result.grouping === undefined ? formatTopValues(result) : formatGroups(result.grouping)
  const tables = [table, formatGroupTopValues(result)].filter(lines => lines.length > 1)
  // Gaps say which of the selected records could not be read. Routine ones get a note on standard error.
  const gaps = listGaps({ gaps: result.coverage.gaps.filter(gap => !gap.isRoutine) }).map(toSentence)
  const notes = [...gaps, ...listNotes(result)]
  return [
    `${result.field}: ${describeRecordsRead(result)}${gaps.length > 0 ? ' (incomplete)' : ''}`,
    '',
    ...figures.map(
      figure => `${figure.name.padEnd(nameWidth)}  ${figure.text}${figure.isEstimate === true ? ' (estimate)' : ''}`,
    ),
    ...tables.flatMap(lines => ['', ...lines]),
    ...(notes.length === 0 ? [] : ['', ...notes]),
  ]
}

const shareWidth = '100.0%'.length

/** Returns a heading, and a row for each of the most frequent values. A count that is only a lower bound starts with `≥`. */
function formatTopValues({ top, values: valueCount, types }: FieldStats): string[] {
  const counts = top.map(({ count, maxError }) => `${maxError > 0 ? '≥' : ''}${formatCount(count)}`)
  const countWidth = widthOf(counts, 'COUNT'.length)
  // The value comes last, because it is data from the records, and could otherwise shift a column or be mistaken for one.
  const formatRow = (count: string, share: string, value: string) =>
    `${count.padStart(countWidth)}  ${share.padStart(shareWidth)}  ${value}`
  const rows = top.map((topValue, index) =>
    formatRow(counts[index] ?? '', formatShare(topValue.count, valueCount), formatFieldValue(topValue, types)),
  )
  return [formatRow('COUNT', 'SHARE', 'VALUE'), ...rows]
}

/** The figures in the table of `--by`. The other percentiles would not fit on a line, so only `--json` has them. */
const groupColumns = [
  'Records',
  'Values',
  'Distinct',
  'Sum',
  'Mean',
  'Minimum',
  'Median',
  '95th percentile',
  'Maximum',
  'Earliest',
  'Latest',
]

/** Returns the table of `--by`: a heading, and a row for each group. A column that no group has a figure for is left out. */
function formatGroups(grouping: Grouping): string[] {
  const { by, groups, otherGroups } = grouping
  const figuresByGroup = groups.map(group => listGroupFigures(group))
  const columns = groupColumns.flatMap(name => {
    const figures = figuresByGroup.map(groupFigures => groupFigures.find(figure => figure.name === name))
    return figures.every(figure => figure === undefined) ? [] : [formatColumn(name, figures)]
  })
  // The last column has the name of the `--by` field in the heading, and its value in each row.
  const lastColumn = [by, ...groups.map(group => formatGroup(group, grouping))]
  const rows = lastColumn.map((lastCell, rowIndex) => [...columns.map(cells => cells[rowIndex]), lastCell].join('  '))
  const ranking = groups.some(group => group.numbers !== null) ? 'sum' : 'records'
  return otherGroups === 0
    ? rows
    : [...rows, `… and ${plural(otherGroups, 'other group')}, ranked by ${ranking}; --top lists more`]
}

/** Returns a heading, and a line such as `Lyon: teapot (9), kettle (2)` for each group that has values. */
function formatGroupTopValues({ grouping, types }: FieldStats): string[] {
  if (grouping === undefined) return []
  const formatLine = (group: GroupStats) => {
    const values = group.top.map(it => `${formatFieldValue(it, types)} (${formatCount(it.count)})`)
    return `${formatGroup(group, grouping)}: ${[...values, ...(group.distinct > values.length ? ['…'] : [])].join(', ')}`
  }
  return ['TOP VALUES', ...grouping.groups.filter(group => group.values > 0).map(formatLine)]
}

type Figure = ReturnType<typeof listGroupFigures>[number]

/** Returns the heading and the cells of a column, aligned to the right. */
function formatColumn(name: string, figures: readonly (Figure | undefined)[]): string[] {
  const heading = name.replace(/(\d+)th percentile/, 'p$1').toUpperCase()
  const cells = [heading, ...figures.map(formatFigureCell)]
  const width = widthOf(cells, heading.length)
  return cells.map(cell => cell.padStart(width))
}

function formatFigureCell(figure: Figure | undefined): string {
  if (figure === undefined) return '-'
  return figure.isEstimate === true ? `≈${figure.text}` : figure.text
}
