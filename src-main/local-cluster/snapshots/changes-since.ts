// Summarizes what has changed in the local cluster since a snapshot was taken: records, topics, settings, groups and schemas.
import type { ChangesSince } from '../../contract/views/snapshots.ts'

interface OffsetRange {
  readonly start: number
  readonly end: number
}

interface TopicState {
  readonly name: string
  /** By partition. */
  readonly ranges: readonly OffsetRange[]
  readonly settings: ReadonlyMap<string, string>
}

/** The parts of a cluster that are compared with a snapshot. */
export interface ComparedContent {
  /** By topic id, without internal topics. */
  readonly topics: ReadonlyMap<string, TopicState>
  /** All settings that do not belong to a topic, including users, ACLs, quotas and brokers. */
  readonly settings: ReadonlyMap<string, string>
  /** The committed offsets of each group, serialized for comparison. */
  readonly groups: ReadonlyMap<string, string>
  /** The end offset of the schema registry's topic. */
  readonly schemaChanges: number
}

const unknownChanges: ChangesSince = {
  records: null,
  removedRecords: null,
  newTopics: null,
  deletedTopics: null,
  changedSettings: null,
  newGroups: null,
  deletedGroups: null,
  movedGroups: null,
  schemaChanges: null,
}

/** Either content is undefined if its files could not be read. All changes are then unknown. */
export function changesSince(snapshot: ComparedContent | undefined, current: ComparedContent | undefined): ChangesSince {
  if (snapshot === undefined || current === undefined) return unknownChanges
  const listTopicsOnlyIn = (one: ComparedContent, other: ComparedContent) =>
    [...one.topics].flatMap(([id, { name }]) => (other.topics.has(id) ? [] : name)).sort()
  // A new topic is compared with itself, so that its settings do not count as changes.
  const settingChangesPerTopic = [...current.topics].map(
    ([id, { settings }]) => listChangedKeys(snapshot.topics.get(id)?.settings ?? settings, settings).length,
  )
  const changedGroups = listChangedKeys(snapshot.groups, current.groups)
  return {
    records: countOffsetsOnlyIn(current, snapshot),
    removedRecords: countOffsetsOnlyIn(snapshot, current),
    newTopics: listTopicsOnlyIn(current, snapshot),
    deletedTopics: listTopicsOnlyIn(snapshot, current),
    changedSettings: sum(settingChangesPerTopic) + listChangedKeys(snapshot.settings, current.settings).length,
    newGroups: changedGroups.filter(id => !snapshot.groups.has(id)),
    deletedGroups: changedGroups.filter(id => !current.groups.has(id)),
    // The groups whose committed offsets have changed.
    movedGroups: changedGroups.filter(id => snapshot.groups.has(id) && current.groups.has(id)),
    schemaChanges: Math.abs(current.schemaChanges - snapshot.schemaChanges),
  }
}

/** Counts the offsets that `one` has and `other` lacks, over all partitions. */
function countOffsetsOnlyIn(one: ComparedContent, other: ComparedContent): number {
  const countsPerPartition = [...one.topics].flatMap(([id, { ranges }]) =>
    ranges.map((range, partition) => countOffsetsOutside(range, other.topics.get(id)?.ranges[partition])),
  )
  return sum(countsPerPartition)
}

/** Counts the offsets of `range` that are not in `other`. A missing partition counts as an empty range. */
function countOffsetsOutside(range: OffsetRange, other: OffsetRange = { start: 0, end: 0 }): number {
  const overlap = Math.max(0, Math.min(range.end, other.end) - Math.max(range.start, other.start))
  return range.end - range.start - overlap
}

/** Returns the keys that were added or removed, or whose values differ. */
const listChangedKeys = (one: ReadonlyMap<string, string>, other: ReadonlyMap<string, string>): string[] =>
  [...new Set([...one.keys(), ...other.keys()])].filter(key => one.get(key) !== other.get(key)).sort()

const sum = (numbers: readonly number[]): number => numbers.reduce((total, it) => total + it, 0)
