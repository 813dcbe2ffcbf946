// Orders the groups of the Lag page: in the legend, the separate charts and the strips.
import { useState } from 'react'
import { greatestValue, type TimeRange } from '../../../charts/series.ts'
import { compareWaits, listHeadlineGroups, type LagCauses } from './lag-causes.ts'
import type { LagLine } from './use-lag-lines.ts'

/** Up to this many groups fit without scrolling. Such a list is sorted by name, so that its rows never move. */
const sortedByNameMax = 10
/** A group overtakes another only with this many times its lag, so that similar groups don't swap rows at each refresh. */
const overtakeFactor = 1.5

interface OrderInput {
  readonly lines: readonly LagLine[]
  readonly range: TimeRange
  readonly causes: LagCauses
  readonly deleted: ReadonlySet<string>
}

/** Lists the groups with trouble first, each followed by those that wait for it. The others follow, and deleted groups come last. */
export function orderGroups({ lines, range, causes, deleted }: OrderInput, previousOrder: readonly string[]): readonly string[] {
  const groups = new Set(lines.map(it => it.group))
  const leading = new Set(listByCause(causes).filter(it => groups.has(it) && !deleted.has(it)))
  const sortOthers = (isDeleted: boolean) => {
    const others = lines.filter(({ group }) => !leading.has(group) && deleted.has(group) === isDeleted)
    return lines.length <= sortedByNameMax ? sortByName(others.map(it => it.group)) : sortByPeak(others, range, previousOrder)
  }
  return [...leading, ...sortOthers(false), ...sortOthers(true)]
}

/** Lists only the groups that are in trouble, are waiting, or are named as upstream. Lag plays no part, so these rows stay in place. */
export function listByCause(causes: LagCauses): readonly string[] {
  const waits = [...causes.waiting.values()].sort(compareWaits)
  const ordered = new Set<string>()
  const add = (group: string) => {
    if (ordered.has(group)) return
    ordered.add(group)
    for (const wait of waits) if (wait.upstream?.group === group) add(wait.group)
  }
  const upstream = waits.flatMap(it => it.upstream?.group ?? [])
  for (const group of [
    ...listHeadlineGroups(causes),
    ...sortByName([...causes.troubled]),
    ...upstream,
    ...waits.map(it => it.group),
  ])
    add(group)
  return [...ordered]
}

const sortByName = (groups: readonly string[]): string[] => groups.toSorted((a, b) => a.localeCompare(b))

/** Puts the highest peak lag first, but stays close to the previous order. */
function sortByPeak(lines: readonly LagLine[], range: TimeRange, previousOrder: readonly string[]): readonly string[] {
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
export function useGroupOrder(input: OrderInput): readonly string[] {
  const [previous, setPrevious] = useState<readonly string[]>([])
  const ordered = orderGroups(input, previous)
  if (ordered.length === previous.length && ordered.every((group, index) => group === previous[index])) return previous
  setPrevious(ordered)
  return ordered
}
