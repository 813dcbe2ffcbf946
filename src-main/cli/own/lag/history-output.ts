// Formats a group's past lag as a table, or as JSON.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import {
  isComplete,
  isLowerBound,
  isTimeLagExact,
  knownLagMs,
  knownRecords,
  type Lag,
  toEstimate,
  toTotalLag,
  unknownLag,
} from '../../../contract/lag.ts'
import type { LagSample } from '../../../contract/views/groups.ts'
import { rateWindowMinMs } from '../../../sampling/past-lag/moments.ts'
import { findHighest } from '../../../sampling/lag-history/lag-series.ts'
import { averageRate } from '../../../sampling/lag-history/thinning.ts'
import { findPeak } from '../../../shared/extremes.ts'
import { formatDuration, unknownText } from '../../../shared/text/numbers.ts'
import { formatRecordTime } from '../../../shared/time/record-time.ts'
import { roundDurationsMs } from '../../../shared/time/time-units.ts'
import { formatLag, formatTimeLag } from '../../../shared/wording/lag-text.ts'
import {
  describeCommitPeriod,
  describeSkips,
  describeStall,
  findMainStall,
  listBlockedPartitions,
} from '../../../shared/wording/past-lag-text.ts'
import { joinLines } from '../../shell/escaped-io.ts'
import { formatRow, missingCell, widthOf } from '../../shell/columns.ts'
import type { GroupHistory } from './read-history.ts'

interface Point extends Omit<LagSample, 'lags'> {
  /** Only in the summary of an interval: its lowest lag that is known for every partition. */
  readonly minLag?: Lag
}

const tableRowsMax = 24
const printedEventsMax = 20

/**
 * Returns the peak of each interval, with the interval's lowest lag, highest time lag and average rates. A run of intervals about which
 * nothing is known becomes one point of unknown lag.
 */
export function summarizeHistory(
  { fromMs, toMs, history }: GroupHistory,
  pointsMax: number,
): { readonly intervalMs: number; readonly points: readonly Point[] } {
  const intervalMs = roundDurationsMs.find(it => it >= 1_000 && it * pointsMax >= toMs - fromMs) ?? toMs - fromMs
  const count = Math.ceil((toMs - fromMs) / intervalMs)
  const samples = history.samples.filter(it => it.atMs >= fromMs && it.atMs <= toMs)
  const byInterval = groupedBy(samples, it => Math.min(count - 1, Math.floor((it.atMs - fromMs) / intervalMs)))
  const points = Array.from({ length: count }, (_, index): Point[] => {
    const startMs = fromMs + index * intervalMs
    const within = byInterval.get(index) ?? []
    const next = samples.find(it => it.atMs > (within.at(-1)?.atMs ?? startMs))
    const peak = findHighest(within)
    if (peak === undefined) {
      const isBetweenSamples = next !== undefined && next !== samples[0] && next.gapSinceMs === undefined
      const unknown = { atMs: startMs, lag: unknownLag, lagMs: null, appendedPerSecond: null, committedPerSecond: null }
      return isBetweenSamples ? [] : [{ ...unknown, minLag: unknownLag }]
    }
    // The true peak may lie in a part of the interval that is unknown.
    const isExact = next?.gapSinceMs === undefined && within.every(it => isComplete(it.lag) && it.gapSinceMs === undefined)
    const { gapSinceMs: _gap, ...point } = peak
    // The first sample says nothing about the time before it.
    const ratesFromMs = Math.max(startMs, (samples[0]?.atMs ?? 0) - rateWindowMinMs)
    const rates = {
      appendedPerSecond: averageRate(within, 'appendedPerSecond', ratesFromMs),
      committedPerSecond: averageRate(within, 'committedPerSecond', ratesFromMs),
    }
    const lag = toTotalLag(knownRecords(peak.lag) ?? 0, isExact)
    const { lagMs, lagMsAtLeast } = findPeak(within, knownLagMs) ?? peak
    const minLag = findMinLag(within)
    return [
      {
        ...point,
        ...rates,
        lagMs,
        lagMsAtLeast,
        minLag,
        lag: within.some(it => it.lag.kind === 'estimated') ? toEstimate(lag) : lag,
      },
    ]
  }).flat()
  const isBlank = (point: Point | undefined) =>
    point?.lag.kind === 'unknown' && !point.appendedPerSecond && !point.committedPerSecond
  return { intervalMs, points: points.filter((point, index) => !(isBlank(point) && isBlank(points[index - 1]))) }
}

function findMinLag(samples: readonly LagSample[]): Lag {
  const completeLags = samples.map(it => it.lag).filter(isComplete)
  return completeLags.sort((a, b) => (knownRecords(a) ?? 0) - (knownRecords(b) ?? 0))[0] ?? unknownLag
}

const roundRate = (rate: number | null): number | null => (rate === null ? null : Number(rate.toPrecision(3)))
const toIso = (ms: number): string => new Date(ms).toISOString()
const nameSource = ({ isRebuilt, lag }: Point) => (isRebuilt ? 'rebuilt' : lag.kind === 'unknown' ? null : 'sampled')

export function toJsonPoint(point: Point): Record<string, unknown> {
  const lagMs = knownLagMs(point)
  const isEstimated = point.lag.kind === 'estimated'
  const knownKind = isEstimated ? 'estimated' : isTimeLagExact(point) ? 'exact' : 'at-least'
  return {
    time: toIso(point.atMs),
    lag: knownRecords(point.lag),
    lagKind: point.lag.kind,
    ...(point.minLag !== undefined && { minLag: knownRecords(point.minLag) }),
    lagMs: lagMs === null ? null : Math.round(lagMs),
    lagMsKind: lagMs === null ? 'unknown' : knownKind,
    producedPerSecond: roundRate(point.appendedPerSecond),
    consumedPerSecond: roundRate(point.committedPerSecond),
    source: nameSource(point),
    ...(isEstimated && isLowerBound(point.lag) && { isPartial: true }),
    ...(point.gapSinceMs !== undefined && { gapSince: toIso(point.gapSinceMs) }),
  }
}

/** The true peak may lie where the lag is unknown. */
export function toJsonPeak(points: readonly Point[]): Record<string, unknown> | null {
  const peak = findHighest(points)
  if (peak === undefined) return null
  return { ...toJsonPoint(peak), ...(points.some(it => !isComplete(it.lag)) && { isPartial: true }) }
}

const listStalls = ({ stalls, possibleStalls }: GroupHistory) =>
  [...stalls, ...possibleStalls].sort((a, b) => a.fromMs - b.fromMs)

/** The worst first. A doubtful stall does not hide the longest certain one. */
export function listHeadlines(past: GroupHistory): string[] {
  const stalls = listStalls(past)
  const mainStalls = new Set([findMainStall(stalls), findMainStall(stalls.filter(it => !it.isProbable))])
  const headlines = [
    describeSkips(past.history.group, past.skips),
    ...[...mainStalls].map(it => it && describeStall(it, past, stalls)),
  ]
  return headlines.flatMap(it => (it === undefined ? [] : `${it}.`))
}

/** Keeps the newest items, and counts the others in a field of its own. */
const toJsonList = <Item>(name: string, items: readonly Item[], itemsMax: number, toJson: (item: Item) => object) => ({
  [name]: items.slice(-itemsMax).map(toJson),
  ...(items.length > itemsMax && { [`${name}LeftOut`]: items.length - itemsMax }),
})

/** Everything but the samples. */
export const toJsonSummary = (past: GroupHistory, itemsMax = Infinity): Record<string, unknown> => ({
  group: past.history.group,
  from: toIso(past.fromMs),
  until: toIso(past.toMs),
  summary: listHeadlines(past),
  ...toJsonList('skips', past.skips, itemsMax, ({ atMs, ...skip }) => ({ time: toIso(atMs), ...skip })),
  ...toJsonList('stalls', listStalls(past), itemsMax, stall => ({
    from: toIso(stall.fromMs),
    until: toIso(stall.untilMs),
    topic: stall.topic,
    partition: stall.partition,
    offset: stall.offset,
    certainty: past.possibleStalls.includes(stall) ? 'possible' : stall.isProbable ? 'probable' : 'certain',
  })),
  ...toJsonList('commits', past.activity, itemsMax, period => {
    const stalledPartitions = listBlockedPartitions(period, listStalls(past))
    const { fromMs, toMs, kind } = period
    return { from: toIso(fromMs), until: toIso(toMs), kind, ...(stalledPartitions.length > 0 && { stalledPartitions }) }
  }),
  ...toJsonList('events', past.events, itemsMax, ({ atMs, kind, summary }) => ({ time: toIso(atMs), kind, summary })),
  notes: past.omissions.map(({ fromMs, toMs, reason, message }) => ({
    from: toIso(fromMs),
    until: toIso(toMs),
    reason,
    message,
  })),
  remainingBytes: past.remainingBytes,
})

const formatTime = (ms: number, timeZone: string): string => formatRecordTime(ms, timeZone).replace(/\.\d{3}$/, '')

export function formatHistory(past: GroupHistory, timeZone: string): string {
  const { intervalMs, points } = summarizeHistory(past, tableRowsMax)
  const headings = ['TIME', 'LAG', 'MIN-LAG', 'TIME-LAG', 'PRODUCED/S', 'CONSUMED/S', 'SOURCE']
  const rows = points.map(point => [
    formatTime(point.atMs, timeZone),
    formatLag(point.lag, 'plain'),
    formatLag(point.minLag ?? unknownLag, 'plain'),
    formatTimeLag(point, 'plain').replace(unknownText, missingCell),
    String(roundRate(point.appendedPerSecond) ?? missingCell),
    String(roundRate(point.committedPerSecond) ?? missingCell),
    nameSource(point) ?? missingCell,
  ])
  const widths = headings.map(
    (heading, column) =>
      1 +
      widthOf(
        rows.map(it => it[column] ?? ''),
        heading.length,
      ),
  )
  const events = past.events.slice(-printedEventsMax).map(it => `${formatTime(it.atMs, timeZone)}  ${it.summary}`)
  if (past.events.length > events.length)
    events.unshift(`The last ${events.length} of ${past.events.length} events; --json has all:`)
  const commits = past.activity
    .slice(-printedEventsMax)
    .map(it => `${formatTime(it.fromMs, timeZone)}  ${describeCommitPeriod(it, listStalls(past))}`)
  const commitsTitle =
    commits.length < past.activity.length ? `Commits in the last ${commits.length} periods; --json has all:` : 'Commits:'
  const lines = [
    `${past.history.group}: the highest and lowest lag, and the approximate rates, of every ${formatDuration(intervalMs)} (${timeZone})`,
    ...[headings, ...rows].map(it => formatRow(it, widths).trimEnd()),
    ...(events.length > 0 ? ['', ...events] : []),
    ...(commits.length > 0 ? ['', commitsTitle, ...commits] : []),
  ]
  return joinLines(lines)
}
