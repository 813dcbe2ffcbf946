// echo.mjs BOOTSTRAP NAME: see proxy-leader-moves.test.ts.
import { setTimeout as sleep } from 'node:timers/promises'
import kafkajs from 'kafkajs'

const [bootstrap, name] = process.argv.slice(2)
const retry = { initialRetryTime: 20, maxRetryTime: 200, retries: 1_000 }
const kafka = new kafkajs.Kafka({ clientId: `app-${name}`, brokers: [bootstrap], logLevel: kafkajs.logLevel.NOTHING, retry })
const producer = kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner, retry })
const consumer = kafka.consumer({ groupId: name, maxWaitTimeInMs: 100, retry })

await Promise.all([producer.connect(), consumer.connect()])
await consumer.subscribe({ topic: name })
await consumer.run({ eachMessage: async ({ message }) => void process.stdout.write(`${message.value}\n`) })
for (;;) {
  await producer.send({ topic: name, messages: [{ value: String(Date.now()) }] })
  await sleep(40)
}
