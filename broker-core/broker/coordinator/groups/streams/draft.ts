import { MemberDraft } from '../common/member-draft.ts'
import type { MemberProgress } from '../common/members.ts'
import {
  emptyStreamsGroup,
  evolveStreamsGroup,
  type StreamsFact,
  type StreamsGroup,
  type StreamsMember,
  type StreamsMetadata,
} from './streams-group.ts'

/**
 * A working copy of a streams group, on which the coordinator handles a request. Each change is a "fact", which usually corresponds to a
 * record in `__consumer_offsets`. `emit` applies a fact to the copy and collects it, so that the coordinator can write it afterwards.
 */
export class StreamsDraft extends MemberDraft<StreamsMember, StreamsGroup, StreamsFact> {
  /** Returns the group with the fact applied. A fact that deletes the group leaves an empty one. */
  protected evolve(fact: StreamsFact): StreamsGroup {
    return evolveStreamsGroup(this.group, fact) ?? emptyStreamsGroup(fact.groupId)
  }

  /** Changes state that is not written to the log, and is therefore lost when the coordinator moves. */
  setInMemory(change: Extract<StreamsFact, { kind: 'streams-soft' }>['change']): void {
    this.emit({ kind: 'streams-soft', groupId: this.group.groupId, change })
  }

  /** Stores a member's current assignment. While the member has tasks to revoke, a timer limits that to its rebalance timeout. */
  putProgress(memberId: string, { epoch, previousEpoch, state, assigned, pendingRevocation }: MemberProgress): void {
    const progress = { epoch, previousEpoch, state, assigned, pendingRevocation }
    this.emit({ kind: 'streams-current', groupId: this.group.groupId, memberId, progress })
    this.revocationTimer(memberId, state === 'unrevoked' ? this.member(memberId).rebalanceTimeoutMs : undefined)
  }

  /** Writes the member's tombstones in Kafka's order and cancels its timers. The caller handles the group's epoch. */
  removeMember(memberId: string): void {
    const { groupId } = this.group
    this.emit({ kind: 'streams-current', groupId, memberId, progress: undefined })
    this.emit({ kind: 'streams-target', groupId, memberId, target: undefined })
    this.emit({ kind: 'streams-member', groupId, memberId, member: undefined })
    this.cancelTimers(memberId)
  }

  bumpEpoch(nowMs: number, change: Partial<StreamsMetadata> = {}): void {
    const { group } = this
    const metadata: StreamsMetadata = {
      epoch: group.epoch + 1,
      metadataHash: group.metadataHash,
      validatedTopologyEpoch: group.validatedTopologyEpoch,
      lastAssignmentConfigs: group.lastAssignmentConfigs,
      // These two are only carried over. They belong to Apache Kafka's plug-in for topology descriptions.
      storedDescriptionTopologyEpoch: group.storedDescriptionTopologyEpoch,
      failedDescriptionTopologyEpoch: group.failedDescriptionTopologyEpoch,
      ...change,
    }
    this.emit({ kind: 'streams-epoch', groupId: group.groupId, metadata, timestampMs: nowMs })
  }

  /** Removes the member and frees its tasks. The next heartbeat of any member computes the new assignment. */
  fence(memberId: string, nowMs: number): void {
    this.removeMember(memberId)
    this.bumpEpoch(nowMs)
    const { groupId, members, epoch } = this.group
    // An empty group needs no new assignment, so its target epoch catches up at once. With the timestamp 0, the next assignment is not
    // delayed by the assignment interval.
    if (members.size === 0) this.emit({ kind: 'streams-target-epoch', groupId, epoch, timestampMs: 0 })
  }
}
