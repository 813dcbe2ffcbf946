import type { LagHistory, LagItem, LagSample } from '../../../src-main/contract/views/groups.ts'
import { isCaughtUp, knownRecords } from '../../../src-main/contract/lag.ts'
import type { TimeRange } from '../../charts/series.ts'
import { partitionName } from '../../common/topics/partition-name.ts'
import { csvCell } from '../../widgets/table/copy-rows.ts'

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
  const lines = moments.flatMap(moment =>
    'isGap' in moment
      ? []
      : [
          [
            new Date(moment.atMs).toISOString(),
            moment.atMs,
            knownRecords(moment.lag),
            moment.lagMs,
            moment.committedPerSecond,
            moment.appendedPerSecond,
            ...moment.lags,
            moment.lag.kind,
          ],
        ],
  )
  return `${[head, ...lines].map(cells => cells.map(csvCell).join(',')).join('\r\n')}\r\n`
}

export function formatLagAsJson(group: string, { partitions, moments, restartsAtMs }: MergedLag): string {
  const samples = moments.filter(moment => !('isGap' in moment))
  return `${JSON.stringify({ group, partitions, restartsAtMs, samples }, null, 1)}\n`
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

/** A sample, or the start of a gap. */
type Moment = LagSample | { readonly atMs: number; readonly isGap: true }

export interface MergedLag {
  readonly partitions: LagHistory['partitions']
  /** In time order. Each sample's lags are in the order of `partitions`. */
  readonly moments: readonly Moment[]
  readonly restartsAtMs: readonly number[]
}

/** How often the sampler writes to disk. */
const storedEveryMs = 15_000
/** Even with slow responses, the sampler takes a sample at least every two and a half minutes. */
const gapAtLeastMs = 160_000
const gapSteps = 6
const stepsMin = 8

/**
 * Merges stored and live samples; live ones take precedence. Inserts a gap where the sampler reported one, at restarts, and between
 * samples that are unusually far apart. A long interval after a sample without lag is not a gap, because the sampler stores nothing while
 * a group is caught up.
 */
export function mergeLagHistory(stored: LagHistory | null, live: LagHistory | null): MergedLag {
  const partitions = live !== null && live.partitions.length > 0 ? live.partitions : (stored?.partitions ?? [])
  const restartsAtMs = stored?.restartsAtMs ?? []
  const liveSamples = alignSamples(live, partitions)
  const liveFromMs = liveSamples[0]?.atMs ?? Number.POSITIVE_INFINITY
  const old = alignSamples(stored, partitions).filter(sample => sample.atMs < liveFromMs)
  const all = [...old, ...liveSamples]
  // A group's lag is unknown before its first commit.
  const samples = all.slice(
    Math.max(
      0,
      all.findIndex(({ lags }) => lags.some(lag => lag !== null)),
    ),
  )
  const gapMs = Math.max(gapAtLeastMs, gapSteps * estimateIntervalMs(old))
  const moments: Moment[] = []
  for (const [at, sample] of samples.entries()) {
    const before = samples[at - 1]
    if (before !== undefined) moments.push(...fillGap(before, sample, { gapMs, restartsAtMs }))
    moments.push(sample)
  }
  return { partitions, moments, restartsAtMs }
}

function fillGap(
  before: LagSample,
  after: LagSample,
  { gapMs, restartsAtMs }: { readonly gapMs: number; readonly restartsAtMs: readonly number[] },
): readonly Moment[] {
  const zeroAt = (atMs: number): Moment[] => (isCaughtUp(before.lag) && atMs > before.atMs ? [{ ...before, atMs }] : [])
  const isFar = after.atMs - before.atMs > gapMs
  const isRestart = restartsAtMs.some(atMs => atMs > before.atMs && atMs <= after.atMs)
  const gapSinceMs = isRestart || (isFar && !isCaughtUp(before.lag)) ? before.atMs : after.gapSinceMs
  if (gapSinceMs !== undefined) return [...zeroAt(gapSinceMs), { atMs: gapSinceMs + 1, isGap: true }]
  return isFar ? zeroAt(after.atMs - storedEveryMs) : []
}

/** Estimates the typical sample interval, which is longer for downsampled history. Returns 0 if there are too few samples. */
function estimateIntervalMs(samples: readonly LagSample[]): number {
  const steps = samples.slice(1).map((sample, at) => sample.atMs - (samples[at] as LagSample).atMs)
  return steps.length < stepsMin ? 0 : (steps.sort((a, b) => a - b)[steps.length >> 2] ?? 0)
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
      return [`${topic}/${partition}`, seconds < 2 || from === null || to === null ? null : (to - from) / seconds]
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
