import type { LagHistory, LagItem, LagSample } from '../../../src-main/contract/views/groups.ts'
import { knownRecords } from '../../../src-main/contract/lag.ts'
import { countPartitionsAllowed, findPartitionPeaks, selectPartitions } from '../../../src-main/shared/lag-partitions.ts'
import { storedGapMs } from '../../charts/flow.ts'
import type { TimeRange } from '../../charts/series.ts'
import { partitionName } from '../../common/topics/partition-name.ts'
import { csvCell } from '../../../src-main/shared/csv/csv-cell.ts'

/** Formats one row per sample, with its time both in ISO 8601 and in epoch milliseconds. Gaps are omitted. */
export function formatLagAsCsv({ partitions, moments }: MergedLag): string {
  const head = [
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
  const lines = [head, ...rows].map(cells => cells.map(csvCell).join(','))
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
  const old = alignSamples(stored, partitions).filter(sample => sample.atMs < liveFromMs)
  const all = [...old, ...liveSamples]
  // A group's lag is unknown before its first commit.
  const first = all.findIndex(({ lag, lags }) => lag.kind !== 'unknown' || lags.some(it => it !== null))
  const samples = all.slice(Math.max(0, first))
  const nextStored = stored?.samples[old.length]
  const findGapStart = (before: LagSample, after: LagSample): number | undefined => {
    const gapSinceMs = findGap(before, after, restartsAtMs)
    if (gapSinceMs !== undefined) return gapSinceMs
    const isFirstLive = after === liveSamples[0]
    return isFirstLive && !reachesLive(before, nextStored, liveFromMs) ? before.atMs : undefined
  }
  const moments: Moment[] = []
  for (const [at, sample] of samples.entries()) {
    const before = samples[at - 1]
    const gapStartMs = before && findGapStart(before, sample)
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
const findGap = (before: LagSample, after: LagSample, restartsAtMs: readonly number[]): number | undefined =>
  restartsAtMs.some(atMs => atMs > before.atMs && atMs <= after.atMs) ? before.atMs : after.gapSinceMs

/** Whether the stored history continues without a gap from its sample `last` to the live samples. */
const reachesLive = (last: LagSample, next: LagSample | undefined, liveFromMs: number): boolean =>
  next === undefined ? liveFromMs - last.atMs <= storedGapMs : (next.gapSinceMs ?? liveFromMs) >= liveFromMs

/** The group's current partitions. If they are too many to copy into every stored sample, those with the highest lag. */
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
  const order = partitions.map(({ topic, partition }) => positions.get(`${topic}/${partition}`))
  if (order.length === history.partitions.length && order.every((from, at) => from === at)) return history.samples
  return history.samples.map(sample => ({
    ...sample,
    lags: order.map(from => (from === undefined ? null : (sample.lags[from] ?? null))),
  }))
}

/** Computes each partition's lag growth in records per second over roughly the last `windowMs`, or null where unknown. */
export function computePartitionGrowth(history: LagHistory | null, windowMs = 30_000): ReadonlyMap<string, number | null> {
  const samples = history?.samples ?? []
  const last = samples.at(-1)
  if (history === null || last === undefined) return new Map()
  const first = samples.find(sample => sample.atMs >= last.atMs - windowMs) ?? last
  const seconds = (last.atMs - first.atMs) / 1_000
  return new Map(
    history.partitions.map(({ topic, partition }, at) => {
      const from = first.lags[at] ?? null
      const to = last.lags[at] ?? null
      const isUnknown = seconds < 2 || from === null || to === null
      return [`${topic}/${partition}`, isUnknown ? null : (to - from) / seconds]
    }),
  )
}

/** Returns indexes into `partitions`, sorted by peak lag within the range, highest first. */
export function rankPartitionsByLag({ partitions, moments }: MergedLag, { fromMs, toMs }: TimeRange): readonly number[] {
  const greatest = new Float64Array(partitions.length)
  for (const moment of moments) {
    if ('isGap' in moment || moment.atMs < fromMs || moment.atMs > toMs) continue
    for (let at = 0; at < greatest.length; at += 1) greatest[at] = Math.max(greatest[at] ?? 0, moment.lags[at] ?? 0)
  }
  return [...partitions.keys()].sort((a, b) => (greatest[b] ?? 0) - (greatest[a] ?? 0))
}
