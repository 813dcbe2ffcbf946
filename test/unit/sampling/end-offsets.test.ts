import { expect, it } from 'vitest'
import { type ClusterMetadata, noMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { createEndOffsets } from '../../../src-main/sampling/end-offsets.ts'

const partitionOf = (partition: number) => ({
  partition,
  leaderId: 1,
  leaderEpoch: 0,
  replicas: [1],
  isr: [1],
  offlineReplicas: [],
  error: 'NONE' as const,
})
const cluster: ClusterMetadata = {
  ...noMetadata,
  topics: new Map([
    ['orders', { name: 'orders', topicId: 't', isInternal: false, error: 'NONE', partitions: [partitionOf(0), partitionOf(1)] }],
  ]),
}

it('an end offset that is reported one round late, or a recreated topic, does not count as growth', () => {
  const book = createEndOffsets()
  const round = (atMs: number, ends: Readonly<Record<string, number>>) =>
    book.add(atMs, cluster, new Map(Object.entries(ends)), [])
  round(0, { 'orders/0': 100 })
  round(1_000, { 'orders/0': 110, 'orders/1': 1_000_000 })
  expect(book.topicRate('orders')).toBe(10)
  round(2_000, { 'orders/0': 5, 'orders/1': 0 })
  expect(book.topicRate('orders')).toBe(5)
  round(3_000, { 'orders/0': 25, 'orders/1': 0 })
  expect(book.topicRate('orders')).toBe(10)
  expect(book.total()).toBe(10)
})

it('does not count the offsets that an imported slice skips', () => {
  const book = createEndOffsets()
  const round = (second: number, end: number) => book.add(second * 1_000, cluster, new Map([['orders/0', end]]), [])
  round(0, 0)
  const resume = book.ignoreGrowth(['orders'])
  round(1, 1_000_000)
  resume()
  round(2, 1_000_000)
  round(3, 2_000_000)
  expect(book.total()).toBe(0)
  round(4, 2_000_030)
  expect(book.total()).toBe(10)
})

it('does not count offset commits as produced records', () => {
  const commits = {
    name: '__consumer_offsets',
    topicId: 'c',
    isInternal: true,
    error: 'NONE' as const,
    partitions: [partitionOf(0)],
  }
  const withCommits = { ...cluster, topics: new Map([...cluster.topics, [commits.name, commits]]) }
  const book = createEndOffsets()
  for (const second of [0, 1])
    book.add(
      second * 1_000,
      withCommits,
      new Map(Object.entries({ 'orders/0': 10 * second, '__consumer_offsets/0': 7 * second })),
      [],
    )
  expect([book.total(), book.topicRate(commits.name)]).toEqual([10, 7])
})
