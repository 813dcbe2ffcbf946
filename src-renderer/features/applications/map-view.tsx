// Draws the application map in three columns: producers (`writers`), topics and consumers (`readers`). Each node is a box for one
// topic or application. If a column has too many, names with a common prefix are collapsed into one node with several `members`.
// Each arrow stands for a *use*: an application produces to a topic or consumes from it (`does` is `writes` or `reads`).
import { useMemo, useState } from 'react'
import type { Application, ApplicationMap } from '../../../src-main/contract/views/applications.ts'
import type { Finding } from '../../../src-main/contract/views/findings.ts'
import { isCaughtUp } from '../../../src-main/contract/lag.ts'
import { curve, headPx } from '../../charts/flow/flow-layout.ts'
import { FlowArrows, FlowBox, type FlowArrow } from '../../charts/flow/flow.tsx'
import { applicationName, applicationRoute } from '../../common/monitoring/applications.ts'
import { openPage } from '../../navigation/tabs.ts'
import { FindingBadge } from './application-findings.tsx'
import styles from './applications.module.css'
import type { CollapsedMap, MapArrow, MapNode, MapSide } from './map-nodes.ts'
import { layoutMap, type PositionedArrow, type PositionedNode } from './map-layout.ts'
import { texts } from './texts.ts'

interface MapViewProps {
  readonly connection: string
  readonly map: ApplicationMap
  /** The nodes and arrows to draw, after similar names have been collapsed. */
  readonly collapsedMap: CollapsedMap
  readonly widthPx: number
  /** All findings, most severe first. `findingsByApp` has the same findings by application id. */
  readonly findings: readonly Finding[]
  readonly findingsByApp: ReadonlyMap<string, readonly Finding[]>
  /** Shows the members of a collapsed node. */
  readonly onExpand: (prefix: string) => void
}

/** Records flow from left to right. Hovering over or focusing a node fades all arrows but its own. */
export function MapView(props: MapViewProps) {
  const { collapsedMap, map, widthPx } = props
  const layout = useMemo(() => layoutMap(collapsedMap), [collapsedMap])
  const [activeId, setActiveId] = useState<string | null>(null)
  const activeNode = collapsedMap.nodes.find(node => node.id === activeId)
  // The active node is the one that is hovered over or focused. Without one, no arrow is faded.
  const isHighlighted = ({ application, topic }: MapArrow) =>
    activeNode === undefined || isSameNodeOrApplication(activeNode, application) || activeNode === topic
  const highlightedNodes = new Set(collapsedMap.arrows.filter(isHighlighted).flatMap(arrow => [arrow.application, arrow.topic]))
  // Producers are known only if the traffic is being observed.
  const showsProducers = map.watchedSinceMs !== null
  const sides: readonly MapSide[] = showsProducers ? ['writers', 'topics', 'readers'] : ['topics', 'readers']
  const columns = buildColumns(widthPx, showsProducers)
  return (
    <div className={styles.map} data-chart style={{ height: layout.heightPx, width: widthPx }}>
      <Arrows arrows={layout.arrows} columns={columns} isHighlighted={isHighlighted} nowMs={map.asOfMs} />
      {sides.map(side => (
        <section key={side} aria-label={texts.sides[side]} style={{ left: columns.leftPx[side], width: columns.nodePx }}>
          <h2>{texts.sides[side]}</h2>
          {layout.nodes
            .filter(({ node }) => node.side === side)
            .map(positioned => (
              <Box
                key={positioned.node.id}
                {...props}
                positioned={positioned}
                isHighlighted={highlightedNodes.has(positioned.node)}
                onActivate={setActiveId}
              />
            ))}
        </section>
      ))}
    </div>
  )
}

interface Columns {
  readonly leftPx: Readonly<Record<MapSide, number>>
  /** The width of a node. */
  readonly nodePx: number
  /** The length of an arrow's straight part, below its label. */
  readonly straightPx: number
}

function buildColumns(widthPx: number, showsProducers: boolean): Columns {
  const nodePx = Math.round(showsProducers ? Math.min(220, widthPx * 0.19) : Math.min(320, widthPx * 0.3))
  const readersLeftPx = widthPx - nodePx
  // Producer arrows get less than half of the free width, because consumer arrows have longer labels.
  const producerArrowsPx = (readersLeftPx - 2 * nodePx) * 0.44
  const topicsLeftPx = showsProducers ? Math.round(nodePx + producerArrowsPx) : 0
  return { leftPx: { writers: 0, topics: topicsLeftPx, readers: readersLeftPx }, nodePx, straightPx: 132 }
}

/** An application that both produces and consumes has two nodes, one in each outer column. They have the same members. */
function isSameNodeOrApplication(one: MapNode, other: MapNode): boolean {
  if (one.id === other.id) return true
  const areBothApplications = one.side !== 'topics' && other.side !== 'topics'
  return areBothApplications && one.members.join() === other.members.join()
}

interface ArrowsProps {
  readonly arrows: readonly PositionedArrow[]
  readonly columns: Columns
  readonly isHighlighted: (arrow: MapArrow) => boolean
  readonly nowMs: number
}

function Arrows({ arrows, columns, isHighlighted, nowMs }: ArrowsProps) {
  const toFlowArrow = (positioned: PositionedArrow): FlowArrow => {
    const { arrow, atApplicationPx: applicationY } = positioned
    const { does, perSecond } = arrow
    const lagText = describeLag(arrow)
    return {
      key: `${arrow.topic.id} ${arrow.application.id}`,
      does,
      path: buildArrowPath(positioned, columns),
      isDashed: !perSecond,
      isFaded: !isHighlighted(arrow),
      label: (
        <text x={does === 'writes' ? columns.nodePx + 8 : columns.leftPx.readers - 12} y={applicationY - 6}>
          {texts.rate(arrow, nowMs)}
          {lagText !== undefined && <tspan> · {lagText}</tspan>}
        </text>
      ),
    }
  }
  return <FlowArrows arrows={arrows.map(toFlowArrow)} />
}

/** Undefined if the application has no committed offsets, or has caught up. */
const describeLag = ({ total: lag }: MapArrow): string | undefined =>
  lag === null || isCaughtUp(lag) ? undefined : texts.lag(lag)

/**
 * Returns an SVG path that is straight next to the application, and curved next to the topic. It ends `headPx` before its target, which
 * leaves room for the arrowhead.
 */
function buildArrowPath(
  { arrow, atApplicationPx: applicationY, atTopicPx: topicY }: PositionedArrow,
  { leftPx, nodePx, straightPx }: Columns,
): string {
  if (arrow.does === 'writes') {
    const bendX = nodePx + straightPx / 2
    const straightEndPx = 4
    const curveToTopic = curve(bendX, applicationY, leftPx.topics - headPx - straightEndPx, topicY)
    return `M${nodePx} ${applicationY}H${bendX}${curveToTopic}h${straightEndPx}`
  }
  const fromX = leftPx.topics + nodePx
  const curveFromTopic = curve(fromX, topicY, leftPx.readers - straightPx, applicationY)
  return `M${fromX} ${topicY}${curveFromTopic}H${leftPx.readers - headPx}`
}

interface BoxProps extends MapViewProps {
  readonly positioned: PositionedNode
  readonly isHighlighted: boolean
  readonly onActivate: (id: string | null) => void
}

/** Draws one node. Clicking it expands a collapsed node, or opens the page of its application or topic. */
function Box({
  connection,
  map,
  collapsedMap,
  findings,
  findingsByApp,
  onExpand,
  positioned,
  isHighlighted,
  onActivate,
}: BoxProps) {
  const { node, topPx, heightPx } = positioned
  const isCollapsed = node.members.length > 1
  const application = node.side === 'topics' ? undefined : map.applications.find(({ id }) => id === node.members[0])
  const nodeFindings = new Set(node.side === 'topics' ? [] : node.members.flatMap(id => findingsByApp.get(id) ?? []))
  const note = isCollapsed ? texts.collapsedCount(node.side, node.members.length) : describeSingleNode(node, application, map)
  const open = () => {
    if (isCollapsed) onExpand(node.name)
    else if (application !== undefined) openPage(applicationRoute(connection, application))
    else openPage({ kind: 'topic', connection, topic: node.name, view: 'messages' })
  }
  return (
    <FlowBox
      name={nodeName(node)}
      fullName={nodeName(node)}
      note={note}
      description={describeArrows(node, collapsedMap, map.asOfMs)}
      style={{ top: topPx, height: heightPx }}
      isTopic={node.side === 'topics'}
      isFolded={isCollapsed}
      isFaded={!isHighlighted}
      onOpen={open}
      onActivate={isActive => onActivate(isActive ? node.id : null)}
    >
      <FindingBadge connection={connection} name={nodeName(node)} findings={findings.filter(it => nodeFindings.has(it))} />
    </FlowBox>
  )
}

function nodeName(node: MapNode): string {
  if (node.members.length === 1) return applicationName(node)
  // The node that collects all remaining names has no common prefix.
  return node.name === '' ? texts.others : `${node.name}*`
}

/** Returns a node's subtitle, with details that its arrows don't show. */
function describeSingleNode({ side, name }: MapNode, application: Application | undefined, map: ApplicationMap): string {
  return side === 'topics' || application === undefined ? describeTopic(name, map) : describeApplication(application, side, map)
}

/** Points out a topic without a producer or consumer. That is only known while the requests are being watched. */
function describeTopic(topic: string, { uses, watchedSinceMs }: ApplicationMap): string {
  if (watchedSinceMs === null) return ''
  const topicUses = uses.filter(use => use.topic === topic)
  if (!topicUses.some(use => use.does === 'writes')) return texts.noUse.writes
  if (!topicUses.some(use => use.does === 'reads')) return texts.noUse.reads
  return ''
}

/** For example "group, also produces". */
function describeApplication({ id, isGroup }: Application, side: 'writers' | 'readers', { uses }: ApplicationMap): string {
  const details: string[] = []
  if (isGroup) details.push(texts.group)
  else if (side === 'readers') details.push(texts.noGroup)
  const roles = new Set(uses.filter(use => use.application === id).map(use => use.does))
  if (roles.size > 1) details.push(texts.also[side])
  return details.join(', ')
}

/** Describes each arrow of a node for screen readers, for example `billing reads orders, 20/s, lag 12`. */
const describeArrows = (node: MapNode, { arrows }: CollapsedMap, nowMs: number): string =>
  arrows
    .filter(({ application, topic }) => application === node || topic === node)
    .map(arrow => {
      const lagText = describeLag(arrow)
      const lagSuffix = lagText === undefined ? '' : `, ${lagText}`
      return `${nodeName(arrow.application)} ${arrow.does} ${nodeName(arrow.topic)}, ${texts.rate(arrow, nowMs)}${lagSuffix}`
    })
    .join('. ')
