// Draws the topology of a Kafka Streams application from left to right: a box for each topic, subtopology and store, and arrows
// for the flow of records. The layout divides the drawing into columns of slots. A slot is a box, or the gap through which a long
// arrow crosses a column. A route is the list of slots that one arrow passes.
// Loose boxes are the topics and stores without a known arrow. They are listed below the drawing.
import { useEffect, useMemo, useState, type CSSProperties } from 'react'
import { Database, Shuffle } from 'lucide-react'
import type { StateStore, StreamsTopology, Subtopology } from '../../../../src-main/contract/views/topology.ts'
import { curve, headPx, nodeMinPx } from '../../../charts/flow/flow-layout.ts'
import { FlowArrows, FlowBox } from '../../../charts/flow/flow.tsx'
import { openPage } from '../../../navigation/tabs.ts'
import { useWidth } from '../../../widgets/layout/use-width.ts'
import { shortenRepartitionTopic, shortenStoreName } from './short-names.ts'
import { texts } from './texts.ts'
import { buildGraph, type GraphNode } from './topology-graph.ts'
import { layoutTopology, sizeColumns, type ColumnBounds, type Slot } from './topology-layout.ts'
import { describeTopic, listLooseBoxes, type TopologyTopicState, type Trouble } from './topology-state.ts'
import styles from './topology.module.css'

interface DrawingProps {
  readonly connection: string
  readonly group: string
  readonly topology: StreamsTopology
  /** The subtopologies to draw, which in a large topology are only some of them. */
  readonly drawn: readonly Subtopology[]
  readonly topics: ReadonlyMap<string, TopologyTopicState>
  /** The subtopologies and topics to highlight, because they are lagging or a source topic is missing. */
  readonly trouble: Trouble | undefined
  /** The subtopology to scroll to. */
  readonly center: string | undefined
  readonly selected: string | undefined
  readonly onSelect: (id: string | undefined) => void
}

/** The width of the boxes below the drawing. */
const looseBoxPx = 220
/** An arrow that points left runs this far from the middle of its boxes, clear of those that point right. */
const returnOffsetPx = 13
/** An arrow ends in a straight piece of this length, so that its head is horizontal. */
const straightEndPx = 2

/** Hovering over or focusing a box fades all arrows but its own. */
export function TopologyDrawing(props: DrawingProps) {
  const { topology, drawn, center: scrollTargetId } = props
  const [frame, framePx] = useWidth()
  const [activeId, setActiveId] = useState<string | undefined>()
  const layout = useMemo(() => layoutTopology(buildGraph(drawn, topology.otherStores)), [drawn, topology.otherStores])
  const { centers: yBySlot, routes, heightPx } = layout
  const columns = sizeColumns(layout, framePx)
  const findBounds = (column: number) => columns[column] ?? { leftPx: 0, widthPx: 0 }
  const scrollTargetSlot = [...yBySlot.keys()].find(
    ({ node }) => node?.kind === 'subtopology' && node.subtopology.id === scrollTargetId,
  )
  const scrollTargetBounds = findBounds(scrollTargetSlot?.column ?? 0)
  const scrollPx = scrollTargetBounds.leftPx - (framePx - scrollTargetBounds.widthPx) / 2
  useEffect(() => void frame.current?.firstElementChild?.scrollTo({ left: scrollPx }), [frame, scrollPx])
  const listRoutes = (id: string | undefined) => routes.filter(({ edge }) => edge.from.id === id || edge.to.id === id)
  const activeRoutes = listRoutes(activeId)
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
      description={listRoutes(node.id)
        .map(({ edge }) => texts.arrow(formatNodeName(edge.from), formatNodeName(edge.to), edge.isGuess))
        .join('. ')}
      style={{ ...style, height: nodeMinPx }}
      onActivate={isActive => setActiveId(isActive ? node.id : undefined)}
    />
  )
  const renderSlot = ([{ node, column }, y]: [Slot, number]) =>
    node && renderBox(node, { left: findBounds(column).leftPx, width: findBounds(column).widthPx, top: y - nodeMinPx / 2 })
  const lastColumn = findBounds(columns.length - 1)
  return (
    <div ref={frame} data-chart>
      <div className={styles.frame} role="group" aria-label={texts.title}>
        <div className={styles.drawing} style={{ height: heightPx, width: lastColumn.leftPx + lastColumn.widthPx }}>
          <FlowArrows arrows={arrows} />
          {[...yBySlot].map(renderSlot)}
        </div>
      </div>
      {listLooseBoxes(topology).map(({ title, nodes }) => (
        <div key={title} className={styles.loose} role="group" aria-label={title}>
          <p className="muted">{title}</p>
          {nodes.map(node => renderBox(node, { position: 'static', width: looseBoxPx }))}
        </div>
      ))}
    </div>
  )
}

type SlotBounds = ColumnBounds & { readonly y: number }

/** Builds the SVG path of an arrow, which leads from one box through the gaps in the columns between to the other box. */
function buildPath(slots: readonly SlotBounds[]): string {
  // 1 if the arrow points right, and -1 if it points left. It enters each slot at the x position `entry`, and leaves it at `exit`.
  const direction = Math.sign((slots[1]?.leftPx ?? 0) - (slots[0]?.leftPx ?? 0))
  const points = slots.map(({ leftPx, widthPx, y }, at) =>
    direction > 0
      ? { entry: leftPx, exit: leftPx + widthPx, y }
      : { entry: leftPx + widthPx, exit: leftPx, y: y + findReturnOffsetPx(slots, at, y) },
  )
  const steps = points.map(({ entry, exit, y }, at) => {
    const previous = points[at - 1]
    if (previous === undefined) return `M${exit} ${y}`
    if (at < points.length - 1) return `${curve(previous.exit, previous.y, entry, y)}H${exit}`
    return `${curve(previous.exit, previous.y, entry - direction * (headPx + straightEndPx), y)}h${straightEndPx * direction}`
  })
  return steps.join('')
}

/** Shifts both ends of an arrow that points left up or down, towards the adjacent slot. The gaps between them are not shifted. */
function findReturnOffsetPx(slots: readonly SlotBounds[], index: number, y: number): number {
  const isEnd = index === 0 || index === slots.length - 1
  const neighbor = slots[index === 0 ? 1 : index - 1]
  if (!isEnd || neighbor === undefined) return 0
  return neighbor.y < y ? -returnOffsetPx : returnOffsetPx
}

function formatNodeName(node: GraphNode): string {
  if (node.kind === 'subtopology') return texts.subtopology(node.subtopology.id)
  if (node.kind === 'dynamic-sink') return texts.dynamicSink.name
  return node.kind === 'topic' ? `Topic ${node.topic}` : `Store ${node.store.name}`
}

/** Returns the props of a node's `FlowBox`. */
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

function describeSubtopologyBox({ id }: Subtopology, { topology, trouble, selected, onSelect }: DrawingProps) {
  const tone = trouble?.subtopologies.includes(id) === true ? trouble.tone : undefined
  const taskCount = topology.tasks.filter(task => task.subtopology === id && task.role === 'active').length
  const status = tone === undefined ? texts.activeTasks(taskCount) : texts.troubles[tone]
  return {
    note: id === '' ? texts.noSubtopologies : status,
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

function describeTopicBox(topic: string, { connection, group, topology, topics, trouble }: DrawingProps) {
  const state = topics.get(topic)
  const isRepartition = topology.repartitionTopics.includes(topic)
  return {
    name: isRepartition ? shortenRepartitionTopic(group, topic) : topic,
    note: describeTopic(topology, state),
    icon: isRepartition && <Shuffle size={12} aria-hidden />,
    tone: trouble?.topics.includes(topic) === true ? trouble.tone : undefined,
    onOpen: createTopicOpener(connection, state, 'messages'),
  }
}

/** Undefined for a topic that is unknown or does not exist. */
function createTopicOpener(connection: string, state: TopologyTopicState | undefined, view: 'keys' | 'messages') {
  if (state === undefined || state.isMissing) return undefined
  return () => openPage({ kind: 'topic', connection, topic: state.name, view })
}
