import { expect, it } from 'vitest'
import { feed } from '../../../src-main/base/scheduling/watch.ts'
import type { TimelineView } from '../../../src-main/monitoring/timeline/timeline.ts'
import { watchRebalances } from '../../../src-main/monitoring/timeline/group-events.ts'
import type { NoticedRebalance } from '../../../src-main/sampling/groups/rebalance-tracker.ts'

it('lists each rebalance once, also after other groups have pushed some out of the sampler', async () => {
  const rebalances = feed<NoticedRebalance>(2)
  const times = [10, 20, 30, 40]
  for (const atMs of times) rebalances.push({ id: atMs, atMs, group: 'billing' } as NoticedRebalance)
  const events = times.map(atMs => ({ id: atMs, atMs, untilMs: null, text: '' }))
  const timeline = { window: () => Promise.resolve({ events }) } as unknown as TimelineView
  const { signal } = new AbortController()
  const { value } = await watchRebalances({ rebalances, startedAtMs: 5, stopped: signal }, timeline, 'billing', signal).next()
  expect((value ?? []).map(it => it.id)).toEqual([-10, -20, -30, 40])
})
