import { describe, expect, it } from 'vitest'
import type { Clock, Timers } from '../../broker-core/kafka/env/clock.ts'
import { nodeClock } from '../../broker-core/kafka/env/node/clock.ts'
import { sharedTimers } from '../../broker-core/kafka/env/node/shared-timers.ts'
import { nodeTimers } from '../../broker-core/kafka/env/node/timers.ts'
import { createSimProcess, createSimTime, simClock, simTimers } from '../helpers/simulation/sim-clock.ts'

interface Fixture {
  readonly clock: Clock
  readonly timers: Timers
  until(condition: () => boolean): Promise<void>
}

function createNodeFixture(): Fixture {
  return {
    clock: nodeClock,
    timers: nodeTimers,
    async until(condition) {
      while (!condition()) await new Promise(resolve => setImmediate(resolve))
    },
  }
}

function createSimFixture(): Fixture {
  const time = createSimTime()
  return {
    clock: simClock(time),
    timers: simTimers(time, createSimProcess('p', time)),
    async until(condition) {
      if (!(await time.run(60_000, condition))) throw new Error('nothing more happens')
    },
  }
}

for (const [name, fixture] of [
  ['node', createNodeFixture],
  ['shared', () => ({ ...createNodeFixture(), timers: sharedTimers })],
  ['simulated', createSimFixture],
] as const) {
  describe(`Clock and Timers: ${name}`, () => {
    it('a timer fires once, not before its delay by the monotonic clock', async () => {
      const { clock, timers, until } = fixture()
      for (const delayMs of [0, 1, 2.5, 10.2, 20]) {
        const startMs = clock.monotonicMs()
        let fired = 0
        timers.after(delayMs, () => fired++)
        await until(() => fired > 0)
        expect(clock.monotonicMs() - startMs).toBeGreaterThanOrEqual(delayMs)
        expect(fired).toBe(1)
      }
    })

    it('timers fire in the order of their delays; a cancelled one never does, and cancelling again does nothing', async () => {
      const { timers, until } = fixture()
      const fired: string[] = []
      timers.after(30, () => fired.push('late'))
      timers.after(5, () => fired.push('early'))
      const cancel = timers.after(10, () => fired.push('cancelled'))
      cancel()
      cancel()
      await until(() => fired.includes('late'))
      expect(fired).toEqual(['early', 'late'])
    })

    it('of many timers, those that were not cancelled fire once each, with equal delays in the order in which they were set', async () => {
      const { timers, until } = fixture()
      const delayOf = (id: number) => (id * 7919) % 23
      const fired: number[] = []
      const cancels = Array.from({ length: 600 }, (_, id) => timers.after(delayOf(id), () => fired.push(id)))
      const wanted = [...cancels.keys()].filter(id => id % 3 !== 0)
      for (const [id, cancel] of cancels.entries()) if (id % 3 === 0) cancel()
      await until(() => fired.length >= wanted.length)
      expect(fired.toSorted((one, other) => one - other)).toEqual(wanted)
      // Node's own timers may be a fraction early, and are then set again.
      if (name !== 'node') expect(fired.filter(id => delayOf(id) === 5)).toEqual(wanted.filter(id => delayOf(id) === 5))
    })

    it('the promises of a timer run before the next timer', async () => {
      const { timers, until } = fixture()
      const order: string[] = []
      timers.after(1, () => void Promise.resolve().then(async () => order.push(await Promise.resolve('promise'))))
      timers.after(2, () => order.push('next'))
      for (const endMs = performance.now() + 3; performance.now() < endMs; );
      await until(() => order.length === 2)
      expect(order).toEqual(['promise', 'next'])
    })

    it('soon runs after the current turn and its promises, and can be cancelled', async () => {
      const { timers, until } = fixture()
      const order: string[] = []
      timers.soon(() => order.push('soon'))
      timers.soon(() => order.push('never'))()
      void Promise.resolve().then(() => order.push('promise'))
      order.push('now')
      await until(() => order.includes('soon'))
      expect(order).toEqual(['now', 'promise', 'soon'])
    })

    it('the wall clock counts whole milliseconds since 1970', () => {
      const { clock } = fixture()
      expect(Number.isInteger(clock.nowMs())).toBe(true)
      expect(clock.nowMs()).toBeGreaterThan(Date.UTC(2025, 0))
    })
  })
}
