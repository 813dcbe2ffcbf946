// The producer lab's drawing. Records pass four round stations (application, interceptor, serializer, partitioner), then a lane, which is
// one partition's queue of batches in the accumulator, and then travel in requests to the brokers. The SVG shows the state from the
// latest `item` of the lab's stream, and `FlightsCanvas` animates the moving records on top of the paths.
import { Binary, Braces, Split, Tag } from 'lucide-react'
import { useEffect, useMemo, useState } from 'react'
import type { ProducerLabItem, ProducerLane } from '../../../../src-main/contract/views/lab-producer.ts'
import { partitionColour } from '../../../widgets/display/marks.tsx'
import { brokersDelayMs, lanesDelayMs, requestsDelayMs } from './flights.ts'
import { FlightsCanvas } from './flights-canvas.tsx'
import { curvePath, columns, layoutScene, type SceneLayout, sceneWidth, type StageName, stageNames } from './scene-layout.ts'
import styles from './producer-lab.module.css'
import { useRunState } from './run-state.ts'
import { texts } from './texts.ts'

/** The placeholder leaders that are shown until the first item arrives. */
const defaultLanes = [0, 1, 2, 3, 4, 5].map(partition => ({ partition, leader: 1 + (partition % 3) }))

/** The position of the record that the user is following. Everything else is dimmed. */
export interface Spotlight {
  readonly stage: StageName
  /** Undefined if the record has no partition yet. */
  readonly partition: number | undefined
}

/** Draws every stage that records pass through, from the application to the brokers. */
export function Scene({
  item,
  spotlight,
}: {
  readonly item: ProducerLabItem | undefined
  readonly spotlight: Spotlight | undefined
}) {
  const stage = spotlight?.stage
  const inFlightMax = useRunState(state => state.settings.inFlightMax)
  // Each stage shows its numbers with a delay, so that they change when the animated records arrive there.
  const lanes = useDelayed(item?.lanes, lanesDelayMs)
  const requests = useDelayed(item?.brokers, requestsDelayMs)
  const lanesAtBrokers = useDelayed(item?.lanes, brokersDelayMs)
  // The leaders are joined into a string, so that the layout is computed again only when one of them changes.
  const leaders = (item?.lanes ?? defaultLanes).map(it => it.leader).join(' ')
  const layout = useMemo(
    () => layoutScene(leaders.split(' ').map((leader, partition) => ({ partition, leader: Number(leader) }))),
    [leaders],
  )
  const followedLane = layout.lanes.find(it => it.partition === spotlight?.partition)
  const viewBox = `0 0 ${sceneWidth} ${layout.height}`
  return (
    <div className={styles.scene} style={{ aspectRatio: `${sceneWidth} / ${layout.height}` }}>
      <svg viewBox={viewBox} className={styles.ways} data-dimmed={stage !== undefined} aria-hidden>
        <Paths layout={layout} />
      </svg>
      <FlightsCanvas item={item} layout={layout} isDimmed={stage !== undefined} inFlightMax={inFlightMax} />
      <svg viewBox={viewBox} role="group" aria-label={texts.scene}>
        <Titles stage={stage} />
        <Stations layout={layout} stage={stage} />
        {layout.lanes.map(({ partition, y }) => (
          <g key={partition} className={getDimmingClass('accumulator', stage, partition === followedLane?.partition)}>
            <Lane lane={lanes?.[partition]} partition={partition} y={y} />
          </g>
        ))}
        {layout.brokers.map(({ brokerId, y }) => (
          <g key={brokerId} className={getDimmingClass('sender', stage, brokerId === followedLane?.brokerId)}>
            <Requests brokerId={brokerId} inFlight={requests?.find(it => it.brokerId === brokerId)?.inFlight ?? []} y={y} />
          </g>
        ))}
        {layout.brokers.map(broker => (
          <g key={broker.brokerId} className={getDimmingClass('broker', stage, broker.brokerId === followedLane?.brokerId)}>
            <Broker
              broker={broker}
              partitions={layout.lanes.filter(it => it.brokerId === broker.brokerId)}
              lanes={lanesAtBrokers}
            />
          </g>
        ))}
      </svg>
    </div>
  )
}

/** Returns the value as it was `delayMs` ago. */
function useDelayed<T>(value: T, delayMs: number): T {
  const [shown, setShown] = useState(value)
  useEffect(() => {
    // Every value is shown in turn, so timers are not cancelled.
    setTimeout(() => setShown(value), delayMs)
  }, [value, delayMs])
  return shown
}

/** Dims every stage but the spotlighted one. `isOnRecordPath` says whether the followed record passes through this part of the stage. */
const getDimmingClass = (stage: StageName, spotlightStage: StageName | undefined, isOnRecordPath = true): string | undefined =>
  spotlightStage === undefined || (spotlightStage === stage && isOnRecordPath) ? undefined : styles.dimmed

const titlePositions: Record<StageName, readonly [x: number, anchor: 'start' | 'middle']> = {
  program: [columns.program, 'middle'],
  interceptor: [columns.interceptor, 'middle'],
  serializer: [columns.serializer, 'middle'],
  partitioner: [columns.partitioner, 'middle'],
  accumulator: [columns.lane, 'start'],
  sender: [columns.sender, 'middle'],
  broker: [columns.broker, 'start'],
}

const Titles = ({ stage }: { readonly stage: StageName | undefined }) =>
  stageNames.map(name => {
    const [x, anchor] = titlePositions[name]
    return (
      <g key={name} className={getDimmingClass(name, stage)} textAnchor={anchor}>
        <text x={x} y={22} className={styles.stageTitle}>
          {texts.stages[name][0]}
        </text>
        <text x={x} y={42} className={styles.stageNote}>
          {texts.stages[name][1]}
        </text>
      </g>
    )
  })

const stationRadius = 26
const stationSpacing = columns.interceptor - columns.program

const Paths = ({ layout }: { readonly layout: SceneLayout }) => (
  <>
    {[columns.interceptor, columns.serializer, columns.partitioner].map(x => (
      <path key={x} d={`M${x - stationSpacing + stationRadius},${layout.y} H${x - stationRadius}`} />
    ))}
    {layout.lanes.map(({ partition, brokerId, y }) => {
      const broker = layout.brokers.find(it => it.brokerId === brokerId)
      const sender = { x: columns.senderStart, y: broker?.y ?? y }
      return (
        <g key={partition}>
          <path d={curvePath({ x: columns.partitioner + stationRadius - 2, y: layout.y }, { x: columns.lane, y })} />
          <path d={`M${columns.batchEnd},${y} H${columns.queueEnd}`} />
          <path d={curvePath({ x: columns.queueEnd, y }, sender)} />
        </g>
      )
    })}
    {layout.brokers.map(({ brokerId, y }) => (
      <path key={brokerId} d={`M${columns.senderStart},${y} H${columns.broker}`} />
    ))}
  </>
)

const stations = [
  ['program', Braces],
  ['interceptor', Tag],
  ['serializer', Binary],
  ['partitioner', Split],
] as const
const iconSize = 24

const Stations = ({ layout, stage }: { readonly layout: SceneLayout; readonly stage: StageName | undefined }) =>
  stations.map(([name, Icon]) => (
    <g key={name} className={getDimmingClass(name, stage)}>
      <circle cx={columns[name]} cy={layout.y} r={stationRadius} className={styles.station} />
      <g transform={name === 'partitioner' ? `rotate(90 ${columns[name]} ${layout.y})` : undefined}>
        <Icon x={columns[name] - iconSize / 2} y={layout.y - iconSize / 2} size={iconSize} strokeWidth={1.6} aria-hidden />
      </g>
    </g>
  ))

const batchHeight = 26
const waitingBatchesMax = 4
const waitingSpacing = 11

/** Draws a partition's open batch with its fill level, followed by the full batches that are waiting to be sent. */
function Lane({
  lane,
  partition,
  y,
}: {
  readonly lane: ProducerLane | undefined
  readonly partition: number
  readonly y: number
}) {
  const width = columns.batchEnd - columns.batch
  const { fill = 0, waiting = 0, records = 0 } = lane ?? {}
  const colour = partitionColour(partition)
  return (
    <g role="img" aria-label={texts.laneTitle(partition, fill, records, waiting)}>
      <rect x={columns.lane} y={y - 12} width={24} height={24} className={styles.partitionBack} />
      <text x={columns.lane + 12} y={y + 5} className={styles.partition} fill={colour}>
        {partition}
      </text>
      <rect x={columns.batch} y={y - batchHeight / 2} width={width} height={batchHeight} rx={4} className={styles.batch} />
      <rect
        x={columns.batch}
        y={y - batchHeight / 2}
        width={width}
        height={batchHeight}
        rx={4}
        fill={colour}
        className={styles.fill}
        style={{ clipPath: `inset(0 ${(1 - fill) * 100}% 0 0)` }}
      />
      <text x={columns.batchEnd - 8} y={y + 5} className={styles.laneText}>
        {texts.laneFill(fill)}
      </text>
      {Array.from({ length: Math.min(waiting, waitingBatchesMax) }, (_, index) => (
        <rect
          key={`${index}`}
          x={columns.batchEnd + 6 + index * waitingSpacing}
          y={y - batchHeight / 2}
          width={8}
          height={batchHeight}
          rx={2}
          fill={colour}
          className={styles.waiting}
        />
      ))}
      {waiting > waitingBatchesMax && (
        <text x={columns.batchEnd + 9 + waitingBatchesMax * waitingSpacing} y={y + 5} className={styles.more}>
          {texts.more(waiting - waitingBatchesMax)}
        </text>
      )}
    </g>
  )
}

const cellSize = 13
const cellSpacing = 17

/** Draws one cell per in-flight request slot. `inFlight` has the fraction of time that each slot was busy, which sets its brightness. */
function Requests(props: { readonly brokerId: number; readonly inFlight: readonly number[]; readonly y: number }) {
  const { brokerId, inFlight: busy, y } = props
  const cellCount = useRunState(state => state.settings.inFlightMax)
  const from = columns.sender - ((cellCount - 1) * cellSpacing + cellSize) / 2
  const count = busy.reduce((sum, share) => sum + share, 0)
  return (
    <g role="img" aria-label={texts.inFlight(brokerId, count)}>
      {Array.from({ length: cellCount }, (_, index) => {
        const bounds = { x: from + index * cellSpacing, y: y - cellSize / 2, width: cellSize, height: cellSize, rx: 3 }
        return (
          <g key={`${index}`}>
            <rect {...bounds} className={styles.cell} />
            <rect {...bounds} className={styles.busy} style={{ opacity: busy[index] ?? 0 }} />
          </g>
        )
      })}
    </g>
  )
}

function Broker(props: {
  readonly broker: SceneLayout['brokers'][number]
  readonly partitions: SceneLayout['lanes']
  readonly lanes: readonly ProducerLane[] | undefined
}) {
  const { brokerId, top, bottom, y } = props.broker
  const box = { x: columns.broker, y: top + 3, width: columns.end - columns.broker, height: bottom - top - 6, rx: 7 }
  return (
    <>
      <rect {...box} className={styles.broker} />
      <text x={columns.broker + 14} y={y + 5} className={styles.brokerName}>
        {texts.brokerName(brokerId)}
      </text>
      {props.partitions.map(({ partition, y: laneY }) => (
        <g key={partition}>
          <text x={columns.end - 84} y={laneY + 5} className={styles.partition} fill={partitionColour(partition)}>
            {partition}
          </text>
          <text x={columns.end - 12} y={laneY + 5} className={styles.offset}>
            {texts.endOffset(props.lanes?.[partition]?.endOffset ?? 0)}
          </text>
        </g>
      ))}
    </>
  )
}
