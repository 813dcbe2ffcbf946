import { expect, it, onTestFinished } from 'vitest'
import { createTopics } from '../../../broker-core/client/admin/topics.ts'
import { connectCluster } from '../../../broker-core/client/connect-cluster.ts'
import { startProxiedBroker } from '../../helpers/clusters/proxied-broker.ts'
import { steadyEnv } from '../../helpers/waiting/steady-env.ts'
import { librdkafkaMember } from './python.ts'
import { KafkaConsumer } from '../../../broker-core/client/consumer/consumer.ts'

it('CG-08: a member whose heartbeat timed out receives the partition that was in the response', async () => {
  // librdkafka waits one interval for a response, and then continues to report only changes.
  const properties = { 'group.consumer.min.heartbeat.interval.ms': '200', 'group.consumer.heartbeat.interval.ms': '200' }
  const { bootstrap, close, proxy } = await startProxiedBroker({ requiresPassword: () => false, properties })
  onTestFinished(close)
  const client = await connectCluster({ bootstrap, clientId: 'test' }, steadyEnv())
  onTestFinished(() => client.close())
  await createTopics(client, [{ name: 'orders', partitions: 6, replicationFactor: 1 }])
  const join = (clientId: string) => {
    const settings = { 'bootstrap.servers': bootstrap, 'group.protocol': 'consumer', 'client.id': clientId }
    const member = librdkafkaMember('billing', 'orders', settings)
    onTestFinished(() => member.kill())
    return member
  }
  // This member gives partitions up only while it is polled.
  const slow = new KafkaConsumer({ 'group.id': 'billing', 'group.protocol': 'consumer' }, client)
  onTestFinished(() => slow.abandon())
  const pollUntil = async (isSo: () => boolean) => {
    while (!isSo()) await slow.poll(50)
  }
  slow.subscribe('orders')
  const quick = join('quick')
  await pollUntil(() => slow.assignment().length === 3 && quick.owned?.length === 3)

  const late = join('late')
  await expect.poll(() => late.owned).toHaveLength(1)
  // Until it has confirmed its first partition, each of its requests is a full one.
  const beats = () => proxy.seen.filter(({ api, clientId }) => api === 'ConsumerGroupHeartbeat' && clientId === 'late').length
  await expect.poll(beats).toBeGreaterThan(beats() + 2)

  // The second partition comes without a new epoch, so nothing else tells the member that it has missed something.
  const answerHas = Buffer.from((await client.topic('orders')).topicId, 'base64url')
  const lost = proxy.loseAnswer({ api: 'ConsumerGroupHeartbeat', clientId: 'late', answerHas, isSilent: true })
  await pollUntil(() => slow.assignment().length === 2)
  await lost
  await expect.poll(() => late.owned).toHaveLength(2)
})
