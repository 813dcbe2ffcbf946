/** The visible part of an axis, in its own unit: milliseconds of a time axis, bytes of a file. */
export interface AxisRange {
  readonly from: number
  readonly to: number
}

export interface AxisLimits extends AxisRange {
  /** The shortest visible range, which limits zooming in. */
  readonly shortest: number
}

const lengthOf = ({ from, to }: AxisRange): number => to - from

/** A `factor` below 1 zooms in. The position `around` stays where it is on screen. */
export function zoomedRange(
  range: AxisRange,
  limits: AxisLimits,
  factor: number,
  around = (range.from + range.to) / 2,
): AxisRange {
  const length = Math.max(limits.shortest, lengthOf(range) * factor)
  const shareBefore = (around - range.from) / lengthOf(range)
  return rangeWithin({ from: around - length * shareBefore, to: around + length * (1 - shareBefore) }, limits)
}

export const pannedRange = ({ from, to }: AxisRange, limits: AxisLimits, by: number): AxisRange =>
  rangeWithin({ from: from + by, to: to + by }, limits)

/** Moves a range into the limits. Its length changes only if it is longer than they are, or shorter than `shortest`. */
export function rangeWithin(range: AxisRange, limits: AxisLimits): AxisRange {
  const length = Math.min(Math.max(lengthOf(range), limits.shortest), lengthOf(limits))
  const from = Math.min(Math.max(range.from, limits.from), limits.to - length)
  return { from, to: from + length }
}

/**
 * Interpolates from `first` (at a `share` of 0) to `last` (at 1). The length changes geometrically and one position stays fixed on
 * screen, as it does when zooming with the wheel.
 */
export function rangeBetween(first: AxisRange, last: AxisRange, share: number): AxisRange {
  const firstLength = first.to - first.from
  const lastLength = last.to - last.from
  const length = firstLength * (lastLength / firstLength) ** share
  const isZoom = Math.abs(firstLength - lastLength) > firstLength * 0.001
  // In a zoom, the start moves in step with the length, which is what keeps one position fixed.
  const movedShare = isZoom ? (length - firstLength) / (lastLength - firstLength) : share
  const from = first.from + (last.from - first.from) * movedShare
  return { from, to: from + length }
}
