import { expect, it } from 'vitest'
import { levelsOf, staged } from './client-stage.ts'

const mixed = ['risk mixed-subscriptions']

it.each([
  ['consumer-billing-1', 'consumer-billing-2', 5_000, ['refunds'], []],
  ['consumer-billing-1', 'consumer-billing-1', 0, ['refunds'], mixed],
  ['shop-0', 'shop-0', 5_000, ['refunds'], []],
  ['shop-0', 'audit-0', 0, ['refunds'], mixed],
  ['rdkafka', 'rdkafka', 0, ['refunds'], []],
  ['rdkafka', 'rdkafka', 5_000, ['refunds'], mixed],
  ['shop', 'shop', 0, [], ['problem unread-subscription']],
])(
  '%s consumes orders, and %s subscribes to refunds %i ms later and is assigned %j',
  (firstId, secondId, delayMs, given, expected) => {
    const s = staged()
    const first = s.start(firstId).join()
    s.pass(delayMs)
    const second = s.start(secondId).join({ topics: ['refunds'], given })
    s.repeat(5, 1_000, () => [first.beat(), second.beat()])
    expect(levelsOf(s)).toEqual(expected)
  },
)
