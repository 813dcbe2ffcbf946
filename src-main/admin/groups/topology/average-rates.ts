import type { TopicRates } from '../../../contract/views/topics.ts'

/** Two of Streams' default commit intervals. It is also a whole multiple of most shorter ones. */
const usualWindowMs = 60_000
/** The default interval of 30 s is measured as up to this long. */
const usualIntervalMaxMs = 40_000

/**
 * Streams flushes its caches when it commits, so a topic behind a store is idle in between. This averages over two commit intervals, or
 * since the first record if that is more recent. Undefined until two steps have been sampled. Idle topics are left out.
 */
export function averageTopicRates(
  { atMs, topics }: TopicRates,
  commitIntervalMs: number,
): { readonly windowMs: number; readonly perSecond: ReadonlyMap<string, number> } | undefined {
  const endMs = atMs.at(-1)
  if (endMs === undefined || atMs.length < 2) return undefined
  const firstActive = atMs.findIndex((_, step) => topics.some(it => (it.perSecond[step] ?? 0) > 0))
  const wantedMs = commitIntervalMs > usualIntervalMaxMs ? 2 * commitIntervalMs : usualWindowMs
  const activeSinceMs = atMs[Math.max(0, firstActive - 1)] ?? endMs
  const startMs = Math.max(endMs - wantedMs, activeSinceMs)
  const windowMs = endMs - startMs
  if (windowMs <= 0) return undefined
  // Each step counts with the share of the window that it covers.
  const weights = atMs.map((toMs, step) => {
    const fromMs = Math.max(startMs, atMs[step - 1] ?? toMs)
    return Math.max(0, toMs - fromMs) / windowMs
  })
  const average = (rates: readonly number[]) => rates.reduce((sum, rate, step) => sum + rate * (weights[step] ?? 0), 0)
  return { windowMs, perSecond: new Map(topics.map(it => [it.topic, average(it.perSecond)])) }
}
