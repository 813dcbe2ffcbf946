import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { ParsedOf } from '../../../src-main/contract/contract.ts'
import type { TopicRecord } from '../../../src-main/contract/views/test-cluster.ts'
import { waitForRecords } from '../../../src-main/library/test-cluster/wait-for-records.ts'
import { createFinding, type Entry, FakeCluster, readTimeout } from './fake-cluster.ts'
import { bulk } from '../../helpers/project/bulk.ts'

type Request = ParsedOf<'testCluster.waitForRecords'>

const defaults = { topic: 'orders', isolation: 'read_committed', encoding: 'utf8', timeoutMs: 100 } as const
const wait = (cluster: FakeCluster, count: number, options: Partial<Request> = {}): Promise<TopicRecord[]> =>
  cluster.run(context => waitForRecords(context, { ...defaults, count, ...options }))
const listPositions = (records: readonly TopicRecord[]): string[] => records.map(it => `${it.partition}@${it.offset}`)

function interceptReads(cluster: FakeCluster, before: (partition: number, offset: number) => unknown): void {
  const { openTopic } = cluster.reader
  cluster.reader.openTopic = (...topic) => ({
    ...openTopic(...topic),
    async read(partition, offset, limits) {
      await before(partition, offset)
      return await openTopic(...topic).read(partition, offset, limits)
    },
  })
}

it('returns each record that a consumer would get exactly once, as soon as there are enough', async () => {
  const entry = fc.constantFrom<Entry>('record', 'record', 'record', 'aborted', 'marker', 'gap', 'open', 'unreplicated')
  const append = fc.record({ partition: fc.nat(2), entries: fc.array(entry, { maxLength: 8 }), settles: fc.boolean() })
  const isolations = fc.constantFrom('read_committed', 'read_uncommitted')
  const property = fc.asyncProperty(
    fc.array(append, { maxLength: 6 }),
    fc.nat(8),
    isolations,
    async (steps, count, isolation) => {
      const cluster = new FakeCluster({ orders: [[], [], []] })
      const logs = [0, 1, 2].map(partition => cluster.log('orders', partition))
      const visible = isolation === 'read_committed' ? ['record'] : ['record', 'aborted', 'open']
      const blocking = isolation === 'read_committed' ? ['unreplicated', 'open'] : ['unreplicated']
      let expected: string[] | undefined = count === 0 ? [] : undefined
      // The steps are further apart than the polls, so the wait sees every state.
      for (const [index, { partition, entries, settles }] of steps.entries())
        cluster.after(30 * (index + 1), () => {
          const log = cluster.log('orders', partition)
          if (settles) log.forEach((it, offset) => (log[offset] = it === 'open' || it === 'unreplicated' ? 'record' : it))
          log.push(...entries)
          const consumable = logs.flatMap((all, number) =>
            all.flatMap((it, offset) =>
              visible.includes(it as string) && !all.slice(0, offset).some(earlier => blocking.includes(earlier as string))
                ? [`${number}@${offset}`]
                : [],
            ),
          )
          if (consumable.length >= count) expected ??= consumable
        })
      const waiting = wait(cluster, count, { isolation, timeoutMs: 210 })
      await waiting.catch(() => undefined)
      if (expected === undefined) await readTimeout(waiting)
      else expect(listPositions(await waiting).sort()).toEqual(expected.sort())
    },
  )
  await fc.assert(property, { numRuns: bulk(40, 100) })
})

it('does not count a record again in the next poll', async () => {
  const cluster = new FakeCluster({ orders: [['record']] })
  cluster.after(50, () => cluster.log('orders', 0).push('record'))
  expect(listPositions(await wait(cluster, 2))).toEqual(['0@0', '0@1'])
})

it('merges partitions by timestamp, including one that is added during the wait', async () => {
  const cluster = new FakeCluster({ orders: [[{ timestampMs: 10 }, { timestampMs: 30 }]] })
  cluster.after(50, () => cluster.topics.get('orders')?.push([{ timestampMs: 20 }]))
  expect(listPositions(await wait(cluster, 3))).toEqual(['0@0', '1@0', '0@1'])
})

it('forgets the records of a topic that is recreated', async () => {
  const cluster = new FakeCluster({ orders: [[{ value: Buffer.from('old') }]] })
  cluster.after(50, () => {
    cluster.topicId = 'second'
    cluster.topics.set('orders', [[{ value: Buffer.from('new') }, { value: Buffer.from('newer') }]])
  })
  expect((await wait(cluster, 2)).map(it => it.value)).toEqual(['new', 'newer'])
})

it('waits for a missing topic, unless no record is expected', async () => {
  const cluster = new FakeCluster()
  expect(await wait(cluster, 0)).toEqual([])
  cluster.after(50, () => cluster.topics.set('orders', [['record']]))
  expect(await wait(cluster, 1)).toHaveLength(1)
})

it('neither omits nor repeats records if one partition fails while another is slow', async () => {
  const cluster = new FakeCluster({ orders: [['record'], ['record']] })
  interceptReads(cluster, partition => {
    if (partition === 1) return new Promise<void>(resolve => cluster.after(20, resolve))
    if (cluster.time.nowMs() < 50) throw new KafkaClientError('LEADER_NOT_AVAILABLE')
    return undefined
  })
  expect(listPositions(await wait(cluster, 1))).toEqual(['0@0', '1@0'])
})

it('continues at its previous offset in the next poll', async () => {
  const cluster = new FakeCluster({ orders: [['record']] })
  const offsets: number[] = []
  interceptReads(cluster, (_, offset) => offsets.push(offset))
  cluster.after(50, () => cluster.log('orders', 0).push('record'))
  await wait(cluster, 2)
  expect(offsets.lastIndexOf(0)).toBe(0)
})

it('reads to the end that it first saw, however fast a producer appends', async () => {
  const cluster = new FakeCluster({ orders: [['record', 'record', 'record']] })
  interceptReads(cluster, (_, offset) => offset < 100 && cluster.log('orders', 0).push('record', 'record', 'record'))
  expect(await wait(cluster, 1)).toHaveLength(6)
})

it.each<[Entry[], Partial<Request>, string]>([
  [[], {}, 'The topic has no records.'],
  [['record', 'marker'], {}, 'The topic has 1 record.'],
  [['record', 'aborted', 'marker'], {}, 'The topic has 1 record. Aborted transactions contain 1 more.'],
  [['record', 'open', 'record'], {}, 'The topic has 1 record. An open transaction is holding back 2 more.'],
  [
    ['aborted', 'aborted', 'record', 'open'],
    {},
    'The topic has 1 record. An open transaction is holding back 1 more. Aborted transactions contain 2 more.',
  ],
  [['aborted', 'open'], { isolation: 'read_uncommitted' }, 'The topic has 2 records.'],
  [[], { topic: 'order' }, 'Topic order does not exist. Topics: orders.'],
])('explains a timeout on %j with %j', async (log, options, state) => {
  const message = await readTimeout(wait(new FakeCluster({ orders: [log] }), 5, options))
  expect(message).toBe(`Timed out after 100 ms waiting for 5 records in topic ${options.topic ?? 'orders'}. ${state}`)
})

it('adds the findings about its topic to a timeout', async () => {
  const cluster = new FakeCluster()
  cluster.findings = async () => ['refunds', 'orders'].map(topic => createFinding(`About ${topic}`, { topics: [topic] }))
  const message = await readTimeout(wait(cluster, 1))
  expect(message).toContain('There are no topics.')
  expect(message.match(/About \w+/g)).toEqual(['About orders'])
})

it('keeps binary data, nulls and empty values apart', async () => {
  const bytes = Uint8Array.of(1, 0, 255, 128, 1).subarray(1, 4)
  const headers = [bytes, null].map(value => ({ name: 'same', value }))
  const cluster = new FakeCluster({ orders: [[{ key: bytes, headers, timestampMs: 7 }, { value: new Uint8Array() }]] })
  const encodedHeaders = ['AP+A', null].map(value => ({ key: 'same', value }))
  expect(await wait(cluster, 1, { encoding: 'base64' })).toEqual([
    { topic: 'orders', partition: 0, offset: 0, timestampMs: 7, key: 'AP+A', value: null, headers: encodedHeaders },
    { topic: 'orders', partition: 0, offset: 1, timestampMs: 1, key: null, value: '', headers: [] },
  ])
  await expect(wait(cluster, 1)).rejects.toThrow('offset 0 of orders-0 is not UTF-8 text')
})

it.each<[string, Entry[], string]>([
  ['a damaged record', ['record', { damage: { lastOffset: 1, reason: 'bad checksum' } }], 'damaged at offset 1: bad checksum'],
  ['more than 32 MB', Array.from({ length: 33 }, () => ({ value: new Uint8Array(2 ** 20) })), 'read it with a consumer'],
])('rejects %s without waiting', async (_, log, message) => {
  const cluster = new FakeCluster({ orders: [log] })
  await expect(wait(cluster, 1)).rejects.toMatchObject({
    failure: { code: 'REFUSED', message: expect.stringContaining(message) },
  })
  expect(cluster.time.nowMs()).toBe(0)
})

it('rejects more than 100,000 records', async () => {
  const cluster = new FakeCluster({ orders: [['record']] })
  const source = cluster.reader.openTopic('orders', 'read-committed')
  cluster.reader.openTopic = () => ({
    ...source,
    async read(...request) {
      const read = await source.read(...request)
      return { ...read, records: read.records.flatMap(record => Array.from({ length: 100_001 }, () => record)) }
    },
  })
  await expect(wait(cluster, 1)).rejects.toThrow('more than 100,000 records')
})
