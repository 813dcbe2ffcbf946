// See restored-clients.test.ts.
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka, logLevel, Partitioners } from 'kafkajs'

const [bootstrap, name] = process.argv.slice(2)
const kafka = new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.NOTHING })
const say = line => process.stdout.write(`${line}\n`)
const failed = who => error => say(`${who} failed: ${error.type ?? error.name}`)
const idempotent = { idempotent: true, maxInFlightRequests: 1, createPartitioner: Partitioners.DefaultPartitioner }
const one = topic => ({ topic, messages: [{ value: 'x' }] })

async function write() {
  const producer = kafka.producer(idempotent)
  await producer.connect()
  for (; ; await sleep(100))
    await producer.send(one(`${name}-sent`)).then(([it]) => say(`sent ${it.baseOffset}`), failed('producer'))
}

async function transact() {
  const producer = kafka.producer({ ...idempotent, transactionalId: name })
  await producer.connect()
  for (; ; await sleep(200)) {
    const transaction = await producer.transaction()
    await transaction.send(one(`${name}-paid`))
    await transaction.commit()
    say('paid')
  }
}

void write()
const consumer = kafka.consumer({ groupId: name })
consumer.on(consumer.events.CRASH, ({ payload }) => failed('consumer')(payload.error))
await consumer.subscribe({ topic: name, fromBeginning: true })
await consumer.run({
  autoCommit: false,
  async eachMessage({ topic, partition, message: { offset, value } }) {
    if (String(value) !== 'open') await consumer.commitOffsets([{ topic, partition, offset: String(Number(offset) + 1) }])
    say(`read ${value}`)
  },
})
for (;;) await transact().catch(failed('transaction'))
