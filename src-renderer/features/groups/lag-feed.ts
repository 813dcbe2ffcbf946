// Prepares a group's lag samples for its chart and for export. They have two sources: the live feed, which streams new samples
// while the page is open, and the stored history, which reaches further back.
// `mergeLagHistory` joins both into a list of moments. A moment is a sample, or marks a gap in which nothing was sampled. Stored
// samples from 10:00 to 10:05 and live ones from 11:00 give: the stored samples, a gap just after 10:05, the live samples.
// In a sample, `lags[i]` is the lag of `partitions[i]` of its history.
import type { LagHistory, LagItem, LagSample } from '../../../src-main/contract/views/groups.ts'
import { knownRecords } from '../../../src-main/contract/lag.ts'
import { countPartitionsAllowed, findPartitionPeaks, selectPartitions } from '../../../src-main/shared/lag-partitions.ts'
import { storedGapMs } from '../../charts/flow.ts'
import type { TimeRange } from '../../charts/series.ts'
import { partitionName } from '../../common/topics/partition-name.ts'
import { csvCell } from '../../../src-main/shared/csv/csv-cell.ts'

/** Formats one row per sample, with its time both in ISO 8601 and in epoch milliseconds. Gaps are omitted. */
export function formatLagAsCsv({ partitions, moments }: MergedLag): string {
  const header = [
    'time',
    'time_ms',
    'lag',
    'lag_ms',
    'committed_per_second',
    'appended_per_second',
    ...partitions.map(partitionName),
    'lag_kind',
  ]
  const rows = moments.flatMap(moment => ('isGap' in moment ? [] : [toCsvRow(moment)]))
  const lines = [header, ...rows].map(cells => cells.map(csvCell).join(','))
  return `${lines.join('\r\n')}\r\n`
}

const toCsvRow = (sample: LagSample) => [
  new Date(sample.atMs).toISOString(),
  sample.atMs,
  knownRecords(sample.lag),
  sample.lagMs,
  sample.committedPerSecond,
  sample.appendedPerSecond,
  ...sample.lags,
  sample.lag.kind,
]

export function formatLagAsJson(group: string, { moments, ...history }: MergedLag): string {
  const samples = moments.filter(moment => !('isGap' in moment))
  return `${JSON.stringify({ group, ...history, samples }, null, 1)}\n`
}

/** Beyond this many live samples, the oldest are dropped. */
export const liveSamplesMax = 900

export interface LagFeed {
  readonly history: LagHistory | null
  /** Set while sampling is failing. */
  readonly problem: { readonly message: string; readonly atMs: number } | null
}

export const noFeed: LagFeed = { history: null, problem: null }

export function applyLagItem(feed: LagFeed, item: LagItem): LagFeed {
  if (item.kind === 'failure') return { ...feed, problem: { message: item.failure.message, atMs: item.atMs } }
  if (item.kind === 'history') return { history: item.history, problem: null }
  if (feed.history === null) return feed
  const samples = [...feed.history.samples.slice(-(liveSamplesMax - 1)), item.sample]
  return { history: { ...feed.history, samples }, problem: null }
}

type Partition = LagHistory['partitions'][number]

/** A sample, or the start of a gap. */
type Moment = LagSample | { readonly atMs: number; readonly isGap: true }

export interface MergedLag extends Omit<LagHistory, 'group' | 'samples'> {
  /** In time order. Each sample's lags are in the order of `partitions`. */
  readonly moments: readonly Moment[]
}

/** Merges stored and live samples; live ones take precedence. Inserts a gap where a sample reports one, and at restarts. */
export function mergeLagHistory(stored: LagHistory | null, live: LagHistory | null): MergedLag {
  const { partitions, omittedPartitions } = choosePartitions(stored, live)
  const restartsAtMs = stored?.restartsAtMs ?? []
  const liveSamples = alignSamples(live, partitions)
  const liveFromMs = liveSamples[0]?.atMs ?? Number.POSITIVE_INFINITY
  const olderStoredSamples = alignSamples(stored, partitions).filter(sample => sample.atMs < liveFromMs)
  const allSamples = [...olderStoredSamples, ...liveSamples]
  // A group's lag is unknown before its first commit.
  const firstKnownIndex = allSamples.findIndex(({ lag, lags }) => lag.kind !== 'unknown' || lags.some(it => it !== null))
  const samples = allSamples.slice(Math.max(0, firstKnownIndex))
  const firstOverlappingStored = stored?.samples[olderStoredSamples.length]
  const findGapStart = (previousSample: LagSample, nextSample: LagSample): number | undefined => {
    const gapSinceMs = findGap(previousSample, nextSample, restartsAtMs)
    if (gapSinceMs !== undefined) return gapSinceMs
    const isFirstLive = nextSample === liveSamples[0]
    return isFirstLive && !reachesLive(previousSample, firstOverlappingStored, liveFromMs) ? previousSample.atMs : undefined
  }
  const moments: Moment[] = []
  for (const [at, sample] of samples.entries()) {
    const previousSample = samples[at - 1]
    const gapStartMs = previousSample && findGapStart(previousSample, sample)
    if (gapStartMs !== undefined) moments.push({ atMs: gapStartMs + 1, isGap: true })
    moments.push(sample)
  }
  return {
    partitions,
    restartsAtMs,
    moments,
    ...(omittedPartitions > 0 && { omittedPartitions }),
    ...(stored?.isDownsampled === true && { isDownsampled: true }),
  }
}

/** Returns the start of the gap between two samples, if there is one. */
const findGap = (previousSample: LagSample, nextSample: LagSample, restartsAtMs: readonly number[]): number | undefined =>
  restartsAtMs.some(atMs => atMs > previousSample.atMs && atMs <= nextSample.atMs) ? previousSample.atMs : nextSample.gapSinceMs

/**
 * Whether the stored history continues without a gap from `lastStored` to the live samples. If a later stored sample exists, it
 * says whether a gap began before them. Otherwise the distance in time decides.
 */
const reachesLive = (lastStored: LagSample, nextStored: LagSample | undefined, liveFromMs: number): boolean =>
  nextStored === undefined ? liveFromMs - lastStored.atMs <= storedGapMs : (nextStored.gapSinceMs ?? liveFromMs) >= liveFromMs

/**
 * Returns the group's current partitions. If they are too many to copy into every stored sample, it returns those with the
 * highest peak lag, and counts the others as omitted.
 */
function choosePartitions(stored: LagHistory | null, live: LagHistory | null) {
  if (live === null || live.partitions.length === 0)
    return { partitions: stored?.partitions ?? [], omittedPartitions: stored?.omittedPartitions ?? 0 }
  const omittedPartitions = live.omittedPartitions ?? 0
  if (stored === null || live.partitions.length <= countPartitionsAllowed(stored.samples.length))
    return { partitions: live.partitions, omittedPartitions }
  const storedPeaks = new Map(
    findPartitionPeaks(stored).map((peak, at) => [partitionName(stored.partitions[at] as Partition), peak]),
  )
  const peaks = findPartitionPeaks(live).map((peak, at) =>
    Math.max(peak, storedPeaks.get(partitionName(live.partitions[at] as Partition)) ?? 0),
  )
  const partitions = selectPartitions(peaks, stored.samples.length).flatMap(at => live.partitions[at] ?? [])
  return { partitions, omittedPartitions: omittedPartitions + live.partitions.length - partitions.length }
}

/** Reorders each sample's lags to match the given partitions. */
function alignSamples(history: LagHistory | null, partitions: LagHistory['partitions']): readonly LagSample[] {
  if (history === null || history.partitions === partitions) return history?.samples ?? []
  const positions = new Map(history.partitions.map(({ topic, partition }, at) => [`${topic}/${partition}`, at]))
  const sourceIndexes = partitions.map(({ topic, partition }) => positions.get(`${topic}/${partition}`))
  const hasSameOrder =
    sourceIndexes.length === history.partitions.length && sourceIndexes.every((sourceIndex, at) => sourceIndex === at)
  if (hasSameOrder) return history.samples
  return history.samples.map(sample => ({
    ...sample,
    lags: sourceIndexes.map(sourceIndex => (sourceIndex === undefined ? null : (sample.lags[sourceIndex] ?? null))),
  }))
}

/** Samples that are closer together than this give no meaningful rate. */
const growthSecondsMin = 2

/** Computes each partition's lag growth in records per second over roughly the last `windowMs`, or null where unknown. */
export function computePartitionGrowth(history: LagHistory | null, windowMs = 30_000): ReadonlyMap<string, number | null> {
  const samples = history?.samples ?? []
  const lastSample = samples.at(-1)
  if (history === null || lastSample === undefined) return new Map()
  const firstSample = samples.find(sample => sample.atMs >= lastSample.atMs - windowMs) ?? lastSample
  const seconds = (lastSample.atMs - firstSample.atMs) / 1_000
  return new Map(
    history.partitions.map(({ topic, partition }, at) => {
      const firstLag = firstSample.lags[at] ?? null
      const lastLag = lastSample.lags[at] ?? null
      const isUnknown = seconds < growthSecondsMin || firstLag === null || lastLag === null
      return [`${topic}/${partition}`, isUnknown ? null : (lastLag - firstLag) / seconds]
    }),
  )
}

/** Returns indexes into `partitions`, sorted by peak lag within the range, highest first. */
export function rankPartitionsByLag({ partitions, moments }: MergedLag, { fromMs, toMs }: TimeRange): readonly number[] {
  const peakLags = new Float64Array(partitions.length)
  for (const moment of moments) {
    if ('isGap' in moment || moment.atMs < fromMs || moment.atMs > toMs) continue
    for (let at = 0; at < peakLags.length; at += 1) peakLags[at] = Math.max(peakLags[at] ?? 0, moment.lags[at] ?? 0)
  }
  return [...partitions.keys()].sort((a, b) => (peakLags[b] ?? 0) - (peakLags[a] ?? 0))
}
