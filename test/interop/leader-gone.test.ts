import { expect, it, onTestFinished } from 'vitest'
import { listOffsets } from '../../broker-core/client/admin/offsets.ts'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import { KafkaProducer } from '../../broker-core/client/producer/producer.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import { startFaultyCluster } from '../helpers/clusters/faulty-cluster.ts'

it("our client finds the new leader after learning that a broker is gone, before it has refreshed the topic's metadata", async () => {
  const { cluster, faults } = await startFaultyCluster({ brokers: 3, topics: ['orders'] })
  const newClient = () => createClient({ bootstrap: cluster.bootstrap, clientId: 'billing' }, nodeEnv())
  const [asking, writing] = [newClient(), newClient()]
  const producer = new KafkaProducer({}, writing)
  onTestFinished(async () => {
    await producer.close()
    await Promise.all([asking.close(), writing.close()])
  })
  const place = { topic: 'orders', partition: 0 }
  const send = () => producer.send({ ...place, value: Uint8Array.of(1) })
  await send()
  const leaderId = (await asking.topic('orders')).partitions[0]?.leaderId ?? -1
  await faults.add({ broker: leaderId, stop: true })
  for (const client of [asking, writing])
    await expect.poll(async () => (await client.refresh([])).brokers.has(leaderId)).toBe(false)

  expect.soft(await listOffsets(asking, [{ ...place, at: 'latest' }])).toMatchObject([{ error: 'NONE', offset: 1 }])
  expect(await send()).toMatchObject({ offset: 1 })
})
