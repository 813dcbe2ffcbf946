import { expect, it } from 'vitest'
import { nodeTimers } from '../../../broker-core/kafka/env/node/timers.ts'
import { repeatEvery } from '../../../src-main/base/scheduling/time.ts'

const countTimersKeepingAlive = (): number => process.getActiveResourcesInfo().filter(resource => resource === 'Timeout').length

it('periodic work does not keep the process alive, unlike an ordinary timer', () => {
  const before = countTimersKeepingAlive()
  const stopRepeating = repeatEvery(nodeTimers, 60_000, () => undefined)
  const withPeriodic = countTimersKeepingAlive()
  const cancel = nodeTimers.after(60_000, () => undefined)
  const withOrdinary = countTimersKeepingAlive()
  stopRepeating()
  cancel()
  expect([withPeriodic, withOrdinary]).toEqual([before, before + 1])
})
