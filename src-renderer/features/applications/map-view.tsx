// Draws the application map in three columns, or *sides*: producers (`writers`), topics and consumers (`readers`). A node's `members` are
// the topics or applications that it stands for. A node with several is collapsed, and its name is their common prefix.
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
  readonly folded: CollapsedMap
  readonly widthPx: number
  /** All findings, most severe first. `findingsByApp` has the same findings by application id. */
  readonly findings: readonly Finding[]
  readonly findingsByApp: ReadonlyMap<string, readonly Finding[]>
  /** Shows the members of a collapsed node. */
  readonly onExpand: (prefix: string) => void
}

interface Columns {
  readonly leftPx: Readonly<Record<MapSide, number>>
  readonly nodePx: number
  /** The length of an arrow's straight part, below its label. */
  readonly straightPx: number
}

function buildColumns(widthPx: number, showsProducers: boolean): Columns {
  const nodePx = Math.round(Math.min(showsProducers ? 220 : 320, widthPx * (showsProducers ? 0.19 : 0.3)))
  const readersLeftPx = widthPx - nodePx
  // Consumer arrows have longer labels, so they get more room.
  const topicsLeftPx = showsProducers ? Math.round(nodePx + (readersLeftPx - 2 * nodePx) * 0.44) : 0
  return { leftPx: { writers: 0, topics: topicsLeftPx, readers: readersLeftPx }, nodePx, straightPx: 132 }
}

/** Whether both are the same node, or the same application on the producer and the consumer side. */
const isSameNodeOrApplication = (one: MapNode, other: MapNode): boolean =>
  one.id === other.id || (one.side !== 'topics' && other.side !== 'topics' && one.members.join() === other.members.join())

/** Records flow from left to right. Hovering over or focusing a node fades all arrows but its own. */
export function MapView(props: MapViewProps) {
  const { folded, map, widthPx } = props
  const layout = useMemo(() => layoutMap(folded), [folded])
  const [activeId, setActiveId] = useState<string | null>(null)
  const activeNode = folded.nodes.find(node => node.id === activeId)
  const isHighlighted = ({ application, topic }: MapArrow) =>
    activeNode === undefined || isSameNodeOrApplication(activeNode, application) || activeNode === topic
  const highlightedNodes = new Set(folded.arrows.filter(isHighlighted).flatMap(arrow => [arrow.application, arrow.topic]))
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

interface ArrowsProps {
  readonly arrows: readonly PositionedArrow[]
  readonly columns: Columns
  readonly isHighlighted: (arrow: MapArrow) => boolean
  readonly nowMs: number
}

function Arrows({ arrows, columns, isHighlighted, nowMs }: ArrowsProps) {
  const toFlowArrow = (positioned: PositionedArrow): FlowArrow => {
    const { arrow, atApplicationPx } = positioned
    const { does, total, perSecond } = arrow
    return {
      key: `${arrow.topic.id} ${arrow.application.id}`,
      does,
      path: buildArrowPath(positioned, columns),
      isDashed: !perSecond,
      isFaded: !isHighlighted(arrow),
      label: (
        <text x={does === 'writes' ? columns.nodePx + 8 : columns.leftPx.readers - 12} y={atApplicationPx - 6}>
          {texts.rate(arrow, nowMs)}
          {total !== null && !isCaughtUp(total) && <tspan> · {texts.behind(total)}</tspan>}
        </text>
      ),
    }
  }
  return <FlowArrows arrows={arrows.map(toFlowArrow)} />
}

/** Returns an SVG path that is straight next to the application, and curved next to the topic. */
function buildArrowPath(
  { arrow, atApplicationPx: y, atTopicPx }: PositionedArrow,
  { leftPx, nodePx, straightPx }: Columns,
): string {
  if (arrow.does === 'writes') {
    const bendX = nodePx + straightPx / 2
    return `M${nodePx} ${y}H${bendX}${curve(bendX, y, leftPx.topics - headPx - 4, atTopicPx)}h4`
  }
  const fromX = leftPx.topics + nodePx
  return `M${fromX} ${atTopicPx}${curve(fromX, atTopicPx, leftPx.readers - straightPx, y)}H${leftPx.readers - headPx}`
}

interface BoxProps extends MapViewProps {
  readonly positioned: PositionedNode
  readonly isHighlighted: boolean
  readonly onActivate: (id: string | null) => void
}

function Box({ connection, map, folded, findings, findingsByApp, onExpand, positioned, isHighlighted, onActivate }: BoxProps) {
  const { node, topPx, heightPx } = positioned
  const isCollapsed = node.members.length > 1
  const application = node.side === 'topics' ? undefined : map.applications.find(({ id }) => id === node.members[0])
  const nodeFindings = new Set(node.side === 'topics' ? [] : node.members.flatMap(id => findingsByApp.get(id) ?? []))
  const note = isCollapsed ? texts.folded(node.side, node.members.length) : describeNode(node, application, map)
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
      description={describeArrows(node, folded, map.asOfMs)}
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
  return node.name === '' ? texts.others : `${node.name}*`
}

/** Returns a node's subtitle, with details that its arrows don't show. */
function describeNode(
  { side, name }: MapNode,
  application: Application | undefined,
  { uses, watchedSinceMs }: ApplicationMap,
): string {
  if (side === 'topics' || application === undefined) {
    const missingUse = (['writes', 'reads'] as const).find(does => !uses.some(use => use.topic === name && use.does === does))
    return missingUse === undefined || watchedSinceMs === null ? '' : texts.noUse[missingUse]
  }
  const doesBoth = new Set(uses.filter(use => use.application === application.id).map(use => use.does)).size > 1
  const kindWithoutGroup = side === 'readers' ? [texts.noGroup] : []
  const kind = application.isGroup ? [texts.group] : kindWithoutGroup
  return [...kind, ...(doesBoth ? [texts.also[side]] : [])].join(', ')
}

/** Describes each arrow of a node for screen readers, for example `billing reads orders, 20/s, 12 behind`. */
const describeArrows = (node: MapNode, { arrows }: CollapsedMap, nowMs: number): string =>
  arrows
    .filter(({ application, topic }) => application === node || topic === node)
    .map(arrow => {
      const lagSuffix = arrow.total !== null && !isCaughtUp(arrow.total) ? `, ${texts.behind(arrow.total)}` : ''
      return `${nodeName(arrow.application)} ${arrow.does} ${nodeName(arrow.topic)}, ${texts.rate(arrow, nowMs)}${lagSuffix}`
    })
    .join('. ')
