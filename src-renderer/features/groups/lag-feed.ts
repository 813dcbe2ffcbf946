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

/** Beyond this many live samples, the oldest are dropped. */
export const liveSamplesMax = 900

export interface LagFeed {
  readonly history: LagHistory | null
  /** Set while sampling is failing. */
  readonly problem: { readonly message: string; readonly atMs: number } | null
}

export const noFeed: LagFeed = { history: null, problem: null }

/** Applies an item of the live stream, which sends the recent history first, and then one sample at a time. */
export function applyLagItem(feed: LagFeed, item: LagItem): LagFeed {
  if (item.kind === 'failure') return { ...feed, problem: { message: item.failure.message, atMs: item.atMs } }
  if (item.kind === 'history') return { history: item.history, problem: null }
  if (feed.history === null) return feed
  const samples = [...feed.history.samples.slice(-(liveSamplesMax - 1)), item.sample]
  return { history: { ...feed.history, samples }, problem: null }
}

/** A sample, or the start of a gap. */
type Moment = LagSample | { readonly atMs: number; readonly isGap: true }

export interface MergedLag extends Omit<LagHistory, 'group' | 'samples'> {
  /** In time order. Each sample's lags are in the order of `partitions`. */
  readonly moments: readonly Moment[]
}

/** Merges stored and live samples, and marks the gaps. Where both cover the same time, the live samples take precedence. */
export function mergeLagHistory(stored: LagHistory | null, live: LagHistory | null): MergedLag {
  const { partitions, omittedPartitions } = choosePartitions(stored, live)
  const restartsAtMs = stored?.restartsAtMs ?? []
  const liveSamples = alignSamples(live, partitions)
  const firstLiveSample = liveSamples[0]
  const liveFromMs = firstLiveSample?.atMs ?? Number.POSITIVE_INFINITY
  const olderStoredSamples = alignSamples(stored, partitions).filter(sample => sample.atMs < liveFromMs)
  const firstUnusedStoredSample = stored?.samples[olderStoredSamples.length]
  // There are three kinds of gap: the app was restarted, the sampler has reported a gap, or the two histories do not meet.
  const findGapStart = (previous: LagSample, next: LagSample): number | undefined => {
    if (hasRestartBetween(previous, next, restartsAtMs)) return previous.atMs
    if (next.gapSinceMs !== undefined) return next.gapSinceMs
    if (next === firstLiveSample && hasGapBeforeLive(previous, firstUnusedStoredSample, liveFromMs)) return previous.atMs
    return undefined
  }
  const samples = dropLeadingUnknown([...olderStoredSamples, ...liveSamples])
  return {
    partitions,
    restartsAtMs,
    moments: insertGaps(samples, findGapStart),
    ...(omittedPartitions > 0 && { omittedPartitions }),
    ...(stored?.isDownsampled === true && { isDownsampled: true }),
  }
}

const hasRestartBetween = (previous: LagSample, next: LagSample, restartsAtMs: readonly number[]): boolean =>
  restartsAtMs.some(atMs => atMs > previous.atMs && atMs <= next.atMs)

/**
 * Whether sampling was interrupted between `lastStored`, the last stored sample that is used, and the first live sample. If the stored
 * history overlaps the live one, `nextStored` is its first unused sample, and says whether a gap preceded it. Otherwise, a long enough
 * interval counts as a gap.
 */
function hasGapBeforeLive(lastStored: LagSample, nextStored: LagSample | undefined, liveFromMs: number): boolean {
  if (nextStored === undefined) return liveFromMs - lastStored.atMs > storedGapMs
  return nextStored.gapSinceMs !== undefined && nextStored.gapSinceMs < liveFromMs
}

/** Drops the samples from before the group's first commit, when its lag was unknown. Keeps all if the lag was never known. */
function dropLeadingUnknown(samples: readonly LagSample[]): readonly LagSample[] {
  const firstKnownIndex = samples.findIndex(({ lag, lags }) => lag.kind !== 'unknown' || lags.some(it => it !== null))
  return firstKnownIndex < 0 ? samples : samples.slice(firstKnownIndex)
}

function insertGaps(
  samples: readonly LagSample[],
  findGapStart: (previous: LagSample, next: LagSample) => number | undefined,
): Moment[] {
  const moments: Moment[] = []
  for (const [index, sample] of samples.entries()) {
    const previousSample = samples[index - 1]
    const gapStartMs = previousSample && findGapStart(previousSample, sample)
    // The extra millisecond puts the gap after the last sample before it.
    if (gapStartMs !== undefined) moments.push({ atMs: gapStartMs + 1, isGap: true })
    moments.push(sample)
  }
  return moments
}

/**
 * Chooses the partitions of the merged history. These are the live history's, or the stored history's if the live one has none.
 * Each stored sample gets a lag for each partition, so the more samples there are, the fewer partitions are allowed. Beyond that limit,
 * the partitions with the highest peak lag are kept, and the others are counted as omitted.
 */
function choosePartitions(stored: LagHistory | null, live: LagHistory | null) {
  if (live === null || live.partitions.length === 0)
    return { partitions: stored?.partitions ?? [], omittedPartitions: stored?.omittedPartitions ?? 0 }
  const omittedPartitions = live.omittedPartitions ?? 0
  if (stored === null || live.partitions.length <= countPartitionsAllowed(stored.samples.length))
    return { partitions: live.partitions, omittedPartitions }
  const selectedIndexes = selectPartitions(findCombinedPeaks(stored, live), stored.samples.length)
  const partitions = selectedIndexes.flatMap(index => live.partitions[index] ?? [])
  return { partitions, omittedPartitions: omittedPartitions + live.partitions.length - partitions.length }
}

/** For each live partition, returns its highest lag in either history. */
function findCombinedPeaks(stored: LagHistory, live: LagHistory): number[] {
  const storedPeaks = findPartitionPeaks(stored)
  const storedPeaksByName = new Map(stored.partitions.map((partition, index) => [partitionName(partition), storedPeaks[index]]))
  const livePeaks = findPartitionPeaks(live)
  return live.partitions.map((partition, index) =>
    Math.max(livePeaks[index] ?? 0, storedPeaksByName.get(partitionName(partition)) ?? 0),
  )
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
