// `npm run torture [-- --rounds 10] [-- --seconds 120] [-- --seed N]`: three broker processes on the real disk; every few seconds one of
// them is killed (kill -9) or stopped (SIGSTOP) and comes back, under an idempotent acks=all load and a consumer. After each round every
// acknowledged record must be there once, in the order of its key. The client is kafkajs; with `--python FILE`, a Python that has
// confluent-kafka, librdkafka writes (see README.md). Ends with one line; exit status 1 for a loss.
import { spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import { setTimeout as wait } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import kafkajs from 'kafkajs'
import { ensureBuild, ensureDependencies } from '../../src-main/setup/steps.mjs'
import { startBrokerProcesses } from '../helpers/clusters/broker-processes.mjs'
import { generator } from '../helpers/checks/torture/random.mjs'
import { violations } from '../helpers/checks/torture/violations.mjs'

const say = text => process.stdout.write(`${text}\n`)
const argument = (name, fallback) => {
  const at = process.argv.indexOf(`--${name}`)
  return at === -1 ? fallback : Number(process.argv[at + 1])
}
const pythonAt = process.argv.indexOf('--python')
const python = pythonAt === -1 ? undefined : process.argv[pythonAt + 1]
const [rounds, seconds] = [argument('rounds', 10), argument('seconds', 120)]
const seed = argument('seed', Date.now() % 1_000_000)
const random = generator(seed)
say(`seed ${seed}`)
const partitions = 6
const keys = 24

ensureDependencies(say)
ensureBuild(say)
const cluster = await startBrokerProcesses()
const kafka = new kafkajs.Kafka({ brokers: cluster.bootstrap.split(','), logLevel: kafkajs.logLevel.NOTHING })
let failed = 0
try {
  for (let round = 1; round <= rounds; round++) failed += await playRound(round)
} finally {
  await cluster.stop()
}
say(`${rounds - failed} passed, ${failed} failed`)
process.exit(failed === 0 ? 0 : 1)

async function playRound(round) {
  const topic = `torture-${round}`
  await createTopic(topic)
  const load = python === undefined ? startLoad(topic) : startForeignLoad(topic)
  const reader = await startReader(topic)
  const faults = await playFaults(Date.now() + seconds * 1000)
  await load.stop()
  const found = await readAll(topic)
  await reader.stop()
  const wrong = [...violations(load.acknowledged, load.sent, found), ...violations([], load.sent, reader.seen)]
  say(
    `round ${round}: ${faults} faults, ${load.acknowledged.length} acknowledged, ${found.length} read, ${wrong.length} violations`,
  )
  for (const text of wrong.slice(0, 10)) say(`  ${text}`)
  return wrong.length === 0 ? 0 : 1
}

async function createTopic(topic) {
  const admin = kafka.admin()
  await admin.connect()
  await admin.createTopics({ topics: [{ topic, numPartitions: partitions, replicationFactor: 3 }], waitForLeaders: true })
  await admin.disconnect()
}

/**
 * One loop per key with its own producer, which sends a record only after the previous one was acknowledged. A shared kafkajs
 * producer confuses sequences after a failure: README.md has the trace.
 */
function startLoad(topic) {
  const [acknowledged, sent] = [[], new Set()]
  const running = { isOn: true }
  const loops = Promise.all(Array.from({ length: keys }, (_, at) => writeKey(`k${at}`)))
  return {
    acknowledged,
    sent,
    async stop() {
      running.isOn = false
      await loops
    },
  }

  async function writeKey(key) {
    const producer = newProducer()
    await producer.connect()
    for (let number = 0; running.isOn; number++) {
      const record = `${key}:${number}`
      sent.add(record)
      await producer.send({ topic, acks: -1, messages: [{ key, value: record }] })
      acknowledged.push(record)
    }
    await producer.disconnect()
  }
}

/** librdkafka in a separate process: one idempotent producer for all keys, with several records of each key in flight. */
function startForeignLoad(topic) {
  const [acknowledged, sent] = [[], new Set()]
  const script = fileURLToPath(new URL('librdkafka-load.py', import.meta.url))
  const child = spawn(python, [script, cluster.bootstrap, topic, String(keys)], { stdio: ['pipe', 'pipe', 'inherit'] })
  const lines = createInterface({ input: child.stdout })
  lines.on('line', line => {
    const [what, record] = line.split(' ')
    if (what === 'sent') sent.add(record)
    else if (what === 'acknowledged') acknowledged.push(record)
    else say(`  ${line}`)
  })
  const ended = new Promise((resolve, reject) => {
    lines.once('close', resolve)
    child.once('error', reject)
  })
  return {
    acknowledged,
    sent,
    async stop() {
      child.stdin.end()
      await ended
    },
  }
}

function newProducer() {
  return kafka.producer({
    idempotent: true,
    retry: { retries: 200, maxRetryTime: 1000 },
    createPartitioner: kafkajs.Partitioners.DefaultPartitioner,
  })
}

/** A consumer that runs the whole time, and must see everything in order. */
async function startReader(topic) {
  const consumer = kafka.consumer({ groupId: `readers-${topic}`, retry: { retries: 200, maxRetryTime: 1000 } })
  const highest = new Map()
  const seen = []
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({
    eachMessage: async ({ partition, message }) => {
      // A rebalance may return it to its last commit, so it ignores what it has seen.
      if (Number(message.offset) <= (highest.get(partition) ?? -1)) return
      highest.set(partition, Number(message.offset))
      seen.push(String(message.value))
    },
  })
  return { seen, stop: () => consumer.disconnect() }
}

async function playFaults(untilMs) {
  let count = 0
  while (Date.now() < untilMs) {
    const node = cluster.nodes[random(cluster.nodes.length)]
    count += 1
    if (random(2) === 0) {
      await node.end('SIGKILL')
      await wait(500 + random(3_000))
      await node.start()
    } else {
      node.signal('SIGSTOP')
      await wait(500 + random(12_000))
      node.signal('SIGCONT')
    }
    await wait(1_000 + random(3_000))
  }
  return count
}

/** All records of the topic by partition, after all brokers are back. */
async function readAll(topic) {
  const admin = kafka.admin()
  await admin.connect()
  const ends = await admin.fetchTopicOffsets(topic)
  await admin.disconnect()
  const left = new Map(ends.filter(end => end.high !== '0').map(end => [end.partition, Number(end.high)]))
  const consumer = kafka.consumer({ groupId: `all-${topic}` })
  const found = []
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  await new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error(`not read to the end within 60 s: ${[...left]}`)), 60_000)
    const eachMessage = async ({ partition, message }) => {
      found.push(String(message.value))
      if (Number(message.offset) + 1 >= left.get(partition)) left.delete(partition)
      if (left.size > 0) return
      clearTimeout(timer)
      resolve()
    }
    consumer.run({ eachMessage }).catch(reject)
  })
  await consumer.disconnect()
  return found
}
