// Builds the application map, which has three columns: producers (`writers`), topics and consumers (`readers`). Its input is the "uses":
// each says that one application produces to, or consumes, one topic. In a crowded column, similar names are collapsed into one node.
import type { ApplicationMap, TopicUse } from '../../../src-main/contract/views/applications.ts'
import { type Lag, sumLags, unknownLag } from '../../../src-main/contract/lag.ts'

export type MapSide = 'writers' | 'topics' | 'readers'

/** A box on the map: one topic or application, or several collapsed into one. */
export interface MapNode {
  readonly id: string
  readonly side: MapSide
  /** For a collapsed node, the common prefix of its members. Empty for the node that collects the remainder. */
  readonly name: string
  /** Topic names or application ids. */
  readonly members: readonly string[]
}

/** The combined traffic between two nodes. */
export interface MapArrow extends Pick<TopicUse, 'does' | 'perSecond' | 'total' | 'idleSinceMs'> {
  readonly application: MapNode
  readonly topic: MapNode
}

export interface CollapsedMap {
  readonly nodes: readonly MapNode[]
  readonly arrows: readonly MapArrow[]
}

/** The most nodes in one column. */
export const nodesMax = 14

/** Builds the nodes and arrows. An application that both produces and consumes appears on both sides, so all arrows point right. */
export function buildCollapsedMap({ applications, uses }: Pick<ApplicationMap, 'applications' | 'uses'>): CollapsedMap {
  const listApplications = (does: TopicUse['does']) => {
    const ids = new Set(uses.filter(use => use.does === does).map(use => use.application))
    return applications.filter(({ id }) => ids.has(id))
  }
  const topicNodes = collapseColumn(
    'topics',
    [...new Set(uses.map(use => use.topic))].map(name => ({ id: name, name })),
  )
  const applicationNodes = {
    writes: collapseColumn('writers', listApplications('writes')),
    reads: collapseColumn('readers', listApplications('reads')),
  }
  const arrows = new Map<string, MapArrow>()
  for (const use of uses) {
    const application = applicationNodes[use.does].get(use.application)
    const topic = topicNodes.get(use.topic)
    if (application === undefined || topic === undefined) continue
    const key = `${topic.id} ${application.id}`
    const existingArrow = arrows.get(key)
    arrows.set(key, existingArrow === undefined ? { ...use, application, topic } : addUse(existingArrow, use))
  }
  const nodes = new Set([applicationNodes.writes, topicNodes, applicationNodes.reads].flatMap(side => [...side.values()]))
  return { nodes: [...nodes], arrows: [...arrows.values()] }
}

/** Null stands for an unknown number, which is skipped. */
const sumKnown = (one: number | null, other: number | null) => (one === null || other === null ? (one ?? other) : one + other)

/** Null means that a use has no lag at all, as with a producer. If only one of the two has a lag, the other counts as unknown. */
function addLags(one: Lag | null, other: Lag | null): Lag | null {
  if (one === null && other === null) return null
  return sumLags([one ?? unknownLag, other ?? unknownLag])
}

/** Merges another use into an arrow. An arrow is idle only if all of its uses are. */
const addUse = (arrow: MapArrow, use: TopicUse): MapArrow => ({
  ...arrow,
  perSecond: sumKnown(arrow.perSecond, use.perSecond),
  total: addLags(arrow.total, use.total),
  idleSinceMs: arrow.idleSinceMs === null || use.idleSinceMs === null ? null : Math.max(arrow.idleSinceMs, use.idleSinceMs),
})

interface Named {
  readonly id: string
  readonly name: string
}

/**
 * Maps each id to its node. Names with a common prefix are collapsed, largest group first, until the column fits. If it still overflows,
 * the last nodes are collapsed into one.
 */
function collapseColumn(side: MapSide, unsorted: readonly Named[]): Map<string, MapNode> {
  const all = unsorted.toSorted((one, other) => compareNaturally(one.name, other.name))
  const createNode = (idInColumn: string, name: string, members: readonly string[]) => ({
    id: `${side} ${idInColumn}`,
    side,
    name,
    members,
  })
  // The words `one`, `like` and `rest` keep the ids of the three kinds of nodes apart.
  let nodes: MapNode[] = all.map(({ id, name }) => createNode(`one ${id}`, name, [id]))
  for (const [prefix, members] of groupByPrefix(all)) {
    if (nodes.length <= nodesMax) break
    const collapsedIds = new Set(members)
    // The groups don't overlap, so each of these ids is still the only member of its node.
    const otherNodes = nodes.filter(node => !collapsedIds.has(node.members[0] ?? ''))
    nodes = [createNode(`like ${prefix}`, prefix, members), ...otherNodes]
  }
  if (nodes.length > nodesMax) {
    const rest = nodes.splice(nodesMax - 1).flatMap(node => node.members)
    nodes.push(createNode('rest', '', rest))
  }
  return new Map(nodes.flatMap(node => node.members.map(member => [member, node])))
}

/** Removes everything after the last separator: `shop.orders-eu` → `shop.orders-`. */
const dropLastWord = (name: string): string => name.replace(/[^-_.:]*$/, '')

/** Returns the text up to the first digit, or up to and including the first separator: `orders-eu` → `orders-`, `node12` → `node`. */
const takeFirstWord = (name: string): string => /^[^-_.:\d]*[-_.:]?/.exec(name)?.[0] ?? ''

/** Returns the whole words with which all names begin, including the last separator: `shop.` for `shop.orders-eu` and `shop.payments`. */
function findSharedPrefix(items: readonly Named[]): string {
  let prefix = dropLastWord(items[0]?.name ?? '')
  for (const { name } of items) {
    while (!name.startsWith(prefix)) {
      const withoutSeparator = prefix.slice(0, -1)
      prefix = dropLastWord(withoutSeparator)
    }
  }
  return prefix
}

/**
 * Groups names by the first word after the prefix that all of them share. Returns each group's prefix and ids, largest group first.
 * For example, `shop.orders-eu`, `shop.orders-us` and `shop.payments` have one group, `shop.orders-`.
 */
function groupByPrefix(sorted: readonly Named[]): [string, string[]][] {
  const sharedPrefix = findSharedPrefix(sorted)
  const byPrefix = new Map<string, string[]>()
  for (const { id, name } of sorted) {
    const prefix = sharedPrefix + takeFirstWord(name.slice(sharedPrefix.length))
    if (!byPrefix.has(prefix)) byPrefix.set(prefix, [])
    byPrefix.get(prefix)?.push(id)
  }
  const isCollapsible = ([prefix, ids]: [string, string[]]) => prefix !== '' && ids.length > 1
  return [...byPrefix].filter(isCollapsible).sort(([, one], [, other]) => other.length - one.length)
}

export const compareNaturally = new Intl.Collator('en', { numeric: true }).compare
