import { type ITopicConfig, Kafka, logLevel } from 'kafkajs'
import { caughtUp, portsIn } from '../waiting/caught-up.ts'

/** Resolves when every broker knows the topic. The `waitForLeaders` of kafkajs fails if the broker that it asks does not know it yet. */
export async function createWithKafkajs(bootstrap: string, topic: ITopicConfig): Promise<void> {
  const admin = new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.NOTHING }).admin()
  await admin.connect()
  await admin.createTopics({ topics: [topic], waitForLeaders: false, timeout: 25_000 })
  await admin.disconnect()
  await caughtUp(portsIn(bootstrap))
}
