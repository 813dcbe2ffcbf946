import { expect, it, onTestFinished } from 'vitest'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import type { Timers } from '../../../broker-core/kafka/env/clock.ts'
import { listOffsets } from '../../../broker-core/kafka/protocol/messages/02-list-offsets.ts'
import { listGroups } from '../../../broker-core/kafka/protocol/messages/16-list-groups.ts'
import { createKafkaProbe } from '../../../src-main/sampling/polling/kafka-probe.ts'
import { createPollingClient } from '../../../src-main/sampling/polling/polling-client.ts'
import { createDenialCache } from '../../../src-main/sampling/polling/denial-cache.ts'
import { scriptedCluster } from '../../helpers/fakes/scripted-cluster.ts'
import { soon } from '../client/soon.ts'
import { env } from '../../helpers/system/loopback.ts'

const never = new AbortController().signal
const partitions = [0, 1].map(partition => ({ topic: 'orders', partition }))
const hourMs = 3_600_000

/** Broker 1 leads partition 0, and broker 2 partition 1. No request times out, and the breaker opens five times sooner. */
async function twoBrokers() {
  const cluster = await scriptedCluster(2)
  cluster.topics.set('orders', { leaderId: 1, leaderEpoch: 0, others: [2] })
  cluster.answer(listGroups, () => listGroups.response.zero)
  cluster.answer(listOffsets, ({ topics }) => ({
    throttleTimeMs: 0,
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(it => ({ ...it, errorCode: 0, timestamp: -1, offset: 7, leaderEpoch: 0 })),
    })),
  }))
  const timers: Timers = { ...env.timers, after: (ms, run) => env.timers.after(ms / 5, run) }
  const bootstrap = `127.0.0.1:${cluster.advertised[0]}`
  const client = createClient({ bootstrap, clientId: 'test', requestTimeoutMs: hourMs }, { ...env, timers })
  onTestFinished(() => client.close())
  const probe = createKafkaProbe(() => createPollingClient(client, createDenialCache(Date.now)))
  const answering = async () =>
    (await probe.ends(partitions, never)).flatMap((end, partition) => (Number.isNaN(end) ? [] : `orders/${partition}`))
  await probe.metadata(never)
  await soon(answering).toEqual(['orders/0', 'orders/1'])
  return { cluster, probe, answering }
}

it('samples the other brokers while one is stalled, and that one again when it resumes', async () => {
  const { cluster, probe, answering } = await twoBrokers()
  const goOn = cluster.standStill(2)
  for (let round = 0; round < 3; round++) {
    expect((await probe.metadata(never)).brokers.size).toBe(2)
    await soon(answering).toEqual(['orders/0'])
    await soon(async () => [...(await probe.groups(never)).unresponsiveBrokers.keys()]).toEqual([2])
  }
  goOn()
  await soon(answering).toEqual(['orders/0', 'orders/1'])
})

it('has the end offsets of brokers whose groups wait for another broker', async () => {
  const { cluster, probe, answering } = await twoBrokers()
  cluster.answer(listGroups, () => new Promise<undefined>(() => {}))
  await expect(probe.groups(never)).rejects.toMatchObject({ code: 'TIMED_OUT' })
  await soon(answering).toEqual(['orders/0', 'orders/1'])
})
