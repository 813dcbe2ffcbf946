// Limits the application map of a large cluster. A use is one edge of the map: an application that produces to or consumes a topic.
// The map has two sources: the traffic that the local brokers observe, and each group's *progress* (its offsets and lag in a topic).
// Example: with 1,000 groups that consume one topic each and `usesMax` 100, the map shows the 100 groups with the highest lag,
// and `whole` has the totals, including the 900 omitted uses.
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
 * Builds the part of the map that matches the search. Groups that are known only from their offsets can be very many, so they are
 * filtered before the map is built, and beyond `usesMax` only those with the highest lag are kept. Clients and groups whose traffic the
 * local brokers observe are already limited in number, so they are only filtered afterwards.
 */
export function selectUses(
  sources: SelectionSources,
  { search = '', usesMax = Infinity }: UseSelection,
): Pick<ApplicationMap, 'applications' | 'uses' | 'whole'> {
  const searchText = search.trim().toLowerCase()
  const matches = (name: string) => searchText === '' || name.toLowerCase().includes(searchText)
  const groupsWithTraffic = listGroupsWithTraffic(sources.traffic)
  const consumerGroups = sources.groups
    .map(({ group, topics }) => ({ group, topics: topics.filter(topic => sources.topics.has(topic)) }))
    .filter(it => it.topics.length > 0)
  const groupsWithoutTraffic = consumerGroups.filter(it => !groupsWithTraffic.has(it.group))
  const matchingGroups = filterGroups(groupsWithoutTraffic, matches)
  const chosenGroups = keepHighestLags(matchingGroups, usesMax, sources.findLag)
  const map = buildApplicationMap({ ...sources, groupProgress: listChosenProgress(sources, chosenGroups, groupsWithTraffic) })
  const omittedUses = countUses(matchingGroups) - countUses(chosenGroups)
  const isWholeMap = searchText === '' && omittedUses === 0
  if (isWholeMap) return map
  return { ...filterMap(map, matches), whole: { ...countAll(map, consumerGroups), omittedUses } }
}

type MapContent = Pick<ApplicationMap, 'applications' | 'uses'>

/** A group whose name matches keeps all its topics. Any other keeps those whose names match, and is dropped if there are none. */
function filterGroups(groups: readonly GroupTopics[], matches: (name: string) => boolean): GroupTopics[] {
  return groups
    .map(({ group, topics }) => ({ group, topics: matches(group) ? topics : topics.filter(matches) }))
    .filter(it => it.topics.length > 0)
}

/** Lists the progress of the chosen groups in their chosen topics, and of the groups with observed traffic in all topics. */
function listChosenProgress(
  sources: SelectionSources,
  chosenGroups: readonly GroupTopics[],
  groupsWithTraffic: ReadonlySet<string>,
): GroupTopicProgress[] {
  const topicsByGroup = new Map(chosenGroups.map(it => [it.group, new Set(it.topics)]))
  const progress = sources.listProgress(new Set([...groupsWithTraffic, ...topicsByGroup.keys()]))
  return progress.filter(({ group, topic }) => {
    // Undefined for a group with observed traffic.
    const chosenTopics = topicsByGroup.get(group)
    return chosenTopics === undefined || chosenTopics.has(topic)
  })
}

/** Keeps the uses whose topic or application matches, and the applications that still have one. */
function filterMap(map: MapContent, matches: (name: string) => boolean): MapContent {
  const namesById = new Map(map.applications.map(it => [it.id, it.name]))
  const uses = map.uses.filter(it => matches(it.topic) || matches(namesById.get(it.application) ?? ''))
  const usedApplicationIds = new Set(uses.map(it => it.application))
  return {
    applications: map.applications.filter(it => usedApplicationIds.has(it.id)),
    uses,
  }
}

function listGroupsWithTraffic(traffic: ObservedTraffic | undefined): ReadonlySet<string> {
  if (traffic === undefined) return new Set()
  // `modelClients` links clients to groups, and ignores the commits of a group that has no offsets. The offsets have not been read yet,
  // so no group is ruled out.
  const mayHaveOffsets = () => true
  return modelClients(traffic, mayHaveOffsets).groups
}

const countUses = (groups: readonly GroupTopics[]): number => groups.reduce((sum, it) => sum + it.topics.length, 0)

function keepHighestLags(groups: readonly GroupTopics[], usesMax: number, findLag: SelectionSources['findLag']) {
  if (countUses(groups) <= usesMax) return groups
  const highestLagFirst = groups.map(it => ({ ...it, lag: findLag(it.group) })).sort((one, other) => other.lag - one.lag)
  // With fewer than ten groups, each gets an equal share instead.
  const perGroupMax = Math.ceil(usesMax * Math.max(sharePerGroup, 1 / groups.length))
  const chosenGroups: GroupTopics[] = []
  let usesLeft = usesMax
  for (const { group, topics } of highestLagFirst) {
    if (usesLeft === 0) break
    const keptTopics = topics.slice(0, Math.min(usesLeft, perGroupMax))
    chosenGroups.push({ group, topics: keptTopics })
    usesLeft -= keptTopics.length
  }
  return chosenGroups
}

/** Counts the applications and topics of the unlimited map: those on the limited map, plus all groups and their topics. */
function countAll({ applications, uses }: MapContent, consumerGroups: readonly GroupTopics[]) {
  const groups = new Set(consumerGroups.map(it => it.group))
  const topics = new Set(uses.map(it => it.topic))
  for (const consumer of consumerGroups) for (const topic of consumer.topics) topics.add(topic)
  const isCountedAsGroup = (application: MapContent['applications'][number]) =>
    application.isGroup && groups.has(application.name)
  const otherApplications = applications.filter(it => !isCountedAsGroup(it))
  return { applications: groups.size + otherApplications.length, usedTopics: topics.size }
}
