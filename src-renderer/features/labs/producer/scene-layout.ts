// The geometry of the producer lab's drawing, in which records travel from left to right. They first pass four stations: the application,
// the interceptor, the serializer and the partitioner. In the accumulator, each partition has a horizontal lane with its batches. The
// sender then takes the batches to the brokers.
import type { Point } from '../../../charts/axis-pointer.ts'

/** The scene's width in SVG units. The whole scene, including its text, is scaled to fit the page. */
export const sceneWidth = 1_200

/** Horizontal positions: the centers of the stations, and the edges of everything to their right. */
export const columns = {
  program: 64,
  interceptor: 184,
  serializer: 304,
  partitioner: 424,
  lane: 546,
  batch: 580,
  batchEnd: 716,
  queueEnd: 800,
  senderStart: 836,
  sender: 880,
  senderEnd: 924,
  broker: 990,
  end: 1_184,
} as const

export const stageNames = ['program', 'interceptor', 'serializer', 'partitioner', 'accumulator', 'sender', 'broker'] as const
export type StageName = (typeof stageNames)[number]

const topMargin = 70
const bottomMargin = 6
const laneHeight = 40
const brokerGap = 14

interface LanePosition {
  readonly partition: number
  readonly brokerId: number
  /** The vertical center. */
  readonly y: number
}

interface BrokerPosition {
  readonly brokerId: number
  readonly top: number
  readonly bottom: number
  readonly y: number
}

export interface SceneLayout {
  readonly height: number
  /** The vertical center of the stations on the left. */
  readonly y: number
  readonly lanes: readonly LanePosition[]
  readonly brokers: readonly BrokerPosition[]
}

/** Places partitions next to their leader, so that no lines cross. */
export function layoutScene(partitions: readonly { readonly partition: number; readonly leader: number }[]): SceneLayout {
  const lanes: LanePosition[] = []
  const brokers: BrokerPosition[] = []
  let y = topMargin
  for (const brokerId of [...new Set(partitions.map(it => it.leader))].sort((a, b) => a - b)) {
    const brokerTop = y
    for (const { partition } of partitions.filter(it => it.leader === brokerId)) {
      lanes.push({ partition, brokerId, y: y + laneHeight / 2 })
      y += laneHeight
    }
    brokers.push({ brokerId, top: brokerTop, bottom: y, y: (brokerTop + y) / 2 })
    y += brokerGap
  }
  const bottom = Math.max(y - brokerGap, topMargin)
  return { height: bottom + bottomMargin, y: (topMargin + bottom) / 2, lanes, brokers }
}

/** Builds an SVG path for a curve that is horizontal at both ends. */
export const curvePath = (from: Point, to: Point): string => {
  const middle = (from.x + to.x) / 2
  return `M${from.x},${from.y} C${middle},${from.y} ${middle},${to.y} ${to.x},${to.y}`
}

/**
 * Returns a point on the curve of `curvePath`, for `progress` from 0 to 1. This is the cubic Bézier formula, simplified because both
 * control points are halfway along x, one at the height of each end.
 */
export function pointOnCurve(from: Point, to: Point, progress: number): Point {
  const remaining = 1 - progress
  const controlPointsX = 3 * progress * remaining * ((from.x + to.x) / 2)
  const verticalProgress = 3 * progress * progress * remaining + progress ** 3
  return { x: from.x * remaining ** 3 + controlPointsX + to.x * progress ** 3, y: from.y + (to.y - from.y) * verticalProgress }
}
