import { expect, it } from 'vitest'
import { errorCode } from '../../../broker-core/kafka/model/kafka-errors.ts'
import { produce } from '../../../broker-core/kafka/protocol/messages/00-produce.ts'
import { stampOffsetAndEpoch } from '../../../broker-core/kafka/records/batch-header.ts'
import { AuthorTracker } from '../../../broker-core/traffic/record-history/authors.ts'
import type { CurrentTopic } from '../../../broker-core/traffic/record-history/offset-runs.ts'
import { Client } from '../../../broker-core/traffic/clients.ts'
import type { Exchange } from '../../../broker-core/traffic/exchange.ts'

const clientOf = (clientId: string) =>
  new Client({ key: clientId, clientId, host: '127.0.0.1', user: '', software: null }, 1, 0, () => false)
const [web, batchJob] = [clientOf('web'), clientOf('batch-job')]

function setUp() {
  const partitions = [{ leaderEpoch: 0 }, { leaderEpoch: 0 }]
  const orders = { topicId: 'first', partitions } satisfies CurrentTopic
  const authors = new AuthorTracker({ topicNames: () => undefined, topicNamed: name => (name === 'orders' ? orders : undefined) })
  let nowMs = 0
  /** Without an offset there is no response, as with `acks=0`. */
  const write = (client: Client, baseOffset: number | undefined, count: number, { index = 0, code = 0 } = {}) => {
    const batch = Buffer.alloc(61)
    stampOffsetAndEpoch(batch, 0, baseOffset ?? 0, partitions[index]?.leaderEpoch ?? 0)
    batch.writeInt32BE(count, 57)
    const request = { topicData: [{ name: 'orders', partitionData: [{ index, records: { chunks: [batch] } }] }] }
    const response = { responses: [{ name: 'orders', partitionResponses: [{ index, errorCode: code, baseOffset }] }] }
    const exchange = { api: produce, client, request, startedMs: nowMs } as unknown as Exchange
    authors.observers[0]?.answered?.(exchange, baseOffset === undefined ? undefined : response, (nowMs += 1))
  }
  const of = (offsets: readonly number[], { partition = 0, leaderEpoch = 0 } = {}) =>
    offsets.map(offset => authors.of({ topic: 'orders', partition, offset, leaderEpoch })?.clientId ?? null)
  return { authors, orders, write, of }
}

it('tracks which client produced each record, even if responses arrive out of order', () => {
  const { write, of } = setUp()
  write(web, 0, 2)
  write(batchJob, 3, 1)
  write(web, 2, 1)
  write(web, 4, 1)
  write(batchJob, 0, 1, { index: 1 })
  expect(of([0, 1, 2, 3, 4, 5])).toEqual(['web', 'web', 'web', 'batch-job', 'web', null])
  expect(of([0, 1], { partition: 1 })).toEqual(['batch-job', null])
})

it('knows no producer for records that were sent with acks=0, or that failed', () => {
  const { write, of } = setUp()
  write(web, 0, 1)
  write(batchJob, undefined, 1)
  write(batchJob, 2, 1, { code: errorCode('REQUEST_TIMED_OUT') })
  write(web, 3, 1)
  expect(of([0, 1, 2, 3])).toEqual(['web', null, null, 'web'])
})

it('does not advance for a batch that is retried', () => {
  const { write, of } = setUp()
  write(web, 0, 2)
  write(web, 2, 2)
  write(web, 0, 2)
  expect(of([3, 4])).toEqual(['web', null])
})

it('does not confuse a record with the one that had its offset before a truncation', () => {
  const { orders, write, of } = setUp()
  write(web, 0, 3)
  expect(of([2], { leaderEpoch: 1 })).toEqual([null])
  orders.partitions[0] = { leaderEpoch: 2 }
  write(web, 3, 1)
  expect([of([2, 3]), of([2, 3], { leaderEpoch: 2 })]).toEqual([
    ['web', null],
    [null, 'web'],
  ])
})

it('forgets the producers when a topic is recreated, and after a reset', () => {
  const { authors, orders, write, of } = setUp()
  write(web, 0, 3)
  orders.topicId = 'second'
  write(batchJob, 0, 1)
  expect(of([0, 1])).toEqual(['batch-job', null])
  authors.runs.clear()
  expect(of([0])).toEqual([null])
})

it('evicts the oldest of many short runs, but not a long run that is still growing', () => {
  const { write, of } = setUp()
  for (let offset = 0; offset < 45_000; offset += 1) {
    write(offset % 2 === 0 ? web : batchJob, offset, 1)
    write(web, offset, 1, { index: 1 })
  }
  expect(of([0, 20_000, 44_999])).toEqual([null, 'web', 'batch-job'])
  expect(of([0, 44_999], { partition: 1 })).toEqual(['web', 'web'])
})
