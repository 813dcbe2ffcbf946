import { Kafka, type KafkaConfig, logLevel, Partitioners } from 'kafkajs'
import { onTestFinished } from 'vitest'
import type { ClusterOptions } from '../../../src-main/library/test-cluster/index.ts'
import { startLibraryCluster } from './library-cluster.ts'
import { kcat } from '../clients/kcat.ts'

/** A cluster of the library, with clients that others wrote. kafkajs does not retry here, so that each fault shows. */
export async function startFaultyCluster(options: ClusterOptions) {
  const cluster = await startLibraryCluster(options)
  const brokers = cluster.bootstrap.split(',')
  const kafka = (clientId: string, config: Partial<KafkaConfig> = {}) =>
    new Kafka({ brokers, clientId, logLevel: logLevel.NOTHING, connectionTimeout: 45_000, ...config })
  const connected = async <Client extends { connect(): Promise<void>; disconnect(): Promise<void> }>(client: Client) => {
    onTestFinished(() => client.disconnect())
    await client.connect()
    return client
  }
  return {
    cluster,
    faults: cluster.faults,
    kafka,
    connected,
    /** Resolves with `ok`, or with the error. */
    async sender(clientId: string, config: Partial<KafkaConfig> = {}) {
      const once = { retry: { retries: 0 }, createPartitioner: Partitioners.DefaultPartitioner }
      const producer = await connected(kafka(clientId, config).producer(once))
      return (value: string, topics = ['orders']) =>
        producer.sendBatch({ topicMessages: topics.map(topic => ({ topic, messages: [{ value }] })) }).then(
          () => 'ok',
          (error: Error & { cause?: { type?: string } }) => error.cause?.type ?? error.message,
        )
    },
    write: (value: string, ...settings: string[]) =>
      kcat(['-b', cluster.bootstrap, '-P', '-E', '-t', 'orders', ...settings.flatMap(it => ['-X', it])], `${value}\n`),
    async read(topic = 'orders') {
      const settings = ['-X', 'check.crcs=true', '-X', 'fetch.wait.max.ms=10']
      return (await kcat(['-b', cluster.bootstrap, '-C', '-e', '-q', '-t', topic, ...settings])).stdout.split('\n').slice(0, -1)
    },
  }
}
