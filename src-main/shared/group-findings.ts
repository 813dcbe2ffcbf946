import type { Diagnosis, Finding } from '../contract/views/findings.ts'
import type { GroupFinding } from '../contract/views/groups.ts'

/** A hint about a client's settings says nothing about the state of its group. */
export const listAffectedGroups = ({ about, groups, level }: Finding): readonly string[] =>
  about.kind === 'group' || level !== 'hint' ? groups : []

/** Every problem and risk, and the one hint that means that a group's lag is growing. */
export const needsAttention = ({ level, id }: Pick<Finding, 'level' | 'id'>): boolean =>
  level !== 'hint' || id === 'group-stopped'

/** The worst finding of each group that has one. A group that is the headline of Overview always has a badge. */
export function findWorstByGroup({ findings, verdict }: Diagnosis): ReadonlyMap<string, GroupFinding> {
  const worst = new Map<string, GroupFinding>()
  for (const finding of findings) {
    const { id, level, sentence, evidence } = finding
    const hasBadge = needsAttention(finding) || finding.key === verdict?.finding?.key
    for (const group of listAffectedGroups(finding)) {
      const known = worst.get(group)
      if (known === undefined || (hasBadge && !known.hasBadge)) worst.set(group, { id, level, sentence, evidence, hasBadge })
    }
  }
  return worst
}
