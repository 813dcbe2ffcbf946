import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import {
  batchOf,
  createBrokerRequester,
  createTopic,
  fetchFrom,
  leaderPort,
  portOf,
  produceTo,
} from '../helpers/clients/broker-requests.ts'
import { eventually } from '../helpers/waiting/eventually.ts'
import { KafkaConsumer } from '../../broker-core/client/consumer/consumer.ts'
import { startCluster, type InProcessCluster } from '../helpers/clusters/in-process-cluster.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'

describe('consumers that read from the nearest replica', () => {
  let cluster: InProcessCluster
  const talk = createBrokerRequester()
  beforeAll(async () => {
    cluster = await startCluster({
      properties: {
        'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector',
        // Longer than the reader below waits: the leader has to send a new high watermark without waiting for more data (KAFKA-9731).
        'replica.fetch.wait.max.ms': '20000',
      },
      propertiesOf: nodeId => ({ 'broker.rack': `rack-${nodeId}` }),
    })
  })
  afterAll(async () => {
    talk.close()
    await cluster.close()
    expect(cluster.complaints).toEqual([])
  })

  it("FF-01..FF-04: the leader names the replica in the consumer's rack, which serves the data and learns new high watermarks at once", async () => {
    const topic = await createTopic(talk, cluster.bootstrap[0]?.port ?? 0, { name: 'near' })
    const leader = topic.partitions[0]?.leaderId ?? 0
    const near = [1, 2, 3].find(id => id !== leader) ?? 0
    await produceTo(talk, leaderPort(topic), topic, batchOf(['a']))
    const sent = await eventually(async () => {
      const answer = await fetchFrom(talk, leaderPort(topic), topic, 0, { rack: `rack-${near}` })
      return answer.preferredReadReplica === near ? answer : undefined
    }, 'the leader sends the reader to its rack')
    expect(sent).toMatchObject({ error: 'NONE', values: [] })
    expect(await fetchFrom(talk, leaderPort(topic), topic, 0, { rack: `rack-${leader}` })).toMatchObject({
      preferredReadReplica: -1,
      values: ['a'],
    })
    expect(await fetchFrom(talk, leaderPort(topic), topic, 0)).toMatchObject({ preferredReadReplica: -1, values: ['a'] })
    await expect.poll(() => fetchFrom(talk, portOf(topic, near), topic, 0)).toMatchObject({ values: ['a'] })
    const reader = createBrokerRequester()
    const waiting = fetchFrom(reader, portOf(topic, near), topic, 1, { rack: `rack-${near}`, maxWaitMs: 10_000 })
    await produceTo(talk, leaderPort(topic), topic, batchOf(['b']))
    expect(await waiting).toMatchObject({ error: 'NONE', values: ['b'], preferredReadReplica: -1 })
    expect(await fetchFrom(talk, portOf(topic, near), topic, 5)).toMatchObject({ error: 'OFFSET_OUT_OF_RANGE' })
    reader.close()
  })

  it('a consumer with client.rack reads from the replica in its rack', async () => {
    const topic = await createTopic(talk, cluster.bootstrap[0]?.port ?? 0, { name: 'racks' })
    const leader = topic.partitions[0]?.leaderId ?? 0
    const near = [1, 2, 3].find(id => id !== leader) ?? 0
    const bootstrap = cluster.bootstrap.map(({ host, port }) => `${host}:${port}`).join(',')
    const properties = { 'bootstrap.servers': bootstrap, 'client.rack': `rack-${near}`, 'auto.offset.reset': 'earliest' }
    const consumer = new KafkaConsumer(properties, steadyEnv())
    const asked: number[] = []
    consumer.observe(event => event.type === 'fetched' && event.bytes > 0 && asked.push(event.brokerId))
    consumer.assign([{ topic: 'racks', partition: 0 }])
    const next = async () => (await eventually(async () => (await consumer.poll())[0], 'a record')).value
    for (const value of ['a', 'b']) {
      await produceTo(talk, leaderPort(topic), topic, batchOf([value]))
      expect(String(Buffer.from((await next()) ?? []))).toBe(value)
    }
    expect(asked.at(-1)).toBe(near)
    await consumer.close()
  })
})
