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
  const bucketMs = Math.max(1, (range.toMs - range.fromMs) / Math.max(1, rowsMax))
  const toBucket = (atMs: number) => Math.floor((atMs - range.fromMs) / bucketMs)
  // The first point that falls into a bucket determines the time of its row.
  const timeByBucket = new Map<number, number>()
  const lines = series.map(({ points }) => {
    const values = new Map<number, number | null>()
    const lowerBounds = new Set<number>()
    const lastIndex = firstAtOrAfter(points, range.toMs)
    const firstIndex = Math.max(0, firstAtOrAfter(points, range.fromMs) - 1)
    for (let index = firstIndex; index <= lastIndex && index < points.length; index += 1) {
      const { atMs, value, isLowerBound } = points[index] as ChartPoint
      // A null value starts a gap in the line. If its bucket already has a value, the gap would be lost. So it moves to the next bucket,
      // provided that no point of this line falls into that one.
      const isHiddenGap = value === null && values.has(toBucket(atMs))
      const movesToNextBucket = isHiddenGap && toBucket(points[index + 1]?.atMs ?? atMs) > toBucket(atMs) + 1
      const bucket = toBucket(atMs) + (movesToNextBucket ? 1 : 0)
      if (!timeByBucket.has(bucket)) timeByBucket.set(bucket, movesToNextBucket ? range.fromMs + bucket * bucketMs : atMs)
      const maxSoFar = values.get(bucket)
      // A bucket counts as a gap only if it has no value at all.
      values.set(bucket, value === null ? (maxSoFar ?? null) : Math.max(value, maxSoFar ?? value))
      if (isLowerBound === true) lowerBounds.add(bucket)
    }
    return { values, lowerBounds }
  })
  const buckets = [...timeByBucket].sort(([a], [b]) => a - b)
  const rows = buckets.map(([, atMs]): MutableRow => ({ atMs, x: (atMs - range.fromMs) / (range.toMs - range.fromMs) }))
  for (const [index, line] of lines.entries()) writeLine(rows, buckets, { index, ...line })
  // Unless the array is already frozen, Recharts freezes each of its rows.
  return Object.freeze(rows)
}

interface BucketedLine {
  /** The index of the series. */
  readonly index: number
  /** The maximum in each bucket that has a point, or null for a gap. */
  readonly values: ReadonlyMap<number, number | null>
  /** The buckets whose value is only a lower bound. */
  readonly lowerBounds: ReadonlySet<number>
}

/** Writes a line's values into `rows`, which has one row per bucket. It interpolates in rows where only other lines have a point. */
function writeLine(
  rows: MutableRow[],
  buckets: readonly (readonly [bucket: number, atMs: number])[],
  { index, values, lowerBounds }: BucketedLine,
): void {
  const key = valueKey(index)
  // The last row in which this line had a point, or -1 before the first.
  let previousIndex = -1
  for (const [rowIndex, [bucket]] of buckets.entries()) {
    const value = values.get(bucket)
    const row = rows[rowIndex]
    if (row === undefined) continue
    row[key] = value ?? null
    if (value === undefined) continue
    // A lower bound also applies to the interpolated rows that lead up to it.
    if (lowerBounds.has(bucket)) for (const it of rows.slice(previousIndex + 1, rowIndex + 1)) it[lowerBoundKey(index)] = true
    const previousValue = previousIndex < 0 ? null : (rows[previousIndex]?.[key] ?? null)
    if (previousValue !== null && value !== null) {
      const startMs = rows[previousIndex]?.atMs ?? 0
      const endMs = row.atMs
      for (const between of rows.slice(previousIndex + 1, rowIndex))
        between[key] = previousValue + ((value - previousValue) * (between.atMs - startMs)) / (endMs - startMs)
    }
    previousIndex = rowIndex
  }
}
