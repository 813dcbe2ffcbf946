// Covers: src-main/diagnosis/groups/
import { expect, it } from 'vitest'
import { alterGroupOffsets } from '../../../broker-core/client/admin/group-offsets.ts'
import { createTopics } from '../../../broker-core/client/admin/topics.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import { fetchTransactionList } from '../../../src-main/admin/transactions/open-transactions.ts'
import { text } from '../../helpers/clients/broker-requests.ts'
import { simulate } from '../../helpers/simulation/simulated-cluster.ts'
import { simulateWorkbench } from '../../helpers/simulation/simulated-workbench.ts'
import { applyChange } from '../../helpers/app/apply-change.ts'
import { readGroupList } from '../../helpers/app/watched-lists.ts'

const oneBroker = { brokers: 1, properties: { 'offsets.topic.num.partitions': '1', 'transaction.state.log.num.partitions': '1' } }

it('a transaction with old event times is only blocking once its producer has stopped', () =>
  simulate(oneBroker, async ({ client, sleep, env: { clock } }) => {
    const topic = 'events'
    await createTopics(client, [{ name: topic, partitions: 1 }])
    const producer = new KafkaProducer({ 'transactional.id': 'job', 'linger.ms': 0 }, client)
    const send = () => producer.send({ topic, partition: 0, key: null, value: text('event'), timestamp: clock.nowMs() - 60_000 })
    producer.beginTransaction()
    await send()
    const metadata = await client.refresh(null)
    const fetchHeld = async (laterMs: number) => {
      const sources = {
        groups: [],
        cluster: metadata,
        nowMs: () => clock.nowMs() + laterMs,
        signal: new AbortController().signal,
      }
      return (await fetchTransactionList(client, sources)).held.find(it => it.topic === topic)
    }
    const stop = new AbortController()
    const producing = (async () => {
      while (!stop.signal.aborted) await Promise.all([send(), sleep(20)])
    })()
    const whileProducing = await fetchHeld(10_000)
    stop.abort()
    await producing
    expect(whileProducing).toMatchObject({ isBlocking: false })
    await fetchHeld(10_000)
    expect(await fetchHeld(41_000)).toMatchObject({ isBlocking: true })
  }))

it('shows an offset reset on the timeline, whichever client made it', () =>
  simulateWorkbench(oneBroker, async ({ client, env, workbench: { call, stream, connection }, waitFor }) => {
    const topic = 'rewound'
    const commit = (offset: number) => alterGroupOffsets(client, topic, [{ topic, partition: 0, offset }])
    await createTopics(client, [{ name: topic, partitions: 1 }])
    await commit(40)
    await call('connections.update', { connection, readOnly: false })
    await readGroupList({ stream, connection })
    const period = { connection, group: topic, fromMs: 0, toMs: env.clock.nowMs() + 3_600_000, max: 10, steps: 1 }
    const events = async () => (await call('timeline.window', period)).events.map(it => it.text)
    await applyChange(
      { call, connection },
      { kind: 'groups.applyReset', group: topic, moves: [{ topic, partition: 0, from: 40, to: 90 }] },
    )
    await waitFor(async () => expect(await events()).toEqual(['Group rewound was reset 50 offsets forward, in 1 partition']))
    await commit(0)
    await waitFor(async () => expect(await events()).toContain('Group rewound moved 90 offsets back, in 1 partition'))
  }))
