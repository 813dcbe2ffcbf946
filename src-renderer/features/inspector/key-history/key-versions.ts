import type { PartitionStorage } from '../../../../src-main/contract/views/storage.ts'

/**
 * A version of a key is a record with that key. Its state says what compaction does with it:
 * - `latest`: the newest version, which compaction keeps.
 * - `superseded`: an older version, which the next compaction removes.
 * - `kept`: an older version in the active segment, which is not compacted yet.
 * - `replaced`: an older version in a topic without compaction. It stays until retention deletes it.
 */
export type VersionState = 'latest' | 'superseded' | 'kept' | 'replaced'

export interface KeyVersion {
  readonly offset: number
  readonly timestampMs: number
  /** True for a tombstone. */
  readonly isDeletion: boolean
  /** The start of the decoded value. */
  readonly valueText?: string | undefined
}

export interface CompactionFacts {
  readonly isCompacted: boolean
  /** The first offset of the active segment, or null if it is unknown. */
  readonly activeFrom: number | null
}

/** What the log cleaner does with each version of a key. The versions are ordered from the newest to the oldest. */
export function versionStates(versions: readonly KeyVersion[], { isCompacted, activeFrom }: CompactionFacts): VersionState[] {
  return versions.map(({ offset }, index) => {
    if (index === 0) return 'latest'
    if (!isCompacted) return 'replaced'
    return activeFrom !== null && offset >= activeFrom ? 'kept' : 'superseded'
  })
}

/** Returns the base offset of the partition's active segment, or null if it is unknown. */
export const activeFrom = (storage: PartitionStorage | undefined): number | null =>
  storage?.segments.find(segment => segment.state === 'active')?.baseOffset ?? null
