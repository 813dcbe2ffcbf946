// Limits the application map of a large cluster. A use is one edge of the map: an application that produces to or consumes a topic.
import type { GroupTopicProgress } from '../../admin/topics/topic-consumers.ts'
import type { ApplicationMap } from '../../contract/views/applications.ts'
import { buildApplicationMap, type MapSources, modelClients, type ObservedTraffic } from './application-map.ts'

interface GroupTopics {
  readonly group: string
  /** The topics with committed offsets. */
  readonly topics: readonly string[]
}

interface SelectionSources extends Omit<MapSources, 'groupProgress'> {
  readonly groups: readonly GroupTopics[]
  readonly findLag: (group: string) => number
  /** Expensive, so it is called only for the groups that are returned. */
  readonly listProgress: (groups: ReadonlySet<string>) => readonly GroupTopicProgress[]
}

interface UseSelection {
  readonly search?: string | undefined
  readonly usesMax?: number | undefined
}

/** One group gets at most this share of the uses, so that a group that consumes every topic leaves room for the others. */
const sharePerGroup = 0.1

/**
 * Builds the part of the map that matches the search. Beyond `usesMax`, the groups with the highest lag are kept. The clients that the local
 * brokers observe have a limit of their own, and are always included.
 */
export function selectUses(
  sources: SelectionSources,
  { search = '', usesMax = Infinity }: UseSelection,
): Pick<ApplicationMap, 'applications' | 'uses' | 'whole'> {
  const text = search.trim().toLowerCase()
  const matches = (name: string) => text === '' || name.toLowerCase().includes(text)
  const observed = listObservedGroups(sources.traffic)
  const consumers = sources.groups
    .map(({ group, topics }) => ({ group, topics: topics.filter(topic => sources.topics.has(topic)) }))
    .filter(it => it.topics.length > 0)
  const keepMatchingTopics = ({ group, topics }: GroupTopics) => ({
    group,
    topics: matches(group) ? topics : topics.filter(matches),
  })
  const matching = consumers
    .filter(it => !observed.has(it.group))
    .map(keepMatchingTopics)
    .filter(it => it.topics.length > 0)
  const chosen = keepHighestLags(matching, usesMax, sources.findLag)
  const topicsByGroup = new Map(chosen.map(it => [it.group, new Set(it.topics)]))
  const groupProgress = sources
    .listProgress(new Set([...observed, ...topicsByGroup.keys()]))
    .filter(it => topicsByGroup.get(it.group)?.has(it.topic) ?? true)
  const map = buildApplicationMap({ ...sources, groupProgress })
  const omittedUses = countUses(matching) - countUses(chosen)
  if (text === '' && omittedUses === 0) return map
  const names = new Map(map.applications.map(it => [it.id, it.name]))
  const uses = map.uses.filter(it => matches(it.topic) || matches(names.get(it.application) ?? ''))
  const used = new Set(uses.map(it => it.application))
  return {
    applications: map.applications.filter(it => used.has(it.id)),
    uses,
    whole: { ...countAll(map, consumers), omittedUses },
  }
}

function listObservedGroups(traffic: ObservedTraffic | undefined): ReadonlySet<string> {
  if (traffic === undefined) return new Set()
  return modelClients(traffic, () => true).groups
}

const countUses = (groups: readonly GroupTopics[]): number => groups.reduce((sum, it) => sum + it.topics.length, 0)

function keepHighestLags(groups: readonly GroupTopics[], usesMax: number, findLag: SelectionSources['findLag']) {
  if (countUses(groups) <= usesMax) return groups
  const ranked = groups.map(it => ({ ...it, lag: findLag(it.group) })).sort((one, other) => other.lag - one.lag)
  const perGroupMax = Math.ceil(usesMax * Math.max(sharePerGroup, 1 / groups.length))
  const chosen: GroupTopics[] = []
  let left = usesMax
  for (const { group, topics } of ranked) {
    if (left === 0) break
    const kept = topics.slice(0, Math.min(left, perGroupMax))
    chosen.push({ group, topics: kept })
    left -= kept.length
  }
  return chosen
}

function countAll({ applications, uses }: Pick<ApplicationMap, 'applications' | 'uses'>, consumers: readonly GroupTopics[]) {
  const groups = new Set(consumers.map(it => it.group))
  const topics = new Set(uses.map(it => it.topic))
  for (const consumer of consumers) for (const topic of consumer.topics) topics.add(topic)
  const others = applications.filter(it => !it.isGroup || !groups.has(it.name))
  return { applications: groups.size + others.length, usedTopics: topics.size }
}
