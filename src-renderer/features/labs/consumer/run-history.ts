// Accumulates the stream of the consumer lab, in which the user experiments with a running consumer group, into what its page shows.
// That includes a strip for each partition: a bar along a time axis that shows which member was consuming the partition at each time.
import type { ConsumerLabItem, TimedConsumerLabEvent, OwnerChange } from '../../../../src-main/contract/views/lab-consumer.ts'
import type { ChartPoint } from '../../../charts/series.ts'

/** The strips show the last minute. */
export const stripMs = 60_000
const newsMax = 40
const lagPointIntervalMs = 500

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
  /** The latest events, newest first. */
  readonly news: readonly TimedConsumerLabEvent[]
}

export function appendItem(previous: RunHistory | undefined, item: ConsumerLabItem): RunHistory {
  const strips = previous?.strips ?? item.partitions.map(() => [{ fromMs: 0, toMs: null, member: null }])
  return {
    item,
    lag: appendLagPoint(previous?.lag ?? [], item),
    strips: item.changes.length === 0 ? strips : applyChanges(strips, item.changes, item.atMs),
    news:
      item.news.length === 0 ? (previous?.news ?? []) : [...item.news.toReversed(), ...(previous?.news ?? [])].slice(0, newsMax),
  }
}

function appendLagPoint(points: RunHistory['lag'], { atMs, partitions }: ConsumerLabItem): RunHistory['lag'] {
  // The default makes the first point due at once, because the lab's clock starts at 0.
  const lastPointMs = points.at(-1)?.atMs ?? -lagPointIntervalMs
  if (atMs - lastPointMs < lagPointIntervalMs) return points
  const value = partitions.reduce((sum, { lag }) => sum + lag, 0)
  return [...points.filter(point => point.atMs >= atMs - stripMs - lagPointIntervalMs), { atMs, value }]
}

function applyChanges(strips: RunHistory['strips'], changes: readonly OwnerChange[], nowMs: number): RunHistory['strips'] {
  const isRecent = ({ toMs }: OwnershipPeriod) => toMs === null || toMs >= nowMs - 2 * stripMs
  return strips.map((strip, partition) => {
    const partitionChanges = changes.filter(change => change.partition === partition)
    return partitionChanges.length === 0 ? strip : partitionChanges.reduce(applyChange, strip).filter(isRecent)
  })
}

/** Ends the strip's current period and starts one for the new owner, unless the owner is the same. */
function applyChange(strip: readonly OwnershipPeriod[], { atMs, member }: OwnerChange): readonly OwnershipPeriod[] {
  const last = strip.at(-1)
  if (last === undefined) return [{ fromMs: atMs, toMs: null, member }]
  if (last.member === member) return strip
  return [...strip.slice(0, -1), { ...last, toMs: atMs }, { fromMs: atMs, toMs: null, member }]
}
