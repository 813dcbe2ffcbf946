import { standardAuthorizer } from '../../../../broker-core/kafka/model/broker-configs/restricted.ts'
import { startApacheKafka } from '../../../helpers/clusters/apache-kafka.ts'
import { freePorts } from '../../../helpers/system/free-ports.ts'
import { startCluster } from '../../../helpers/clusters/in-process-cluster.ts'
import { jarFolder } from '../../../helpers/clients/kafka-jars.mjs'

/** Two brokers. Only the first is a controller, because a quorum of two would not survive the loss of a broker. */
export interface Cluster {
  readonly bootstrap: string
  stopSecondBroker(): Promise<void>
  close(): Promise<void>
}

const properties = {
  'sasl.enabled.mechanisms': 'PLAIN',
  'listener.name.sasl_plaintext.plain.sasl.jaas.config':
    'org.apache.kafka.common.security.plain.PlainLoginModule required user_carl="secret";',
  'authorizer.class.name': standardAuthorizer,
  'super.users': 'User:ANONYMOUS',
  'allow.everyone.if.no.acl.found': 'false',
  'auto.create.topics.enable': 'false',
  'offsets.topic.num.partitions': '1',
  'group.initial.rebalance.delay.ms': '0',
  'log.cleaner.dedupe.buffer.size': '4000000',
  // A throttle only takes effect between fetches.
  'replica.fetch.max.bytes': '10000',
}

async function startKafka(saslPort: number, old?: { readonly release: string; readonly authorizer: string }): Promise<Cluster> {
  jarFolder(old?.release)
  const all = { ...properties, 'authorizer.class.name': old?.authorizer ?? standardAuthorizer }
  const options = { controllers: 1, saslPort, overrides: Object.entries(all).map(([name, value]) => `${name}=${value}`) }
  const kafka = await startApacheKafka(2, old === undefined ? options : { ...options, release: old.release })
  return {
    bootstrap: kafka.bootstrap,
    stopSecondBroker: async () => kafka.kill(2, 'SIGTERM'),
    close: async () => kafka.close(),
  }
}

async function startOurBrokers(saslPort: number): Promise<Cluster> {
  const [controllerPort, ...ports] = await freePorts(3)
  const cluster = await startCluster({
    brokers: 1,
    observers: 1,
    properties: {
      ...properties,
      'controller.quorum.voters': `1@127.0.0.1:${controllerPort}`,
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'offsets.topic.replication.factor': '2',
    },
    propertiesOf: nodeId => ({
      listeners: [
        `PLAINTEXT://127.0.0.1:${ports[nodeId - 1]}`,
        `SASL_PLAINTEXT://127.0.0.1:${saslPort + nodeId - 1}`,
        ...(nodeId === 1 ? [`CONTROLLER://127.0.0.1:${controllerPort}`] : []),
      ].join(),
    }),
  })
  await (await cluster.start(2)).ready
  await cluster.caughtUp()
  return {
    bootstrap: ports.map(port => `127.0.0.1:${port}`).join(),
    stopSecondBroker: () => cluster.stop(2),
    close: () => cluster.close(),
  }
}

/** `saslPort` is the first of two consecutive SASL_PLAINTEXT ports. */
export const clusters = [
  {
    name: 'the current Apache Kafka',
    hasGroupConfigs: true,
    hidesAuthorizerSettings: true,
    start: (saslPort: number) => startKafka(saslPort),
  },
  {
    name: 'Apache Kafka 2.8',
    hasGroupConfigs: false,
    hidesAuthorizerSettings: true,
    start: (saslPort: number) =>
      startKafka(saslPort, { release: '2.8.2', authorizer: 'kafka.security.authorizer.AclAuthorizer' }),
  },
  { name: 'our brokers', hasGroupConfigs: true, hidesAuthorizerSettings: false, start: startOurBrokers },
]
