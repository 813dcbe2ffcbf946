// Draws the topology of a Kafka Streams application from left to right: a box for each topic, subtopology and store, and arrows
// for the flow of records. Topics and stores without a known arrow are listed below the drawing.
// The boxes are arranged in columns, and each column is a stack of *slots*. A slot holds a box, or is a gap through which a long arrow
// crosses the column. The *route* of an arrow lists its slots: from column 0 to column 2, these are a box, a gap and another box.
import { useEffect, useMemo, useState, type CSSProperties } from 'react'
import { Database, Shuffle } from 'lucide-react'
import type { StateStore, StreamsTopology, Subtopology } from '../../../../src-main/contract/views/topology.ts'
import { curve, headPx as arrowheadPx, nodeMinPx as boxHeightPx } from '../../../charts/flow/flow-layout.ts'
import { FlowArrows, FlowBox } from '../../../charts/flow/flow.tsx'
import { openPage } from '../../../navigation/tabs.ts'
import { useWidth } from '../../../widgets/layout/use-width.ts'
import { shortenRepartitionTopic, shortenStoreName } from './short-names.ts'
import { texts } from './texts.ts'
import { buildGraph, type GraphNode } from './topology-graph.ts'
import { layoutTopology, sizeColumns, type ColumnBounds, type Slot, type TopologyLayout } from './topology-layout.ts'
import { describeTopic, listUnconnectedNodes, type TopologyTopicState, type TopologyProblem } from './topology-state.ts'
import styles from './topology.module.css'

interface DrawingProps {
  readonly connection: string
  readonly group: string
  readonly topology: StreamsTopology
  /** The subtopologies to draw, which in a large topology are only some of them. */
  readonly drawn: readonly Subtopology[]
  readonly topics: ReadonlyMap<string, TopologyTopicState>
  /** The subtopologies and topics to highlight, because they are lagging or a source topic is missing. */
  readonly problem: TopologyProblem | undefined
  /** The subtopology to scroll to. */
  readonly centerId: string | undefined
  readonly selected: string | undefined
  readonly onSelect: (id: string | undefined) => void
}

/** The width of the boxes below the drawing. */
const unconnectedBoxPx = 220
/** An arrow that points left starts and ends this far above or below the middle of a box, so that it avoids arrows that point right. */
const leftArrowOffsetPx = 13
/** An arrow ends in a straight piece of this length, so that its head is horizontal. */
const straightEndPx = 2

/** Hovering over or focusing a box fades all arrows but its own. */
export function TopologyDrawing(props: DrawingProps) {
  const { topology, drawn, centerId } = props
  const [frame, framePx] = useWidth()
  const [activeId, setActiveId] = useState<string | undefined>()
  const layout = useMemo(() => layoutTopology(buildGraph(drawn, topology.otherStores)), [drawn, topology.otherStores])
  const { centers: yBySlot, routes, heightPx } = layout
  const columns = sizeColumns(layout, framePx)
  const findBounds = (column: number) => columns[column] ?? { leftPx: 0, widthPx: 0 }
  const centerColumn = findBounds(findSubtopologyColumn(layout, centerId))
  const scrollPx = computeScrollPx(centerColumn, framePx)
  useEffect(() => {
    const scrollArea = frame.current?.firstElementChild
    scrollArea?.scrollTo({ left: scrollPx })
  }, [frame, scrollPx])
  const listRoutesOfNode = (nodeId: string | undefined) =>
    routes.filter(({ edge }) => edge.from.id === nodeId || edge.to.id === nodeId)
  const activeRoutes = listRoutesOfNode(activeId)
  const arrows = routes.map(route => ({
    key: `${route.edge.from.id} ${route.edge.to.id}`,
    does: route.edge.from.kind === 'subtopology' ? ('writes' as const) : ('reads' as const),
    path: buildPath(route.slots.map(slot => ({ ...findBounds(slot.column), y: yBySlot.get(slot) ?? 0 }))),
    isDashed: route.edge.isGuess,
    isFaded: activeRoutes.length > 0 && !activeRoutes.includes(route),
  }))
  const renderBox = (node: GraphNode, style: CSSProperties) => (
    <FlowBox
      key={node.id}
      {...describeBox(node, props)}
      description={listRoutesOfNode(node.id)
        .map(({ edge }) => texts.arrow(formatNodeName(edge.from), formatNodeName(edge.to), edge.isGuess))
        .join('. ')}
      style={{ ...style, height: boxHeightPx }}
      onActivate={isActive => setActiveId(isActive ? node.id : undefined)}
    />
  )
  const renderSlot = ([{ node, column }, centerY]: [Slot, number]) => {
    if (node === undefined) return undefined
    const { leftPx, widthPx } = findBounds(column)
    return renderBox(node, { left: leftPx, width: widthPx, top: centerY - boxHeightPx / 2 })
  }
  const lastColumn = findBounds(columns.length - 1)
  return (
    <div ref={frame} data-chart>
      <div className={styles.frame} role="group" aria-label={texts.title}>
        <div className={styles.drawing} style={{ height: heightPx, width: lastColumn.leftPx + lastColumn.widthPx }}>
          <FlowArrows arrows={arrows} />
          {[...yBySlot].map(renderSlot)}
        </div>
      </div>
      {listUnconnectedNodes(topology).map(({ title, nodes }) => (
        <div key={title} className={styles.loose} role="group" aria-label={title}>
          <p className="muted">{title}</p>
          {nodes.map(node => renderBox(node, { position: 'static', width: unconnectedBoxPx }))}
        </div>
      ))}
    </div>
  )
}

/** Falls back to the first column. */
function findSubtopologyColumn({ centers }: TopologyLayout, id: string | undefined): number {
  const slot = [...centers.keys()].find(({ node }) => node?.kind === 'subtopology' && node.subtopology.id === id)
  return slot?.column ?? 0
}

/** Returns the scroll position at which the column is in the middle of the frame. */
const computeScrollPx = ({ leftPx, widthPx }: ColumnBounds, framePx: number): number => leftPx - (framePx - widthPx) / 2

type SlotBounds = ColumnBounds & { readonly y: number }

/** Builds the SVG path of an arrow. It curves from one slot to the next, and crosses each gap in a straight line. */
function buildPath(slots: readonly SlotBounds[]): string {
  const pointsRight = (slots[1]?.leftPx ?? 0) > (slots[0]?.leftPx ?? 0)
  const direction = pointsRight ? 1 : -1
  const crossings = slots.map(({ leftPx, widthPx, y }, index) =>
    pointsRight
      ? { entryX: leftPx, exitX: leftPx + widthPx, y }
      : { entryX: leftPx + widthPx, exitX: leftPx, y: y + findLeftArrowOffsetPx(slots, index, y) },
  )
  // In an SVG path, `M` moves to a point, `H` draws a horizontal line to an x position, and `h` draws one of a given length.
  const segments = crossings.map(({ entryX, exitX, y }, index) => {
    const previous = crossings[index - 1]
    if (previous === undefined) return `M${exitX} ${y}`
    const isGap = index < crossings.length - 1
    if (isGap) return `${curve(previous.exitX, previous.y, entryX, y)}H${exitX}`
    const curveEndX = entryX - direction * (arrowheadPx + straightEndPx)
    return `${curve(previous.exitX, previous.y, curveEndX, y)}h${straightEndPx * direction}`
  })
  return segments.join('')
}

/** Returns the vertical offset of a left-pointing arrow in one slot. Only its ends are offset, each towards the adjacent slot's height. */
function findLeftArrowOffsetPx(slots: readonly SlotBounds[], index: number, y: number): number {
  const isFirst = index === 0
  const isLast = index === slots.length - 1
  if (!isFirst && !isLast) return 0
  const neighbor = isFirst ? slots[index + 1] : slots[index - 1]
  if (neighbor === undefined) return 0
  return neighbor.y < y ? -leftArrowOffsetPx : leftArrowOffsetPx
}

function formatNodeName(node: GraphNode): string {
  if (node.kind === 'subtopology') return texts.subtopology(node.subtopology.id)
  if (node.kind === 'dynamic-sink') return texts.dynamicSink.name
  return node.kind === 'topic' ? `Topic ${node.topic}` : `Store ${node.store.name}`
}

/** Returns the props of a node's `FlowBox`. `isTopic` selects the style of a topic, which stores and dynamic sinks share. */
function describeBox(node: GraphNode, props: DrawingProps) {
  const fullName = formatNodeName(node)
  switch (node.kind) {
    case 'subtopology':
      return { ...describeSubtopologyBox(node.subtopology, props), name: fullName, fullName, isTopic: false }
    case 'dynamic-sink':
      return { ...texts.dynamicSink, fullName, isTopic: true, onOpen: undefined }
    case 'store':
      return { ...describeStoreBox(node.store, props), fullName, isTopic: true }
    case 'topic':
      return { ...describeTopicBox(node.topic, props), fullName, isTopic: true }
  }
}

function describeSubtopologyBox({ id }: Subtopology, { topology, problem, selected, onSelect }: DrawingProps) {
  const tone = problem?.subtopologies.includes(id) === true ? problem.tone : undefined
  const taskCount = topology.tasks.filter(task => task.subtopology === id && task.role === 'active').length
  const status = tone === undefined ? texts.activeTasks(taskCount) : texts.problemLabels[tone]
  // If the subtopologies are unknown, one with an empty id stands for the whole application.
  const isWholeApplication = id === ''
  return {
    note: isWholeApplication ? texts.noSubtopologies : status,
    isSelected: selected === id,
    tone,
    onOpen: () => onSelect(selected === id ? undefined : id),
  }
}

function describeStoreBox(store: StateStore, { connection, topology, topics }: DrawingProps) {
  const changelog = store.changelog === null ? undefined : topics.get(store.changelog)
  return {
    name: shortenStoreName(store.name),
    note: store.changelog === null ? texts.noChangelog : describeTopic(topology, changelog, store),
    icon: <Database size={12} aria-hidden />,
    onOpen: createTopicOpener(connection, changelog, 'keys'),
  }
}

function describeTopicBox(topic: string, { connection, group, topology, topics, problem }: DrawingProps) {
  const state = topics.get(topic)
  const isRepartition = topology.repartitionTopics.includes(topic)
  return {
    name: isRepartition ? shortenRepartitionTopic(group, topic) : topic,
    note: describeTopic(topology, state),
    icon: isRepartition && <Shuffle size={12} aria-hidden />,
    tone: problem?.topics.includes(topic) === true ? problem.tone : undefined,
    onOpen: createTopicOpener(connection, state, 'messages'),
  }
}

/** Undefined for a topic that is unknown or does not exist. */
function createTopicOpener(connection: string, state: TopologyTopicState | undefined, view: 'keys' | 'messages') {
  if (state === undefined || state.isMissing) return undefined
  return () => openPage({ kind: 'topic', connection, topic: state.name, view })
}
