import { formatCount, formatDuration, plural } from '../../../src-main/shared/text/numbers.ts'
import type { SamplingProgress } from '../../../src-main/contract/views/cluster.ts'
import { useClusterStatus } from '../cluster/cluster-state.ts'

const hint =
  'This cluster is too large to read every second. What is on screen and the groups with the highest lag are read first.'

/** Rounds up to steps that are large enough not to change with every poll. */
export function formatSampleAge(ageMs: number): string {
  const stepMs = ageMs > 60_000 ? 60_000 : 10_000
  return formatDuration(Math.max(1, Math.ceil(ageMs / stepMs)) * stepMs)
}

function describeProgress({ groups, unreadGroups, lagAsOfMs, topicsAsOfMs }: SamplingProgress, nowMs: number): string {
  if (unreadGroups > 0) return `Lag read for ${formatCount(groups - unreadGroups)} of ${plural(groups, 'group')}…`
  const topicsAge = formatSampleAge(nowMs - topicsAsOfMs)
  return lagAsOfMs === null
    ? `The topic list is up to ${topicsAge} old.`
    : `Lags are up to ${formatSampleAge(nowMs - lagAsOfMs)} old, the topic list up to ${topicsAge}.`
}

/** Says how complete and how old the figures of a large cluster are. Renders nothing for a small one. */
export function SamplingNote({ connection }: { readonly connection: string }) {
  const status = useClusterStatus(connection).data
  if (status?.progress === undefined || !status.reachable) return null
  const text = describeProgress(status.progress, status.asOfMs)
  return (
    <span className="muted cut" title={`${text} ${hint}`}>
      {text}
    </span>
  )
}
