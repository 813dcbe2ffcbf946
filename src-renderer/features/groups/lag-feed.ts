// Prepares a group's lag samples for its chart and for export. They have three sources: the live feed, which streams new samples
// while the page is open, the stored history, and the rebuilt past. `mergeLagHistory` joins them into a list of moments.
// A moment is a sample, or marks a gap in which nothing was sampled. In a sample, `lags[i]` is the lag of `partitions[i]` of its history.
import type { LagHistory, LagItem, LagSample } from '../../../src-main/contract/views/groups.ts'
import { knownRecords } from '../../../src-main/contract/lag.ts'
import type { TimeRange } from '../../charts/series.ts'
import { partitionName } from '../../common/topics/partition-name.ts'
import { csvCell } from '../../../src-main/shared/csv/csv-cell.ts'
import type { SkippedRecords } from '../../../src-main/contract/views/past-lag.ts'
import { fillGaps, omitSkipRates } from '../../../src-main/shared/past-lag.ts'
import { joinLagSamples, toLagMoments, type LagMoment } from './lag-moments.ts'
import { alignLagSamples, chooseMergedPartitions } from './merged-partitions.ts'

/** Beyond this many live samples, the oldest are dropped. */
export const feedSamplesMax = 900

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
  const samples = [...feed.history.samples, item.sample].slice(-feedSamplesMax)
  return { history: { ...feed.history, samples }, problem: null }
}

export interface MergedLag extends Omit<LagHistory, 'group' | 'samples'> {
  /** The samples, and a marker (`isGap`) for each gap, in time order. Each sample's lags are in the order of `partitions`. */
  readonly moments: readonly LagMoment[]
}

/** Live samples take precedence over stored ones, and rebuilt ones only fill the gaps. */
export function mergeLagHistory(
  stored: LagHistory | null,
  live: LagHistory | null,
  rebuilt: LagHistory | null = null,
  skips: readonly SkippedRecords[] = [],
): MergedLag {
  const { partitions, omittedPartitions } = chooseMergedPartitions(stored, live)
  const restartsAtMs = stored?.restartsAtMs ?? []
  const storedSamples = alignLagSamples(stored, partitions)
  const liveSamples = alignLagSamples(live, partitions)
  const sampled: LagHistory = {
    group: '',
    partitions,
    restartsAtMs,
    samples: joinLagSamples(storedSamples, liveSamples, restartsAtMs),
    ...(omittedPartitions > 0 && { omittedPartitions }),
    ...(stored?.isDownsampled === true && { isDownsampled: true }),
  }
  const { group: _, samples, ...merged } = rebuilt === null ? sampled : fillGaps(omitSkipRates(sampled, skips), rebuilt)
  return { ...merged, moments: toLagMoments(samples) }
}

/** Samples that are closer together than this give no meaningful rate. */
const growthSecondsMin = 2

/** Maps each `topic/partition` to its lag growth in records per second over roughly the last `windowMs`, or to null if unknown. */
export function computePartitionGrowth(history: LagHistory | null, windowMs = 30_000): ReadonlyMap<string, number | null> {
  const samples = history?.samples ?? []
  const lastSample = samples.at(-1)
  if (history === null || lastSample === undefined) return new Map()
  const firstSample = samples.find(sample => sample.atMs >= lastSample.atMs - windowMs) ?? lastSample
  const seconds = (lastSample.atMs - firstSample.atMs) / 1_000
  return new Map(
    history.partitions.map(({ topic, partition }, index) => {
      const firstLag = firstSample.lags[index] ?? null
      const lastLag = lastSample.lags[index] ?? null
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
    for (let index = 0; index < peakLags.length; index += 1)
      peakLags[index] = Math.max(peakLags[index] ?? 0, moment.lags[index] ?? 0)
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
    'lag_ms_at_least',
    'source',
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
  sample.lagMsAtLeast ?? null,
  sample.isRebuilt === true ? 'rebuilt' : 'sampled',
]

export function formatLagAsJson(group: string, { moments, ...history }: MergedLag): string {
  const samples = moments.filter(moment => !('isGap' in moment))
  return `${JSON.stringify({ group, ...history, samples }, null, 1)}\n`
}
