// Estimates how long a job still needs. The time before its first progress goes into starting workers, connecting and looking up offsets,
// and says nothing about its pace. So the pace is measured from the first progress on, and only extrapolated once there is enough of it.
import { useState } from 'react'

/** How much a job has done after `tookMs`, in any unit. */
export interface WorkSample {
  readonly done: number
  readonly tookMs: number
}

export interface Pace {
  readonly first: WorkSample
  readonly latest: WorkSample
  /** How many samples after the first have shown progress. */
  readonly advanceCount: number
}

/** Adds a sample. Null until the job has done something. Less work than before means that the job has started over. */
export function trackPace(pace: Pace | null, { done, tookMs }: WorkSample): Pace | null {
  if (done === 0) return null
  const latest = { done, tookMs }
  if (pace === null || done < pace.latest.done) return { first: latest, latest, advanceCount: 0 }
  if (done === pace.latest.done && tookMs === pace.latest.tookMs) return pace
  return { first: pace.first, latest, advanceCount: pace.advanceCount + (done > pace.latest.done ? 1 : 0) }
}

/** Tracks the samples with which a component is rendered. */
export function usePace(sample: WorkSample): Pace | null {
  const [pace, setPace] = useState<Pace | null>(null)
  const nextPace = trackPace(pace, sample)
  if (nextPace !== pace) setPace(nextPace)
  return nextPace
}

const advanceCountMin = 3
const measuredMsMin = 1_000
/** Jobs speed up at first, so a short measurement must cover this share of the remaining work. */
const measuredShareMin = 0.02
/** A very large job gets its estimate after this time, however little of it has been done. */
const sufficientMs = 10_000

/** Returns null while there is no basis for an estimate. `remaining` has the unit of the samples. */
export function estimateRemainingMs(pace: Pace | null, remaining: number): number | null {
  if (pace === null || pace.advanceCount < advanceCountMin) return null
  const measured = { done: pace.latest.done - pace.first.done, tookMs: pace.latest.tookMs - pace.first.tookMs }
  const requiredMs = measured.done >= remaining * measuredShareMin ? measuredMsMin : sufficientMs
  return measured.tookMs < requiredMs ? null : extrapolateMs(measured, remaining)
}

/** Rounds up to seconds. Call it directly only for a trial run, whose size was chosen to be representative. */
export const extrapolateMs = ({ done, tookMs }: WorkSample, remaining: number): number =>
  Math.ceil((remaining * tookMs) / done / 1_000) * 1_000
