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

interface Figure {
  readonly key: FigureKey
  /** Returns undefined if the value is not known. */
  readonly valueOf: (compared: ComparedForecast) => number | undefined
  readonly textOf: (value: number) => string
  /** Set if a smaller value is worse. By default, a larger one is. */
  readonly isLessWorse?: boolean
  readonly rangeOf?: (estimate: CompactionEstimate) => EstimatedRange
}

const deletion: readonly Figure[] = [
  { key: 'records', valueOf: ({ forecast }) => forecast.deletion.records, textOf: formatCount },
  { key: 'bytes', valueOf: ({ forecast }) => forecast.deletion.bytes, textOf: formatBytes },
  { key: 'unread', valueOf: ({ forecast }) => unreadIn(forecast), textOf: formatCount },
]

const passFigure =
  (figureOf: (pass: CompactionForecast) => number) =>
  ({ pass }: ComparedForecast): number | undefined =>
    typeof pass === 'object' ? figureOf(pass) : pass === 'none' ? 0 : undefined

const compaction: readonly Figure[] = [
  {
    key: 'replaced',
    valueOf: passFigure(it => it.before.records - it.after.records),
    rangeOf: it => it.removedRecords,
    textOf: formatCount,
  },
  {
    key: 'saved',
    textOf: formatBytes,
    valueOf: passFigure(it => it.before.bytes - it.after.bytes),
    rangeOf: it => it.savedBytes,
  },
  {
    key: 'kept',
    isLessWorse: true,
    textOf: formatCount,
    valueOf: ({ pass }) => (typeof pass === 'object' ? pass.keys.kept : undefined),
    rangeOf: it => it.keptRecords,
  },
  { key: 'gone', valueOf: passFigure(it => it.keys.gone), textOf: formatCount },
]

const unreadIn = ({ deletion: { groups } }: ReplicaForecast): number => groups.reduce((sum, it) => sum + it.unreadRecords, 0)

/** Builds the rows of what would be removed under one or two sets of settings, omitting rows that apply to neither. */
export function buildComparedRows(columns: readonly ComparedForecast[]): ComparedRow[] {
  const deletes = columns.some(({ forecast }) => forecast.deletion.segments > 0 || forecast.compaction === null)
  const compacts = columns.some(({ forecast }) => forecast.compaction !== null)
  const figures = [...(deletes ? deletion : []), ...(compacts ? compaction : [])]
  return figures.map(figure => {
    const { key, valueOf, textOf, isLessWorse = false } = figure
    const values = columns.map(valueOf)
    const [now, tried] = values
    return {
      key,
      values: values.map((value, index) => (value === undefined ? estimateText(figure, columns[index]) : textOf(value))),
      isWorse: tried !== undefined && now !== undefined && (isLessWorse ? tried < now : tried > now),
    }
  })
}

function estimateText({ rangeOf, textOf }: Figure, compared: ComparedForecast | undefined): string {
  if (compared?.pass === 'none' || compared?.forecast.compaction === null) return unknownText
  if (compared?.estimate === undefined) return words.reading
  if (rangeOf === undefined) return unknownText
  const { least, most } = rangeOf(compared.estimate)
  const shortText = textOf === formatCount ? formatCountShort : textOf
  return least === 0 && most > 0 ? words.atMost(shortText(most)) : words.between(shortText(least), shortText(most))
}
