// The animation model of the producer lab, which draws the inside of a producer from left to right. A flight is one record or request
// moving across that drawing. A record flies from the application through the partitioner into its partition's lane. A request gathers
// batches from the lanes at the sender and travels to a broker, and its acknowledgement travels back.
import type { ProducerLabItem } from '../../../../src-main/contract/views/lab-producer.ts'
import { columns, pointOnCurve, type SceneLayout } from './scene-layout.ts'

/**
 * These durations control how long records and requests take to cross the scene. In reality that takes microseconds, too fast to see.
 * Each part of the scene therefore shows slightly delayed data, so that a record is counted when it visibly arrives.
 */
const recordFlightMs = 900
const gatherMs = 250
const travelMs = 400
export const lanesDelayMs = recordFlightMs
export const requestsDelayMs = recordFlightMs + gatherMs
export const brokersDelayMs = recordFlightMs + gatherMs + travelMs
/** A request without a response is removed after this time. */
const lostAfterMs = 10_000
/** More particles than this would be indistinguishable. */
const flightsMax = 200

interface RecordFlight {
  readonly partition: number
  readonly startMs: number
}

interface RequestFlight {
  readonly id: number
  readonly brokerId: number
  readonly partitions: readonly number[]
  readonly startMs: number
  /** Undefined until the response has arrived. */
  answeredMs: number | undefined
  /** Whether an acknowledgement flies back. Only meaningful once `answeredMs` is set. */
  isAcknowledged: boolean
}

/** A moving shape. `partition` is `unpartitioned` for a record without a partition yet, and `acknowledgement` for an ack. */
export interface Particle {
  readonly x: number
  readonly y: number
  readonly partition: number
  readonly shape: 'record' | 'batch'
}
export const unpartitioned = -1
export const acknowledgement = -2

export class Flights {
  #records: RecordFlight[] = []
  #requests: RequestFlight[] = []

  /**
   * Starts flights for the records and requests that the lab has reported at `nowMs`, and notes the responses (`answers`). The
   * animation of a request outlasts the real request, so some are skipped to show at most `inFlightMax` per broker.
   */
  add(
    { records, requests, answers }: Pick<ProducerLabItem, 'records' | 'requests' | 'answers'>,
    nowMs: number,
    inFlightMax = Number.POSITIVE_INFINITY,
  ): void {
    for (const { partition, agoMs } of records) this.#records.push({ partition, startMs: nowMs - agoMs })
    for (const { agoMs, ...request } of requests) {
      const startMs = nowMs - agoMs + lanesDelayMs
      const inFlight = this.#requests.filter(it => it.brokerId === request.brokerId && endsAtMs(it) > startMs)
      if (inFlight.length < inFlightMax) this.#requests.push({ ...request, startMs, answeredMs: undefined, isAcknowledged: true })
    }
    for (const { id, agoMs, isAcknowledged } of answers) {
      const request = this.#requests.find(it => it.id === id)
      if (request === undefined) continue
      request.answeredMs = nowMs - agoMs + lanesDelayMs
      request.isAcknowledged = isAcknowledged
    }
    this.#records = this.#records.slice(-flightsMax)
    this.#requests = this.#requests.slice(-flightsMax)
  }

  isEmpty(): boolean {
    return this.#records.length === 0 && this.#requests.length === 0
  }

  /** Returns the particles to draw now, and removes records and requests that have arrived. */
  particles(layout: SceneLayout, nowMs: number): readonly Particle[] {
    this.#records = this.#records.filter(it => nowMs < it.startMs + recordFlightMs)
    this.#requests = this.#requests.filter(it => nowMs < endsAtMs(it))
    return [
      ...this.#records.flatMap(flight => recordParticle(flight, layout, nowMs)),
      ...this.#requests.flatMap(flight => requestParticles(flight, layout, nowMs)),
    ]
  }
}

const arrivesAtMs = ({ startMs }: RequestFlight): number => startMs + gatherMs + travelMs

/** Returns when a request's animation ends: when its ack reaches the sender or, without an ack, when it reaches the broker. */
function endsAtMs(flight: RequestFlight): number {
  const arrivedMs = arrivesAtMs(flight)
  if (flight.answeredMs === undefined) return arrivedMs + lostAfterMs
  return flight.isAcknowledged ? Math.max(flight.answeredMs, arrivedMs) + travelMs : arrivedMs
}

/** The fraction of a record's animation that it spends on the straight line from the application to the partitioner. */
const straightFraction = 0.6
/** A record leaves the partitioner this far to the right of its center. */
const partitionerExitOffsetX = 24

function recordParticle({ partition, startMs }: RecordFlight, layout: SceneLayout, nowMs: number): Particle[] {
  const progress = (nowMs - startMs) / recordFlightMs
  const lane = layout.lanes.find(it => it.partition === partition)
  if (progress < 0 || lane === undefined) return []
  const { program: applicationX, partitioner: partitionerX, batch: batchX } = columns
  if (progress < straightFraction) {
    const x = applicationX + ((partitionerX - applicationX) * progress) / straightFraction
    return [{ x, y: layout.y, partition: unpartitioned, shape: 'record' }]
  }
  const curveProgress = (progress - straightFraction) / (1 - straightFraction)
  return [
    {
      ...pointOnCurve({ x: partitionerX + partitionerExitOffsetX, y: layout.y }, { x: batchX, y: lane.y }, curveProgress),
      partition,
      shape: 'record',
    },
  ]
}

const batchSpacingX = 9

/** A request has three phases: its batches gather at the sender, they travel to the broker, and the acknowledgement travels back. */
function requestParticles(flight: RequestFlight, layout: SceneLayout, nowMs: number): Particle[] {
  const broker = layout.brokers.find(it => it.brokerId === flight.brokerId)
  const elapsedMs = nowMs - flight.startMs
  if (broker === undefined || elapsedMs < 0) return []
  const sender = { x: columns.senderStart, y: broker.y }
  if (elapsedMs < gatherMs) {
    return flight.partitions.flatMap(partition => {
      const lane = layout.lanes.find(it => it.partition === partition)
      if (lane === undefined) return []
      return [
        { ...pointOnCurve({ x: columns.queueEnd, y: lane.y }, sender, elapsedMs / gatherMs), partition, shape: 'batch' as const },
      ]
    })
  }
  const distance = columns.broker - columns.senderEnd
  const ackLeavesAtMs = endsAtMs(flight) - travelMs
  const isAckTravelling = flight.answeredMs !== undefined && flight.isAcknowledged && nowMs >= ackLeavesAtMs
  if (isAckTravelling) {
    const x = columns.broker - (distance * (nowMs - ackLeavesAtMs)) / travelMs
    return [{ x, y: broker.y, partition: acknowledgement, shape: 'record' }]
  }
  const x = columns.senderEnd + distance * Math.min(1, (elapsedMs - gatherMs) / travelMs)
  return flight.partitions.map((partition, index) => ({ x: x - index * batchSpacingX, y: broker.y, partition, shape: 'batch' }))
}
