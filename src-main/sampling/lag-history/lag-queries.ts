// The queries of the stored lag history. Each one reads only the segments and series that it needs.
import { knownRecords } from '../../contract/lag.ts'
import { hourMs } from '../../shared/time/time-units.ts'
import type { GroupLagLine, LagHistory, LagSample, Stall } from '../../contract/views/groups.ts'
import type { TimelineLag } from '../../contract/views/timeline.ts'
import type { ListedSegment } from './history-folder.ts'
import { buildLine, downsample, isKnown, markGaps, type LagPeriod, sortByTime, type LagTimeRange } from './lag-series.ts'
import { tabulatePartitions } from './partition-table.ts'
import type { YieldPoint } from './segment.ts'
import { clusterKey, decodeRestarts, decodeSamples, decodeStalls, type StoredSample } from './series-codec.ts'
import { createTopGroups } from './top-groups.ts'

const samplesMax = 2_000
const stallsMax = 1_000
/** Segments this close to a period have the samples next to it. Every group is polled several times an hour. */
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
  const parts: StoredSample[][] = []
  for (const segment of selectSegments(history, period)) {
    const series = (await segment.find(group === null ? 'cluster' : 'group', [key])).get(key)
    if (series !== undefined) parts.push(decodeSamples(series).filter(it => isWithin(period, it.atMs)))
    await history.pause()
  }
  return downsample(markGaps(sortByTime(parts.flat())), period.max).map(sample => ({
    atMs: sample.atMs,
    lag: sample.lag,
    totalLag: knownRecords(sample.lag),
    ...toGapField(sample),
  }))
}

export async function readGroupHistory(history: LagSegments, group: string, range: LagTimeRange): Promise<LagHistory> {
  const parts: StoredSample[][] = []
  const restartsAtMs: number[] = []
  let hasOldDays = false
  for (const segment of selectSegments(history, range)) {
    const restarts = (await segment.find('restarts', [clusterKey])).get(clusterKey)
    if (restarts !== undefined) restartsAtMs.push(...decodeRestarts(restarts).filter(atMs => isWithin(range, atMs)))
    const series = (await segment.find('group', [group])).get(group)
    if (series === undefined) continue
    const partitions = (await segment.find('partitions', [group])).get(group)
    const inside = decodeSamples(series, partitions).filter(it => isWithin(range, it.atMs))
    parts.push(inside)
    hasOldDays ||= segment.isDownsampled && inside.length > 0
    await history.pause()
  }
  const all = markGaps(sortByTime(parts.flat()))
  await history.pause()
  const samples = downsample(all, samplesMax)
  const { partitions, omittedPartitions, rows } = await tabulatePartitions(samples, history.pause)
  const unknown = partitions.map(() => null)
  return {
    group,
    partitions,
    samples: samples.map((sample, index) => toLagSample(sample, rows[index], unknown)),
    restartsAtMs: restartsAtMs.sort((a, b) => a - b),
    ...(omittedPartitions > 0 && { omittedPartitions }),
    ...((hasOldDays || samples.length < all.length) && { isDownsampled: true }),
  }
}

function toLagSample(sample: StoredSample, lags: LagSample['lags'] | undefined, unknown: readonly null[]): LagSample {
  const { atMs, lag, lagMs, committedPerSecond, appendedPerSecond } = sample
  return {
    atMs,
    lag,
    totalLag: knownRecords(lag),
    lagMs,
    committedPerSecond,
    appendedPerSecond,
    lags: lags ?? unknown,
    ...toGapField(sample),
    ...(lags === undefined && isKnown(sample) && { isTotalOnly: true }),
  }
}

/** Ranks the groups first, reading each segment only down to the lowest peak that can still matter. Then reads the lines of the top. */
export async function readLines(history: LagSegments, period: LagPeriod, groupsMax: number): Promise<readonly GroupLagLine[]> {
  const segments = selectSegments(history, period)
  const top = createTopGroups(groupsMax)
  // A segment within the period is ranked by its first few series, which raises the bar for those at the edges.
  const isInside = ({ startMs, endMs }: ListedSegment) => Number(startMs >= period.fromMs && endMs <= period.toMs)
  const insideFirst = segments.filter(it => it.endMs > period.fromMs).sort((a, b) => isInside(b) - isInside(a))
  for (const segment of insideFirst)
    for await (const series of segment.scan('group')) {
      if (!top.accepts(series)) break
      const peak = findPeak(decodeSamples(series.bytes), period)
      if (peak !== undefined) top.offer({ key: series.key, peak })
      await history.pause()
    }
  const groups = top.list()
  const found: ReadonlyMap<string, Uint8Array>[] = []
  for (const segment of segments) found.push(await segment.find('group', groups))
  const lines: GroupLagLine[] = []
  for (const group of groups) {
    const samples = found.flatMap(it => decodeSamples(it.get(group) ?? new Uint8Array(0)))
    lines.push(buildLine(group, markGaps(sortByTime(samples)), period))
    await history.pause()
  }
  return top.markLimit(lines)
}

/** Also counts the sample after the period if the line leads to it: a rarely polled group may have none within. */
function findPeak(samples: readonly StoredSample[], { fromMs, toMs }: LagTimeRange): number | undefined {
  const startsBeforeEnd = ({ previousMs }: StoredSample) => previousMs !== undefined && previousMs < toMs
  const visible = samples.filter(it => it.atMs >= fromMs && (it.atMs <= toMs || startsBeforeEnd(it)))
  return visible.length === 0 ? undefined : visible.reduce((peak, it) => Math.max(peak, knownRecords(it.lag) ?? 0), 0)
}

export interface StallsRequest extends LagTimeRange {
  /** Null for all groups. */
  readonly group: string | null
  /** The stalls that have not ended, and so are not stored yet. */
  readonly ongoing: readonly Stall[]
}

export async function readStalls(history: LagSegments, { group, ongoing, fromMs, toMs }: StallsRequest): Promise<Stall[]> {
  let newest: Stall[] = []
  let count = 0
  const keepNewest = () => newest.sort((a, b) => a.untilMs - b.untilMs).slice(-stallsMax)
  const add = async (stalls: Iterable<Stall>) => {
    for (const stall of stalls) {
      if (stall.untilMs >= fromMs && stall.fromMs <= toMs) {
        count += 1
        newest.push(stall)
        if (newest.length > 2 * stallsMax) newest = keepNewest()
      }
      await history.pause()
    }
  }
  // A stall is stored when it ends, which can be days after the period.
  for (const segment of selectSegments(history, { fromMs, toMs: Number.POSITIVE_INFINITY })) {
    if (group !== null) {
      const bytes = (await segment.find('stalls', [group])).get(group)
      if (bytes !== undefined) await add(decodeStalls(group, bytes))
      continue
    }
    // The series are sorted by the end of their last stall, latest first.
    for await (const { key, peak: lastEndMs, bytes } of segment.scan('stalls')) {
      if (lastEndMs < fromMs) break
      await add(decodeStalls(key, bytes))
    }
  }
  await add(ongoing)
  const omittedBefore = count - stallsMax
  return keepNewest().map((stall, index) => (index === 0 && omittedBefore > 0 ? { ...stall, omittedBefore } : stall))
}
