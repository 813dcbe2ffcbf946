import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { fetch } from '../../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { backwardCursor, forwardCursor, type PartitionCursor } from '../../../../src-main/records/reading/partition-cursor.ts'
import { kafkaSource } from '../../../../src-main/records/reading/kafka-source.ts'
import type { ReadLimits } from '../../../../src-main/records/reading/partition-source.ts'
import { scriptedCluster, type ScriptedCluster } from '../../../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../../../helpers/fakes/scripted-log.ts'

let cluster: ScriptedCluster
let client: KafkaClient
let log: ScriptedLog
beforeEach(async () => {
  cluster = await scriptedCluster(1)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1 })
  client = cluster.client()
  log = new ScriptedLog()
  log.append(['0', '1', '2'])
  log.append(['3', '4'])
  log.serve(cluster)
})
afterEach(() => client.close())

const limits = { bytesMax: 100_000, signal: new AbortController().signal }
const offsetsOf = ({ records }: { readonly records: readonly { readonly offset: number }[] }) => records.map(it => it.offset)

describe('a broker that throttles, and therefore sends no records (QUO-04)', () => {
  beforeEach(() => {
    const answer = log.fetchAnswer()
    cluster.answer(fetch, (body, { count }) => (count === 1 ? { ...fetch.response.zero, throttleTimeMs: 20 } : answer(body)))
  })

  it('is fetched from again until the page has records', async () => {
    expect(offsetsOf(await kafkaSource(client, 't', 'read-uncommitted').read(0, 1, limits))).toEqual([1, 2, 3, 4])
  })
})

describe('batches that are much larger when decompressed', () => {
  it('are decompressed a few at a time, and report their uncompressed size', async () => {
    const size = 50_000
    for (const letter of ['a', 'b', 'c']) log.append([letter.repeat(size)], { compression: 'gzip' })
    const source = kafkaSource(client, 't', 'read-uncommitted')
    // All three are in one response of a few hundred bytes.
    const few = { ...limits, bytesMax: 1_000 }
    const first = await source.read(0, 5, few)
    expect([offsetsOf(first), first.nextOffset, first.bytes]).toEqual([[5, 6], 7, size * 2])
    expect(offsetsOf(await source.read(0, 7, few))).toEqual([7])
    const all = await source.read(0, 5, limits)
    expect(offsetsOf(all)).toEqual([5, 6, 7])
    expect(all.bytes).toBeLessThan(1_000)
  })
})

describe('offsets that were deleted after the session was opened', () => {
  const bounds = { startOffset: 0, endOffset: 5 }
  const cursorOptions = () => ({
    partition: 0,
    source: kafkaSource(client, 't', 'read-uncommitted'),
    bounds,
    include: () => true,
  })
  const all = async (cursor: PartitionCursor, read: ReadLimits = limits) => {
    const offsets: number[] = []
    for (;;) {
      await cursor.fill(read)
      if (cursor.head() === undefined) {
        if (cursor.isExhausted()) return offsets
        continue
      }
      offsets.push(cursor.take().offset)
    }
  }

  it('are skipped when reading forward', async () => {
    log.startOffset = 3
    expect(await all(forwardCursor(cursorOptions(), 1))).toEqual([3, 4])
  })

  it('end reading backward, after the remaining records', async () => {
    log.startOffset = 3
    const cursor = backwardCursor(cursorOptions(), 5, 10)
    expect(await all(cursor)).toEqual([4, 3])
    expect(cursor.bounds).toMatchObject({ startOffset: 3, endOffset: 5 })
  })

  it('may be all offsets, which is not an error', async () => {
    log.startOffset = 5
    expect(await all(forwardCursor(cursorOptions(), 1))).toEqual([])
    expect(await all(backwardCursor(cursorOptions(), 4, 10))).toEqual([])
  })

  it('may be after the end of a truncated log', async () => {
    const result = await kafkaSource(client, 't', 'read-committed').read(0, 9, limits)
    expect(result).toEqual({ records: [], nextOffset: 9, highWatermark: 5, startOffset: 0, endOffset: 5, bytes: 0 })
  })
})

describe('damaged records', () => {
  it.each([1, 2, 100])('are one row in both directions, even when read in windows of %s', async width => {
    for (let batch = 0; batch < 3; batch += 1) log.append(['a', 'b', 'c', 'd'])
    log.batches[2]?.set([0xff], 80)
    const shown = async (cursor: PartitionCursor, read: ReadLimits = limits) => {
      const rows: string[] = []
      for (;;) {
        await cursor.fill(read)
        for (let head = cursor.head(); head !== undefined; head = cursor.head())
          rows.push(`${cursor.take().offset}${head.damage === undefined ? '' : `-${head.damage.lastOffset} damaged`}`)
        if (cursor.isExhausted()) return rows
      }
    }
    const options = { partition: 0, source: kafkaSource(client, 't', 'read-committed'), include: () => true }
    const bounds = { startOffset: 0, endOffset: 17 }
    const all = ['0', '1', '2', '3', '4', '5-8 damaged', '9', '10', '11', '12', '13', '14', '15', '16']
    expect(await shown(forwardCursor({ ...options, bounds }, 0))).toEqual(all)
    expect(await shown(backwardCursor({ ...options, bounds }, 17, width))).toEqual(all.toReversed())
    // If reading starts in its middle, each direction has a part of it.
    expect(await shown(forwardCursor({ ...options, bounds }, 7))).toEqual(['7-8 damaged', ...all.slice(6)])
    expect(await shown(backwardCursor({ ...options, bounds }, 7, width))).toEqual(['5-6 damaged', '4', '3', '2', '1', '0'])
  })
})

it('a recreated topic is not read in a session of the old one', async () => {
  const [old, recreated] = ['AAAAAAAAAAAAAAAAAAAAAg', 'AAAAAAAAAAAAAAAAAAAAAw']
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1, topicId: old })
  log.serve(cluster, old)
  const source = kafkaSource(client, 't', 'read-uncommitted')
  expect(offsetsOf(await source.read(0, 0, { ...limits, bytesMax: 1 }))).toEqual([0, 1, 2])
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 0, topicId: recreated })
  log.serve(cluster, recreated)
  await expect(source.read(0, 3, limits)).rejects.toMatchObject({
    failure: { code: 'NOT_FOUND', message: expect.stringContaining('deleted and recreated') },
  })
  expect(offsetsOf(await kafkaSource(client, 't', 'read-uncommitted').read(0, 3, limits))).toEqual([3, 4])
})
