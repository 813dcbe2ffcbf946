import type { GroupLagLine } from '../../contract/views/groups.ts'
import { compareRanks, type Ranked } from './segment.ts'

/**
 * Selects the groups with the highest lag for a chart, without sorting all of them. The caller offers one group after another.
 * A `Ranked` group has its name in `key`, and its highest lag in `peak`.
 */
export interface TopGroups {
  /** Whether the group's peak is high enough to change the result. A caller that goes from high to low peaks can stop once it is not. */
  accepts(group: Ranked): boolean
  /** A group may be offered repeatedly; its highest peak counts. */
  offer(group: Ranked): void
  /** Returns the names of the selected groups, highest peak first. */
  list(): string[]
  /** Takes the chart lines of the listed groups, and sets `hasMoreGroups` on the last one if any group was left out. */
  flagOmittedGroups(lines: readonly GroupLagLine[]): readonly GroupLagLine[]
}

/** `compareRanks` sorts the higher peak first. */
const ranksAbove = (group: Ranked, other: Ranked): boolean => compareRanks(group, other) < 0

export function createTopGroups(groupsMax: number): TopGroups {
  /** Holds one group more than is listed, to know whether any are omitted. */
  let top: readonly Ranked[] = []
  const accepts = (group: Ranked) => {
    const bestOmittedGroup = top[groupsMax]
    return bestOmittedGroup === undefined || ranksAbove(group, bestOmittedGroup)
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
