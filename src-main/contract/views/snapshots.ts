/** What is different now. Null is unknown: the files of the snapshot or of the cluster could not be read. */
export interface ChangesSince {
  /** Offsets that were added to topics other than the internal ones. A transaction's end takes one too. */
  readonly records: number | null
  /** Offsets that the snapshot has and the topics no longer have: deleted since, or undone by a restore. */
  readonly removedRecords: number | null
  readonly newTopics: readonly string[] | null
  /** A topic that was deleted and created again is in both lists. */
  readonly deletedTopics: readonly string[] | null
  /** Settings of topics, groups and brokers, numbers of partitions, quotas, and users, ACLs and brokers that came or went. */
  readonly changedSettings: number | null
  readonly newGroups: readonly string[] | null
  readonly deletedGroups: readonly string[] | null
  /** Groups whose committed offsets are different. */
  readonly movedGroups: readonly string[] | null
  /** Changes in the schema registry beside the cluster. */
  readonly schemaChanges: number | null
}

export interface SnapshotView {
  /** No two snapshots have the same. */
  readonly name: string
  readonly savedAtMs: number
  /** Of all its files. Most of them share their space with the cluster and with other snapshots. */
  readonly bytes: number
  /** Saved by a restore, of what it replaced. Only the newest few of these are kept, unless they are renamed. */
  readonly isAutomatic: boolean
  /** Why it cannot be restored, as a sentence; null if nothing is known against it. */
  readonly problem: string | null
}

export interface ListedSnapshot extends SnapshotView {
  readonly since: ChangesSince
}

export interface RestoredSnapshot {
  /** What was there before. */
  readonly replaced: SnapshotView
}
