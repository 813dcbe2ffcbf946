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
  readonly getRange?: (estimate: CompactionEstimate) => EstimatedRange
}

const deletionFigures: readonly Figure[] = [
  { key: 'records', getValue: ({ forecast }) => forecast.deletion.records, format: formatCount },
  { key: 'bytes', getValue: ({ forecast }) => forecast.deletion.bytes, format: formatBytes },
  { key: 'unread', getValue: ({ forecast }) => countUnread(forecast), format: formatCount },
]

const fromCompactionPass =
  (getFigure: (pass: CompactionForecast) => number) =>
  ({ pass }: ComparedForecast): number | undefined => {
    if (typeof pass === 'object') return getFigure(pass)
    return pass === 'none' ? 0 : undefined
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
    key: 'kept',
    isSmallerWorse: true,
    format: formatCount,
    getValue: ({ pass }) => (typeof pass === 'object' ? pass.keys.kept : undefined),
    getRange: it => it.keptRecords,
  },
  { key: 'gone', getValue: fromCompactionPass(it => it.keys.gone), format: formatCount },
]

const countUnread = ({ deletion: { groups } }: ReplicaForecast): number => groups.reduce((sum, it) => sum + it.unreadRecords, 0)

/** Builds the rows of what would be removed under one or two sets of settings, omitting rows that apply to neither. */
export function buildComparedRows(columns: readonly ComparedForecast[]): ComparedRow[] {
  const deletes = columns.some(({ forecast }) => forecast.deletion.segments > 0 || forecast.compaction === null)
  const compacts = columns.some(({ forecast }) => forecast.compaction !== null)
  const figures = [...(deletes ? deletionFigures : []), ...(compacts ? compactionFigures : [])]
  return figures.map(figure => {
    const { key, getValue, format, isSmallerWorse = false } = figure
    const values = columns.map(getValue)
    const [current, whatIf] = values
    return {
      key,
      values: values.map((value, index) => (value === undefined ? formatEstimate(figure, columns[index]) : format(value))),
      isWorse: whatIf !== undefined && current !== undefined && (isSmallerWorse ? whatIf < current : whatIf > current),
    }
  })
}

function formatEstimate({ getRange, format }: Figure, compared: ComparedForecast | undefined): string {
  if (compared?.pass === 'none' || compared?.forecast.compaction === null) return unknownText
  if (compared?.estimate === undefined) return words.reading
  if (getRange === undefined) return unknownText
  const { least, most } = getRange(compared.estimate)
  const formatShort = format === formatCount ? formatCountShort : format
  return least === 0 && most > 0 ? words.atMost(formatShort(most)) : words.between(formatShort(least), formatShort(most))
}
