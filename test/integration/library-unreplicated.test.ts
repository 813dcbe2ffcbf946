import { Partitioners } from 'kafkajs'
import { expect, it, onTestFinished } from 'vitest'
import { alterGroupOffsets } from '../../broker-core/client/admin/group-offsets.ts'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import { createTestKafka } from '../helpers/clients/kafkajs-client.ts'
import { startLibraryCluster } from '../helpers/clusters/library-cluster.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'

it('does not call a group caught up while an acknowledged record is waiting for replication', async () => {
  const properties = { 'broker.session.timeout.ms': 100_000, 'replica.lag.time.max.ms': 100_000 }
  const cluster = await startLibraryCluster({ brokers: 2, topics: ['orders'], properties })
  const kafka = createTestKafka(cluster.bootstrap)
  // kafkajs sets offsets through a consumer, whose last fetch waits five seconds.
  const admin = createClient({ bootstrap: cluster.bootstrap, clientId: 'test' }, steadyEnv())
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
  onTestFinished(async () => void (await Promise.all([admin.close(), producer.disconnect()])))
  await cluster.produce('orders', [{ value: 'replicated' }])
  await alterGroupOffsets(admin, 'billing', [{ topic: 'orders', partition: 0, offset: 1 }])
  await cluster.waitForConsumed('billing')

  await producer.connect()
  for (const broker of [1, 2]) await cluster.faults.add({ broker, follower: 'slow', delay: '60s' })
  await producer.send({ topic: 'orders', acks: 1, messages: [{ value: 'acknowledged' }] })
  // On a busy machine, one attempt may only report that the cluster did not respond.
  const wait = () => cluster.waitForConsumed('billing', { timeoutMs: 0 }).catch((error: unknown) => error)
  await expect
    .poll(wait)
    .toMatchObject({ code: 'TIMEOUT', message: expect.stringContaining('orders-0 has records that are not replicated') })
})
