// An application for scenarios: writes a payment every 20 ms with kafkajs, without idempotence. Arguments: acks, and the key of all records.
import { setTimeout as pause } from 'node:timers/promises'
import { Kafka, logLevel, Partitioners } from 'kafkajs'

const [acks = '-1', key = null] = process.argv.slice(2)
const kafka = new Kafka({
  clientId: 'payer',
  brokers: process.env.KAFKA_BROKERS.split(','),
  logLevel: logLevel.NOTHING,
  retry: { initialRetryTime: 20 },
})
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
await producer.connect()
for (let number = 1; ; number += 1) {
  const messages = Array.from({ length: key === null ? 1 : 50 }, (_, index) => ({ key, value: `payload-${number}-${index}` }))
  await producer.send({ topic: 'payments', acks: Number(acks), messages }).catch(() => undefined)
  await pause(20)
}
