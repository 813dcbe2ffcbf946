// Covers: src-main/sampling/polling/ src-main/sampling/connection-monitor.ts src-main/api/workbench-monitoring.ts
import { expect, it } from 'vitest'
import { simulateWorkbench } from '../../helpers/simulation/simulated-workbench.ts'

it('another cluster is polled while a window shows it, or with background lag history', () =>
  simulateWorkbench({ brokers: 1 }, async ({ workbench: { call, stream, connection, isPolling }, sleep, env }) => {
    const isPollingAfter = (delayMs: number) => sleep(delayMs).then(isPolling)
    const status = stream('cluster.status', { connection }, new AbortController().signal)[Symbol.asyncIterator]()
    await status.next()
    expect(await isPollingAfter(70_000)).toBe(true)
    await status.return?.()
    expect([await isPollingAfter(30_000), await isPollingAfter(33_000)]).toEqual([true, false])
    await call('connections.update', { connection, backgroundLagHistory: true })
    expect(await isPollingAfter(63_000)).toBe(true)
    // This call would start the sampler too, but only one that has been running has samples from before it.
    const beforeMs = env.clock.nowMs()
    await sleep(5_000)
    const rates = stream('cluster.rates', { connection }, new AbortController().signal)[Symbol.asyncIterator]()
    expect((await rates.next()).value[0].atMs).toBeLessThanOrEqual(beforeMs)
    await rates.return?.()
    // The stored history marks the pause like a restart.
    const history = await call('groups.lagHistory', { connection, group: 'any', fromMs: 0, toMs: null })
    expect(history.restartsAtMs).toHaveLength(2)
  }))
