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

export class ConsumerDraft extends MemberDraft<ConsumerMember, ConsumerGroup, ConsumerFact> {
  constructor(group: ConsumerGroup | undefined, groupId: string) {
    super(group ?? emptyConsumerGroup(groupId))
  }

  protected evolve(fact: ConsumerFact): ConsumerGroup {
    return evolveConsumerGroup(this.group, fact) ?? emptyConsumerGroup(fact.groupId)
  }

  putMember(memberId: string, { instanceId, rackId, clientId, clientHost, ...rest }: MemberMetadata): void {
    const { rebalanceTimeoutMs, subscribedTopics, subscribedRegex, serverAssignor, classic } = rest
    const requested = { rebalanceTimeoutMs, subscribedTopics, subscribedRegex, serverAssignor, classic }
    const member: MemberMetadata = { instanceId, rackId, clientId, clientHost, ...requested }
    this.emit({ kind: 'consumer-member', groupId: this.group.groupId, memberId, member })
  }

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

  /** CG-11: the time for a classic member to join again; undefined after it did. */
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
