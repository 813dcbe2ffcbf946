import type { ApplicationMap, TopicUse } from '../../../src-main/contract/views/applications.ts'
import { sumLags, unknownLag } from '../../../src-main/contract/lag.ts'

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
  const applicationsThat = (does: TopicUse['does']) => {
    const ids = new Set(uses.filter(use => use.does === does).map(use => use.application))
    return applications.filter(({ id }) => ids.has(id))
  }
  const topics = collapseColumn(
    'topics',
    [...new Set(uses.map(use => use.topic))].map(name => ({ id: name, name })),
  )
  const sides = {
    writes: collapseColumn('writers', applicationsThat('writes')),
    reads: collapseColumn('readers', applicationsThat('reads')),
  }
  const arrows = new Map<string, MapArrow>()
  for (const use of uses) {
    const application = sides[use.does].get(use.application)
    const topic = topics.get(use.topic)
    if (application === undefined || topic === undefined) continue
    const key = `${topic.id} ${application.id}`
    const known = arrows.get(key)
    arrows.set(key, known === undefined ? { ...use, application, topic } : addUse(known, use))
  }
  const nodes = new Set([sides.writes, topics, sides.reads].flatMap(side => [...side.values()]))
  return { nodes: [...nodes], arrows: [...arrows.values()] }
}

const sum = (one: number | null, other: number | null) => (one === null || other === null ? (one ?? other) : one + other)

const addUse = (arrow: MapArrow, use: TopicUse): MapArrow => ({
  ...arrow,
  perSecond: sum(arrow.perSecond, use.perSecond),
  total: (arrow.total ?? use.total) && sumLags([arrow.total ?? unknownLag, use.total ?? unknownLag]),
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
  const nodeOf = (kind: string, name: string, members: readonly string[]) => ({ id: `${side} ${kind}`, side, name, members })
  let nodes: MapNode[] = all.map(({ id, name }) => nodeOf(`one ${id}`, name, [id]))
  for (const [prefix, members] of groupByPrefix(all)) {
    if (nodes.length <= nodesMax) break
    const inFamily = new Set(members)
    nodes = [nodeOf(`like ${prefix}`, prefix, members), ...nodes.filter(node => !inFamily.has(node.members[0] ?? ''))]
  }
  if (nodes.length > nodesMax) {
    const rest = nodes.splice(nodesMax - 1).flatMap(node => node.members)
    nodes.push(nodeOf('rest', '', rest))
  }
  return new Map(nodes.flatMap(node => node.members.map(member => [member, node])))
}

/** Groups names by the first word after the prefix that all of them share, largest group first. */
function groupByPrefix(sorted: readonly Named[]): [string, string[]][] {
  let common = (sorted[0]?.name ?? '').replace(/[^-_.:]*$/, '')
  for (const { name } of sorted) while (!name.startsWith(common)) common = common.slice(0, -1).replace(/[^-_.:]*$/, '')
  const byPrefix = new Map<string, string[]>()
  for (const { id, name } of sorted) {
    const prefix = common + (/^[^-_.:\d]*[-_.:]?/.exec(name.slice(common.length))?.[0] ?? '')
    if (!byPrefix.has(prefix)) byPrefix.set(prefix, [])
    byPrefix.get(prefix)?.push(id)
  }
  const isFamily = ([prefix, ids]: [string, string[]]) => prefix !== '' && ids.length > 1
  return [...byPrefix].filter(isFamily).sort(([, one], [, other]) => other.length - one.length)
}

export const compareNaturally = new Intl.Collator('en', { numeric: true }).compare
