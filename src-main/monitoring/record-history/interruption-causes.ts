/** Why a consumer did not commit a record that it had received, or fetched it again. The most serious cause comes first. */
export const interruptionCauses = [
  // It stopped without a commit, and the group, which had no offset, restarted after the record.
  'restart-at-end',
  // It was evicted: after max.poll.interval.ms, after its session timeout, or after an unknown timeout.
  'late-poll',
  'missed-heartbeats',
  'evicted',
  'commit-rejected',
  // It commits the offset of the processed record instead of the next one.
  'off-by-one',
  'crash',
  // It committed all but the last record that it received, and made no commit as it closed.
  'last-record-uncommitted',
  'never-committed',
  'exit-without-commit',
  // Two consumers that call `assign()` fetched the same partition.
  'concurrent',
  // The group's offsets had expired or been deleted.
  'offsets-lost',
  // A member committed a lower offset by accident.
  'commit-backwards',
  // It started over after OFFSET_OUT_OF_RANGE.
  'out-of-range-back',
  // It sought back to exactly this record.
  'retry',
  // A member of a share group released the record, or its lock expired.
  'released',
  // The committed offset was moved back on purpose.
  'reset',
  // It sought back although the group had committed the record.
  'replay',
  'rebalance-without-commit',
  // Like `last-record-uncommitted`, but it did commit as it closed.
  'last-record-at-clean-exit',
  // Like `prefetch`, and this record is the first after the committed offset.
  'first-prefetched',
  'seek-back',
  // It committed as it closed or rebalanced, so the application had probably not reached the record.
  'prefetch',
] as const

export type InterruptionCause = (typeof interruptionCauses)[number]
