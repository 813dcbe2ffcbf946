import { expect, it } from 'vitest'
import type { ClusterMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { ClusterOffsets } from '../../../src-main/sampling/cluster-offsets.ts'
import { describeCluster, describeTopic } from '../../helpers/fakes/fake-probe.ts'

const orders = describeTopic('orders', [1, 2])

function track(cluster: ClusterMetadata = describeCluster([orders], [1, 2])) {
  const offsets = new ClusterOffsets()
  offsets.setMetadata(cluster)
  const poll = (
    second: number,
    ends: Readonly<Record<string, readonly number[]>>,
    requestNumber = offsets.nextRequestNumber(),
  ) => {
    const atMs = second * 1_000
    offsets.addEnds({ atMs, monotonicMs: atMs, requestNumber, ends: new Map(Object.entries(ends)), wasQueuedSince: () => true })
    return offsets.sumRates(atMs)
  }
  return { offsets, poll, rate: (topic = 'orders') => offsets.topics.get(topic)?.rate }
}

it('an end offset that is reported one poll late, or a recreated topic, does not count as growth', () => {
  const { poll, rate } = track()
  poll(0, { orders: [100, Number.NaN] })
  poll(1, { orders: [110, 1_000_000] })
  expect(rate()).toBe(10)
  poll(2, { orders: [5, 0] })
  expect(rate()).toBe(5)
  expect(poll(3, { orders: [25, 0] }).total).toBe(10)
  expect(rate()).toBe(10)
})

it('does not count the offsets that an imported slice skips', () => {
  const { offsets, poll } = track()
  poll(0, { orders: [0, 0] })
  const resume = offsets.ignoreGrowth(['orders'])
  poll(1, { orders: [1_000_000, 0] })
  resume()
  poll(2, { orders: [1_000_000, 0] })
  expect(poll(3, { orders: [2_000_000, 0] }).total).toBe(0)
  expect(poll(4, { orders: [2_000_030, 0] }).total).toBe(10)
})

it('does not count offset commits as produced records', () => {
  const { poll, rate } = track(describeCluster([orders, describeTopic('__consumer_offsets', [1], true)]))
  poll(0, { orders: [0, 0], __consumer_offsets: [0] })
  expect(poll(1, { orders: [10, 0], __consumer_offsets: [7] }).total).toBe(10)
  expect(rate('__consumer_offsets')).toBe(7)
})

it('reports no rate for an unresponsive broker, rather than zero', () => {
  const { poll, rate } = track()
  poll(0, { orders: [0, 0] })
  expect(poll(1, { orders: [5, Number.NaN] }).brokers).toMatchObject([{ brokerId: 1, recordsInPerSecond: 5 }])
  poll(2, { orders: [Number.NaN, Number.NaN] })
  expect(rate()).toBeNull()
})

it('counts a topic with its last rate while it waits for its turn', () => {
  const { poll } = track(describeCluster([orders, describeTopic('payments', [1])]))
  poll(0, { orders: [0, 0], payments: [0] })
  poll(300, { orders: [300, 0], payments: [600] })
  expect(poll(301, { orders: [301, 0] }).total).toBeCloseTo(3)
})

it('drops a response that a later request has overtaken', () => {
  const { offsets, poll } = track()
  const early = offsets.nextRequestNumber()
  poll(0, { orders: [9, 9] })
  poll(1, { orders: [5, 5] }, early)
  expect(offsets.end({ topic: 'orders', partition: 0 })).toBe(9)
})
