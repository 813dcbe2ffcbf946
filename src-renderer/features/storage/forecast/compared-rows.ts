// Builds the table that shows what a cleanup would remove from a replica. It has a column for the topic's current settings, and
// optionally one for "what-if" settings that the user is trying out. Each row is a figure, such as the number of deleted records.
// The compaction figures need the whole log to be read, so estimates are shown until then.
import type {
  CompactionEstimate,
  CompactionForecast,
  EstimatedRange,
  ReplicaForecast,
} from '../../../../src-main/contract/views/forecast.ts'
import { formatBytes, formatCount, formatCountShort, unknownText } from '../../../../src-main/shared/text/numbers.ts'
import { texts } from './texts.ts'
import type { PassResult } from './use-forecasts.ts'

const words = texts.comparison

/** The forecasts for one set of settings. */
export interface ComparedForecast {
  /** Its `deletion` says what retention would delete. Its `compaction` is null if these settings don't compact the topic. */
  readonly forecast: ReplicaForecast
  /** The forecast of a compaction pass. 'none' if there is nothing to compact, and undefined until the whole log has been read. */
  readonly pass: PassResult
  /** An estimate to show until `pass` is known. */
  readonly estimate?: CompactionEstimate | undefined
}

export interface ComparedRow {
  readonly key: FigureKey
  /** The value under the current settings, followed by the value under the what-if settings, if there are any. */
  readonly values: readonly string[]
  /** Whether the what-if settings lose more data than the current ones. */
  readonly isWorse: boolean
}

type FigureKey = keyof typeof words.rows

/** Defines one row of the comparison. */
interface Figure {
  readonly key: FigureKey
  /** Returns undefined if the value is not known. */
  readonly getValue: (compared: ComparedForecast) => number | undefined
  readonly format: (value: number) => string
  /** Set if a smaller value is worse. By default, a larger one is. */
  readonly isSmallerWorse?: boolean
  /** Absent if the figure cannot be estimated. */
  readonly getRange?: (estimate: CompactionEstimate) => EstimatedRange
}

const deletionFigures: readonly Figure[] = [
  { key: 'records', getValue: ({ forecast }) => forecast.deletion.records, format: formatCount },
  { key: 'bytes', getValue: ({ forecast }) => forecast.deletion.bytes, format: formatBytes },
  { key: 'unread', getValue: ({ forecast }) => countUnread(forecast), format: formatCount },
]

/** Creates a `getValue` that reads a figure from the compaction forecast. The figure is 0 if there is nothing to compact. */
const fromCompactionPass =
  (getFigure: (pass: CompactionForecast) => number) =>
  ({ pass }: ComparedForecast): number | undefined => {
    if (pass === undefined) return undefined
    return pass === 'none' ? 0 : getFigure(pass)
  }

const compactionFigures: readonly Figure[] = [
  {
    key: 'replaced',
    getValue: fromCompactionPass(it => it.before.records - it.after.records),
    getRange: it => it.removedRecords,
    format: formatCount,
  },
  {
    key: 'saved',
    format: formatBytes,
    getValue: fromCompactionPass(it => it.before.bytes - it.after.bytes),
    getRange: it => it.savedBytes,
  },
  {
    // The keys that remain after compaction.
    key: 'kept',
    isSmallerWorse: true,
    format: formatCount,
    getValue: ({ pass }) => (pass === undefined || pass === 'none' ? undefined : pass.keys.kept),
    getRange: it => it.keptRecords,
  },
  // The keys that disappear completely, because their tombstones are removed.
  { key: 'gone', getValue: fromCompactionPass(it => it.keys.gone), format: formatCount },
]

/** Counts the records that would be deleted before they were consumed, summed over all groups. */
const countUnread = ({ deletion: { groups } }: ReplicaForecast): number => groups.reduce((sum, it) => sum + it.unreadRecords, 0)

/** Builds the rows of what would be removed under one or two sets of settings, omitting rows that apply to neither. */
export function buildComparedRows(columns: readonly ComparedForecast[]): ComparedRow[] {
  // If a topic is only subject to retention, the deletion rows are shown even if nothing would be deleted.
  const showsDeletion = columns.some(({ forecast }) => forecast.deletion.segments > 0 || forecast.compaction === null)
  const showsCompaction = columns.some(({ forecast }) => forecast.compaction !== null)
  const figures = [...(showsDeletion ? deletionFigures : []), ...(showsCompaction ? compactionFigures : [])]
  return figures.map(figure => ({
    key: figure.key,
    values: columns.map(column => formatCell(figure, column)),
    isWorse: isWhatIfWorse(figure, columns),
  }))
}

function isWhatIfWorse({ getValue, isSmallerWorse = false }: Figure, columns: readonly ComparedForecast[]): boolean {
  const [current, whatIf] = columns.map(getValue)
  if (current === undefined || whatIf === undefined) return false
  return isSmallerWorse ? whatIf < current : whatIf > current
}

/** Shows the exact value if it is known, and otherwise the estimated range. */
function formatCell({ getValue, getRange, format }: Figure, column: ComparedForecast): string {
  const value = getValue(column)
  if (value !== undefined) return format(value)
  const hasNothingToCompact = column.pass === 'none' || column.forecast.compaction === null
  if (hasNothingToCompact) return unknownText
  if (column.estimate === undefined) return words.reading
  return getRange === undefined ? unknownText : formatRange(getRange(column.estimate), format)
}

function formatRange({ least, most }: EstimatedRange, format: Figure['format']): string {
  // Estimated counts are abbreviated, so that they don't look exact.
  const formatShort = format === formatCount ? formatCountShort : format
  return least === 0 && most > 0 ? words.atMost(formatShort(most)) : words.between(formatShort(least), formatShort(most))
}
