import type { ConsumerLabItem, TimedConsumerLabEvent, OwnerChange } from '../../../../src-main/contract/views/lab-consumer.ts'
import type { ChartPoint } from '../../../charts/series.ts'

/** The strips show the last minute. */
export const stripMs = 60_000
const newsMax = 40
const pointEveryMs = 500

/** A period during which a partition was consumed by one member, or by none. */
export interface OwnershipPeriod {
  readonly fromMs: number
  /** Null while the period is ongoing. */
  readonly toMs: number | null
  readonly member: number | null
}

/** The accumulated state of a run. */
export interface RunHistory {
  /** The latest item from the stream. */
  readonly item: ConsumerLabItem
  /** Each partition's periods, in time order. Unchanged strips keep their identity, so that they don't re-render. */
  readonly strips: readonly (readonly OwnershipPeriod[])[]
  /** The total lag over the last minute, sampled twice a second. */
  readonly lag: readonly ChartPoint[]
  /** Newest first. */
  readonly news: readonly TimedConsumerLabEvent[]
}

export function appendItem(before: RunHistory | undefined, item: ConsumerLabItem): RunHistory {
  const strips = before?.strips ?? item.partitions.map(() => [{ fromMs: 0, toMs: null, member: null }])
  return {
    item,
    lag: withLag(before?.lag ?? [], item),
    strips: item.changes.length === 0 ? strips : applyChanges(strips, item.changes, item.atMs),
    news: item.news.length === 0 ? (before?.news ?? []) : [...item.news.toReversed(), ...(before?.news ?? [])].slice(0, newsMax),
  }
}

function withLag(points: RunHistory['lag'], { atMs, partitions }: ConsumerLabItem): RunHistory['lag'] {
  if (atMs - (points.at(-1)?.atMs ?? -pointEveryMs) < pointEveryMs) return points
  const value = partitions.reduce((sum, { lag }) => sum + lag, 0)
  return [...points.filter(point => point.atMs >= atMs - stripMs - pointEveryMs), { atMs, value }]
}

function applyChanges(strips: RunHistory['strips'], changes: readonly OwnerChange[], nowMs: number): RunHistory['strips'] {
  const isInView = ({ toMs }: OwnershipPeriod) => toMs === null || toMs >= nowMs - 2 * stripMs
  return strips.map((strip, partition) => {
    const own = changes.filter(change => change.partition === partition)
    return own.length === 0 ? strip : own.reduce(withChange, strip).filter(isInView)
  })
}

function withChange(strip: readonly OwnershipPeriod[], { atMs, member }: OwnerChange): readonly OwnershipPeriod[] {
  const last = strip.at(-1)
  if (last === undefined) return [{ fromMs: atMs, toMs: null, member }]
  if (last.member === member) return strip
  return [...strip.slice(0, -1), { ...last, toMs: atMs }, { fromMs: atMs, toMs: null, member }]
}
