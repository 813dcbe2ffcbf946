// Prepares the chart that shows injected faults against the cluster's flow: its produce rate (`written`), consume rate (`read`) and lag
// (`behind`). Each fault is drawn as a horizontal band over its duration, in a row of its own (a lane).
import type { FaultView } from '../../../src-main/contract/views/faults.ts'
import type { ScenarioRunView } from '../../../src-main/contract/views/scenarios.ts'
import type { Flow } from '../../charts/flow.ts'
import type { ChartPoint, TimeRange } from '../../charts/series.ts'

/** A fault's time span on the chart. Until the fault has ended, `toMs` is its planned end. */
export interface FaultPeriod extends TimeRange {
  readonly id: number
  readonly sentence: string
  readonly state: 'planned' | 'on' | 'ended'
}

/** The data that the fault chart shows. */
export interface FaultChartData {
  readonly range: TimeRange
  readonly nowMs: number
  readonly bands: readonly FaultPeriod[]
  readonly flow: Flow
  /** Labels the axis with the time since the start of the range instead of the time of day. */
  readonly isElapsed: boolean
}

/** The live chart reaches back to the first sample, within these limits. */
const pastMinMs = 60_000
const pastMaxMs = 300_000

/** Charts the last few minutes, with room on the right for the remainder of active faults. */
export function liveChartData(faults: readonly FaultView[], flow: Flow, nowMs: number): FaultChartData {
  const pastMs = Math.min(pastMaxMs, Math.max(pastMinMs, nowMs - (flow.written[0]?.atMs ?? nowMs)))
  const range = { fromMs: nowMs - pastMs, toMs: nowMs + pastMs / 4 }
  const bands = faults.map(
    ({ id, sentence, startedAtMs, ended, leftMs }): FaultPeriod => ({
      id,
      sentence,
      fromMs: startedAtMs,
      toMs: ended?.atMs ?? nowMs + leftMs,
      state: ended === null ? 'on' : 'ended',
    }),
  )
  const flowWithGaps = {
    written: withGaps(flow.written, bands),
    read: withGaps(flow.read, bands),
    behind: withGaps(flow.behind, bands),
  }
  return { range, nowMs, flow: flowWithGaps, bands: bands.filter(({ toMs }) => toMs > range.fromMs), isElapsed: false }
}

/** Samples that are further apart than this were delayed. */
const gapMs = 5_000

/** Inserts a gap where a fault delayed sampling. A straight line there would suggest that nothing happened. */
function withGaps(points: readonly ChartPoint[], bands: readonly FaultPeriod[]): ChartPoint[] {
  return points.flatMap((point, at) => {
    const nextMs = points[at + 1]?.atMs ?? point.atMs
    const isNextLate = nextMs - point.atMs > gapMs
    // A fault explains the delay if it lasted beyond this sample, and began well before the next one.
    const isGap = isNextLate && bands.some(({ fromMs, toMs }) => fromMs < nextMs - gapMs && toMs > point.atMs)
    return isGap ? [point, { atMs: point.atMs + 1, value: null }] : [point]
  })
}

/** Charts a whole scenario run, whose samples and faults have times relative to its start. */
export function scenarioChartData({ startedAtMs, elapsedMs, lengthMs, faults, samples }: ScenarioRunView): FaultChartData {
  const startMs = startedAtMs ?? 0
  const toPoints = (name: 'writtenPerSecond' | 'readPerSecond' | 'lag') =>
    samples.map(sample => ({ atMs: startMs + sample.atMs, value: sample[name] }))
  return {
    range: { fromMs: startMs, toMs: startMs + Math.max(1_000, lengthMs) },
    nowMs: startMs + elapsedMs,
    flow: { written: toPoints('writtenPerSecond'), read: toPoints('readPerSecond'), behind: toPoints('lag') },
    bands: faults.map(({ sentence, state, fromMs, untilMs }, id) => ({
      id,
      sentence,
      state,
      fromMs: startMs + fromMs,
      toMs: startMs + untilMs,
    })),
    isElapsed: true,
  }
}

const lanesMax = 6

/** Selects the bands that get a lane. If there are too many, active faults take priority, then those closest to now. */
export function selectVisibleBands(bands: readonly FaultPeriod[], nowMs: number): FaultPeriod[] {
  const distanceFromNowMs = ({ state, fromMs, toMs }: FaultPeriod) =>
    state === 'on' ? -1 : Math.abs(nowMs - (state === 'ended' ? toMs : fromMs))
  const kept = new Set(bands.toSorted((a, b) => distanceFromNowMs(a) - distanceFromNowMs(b)).slice(0, lanesMax))
  return bands.filter(band => kept.has(band))
}

/** The approximate width of a label's character. */
const characterPx = 6.6
const paddingPx = 20

/** Positions a band's label inside, after or before the band: the first of these where it fits, or else the widest. */
export function positionLabel(characters: number, leftPx: number, rightPx: number, widthPx: number) {
  const inside = { left: leftPx, width: rightPx - leftPx, textAlign: 'left' } as const
  const after = { left: rightPx, width: widthPx - rightPx, textAlign: 'left' } as const
  const before = { left: 0, width: leftPx, textAlign: 'right' } as const
  const candidates = [inside, after, before]
  const fitting = candidates.find(({ width }) => width >= characters * characterPx + paddingPx)
  return fitting ?? candidates.reduce((widest, candidate) => (candidate.width > widest.width ? candidate : widest))
}

/** Formats a duration as `1:05`. */
export function elapsedText(ms: number): string {
  const seconds = Math.floor(ms / 1_000)
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`
}
