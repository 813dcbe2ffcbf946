// healthy.mjs BOOTSTRAP GROUP INSTANCE: see healthy-clients.test.ts.
import { setTimeout as sleep } from 'node:timers/promises'
import kafkajs from 'kafkajs'

const [bootstrap, group, name] = process.argv.slice(2)
const ending = new AbortController()
process.once('SIGTERM', () => ending.abort())
const kafka = new kafkajs.Kafka({ clientId: name, brokers: bootstrap.split(','), logLevel: kafkajs.logLevel.NOTHING })
const writing = { idempotent: true, maxInFlightRequests: 1, createPartitioner: kafkajs.Partitioners.DefaultPartitioner }
const writer = kafka.producer(writing)
const newCopier = () => kafka.producer({ ...writing, transactionalId: name })
let copier = newCopier()
const reader = kafka.consumer({ groupId: group })

await Promise.all([writer, copier, reader].map(client => client.connect()))
await reader.subscribe({ topic: 'invoices', fromBeginning: true })
await reader.run({ eachMessage: async () => void process.stdout.write('{}\n') })
for (let count = 0; !ending.signal.aborted; count += 1) {
  const messages = [{ key: `customer-${count % 20}`, value: name }]
  await writer.send({ topic: 'orders', messages })
  await transact(messages, count % 10 === 9).catch(replaceCopier)
  await sleep(700)
}
await Promise.all([writer, copier, reader].map(client => client.disconnect()))
// After brokers have restarted, kafkajs may leave something open.
process.exit()

async function transact(messages, isAborted) {
  const transaction = await copier.transaction()
  await transaction.send({ topic: 'invoices', messages })
  await (isAborted ? transaction.abort() : transaction.commit())
}

/** kafkajs does not follow a coordinator that moves during a transaction. */
async function replaceCopier() {
  await copier.disconnect()
  copier = newCopier()
  await copier.connect().catch(() => undefined)
}
