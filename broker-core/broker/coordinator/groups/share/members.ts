// Serves the heartbeats of share group members, and the requests to describe a share group.
import type { CoordinatorPorts } from '../../ports.ts'
import { refusedHeartbeat } from '../common/heartbeat-reply.ts'
import { joinEpoch } from '../common/members.ts'
import type { GroupShards } from '../machine.ts'
import { shareGroupIn } from '../state.ts'
import type { ShareHeartbeat, ShareHeartbeatReply, ShareRefusal } from './commands.ts'
import { noShareGroup } from './decide.ts'
import { invalidShareHeartbeat } from './heartbeat.ts'
import type { ShareGroup } from './share-group.ts'
import { toShareErrorResult, type StateWork } from './state-work.ts'

/** How long the response to a join waits for the share state of its partitions to be initialized. */
const joinWaitMsMax = 500

export interface ShareParts {
  /** The group coordinator's state machines, which hold the groups. */
  readonly shards: GroupShards
  /** Has the share coordinators initialize or delete a group's state in each partition, such as its start offset. */
  readonly work: StateWork
  readonly ports: CoordinatorPorts
}

/** Returns an error if the feature `share.version` disables share groups (SH-08). */
export function shareGroupsOff({ ports }: ShareParts): ShareRefusal | undefined {
  const isOff = ports.metadata.featureLevel('share.version') < 1
  return isOff ? { error: 'UNSUPPORTED_VERSION', message: 'Share groups are off: the feature share.version is 0.' } : undefined
}

/** Returns the error for any admin request about this group, if share groups are disabled or the id is empty. */
export const shareRequestRefusal = (parts: ShareParts, groupId: string): ShareRefusal | undefined =>
  shareGroupsOff(parts) ?? (groupId === '' ? { error: 'INVALID_GROUP_ID' } : undefined)

/**
 * A partition is assigned only once its share state is initialized, so in Kafka, the first member gets its partitions with a later
 * heartbeat. Here, a join waits briefly for the initialization, so that its response usually has them already.
 */
export async function shareHeartbeat(parts: ShareParts, request: ShareHeartbeat): Promise<ShareHeartbeatReply> {
  const disabled = shareGroupsOff(parts)
  const rejection = disabled === undefined ? invalidShareHeartbeat(request) : refusedHeartbeat(disabled.error, disabled.message)
  if (rejection !== undefined) return rejection
  // `ask` submits a command to the group's shard. The ticket ties the reply to the command, and the last argument builds an error reply.
  const sendHeartbeat = (memberEpoch: number) =>
    parts.shards.ask<ShareHeartbeatReply>(
      request.groupId,
      ticket => ({ ...request, memberEpoch, kind: 'share-heartbeat', ticket }),
      refusedHeartbeat,
    )
  const firstReply = await sendHeartbeat(request.memberEpoch)
  const isJoinWithMissingPartitions = firstReply.isIncomplete === true && request.memberEpoch === joinEpoch
  if (!isJoinWithMissingPartitions) return firstReply
  await waitForInitialization(parts, request.groupId)
  // Repeat the heartbeat with the member's new epoch. A second join would bring back a member that has left meanwhile.
  const secondReply = await sendHeartbeat(firstReply.memberEpoch)
  return secondReply.error === 'NONE' ? secondReply : firstReply
}

function waitForInitialization({ work, ports }: ShareParts, groupId: string): Promise<void> {
  return new Promise(resolve => {
    const cancelTimeout = ports.timers.after(joinWaitMsMax, resolve)
    void work.ended(groupId).then(() => {
      cancelTimeout()
      resolve()
    })
  })
}

export async function describeShareGroup(parts: ShareParts, groupId: string): Promise<ShareGroup | ShareRefusal> {
  return (
    shareRequestRefusal(parts, groupId) ??
    (await parts.shards.query<ShareGroup | ShareRefusal>(
      groupId,
      state => shareGroupIn(state, groupId) ?? noShareGroup(state, groupId),
      toShareErrorResult,
    ))
  )
}
