import { expect, it } from 'vitest'
import { alterGroupOffsets } from '../../../broker-core/client/admin/group-offsets.ts'
import { createTopics } from '../../../broker-core/client/admin/topics.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import { text } from '../../helpers/clients/broker-requests.ts'
import { simulateWorkbench } from '../../helpers/simulation/simulated-workbench.ts'

const oneBroker = { brokers: 1, properties: { 'offsets.topic.num.partitions': '1' } }

it('sends the UI nothing while a cluster is idle, and then its changes', () =>
  simulateWorkbench(oneBroker, async ({ client, sleep, workbench: { stream, connection } }) => {
    await createTopics(client, [{ name: 'orders', partitions: 1 }])
    await alterGroupOffsets(client, 'billing', [{ topic: 'orders', partition: 0, offset: 0, metadata: '' }])
    const watching = new AbortController()
    const request = { connection, onlyChanges: true }
    const streams = {
      status: stream('cluster.status', request, watching.signal),
      topics: stream('topics.watch', { connection }, watching.signal),
      groups: stream('groups.watch', { connection }, watching.signal),
      findings: stream('findings.watch', { connection, groupFindingsMax: 100 }, watching.signal),
      everyPoll: stream('cluster.status', { connection }, watching.signal),
    }
    const senders = new Set<string>()
    const reading = Object.entries(streams).map(async ([name, items]) => {
      for await (const _item of items) senders.add(name)
    })
    await sleep(20_000)
    expect(senders.size).toBe(5)

    senders.clear()
    await sleep(20_000)
    expect([...senders]).toEqual(['everyPoll'])

    await new KafkaProducer({ 'linger.ms': 0 }, client).send({ topic: 'orders', partition: 0, key: null, value: text('v') })
    await sleep(3_000)
    expect([...senders]).toEqual(expect.arrayContaining(['status', 'topics', 'groups']))
    watching.abort()
    await Promise.allSettled(reading)
  }))
