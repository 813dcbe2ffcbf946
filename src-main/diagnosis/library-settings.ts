// The fix for each finding about a client, as the configuration or code that a user of each client library would write.
// Example: for a producer that risks losing records, `acksAll` has `acks=all` for Java and `acks: -1` for kafkajs.
// The fixes were checked against the sources of librdkafka 2, kafkajs 2.2, franz-go 1.22, sarama 1.62, kafka-go 0.4,
// kafka-python 3.0, aiokafka 0.15 and @platformatic/kafka 1.35. Java's were checked against the ConfigDefs of Kafka 4.4.
// Where the right value is the default, the fix may be to remove the override. A library that lacks the setting has no entry.
// Values such as MAX_MESSAGE_BYTES and APPLICATION-INSTANCE are placeholders for the user to fill in.
import { removalPrefix } from '../shared/wording/findings-text.ts'
import type { Library } from './libraries.ts'

export type LibrarySettings = Partial<Readonly<Record<Library, string>>>

/** An instruction to remove a setting from the application's configuration. */
const remove = (setting: string, remark = 'use the default'): string => `${removalPrefix}${setting} (${remark})`

/** A setting that Java, librdkafka, the Python libraries and our own client spell alike. */
function commonProperty(name: string, value: string | number): LibrarySettings {
  const literal = typeof value === 'number' ? value : `'${value}'`
  const python = `${name.replaceAll('.', '_')}=${literal}`
  const plain = `${name}=${value}`
  return {
    Java: plain,
    librdkafka: plain,
    'kafka-python': python,
    aiokafka: python,
    'brokerbench/client': `'${name}': ${literal}`,
  }
}

export const acksAll: LibrarySettings = {
  ...commonProperty('acks', 'all'),
  kafkajs: 'producer.send({ topic, messages, acks: -1 })',
  'franz-go': 'kgo.RequiredAcks(kgo.AllISRAcks())',
  sarama: 'config.Producer.RequiredAcks = sarama.WaitForAll',
  'kafka-go': 'kafka.Writer{RequiredAcks: kafka.RequireAll}',
  '@platformatic/kafka': 'acks: ProduceAcks.ALL',
}

export const idempotence: LibrarySettings = {
  Java: remove('enable.idempotence=false, acks and retries=0', 'idempotence is the default since 3.0'),
  librdkafka: 'enable.idempotence=true',
  kafkajs: 'kafka.producer({ idempotent: true, maxInFlightRequests: 1 })',
  'franz-go': remove('kgo.DisableIdempotentWrite and kgo.RequiredAcks'),
  sarama: 'config.Producer.Idempotent = true; config.Producer.RequiredAcks = sarama.WaitForAll; config.Net.MaxOpenRequests = 1',
  'kafka-python': remove('enable_idempotence=False and acks', 'idempotence is the default since 3.0'),
  aiokafka: 'enable_idempotence=True',
  '@platformatic/kafka': 'new Producer({ idempotent: true })',
  'brokerbench/client': remove("'enable.idempotence' and acks"),
}

/** Like `idempotence`, for a producer that already has acks=all. */
export const idempotenceAlone: LibrarySettings = {
  ...idempotence,
  Java: remove('enable.idempotence=false and retries=0', 'idempotence is the default since 3.0'),
  'franz-go': remove('kgo.DisableIdempotentWrite'),
  sarama: 'config.Producer.Idempotent = true; config.Net.MaxOpenRequests = 1',
  'kafka-python': remove('enable_idempotence=False', 'idempotence is the default since 3.0'),
  'brokerbench/client': remove("'enable.idempotence'"),
}

/** Kafka Connect turns idempotence off for the producers of its connectors. */
export const connectIdempotence: LibrarySettings = { Java: "producer.enable.idempotence=true in the worker's properties" }

export const uniqueTransactionalId: LibrarySettings = {
  ...commonProperty('transactional.id', 'APPLICATION-INSTANCE'),
  kafkajs: "kafka.producer({ transactionalId: 'APPLICATION-INSTANCE' })",
  'franz-go': 'kgo.TransactionalID("APPLICATION-INSTANCE")',
  sarama: 'config.Producer.Transaction.ID = "APPLICATION-INSTANCE"',
  '@platformatic/kafka': "new Producer({ transactionalId: 'APPLICATION-INSTANCE' })",
}

export const transactionTimeout = (ms: number): LibrarySettings => ({
  ...commonProperty('transaction.timeout.ms', ms),
  kafkajs: `kafka.producer({ transactionTimeout: ${ms} })`,
  'franz-go': `kgo.TransactionTimeout(${ms / 1_000} * time.Second)`,
  sarama: `config.Producer.Transaction.Timeout = ${ms / 1_000} * time.Second`,
})

/** For a producer whose batches exceed the topic's max.message.bytes. */
export const smallerBatches: LibrarySettings = {
  librdkafka: 'batch.size=MAX_MESSAGE_BYTES',
  kafkajs: 'await producer.send({ topic, messages: fewerMessages })',
  'franz-go': 'kgo.ProducerBatchMaxBytes(MAX_MESSAGE_BYTES)',
  sarama: 'config.Producer.MaxMessageBytes = MAX_MESSAGE_BYTES',
  'kafka-go': 'kafka.Writer{BatchBytes: MAX_MESSAGE_BYTES}',
  aiokafka: 'max_batch_size=MAX_MESSAGE_BYTES',
  '@platformatic/kafka': 'await producer.send({ messages: fewerMessages })',
}

/** Sends each key to the same partition as the Java client does. */
export const murmur2Partitioner: LibrarySettings = {
  librdkafka: 'partitioner=murmur2_random',
  kafkajs: remove('createPartitioner', 'murmur2 is the default since 2.0'),
  'franz-go': remove('kgo.RecordPartitioner'),
  sarama: 'config.Producer.Partitioner = sarama.NewMurmur2Partitioner // since sarama 1.50',
  'kafka-go': 'kafka.Writer{Balancer: &kafka.Murmur2Balancer{}}',
}

/** For a producer that waits for each record's acknowledgement before it sends the next. */
export const asyncSend: LibrarySettings = {
  Java: 'producer.send(record, callback); // no get(), and flush() only at the end',
  librdkafka: 'flush() once, after the last produce()',
  kafkajs: 'await producer.send({ topic, messages: manyMessages })',
  'franz-go': 'client.Produce(ctx, record, callback) // not ProduceSync',
  sarama: 'sarama.NewAsyncProducer(brokers, config)',
  'kafka-go': 'writer.WriteMessages(ctx, manyMessages...)',
  'kafka-python': 'producer.send(topic, value)  # no get(), and flush() only at the end',
  aiokafka: 'await producer.send(topic, value)  # not send_and_wait',
  'brokerbench/client': 'await Promise.all(records.map(record => producer.send(record)))',
}

/** By default, each write of kafka-go waits a second for its batch to fill. */
export const shortBatchTimeout: LibrarySettings = { 'kafka-go': 'kafka.Writer{BatchTimeout: 10 * time.Millisecond}' }

export const linger = (ms: number): LibrarySettings => ({
  ...commonProperty('linger.ms', ms),
  kafkajs: 'await producer.send({ topic, messages: collectedMessages })',
  'franz-go': `kgo.ProducerLinger(${ms} * time.Millisecond)`,
  sarama: `config.Producer.Flush.Frequency = ${ms} * time.Millisecond`,
  'kafka-go': `kafka.Writer{BatchTimeout: ${ms} * time.Millisecond}`,
})

export const gzip: LibrarySettings = {
  ...commonProperty('compression.type', 'gzip'),
  kafkajs: 'producer.send({ topic, messages, compression: CompressionTypes.GZIP })',
  'franz-go': 'kgo.ProducerBatchCompression(kgo.GzipCompression())',
  sarama: 'config.Producer.Compression = sarama.CompressionGZIP',
  'kafka-go': 'kafka.Writer{Compression: kafka.Gzip}',
  '@platformatic/kafka': "compression: 'gzip'",
}

export const readCommittedSetting: LibrarySettings = {
  ...commonProperty('isolation.level', 'read_committed'),
  kafkajs: remove('readUncommitted'),
  'franz-go': 'kgo.FetchIsolationLevel(kgo.ReadCommitted())',
  sarama: 'config.Consumer.IsolationLevel = sarama.ReadCommitted',
  'kafka-go': 'kafka.ReaderConfig{IsolationLevel: kafka.ReadCommitted}',
}

export const resetToEarliest: LibrarySettings = {
  ...commonProperty('auto.offset.reset', 'earliest'),
  kafkajs: 'consumer.subscribe({ topics, fromBeginning: true })',
  'franz-go': 'kgo.ConsumeResetOffset(kgo.NewOffset().AtStart())',
  sarama: 'config.Consumer.Offsets.Initial = sarama.OffsetOldest',
}

export const pollInterval = (ms: number): LibrarySettings => commonProperty('max.poll.interval.ms', ms)

/** For a consumer that misses heartbeats. In kafkajs and aiokafka, a long handler holds up the heartbeats, so the fix is in the handler. */
export const sessionTimeout = (ms: number): LibrarySettings => ({
  ...commonProperty('session.timeout.ms', ms),
  kafkajs: 'eachMessage: async ({ message, heartbeat }) => { /* between the steps of long work: */ await heartbeat() }',
  'franz-go': `kgo.SessionTimeout(${ms / 1_000} * time.Second)`,
  sarama: `config.Consumer.Group.Session.Timeout = ${ms / 1_000} * time.Second`,
  'kafka-go': `kafka.ReaderConfig{SessionTimeout: ${ms / 1_000} * time.Second}`,
  aiokafka: 'await asyncio.to_thread(handle, message)',
  '@platformatic/kafka': `sessionTimeout: ${ms}`,
})

export const consumerProtocol: LibrarySettings = {
  Java: 'group.protocol=consumer',
  librdkafka: 'group.protocol=consumer',
  'brokerbench/client': "'group.protocol': 'consumer'",
}

/** Recommends the consumer protocol of KIP-848 to some libraries, and static membership to the others. */
export const fewerRebalances: LibrarySettings = {
  ...consumerProtocol,
  'franz-go': 'kgo.InstanceID(instanceName)',
  sarama: 'config.Consumer.Group.InstanceId = instanceName',
  'kafka-python': 'group_instance_id=instance_name',
  aiokafka: 'group_instance_id=instance_name',
  '@platformatic/kafka': 'groupInstanceId: instanceName',
}

/** For a consumer that commits after every record. */
export const commitPerPoll: LibrarySettings = {
  Java: 'consumer.commitSync(); // once, after the loop over the records of a poll',
  librdkafka: 'enable.auto.offset.store=false with automatic commits, and store each offset after processing',
  kafkajs: remove('autoCommitThreshold and commitOffsets'),
  'franz-go': 'kgo.AutoCommitMarks(), and client.MarkCommitRecords(record) after processing',
  sarama: 'session.MarkMessage(message, "") // without session.Commit()',
  'kafka-go': 'kafka.ReaderConfig{CommitInterval: time.Second}',
  'kafka-python': 'consumer.commit()  # once, after the loop over the records of a poll',
  aiokafka: 'await consumer.commit()  # once, after the loop over the records of getmany',
  'brokerbench/client': 'await consumer.commitSync() // once, after the loop over the records of a poll',
}

/** For a consumer that never commits. These libraries commit only the records that the application marks or commits itself. */
export const markProcessed: LibrarySettings = {
  sarama: 'session.MarkMessage(message, "")',
  'kafka-go': 'reader.CommitMessages(ctx, message) // after FetchMessage',
}

export const deadLetterTopic: LibrarySettings = {
  Java: 'new DefaultErrorHandler(new DeadLetterPublishingRecoverer(template)) // as a bean, in spring-kafka',
}

/** For a consumer that fetches in a busy loop. */
export const fetchWait: LibrarySettings = {
  Java: remove('fetch.max.wait.ms and fetch.min.bytes'),
  librdkafka: remove('fetch.wait.max.ms'),
  kafkajs: remove('maxWaitTimeInMs and minBytes'),
  'franz-go': remove('kgo.FetchMaxWait and kgo.FetchMinBytes'),
  sarama: remove('config.Consumer.MaxWaitTime'),
  'kafka-go': remove('MaxWait'),
  'kafka-python': remove('fetch_max_wait_ms and fetch_min_bytes'),
  aiokafka: remove('fetch_max_wait_ms and fetch_min_bytes'),
  'brokerbench/client': remove("'fetch.max.wait.ms' and 'fetch.min.bytes'"),
}

/** For a client that is pinned to API versions which the broker no longer supports. */
export const negotiatedVersions: LibrarySettings = {
  'franz-go': remove('kgo.MaxVersions'),
  sarama: 'config.Version = sarama.V2_1_0_0 // or newer',
  'kafka-python': remove('api_version'),
  librdkafka: remove('api.version.request=false'),
}

const kafkajsCodecs: Readonly<Record<string, string>> = {
  snappy: "CompressionCodecs[CompressionTypes.Snappy] = require('kafkajs-snappy')",
  lz4: "CompressionCodecs[CompressionTypes.LZ4] = new (require('kafkajs-lz4'))().codec",
  zstd: "CompressionCodecs[CompressionTypes.ZSTD] = require('@kafkajs/zstd')()",
}

/** Installs the package that kafkajs and the Python libraries need for snappy, lz4 or zstd. Any other codec needs no package. */
export function codecPackage(codec: string): LibrarySettings {
  const kafkajs = kafkajsCodecs[codec]
  if (kafkajs === undefined) return {}
  return { kafkajs, 'kafka-python': `pip install 'kafka-python[${codec}]'`, aiokafka: `pip install 'aiokafka[${codec}]'` }
}

/** For each assignor's name in the protocol, the stem of its class name in the libraries. */
const assignorClasses = new Map([
  ['range', 'Range'],
  ['roundrobin', 'RoundRobin'],
  ['sticky', 'Sticky'],
  ['cooperative-sticky', 'CooperativeSticky'],
])

/** Configures a consumer to use the assignor with this name. An unknown assignor has no fix. */
export function assignor(name: string): LibrarySettings {
  const className = assignorClasses.get(name)
  if (className === undefined) return {}
  const isCooperative = name === 'cooperative-sticky'
  const pythonClass = isCooperative ? `${className}Assignor` : `${className}PartitionAssignor`
  const python = `partition_assignment_strategy=[${pythonClass}]`
  return {
    Java: `partition.assignment.strategy=org.apache.kafka.clients.consumer.${className}Assignor`,
    'franz-go': `kgo.Balancers(kgo.${className}Balancer())`,
    sarama: `config.Consumer.Group.Rebalance.GroupStrategies = []sarama.BalanceStrategy{sarama.NewBalanceStrategy${className}()}`,
    'kafka-python': python,
    'brokerbench/client': `'partition.assignment.strategy': '${name}'`,
    // librdkafka has no `sticky` assignor, and aiokafka has no `cooperative-sticky` one.
    ...(name !== 'sticky' && { librdkafka: `partition.assignment.strategy=${name}` }),
    ...(!isCooperative && { aiokafka: python }),
  }
}
