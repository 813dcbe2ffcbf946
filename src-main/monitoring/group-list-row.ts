// Builds one row of the list of consumer groups, from two sources:
// - The *sampler* polls offsets and members. It samples all groups of a small cluster in each poll. In a large cluster
//   (`budget.isLimited`), it samples a few groups at a time.
// - A *diagnosis* lists problems ("findings"). `findings.latest` holds the diagnosis of the whole cluster, and `findings.lastOfGroup`
//   returns that of one group. A group is *checked* once it has been diagnosed.
import { summarizeGroup } from '../admin/groups/group-views.ts'
import type { DiagnosedGroupSummary } from '../contract/views/groups.ts'
import type { ListedSampledGroup } from '../sampling/cluster-sample.ts'
import type { ConnectionMonitor } from '../sampling/connection-monitor.ts'
import type { ConnectionFindings } from '../diagnosis/collectors/connection-findings.ts'
import { toListedTrend } from '../diagnosis/groups/trend/lag-trend.ts'

export interface GroupListSources {
  readonly monitor: Pick<ConnectionMonitor, 'client' | 'sampler'>
  readonly findings: Pick<ConnectionFindings, 'latest' | 'lastOfGroup' | 'isChecked'>
}

/** Returns a group's summary with the trend of its lag. The row's `asOfMs` is null if the group has not been sampled yet. */
export function toListedGroup(
  { monitor: { sampler }, findings }: GroupListSources,
  group: ListedSampledGroup,
  isChecked: boolean,
): DiagnosedGroupSummary {
  const summary = summarizeGroup(group, group.lag, sampler.memberCount(group.group))
  const trend = toListedTrend(summary, findings.lastOfGroup(group.group), group.lag)
  return Object.assign(summary, trend, { asOfMs: group.lag.now.asOfMs, isChecked })
}

/** Whether a live list shows the group as checked. That can be a moment before it has been diagnosed. */
export function isShownAsChecked({ monitor, findings }: GroupListSources, group: ListedSampledGroup): boolean {
  const clusterDiagnosis = findings.latest.value
  if (clusterDiagnosis === undefined) return false
  const hasWaitingGroups = clusterDiagnosis.uncheckedGroups !== undefined
  // In a small cluster where no groups are waiting for their diagnosis, a group is diagnosed within a second of being sampled. It is shown
  // as checked from its first sample on, because the row would otherwise flicker.
  const isDiagnosedPromptly = !monitor.sampler.budget.isLimited && !hasWaitingGroups
  return isDiagnosedPromptly ? group.lag.now.asOfMs !== null : findings.isChecked(group)
}
