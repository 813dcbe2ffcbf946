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

const top = 70
const laneHeight = 40
const betweenBrokers = 14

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
  let y = top
  for (const brokerId of [...new Set(partitions.map(it => it.leader))].sort((a, b) => a - b)) {
    const from = y
    for (const { partition } of partitions.filter(it => it.leader === brokerId)) {
      lanes.push({ partition, brokerId, y: y + laneHeight / 2 })
      y += laneHeight
    }
    brokers.push({ brokerId, top: from, bottom: y, y: (from + y) / 2 })
    y += betweenBrokers
  }
  const bottom = Math.max(y - betweenBrokers, top)
  return { height: bottom + 6, y: (top + bottom) / 2, lanes, brokers }
}

/** Builds an SVG path for a curve that is horizontal at both ends. */
export const curvePath = (from: Point, to: Point): string => {
  const middle = (from.x + to.x) / 2
  return `M${from.x},${from.y} C${middle},${from.y} ${middle},${to.y} ${to.x},${to.y}`
}

/** Returns a point on that curve, for `progress` from 0 to 1. */
export function pointOnCurve(from: Point, to: Point, progress: number): Point {
  const rest = 1 - progress
  const middle = 3 * progress * rest * ((from.x + to.x) / 2)
  const bent = 3 * progress * progress * rest + progress ** 3
  return { x: from.x * rest ** 3 + middle + to.x * progress ** 3, y: from.y + (to.y - from.y) * bent }
}
