import { expect, it } from 'vitest'
import type { Diagnosis, FindingLevel } from '../../../../src-main/contract/views/findings.ts'
import type { FindingId } from '../../../../src-main/contract/finding-catalogue.ts'
import { toFinding, toVerdict } from '../../../../src-main/diagnosis/finding.ts'
import { findWorstByGroup } from '../../../../src-main/shared/group-findings.ts'
import { formatLagTrend } from '../../../../src-renderer/features/groups/lag-text.ts'

it.each([
  [18.2, 'growing 18/s'],
  [1 / 3, 'growing 20/min'],
  [1 / 60, 'growing 1/min'],
  [1 / 300, 'growing 12/h'],
])('shows a growth of %d records per second as "%s"', (perSecond, text) => {
  expect(formatLagTrend('growing', perSecond)).toEqual({ arrow: '↗', text })
})

it.each<[FindingId, Exclude<FindingLevel, 'problem'>, boolean, boolean]>([
  ['group-behind', 'risk', false, true],
  ['group-stopped', 'hint', false, true],
  ['member-gone', 'hint', false, false],
  ['member-gone', 'hint', true, true],
])('%s as a %s, headline: %s, has a badge: %s', (id, level, isHeadline, hasBadge) => {
  const texts = { sentence: '', evidence: '', cure: '', harmless: '' }
  const finding = {
    ...toFinding({ ...texts, id: 'member-gone', groups: ['g'], about: { kind: 'group', group: 'g' } }),
    id,
    level,
  }
  const verdict = isHeadline ? toVerdict(finding) : null
  const diagnosis: Diagnosis = { asOfMs: 0, findings: [finding], alarmCount: 0, adviceCount: 0, verdict }
  expect(['g', 'other'].map(group => findWorstByGroup(diagnosis).get(group)?.hasBadge === true)).toEqual([hasBadge, false])
})
