import { firstAtOrAfter, type ChartPoint, type ChartSeries, type TimeRange } from './series.ts'

/**
 * The values of all lines at one time, in the shape that Recharts expects: `s0` belongs to the first series. `x` runs from 0 to 1 over
 * the range, so that charts with different ranges can share a cursor.
 */
export type ChartRow = Readonly<MutableRow>

type MutableRow = { readonly atMs: number; readonly x: number; [key: `s${number}`]: number | null; [key: `b${number}`]: true }

export const valueKey = (index: number) => `s${index}` as const
/** Set in the rows in which the value of a series is a lower bound. */
export const lowerBoundKey = (index: number) => `b${index}` as const

/**
 * Downsamples the series to at most `rowsMax` rows within the range, one per time bucket that has a point. Each line keeps its maximum
 * per bucket, so that no peak is lost. The nearest point on each side of the range is included, so that lines reach the edges.
 */
export function chartRows(series: readonly ChartSeries[], range: TimeRange, rowsMax: number): readonly ChartRow[] {
  const stepMs = Math.max(1, (range.toMs - range.fromMs) / Math.max(1, rowsMax))
  const stepOf = (atMs: number) => Math.floor((atMs - range.fromMs) / stepMs)
  const times = new Map<number, number>()
  const lines = series.map(({ points }) => {
    const values = new Map<number, number | null>()
    const lowerBounds = new Set<number>()
    const last = firstAtOrAfter(points, range.toMs)
    for (let at = Math.max(0, firstAtOrAfter(points, range.fromMs) - 1); at <= last && at < points.length; at += 1) {
      const { atMs, value, isLowerBound } = points[at] as ChartPoint
      // Move a long gap to the next step if its own step has a value already, or the gap would be lost.
      const isPushed = value === null && values.has(stepOf(atMs)) && stepOf(points[at + 1]?.atMs ?? atMs) > stepOf(atMs) + 1
      const step = stepOf(atMs) + (isPushed ? 1 : 0)
      if (!times.has(step)) times.set(step, isPushed ? range.fromMs + step * stepMs : atMs)
      const known = values.get(step)
      // A step counts as a gap only if it has no value at all.
      values.set(step, value === null ? (known ?? null) : Math.max(value, known ?? value))
      if (isLowerBound === true) lowerBounds.add(step)
    }
    return { values, lowerBounds }
  })
  const steps = [...times].sort(([a], [b]) => a - b)
  const rows = steps.map(([, atMs]): MutableRow => ({ atMs, x: (atMs - range.fromMs) / (range.toMs - range.fromMs) }))
  for (const [index, line] of lines.entries()) fillLine(rows, steps, { index, ...line })
  // Otherwise recharts freezes each row.
  return Object.freeze(rows)
}

interface SteppedLine {
  readonly index: number
  readonly values: ReadonlyMap<number, number | null>
  readonly lowerBounds: ReadonlySet<number>
}

/** Interpolates a line in the rows that only other lines have a value for, so that it stays straight. */
function fillLine(
  rows: MutableRow[],
  steps: readonly (readonly [step: number, atMs: number])[],
  { index, values, lowerBounds }: SteppedLine,
): void {
  const key = valueKey(index)
  let before = -1
  for (const [at, [step]] of steps.entries()) {
    const value = values.get(step)
    const row = rows[at]
    if (row === undefined) continue
    row[key] = value ?? null
    if (value === undefined) continue
    if (lowerBounds.has(step)) for (const it of rows.slice(before + 1, at + 1)) it[lowerBoundKey(index)] = true
    const from = before < 0 ? null : (rows[before]?.[key] ?? null)
    if (from !== null && value !== null) {
      const startMs = rows[before]?.atMs ?? 0
      const endMs = row.atMs
      for (const between of rows.slice(before + 1, at))
        between[key] = from + ((value - from) * (between.atMs - startMs)) / (endMs - startMs)
    }
    before = at
  }
}
