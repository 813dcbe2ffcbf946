import type { CoordinatorPorts } from '../../ports.ts'
import { refusedHeartbeat } from '../common/heartbeat-reply.ts'
import { joinEpoch } from '../common/members.ts'
import type { GroupShards } from '../machine.ts'
import { shareGroupIn } from '../state.ts'
import type { ShareHeartbeat, ShareHeartbeatReply, ShareRefusal } from './commands.ts'
import { noShareGroup } from './decide.ts'
import { invalidShareHeartbeat } from './heartbeat.ts'
import type { ShareGroup } from './share-group.ts'
import { shareRefusal, type StateWork } from './state-work.ts'

/** How long the answer to a join waits for the state of its partitions. */
const joinHoldMsMax = 500

export interface ShareParts {
  readonly shards: GroupShards
  readonly work: StateWork
  readonly ports: CoordinatorPorts
}

/** SH-08 */
export function shareGroupsOff({ ports }: ShareParts): ShareRefusal | undefined {
  const isOff = ports.metadata.featureLevel('share.version') < 1
  return isOff ? { error: 'UNSUPPORTED_VERSION', message: 'Share groups are off: the feature share.version is 0.' } : undefined
}

/** Why no request of an administrator about this id can be served. */
export const shareRequestRefusal = (parts: ShareParts, groupId: string): ShareRefusal | undefined =>
  shareGroupsOff(parts) ?? (groupId === '' ? { error: 'INVALID_GROUP_ID' } : undefined)

/** Kafka lets the first member wait a heartbeat interval for its partitions. Here they are usually in the answer to its join. */
export async function shareHeartbeat(parts: ShareParts, request: ShareHeartbeat): Promise<ShareHeartbeatReply> {
  const off = shareGroupsOff(parts)
  const invalid = off === undefined ? invalidShareHeartbeat(request) : refusedHeartbeat(off.error, off.message)
  if (invalid !== undefined) return invalid
  const beat = (memberEpoch: number) =>
    parts.shards.ask<ShareHeartbeatReply>(
      request.groupId,
      ticket => ({ ...request, memberEpoch, kind: 'share-heartbeat', ticket }),
      refusedHeartbeat,
    )
  const first = await beat(request.memberEpoch)
  if (first.isIncomplete !== true || request.memberEpoch !== joinEpoch) return first
  await workEnded(parts, request.groupId)
  // Not a second join, which would bring back a member that has left meanwhile.
  const second = await beat(first.memberEpoch)
  return second.error === 'NONE' ? second : first
}

function workEnded({ work, ports }: ShareParts, groupId: string): Promise<void> {
  return new Promise(resolve => {
    const cancel = ports.timers.after(joinHoldMsMax, resolve)
    void work.ended(groupId).then(() => {
      cancel()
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
      shareRefusal,
    ))
  )
}
