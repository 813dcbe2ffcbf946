// Orders the legend of the lag chart, which has one line for each consumer group.
import { useState } from 'react'
import { greatestValue, type TimeRange } from '../../../charts/series.ts'
import type { LagLine } from './use-lag-lines.ts'

/** Up to this many groups fit without scrolling. Such a list is sorted by name, so that its rows never move. */
const sortedByNameMax = 10
/** A group overtakes another only with this many times its lag, so that similar groups don't swap rows at each refresh. */
const overtakeFactor = 1.5

/** Returns the groups in the order of the legend. A long list has the highest peak lag first, but stays close to its previous order. */
export function orderGroups(lines: readonly LagLine[], range: TimeRange, previousOrder: readonly string[]): readonly string[] {
  if (lines.length <= sortedByNameMax) return lines.map(line => line.group).sort((a, b) => a.localeCompare(b))
  const peaks = new Map(lines.map(line => [line.group, greatestValue(line.records, range)]))
  const findPeak = (group: string) => peaks.get(group) ?? 0
  const orderedGroups: string[] = []
  // Inserts a group before the first one whose peak it exceeds by the factor, or else at the end.
  const insert = (group: string, factor: number) => {
    const index = orderedGroups.findIndex(other => findPeak(other) * factor < findPeak(group))
    orderedGroups.splice(index < 0 ? orderedGroups.length : index, 0, group)
  }
  // Groups that were already listed need a clear lead to move up. New groups are simply sorted in by their peak.
  for (const group of previousOrder) if (peaks.has(group)) insert(group, overtakeFactor)
  for (const group of peaks.keys()) if (!previousOrder.includes(group)) insert(group, 1)
  return orderedGroups
}

/** Calls `orderGroups` with the order of the previous render. */
export function useLegendOrder(lines: readonly LagLine[], range: TimeRange): readonly string[] {
  const [previous, setPrevious] = useState<readonly string[]>([])
  const ordered = orderGroups(lines, range, previous)
  if (ordered.some((group, index) => group !== previous[index])) setPrevious(ordered)
  return ordered
}
