import { expect, it, onTestFinished } from 'vitest'
import { Admin, Consumer, deserializers, Producer } from '../../../broker-core/client/node/index.ts'
import { startCluster } from '../../helpers/clusters/in-process-cluster.ts'
import { librdkafkaMember } from './python.ts'

it.each([
  ['range', 'ours'],
  ['cooperative-sticky', 'theirs'],
] as const)('%s: our consumer and librdkafka share a group, %s first', async (strategy, first) => {
  const cluster = await startCluster({ brokers: 1, properties: { 'offsets.topic.num.partitions': '1' } })
  onTestFinished(() => cluster.close())
  const servers = { 'bootstrap.servers': `127.0.0.1:${cluster.bootstrap[0]?.port}` }
  const admin = new Admin(servers)
  const producer = new Producer(servers)
  const topic = `${first}-first`
  await admin.createTopics([{ name: topic, numPartitions: 4 }])
  const settings = { 'partition.assignment.strategy': strategy, 'heartbeat.interval.ms': 100 }
  const ours = new Consumer({ ...servers, ...settings, 'group.id': topic, 'value.deserializer': deserializers.string })
  const join = () => librdkafkaMember(topic, topic, { ...servers, ...settings })
  let theirs = first === 'theirs' ? join() : undefined
  if (theirs === undefined) {
    ours.subscribe(topic)
    while (ours.assignment().length < 4) await ours.poll(50)
    theirs = join()
  } else {
    await expect.poll(() => theirs?.owned).toHaveLength(4)
    ours.subscribe(topic)
  }
  while (ours.assignment().length !== 2 || theirs.owned?.length !== 2) await ours.poll(50)
  const names = [...ours.assignment().map(it => `${it.topic}-${it.partition}`), ...theirs.owned]
  expect(names.sort()).toEqual([0, 1, 2, 3].map(partition => `${topic}-${partition}`))
  const sent = Array.from({ length: 8 }, (_, i) => String(i))
  // Members without a committed offset start at the end, once they have looked it up.
  while (ours.assignment().some(at => ours.position(at) === undefined)) await ours.poll(50)
  await Promise.all(sent.map((value, i) => producer.send({ topic, partition: i % 4, value })))
  const read: string[] = []
  while (read.length + theirs.read.length < 8) read.push(...(await ours.poll(50)).map(it => it.value ?? ''))
  expect([...read, ...theirs.read].sort()).toEqual(sent)
  await Promise.all([ours.close(), theirs.leave()])
  await Promise.all([producer.close(), admin.close()])
})
