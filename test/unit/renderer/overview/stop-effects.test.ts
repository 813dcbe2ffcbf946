import { expect, it } from 'vitest'
import { describeStopEffects } from '../../../../src-renderer/features/overview/broker-actions.ts'

const broker = (brokerId: number, state: 'running' | 'stopped' = 'running', soleLeaderCount = 0) => ({
  brokerId,
  leaderCount: 5,
  soleLeaderCount,
  local: { state, isVoter: true },
})
const takeOver = 'other replicas will take over'

it.each([
  ['Kill', [broker(1), broker(2), broker(3)], [takeOver]],
  ['Kill', [broker(1, 'running', 2), broker(2), broker(3)], ['2 of them have no other in-sync replica']],
  [
    'Kill',
    [broker(1), broker(2), broker(3, 'stopped')],
    ['1 of 3 voters there will be no controller', 'no other broker can take over'],
  ],
  ['Stop', [broker(1), broker(2), broker(3, 'stopped')], ['there will be no controller', takeOver]],
  ['Stop', [broker(1), broker(2, 'stopped'), broker(3, 'stopped')], ['No other broker is running']],
] as const)('promises only what will happen: %s %#', (verb, all, parts: readonly string[]) => {
  const text = describeStopEffects(verb, all[0], all).join(' ')
  for (const part of parts) expect(text).toContain(part)
  expect(text.includes(takeOver)).toBe(parts.includes(takeOver))
})
