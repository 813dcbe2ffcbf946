import { isInRange } from '../../../../src-main/shared/past-lag.ts'
import { findClickedPoint, greatestValue, type ChartPoint, type ChartSeries, type TimeRange } from '../../../charts/series.ts'
import type { LagLine } from './use-lag-lines.ts'

/** Lag in records, or as the age of the oldest unconsumed record. */
export type LagUnit = 'count' | 'time'

/** The number of groups that are selected initially. */
const initialGroupsMax = 5

/** Returns the groups with the highest peak lag, highest first. Deleted groups are included only if there are no others. */
export function findLaggiestGroups(lines: readonly LagLine[], range: TimeRange, deleted: ReadonlySet<string>): readonly string[] {
  const existing = lines.filter(({ group }) => !deleted.has(group))
  return (existing.length > 0 ? existing : lines)
    .map(({ group, records }) => ({ group, peakLag: greatestValue(records, range), latestLag: records.at(-1)?.value ?? 0 }))
    .sort((a, b) => b.peakLag - a.peakLag || b.latestLag - a.latestLag || (a.group < b.group ? -1 : 1))
    .slice(0, initialGroupsMax)
    .map(({ group }) => group)
}

/** Selects the groups that the page leads with, but always leaves room for the one with the highest lag. */
export const selectInitialGroups = (leading: readonly string[], laggiest: readonly string[]): readonly string[] =>
  [...new Set([...leading.slice(0, initialGroupsMax - 1), ...laggiest])].slice(0, initialGroupsMax)

/**
 * Returns the line that a zoomed range is explained for: the one with the highest peak, or undefined if no group had any lag. An idle
 * group's constant lag is no peak, so it counts only if the headline names the group, or if there is nothing else to explain.
 */
export function findExplainedLine(
  lines: readonly LagLine[],
  range: TimeRange,
  headlineGroups: readonly string[],
): LagLine | undefined {
  const highestFirst = lines
    .map(line => ({ line, peak: greatestValue(line.records, range) }))
    .filter(it => it.peak > 0)
    .sort((a, b) => b.peak - a.peak)
  const isBelow = (peak: number, { atMs, value }: ChartPoint) => value !== null && value < peak && isInRange(range, atMs)
  const changing = highestFirst.find(
    ({ line, peak }) => headlineGroups.includes(line.group) || line.records.some(it => isBelow(peak, it)),
  )
  return (changing ?? highestFirst[0])?.line
}

/** Lines are cut only if they would squeeze the group that matters into less than this share of the chart's height. */
const flattenedShare = 0.5

/** Returns the highest of `groups` and its peak, if other lines would flatten it. */
export function findScale(
  series: readonly ChartSeries[],
  range: TimeRange,
  groups: readonly string[],
): { readonly group: string; readonly peak: number } | undefined {
  const peaks = series.map(it => ({ group: it.id, peak: greatestValue(it.points, range) })).sort((a, b) => b.peak - a.peak)
  const scale = peaks.find(it => groups.includes(it.group) && it.peak > 0)
  return scale !== undefined && scale.peak < flattenedShare * (peaks[0]?.peak ?? 0) ? scale : undefined
}

/** Builds a chart series for each group that has a color. A line has the group's lag over time, both in `records` and as `ages`. */
export const buildGroupSeries = (lines: readonly LagLine[], colours: ReadonlyMap<string, string>, unit: LagUnit): ChartSeries[] =>
  lines.flatMap(({ group, records, ages }) => {
    const colour = colours.get(group)
    return colour === undefined ? [] : [{ id: group, name: group, colour, points: unit === 'count' ? records : ages }]
  })

export interface ChartClick {
  readonly series: readonly Pick<ChartSeries, 'id' | 'points'>[]
  readonly atMs: number
  readonly value: number
}

/** A click means the innermost peak that contains it, or else the highest one at that time. */
export function findClickedGroup({ series, atMs, value }: ChartClick, range: TimeRange) {
  const highestFirst = series
    .map(({ id, points }) => {
      const point = findClickedPoint(points, atMs, range)
      return { group: id, atMs: point?.atMs ?? atMs, lag: point?.value ?? -1 }
    })
    .sort((a, b) => b.lag - a.lag)
  return highestFirst.findLast(it => it.lag > Math.max(0, value)) ?? highestFirst[0]
}

/** Fills the area under the line that the chart is scaled for, which is by default the highest, and draws it first. */
export function fillScaledSeries(
  series: readonly ChartSeries[],
  range: TimeRange,
  group: string | undefined,
): readonly ChartSeries[] {
  const highest =
    series.find(it => it.id === group) ??
    series.toSorted((a, b) => greatestValue(b.points, range) - greatestValue(a.points, range))[0]
  return highest === undefined ? [] : [{ ...highest, isArea: true }, ...series.filter(it => it !== highest)]
}
