// The decisions in a review of names, apart from the dialog or the terminal that shows them.
import type { NameAnswer, NameReview } from '../contract/masking.ts'
import type { NameGroup, ReviewedName, TopicNames } from '../contract/views/masking.ts'

/** What is ticked for one topic. A name is kept or replaced throughout its topic, except as the key of a map. */
export interface NameChoices {
  readonly kept: ReadonlySet<string>
  /** The paths of the objects whose keys are all replaced. */
  readonly maps: ReadonlySet<string>
}

const isUnreviewed = ({ state }: ReviewedName): boolean => state === 'unreviewed'

const listFieldNames = (groups: readonly NameGroup[], maps: ReadonlySet<string>): ReviewedName[] =>
  groups.flatMap(group => (maps.has(group.object) ? [] : group.names))

/**
 * Starts from the earlier answers. An unreviewed name is ticked, unless it looks like data in any object. An object with too many names
 * to list is suggested as a map, because it would stop the run again.
 */
export function suggestChoices(groups: readonly NameGroup[]): NameChoices {
  const maps = new Set(groups.filter(it => it.isMap || (it.hasMore && canBeMap(it))).map(it => it.object))
  const names = listFieldNames(groups, maps)
  const kept = new Set(names.map(it => it.name))
  for (const it of names) if (it.state === 'replaced' || (isUnreviewed(it) && it.looksLikeData)) kept.delete(it.name)
  return { kept, maps }
}

/** The keys of a map are left out, so that they are neither remembered, nor kept in another object. */
export function buildAnswer({ topic, groups }: TopicNames, { kept, maps }: NameChoices): NameReview {
  const names = [...new Set(listFieldNames(groups, maps).map(it => it.name))]
  const answered = groups.flatMap(group => group.names.filter(it => !isUnreviewed(it)).map(it => it.name))
  const fieldNames = new Set(names)
  const forget = answered.filter(name => !fieldNames.has(name))
  return {
    topic,
    ...(forget.length > 0 && { forget }),
    keep: names.filter(name => kept.has(name)),
    replace: names.filter(name => !kept.has(name)),
    maps: [...maps],
    notMaps: groups.filter(it => it.isMap && !maps.has(it.object)).map(it => it.object),
  }
}

export const hasUnreviewed = ({ groups }: TopicNames): boolean => groups.some(group => group.names.some(isUnreviewed))

export const selectUnreviewed = ({ topic, groups }: TopicNames): TopicNames => ({
  topic,
  groups: groups
    .map(group => ({ ...group, names: group.names.filter(isUnreviewed) }))
    .filter(group => group.names.length > 0 || (group.hasMore && !group.isMap)),
})

/** The `object` of the group with remembered names whose objects are unknown. */
export const unsampledObject = ''

/** Adds the remembered names and maps that a sample lacks, so that every answer can be corrected. */
export function addUnsampled(groups: readonly NameGroup[], answer: NameAnswer | undefined): readonly NameGroup[] {
  if (answer === undefined) return groups
  const sampled = new Set(groups.flatMap(group => (group.isMap ? [] : group.names.map(it => it.name))))
  const listUnsampled = (names: readonly string[], state: ReviewedName['state']) =>
    names.filter(name => !sampled.has(name)).map(name => ({ name, state, looksLikeData: false }))
  const names = [...listUnsampled(answer.keep, 'kept'), ...listUnsampled(answer.replace, 'replaced')]
  const maps = answer.maps.filter(object => !groups.some(it => it.object === object))
  return [
    ...groups,
    ...maps.map(object => ({ object, names: [], isMap: true, hasMore: false })),
    ...(names.length === 0 ? [] : [{ object: unsampledObject, names, isMap: false, hasMore: false }]),
  ]
}

/** Other groups, such as the names of headers, have no path for which a rule could declare a map. */
export const canBeMap = ({ object }: Pick<NameGroup, 'object'>): boolean => /^(?:key|value|header[.[])/.test(object)
