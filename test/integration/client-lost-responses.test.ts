import { expect, it, onTestFinished } from 'vitest'
import { createTopics } from '../../broker-core/client/admin/topics.ts'
import { connectCluster } from '../../broker-core/client/connect-cluster.ts'
import { type ConsumingProgram, startConsuming } from '../helpers/clients/consuming-program.ts'
import { eventually } from '../helpers/waiting/eventually.ts'
import { startProxiedBroker } from '../helpers/clusters/proxied-broker.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'

const env = steadyEnv()
const heartbeatMs = 500

it('CG-08: a member that missed the response with its partitions receives them again', async () => {
  const properties = {
    'group.consumer.min.heartbeat.interval.ms': String(heartbeatMs),
    'group.consumer.heartbeat.interval.ms': String(heartbeatMs),
  }
  const { bootstrap, close, proxy } = await startProxiedBroker({ requiresPassword: () => false, properties })
  onTestFinished(close)
  const join = async (clientId: string): Promise<ConsumingProgram> => {
    const client = await connectCluster({ bootstrap, clientId }, env)
    onTestFinished(() => client.close())
    await createTopics(client, [{ name: 'orders', partitions: 2, replicationFactor: 1 }])
    const properties = { 'group.id': 'g', 'group.protocol': 'consumer', 'auto.offset.reset': 'earliest' } as const
    const consumer = startConsuming(client, properties, ['orders'])
    onTestFinished(() => consumer.crash())
    return consumer
  }
  const holds = (consumer: ConsumingProgram, count: number) =>
    eventually(() => consumer.status().assignment.length === count || undefined, `${count} partitions`)
  const one = await join('one')
  await holds(one, 2)
  const reader = await connectCluster({ bootstrap, clientId: 'reader' }, env)
  onTestFinished(() => reader.close())
  const answerHas = Buffer.from((await reader.topic('orders')).topicId, 'base64url')
  const lost = proxy.loseAnswer({ api: 'ConsumerGroupHeartbeat', clientId: 'two', answerHas })
  const two = await join('two')
  // It has joined without partitions: the other member has both, and gives one up at its next heartbeat.
  await eventually(() => two.status().generation > 0 || undefined, 'the second has joined')
  await holds(one, 1)
  await lost
  expect(two.status().assignment).toEqual([])
  await holds(two, 1)
  expect([one, two].map(consumer => consumer.status().assignment.length)).toEqual([1, 1])
})
