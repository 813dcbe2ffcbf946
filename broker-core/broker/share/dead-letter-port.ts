import type { SharePartitionId } from '../coordinator/share-state/store.ts'

/** Consecutive records that a share group gives up for the same reason. */
export interface GivenUp {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly deliveryCount: number
  /** `unknown`: an earlier leader gave them up, and the reason is not stored. */
  readonly cause: 'rejected' | 'delivery-limit' | 'unknown'
}

/** Where share groups put the records that they give up (KIP-1191). */
export interface DeadLetters {
  /** Whether the cluster has the feature, and the group names a topic. */
  areKeptBy(groupId: string): boolean
  /**
   * Writes one dead letter for each record, and never rejects. `written` and `lost` are final: the records are archived then.
   * After `later` they keep their state, and the caller tries again.
   */
  write(id: SharePartitionId, records: GivenUp): Promise<'written' | 'lost' | 'later'>
}
