import { plural } from '../../../src-main/shared/text/numbers.ts'
import { timeFields } from '../../../src-main/shared/time/time-zone.ts'
import type { ChangesSince } from '../../../src-main/contract/views/snapshots.ts'
import { texts } from './texts.ts'

const nouns: Readonly<Record<keyof ChangesSince, string>> = {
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

const plurals: Partial<typeof nouns> = { movedGroups: 'groups with changed offsets' }

/** For example `1 new topic, 2 changed settings`. An unknown count is never reported as unchanged. */
export function sinceText(since: ChangesSince): string {
  const counts = (Object.keys(nouns) as (keyof ChangesSince)[]).map(kind => {
    const change = since[kind]
    return { kind, noun: nouns[kind], count: typeof change === 'number' ? change : change?.length }
  })
  const changes = counts
    .flatMap(({ kind, noun, count = 0 }) => (count === 0 ? [] : [plural(count, noun, plurals[kind])]))
    .join(', ')
  if (counts.every(it => it.count !== undefined)) return changes === '' ? texts.since.nothing : changes
  return changes === '' ? texts.since.unknown : `${changes}; ${texts.since.partly}`
}

/** For example `today, 14:05`, `18 Dec, 16:42` or `18 Dec 2025, 16:42`. */
export function savedText(atMs: number, nowMs: number, timeZone: string): string {
  const then = timeFields(atMs, timeZone)
  const now = timeFields(nowMs, timeZone)
  const isThisYear = then.year === now.year
  const isToday = isThisYear && then.month === now.month && then.day === now.day
  const date = new Intl.DateTimeFormat('en-GB', {
    timeZone,
    day: 'numeric',
    month: 'short',
    ...(!isThisYear && { year: 'numeric' }),
  })
  return `${isToday ? 'today' : date.format(atMs)}, ${then.hour}:${then.minute}`
}
