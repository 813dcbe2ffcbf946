import { expect, it } from 'vitest'
import { deleteRecordsBefore } from '../../broker-core/client/admin/delete-records.ts'
import { offsetRanges } from '../../broker-core/client/admin/offsets.ts'
import { createTopics } from '../../broker-core/client/admin/topics.ts'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import { KafkaProducer } from '../../broker-core/client/producer/producer.ts'
import { noDisk } from '../helpers/fakes/no-disk.ts'
import { pause } from '../helpers/simulation/sim-clients.ts'
import { createSimCluster } from '../helpers/simulation/sim-cluster.ts'
import { createSimWorld } from '../helpers/simulation/sim-env.ts'

it.each(['leader', 'follower'])('RET-08: deleted records stay deleted when all brokers are killed and a %s leads', async role => {
  const world = createSimWorld(1, { delayMsMin: 0.05, delayMsMax: 0.5 })
  const cluster = createSimCluster(world)
  const { env } = world.start({ name: 'clients', disk: noDisk })
  const client = createClient({ bootstrap: cluster.bootstrap, clientId: 'operator' }, env)
  const at = { topic: 'orders', partition: 0 }
  const play = async () => {
    await createTopics(client, [{ name: at.topic, partitions: 1, replicationFactor: 3 }])
    const producer = new KafkaProducer({}, client)
    for (const value of ['a', 'b', 'c']) await producer.send({ ...at, value })
    expect(await deleteRecordsBefore(client, [{ ...at, beforeOffset: 2 }])).toMatchObject([{ error: 'NONE' }])
    const leaderId = (await client.topic(at.topic)).partitions[0]?.leaderId ?? -1
    for (const id of cluster.ids) cluster.crash(id, 'everything')
    for (const id of cluster.ids) cluster.start(id)
    await pause(env, 30_000)
    if (role === 'follower') await cluster.stop(leaderId)
    return await offsetRanges(client, [at], { timeoutMs: 120_000 })
  }
  for (const id of cluster.ids) cluster.start(id)
  await world.time.run(60_000, () => cluster.ids.every(id => cluster.running(id)?.isReady === true))
  let isOver = false
  const ranges = play().finally(() => (isOver = true))
  await world.time.run(300_000, () => isOver)
  expect(await ranges).toMatchObject([{ startOffset: 2, endOffset: 3 }])
})
