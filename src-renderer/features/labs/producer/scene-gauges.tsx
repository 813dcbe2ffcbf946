// The parts of the producer lab's SVG drawing that show live numbers. From left to right, these are a partition's batches in the producer's
// accumulator, the requests in flight to a broker, and a broker with the end offsets of its partitions.
// `columns` has the x positions in the drawing. Each `y` is a vertical center.
import type { ProducerLane } from '../../../../src-main/contract/views/lab-producer.ts'
import { partitionColour } from '../../../widgets/display/marks.tsx'
import { columns, type SceneLayout } from './scene-layout.ts'
import styles from './producer-lab.module.css'
import { useRunState } from './run-state.ts'
import { texts } from './texts.ts'

/** Moves a text down from a vertical center to its baseline. */
const baselineOffset = 5

const batchHeight = 26
/** Any further waiting batches are shown as a number. */
const waitingBatchesMax = 4
const waitingSpacing = 11

interface AccumulatorLaneProps {
  /** The state of the partition's batches. Undefined until the lab has reported it. */
  readonly lane: ProducerLane | undefined
  readonly partition: number
  readonly y: number
}

/** Draws a partition's number, its open batch with the fill level, and then the full batches that are waiting to be sent. */
export function AccumulatorLane({ lane, partition, y }: AccumulatorLaneProps) {
  const { fill = 0, waiting = 0, records = 0 } = lane ?? {}
  const colour = partitionColour(partition)
  const batchTop = y - batchHeight / 2
  const openBatch = { x: columns.batch, y: batchTop, width: columns.batchEnd - columns.batch, height: batchHeight, rx: 4 }
  return (
    <g role="img" aria-label={texts.laneTitle(partition, fill, records, waiting)}>
      <rect x={columns.lane} y={y - 12} width={24} height={24} className={styles.partitionBack} />
      <text x={columns.lane + 12} y={y + baselineOffset} className={styles.partition} fill={colour}>
        {partition}
      </text>
      <rect {...openBatch} className={styles.batch} />
      <rect {...openBatch} fill={colour} className={styles.fill} style={{ clipPath: `inset(0 ${(1 - fill) * 100}% 0 0)` }} />
      <text x={columns.batchEnd - 8} y={y + baselineOffset} className={styles.laneText}>
        {texts.laneFill(fill)}
      </text>
      {Array.from({ length: Math.min(waiting, waitingBatchesMax) }, (_, index) => (
        <rect
          key={`${index}`}
          x={columns.batchEnd + 6 + index * waitingSpacing}
          y={batchTop}
          width={8}
          height={batchHeight}
          rx={2}
          fill={colour}
          className={styles.waiting}
        />
      ))}
      {waiting > waitingBatchesMax && (
        <text x={columns.batchEnd + 9 + waitingBatchesMax * waitingSpacing} y={y + baselineOffset} className={styles.more}>
          {texts.more(waiting - waitingBatchesMax)}
        </text>
      )}
    </g>
  )
}

const cellSize = 13
const cellSpacing = 17

interface InFlightCellsProps {
  readonly brokerId: number
  /** For each cell, the fraction of the time in which it was busy. With `[1, 0.5]`, a second request was in flight half of the time. */
  readonly busyShares: readonly number[]
  readonly y: number
}

/** Draws one cell for each request that the producer may have in flight to a broker. The busier a cell was, the brighter it is. */
export function InFlightCells({ brokerId, busyShares, y }: InFlightCellsProps) {
  const cellCount = useRunState(state => state.settings.inFlightMax)
  const left = columns.sender - ((cellCount - 1) * cellSpacing + cellSize) / 2
  const averageInFlight = busyShares.reduce((sum, share) => sum + share, 0)
  return (
    <g role="img" aria-label={texts.inFlight(brokerId, averageInFlight)}>
      {Array.from({ length: cellCount }, (_, index) => {
        const bounds = { x: left + index * cellSpacing, y: y - cellSize / 2, width: cellSize, height: cellSize, rx: 3 }
        return (
          <g key={`${index}`}>
            <rect {...bounds} className={styles.cell} />
            <rect {...bounds} className={styles.busy} style={{ opacity: busyShares[index] ?? 0 }} />
          </g>
        )
      })}
    </g>
  )
}

interface LeaderBoxProps {
  /** The position of the broker. */
  readonly broker: SceneLayout['brokers'][number]
  /** The positions of the partitions that the broker leads. */
  readonly partitions: SceneLayout['lanes']
  /** The state of all partitions, indexed by partition. Undefined until the lab has reported it. */
  readonly lanes: readonly ProducerLane[] | undefined
}

/** Draws a broker as a box, with the number and the end offset of each partition that it leads. */
export function LeaderBox({ broker, partitions, lanes }: LeaderBoxProps) {
  const { brokerId, top, bottom, y } = broker
  const box = { x: columns.broker, y: top + 3, width: columns.end - columns.broker, height: bottom - top - 6, rx: 7 }
  return (
    <>
      <rect {...box} className={styles.broker} />
      <text x={columns.broker + 14} y={y + baselineOffset} className={styles.brokerName}>
        {texts.brokerName(brokerId)}
      </text>
      {partitions.map(({ partition, y: laneY }) => (
        <g key={partition}>
          <text x={columns.end - 84} y={laneY + baselineOffset} className={styles.partition} fill={partitionColour(partition)}>
            {partition}
          </text>
          <text x={columns.end - 12} y={laneY + baselineOffset} className={styles.offset}>
            {texts.endOffset(lanes?.[partition]?.endOffset ?? 0)}
          </text>
        </g>
      ))}
    </>
  )
}
