import type { GroupLagLine } from '../../contract/views/groups.ts'
import { compareRanks, type Ranked } from './segment.ts'

/** Selects the groups with the highest lag for a chart, without sorting all of them. A group's `key` is its name, and `peak` its lag. */
export interface TopGroups {
  /** Whether this group's peak lag is high enough to change the result. If not, no group with a lower rank can change it either. */
  accepts(group: Ranked): boolean
  /** A group may be offered repeatedly; its highest peak counts. */
  offer(group: Ranked): void
  /** Highest first. */
  list(): string[]
  /** Takes the chart lines of the listed groups, and sets `hasMoreGroups` on the last one if any group was left out. */
  flagOmittedGroups(lines: readonly GroupLagLine[]): readonly GroupLagLine[]
}

export function createTopGroups(groupsMax: number): TopGroups {
  /** Holds one group more than is listed, to know whether any are omitted. */
  let top: readonly Ranked[] = []
  const accepts = (group: Ranked) => {
    const bestOmittedGroup = top[groupsMax]
    // `compareRanks` sorts the higher peak first.
    return bestOmittedGroup === undefined || compareRanks(group, bestOmittedGroup) < 0
  }
  return {
    accepts,
    offer(group) {
      if (!accepts(group)) return
      const isAlreadyRankedAsHigh = top.some(it => it.key === group.key && it.peak >= group.peak)
      if (isAlreadyRankedAsHigh) return
      top = [...top.filter(it => it.key !== group.key), group].sort(compareRanks).slice(0, groupsMax + 1)
    },
    list: () => top.slice(0, groupsMax).map(it => it.key),
    flagOmittedGroups(lines) {
      const hasMoreGroups = top.length > groupsMax
      return lines.map(line => (hasMoreGroups && line === lines.at(-1) ? { ...line, hasMoreGroups } : line))
    },
  }
}
