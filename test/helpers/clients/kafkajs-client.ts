import { type Admin, type Consumer, type ITopicConfig, Kafka, type KafkaConfig, logLevel, type SeekEntry } from 'kafkajs'

/** For requests that change topics. By default, the controller has five seconds. */
const timeout = 60_000
const retry = { retries: 45, initialRetryTime: 100, maxRetryTime: 1_000 }

/** A client that waits for busy brokers. By default, kafkajs gives a connection one second, and gives up after about ten. */
export const createTestKafka = (bootstrap: string, config: Partial<KafkaConfig> = {}): Kafka =>
  new Kafka({
    brokers: bootstrap.split(','),
    logLevel: logLevel.NOTHING,
    connectionTimeout: 45_000,
    authenticationTimeout: 45_000,
    requestTimeout: 90_000,
    retry,
    ...config,
  })

/** A consumer leaves its group only after its last fetch, which waits five seconds by default. */
export const quickConsumer = (kafka: Kafka, groupId: string): Consumer => kafka.consumer({ groupId, maxWaitTimeInMs: 500, retry })

/**
 * Creates topics and waits until the brokers know their leaders. On a busy machine that can be later than the response, and kafkajs fails
 * if a broker does not know a topic yet.
 */
export async function createTopics(admin: Admin, topics: ITopicConfig[]): Promise<void> {
  // Vitest suites use this file too, and Playwright is slow to load.
  const { expect } = await import('@playwright/test')
  // A topic of the same name may not be completely deleted yet.
  await expect(async () => {
    const isNew = await admin.createTopics({ topics, waitForLeaders: false, timeout })
    expect(isNew, 'The topic exists. Does another test of this file use its name?').toBe(true)
  }).toPass({ timeout })
  await expect(() => admin.fetchTopicMetadata({ topics: topics.map(({ topic }) => topic) })).toPass()
}

export const deleteTopic = (admin: Admin, topic: string): Promise<void> => admin.deleteTopics({ topics: [topic], timeout })

/** Like `setOffsets` of the admin client, whose consumer rests for five seconds each time. */
export async function commitOffsets(kafka: Kafka, groupId: string, topic: string, offsets: readonly SeekEntry[]): Promise<void> {
  const consumer = quickConsumer(kafka, groupId)
  await consumer.connect()
  await consumer.subscribe({ topic })
  const isMember = new Promise(resolve => consumer.on(consumer.events.FETCH_START, resolve))
  const running = consumer.run({ autoCommit: false, eachBatch: () => Promise.resolve() })
  // Reading from an offset past the end would replace it.
  consumer.pause([{ topic }])
  await Promise.all([running, isMember])
  await consumer.commitOffsets(offsets.map(offset => ({ topic, ...offset })))
  await consumer.disconnect()
}
