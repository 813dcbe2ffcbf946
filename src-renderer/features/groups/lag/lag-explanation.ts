import type { Stall } from '../../../../src-main/contract/views/groups.ts'
import type { TimelineEvent } from '../../../../src-main/contract/views/timeline.ts'
import { firstAtOrAfter, greatestValue, type ChartPoint, type TimeRange } from '../../../charts/series.ts'
import { partitionName } from '../../../common/topics/partition-name.ts'
import { formatCount, formatDuration, plural } from '../../../../src-main/shared/text/numbers.ts'
import { formatLag } from '../../../../src-main/contract/lag.ts'
import { fromLagPoint } from '../../../charts/lag-points.ts'
import type { Tone } from '../../../widgets/display/marks.tsx'

interface ExplanationStep {
  readonly atMs: number
  readonly title: string
  readonly note: string
  readonly tone: Tone
}

/** Explains what was observed about a group during a period. */
export interface LagExplanation {
  readonly title: string
  readonly about: string
  readonly steps: readonly ExplanationStep[]
  /** The longest stall at a single record. */
  readonly longest: Stall | undefined
}

export interface LagObservations {
  readonly group: string
  readonly range: TimeRange
  readonly records: readonly ChartPoint[]
  readonly stalls: readonly Stall[]
  readonly events: readonly TimelineEvent[]
}

const eventsMax = 5
/** The group counts as caught up once its lag falls below this fraction of the peak. */
const caughtUpShare = 0.05

/** Lag below this fraction of the peak has not started to rise yet. */
const riseShare = 0.15
/** The cause precedes the first sample that shows its effect by up to this long. */
const causeBeforeMs = 5_000
const riseMaxMs = 300_000

/** Extends the range back to where the lag started to rise, which is where a peak's cause is found. */
export function extendToRise(records: readonly ChartPoint[], range: TimeRange): TimeRange {
  const peak = greatestValue(records, range)
  const first = firstAtOrAfter(records, range.fromMs)
  const isLow = (point: ChartPoint | undefined) => (point?.value ?? 0) <= peak * riseShare
  if (isLow(records[first])) return range
  const before = records.slice(firstAtOrAfter(records, range.fromMs - riseMaxMs), first)
  const foot = before.findLast(it => isLow(it) || (it.value ?? 0) > peak)
  return foot !== undefined && isLow(foot) ? { ...range, fromMs: foot.atMs - causeBeforeMs } : range
}

export function explainLagPeriod({ group, range, records, ...observed }: LagObservations): LagExplanation {
  // Both lists include whatever overlaps the period, but the explanation is only about the period itself.
  const stalls = observed.stalls
    .map(it => ({ ...it, fromMs: Math.max(it.fromMs, range.fromMs), untilMs: Math.min(it.untilMs, range.toMs) }))
    .filter(it => it.fromMs < it.untilMs)
  const events = observed.events.filter(({ atMs }) => atMs >= range.fromMs && atMs <= range.toMs)
  const inside = records.slice(firstAtOrAfter(records, range.fromMs)).filter(({ atMs }) => atMs <= range.toMs)
  const peak = inside.reduce<ChartPoint | undefined>((most, it) => ((it.value ?? 0) > (most?.value ?? 0) ? it : most), undefined)
  const stalledPartitions = new Set(stalls.map(partitionName))
  const longest = stalls.reduce<Stall | undefined>(
    (most, it) => (durationOf(it) > (most === undefined ? 0 : durationOf(most)) ? it : most),
    undefined,
  )
  const longestWait = longest === undefined ? '' : `, for up to ${formatDuration(durationOf(longest))}`
  const unwatched = inside.some(it => it.value === null) ? ' No data is available for the gaps in the chart.' : ''
  const omitted = observed.stalls[0]?.omittedBefore
  const cut = omitted === undefined ? '' : ` This leaves out ${plural(omitted, 'earlier stall')}.`
  const withoutPeak = inside.length > 0 && unwatched === '' ? `${group} had no lag` : `No lag was measured for ${group}`
  return {
    title: peak === undefined ? withoutPeak : `The lag of ${group} peaked at ${formatLag(fromLagPoint(peak), 'sentence')}`,
    about: `${stalledPartitions.size === 0 ? 'No stalled partitions were detected.' : `${plural(stalledPartitions.size, 'partition')} stalled${longestWait}.`}${cut}${unwatched}`,
    steps: [...buildStallSteps(stalls), ...buildEventSteps(events), ...buildPeakSteps(inside, peak, events)].sort(
      (a, b) => a.atMs - b.atMs,
    ),
    longest,
  }
}

const durationOf = ({ fromMs, untilMs }: Stall): number => untilMs - fromMs

/** Builds one step for the first stall and one for the longest, each including the partitions that stalled at the same time. */
function buildStallSteps(stalls: readonly Stall[]): ExplanationStep[] {
  const [first] = [...stalls].sort((a, b) => a.fromMs - b.fromMs)
  const longest = [...stalls].sort((a, b) => durationOf(b) - durationOf(a))[0]
  return [...new Set([first, longest])].flatMap(stall => {
    if (stall === undefined) return []
    const others = stalls.filter(it => it !== stall && Math.abs(it.fromMs - stall.fromMs) < 3_000).length
    const more = others === 0 ? '' : `, and ${plural(others, 'more partition')}`
    const title = `Stuck at ${partitionName(stall)} @ ${formatCount(stall.offset)}`
    return [{ atMs: stall.fromMs, title, note: `for ${formatDuration(durationOf(stall))}${more}`, tone: 'warn' as const }]
  })
}

/** A group's only `configuration` events are offset resets. */
const isReset = (kind: TimelineEvent['kind']): boolean => kind === 'configuration'

const tones = { info: 'info', warning: 'warn', error: 'bad' } as const

function buildEventSteps(events: readonly TimelineEvent[]): ExplanationStep[] {
  const steps = events.map(({ atMs, kind, text, reason, level }) => ({
    atMs,
    ...(reason === null || isReset(kind) ? { title: text, note: reason ?? '' } : { title: reason, note: text }),
    tone: tones[level],
  }))
  if (steps.length <= eventsMax) return steps
  const last = steps.at(-1) as ExplanationStep
  const left = { ...last, note: `${plural(steps.length - eventsMax, 'more event')} in the timeline` }
  return [...steps.slice(0, eventsMax - 1), left]
}

function buildPeakSteps(
  points: readonly ChartPoint[],
  peak: ChartPoint | undefined,
  events: readonly TimelineEvent[],
): ExplanationStep[] {
  if (peak === undefined) return []
  const most = peak.value ?? 0
  const end = points.find(
    ({ atMs, value, isLowerBound }) =>
      atMs > peak.atMs && value !== null && isLowerBound !== true && value <= most * caughtUpShare,
  )
  const top: ExplanationStep = {
    atMs: peak.atMs,
    title: `Lag of ${formatLag(fromLagPoint(peak), 'sentence')}`,
    note: 'the peak in this period',
    tone: 'bad',
  }
  // Records that an offset reset skipped were never consumed, so the group did not catch up.
  if (end === undefined || events.some(it => isReset(it.kind) && it.atMs > peak.atMs && it.atMs <= end.atMs)) return [top]
  const left = end.value === 0 ? 'all records were consumed' : `${plural(end.value ?? 0, 'record')} left`
  return [
    top,
    { atMs: end.atMs, title: 'Caught up', note: `${left}, ${formatDuration(end.atMs - peak.atMs)} after the peak`, tone: 'good' },
  ]
}
