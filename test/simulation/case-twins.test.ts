import { expect, it } from 'vitest'
import { createTopics, deleteTopics } from '../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { zeroUuid } from '../../broker-core/kafka/base/bytes/uuid.ts'
import { readWhole } from '../../broker-core/kafka/env/whole-file.ts'
import { errorName } from '../../broker-core/kafka/model/kafka-errors.ts'
import { produce } from '../../broker-core/kafka/protocol/messages/00-produce.ts'
import { metadata } from '../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { noDisk } from '../helpers/fakes/no-disk.ts'
import { batchOf } from '../helpers/fakes/storage-env.ts'
import { fileRules } from '../helpers/simulation/file-rules.ts'
import { createHistory } from '../helpers/simulation/history.ts'
import { pause, simClient, until } from '../helpers/simulation/sim-clients.ts'
import { createSimCluster } from '../helpers/simulation/sim-cluster.ts'
import { SimulatedDisk } from '../helpers/simulation/sim-disk.ts'
import { createSimWorld } from '../helpers/simulation/sim-env.ts'

/** Like `cp -R`, which merges directories whose names differ only in case. */
function copyToMacos(source: SimulatedDisk): SimulatedDisk {
  const target = new SimulatedDisk(() => 0.5, undefined, fileRules.macos)
  for (const path of source.paths()) {
    if (source.isDirectory(path)) {
      target.makeDirectory(path)
      continue
    }
    const file = target.open(path, 'create')
    file.resize(0)
    file.writeAt([readWhole(path, source)], 0)
    file.close()
  }
  return target
}

/** Returns the offset of the record, or the error. */
async function send(client: KafkaClient, name: string): Promise<number | string> {
  await client.refresh([name])
  const { topicId, partitions } = await client.topic(name)
  const batch = batchOf([{ value: name }])
  const topicData = [{ name, topicId, partitionData: [{ index: 0, records: { chunks: [batch], sizeBytes: batch.length } }] }]
  const request = { transactionalId: null, acks: -1, timeoutMs: 1_000, topicData }
  const { responses } = await client.send(produce, request, { to: 'broker', nodeId: partitions[0]!.leaderId })
  const { errorCode, baseOffset } = responses[0]!.partitionResponses[0]!
  return errorCode === 0 ? baseOffset : errorName(errorCode)
}

it('META-13, DISK-41: a cluster that was copied from Linux names its twins, and recovers when one is deleted', async () => {
  const world = createSimWorld(1, { delayMsMin: 0.05, delayMsMax: 0.5 })
  const copies = new Map<number, SimulatedDisk>()
  const cluster = createSimCluster(world, {
    brokers: 1,
    properties: { 'default.replication.factor': '1', 'min.insync.replicas': '1' },
    decorate: (env, id) => ({ ...env, disk: copies.get(id) ?? env.disk }),
  })
  const { env } = world.start({ name: 'clients', disk: noDisk })
  const context = { env, history: createHistory(world.time), topic: '', random: world.random, isOver: () => false }
  const findEvents = (event: string) => cluster.log.filter(line => line.includes(event))
  const start = async () => {
    cluster.start(1)
    await until(env, () => cluster.running(1)?.isReady === true)
    return await simClient(cluster.bootstrap, 'twins', context)
  }
  async function run(): Promise<void> {
    const names = ['orders', 'Orders', 'bills']
    const onLinux = await start()
    await createTopics(
      onLinux,
      names.map(name => ({ name })),
    )
    await pause(env, 500)
    for (const name of names) expect(await send(onLinux, name)).toBe(0)
    await cluster.stop(1)
    copies.set(1, copyToMacos(cluster.diskOf(1)))

    const client = await start()
    expect(await Promise.all(names.map(name => send(client, name)))).toEqual(['KAFKA_STORAGE_ERROR', 'KAFKA_STORAGE_ERROR', 1])
    expect(findEvents('log.names-collide')).toEqual([expect.stringMatching(/"orders".*"Orders"|"Orders".*"orders"/)])

    const autoCreate = { ...metadata.request.zero, topics: [{ topicId: zeroUuid, name: 'Bills' }], allowAutoTopicCreation: true }
    for (let attempt = 0; attempt < 2; attempt++) {
      const { topics } = await client.send(metadata, autoCreate, { to: 'any' })
      expect(errorName(topics[0]!.errorCode)).toBe('INVALID_TOPIC_EXCEPTION')
    }
    expect(findEvents('topic.creation-failed')).toEqual([expect.stringContaining("'Bills' collides with topic 'bills'")])

    await deleteTopics(client, ['Orders'])
    await pause(env, 500)
    expect(await send(client, 'orders')).toBe(0)
    expect(findEvents('log.set-aside')).toEqual([expect.stringContaining('-stray')])
  }
  let isDone = false
  const running = run().finally(() => (isDone = true))
  await Promise.all([world.time.run(120_000, () => isDone).then(ended => expect(ended).toBe(true)), running])
  expect(cluster.failures).toEqual([])
})
