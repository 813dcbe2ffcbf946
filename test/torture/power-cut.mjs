// `node test/torture/power-cut.mjs [--seconds 12] [--partitions 6] [--checkout DIR]` cuts the power of a local cluster on a real ext4
// image, and checks that only the last two seconds are lost. A copy of a mounted image has only what ext4 has sent to its device.
// Needs a build, Linux and root.
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import kafkajs from 'kafkajs'
import { startOurs } from '../helpers/benchmarks/cluster.mjs'
import { createTopics } from '../helpers/benchmarks/load.mjs'
import { waitUntil } from '../helpers/benchmarks/measure.mjs'

const { values: options } = parseArgs({
  options: {
    seconds: { type: 'string', default: '12' },
    partitions: { type: 'string', default: '6' },
    checkout: { type: 'string' },
  },
})
const lossMaxMs = 2_000
const partitionCounts = { records: Number(options.partitions), transactions: 3 }
const topics = Object.keys(partitionCounts)
const properties = {
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
  'group.initial.rebalance.delay.ms': 0,
}
const folder = mkdtempSync(join(tmpdir(), 'brokerbench-power-cut-'))
const cleanUps = [() => rmSync(folder, { recursive: true })]
const say = text => process.stdout.write(`${text}\n`)
const run = (command, ...args) => execFileSync(command, args, { cwd: folder, stdio: 'inherit' })

async function startOnImage(name) {
  mkdirSync(join(folder, name))
  // A long commit interval leaves durability to the brokers, and keeps the image still while it is copied.
  run('mount', '-o', 'loop,commit=600', `${name}.img`, name)
  cleanUps.push(() => run('umount', name))
  const cluster = await startOurs({ checkout: options.checkout, dataFolder: join(folder, name, 'data'), properties })
  cleanUps.push(cluster.stop)
  const settings = { brokers: cluster.bootstrap.split(','), logLevel: kafkajs.logLevel.NOTHING, connectionTimeout: 20_000 }
  return { ...cluster, kafka: new kafkajs.Kafka(settings) }
}

async function connect(client) {
  await client.connect()
  return client
}

const sendToAllPartitions = (sender, topic, value) =>
  sender.send({ topic, messages: Array.from({ length: partitionCounts[topic] }, (_, partition) => ({ partition, value })) })

/** Returns, for each topic, how long before the cut each numbered value was acknowledged or committed. */
async function produceUntilCut(cluster) {
  const plain = await connect(cluster.kafka.producer({ idempotent: true, retry: { retries: 8 } }))
  const transactional = await connect(cluster.kafka.producer({ transactionalId: 'payments', retry: { retries: 8 } }))
  const senders = {
    records: value => sendToAllPartitions(plain, 'records', value),
    async transactions(value) {
      const transaction = await transactional.transaction()
      await sendToAllPartitions(transaction, 'transactions', value)
      await transaction.commit()
    },
  }
  const timesMs = { records: [], transactions: [] }
  const state = { isCut: false }
  const produce = async topic => {
    while (!state.isCut) {
      await senders[topic](String(timesMs[topic].length))
      timesMs[topic].push(performance.now())
      await wait(50)
    }
  }
  const producing = Promise.all(topics.map(produce))
  await Promise.race([producing, waitUntil('both producers work', () => topics.every(topic => timesMs[topic].length > 0), 50)])
  await Promise.race([producing, wait((Number(options.seconds) + Math.random()) * 1_000)])
  process.kill(cluster.processIds()[0], 'SIGKILL')
  state.isCut = true
  const cutMs = performance.now()
  await cluster.stop()
  return Object.fromEntries(topics.map(topic => [topic, timesMs[topic].map(atMs => Math.round(cutMs - atMs))]))
}

/** Returns a function that counts the partitions with a value. Times out if a hanging transaction hides the end of a partition. */
async function readCommitted({ kafka }) {
  const producer = await connect(kafka.producer({ transactionalId: 'payments' }))
  // This fences the old producer, and so aborts its open transaction.
  const transaction = await producer.transaction()
  for (const topic of topics) await sendToAllPartitions(transaction, topic, 'end')
  await transaction.commit()
  const partitionsByValue = new Map()
  const count = (topic, value) => partitionsByValue.get(`${topic} ${value}`)?.size ?? 0
  const consumer = await connect(kafka.consumer({ groupId: 'check', maxWaitTimeInMs: 200 }))
  await consumer.subscribe({ topics, fromBeginning: true })
  await consumer.run({
    autoCommit: false,
    async eachMessage({ topic, partition, message }) {
      const key = `${topic} ${message.value}`
      partitionsByValue.set(key, (partitionsByValue.get(key) ?? new Set()).add(partition))
    },
  })
  await waitUntil('all partitions are read', () => topics.every(topic => count(topic, 'end') === partitionCounts[topic]), 50)
  await consumer.disconnect()
  return count
}

/** Prints the losses of a topic, and returns whether they are within the limit. */
function judge(topic, agesMs, count) {
  const lostAgesMs = agesMs.filter((_, value) => count(topic, value) < partitionCounts[topic])
  const partlyLost = agesMs.filter((_, value) => count(topic, value) % partitionCounts[topic] !== 0)
  const oldestMs = Math.max(0, ...lostAgesMs)
  const losses = `${lostAgesMs.length} lost (${partlyLost.length} only in some partitions)`
  say(`${topic}: ${agesMs.length} sends acknowledged, ${losses}, the oldest ${oldestMs} ms before the cut`)
  return oldestMs <= lossMaxMs
}

let hasPassed = false
try {
  run('truncate', '--size=1G', 'before.img')
  run('mkfs.ext4', '-q', '-E', 'lazy_itable_init=0,lazy_journal_init=0', 'before.img')
  const cluster = await startOnImage('before')
  for (const topic of topics) await createTopics(cluster, [topic], { numPartitions: partitionCounts[topic] })
  const agesMs = await produceUntilCut(cluster)
  run('cp', '--sparse=always', 'before.img', 'after.img')
  const count = await readCommitted(await startOnImage('after'))
  hasPassed = topics.map(topic => judge(topic, agesMs[topic], count)).every(Boolean)
} finally {
  for (const cleanUp of cleanUps.toReversed()) await cleanUp()
}
say(hasPassed ? 'passed' : 'FAILED')
// The producers of the killed cluster may still be retrying.
process.exit(hasPassed ? 0 : 1)
