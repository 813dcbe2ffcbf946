// The application of the built-in scenarios on kafkajs: consumes orders in the group billing, and produces a payment for each.
//   billing.mjs at-least-once|worker-pool|exactly-once [BUG]
// Each design is correct without a bug. matrix.ts lists the bugs.
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka, logLevel, Partitioners } from 'kafkajs'

const [design, bug] = process.argv.slice(2)
const kafka = new Kafka({
  clientId: 'billing',
  brokers: process.env.KAFKA_BROKERS.split(','),
  logLevel: logLevel.NOTHING,
  connectionTimeout: 10_000,
  retry: { initialRetryTime: 100, maxRetryTime: 1_000, retries: 100 },
})
const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 200, readUncommitted: bug === 'read-uncommitted' })
const acks = bug === 'acks-1' ? 1 : -1

async function connectProducer(options) {
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner, ...options })
  await producer.connect()
  return producer
}

function toPayments(orders) {
  return orders.flatMap(({ key, value, offset }) => {
    try {
      return [{ key, value: JSON.stringify({ paid: JSON.parse(value).id }) }]
    } catch (error) {
      if (bug === 'poison-not-skipped') throw error
      console.log('skipped', offset)
      return []
    }
  })
}

const after = offset => String(Number(offset) + 1)
const commit = (partition, offset) => consumer.commitOffsets([{ topic: 'orders', partition, offset }])

/** Commits each batch once it is acknowledged, so nothing is left to commit when a partition is revoked. */
async function atLeastOnce() {
  const idempotent = !['acks-1', 'no-idempotence', 'no-retries'].includes(bug)
  const producer = await connectProducer({ idempotent, ...(bug === 'no-retries' && { retry: { retries: 0 } }) })
  const committedAtMs = new Map()
  return async ({ partition, messages }) => {
    const offset = after(messages.at(-1).offset)
    if (bug === 'commit-before-processing') await commit(partition, offset)
    const sent = producer.send({ topic: 'payments', acks, messages: toPayments(messages) })
    if (bug === 'ignored-delivery-errors' || bug === 'no-retries') await sent.catch(() => undefined)
    else if (bug !== 'no-flush') await sent
    if (bug === 'commit-before-processing') return
    if (bug === 'no-commit-on-revoke' && Date.now() - committedAtMs.get(partition) < 2_000) return
    committedAtMs.set(partition, Date.now())
    await commit(partition, offset)
  }
}

/** Processes different keys concurrently, and commits only up to the first unfinished order of each partition. */
async function workerPool() {
  const producers = await Promise.all(Array.from({ length: 4 }, () => connectProducer({ idempotent: true })))
  const queues = producers.map(() => Promise.resolve())
  const unfinished = new Map()
  const done = new Map()
  const work = async (producer, partition, order) => {
    await sleep(Math.random() * 20)
    const send = () => producer.send({ topic: 'payments', messages: toPayments([order]) })
    while (!(await send().catch(() => undefined))) await sleep(100)
    const offsets = unfinished.get(partition)
    offsets.delete(order.offset)
    const [first = after(order.offset)] = bug === 'overtaking-commit' ? [] : offsets
    done.set(partition, Math.max(done.get(partition) ?? 0, Number(first)))
  }
  return async ({ partition, messages }) => {
    for (const order of messages) {
      unfinished.set(partition, (unfinished.get(partition) ?? new Set()).add(order.offset))
      const hash = bug === 'pool-ignores-keys' ? Number(order.offset) : [...(order.key ?? [])].reduce((sum, it) => sum + it, 0)
      const worker = hash % queues.length
      queues[worker] = queues[worker].then(() => work(producers[worker], partition, order))
    }
    // kafkajs calls this function only while there are new orders, so the last ones are committed from here.
    const commitDone = () => done.has(partition) && commit(partition, String(done.get(partition))).catch(() => undefined)
    if (bug === 'auto-commit-with-pool') return
    await commitDone()
    void Promise.all(queues).then(commitDone)
  }
}

/** kafkajs sends no group metadata with its offsets, so only a transactional id per input partition can fence a zombie. */
async function exactlyOnce() {
  const producers = new Map()
  const producerOf = partition => {
    const transactionalId = `billing-${bug === 'random-transactional-id' ? randomUUID() : partition}`
    if (!producers.has(partition)) producers.set(partition, connectProducer({ transactionalId, maxInFlightRequests: 1 }))
    return producers.get(partition)
  }
  consumer.on(consumer.events.GROUP_JOIN, () => {
    for (const producer of producers.values()) void producer.then(it => it.disconnect())
    producers.clear()
  })
  const admin = kafka.admin()
  return async ({ partition, messages }) => {
    const isNew = !producers.has(partition)
    const transaction = await (await producerOf(partition)).transaction()
    // The previous owner is fenced only now, and may have committed since this consumer fetched its offsets.
    const [committed] = isNew ? await admin.fetchOffsets({ groupId: 'billing', topics: ['orders'] }) : []
    const start = Number(committed?.partitions.find(it => it.partition === partition).offset ?? 0)
    const offset = after(messages.at(-1).offset)
    if (start >= Number(offset)) {
      producers.delete(partition)
      return
    }
    try {
      await transaction.send({ topic: 'payments', messages: toPayments(messages.filter(it => Number(it.offset) >= start)) })
      if (bug === 'offsets-before-transaction') await commit(partition, offset)
      else if (bug !== 'offsets-after-transaction')
        await transaction.sendOffsets({
          consumerGroupId: 'billing',
          topics: [{ topic: 'orders', partitions: [{ partition, offset }] }],
        })
      await transaction.commit()
    } catch (error) {
      if (/epoch|fenced/i.test(error.message)) process.exit(1)
      producers.delete(partition)
      throw error
    }
    if (bug === 'offsets-after-transaction') await commit(partition, offset)
  }
}

const processBatch = await { 'at-least-once': atLeastOnce, 'worker-pool': workerPool, 'exactly-once': exactlyOnce }[design]()
let currentBatch
let isStopping = false
process.once('SIGTERM', async () => {
  // kafkajs silently drops commits once it is disconnecting, so the current batch must finish first.
  isStopping = true
  await Promise.allSettled([currentBatch])
  await consumer.disconnect().finally(() => process.exit(0))
})
consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1))
await consumer.connect()
await consumer.subscribe({ topic: 'orders', fromBeginning: true })
await consumer.run({
  autoCommit: bug === 'auto-commit-with-pool',
  async eachBatch({ batch }) {
    if (isStopping) return
    currentBatch = processBatch(batch)
    await currentBatch
    // Lets orders accumulate, as real work would.
    await sleep(30)
  },
})
