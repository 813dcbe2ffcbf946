// The queries of the stored lag history. Each one reads only the segments and series that it needs.
// A segment is the history of an hour or a day. It has series of several kinds, each under a key: for example, the series of
// the kind 'group' with the key "billing" has that group's lag samples. `segment.find` reads series by key, and `segment.scan`
// reads all series of a kind, highest `peak` first. A line is the lag of one group, prepared for a chart.
// The queries await `history.pause()` often, so that they do not block the process.
import { knownRecords } from '../../contract/lag.ts'
import { hourMs } from '../../shared/time/time-units.ts'
import type { GroupLagLine, LagHistory, LagSample, Stall } from '../../contract/views/groups.ts'
import type { TimelineLag } from '../../contract/views/timeline.ts'
import type { ListedSegment } from './history-folder.ts'
import { buildLine, downsample, isKnown, markGaps, type LagPeriod, sortByTime, type LagTimeRange } from './lag-series.ts'
import { tabulatePartitions } from './partition-table.ts'
import type { YieldPoint } from './segment.ts'
import { clusterKey, decodeRestarts, decodeSamples, decodeStalls, type StoredSample } from './series-codec.ts'
import { createTopGroups, type TopGroups } from './top-groups.ts'

const samplesMax = 2_000
const stallsMax = 1_000
/** A query also reads the segments this close to its period, because they have the samples just before and after it. */
const marginMs = hourMs

export interface LagSegments {
  readonly segments: readonly ListedSegment[]
  readonly pause: YieldPoint
}

const selectSegments = ({ segments }: LagSegments, { fromMs, toMs }: LagTimeRange): ListedSegment[] =>
  segments.filter(it => it.endMs + marginMs > fromMs && it.startMs - marginMs <= toMs)

const isWithin = ({ fromMs, toMs }: LagTimeRange, atMs: number): boolean => atMs >= fromMs && atMs <= toMs

const toGapField = ({ gapSinceMs }: StoredSample): Pick<LagSample, 'gapSinceMs'> =>
  gapSinceMs === undefined ? {} : { gapSinceMs }

/** A null group means the cluster's total. */
export async function readTotals(history: LagSegments, group: string | null, period: LagPeriod): Promise<TimelineLag['samples']> {
  const key = group ?? clusterKey
  const samplesBySegment: StoredSample[][] = []
  for (const segment of selectSegments(history, period)) {
    const series = (await segment.find(group === null ? 'cluster' : 'group', [key])).get(key)
    if (series !== undefined) samplesBySegment.push(decodeSamples(series).filter(it => isWithin(period, it.atMs)))
    await history.pause()
  }
  return downsample(markGaps(sortByTime(samplesBySegment.flat())), period.max).map(sample => ({
    atMs: sample.atMs,
    lag: sample.lag,
    totalLag: knownRecords(sample.lag),
    ...toGapField(sample),
  }))
}

export async function readGroupHistory(history: LagSegments, group: string, range: LagTimeRange): Promise<LagHistory> {
  const samplesBySegment: StoredSample[][] = []
  const restartsAtMs: number[] = []
  let hasDownsampledDays = false
  for (const segment of selectSegments(history, range)) {
    const restarts = (await segment.find('restarts', [clusterKey])).get(clusterKey)
    if (restarts !== undefined) restartsAtMs.push(...decodeRestarts(restarts).filter(atMs => isWithin(range, atMs)))
    const series = (await segment.find('group', [group])).get(group)
    if (series === undefined) continue
    const partitions = (await segment.find('partitions', [group])).get(group)
    const samplesInRange = decodeSamples(series, partitions).filter(it => isWithin(range, it.atMs))
    samplesBySegment.push(samplesInRange)
    hasDownsampledDays ||= segment.isDownsampled && samplesInRange.length > 0
    await history.pause()
  }
  const allSamples = markGaps(sortByTime(samplesBySegment.flat()))
  await history.pause()
  const samples = downsample(allSamples, samplesMax)
  const { partitions, omittedPartitions, rows } = await tabulatePartitions(samples, history.pause)
  const unknownLags = partitions.map(() => null)
  return {
    group,
    partitions,
    samples: samples.map((sample, index) => toLagSample(sample, rows[index], unknownLags)),
    restartsAtMs: restartsAtMs.sort((a, b) => a - b),
    ...(omittedPartitions > 0 && { omittedPartitions }),
    ...((hasDownsampledDays || samples.length < allSamples.length) && { isDownsampled: true }),
  }
}

function toLagSample(sample: StoredSample, lags: LagSample['lags'] | undefined, unknownLags: readonly null[]): LagSample {
  const { atMs, lag, lagMs, committedPerSecond, appendedPerSecond } = sample
  return {
    atMs,
    lag,
    totalLag: knownRecords(lag),
    lagMs,
    committedPerSecond,
    appendedPerSecond,
    lags: lags ?? unknownLags,
    ...toGapField(sample),
    ...(lags === undefined && isKnown(sample) && { isTotalOnly: true }),
  }
}

/** Returns the lines of the `groupsMax` groups with the highest lag in the period. */
export async function readLines(history: LagSegments, period: LagPeriod, groupsMax: number): Promise<readonly GroupLagLine[]> {
  const segments = selectSegments(history, period)
  const topGroups = await rankGroups({ ...history, segments }, period, groupsMax)
  const groups = topGroups.list()
  const seriesBySegment: ReadonlyMap<string, Uint8Array>[] = []
  for (const segment of segments) seriesBySegment.push(await segment.find('group', groups))
  const lines: GroupLagLine[] = []
  for (const group of groups) {
    const samples = seriesBySegment.flatMap(it => decodeSamples(it.get(group) ?? new Uint8Array(0)))
    lines.push(buildLine(group, markGaps(sortByTime(samples)), period))
    await history.pause()
  }
  return topGroups.markLimit(lines)
}

/** Finds the groups with the highest lag in the period. Each segment is read only until its remaining series are too low to qualify. */
async function rankGroups({ segments, pause }: LagSegments, period: LagPeriod, groupsMax: number): Promise<TopGroups> {
  const topGroups = createTopGroups(groupsMax)
  // In a segment that lies completely within the period, the stored peaks are exact, so its first few series decide the ranking.
  // Those segments are read first. Most series of the other segments are then too low to qualify, and are not decoded.
  const isInsidePeriod = ({ startMs, endMs }: ListedSegment) => startMs >= period.fromMs && endMs <= period.toMs
  const candidates = segments.filter(it => it.endMs > period.fromMs)
  const orderedSegments = [...candidates.filter(isInsidePeriod), ...candidates.filter(it => !isInsidePeriod(it))]
  for (const segment of orderedSegments)
    for await (const series of segment.scan('group')) {
      if (!topGroups.accepts(series)) break
      const peak = findPeak(decodeSamples(series.bytes), period)
      if (peak !== undefined) topGroups.offer({ key: series.key, peak })
      await pause()
    }
  return topGroups
}

/**
 * Returns the highest lag in the period. The first sample after the period counts too if it continues an earlier one, because a
 * rarely polled group may have no sample within the period.
 */
function findPeak(samples: readonly StoredSample[], { fromMs, toMs }: LagTimeRange): number | undefined {
  const continuesSampleBeforeEnd = ({ previousMs }: StoredSample) => previousMs !== undefined && previousMs < toMs
  const visibleSamples = samples.filter(it => it.atMs >= fromMs && (it.atMs <= toMs || continuesSampleBeforeEnd(it)))
  return visibleSamples.length === 0
    ? undefined
    : visibleSamples.reduce((peak, it) => Math.max(peak, knownRecords(it.lag) ?? 0), 0)
}

export interface StallsRequest extends LagTimeRange {
  /** Null for all groups. */
  readonly group: string | null
  /** The stalls that have not ended, and so are not stored yet. */
  readonly ongoing: readonly Stall[]
}

/** Returns the newest stalls that overlap the range, in the order of their end. The first one says how many older ones were omitted. */
export async function readStalls(history: LagSegments, { group, ongoing, fromMs, toMs }: StallsRequest): Promise<Stall[]> {
  let matchingStalls: Stall[] = []
  let matchCount = 0
  const selectNewest = () => matchingStalls.sort((a, b) => a.untilMs - b.untilMs).slice(-stallsMax)
  const collectMatches = async (stalls: Iterable<Stall>) => {
    for (const stall of stalls) {
      if (stall.untilMs >= fromMs && stall.fromMs <= toMs) {
        matchCount += 1
        matchingStalls.push(stall)
        // Trimming only now and then limits both the memory and the cost of sorting.
        if (matchingStalls.length > 2 * stallsMax) matchingStalls = selectNewest()
      }
      await history.pause()
    }
  }
  // A stall is stored when it ends, which can be days after the period.
  for (const segment of selectSegments(history, { fromMs, toMs: Number.POSITIVE_INFINITY })) {
    if (group !== null) {
      const bytes = (await segment.find('stalls', [group])).get(group)
      if (bytes !== undefined) await collectMatches(decodeStalls(group, bytes))
      continue
    }
    // A series of stalls is ranked by the end of its last stall, which is stored as its `peak`. So all further series end even earlier.
    for await (const series of segment.scan('stalls')) {
      const hasEndedBeforeRange = series.peak < fromMs
      if (hasEndedBeforeRange) break
      await collectMatches(decodeStalls(series.key, series.bytes))
    }
  }
  await collectMatches(ongoing)
  const omittedBefore = matchCount - stallsMax
  return selectNewest().map((stall, index) => (index === 0 && omittedBefore > 0 ? { ...stall, omittedBefore } : stall))
}
