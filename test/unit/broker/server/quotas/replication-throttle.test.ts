import { resourceTypes } from '../../../../../broker-core/kafka/model/config-values.ts'
import { describe, expect, it } from 'vitest'
import { configNameProblem, configsProblem } from '../../../../../broker-core/broker/controller/config-rules.ts'
import { Rate } from '../../../../../broker-core/broker/server/quotas/rate.ts'
import { ReplicationThrottle, throttledPartitions } from '../../../../../broker-core/broker/server/quotas/replication-throttle.ts'
import { imageOf } from '../../../../helpers/data/metadata-images.ts'

describe('LEAD-12: throttled replicas', () => {
  it.each([
    ['', []],
    ['none', []],
    ['0:1,1:2, 2:1', [0, 2]],
    ['0:2', []],
    ['0:11', []],
  ])('%j on broker 1', (text, expected) => {
    expect([...(throttledPartitions(text, 1) as Set<number>)]).toEqual(expected)
  })

  it('a star stands for all', () => {
    expect(throttledPartitions('*', 1)).toBe('all')
  })
})

type Settings = Readonly<Record<string, Readonly<Record<string, string>>>>
const configsOf = (settings: Settings) =>
  new Map(Object.entries(settings).map(([key, values]) => [key, new Map(Object.entries(values))]))

function throttle(side: 'leader' | 'follower', first: Settings) {
  let image = imageOf([], { configs: configsOf(first) })
  const clock = { nowMs: 0 }
  const layers = { nodeId: 1, given: new Map<string, string>(), image: () => image }
  return {
    clock,
    limit: new ReplicationThrottle(side, layers, () => clock.nowMs),
    set(settings: Settings) {
      image = imageOf([], { configs: configsOf(settings) })
    },
  }
}

describe('LEAD-12: one side of a broker', () => {
  const rate = (name: string, value: string) => ({ [`${resourceTypes.broker}:1`]: { [name]: value } })

  it('is not limited without a rate, or with that of the other side', () => {
    expect(throttle('leader', {}).limit.isOn).toBe(false)
    expect(throttle('leader', rate('follower.replication.throttled.rate', '1000')).limit.isOn).toBe(false)
    expect(throttle('follower', rate('follower.replication.throttled.rate', '1000')).limit.isOn).toBe(true)
  })

  it('covers the partitions in its own list, as it is now', () => {
    const { limit, set } = throttle('leader', {
      '2:t': { 'leader.replication.throttled.replicas': '0:1,1:2', 'follower.replication.throttled.replicas': '*' },
    })
    expect([0, 1, 2].map(partition => limit.covers('t', partition))).toEqual([true, false, false])
    expect(limit.covers('u', 0)).toBe(false)
    set({ '2:t': { 'leader.replication.throttled.replicas': '*' } })
    expect(limit.covers('t', 7)).toBe(true)
    set({})
    expect(limit.covers('t', 0)).toBe(false)
  })

  it('allows one second at first, nothing after that is used, and never more than one second', () => {
    const { clock, limit, set } = throttle('leader', rate('leader.replication.throttled.rate', '1000'))
    expect(limit.roomBytes()).toBe(1000)
    limit.took(1500)
    expect(limit.roomBytes()).toBe(-500)
    clock.nowMs = 1500
    expect(limit.roomBytes()).toBe(0)
    clock.nowMs = 1800
    expect(limit.roomBytes()).toBeCloseTo(300)
    clock.nowMs = 9000
    expect(limit.roomBytes()).toBe(1000)
    set(rate('leader.replication.throttled.rate', '0'))
    expect(limit.roomBytes()).toBeLessThanOrEqual(0)
  })

  it('its rate is a number of at least 0 that can change while brokers run', () => {
    const problem = (value: string) =>
      configsProblem(resourceTypes.broker, new Map([['leader.replication.throttled.rate', value]]))
    expect(configNameProblem(resourceTypes.broker, 'follower.replication.throttled.rate')).toBeUndefined()
    expect(problem('0')).toBeUndefined()
    expect(problem('-1')).toContain('at least 0')
    expect(problem('fast')).toContain('Not a number')
  })
})

it('QUO-03: a rate since the first sample is measured over at least a second', () => {
  const rate = new Rate('since-first')
  rate.record(500, 0)
  expect(rate.perSecond(10)).toBe(500)
  expect(rate.perSecond(2000)).toBe(250)
})
