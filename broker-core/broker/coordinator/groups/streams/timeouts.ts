// The member timers of a streams group (KIP-1071): what happens when one expires, and how a new coordinator restarts them. Changes are
// collected in a draft, a working copy of the group. A member is `unrevoked` while it still has tasks that it was told to give up.

import { noChange } from '../../runtime/machine.ts'
import { type GroupContext, streamsSetting } from '../common/context.ts'
import type { GroupDecision } from '../common/decision.ts'
import type { MemberTimeoutCommand } from '../common/members.ts'
import { StreamsDraft } from './draft.ts'
import type { StreamsGroup } from './streams-group.ts'

/** CG-06: fences a member whose session or rebalance timeout has expired. */
export function decideStreamsTimeout(group: StreamsGroup, timeout: MemberTimeoutCommand, nowMs: number): GroupDecision {
  const member = group.members.get(timeout.memberId)
  if (member === undefined) return noChange
  // The rebalance timeout only applies if the member is still revoking tasks in the epoch in which its timer was started.
  if (timeout.kind === 'member-revocation-expired') {
    const isStillRevoking = member.state === 'unrevoked' && member.epoch === timeout.memberEpoch
    if (!isStillRevoking) return noChange
  }
  const draft = new StreamsDraft(group)
  draft.fence(member.memberId, nowMs)
  return draft.decision()
}

/** The initial endpoint epoch stays below this limit, which leaves room for a billion increments in an int32. */
const endpointEpochRange = 2 ** 30

/** STR-10: restarts the timers at a new coordinator. */
export function resumeStreamsGroup(group: StreamsGroup, nowMs: number, context: GroupContext): GroupDecision {
  const draft = new StreamsDraft(group)
  for (const { memberId, state, rebalanceTimeoutMs } of group.members.values()) {
    draft.sessionTimer(memberId, streamsSetting(context, group.groupId, 'session.timeout.ms'))
    if (state === 'unrevoked') draft.revocationTimer(memberId, rebalanceTimeoutMs)
  }
  // A new endpoint epoch tells members that the endpoints for interactive queries have changed. The epoch is not stored, so a new
  // coordinator derives one from the clock. That avoids reusing an epoch that a member has already seen with other endpoints.
  const hasHadEndpoints = group.endpointEpoch > 0
  if (hasHadEndpoints) draft.setInMemory({ endpointEpoch: nowMs % endpointEpochRange })
  return draft.decision()
}
