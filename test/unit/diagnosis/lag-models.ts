import { toLag } from '../../../src-main/contract/lag.ts'
import type { LagTotal } from '../../../src-main/diagnosis/groups/trend/lag-points.ts'
import type { SeededRandom } from '../../helpers/simulation/sim-random.ts'

/** A producer and a consumer whose true trend is known. Times are in seconds. */
export interface Model {
  /** The end offset. */
  readonly produced: (second: number) => number
  /** The consumer's position, which is limited by the end offset. */
  readonly consumed: (second: number) => number
  /** The members share the records equally, and each one commits at its own interval and phase. */
  readonly members: readonly { readonly interval: number; readonly phase: number }[]
}

export const linear =
  (perSecond: number, start = 0) =>
  (second: number): number =>
    start + perSecond * second

/** Changes its rate at the second `at`. */
export const bent =
  (before: number, at: number, after: number, start = 0) =>
  (second: number): number =>
    start + before * Math.min(second, at) + after * Math.max(0, second - at)

export const committingEvery = (random: SeededRandom, ...intervals: readonly number[]): Model['members'] =>
  intervals.map(interval => ({ interval: interval * random.between(1, 1.01), phase: random.between(0, interval) }))

function findCommitted({ produced, consumed, members }: Model, second: number): number {
  const offsets = members.map(({ interval, phase }) => {
    const committedAt = second - ((((second - phase) % interval) + interval) % interval)
    return Math.min(produced(committedAt), consumed(committedAt))
  })
  return Math.floor(offsets.reduce((sum, it) => sum + it) / members.length)
}

/** Returns the seconds between two samples. */
export type Schedule = (random: SeededRandom) => () => number

export const every =
  (seconds: number): Schedule =>
  random => {
    const step = seconds * random.between(0.98, 1.05)
    return () => step + random.between(0, 0.02)
  }

export const irregularly =
  (from: number, to: number): Schedule =>
  random =>
  () =>
    random.between(from, to)

/** What the tracker keeps at the second `until`: 15 minutes, and at least 8 samples, but none before the second `since`. */
export function sampleModel(model: Model, nextStep: () => number, until: number, since = 0): LagTotal[] {
  const totals: LagTotal[] = []
  for (let second = until; second >= since && (until - second <= 900 || totals.length < 8); ) {
    const step = nextStep()
    const committed = findCommitted(model, second)
    const rateOver = Math.max(10, step)
    totals.push({
      atMs: Math.round(second * 1_000),
      lag: toLag(Math.floor(model.produced(second)) - committed),
      lagMs: null,
      committedPerSecond: (committed - findCommitted(model, second - rateOver)) / rateOver,
    })
    second -= step
  }
  return totals.reverse()
}

/** Samples a model from second 0, with the rates that the tracker would have. */
export function recordModel(model: Model, nextStep: () => number, until: number): LagTotal[] {
  const seconds: number[] = []
  for (let second = 0; second <= until; second += nextStep()) seconds.push(second)
  return seconds.map(second => {
    const committed = findCommitted(model, second)
    const records = Math.floor(model.produced(second)) - committed
    const rateSince = seconds.findLast(it => it <= second - 10) ?? 0
    return {
      atMs: Math.round(second * 1_000),
      lag: toLag(records),
      lagMs: null,
      committedPerSecond: second === 0 ? null : (committed - findCommitted(model, rateSince)) / (second - rateSince),
      appendedPerSecond: second === 0 ? null : (model.produced(second) - model.produced(rateSince)) / (second - rateSince),
    }
  })
}
