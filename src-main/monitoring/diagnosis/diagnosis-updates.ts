import { isDeepStrictEqual } from 'node:util'
import { needsAttention } from '../../shared/group-findings.ts'
import type { Diagnosis, DiagnosisUpdate, Finding } from '../../contract/views/findings.ts'

/** Keeps all findings that are not about a group, and the most important ones that are. */
function limitGroupFindings(diagnosis: Diagnosis, max: number): DiagnosisUpdate {
  const { findings, alarmCount, adviceCount } = diagnosis
  const ofGroups = findings.filter(it => it.about.kind === 'group')
  if (ofGroups.length <= max) return diagnosis
  const importantFirst = [...ofGroups.filter(needsAttention), ...ofGroups.filter(it => !needsAttention(it))]
  const omitted = new Set(importantFirst.slice(max))
  const omittedAlarms = findings.slice(0, alarmCount).filter(it => omitted.has(it)).length
  return {
    ...diagnosis,
    findings: findings.filter(it => !omitted.has(it)),
    alarmCount: alarmCount - omittedAlarms,
    adviceCount,
    omitted: { findings: omitted.size, alarms: omittedAlarms },
  }
}

/** Returns a function that reduces each diagnosis to the findings that have changed, or to undefined if it is the same diagnosis. */
export function createDiagnosisUpdates(groupFindingsMax: number): (diagnosis: Diagnosis) => DiagnosisUpdate | undefined {
  let last: Diagnosis | undefined
  let sent = new Map<string, Finding>()
  return diagnosis => {
    if (diagnosis === last) return undefined
    last = diagnosis
    const limited = limitGroupFindings(diagnosis, groupFindingsMax)
    const changed = limited.findings.filter(it => !isDeepStrictEqual(sent.get(it.key), it))
    sent = new Map(limited.findings.map(it => [it.key, it]))
    return { ...limited, findings: changed, keys: limited.findings.map(it => it.key) }
  }
}
