import { plural } from '../../../src-main/shared/text/numbers.ts'
import { timeFields } from '../../../src-main/shared/time/time-zone.ts'
import type { ChangesSince } from '../../../src-main/contract/views/snapshots.ts'
import { texts } from './texts.ts'

const singularNouns: Readonly<Record<keyof ChangesSince, string>> = {
  records: 'new record',
  removedRecords: 'removed record',
  newTopics: 'new topic',
  deletedTopics: 'deleted topic',
  changedSettings: 'changed setting',
  newGroups: 'new group',
  deletedGroups: 'deleted group',
  movedGroups: 'group with changed offsets',
  schemaChanges: 'schema change',
}

const irregularPlurals: Partial<typeof singularNouns> = { movedGroups: 'groups with changed offsets' }

/**
 * Describes what has changed in the cluster since a snapshot, such as `1 new topic, 2 changed settings`. If a count is unknown, the text
 * says so, and never claims that nothing has changed.
 */
export function describeChangesSince(since: ChangesSince): string {
  const counts = (Object.keys(singularNouns) as (keyof ChangesSince)[]).map(kind => {
    // A change is a number, a list of names, or null if it could not be determined. The count is then undefined.
    const change = since[kind]
    return { kind, noun: singularNouns[kind], count: typeof change === 'number' ? change : change?.length }
  })
  const changesText = counts
    .flatMap(({ kind, noun, count = 0 }) => (count === 0 ? [] : [plural(count, noun, irregularPlurals[kind])]))
    .join(', ')
  const areAllCountsKnown = counts.every(it => it.count !== undefined)
  if (areAllCountsKnown) return changesText === '' ? texts.since.nothing : changesText
  return changesText === '' ? texts.since.unknown : `${changesText}; ${texts.since.partly}`
}

/** Formats the time at which a snapshot was saved, such as `today, 14:05`, `18 Dec, 16:42` or `18 Dec 2025, 16:42`. */
export function savedText(atMs: number, nowMs: number, timeZone: string): string {
  const saved = timeFields(atMs, timeZone)
  const now = timeFields(nowMs, timeZone)
  const isThisYear = saved.year === now.year
  const isToday = isThisYear && saved.month === now.month && saved.day === now.day
  const dateFormat = new Intl.DateTimeFormat('en-GB', {
    timeZone,
    day: 'numeric',
    month: 'short',
    ...(!isThisYear && { year: 'numeric' }),
  })
  return `${isToday ? 'today' : dateFormat.format(atMs)}, ${saved.hour}:${saved.minute}`
}
