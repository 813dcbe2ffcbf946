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

const unknown: ChangesSince = {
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

/** A state is undefined if its files could not be read. */
export function changesSince(then: ComparedContent | undefined, now: ComparedContent | undefined): ChangesSince {
  if (then === undefined || now === undefined) return unknown
  const namesOnlyIn = (one: ComparedContent, other: ComparedContent) =>
    [...one.topics].flatMap(([id, { name }]) => (other.topics.has(id) ? [] : name)).sort()
  const changesPerTopic = [...now.topics].map(
    ([id, { settings }]) => differing(then.topics.get(id)?.settings ?? settings, settings).length,
  )
  return {
    records: offsetsOnlyIn(now, then),
    removedRecords: offsetsOnlyIn(then, now),
    newTopics: namesOnlyIn(now, then),
    deletedTopics: namesOnlyIn(then, now),
    changedSettings: sum(changesPerTopic) + differing(then.settings, now.settings).length,
    newGroups: differing(then.groups, now.groups).filter(id => !then.groups.has(id)),
    deletedGroups: differing(then.groups, now.groups).filter(id => !now.groups.has(id)),
    movedGroups: differing(then.groups, now.groups).filter(id => then.groups.has(id) && now.groups.has(id)),
    schemaChanges: Math.abs(now.schemaChanges - then.schemaChanges),
  }
}

function offsetsOnlyIn(one: ComparedContent, other: ComparedContent): number {
  const outside = ({ start, end }: OffsetRange, its: OffsetRange = { start: 0, end: 0 }) =>
    end - start - Math.max(0, Math.min(end, its.end) - Math.max(start, its.start))
  return sum(
    [...one.topics].flatMap(([id, { ranges }]) => ranges.map((range, at) => outside(range, other.topics.get(id)?.ranges[at]))),
  )
}

const differing = (one: ReadonlyMap<string, string>, other: ReadonlyMap<string, string>): string[] =>
  [...new Set([...one.keys(), ...other.keys()])].filter(key => one.get(key) !== other.get(key)).sort()

const sum = (numbers: readonly number[]): number => numbers.reduce((total, it) => total + it, 0)
