// A finding is a diagnosed issue, such as a stuck consumer group. Its level is 'problem', 'risk' or 'hint'. This file decides
// which finding is shown next to each group, and whether it is highlighted with a badge.
import type { Diagnosis, Finding } from '../contract/views/findings.ts'
import type { GroupFinding } from '../contract/views/groups.ts'

/** Returns the groups that a finding affects. A hint about something else, such as a client's settings, does not affect them. */
export const listAffectedGroups = ({ about, groups, level }: Finding): readonly string[] =>
  about.kind === 'group' || level !== 'hint' ? groups : []

/** Every problem and risk, and the one hint that means that a group's lag is growing. */
export const needsAttention = ({ level, id }: Pick<Finding, 'level' | 'id'>): boolean =>
  level !== 'hint' || id === 'group-stopped'

/**
 * Returns the first finding with a badge for each group, or else its first finding. `findings` has the most severe first. The
 * finding in the headline of the Overview page (`verdict`) always gets a badge.
 */
export function findWorstByGroup({ findings, verdict }: Diagnosis): ReadonlyMap<string, GroupFinding> {
  const worstByGroup = new Map<string, GroupFinding>()
  for (const finding of findings) {
    const { id, level, sentence, evidence } = finding
    const hasBadge = needsAttention(finding) || finding.key === verdict?.finding?.key
    for (const group of listAffectedGroups(finding)) {
      const earlierFinding = worstByGroup.get(group)
      if (earlierFinding === undefined || (hasBadge && !earlierFinding.hasBadge))
        worstByGroup.set(group, { id, level, sentence, evidence, hasBadge })
    }
  }
  return worstByGroup
}
