// What a client id alone reveals, from the naming conventions of libraries and frameworks.

/** Matches the 3 in `producer-3`. Java, kafka-python and aiokafka end their default client ids with such a counter. */
const producerNumber = /(?<=^(?:kafka-python-|aiokafka-)?producer-)\d+$/
/** The client ids that libraries, and this app, use if none is configured. */
const libraryDefaults = [
  /^$/,
  /^(?:rdkafka|kafkajs|sarama|kgo)$/,
  // The Python clients append their version, and Java a counter.
  /^(?:aiokafka|kafka-python)-[\d.]+$/,
  /^(?:adminclient|consumer|consumer-null)-\d+$/,
  /^brokerbench(?:-.*)?$/,
  producerNumber,
]
/** Matches `consumer-billing-1`, with the group billing. Spark adds its role, as in `consumer-billing-executor-1`. */
const javaConsumer = /^consumer-(?<group>.+?)(?:-executor|-driver-\d+)?-\d+$/

/** True if unrelated applications may share this id, so that two connections with it need not belong together. */
export const hasDefaultClientId = (clientId: string): boolean => libraryDefaults.some(pattern => pattern.test(clientId))

/** Replaces the number that a library appends to each new producer with `*`. */
export const maskProducerNumber = (clientId: string): string => clientId.replace(producerNumber, '*')

/** Java's default client id contains the `group.id`, even if the consumer neither joins nor commits. */
export const findGroupInClientId = (clientId: string): string | undefined => javaConsumer.exec(clientId)?.groups?.group

interface StreamsClientId {
  /** What the clients of one process share: its `client.id`, by default the `application.id` and a UUID. */
  readonly instance: string
  /** The number of the stream thread, or of its state updater. Null for the clients that an instance has only once. */
  readonly thread: number | null
  readonly role: 'consumer' | 'restore-consumer' | 'global-consumer' | 'producer' | 'admin'
}

/**
 * Matches ids like `shop-StreamThread-1-consumer`. The original `exactly_once` had a producer for each task, with the task id in
 * its name: `shop-StreamThread-1-0_2-producer`.
 */
const threadClient =
  /^(?<instance>.+)-(?:StreamThread|StateUpdater)-(?<thread>\d+)-(?:\d+_\d+-)?(?<role>consumer|restore-consumer|producer)$/
/** Matches ids like `shop-global-consumer`. */
const instanceClient = /^(?<instance>.+)-(?<role>global-consumer|admin)$/

/**
 * Parses the id of a Kafka Streams client. Any application may end an id with `-admin`, so a result without a thread does not prove that
 * it is Kafka Streams. Callers should check that the same instance also has threads.
 */
export function parseStreamsClientId(clientId: string): StreamsClientId | undefined {
  const match = threadClient.exec(clientId) ?? instanceClient.exec(clientId)
  const { instance, thread, role } = match?.groups ?? {}
  if (instance === undefined) return undefined
  return { instance, thread: thread === undefined ? null : Number(thread), role: role as StreamsClientId['role'] }
}

/** True for the consumers and producers of a stream thread. */
export const isStreamsThreadClient = (clientId: string): boolean => threadClient.test(clientId)
