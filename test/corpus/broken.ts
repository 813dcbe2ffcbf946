import type { BrokenApplication } from './application.ts'
import { workerProperties } from './healthy.ts'
import type { Programs } from './recorder/programs.ts'
import type { Session } from './recorder/session.ts'

/** How long a bug is recorded after it has first shown. */
const brokenSeconds = 45
const consumed = /^consumed/m
const produced = /^produced/m

type Program = readonly [program: keyof Programs, name: string]

/** Starts the programs one after the other. Each must print what is expected of it before the next one starts. */
const startInTurn =
  (ordersPerSecond: number, ...steps: readonly (readonly [...Program, prints: RegExp])[]) =>
  async (session: Session) => {
    session.ordersPerSecond = ordersPerSecond
    for (const [program, name, prints] of steps) await session.start(program, name).prints(prints)
    await session.wait(brokenSeconds)
  }

/** Sends an invalid order to instances that are consuming normally. */
const failOnInvalidOrder = (count: number, program: Program, error: RegExp) => async (session: Session) => {
  session.ordersPerSecond = 1
  const instances = Array.from({ length: count }, () => session.start(...program))
  await Promise.all(instances.map(it => it.prints(consumed)))
  await session.wait(10)
  await session.produceInvalidOrder()
  await Promise.any(instances.map(it => it.prints(error)))
  await session.wait(brokenSeconds)
}

export const brokenApplications: readonly BrokenApplication[] = [
  {
    name: 'commits-last-offset',
    report: 'https://github.com/confluentinc/confluent-kafka-python/issues/817',
    cause: 'The consumer commits the offset of the last record instead of offset + 1.',
    explainedBy: /^commit-off-by-one/,
    symptoms: ['commit-per-record'],
    async run(session) {
      session.ordersPerSecond = 1
      await session.start('librdkafka', 'commits_last_offset').prints(consumed)
      await session.wait(15)
      session.ordersPerSecond = 0
      await session.wait(35)
    },
  },
  {
    name: 'shared-instance-id',
    report: 'https://github.com/twmb/franz-go/issues/479',
    cause: 'Two consumers have the same group.instance.id, and fence each other.',
    explainedBy: /^shared-instance-id|FENCED_INSTANCE_ID/,
    run: startInTurn(1, ['go', 'shared-instance-id', consumed], ['go', 'shared-instance-id', consumed]),
  },
  {
    name: 'no-key-on-compacted-topic',
    report: 'https://github.com/confluentinc/confluent-kafka-go/issues/116',
    cause: 'The producer sends records without a key to a compacted topic.',
    explainedBy: /compacted/,
    async run(session) {
      await session.broker.createTopic('customers', { 'cleanup.policy': 'compact' })
      await startInTurn(0, ['librdkafka', 'no_key', /INVALID_RECORD/])(session)
    },
  },
  {
    name: 'invalid-session-timeout',
    report: 'https://github.com/dpkp/kafka-python/issues/837',
    cause: 'session.timeout.ms is outside the range that the broker allows.',
    explainedBy: /INVALID_SESSION_TIMEOUT/,
    run: startInTurn(1, ['kafkaPython', 'short_session', /InvalidSessionTimeout/]),
  },
  {
    name: 'transaction-times-out',
    report: 'https://github.com/confluentinc/librdkafka/issues/3297',
    cause: 'Each transaction takes longer than transaction.timeout.ms, so the coordinator aborts it.',
    explainedBy: /^transaction-timeout/,
    run: startInTurn(0, ['librdkafka', 'slow_transactions', /KafkaError/]),
  },
  {
    name: 'handler-always-throws',
    report: 'https://github.com/tulios/kafkajs/issues/1473',
    cause: 'The handler throws on one record, and kafkajs retries and restarts forever. The group has two members.',
    explainedBy: /^poison-record/,
    symptoms: ['rebalances-repeat', 'group-behind', 'member-stuck'],
    run: failOnInvalidOrder(2, ['kafkajs', 'parsesOrders'], /Error when calling eachMessage/),
  },
  {
    name: 'reordered-commits',
    report: 'https://github.com/IBM/sarama/issues/2940',
    cause: 'Concurrent commits overtake each other, so the committed offset moves backwards.',
    explainedBy: /^commits-go-backwards/,
    symptoms: ['commit-per-record'],
    run: startInTurn(2, ['go', 'reordered-commits', consumed]),
  },
  {
    name: 'never-commits',
    report: 'https://github.com/IBM/sarama/issues/1662',
    cause: 'Automatic commits are off, and the consumer marks its records but never commits them.',
    explainedBy: /^never-commits/,
    run: startInTurn(1, ['go', 'never-commits', consumed]),
  },
  {
    name: 'balancer-ignores-keys',
    report: 'https://github.com/influxdata/kapacitor/issues/2413',
    cause: "kafka-go's default balancer ignores keys, so each key is spread over all partitions.",
    explainedBy: /^key-spread/,
    run: startInTurn(0, ['go', 'default-balancer', produced]),
  },
  {
    name: 'one-write-per-second',
    report: 'https://github.com/segmentio/kafka-go/issues/1180',
    cause: "Each synchronous write waits for kafka-go's default BatchTimeout of one second.",
    explainedBy: /^batch-timeout/,
    run: startInTurn(0, ['go', 'synchronous-writes', /took 1 s/]),
  },
  {
    name: 'failing-deserializer',
    report: 'https://github.com/vert-x3/vertx-kafka-client/issues/220',
    cause: 'The deserializer throws on one record, and the consumer polls again without seeking past it.',
    explainedBy: /^(poison-record|member-stuck)/,
    needsJvm: true,
    run: failOnInvalidOrder(1, ['java', 'failing-deserializer'], /RecordDeserializationException/),
  },
  {
    name: 'blocked-event-loop',
    report: 'https://github.com/dpkp/kafka-python/issues/569',
    cause: 'Processing blocks the heartbeats for longer than the session timeout, so the member is evicted.',
    explainedBy: /^blocked-heartbeat/,
    symptoms: ['member-silent', 'rebalances-repeat', 'group-behind', 'group-stopped'],
    run: startInTurn(1, ['aiokafka', 'blocked_event_loop', consumed]),
  },
  {
    name: 'timestamps-in-seconds',
    report: 'https://github.com/confluentinc/librdkafka/issues/1238',
    cause: 'The producer sets timestamps in seconds instead of milliseconds, so retention deletes the records at once.',
    explainedBy: /^timestamps-expired/,
    run: startInTurn(0, ['librdkafka', 'timestamps_in_seconds', produced]),
  },
  {
    name: 'producer-per-record',
    knownMiss: 'There is no finding at this rate.',
    report: 'https://github.com/SOHU-Co/kafka-node/issues/583',
    cause: 'The application creates a producer for each record, twice a second, and never closes it.',
    explainedBy: /^producer-per-record/,
    run: startInTurn(0, ['kafkajs', 'producerPerRecord', produced]),
  },
  {
    name: 'shared-transactional-id',
    report: 'https://github.com/robinhood/faust/issues/367',
    cause: 'Two applications have the same transactional.id, and fence each other.',
    explainedBy: /^shared-transactional-id/,
    // Until the second producer has written, a timeout would explain the first error too.
    symptoms: ['request-rejected'],
    run: startInTurn(
      0,
      ['aiokafka', 'shared_transactional_id', produced],
      ['aiokafka', 'shared_transactional_id', /Fenced|Epoch/],
    ),
  },
  {
    name: 'assign-beside-subscribe',
    report: 'https://github.com/confluentinc/confluent-kafka-python/issues/1004',
    cause: 'A consumer with assign() commits to a group that has subscribed members, so its commits are rejected.',
    explainedBy: /^assign-and-subscribe/,
    run: startInTurn(1, ['librdkafka', 'subscribes', consumed], ['librdkafka', 'assigns', /UNKNOWN_MEMBER_ID/]),
  },
  {
    name: 'leaked-readers',
    knownMiss: 'Only the repeated rebalances are reported.',
    report: 'https://github.com/segmentio/kafka-go/pull/1083',
    cause:
      'The application creates new readers without closing the old ones, which keep their partitions and never process them.',
    explainedBy: /^member-stuck/,
    symptoms: ['rebalances-repeat', 'group-behind', 'eager-rebalances'],
    run: startInTurn(1, ['go', 'leaked-readers', consumed]),
  },
  {
    name: 'consume-without-loop',
    knownMiss: 'The other member takes over, and the eviction is not reported.',
    report: 'https://github.com/IBM/sarama/issues/1498',
    cause: "The application calls sarama's Consume only once, so it stops heartbeating and never rejoins after a rebalance.",
    explainedBy: /^(member-silent|blocked-heartbeat|rebalance-held-up)/,
    symptoms: ['group-stopped', 'group-behind'],
    async run(session) {
      session.ordersPerSecond = 1
      const first = session.start('go', 'consumes-once')
      await first.prints(consumed)
      session.start('go', 'consumes-once')
      await first.prints(/Consume returned/)
      await session.wait(brokenSeconds)
    },
  },
  {
    name: 'replication-factor-too-high',
    report: 'https://github.com/strimzi/strimzi-kafka-operator/issues/3780',
    cause: 'A Connect worker creates its topics with three replicas on a single broker, and exits.',
    explainedBy: /INVALID_REPLICATION_FACTOR/,
    needsJvm: true,
    async run(session) {
      await session.startWith('connect', workerProperties(session, 0)).prints(/Timeout expired while trying to create topic/)
    },
  },
  {
    name: 'transaction-timeout-too-long',
    report: 'https://github.com/j3-signalroom/apache_flink-kickstarter/issues/787',
    cause: "transaction.timeout.ms is above the broker's transaction.max.timeout.ms.",
    explainedBy: /INVALID_TRANSACTION_TIMEOUT/,
    needsJvm: true,
    run: startInTurn(0, ['java', 'long-transaction-timeout', /transaction timeout is larger/]),
  },
  {
    name: 'space-in-topic-name',
    report: 'https://github.com/dpkp/kafka-python/issues/2095',
    cause: 'The topic name starts with a space.',
    explainedBy: /INVALID_TOPIC_EXCEPTION/,
    run: startInTurn(0, ['librdkafka', 'space_in_topic_name', /TOPIC_EXCEPTION|Invalid topic/]),
  },
  {
    name: 'slow-jobs',
    report: 'https://github.com/joowani/kq/issues/15',
    cause: 'A job takes longer than max.poll.interval.ms, so the consumer leaves its group and its commit fails.',
    explainedBy: /^late-poll/,
    symptoms: ['rebalances-repeat', 'group-behind', 'group-stopped', 'never-commits'],
    run: startInTurn(1, ['kafkaPython', 'slow_jobs', /CommitFailed/]),
  },
  {
    name: 'different-partitioners',
    report: 'https://github.com/tulios/kafkajs/issues/1154',
    cause: 'kafkajs hashes keys with murmur2 and librdkafka with CRC-32, so one key lands in two partitions.',
    explainedBy: /^key-in-two-partitions/,
    run: startInTurn(0, ['kafkajs', 'producesWithKeys', produced], ['librdkafka', 'default_partitioner', produced]),
  },
  {
    name: 'stopped-beyond-retention',
    report: 'https://github.com/confluentinc/confluent-kafka-dotnet/issues/2009',
    cause: 'The consumer was stopped for longer than the retention time, and resets to the latest offset.',
    explainedBy: /^(position-lost|deleted-unread)/,
    symptoms: ['group-stopped', 'unread-near-retention'],
    orderConfigs: { 'retention.ms': '10000', 'segment.ms': '3000' },
    run: startInTurn(1, ['librdkafka', 'resets_to_latest', /(^consumed[^]*){11}/m]),
  },
  {
    name: 'missing-snappy-codec',
    report: 'https://github.com/tulios/kafkajs/issues/1475',
    cause: 'The records are compressed with Snappy, for which kafkajs has no codec.',
    explainedBy: /snappy/i,
    symptoms: ['group-stopped'],
    run: startInTurn(0, ['librdkafka', 'compresses_with_snappy', /^/], ['kafkajs', 'parsesOrders', /Snappy compression/]),
  },
  {
    name: 'record-too-large',
    report: 'https://github.com/IBM/sarama/issues/1186',
    cause: 'The size limit was raised in the producer, but not in the broker. Both sizes are scaled down.',
    explainedBy: /^record-too-large|MESSAGE_TOO_LARGE/,
    async run(session) {
      await session.broker.createTopic('files', { 'max.message.bytes': '10000' })
      await startInTurn(0, ['go', 'large-records', /too large/])(session)
    },
  },
  {
    name: 'missing-topic',
    report: 'https://github.com/twmb/franz-go/issues/139',
    cause: 'The topic does not exist, and franz-go does not request its creation by default.',
    explainedBy: /^unknown-topic|UNKNOWN_TOPIC_OR_PARTITION/,
    run: startInTurn(0, ['go', 'missing-topic', /UNKNOWN_TOPIC_OR_PARTITION/]),
  },
  {
    name: 'one-group-for-two-topics',
    report: 'https://github.com/tulios/kafkajs/issues/699',
    cause: 'Two kafkajs consumers share a group but subscribe to different topics, so most partitions are not consumed.',
    explainedBy: /^(mixed-subscriptions|unread-subscription)/,
    symptoms: ['partition-unassigned', 'member-stuck', 'group-behind'],
    async run(session) {
      await session.broker.createTopic('payments')
      await startInTurn(1, ['kafkajs', 'parsesOrders', consumed], ['kafkajs', 'consumesPayments', /has joined/])(session)
    },
  },
  {
    name: 'no-common-assignor',
    report: 'https://github.com/tulios/kafkajs/issues/463',
    cause: "Another library joins the group of a kafkajs consumer, and does not have kafkajs's assignor.",
    explainedBy: /^no-common-assignor|INCONSISTENT_GROUP_PROTOCOL/,
    run: startInTurn(1, ['kafkajs', 'parsesOrders', consumed], ['librdkafka', 'subscribes', /Inconsistent group protocol/]),
  },
]
