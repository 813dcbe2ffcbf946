import { expect, it } from 'vitest'
import { PollingLeases } from '../../../src-main/sampling/polling/polling-leases.ts'

it('a script that calls every few minutes keeps a cluster in use, even after a window has closed', () => {
  let nowMs = 0
  const leases = new PollingLeases(() => nowMs)
  leases.hold('production', 'cli')()
  leases.hold('production', 'ui')()
  nowMs = 600_000
  expect(leases.isHeld('production')).toBe(true)
  nowMs = 900_000
  expect(leases.isHeld('production')).toBe(false)
})
