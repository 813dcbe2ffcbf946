// Consumer groups and transactions on three brokers, with `brokerbench/client`.
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { createTopics } from '../helpers/benchmarks/load.mjs'
import { measureRate, median, repeat, timeMs } from '../helpers/benchmarks/measure.mjs'
import { createEncoder, createOrder, fillOrders } from './orders.mjs'

export const parts = { join: joinGroups, transactions }

export async function prepare(run) {
  const cluster = await run.startCluster()
  await fillOrders(run, cluster, 'orders', { count: 100 })
  await createTopics(cluster, ['bills'])
  const client = await import(pathToFileURL(join(run.checkout, 'out', 'main', 'client.js')).href)
  return { client, settings: { 'bootstrap.servers': cluster.bootstrap } }
}

async function joinGroups(run, { client, settings }) {
  const timeFirstRecord = async (protocol, round) => {
    const group = { 'group.id': `${protocol}-${round}`, 'group.protocol': protocol, 'auto.offset.reset': 'earliest' }
    const consumer = new client.Consumer({ ...settings, ...group })
    consumer.subscribe(['orders'])
    return await timeMs(async () => {
      while ((await consumer.poll(100)).length === 0);
    }).finally(() => consumer.close())
  }
  const measure = async protocol => median(await repeat(run.scale(3), round => timeFirstRecord(protocol, round)))
  return {
    'first record of a new classic group, ms': await measure('classic'),
    '… of a KIP-848 group': await measure('consumer'),
  }
}

async function transactions(run, { client, settings }) {
  const encode = createEncoder('JSON')
  let index = 0
  const transact = async producer => {
    producer.beginTransaction()
    await producer.send({ topic: 'bills', value: encode(createOrder(index++)) })
    await producer.commitTransaction()
  }
  const measure = async count => {
    const producers = await repeat(count, async number => {
      const producer = new client.Producer({ ...settings, 'transactional.id': `bench-${count}-${number}`, 'linger.ms': 0 })
      run.defer(() => producer.close())
      await producer.initTransactions()
      return producer
    })
    // The first measurement only warms up.
    await measureRate(run.scale(2_000), producers, transact)
    return await measureRate(run.scale(4_000), producers, transact)
  }
  return { 'transactions/s of one producer': await measure(1), '… of eight': await measure(8) }
}
