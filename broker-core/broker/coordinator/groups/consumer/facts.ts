import type { MemberProgress, TargetAssignment } from '../common/members.ts'
import type { MemberMetadata, ResolvedRegex } from './consumer-group.ts'

interface OfGroup {
  readonly groupId: string
}

interface OfMember extends OfGroup {
  readonly memberId: string
}

/** Changes of a consumer group, one for each of Kafka's records; undefined stands for the tombstone. */
export type ConsumerFact =
  | (OfGroup & { readonly kind: 'consumer-epoch'; readonly epoch: number | undefined; readonly metadataHash: bigint })
  | (OfMember & { readonly kind: 'consumer-member'; readonly member: MemberMetadata | undefined })
  | (OfGroup & { readonly kind: 'consumer-target-epoch'; readonly epoch: number | undefined; readonly timestampMs: number })
  | (OfMember & { readonly kind: 'consumer-target'; readonly target: TargetAssignment | undefined })
  | (OfMember & { readonly kind: 'consumer-current'; readonly progress: MemberProgress | undefined })
  | (OfGroup & { readonly kind: 'consumer-regex'; readonly regex: string; readonly resolved: ResolvedRegex | undefined })
  /** Soft state: a classic member was asked to join again, and has limited time. */
  | (OfMember & { readonly kind: 'consumer-awaited'; readonly isAwaited: boolean })
  /** Soft state: a member was told of a change of its assignment, and has not reported it back yet. */
  | (OfMember & { readonly kind: 'consumer-unconfirmed'; readonly isUnconfirmed: boolean })
  /** Soft state: the metadata that the group was last compared with. */
  | (OfGroup & { readonly kind: 'consumer-seen'; readonly version: number })
