import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { isDamaged } from '../../../broker-core/client/reading/fetched-batch.ts'
import { readRanges } from '../../../broker-core/client/reading/read-ranges.ts'
import { readPartition } from '../../../broker-core/client/reading/read-partition.ts'
import { errorCode } from '../../../broker-core/kafka/model/kafka-errors.ts'
import { fetch } from '../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { metadata } from '../../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { recordsFrom } from '../../helpers/clients/read-records.ts'
import { scriptedCluster, type ScriptedCluster } from '../../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../../helpers/fakes/scripted-log.ts'
import { soon } from './soon.ts'

let cluster: ScriptedCluster
let client: KafkaClient
let logs: ScriptedLog[]
beforeEach(async () => {
  cluster = await scriptedCluster(1)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1, others: [1] })
  client = cluster.client()
  logs = [new ScriptedLog(), new ScriptedLog()]
  for (const log of logs) for (let batch = 0; batch < 3; batch++) log.append(['a', 'b'])
  ScriptedLog.serveAll(cluster, logs)
})
afterEach(() => client.close())

/** Reads both partitions and returns the records as `partition/offset`. */
function reading(more: Partial<Pick<Parameters<typeof readRanges>[0], 'known' | 'idleTimeoutMs'>> = {}) {
  const read: string[] = []
  const range = (partition: number) => ({ partition, from: 0, to: 6, next: 0, done: 0 })
  const ranges = [range(0), range(1)]
  const done = readRanges({
    client,
    topic: 't',
    isolation: 'read_uncommitted',
    ranges,
    known: { id: undefined },
    signal: new AbortController().signal,
    onChunk(chunk) {
      for (const batch of chunk.batches) {
        if (isDamaged(batch)) read.push(`${chunk.partition}/${batch.firstOffset}-${batch.lastOffset} damaged`)
        else read.push(...recordsFrom(client, batch, chunk.from).map(({ offset }) => `${chunk.partition}/${offset}`))
      }
      return true
    },
    ...more,
  })
  return { read, ranges, done }
}

const allOf = (partition: number, from = 0) => [0, 1, 2, 3, 4, 5].filter(it => it >= from).map(it => `${partition}/${it}`)

describe('reading ranges of offsets', () => {
  it('waits for a partition without a leader, without blocking the thread or sending requests without a pause', async () => {
    cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1, others: [-1] })
    const { read, done } = reading()
    await soon(() => read).toEqual(allOf(0))
    const asked = cluster.count(metadata)
    await soon(() => cluster.count(metadata)).toBeGreaterThan(asked)
    cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1, others: [1] })
    await done
    expect(read).toEqual([...allOf(0), ...allOf(1)])
  })

  it('asks for little more than is left of a range', async () => {
    const asked: number[] = []
    const answer = (logs[0] as ScriptedLog).fetchAnswer()
    cluster.answer(fetch, body => {
      asked.push(...body.topics.flatMap(({ partitions }) => partitions.map(it => it.partitionMaxBytes)))
      return answer(body)
    })
    const ranges = [{ partition: 0, from: 0, to: 6, next: 0, done: 0 }]
    const { signal } = new AbortController()
    await readRanges({
      client,
      topic: 't',
      isolation: 'read_committed',
      ranges,
      known: { id: undefined },
      signal,
      onChunk: () => true,
    })
    expect(asked).toEqual([16_384])
  })

  it('asks for many batches at once when they are large, since Kafka cuts off the last one', async () => {
    const log = new ScriptedLog()
    log.append(['x'.repeat(400_000)])
    const asked: number[] = []
    const answer = log.fetchAnswer()
    cluster.answer(fetch, body => {
      if (asked.push(body.topics[0]?.partitions[0]?.partitionMaxBytes ?? 0) === 2) log.append(['last'])
      return answer(body)
    })
    const ranges = [{ partition: 0, from: 0, to: 1_000, next: 0, done: 0 }]
    const reading = { client, topic: 't', ranges, known: { id: undefined }, signal: new AbortController().signal }
    await readRanges({ ...reading, isolation: 'read_committed', onChunk: chunk => chunk.from === 0 })
    expect(asked[1]).toBeGreaterThan(10 * 400_000)
  })

  it('reports the missing leader after the time limit', async () => {
    cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1, others: [-1] })
    await expect(reading({ idleTimeoutMs: 50 }).done).rejects.toMatchObject({
      code: 'LEADER_NOT_AVAILABLE',
      context: { partition: 1 },
    })
  })

  it('continues at the new start after records were deleted, although the error does not contain it', async () => {
    Object.assign(logs[0] as ScriptedLog, { startOffset: 4 })
    const { read, ranges, done } = reading()
    await done
    expect(read.toSorted()).toEqual([...allOf(0, 4), ...allOf(1)])
    expect(ranges.map(it => it.done)).toEqual([6, 6])
    expect(cluster.count(fetch)).toBeLessThan(5)
  })

  it('ends where the log was truncated', async () => {
    const cut = new ScriptedLog()
    cut.append(['a', 'b'])
    ScriptedLog.serveAll(cluster, [cut, logs[1] as ScriptedLog])
    const { read, done } = reading()
    await done
    expect(read.toSorted()).toEqual(['0/0', '0/1', ...allOf(1)])
  })

  it('continues after damaged batches, even if the broker cannot read them', async () => {
    logs[0]?.batches[1]?.set([0xff], 70)
    logs[1]?.refuse(2, 3)
    const { read, done } = reading()
    await done
    expect(read.toSorted()).toEqual(['0/0', '0/1', '0/2-3 damaged', '0/4', '0/5', '1/0', '1/1', '1/2-3 damaged', '1/4', '1/5'])
  })

  it('fetches batches again if another partition of their response fails before they are delivered', async () => {
    await client.close()
    client = cluster.client({ retries: false })
    const respond = (logs[0] as ScriptedLog).fetchAnswer()
    // Partition 1 seems damaged, and its leader moves while it is being read alone.
    const errors = [errorCode('CORRUPT_MESSAGE'), errorCode('NOT_LEADER_OR_FOLLOWER')]
    cluster.answer(fetch, body => {
      const response = respond(body)
      const responses = response.responses.map(topic => ({
        ...topic,
        partitions: topic.partitions
          .map((it, index) => ({ ...it, partitionIndex: body.topics[0]?.partitions[index]?.partition ?? 0 }))
          .map(it => (it.partitionIndex === 1 && errors.length > 0 ? { ...it, records: null, errorCode: errors.shift()! } : it))
          .toSorted((a, b) => a.partitionIndex - b.partitionIndex),
      }))
      return { ...response, responses }
    })
    const { read, done } = reading()
    await done
    expect({ read: read.toSorted(), errors }).toEqual({ read: [...allOf(0), ...allOf(1)], errors: [] })
  })

  it('reads records after an open transaction, and recognizes transactions there that have ended', async () => {
    const log = logs[0] as ScriptedLog
    log.append(['open'], { transactional: true, producerId: 1, producerEpoch: 0, baseSequence: 0 })
    log.append(['done'], { transactional: true, producerId: 2, producerEpoch: 0, baseSequence: 0 })
    log.end(2, true)
    const outcomes: string[] = []
    await readRanges({
      client,
      topic: 't',
      isolation: 'read_uncommitted',
      known: { id: undefined },
      ranges: [{ partition: 0, from: 5, to: 9, next: 5, done: 5 }],
      signal: new AbortController().signal,
      onChunk(chunk) {
        outcomes.push(...chunk.batches.map(batch => (isDamaged(batch) ? 'damaged' : batch.outcome)))
        return true
      },
    })
    expect(outcomes).toEqual(['none', 'open', 'committed', 'committed'])
  })

  it('does not continue in a recreated topic', async () => {
    const [old, recreated] = ['AAAAAAAAAAAAAAAAAAAAAg', 'AAAAAAAAAAAAAAAAAAAAAw']
    cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1, topicId: old, others: [-1] })
    const { read, done } = reading({ known: { id: old } })
    await soon(() => read).toEqual(allOf(0))
    cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1, topicId: recreated, others: [1] })
    await expect(done).rejects.toMatchObject({ code: 'INCONSISTENT_TOPIC_ID', message: expect.stringContaining('created again') })
    expect(read).toEqual(allOf(0))
  })
})

describe('a response without records or an error, as from slow tiered storage', () => {
  function withhold(responseCount: number): void {
    const respond = (logs[0] as ScriptedLog).fetchAnswer()
    let remaining = responseCount
    cluster.answer(fetch, body => {
      const response = respond(body)
      const isWithheld = remaining-- > 0
      const responses = response.responses.map(topic => ({
        ...topic,
        partitions: topic.partitions.map((it, index) => ({
          ...it,
          partitionIndex: body.topics[0]?.partitions[index]?.partition ?? 0,
          records: isWithheld ? null : it.records,
        })),
      }))
      return { ...response, responses }
    })
  }
  const request = { topic: 't', partition: 0, offset: 0, isolation: 'read_committed', bytesMax: 1 } as const

  it('is repeated until the records arrive', async () => {
    withhold(3)
    const { read, done } = reading()
    await done
    expect(read.toSorted()).toEqual([...allOf(0), ...allOf(1)])
    withhold(3)
    expect((await readPartition(client, request)).batches).toMatchObject([{ lastOffset: 1, outcome: 'none' }])
  })

  it('is reported as not delivered at the deadline, and never as damage', async () => {
    withhold(Infinity)
    const { read, done } = reading({ idleTimeoutMs: 1 })
    await expect(done).rejects.toMatchObject({ code: 'NOT_DELIVERED' })
    expect(read).toEqual([])
    await expect(readPartition(client, { ...request, timeoutMs: 1 })).rejects.toMatchObject({ code: 'NOT_DELIVERED' })
  })
})
