// Explains a group's lag during a period that the user has selected in the lag chart. The result is a headline and a list of steps in order
// of time, such as "Stuck at orders-0 @ 120", "Lag of 5,000 records" and "Caught up".
// A stall is a period in which a partition had lag, but the group's committed offset did not advance.
import type { Stall } from '../../../../src-main/contract/views/groups.ts'
import type { CommitPeriod, PastGroupEvent, SkippedRecords } from '../../../../src-main/contract/views/past-lag.ts'
import { isInRange } from '../../../../src-main/shared/past-lag.ts'
import type { TimelineEvent } from '../../../../src-main/contract/views/timeline.ts'
import { firstAtOrAfter, greatestValue, type ChartPoint, type TimeRange } from '../../../charts/series.ts'
import { partitionName } from '../../../common/topics/partition-name.ts'
import { formatDuration, plural } from '../../../../src-main/shared/text/numbers.ts'
import { formatLag } from '../../../../src-main/shared/wording/lag-text.ts'
import {
  describeCommitPeriod,
  describeSkips,
  describeStall,
  findMainStall,
} from '../../../../src-main/shared/wording/past-lag-text.ts'
import { fromLagPoint } from '../../../charts/lag-points.ts'
import type { Tone } from '../../../widgets/display/marks.tsx'
import { omitWatched } from '../past-lag.ts'
import { formatSeekPosition } from '../../../../src-main/shared/seek/seek-target.ts'

interface ExplanationStep {
  readonly atMs: number
  readonly title: string
  readonly note: string
  readonly tone: Tone
}

/** Explains what was observed about a group during a period. */
export interface LagExplanation {
  readonly title: string
  /** A summary of the stalls and of missing data. */
  readonly about: string
  readonly steps: readonly ExplanationStep[]
  /** The longest stall at a single record. It may be only probable. */
  readonly longest: Stall | undefined
}

export interface LagObservations {
  readonly group: string
  readonly range: TimeRange
  /** What the chart shows of `range`. Default: all of it. */
  readonly shownRange?: TimeRange
  /** The group's lag over time, in records. */
  readonly records: readonly ChartPoint[]
  readonly events: readonly TimelineEvent[]
  readonly account: {
    readonly stalls: readonly Stall[]
    readonly events?: readonly PastGroupEvent[]
    readonly activity?: readonly CommitPeriod[]
    readonly skips?: readonly SkippedRecords[]
    readonly isLoading?: boolean
  }
}

type GroupEvent = Pick<TimelineEvent, 'atMs' | 'kind' | 'text' | 'reason' | 'level'>

const fromRebuiltEvent = ({ atMs, kind, summary }: PastGroupEvent): GroupEvent => ({
  atMs,
  kind: kind === 'reset' ? 'reset' : 'rebalance',
  text: summary,
  reason: null,
  level: 'info',
})

const eventsMax = 5
/** The group counts as caught up once its lag falls below this fraction of the peak. */
const caughtUpFraction = 0.05

/** Lag below this fraction of the peak has not started to rise yet. */
const riseFraction = 0.15
/** The cause precedes the first sample that shows its effect by up to this long. */
const causeLeadMs = 5_000
/** How far before the period the start of the rise is searched for. */
export const riseLookbackMs = 300_000

/** Extends the range back to where the lag started to rise, which is where a peak's cause is found. */
export function extendToRise(lagPoints: readonly ChartPoint[], range: TimeRange): TimeRange {
  const peak = greatestValue(lagPoints, range)
  const firstIndex = firstAtOrAfter(lagPoints, range.fromMs)
  const isLow = (point: ChartPoint | undefined) => (point?.value ?? 0) <= peak * riseFraction
  if (isLow(lagPoints[firstIndex])) return range
  const earlierPoints = lagPoints.slice(firstAtOrAfter(lagPoints, range.fromMs - riseLookbackMs), firstIndex)
  // Search backwards for a low point. A point above the peak ends the search too: the lag was then falling from an earlier peak.
  const stopPoint = earlierPoints.findLast(it => isLow(it) || (it.value ?? 0) > peak)
  if (stopPoint === undefined || !isLow(stopPoint)) return range
  // A long rise takes a while to leave the low values, so follow it down to its start.
  let start = stopPoint
  for (const point of earlierPoints.slice(0, earlierPoints.indexOf(stopPoint)).reverse()) {
    if (point.value === null || point.value > (start.value ?? 0)) break
    if (point.value < (start.value ?? 0)) start = point
  }
  return { ...range, fromMs: start.atMs - causeLeadMs }
}

/** Stretches this close together are contiguous. It is the interval of the stored history. */
const seamMs = 15_000

/** Whether the start of the range has no data. The points of a long range are further apart. */
function beginsLate(points: readonly ChartPoint[], { fromMs, toMs }: TimeRange): boolean {
  const startMs = fromMs + Math.max(seamMs, (toMs - fromMs) / 50)
  return (points.findLast(it => it.atMs <= startMs)?.value ?? null) === null
}

export function explainLagPeriod({ group, range, records: lagPoints, account, ...observed }: LagObservations): LagExplanation {
  const { activity = [] } = account
  // The stalls and events may reach beyond the period, so they are cut to it.
  const stalls = account.stalls
    .map(it => ({ ...it, fromMs: Math.max(it.fromMs, range.fromMs), untilMs: Math.min(it.untilMs, range.toMs) }))
    .filter(it => it.fromMs < it.untilMs)
  const rebuiltEvents = omitWatched(
    account.events ?? [],
    observed.events.filter(it => it.group === group),
  )
  const events = [...observed.events, ...rebuiltEvents.map(fromRebuiltEvent)]
    .filter(it => isInRange(range, it.atMs))
    .sort((a, b) => a.atMs - b.atMs)
  const points = lagPoints.slice(firstAtOrAfter(lagPoints, range.fromMs)).filter(({ atMs }) => atMs <= range.toMs)
  const peak = findGreatest(points, point => point.value ?? 0)
  const longest = findMainStall(stalls)
  const skips = account.skips?.filter(it => isInRange(range, it.atMs)) ?? []

  // A rebuilt line ends on the range's last whole second.
  const hasGapsIn = (within: TimeRange) =>
    beginsLate(lagPoints, within) ||
    points.some(
      (it, index) =>
        it.value === null && it.atMs >= within.fromMs && (it.atMs <= range.toMs - 1_000 || !points[index - 1]?.isRebuilt),
    )
  const hasGaps = hasGapsIn(range)
  // The range may have been extended to before the chart's start.
  const gapsNote = hasGapsIn(observed.shownRange ?? range) ? ' No data is available for the gaps in the chart.' : ''
  // If a list of stalls was truncated, its first entry says how many are missing.
  const omittedCount = account.stalls.reduce((sum, it) => sum + (it.omittedBefore ?? 0), 0)
  const omissionNote = omittedCount === 0 ? '' : ` This leaves out ${plural(omittedCount, 'earlier stall')}.`
  const isUnknown = points.every(it => it.value === null)
  const isExact = !isUnknown && !hasGaps && points.every(it => it.isLowerBound !== true)
  const titleWithoutPeak = isExact
    ? `${group} had no lag`
    : `The lag of ${group} in this period is ${isUnknown ? 'unknown' : 'only partly known'}`
  // A stall may lie in what is unknown.
  const stallsNote = isExact || longest !== undefined ? summarizeStalls(stalls, longest) : ''
  // A quiet topic has many pauses, so one is named only where it is evidence: beside a doubtful stall, or without any lag.
  const pause = findLongestPause(activity, longest?.isProbable ? { fromMs: longest.fromMs, toMs: longest.untilMs } : range)
  const namesPause = pause !== undefined && (longest?.isProbable === true || (longest === undefined && hasGaps))
  // Lag also falls when records are deleted, or when a reset skips them.
  const wasConsumed = (fall: TimeRange) =>
    account.isLoading !== true &&
    skips.length === 0 &&
    !events.some(it => it.kind === 'reset' && it.atMs > fall.fromMs && it.atMs <= fall.toMs) &&
    !activity.some(it =>
      it.kind === 'jumped'
        ? it.fromMs > fall.fromMs && it.fromMs <= fall.toMs
        : it.kind !== 'advanced' && it.fromMs <= fall.fromMs && it.toMs > fall.toMs,
    )
  const steps = [
    ...buildStallSteps(stalls, longest),
    ...(namesPause
      ? [{ atMs: pause.fromMs, title: describeCommitPeriod(pause), note: pauseNotes[pause.kind] ?? '', tone: 'info' as const }]
      : []),
    ...buildSkipSteps(skips),
    ...buildEventSteps(events),
    ...buildPeakSteps(points, peak, wasConsumed),
  ]
  const peakTitle =
    peak === undefined ? titleWithoutPeak : `The lag of ${group} peaked at ${formatLag(fromLagPoint(peak), 'sentence')}`
  return {
    title: describeSkips(group, skips) ?? (longest?.isProbable ? describeStall(longest, range, stalls) : peakTitle),
    about: isUnknown && longest === undefined ? '' : `${stallsNote}${omissionNote}${gapsNote}`.trim(),
    steps: steps.sort((a, b) => a.atMs - b.atMs),
    longest,
  }
}

const pauseNotes: Partial<Record<CommitPeriod['kind'], string>> = {
  'in-place': 'as a Java consumer does while it is idle, but also while it is retrying',
  silent: 'as when a consumer is blocked or down, but also when a librdkafka or Spring consumer is idle',
}

function findLongestPause(activity: readonly CommitPeriod[], { fromMs, toMs }: TimeRange): CommitPeriod | undefined {
  const pauses = activity.filter(it => pauseNotes[it.kind] !== undefined)
  return findGreatest(pauses, it => Math.min(it.toMs, toMs) - Math.max(it.fromMs, fromMs))
}

function buildSkipSteps(skips: readonly SkippedRecords[]): ExplanationStep[] {
  const [first] = skips
  if (first === undefined) return []
  const othersNote = skips.length === 1 ? '' : `, and ${plural(skips.length - 1, 'more jump')}`
  const note = `from ${formatSeekPosition({ ...first, offset: first.fromOffset })}${othersNote}`
  return [
    {
      atMs: first.atMs,
      title: first.isPending ? 'Behind the log start' : 'Jumped past records that are now deleted',
      note,
      tone: 'bad',
    },
  ]
}

/** Returns the first item with the greatest measure, or undefined if no measure is above zero. */
function findGreatest<Item>(items: readonly Item[], measure: (item: Item) => number): Item | undefined {
  let greatest: Item | undefined
  for (const item of items) if (measure(item) > (greatest === undefined ? 0 : measure(greatest))) greatest = item
  return greatest
}

function summarizeStalls(stalls: readonly Stall[], longest: Stall | undefined): string {
  if (longest === undefined) return 'No stalled partitions were detected.'
  const partitions = plural(
    new Set(stalls.filter(it => it.isProbable === longest.isProbable).map(partitionName)).size,
    'partition',
  )
  if (longest.isProbable) return `Its offsets did not advance in ${partitions}, but nothing proves that records were waiting.`
  return `${partitions} stalled, for up to ${formatDuration(durationOf(longest))}.`
}

const durationOf = ({ fromMs, untilMs }: Stall): number => untilMs - fromMs

/** Stalls that begin within this time of each other count as simultaneous. */
const simultaneousMs = 3_000

/** Builds one step for the first stall and one for the longest, each including the partitions that stalled at the same time. */
function buildStallSteps(stalls: readonly Stall[], longest: Stall | undefined): ExplanationStep[] {
  const [first] = [...stalls].sort((a, b) => a.fromMs - b.fromMs)
  return [...new Set([first, longest])].flatMap(stall => {
    if (stall === undefined) return []
    const otherCount = stalls.filter(it => it !== stall && Math.abs(it.fromMs - stall.fromMs) < simultaneousMs).length
    const othersNote = otherCount === 0 ? '' : `, and ${plural(otherCount, 'more partition')}`
    const title = `${stall.isProbable ? 'No progress from' : 'Stuck at'} ${formatSeekPosition(stall)}`
    return [{ atMs: stall.fromMs, title, note: `for ${formatDuration(durationOf(stall))}${othersNote}`, tone: 'warn' as const }]
  })
}

const tones = { info: 'info', warning: 'warn', error: 'bad' } as const

/** Builds a step for each event. If there are too many, the list skips to the last one, whose note counts the omitted events. */
function buildEventSteps(events: readonly GroupEvent[]): ExplanationStep[] {
  const steps = events.map(({ atMs, kind, text, reason, level }) => ({
    atMs,
    // The title is the event's reason if it has one, except for a reset, where the reset itself is what explains the lag.
    ...(reason === null || kind === 'reset' ? { title: text, note: reason ?? '' } : { title: reason, note: text }),
    tone: tones[level],
  }))
  if (steps.length <= eventsMax) return steps
  const last = steps.at(-1) as ExplanationStep
  const lastWithCount = { ...last, note: `${plural(steps.length - eventsMax, 'more event')} in this period` }
  return [...steps.slice(0, eventsMax - 1), lastWithCount]
}

/** Builds a step for the peak, and another if the group caught up afterwards. */
function buildPeakSteps(
  points: readonly ChartPoint[],
  peak: ChartPoint | undefined,
  wasConsumed: (fall: TimeRange) => boolean,
): ExplanationStep[] {
  if (peak === undefined) return []
  const peakLag = peak.value ?? 0
  const caughtUp = points.find(
    ({ atMs, value, isLowerBound }) =>
      atMs > peak.atMs && value !== null && isLowerBound !== true && value <= peakLag * caughtUpFraction,
  )
  const peakStep: ExplanationStep = {
    atMs: peak.atMs,
    title: `Lag of ${formatLag(fromLagPoint(peak), 'sentence')}`,
    note: 'the peak in this period',
    tone: 'bad',
  }
  if (caughtUp === undefined) return [peakStep]
  const mayHaveBeenReset = points.some(it => it.value === null && it.atMs > peak.atMs && it.atMs < caughtUp.atMs)
  if (mayHaveBeenReset || !wasConsumed({ fromMs: peak.atMs, toMs: caughtUp.atMs })) return [peakStep]
  const remainder = caughtUp.value === 0 ? 'no records left' : `${plural(caughtUp.value ?? 0, 'record')} left`
  const note = `${remainder}, ${formatDuration(caughtUp.atMs - peak.atMs)} after the peak`
  return [peakStep, { atMs: caughtUp.atMs, title: 'Caught up', note, tone: 'good' }]
}
