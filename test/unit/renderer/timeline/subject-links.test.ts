import { expect, it } from 'vitest'
import { routeToHash } from '../../../../src-renderer/navigation/route.ts'
import { subjectLinks } from '../../../../src-renderer/timeline/subject-links.ts'
import { someEvent } from './some-event.ts'

it('links an event to the exact page and position that explains it', () => {
  const linksOf = (fields: Partial<Parameters<typeof someEvent>[0]>) =>
    subjectLinks('local', someEvent({ id: 1, atMs: 1_000, untilMs: 3_000, ...fields })).map(({ name, route }) => [
      name,
      routeToHash(route),
    ])
  const orders = { topic: 'orders', partition: 3 }
  expect([
    linksOf({ kind: 'broker', brokerId: 2 }),
    linksOf({ kind: 'election', ...orders, brokerId: 1 }),
    linksOf({ kind: 'retention', ...orders, offset: 88_000 }),
    linksOf({ kind: 'compaction', ...orders, brokerId: 2 }),
    linksOf({ kind: 'configuration', topic: 'orders' }),
    linksOf({ kind: 'rebalance', group: 'billing', topics: ['orders'] }),
    linksOf({ kind: 'transaction', transactionalId: 'payer' }),
    linksOf({ kind: 'cluster' }),
  ]).toEqual([
    [['2', '#/local/overview/broker/2']],
    [
      ['orders-3', '#/local/topic/orders/partitions/partition/3'],
      ['1', '#/local/overview/broker/1'],
    ],
    [
      ['orders-3', '#/local/topic/orders/storage/partition/3/segment/88000'],
      ['orders-3 @ 88000', expect.stringContaining('/orders/messages/record/3/88000/')],
    ],
    [
      ['orders-3', '#/local/topic/orders/storage/partition/3/broker/2'],
      ['2', '#/local/overview/broker/2'],
    ],
    [['orders', '#/local/topic/orders/config']],
    [
      ['billing', '#/local/group/billing/rebalance/3000'],
      ['orders', '#/local/topic/orders/consumers'],
    ],
    [['payer', '#/local/transactions/payer/3000']],
    [],
  ])
})
