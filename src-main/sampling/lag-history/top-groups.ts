import type { GroupLagLine } from '../../contract/views/groups.ts'
import { compareRanks, type Ranked } from './segment.ts'

/** Selects the groups with the highest lag, without sorting all of them. */
export interface TopGroups {
  /** Whether this group's peak lag is high enough to change the result. If not, no group with a lower rank can change it either. */
  accepts(group: Ranked): boolean
  /** A group may be offered repeatedly; its highest peak counts. */
  offer(group: Ranked): void
  /** Highest first. */
  list(): string[]
  /** Marks the last line if more groups were offered than are listed. */
  markLimit(lines: readonly GroupLagLine[]): readonly GroupLagLine[]
}

export function createTopGroups(groupsMax: number): TopGroups {
  /** Holds one group more than is listed, to know whether any are omitted. */
  let top: readonly Ranked[] = []
  const accepts = (group: Ranked) => top.length <= groupsMax || compareRanks(group, top[groupsMax] as Ranked) < 0
  return {
    accepts,
    offer(group) {
      if (!accepts(group)) return
      const isAlreadyRankedAsHigh = top.some(it => it.key === group.key && it.peak >= group.peak)
      if (isAlreadyRankedAsHigh) return
      top = [...top.filter(it => it.key !== group.key), group].sort(compareRanks).slice(0, groupsMax + 1)
    },
    list: () => top.slice(0, groupsMax).map(it => it.key),
    markLimit: lines =>
      lines.map(line => (line === lines.at(-1) && top.length > groupsMax ? { ...line, hasMoreGroups: true } : line)),
  }
}
