import { MemberDraft } from '../common/member-draft.ts'
import type { MemberProgress } from '../common/members.ts'
import {
  type ConsumerGroup,
  type ConsumerMember,
  emptyConsumerGroup,
  evolveConsumerGroup,
  type MemberMetadata,
  type ConsumerFact,
} from './consumer-group.ts'

/**
 * A working copy of a consumer group (KIP-848), on which the coordinator handles a request. Each change is a "fact", which usually
 * corresponds to a record in `__consumer_offsets`. `emit` applies a fact to the copy and collects it, and `timers` collects the timers
 * to set or cancel. The coordinator carries out both afterwards.
 */
export class ConsumerDraft extends MemberDraft<ConsumerMember, ConsumerGroup, ConsumerFact> {
  constructor(group: ConsumerGroup | undefined, groupId: string) {
    super(group ?? emptyConsumerGroup(groupId))
  }

  /** Returns the group with the fact applied. A fact that deletes the group leaves an empty one. */
  protected evolve(fact: ConsumerFact): ConsumerGroup {
    return evolveConsumerGroup(this.group, fact) ?? emptyConsumerGroup(fact.groupId)
  }

  /** Stores a member's metadata. The fields are copied by name, because callers may pass a whole member, which has more. */
  putMember(memberId: string, { instanceId, rackId, clientId, clientHost, ...rest }: MemberMetadata): void {
    const { rebalanceTimeoutMs, subscribedTopics, subscribedRegex, serverAssignor, classic } = rest
    const requested = { rebalanceTimeoutMs, subscribedTopics, subscribedRegex, serverAssignor, classic }
    const member: MemberMetadata = { instanceId, rackId, clientId, clientHost, ...requested }
    this.emit({ kind: 'consumer-member', groupId: this.group.groupId, memberId, member })
  }

  /** Stores a member's epoch and current assignment. */
  putProgress(memberId: string, progress: MemberProgress): void {
    const { epoch, previousEpoch, state, assigned, pendingRevocation } = progress
    const stored = { epoch, previousEpoch, state, assigned, pendingRevocation }
    this.emit({ kind: 'consumer-current', groupId: this.group.groupId, memberId, progress: stored })
  }

  /** Writes the member's tombstones in Kafka's order and cancels its timers. The caller handles the group's epoch. */
  removeMember(memberId: string): void {
    const { groupId } = this.group
    this.emit({ kind: 'consumer-current', groupId, memberId, progress: undefined })
    this.emit({ kind: 'consumer-target', groupId, memberId, target: undefined })
    this.emit({ kind: 'consumer-member', groupId, memberId, member: undefined })
    this.cancelTimers(memberId)
  }

  override cancelTimers(memberId: string): void {
    super.cancelTimers(memberId)
    this.timers.push({ key: rejoinKey(this.group.groupId, memberId), cancel: true })
  }

  bumpEpoch(metadataHash = this.group.metadataHash): void {
    const { groupId, epoch } = this.group
    this.emit({ kind: 'consumer-epoch', groupId, epoch: epoch + 1, metadataHash })
  }

  /**
   * CG-11: starts the time limit within which a member with the classic protocol must send its next JoinGroup or SyncGroup, or else be
   * removed. An undefined `delayMs` cancels it.
   */
  rejoinTimer(memberId: string, delayMs: number | undefined): void {
    const { groupId } = this.group
    const key = rejoinKey(groupId, memberId)
    if (delayMs === undefined) this.timers.push({ key, cancel: true })
    else this.timers.push({ key, delayMs, command: { kind: 'member-session-expired', groupId, memberId } })
    this.emit({ kind: 'consumer-rejoin-timer', groupId, memberId, isRunning: delayMs !== undefined })
  }

  cancelRejoinTimer(memberId: string): void {
    this.rejoinTimer(memberId, undefined)
  }
}

const rejoinKey = (groupId: string, memberId: string): string => `consumer-rejoin\0${groupId}\0${memberId}`
