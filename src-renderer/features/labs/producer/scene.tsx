// The producer lab's drawing. Records pass four round stations (application, interceptor, serializer, partitioner), then a lane, which is
// one partition's queue of batches in the accumulator, and then travel in requests to the brokers. The SVG shows the state from the
// latest `item` of the lab's stream, and `FlightsCanvas` animates the moving records on top of the paths.
import { Binary, Braces, Split, Tag } from 'lucide-react'
import { useEffect, useMemo, useState } from 'react'
import type { ProducerLabItem } from '../../../../src-main/contract/views/lab-producer.ts'
import { brokersDelayMs, lanesDelayMs, requestsDelayMs } from './flights.ts'
import { FlightsCanvas } from './flights-canvas.tsx'
import { AccumulatorLane, InFlightCells, LeaderBox } from './scene-gauges.tsx'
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

interface SceneProps {
  /** The producer's latest state. Undefined until the lab has started. */
  readonly item: ProducerLabItem | undefined
  /** Undefined unless the user is following a record. */
  readonly spotlight: Spotlight | undefined
}

/** Draws every stage that records pass through, from the application to the brokers. */
export function Scene({ item, spotlight }: SceneProps) {
  const spotlightStage = spotlight?.stage
  const isDimmed = spotlightStage !== undefined
  const inFlightMax = useRunState(state => state.settings.inFlightMax)
  // Each stage shows its numbers with a delay, so that they change when the animated records arrive there.
  const lanes = useDelayed(item?.lanes, lanesDelayMs)
  const requests = useDelayed(item?.brokers, requestsDelayMs)
  const lanesAtBrokers = useDelayed(item?.lanes, brokersDelayMs)
  const layout = useLayout(item?.lanes ?? defaultLanes)
  const followedLane = layout.lanes.find(it => it.partition === spotlight?.partition)
  const viewBox = `0 0 ${sceneWidth} ${layout.height}`
  return (
    <div className={styles.scene} style={{ aspectRatio: `${sceneWidth} / ${layout.height}` }}>
      <svg viewBox={viewBox} className={styles.ways} data-dimmed={isDimmed} aria-hidden>
        <Paths layout={layout} />
      </svg>
      <FlightsCanvas item={item} layout={layout} isDimmed={isDimmed} inFlightMax={inFlightMax} />
      <svg viewBox={viewBox} role="group" aria-label={texts.scene}>
        <Titles spotlightStage={spotlightStage} />
        <Stations layout={layout} spotlightStage={spotlightStage} />
        {layout.lanes.map(({ partition, y }) => (
          <g key={partition} className={getDimmingClass('accumulator', spotlightStage, partition === followedLane?.partition)}>
            <AccumulatorLane lane={lanes?.[partition]} partition={partition} y={y} />
          </g>
        ))}
        {layout.brokers.map(({ brokerId, y }) => (
          <g key={brokerId} className={getDimmingClass('sender', spotlightStage, brokerId === followedLane?.brokerId)}>
            <InFlightCells
              brokerId={brokerId}
              busyShares={requests?.find(it => it.brokerId === brokerId)?.inFlight ?? []}
              y={y}
            />
          </g>
        ))}
        {layout.brokers.map(broker => (
          <g
            key={broker.brokerId}
            className={getDimmingClass('broker', spotlightStage, broker.brokerId === followedLane?.brokerId)}
          >
            <LeaderBox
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

/** Computes the positions of the lanes and the brokers. `lanes` must be ordered by partition. */
function useLayout(lanes: readonly { readonly leader: number }[]): SceneLayout {
  // The leaders are joined into a string, so that the layout is computed again only when one of them changes.
  const leaders = lanes.map(it => it.leader).join(' ')
  return useMemo(
    () => layoutScene(leaders.split(' ').map((leader, partition) => ({ partition, leader: Number(leader) }))),
    [leaders],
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

/** Dims every stage but the spotlighted one. In a stage with several lanes or brokers, only the one on the record's path stays bright. */
function getDimmingClass(stage: StageName, spotlightStage: StageName | undefined, isOnRecordPath = true): string | undefined {
  if (spotlightStage === undefined) return undefined
  return stage === spotlightStage && isOnRecordPath ? undefined : styles.dimmed
}

/** `columns` has the x positions in the drawing. The stage `program` is the application. */
const titlePositions: Record<StageName, readonly [x: number, anchor: 'start' | 'middle']> = {
  program: [columns.program, 'middle'],
  interceptor: [columns.interceptor, 'middle'],
  serializer: [columns.serializer, 'middle'],
  partitioner: [columns.partitioner, 'middle'],
  accumulator: [columns.lane, 'start'],
  sender: [columns.sender, 'middle'],
  broker: [columns.broker, 'start'],
}

const Titles = ({ spotlightStage }: { readonly spotlightStage: StageName | undefined }) =>
  stageNames.map(name => {
    const [x, anchor] = titlePositions[name]
    const [title, note] = texts.stages[name]
    return (
      <g key={name} className={getDimmingClass(name, spotlightStage)} textAnchor={anchor}>
        <text x={x} y={22} className={styles.stageTitle}>
          {title}
        </text>
        <text x={x} y={42} className={styles.stageNote}>
          {note}
        </text>
      </g>
    )
  })

const stationRadius = 26
const stationSpacing = columns.interceptor - columns.program

/** The lines along which records travel: between the stations, through each lane to the sender, and from the sender to each broker. */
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

const Stations = ({ layout, spotlightStage }: { readonly layout: SceneLayout; readonly spotlightStage: StageName | undefined }) =>
  stations.map(([name, Icon]) => (
    <g key={name} className={getDimmingClass(name, spotlightStage)}>
      <circle cx={columns[name]} cy={layout.y} r={stationRadius} className={styles.station} />
      <g transform={name === 'partitioner' ? `rotate(90 ${columns[name]} ${layout.y})` : undefined}>
        <Icon x={columns[name] - iconSize / 2} y={layout.y - iconSize / 2} size={iconSize} strokeWidth={1.6} aria-hidden />
      </g>
    </g>
  ))
