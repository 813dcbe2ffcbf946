import { expect, it, onTestFinished, vi } from 'vitest'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import { KafkaConsumer } from '../../broker-core/client/consumer/consumer.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import { startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { createWithKafkajs } from '../helpers/clients/kafkajs-topic.ts'

it('a consumer fails its poll, and stops fetching, when the client that it shares is closed while it connects', async () => {
  const cluster = await startCluster({ brokers: 1 })
  onTestFinished(() => cluster.close())
  const bootstrap = `127.0.0.1:${cluster.bootstrap[0]?.port}`
  await createWithKafkajs(bootstrap, { topic: 'orders' })
  const client = createClient({ bootstrap, clientId: 'test' }, nodeEnv())
  const consumer = new KafkaConsumer({ 'fetch.max.wait.ms': 30_000 }, client)
  const send = client.send.bind(client)
  let fetches = 0
  vi.spyOn(client, 'send').mockImplementation((api, ...rest) => {
    // An endless loop of promises would also block the timer that fails this test.
    if (api.name === 'Fetch' && ++fetches === 100) void consumer.abandon()
    // The fetcher has its own connection, which cannot be open yet by then.
    if (api.name === 'Fetch') setImmediate(() => void client.close())
    return send(api, ...rest)
  })
  consumer.assign([{ topic: 'orders', partition: 0 }])
  await expect(consumer.poll(30_000)).rejects.toMatchObject({ code: 'CLOSED' })
  expect(fetches).toBe(1)
})
