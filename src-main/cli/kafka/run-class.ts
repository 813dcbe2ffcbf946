import { defineCommand } from '../shell/command.ts'
import type { CommandIo } from '../shell/io.ts'
import { CommandFailure, UsageFailure } from '../shell/failure.ts'
import { runCommand } from '../run-command.ts'

/** The command that replaces each Java class. The keys have no package, because Kafka has moved classes between packages. */
const commandsByClass: Readonly<Record<string, string>> = {
  Kafka: 'server-start',
  StorageTool: 'storage',
  TopicCommand: 'topics',
  ConsoleProducer: 'console-producer',
  ConsoleConsumer: 'console-consumer',
  ConsumerGroupCommand: 'consumer-groups',
  ShareGroupCommand: 'share-groups',
  StreamsGroupCommand: 'streams-groups',
  GroupsCommand: 'groups',
  ConfigCommand: 'configs',
  AclCommand: 'acls',
  ReassignPartitionsCommand: 'reassign-partitions',
  LeaderElectionCommand: 'leader-election',
  LogDirsCommand: 'log-dirs',
  GetOffsetShell: 'get-offsets',
  DeleteRecordsCommand: 'delete-records',
  TransactionsCommand: 'transactions',
  FeatureCommand: 'features',
  MetadataQuorumCommand: 'metadata-quorum',
  ClientMetricsCommand: 'client-metrics',
  ClusterTool: 'cluster',
  DelegationTokenCommand: 'delegation-tokens',
  BrokerApiVersionsCommand: 'broker-api-versions',
  DumpLogSegments: 'dump-log',
  ProducerPerformance: 'producer-perf-test',
  ConsumerPerformance: 'consumer-perf-test',
  EndToEndLatency: 'e2e-latency',
  VerifiableProducer: 'verifiable-producer',
  VerifiableConsumer: 'verifiable-consumer',
  ConsoleShareConsumer: 'console-share-consumer',
  ShareConsumerPerformance: 'share-consumer-perf-test',
  VerifiableShareConsumer: 'verifiable-share-consumer',
  ReplicaVerificationTool: 'replica-verification',
  StreamsResetter: 'streams-application-reset',
  ConnectStandalone: 'connect-standalone',
  ConnectDistributed: 'connect-distributed',
}

/** The options of kafka-run-class.sh that concern only the JVM. They come before the class name. */
const jvmOption = /^-(daemon|loggc|name|X.*|D.*)$/

/** Returns the arguments from the class name on. */
function skipJvmOptions(words: readonly string[]): readonly string[] {
  const firstOther = words.findIndex(word => !jvmOption.test(word))
  if (firstOther < 0) return []
  const isValueOfNameOption = words[firstOther - 1] === '-name'
  return words.slice(isValueOfNameOption ? firstOther + 1 : firstOther)
}

export const runClass = defineCommand({
  summary: "Runs the command that corresponds to one of Kafka's Java classes.",
  options: {},
  isLocal: true,
  takesRawArguments: true,
  examples: ['org.apache.kafka.tools.GetOffsetShell --bootstrap-server localhost:9092 --topic orders'],
  async run({ io, words }) {
    const [className = '', ...classArguments] = skipJvmOptions(words)
    if (className === '') throw new UsageFailure('name a class')
    // Removes the package, and the `$` that ends the name of a Scala object.
    const shortName = className.replace(/^.*\./, '').replace(/\$$/, '')
    const name = Object.hasOwn(commandsByClass, shortName) ? commandsByClass[shortName] : undefined
    if (name === undefined)
      throw new CommandFailure(
        `${className} is a Java class without an equivalent command. Supported classes: ${Object.keys(commandsByClass).join(', ')}`,
      )
    return runCommand([name, ...classArguments], Object.create(io, { isKafkaScript: { value: true } }) as CommandIo)
  },
})
