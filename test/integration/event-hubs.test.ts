import { expect, it, onTestFinished } from 'vitest'
import { createTopics } from '../../broker-core/client/admin/topics.ts'
import { connectCluster } from '../../broker-core/client/connect-cluster.ts'
import { KafkaProducer } from '../../broker-core/client/producer/producer.ts'
import { startProxiedBroker } from '../helpers/clusters/proxied-broker.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'

const requestBytesMax = 1_046_528

it('works with a service that closes the connection on ApiVersions v4 and on large requests, as Azure Event Hubs does', async () => {
  const largest = { bytes: 0 }
  const { bootstrap, close, proxy } = await startProxiedBroker({
    requiresPassword: () => true,
    hangsUpOn({ api, version, bytes }) {
      largest.bytes = Math.max(largest.bytes, bytes)
      return (api === 'ApiVersions' && version > 3) || bytes >= requestBytesMax
    },
  })
  onTestFinished(close)
  const sasl = { mechanism: 'PLAIN', username: '$ConnectionString', password: 'Endpoint=sb://x/' } as const
  const client = await connectCluster({ bootstrap, clientId: 'workbench', sasl }, steadyEnv())
  onTestFinished(() => client.close())
  await createTopics(client, [{ name: 'events', partitions: 8, replicationFactor: 1 }])
  const producer = new KafkaProducer({ 'linger.ms': 50, 'batch.size': 262_144 }, client)
  const value = Buffer.alloc(50_000, 'x')
  const records = Array.from({ length: 80 }, (_, index) => ({ topic: 'events', partition: index % 8, key: null, value }))
  const sent = await Promise.all(records.map(record => producer.send(record)))
  expect(sent).toHaveLength(80)
  expect(largest.bytes).toBeGreaterThan(500_000)
  expect(largest.bytes).toBeLessThan(requestBytesMax)
  // The first connection found out for all later ones.
  const apiVersionsRequests = proxy.seen.filter(({ api }) => api === 'ApiVersions').length
  const connections = proxy.seen.filter(({ api }) => api === 'SaslHandshake').length
  expect(apiVersionsRequests).toBe(connections + 1)

  const tooLarge = producer.send({ topic: 'events', key: null, value: Buffer.alloc(requestBytesMax) })
  await expect(tooLarge).rejects.toMatchObject({ code: 'MESSAGE_TOO_LARGE', message: expect.stringMatching(/Azure Event Hubs/) })
})
