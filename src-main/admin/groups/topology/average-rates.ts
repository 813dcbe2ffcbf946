// Averages the produce rates of a Kafka Streams application's topics. Streams flushes its caches when it commits, so a topic downstream of
// a store gets its records in bursts: 300 records every 30 s should be shown as 10 per second, not as 0 between the bursts.
import type { TopicRates } from '../../../contract/views/topics.ts'

/** Covers two commits at Streams' default interval of 30 s. It is also a multiple of the usual shorter intervals. */
const defaultWindowMs = 60_000
/** Above this commit interval, the window is two intervals long. The margin over the default of 30 s allows for measuring errors. */
const longCommitIntervalMs = 40_000

/**
 * Returns the average rate of each topic that has traffic, or undefined until there are two samples. In the input, a topic's `perSecond[n]`
 * is its rate between sample n - 1 and sample n.
 */
export function averageTopicRates(
  rates: TopicRates,
  commitIntervalMs: number,
): { readonly windowMs: number; readonly perSecond: ReadonlyMap<string, number> } | undefined {
  const { atMs: sampleTimesMs, topics } = rates
  const endMs = sampleTimesMs.at(-1)
  if (endMs === undefined || sampleTimesMs.length < 2) return undefined
  const fullWindowMs = commitIntervalMs > longCommitIntervalMs ? 2 * commitIntervalMs : defaultWindowMs
  // The idle time before an application started would lower its averages.
  const startMs = Math.max(endMs - fullWindowMs, findTrafficStartMs(rates) ?? endMs)
  const windowMs = endMs - startMs
  if (windowMs <= 0) return undefined
  // Each sample is weighted by the share of the window that lies between it and the previous sample.
  const weights = sampleTimesMs.map((sampleMs, index) => {
    const previousSampleMs = sampleTimesMs[index - 1] ?? sampleMs
    return Math.max(0, sampleMs - Math.max(startMs, previousSampleMs)) / windowMs
  })
  const average = (perSecond: readonly number[]) => perSecond.reduce((sum, rate, index) => sum + rate * (weights[index] ?? 0), 0)
  return { windowMs, perSecond: new Map(topics.map(it => [it.topic, average(it.perSecond)])) }
}

/** Returns the time of the last sample before any topic had traffic, or of the first sample if there is no such start. */
function findTrafficStartMs({ atMs: sampleTimesMs, topics }: TopicRates): number | undefined {
  const firstBusyIndex = sampleTimesMs.findIndex((_, index) => topics.some(it => (it.perSecond[index] ?? 0) > 0))
  return firstBusyIndex > 0 ? sampleTimesMs[firstBusyIndex - 1] : sampleTimesMs[0]
}
