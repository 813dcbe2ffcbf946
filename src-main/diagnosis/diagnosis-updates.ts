// Keeps the stream of diagnoses to the UI small. Each update has the keys of all current findings, but the content of only those
// that have changed since the previous update. The number of findings about groups is limited too.
import { isDeepStrictEqual } from 'node:util'
import { needsAttention } from '../shared/group-findings.ts'
import type { Diagnosis, DiagnosisUpdate, Finding } from '../contract/views/findings.ts'

/** Returns a function that reduces each diagnosis to the findings that have changed, or to undefined if only its time has. */
export function createDiagnosisUpdates(groupFindingsMax: number): (diagnosis: Diagnosis) => DiagnosisUpdate | undefined {
  let lastDiagnosis: Diagnosis | undefined
  let sentFindings = new Map<string, Finding>()
  return diagnosis => {
    if (diagnosis === lastDiagnosis || isDeepStrictEqual({ ...diagnosis, asOfMs: lastDiagnosis?.asOfMs }, lastDiagnosis))
      return undefined
    const hasEarlierChanged = !isDeepStrictEqual(diagnosis.earlier, lastDiagnosis?.earlier)
    lastDiagnosis = diagnosis
    const { earlier = [], ...limitedDiagnosis } = limitGroupFindings(diagnosis, groupFindingsMax)
    const changedFindings = limitedDiagnosis.findings.filter(it => !isDeepStrictEqual(sentFindings.get(it.key), it))
    sentFindings = new Map(limitedDiagnosis.findings.map(it => [it.key, it]))
    return {
      ...limitedDiagnosis,
      ...(hasEarlierChanged && { earlier }),
      findings: changedFindings,
      keys: limitedDiagnosis.findings.map(it => it.key),
    }
  }
}

/** Keeps all findings that are not about a group, and the most important ones that are. */
function limitGroupFindings(diagnosis: Diagnosis, max: number): DiagnosisUpdate {
  const { findings, alarmCount, adviceCount } = diagnosis
  const groupFindings = findings.filter(it => it.about.kind === 'group')
  if (groupFindings.length <= max) return diagnosis
  const importantFirst = [...groupFindings.filter(needsAttention), ...groupFindings.filter(it => !needsAttention(it))]
  const omittedFindings = new Set(importantFirst.slice(max))
  // The findings are ranked, and the first `alarmCount` of them are alarms: problems and risks, except advice about settings.
  const omittedAlarms = findings.slice(0, alarmCount).filter(it => omittedFindings.has(it)).length
  return {
    ...diagnosis,
    findings: findings.filter(it => !omittedFindings.has(it)),
    alarmCount: alarmCount - omittedAlarms,
    adviceCount,
    omitted: { findings: omittedFindings.size, alarms: omittedAlarms },
  }
}
