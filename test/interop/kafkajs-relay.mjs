// An application for scenarios: copies the values of one topic to another, under new keys. Arguments: input, output, group, and
// "commit-first" for the bug of committing before processing.
import { randomUUID } from 'node:crypto'
import { Kafka, logLevel, Partitioners } from 'kafkajs'

const [input, output, groupId, bug] = process.argv.slice(2)
const kafka = new Kafka({ clientId: 'relay', brokers: process.env.KAFKA_BROKERS.split(','), logLevel: logLevel.NOTHING })
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 100, heartbeatInterval: 300 })
await producer.connect()
await consumer.subscribe({ topic: input, fromBeginning: true })
await consumer.run({
  autoCommit: false,
  async eachBatch({ batch: { partition, messages } }) {
    const commit = () => consumer.commitOffsets([{ topic: input, partition, offset: String(Number(messages.at(-1).offset) + 1) }])
    if (bug === 'commit-first') await commit()
    await producer.send({ topic: output, messages: messages.map(({ value }) => ({ key: randomUUID(), value })) })
    // With the bug, this only repeats the commit, which must not trigger a fault.
    await commit()
  },
})
