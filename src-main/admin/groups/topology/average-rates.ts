import type { TopicRates } from '../../../contract/views/topics.ts'

/** Two of Streams' default commit intervals. It is also a whole multiple of most shorter ones. */
const usualWindowMs = 60_000
/** Commit intervals up to this length use the usual window. The limit allows for a default interval of 30 s being measured too long. */
const usualIntervalMaxMs = 40_000

/**
 * Returns the average produce rate of each topic. Streams flushes its caches when it commits, so a topic downstream of a store gets its
 * records in bursts: 300 records every 30 s should be shown as 10 per second, not as 0 between the bursts.
 *
 * The window is `usualWindowMs` or two long commit intervals, but starts no earlier than the first traffic. A *step* is the time between
 * two samples: `perSecond[n]` is the rate in the step that ends at `atMs[n]`. Returns undefined until there are two samples. Idle topics
 * are left out.
 */
export function averageTopicRates(
  { atMs: sampleTimesMs, topics }: TopicRates,
  commitIntervalMs: number,
): { readonly windowMs: number; readonly perSecond: ReadonlyMap<string, number> } | undefined {
  const endMs = sampleTimesMs.at(-1)
  if (endMs === undefined || sampleTimesMs.length < 2) return undefined
  const firstActiveStep = sampleTimesMs.findIndex((_, step) => topics.some(it => (it.perSecond[step] ?? 0) > 0))
  const fullWindowMs = commitIntervalMs > usualIntervalMaxMs ? 2 * commitIntervalMs : usualWindowMs
  const activeSinceMs = sampleTimesMs[Math.max(0, firstActiveStep - 1)] ?? endMs
  const startMs = Math.max(endMs - fullWindowMs, activeSinceMs)
  const windowMs = endMs - startMs
  if (windowMs <= 0) return undefined
  // Each step counts with the share of the window that it covers.
  const weights = sampleTimesMs.map((toMs, step) => {
    const fromMs = Math.max(startMs, sampleTimesMs[step - 1] ?? toMs)
    return Math.max(0, toMs - fromMs) / windowMs
  })
  const average = (rates: readonly number[]) => rates.reduce((sum, rate, step) => sum + rate * (weights[step] ?? 0), 0)
  return { windowMs, perSecond: new Map(topics.map(it => [it.topic, average(it.perSecond)])) }
}
