// Combines the members of a group with the diagnosis of their health, and describes that in words, such as "No commits on 2 partitions
// for 47 s."
import type { GroupDiagnosis, MemberDiagnosis } from '../../../src-main/contract/views/findings.ts'
import type { GroupDetail, GroupMember } from '../../../src-main/contract/views/groups.ts'
import { isShareGroup } from '../../../src-main/shared/wording/member-name.ts'
import type { Tone } from '../../widgets/display/marks.tsx'
import { formatDuration, plural } from '../../../src-main/shared/text/numbers.ts'

export interface DiagnosedMember extends GroupMember {
  readonly tone: Tone
  /** Empty if no problem is known. */
  readonly problem: string
  /** Empty if the broker does not report heartbeats. */
  readonly lastHeartbeat: string
  readonly isShareMember: boolean
}

/** A member is `gone` if it has disconnected without leaving, `silent` if it sends no heartbeats, and `stuck` if it does not commit. */
const tones: Readonly<Record<MemberDiagnosis['state'], Tone>> = {
  alive: 'good',
  gone: 'bad',
  silent: 'warn',
  stuck: 'bad',
  unknown: 'muted',
}

export function buildMemberRows(detail: GroupDetail, diagnosis: GroupDiagnosis | undefined): readonly DiagnosedMember[] {
  const diagnosesById = new Map(diagnosis?.members.map(it => [it.memberId, it]))
  const nowMs = diagnosis?.asOfMs ?? detail.asOfMs
  const isShareMember = isShareGroup(detail.summary)
  return detail.members.map(member => {
    const memberDiagnosis = diagnosesById.get(member.memberId)
    if (memberDiagnosis === undefined) return { ...member, isShareMember, tone: tones.unknown, problem: '', lastHeartbeat: '' }
    return {
      ...member,
      isShareMember,
      tone: tones[memberDiagnosis.state],
      problem: describeMemberProblem(memberDiagnosis, nowMs),
      lastHeartbeat: describeLastHeartbeat(memberDiagnosis, nowMs),
    }
  })
}

const formatWholeSeconds = (ms: number): string => formatDuration(Math.max(1, Math.round(ms / 1_000)) * 1_000)

/** Describes a member's problem, or returns an empty string if it is healthy. */
function describeMemberProblem({ state, standing: stalled, stalledPartitions }: MemberDiagnosis, nowMs: number): string {
  if (state === 'gone') return 'Gone.'
  if (state === 'silent') return 'Silent.'
  if (state !== 'stuck') return ''
  // The duration must hold for all stalled partitions, so it is that of the most recent stall.
  const sinceMs = stalled.reduce((latest, partition) => Math.max(latest, partition.sinceMs), 0)
  // For a very large group, `stalled` lists only one partition, and `stalledPartitions` is the full count.
  const stalledCount = stalledPartitions ?? stalled.length
  return `No commits on ${plural(stalledCount, 'partition')} for ${formatWholeSeconds(nowMs - sinceMs)}.`
}

/** Describes when the coordinator last heard from a member. Only local brokers report this. */
function describeLastHeartbeat({ state, heardMs: lastHeartbeatMs, sessionEndsMs }: MemberDiagnosis, nowMs: number): string {
  if (lastHeartbeatMs === null) return ''
  const isAbsent = state === 'gone' || state === 'silent'
  const isExpiring = isAbsent && sessionEndsMs !== null && sessionEndsMs > nowMs
  const expiryText = isExpiring ? `; its session expires in ${formatWholeSeconds(sessionEndsMs - nowMs)}` : ''
  return `Last heartbeat ${formatWholeSeconds(nowMs - lastHeartbeatMs)} ago${expiryText}.`
}
