import { command } from '../shell/command.ts'
import { CommandFailure } from '../shell/failure.ts'
import { runCommand } from '../run-command.ts'

/** Kafka's commands by simple class name, because the classes have moved between packages. */
const classes: Readonly<Record<string, string>> = {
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

export const runClass = command({
  summary: "Runs the command that corresponds to one of Kafka's Java classes.",
  options: {},
  isLocal: true,
  takesRawArguments: true,
  examples: ['org.apache.kafka.tools.GetOffsetShell --bootstrap-server localhost:9092 --topic orders'],
  async run({ io, words }) {
    // Options of Kafka's script that concern the JVM only.
    const at = words.findIndex(word => !/^-(daemon|loggc|name|X.*|D.*)$/.test(word))
    const [className = '', ...others] = at < 0 ? [] : words.slice(words[at - 1] === '-name' ? at + 1 : at)
    const shortName = className.replace(/^.*\./, '').replace(/\$$/, '')
    const name = Object.hasOwn(classes, shortName) ? classes[shortName] : undefined
    if (name === undefined)
      throw new CommandFailure(
        className === ''
          ? 'name a class'
          : `${className} is a Java class without an equivalent command. Supported classes: ${Object.keys(classes).join(', ')}`,
      )
    return runCommand([name, ...others], io)
  },
})
