import { describe, expect, it, onTestFinished } from 'vitest'
import { KafkaProducer, type ProducerBehaviour } from '../../../broker-core/client/producer/producer.ts'
import type { ProducerEvent } from '../../../broker-core/client/producer/producer-types.ts'
import type { ProducerProperties } from '../../../broker-core/client/properties/producer-properties.ts'
import type { KafkaErrorName } from '../../../broker-core/kafka/model/kafka-errors.ts'
import { produce } from '../../../broker-core/kafka/protocol/messages/00-produce.ts'
import { initProducerId } from '../../../broker-core/kafka/protocol/messages/22-init-producer-id.ts'
import { env } from '../../helpers/system/loopback.ts'
import { scriptedCluster } from '../../helpers/fakes/scripted-cluster.ts'
import { recordsOf } from '../../../broker-core/kafka/records/record-reader.ts'
import { soon } from './soon.ts'
import { type Appended, batchIn, type Verdict, verdictReply } from './scripted-produce.ts'

/** A partition that checks sequence numbers like a broker, unless `judge` refuses a batch before that. */
async function producing(
  judge: (batch: Appended, count: number) => Verdict,
  properties: Partial<ProducerProperties> = {},
  behaviour?: ProducerBehaviour,
) {
  const cluster = await scriptedCluster(2)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1 })
  cluster.answer(initProducerId, () => ({ ...initProducerId.response.zero, producerId: 100, producerEpoch: 0 }))
  const appended: Appended[] = []
  const asked: Appended[] = []
  let next = { epoch: -1, sequence: 0 }
  const numbered = ({ header }: Appended): KafkaErrorName => {
    const isNew = header.producerEpoch > next.epoch && header.baseSequence === 0
    return isNew || (header.producerEpoch === next.epoch && header.baseSequence === next.sequence)
      ? 'NONE'
      : 'OUT_OF_ORDER_SEQUENCE_NUMBER'
  }
  cluster.answer(produce, (body, { nodeId, count }) => {
    const batch = batchIn(body, nodeId)
    asked.push(batch)
    const judged = judge(batch, count)
    const verdict = judged === 'NONE' ? numbered(batch) : judged
    const offset = appended.reduce((sum, it) => sum + it.values.length, 0)
    if (verdict === 'NONE') {
      appended.push(batch)
      next = { epoch: batch.header.producerEpoch, sequence: batch.header.baseSequence + batch.values.length }
    }
    return body.acks === 0 ? undefined : verdictReply(cluster, verdict, offset)
  })
  const bootstrap = cluster.servers.map(it => `127.0.0.1:${it.port}`).join(',')
  const producer = new KafkaProducer(
    { 'bootstrap.servers': bootstrap, 'linger.ms': 1, 'retry.backoff.ms': 5, 'retry.backoff.max.ms': 20, ...properties },
    env,
    {},
    behaviour,
  )
  const client = cluster.client()
  onTestFinished(() => client.close())
  const events: ProducerEvent[] = []
  producer.observe(event => events.push(event))
  onTestFinished(() => producer.close())
  return { producer, appended, asked, events, cluster, client }
}

const count = (n: number): readonly string[] => Array.from({ length: n }, (_, i) => String(i))
const valuesIn = (appended: readonly Appended[]): readonly string[] => appended.flatMap(it => it.values)

describe('the producer', () => {
  it("takes the open batches of a broker along with one that is due, as Java's does", async () => {
    const { producer, cluster, events } = await producing(() => 'NONE', { 'linger.ms': 60_000, 'batch.size': 150, acks: 0 })
    cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1, others: [1, 2] })
    const send = (partition: number, value: string) => producer.send({ topic: 't', partition, value })
    const [sameBroker] = [send(1, 'a'), send(2, 'b'), send(0, 'x'.repeat(80)), send(0, 'y'.repeat(80))]
    await sameBroker
    const closed = events.flatMap(it => (it.type === 'batchClosed' ? [`${it.partition} ${it.reason}`] : []))
    expect(closed).toEqual(['0 full', '1 alongside'])
    expect(events.filter(it => it.type === 'requestSent')).toHaveLength(1)
  })

  it('keeps the order with several batches in flight, whatever is temporarily refused', async () => {
    const moved = { error: 'NOT_LEADER_OR_FOLLOWER', leaderId: 2, leaderEpoch: 2 } as const
    const judge = ({ nodeId }: Appended, n: number): Verdict => {
      if (n > 30) return nodeId === 1 ? moved : 'NONE'
      return n % 4 === 0 ? 'NOT_ENOUGH_REPLICAS' : 'NONE'
    }
    const { producer, appended } = await producing(judge, { 'batch.size': 150 })
    const delivered = await Promise.all(count(200).map(value => producer.send({ topic: 't', value })))
    expect(valuesIn(appended)).toEqual(count(200))
    expect(delivered.map(it => it.offset)).toEqual(count(200).map(Number))
    expect(new Set(appended.map(it => it.nodeId))).toEqual(new Set([1, 2]))
  })

  it('continues after a failed batch, without losing or duplicating later records', async () => {
    const { producer, appended } = await producing(({ values }) => (values.includes('50') ? 'INVALID_TIMESTAMP' : 'NONE'), {
      'batch.size': 100,
    })
    const results = await Promise.allSettled(count(100).map(value => producer.send({ topic: 't', value })))
    const lost = results.flatMap((result, index) => (result.status === 'rejected' ? [String(index)] : []))
    expect(lost).toContain('50')
    expect(lost.length).toBeLessThan(10)
    expect(valuesIn(appended)).toEqual(count(100).filter(value => !lost.includes(value)))
    expect(appended.at(-1)?.header.producerEpoch).toBe(1)
  })

  it('fails after delivery.timeout.ms, and reports the cause', async () => {
    const timeouts = { 'delivery.timeout.ms': 1_100, 'request.timeout.ms': 1_000 }
    const { producer } = await producing(() => 'NOT_ENOUGH_REPLICAS', timeouts)
    const error = {
      code: 'REQUEST_TIMED_OUT',
      retriable: true,
      message: expect.stringContaining('NOT_ENOUGH_REPLICAS') as string,
    }
    await expect(producer.send({ topic: 't', value: 'x' })).rejects.toMatchObject(error)
  })

  it('splits a batch that is too large for the broker', async () => {
    const { producer, appended } = await producing(({ values }) => (values.length > 4 ? 'MESSAGE_TOO_LARGE' : 'NONE'))
    await Promise.all(count(10).map(value => producer.send({ topic: 't', value, headers: [{ key: 'n', value }] })))
    expect(valuesIn(appended)).toEqual(count(10))
  })

  it('lets records wait for space in buffer.memory, in order', async () => {
    const { producer, appended } = await producing(() => 'NONE', { 'buffer.memory': 200, 'linger.ms': 60_000 })
    const sent = count(40).map(value => producer.send({ topic: 't', value }))
    await producer.flush()
    await Promise.all(sent)
    expect(valuesIn(appended)).toEqual(count(40))
  })

  it('refuses a record when buffer.memory stays full for max.block.ms', async () => {
    const { producer } = await producing((_, n) => (n < 15 ? 'NOT_ENOUGH_REPLICAS' : 'NONE'), {
      'buffer.memory': 60,
      'max.block.ms': 20,
    })
    await producer.partitionsFor('t')
    const first = producer.send({ topic: 't', value: 'first' })
    await expect(producer.send({ topic: 't', value: 'second' })).rejects.toMatchObject({
      code: 'REQUEST_TIMED_OUT',
      message: expect.stringContaining('max.block.ms') as string,
    })
    await first
  })

  it('explains what is wrong with a record', async () => {
    // An unknown topic is reported at once if the first backoff would exceed its retry limit.
    const backoff = { 'retry.backoff.ms': 2_000, 'retry.backoff.max.ms': 2_000 }
    const { producer } = await producing(() => 'NONE', { 'max.request.size': 300, ...backoff })
    const wrong = (record: object) => producer.send({ topic: 't', value: 'x', ...record })
    await expect(wrong({ topic: 'absent' })).rejects.toMatchObject({ code: 'UNKNOWN_TOPIC_OR_PARTITION' })
    await expect(wrong({ partition: 3 })).rejects.toThrow('partition 3 does not exist: t has 1')
    await expect(wrong({ value: 'x'.repeat(400) })).rejects.toMatchObject({ code: 'MESSAGE_TOO_LARGE' })
    await expect(wrong({ value: { id: 1 } })).rejects.toThrow('serializers.json')
  })

  it('emits events for each step of a record, after the interceptors', async () => {
    const interceptor = { onSend: (record: { topic: string }) => ({ ...record, value: 'changed' }) }
    const { producer, appended, events } = await producing((_, n) => (n === 1 ? 'NOT_ENOUGH_REPLICAS' : 'NONE'), {
      'interceptor.classes': [interceptor],
    })
    await producer.send({ topic: 't', value: 'x' })
    await producer.flush()
    expect(valuesIn(appended)).toEqual(['changed'])
    const ways = events.map(event => (event.type === 'batchClosed' ? `${event.type}: ${event.reason}` : event.type))
    const sent = ['requestSent', 'requestAnswered']
    expect(ways.filter(way => !sent.includes(way))).toEqual([
      'recordAppended',
      'batchClosed: linger',
      'batchRetried',
      'batchAcknowledged',
    ])
    expect(ways.filter(way => way === 'requestSent')).toHaveLength(2)
  })

  it('sends the same bytes to the leader that a response names, without a pause or a metadata request (KIP-951)', async () => {
    const moved = (batch: Appended, n: number): Verdict => ({
      error: 'NOT_LEADER_OR_FOLLOWER',
      leaderId: 3 - batch.nodeId,
      leaderEpoch: n + 1,
    })
    const pauses = { 'retry.backoff.ms': 1_000, 'retry.backoff.max.ms': 10_000 }
    const { producer, asked, cluster } = await producing((batch, n) => (n <= 40 ? moved(batch, n) : 'NONE'), pauses)
    await producer.send({ topic: 't', value: 'x' })
    expect(asked.map(it => it.nodeId)).toEqual(Array.from({ length: 41 }, (_, n) => 1 + (n % 2)))
    expect(asked.at(-1)?.bytes).toEqual(asked[0]?.bytes)
    expect(cluster.topicLookups()).toBeLessThanOrEqual(2)
  })

  it('a retried batch that the broker already has counts as delivered', async () => {
    const { producer } = await producing(() => 'DUPLICATE_SEQUENCE_NUMBER')
    expect(await producer.send({ topic: 't', value: 'x' })).toMatchObject({ offset: -1 })
  })

  it('WIRE-13: acks=0 waits for no response', async () => {
    const { producer, asked, cluster } = await producing(() => 'NONE', { acks: 0 })
    expect(await producer.send({ topic: 't', value: 'x' })).toMatchObject({ offset: -1 })
    await soon(() => asked.length).toBe(1)
    expect(cluster.count(initProducerId)).toBe(0)
  })

  it('can stop at the first failure, so that a partition has no gap', async () => {
    const judge = ({ values }: Appended): Verdict => (values.includes('50') ? 'INVALID_TIMESTAMP' : 'NONE')
    const { producer, appended } = await producing(judge, { 'batch.size': 100 }, { stopsAtFailure: true })
    const results = await Promise.allSettled(count(100).map(value => producer.send({ topic: 't', value })))
    const written = valuesIn(appended)
    expect(written.length).toBeGreaterThan(30)
    expect(written).toEqual(count(written.length))
    expect(results.slice(written.length).every(it => it.status === 'rejected')).toBe(true)
    await expect(producer.send({ topic: 't', value: 'later' })).rejects.toMatchObject({ code: 'INVALID_TIMESTAMP' })
  })

  it('takes headers as a list or as an object', async () => {
    const { producer, appended } = await producing(() => 'NONE')
    await producer.send({
      topic: 't',
      value: 'x',
      headers: [
        { key: 'a', value: '1' },
        { key: 'a', value: null },
      ],
    })
    await producer.send({ topic: 't', value: 'x', headers: { a: ['1', null] } })
    const [list, object] = appended.map(({ bytes }) => [...recordsOf(bytes, env.compression)][0]?.headers)
    expect(list).toHaveLength(2)
    expect(object).toEqual(list)
  })

  it('shares the connections of a client, and leaves them open', async () => {
    const { client, cluster } = await producing(() => 'NONE')
    const shared = new KafkaProducer({}, client)
    await shared.send({ topic: 't', value: 'x' })
    await shared.close()
    await client.refresh(['t'])
    expect(cluster.count(produce)).toBe(1)
  })
})
