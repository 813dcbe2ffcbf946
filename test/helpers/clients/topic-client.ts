import { onTestFinished } from 'vitest'
import { createTopics } from '../../../broker-core/client/admin/topics.ts'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import { sampleNewestByPartition } from '../../../src-main/records/reading/newest-records.ts'
import { type Sample, writeSamples } from '../data/recorded-dead-letters.ts'
import { steadyEnv } from '../waiting/steady-env.ts'

/** Creates, writes and reads topics until the test ends. */
export function createTopicClient(bootstrap: string) {
  const client = createClient({ bootstrap, clientId: 'test' }, steadyEnv())
  onTestFinished(() => client.close())
  return {
    client,
    async create(name: string, partitions: number, configs: Readonly<Record<string, string>> = {}) {
      await createTopics(client, [{ name, partitions, replicationFactor: 1, configs }])
    },
    write: (topic: string, samples: readonly Sample[]) => writeSamples(bootstrap, topic, samples),
    /** In the order of partitions and offsets. */
    async read(topic: string): Promise<Sample[]> {
      const { taken } = await sampleNewestByPartition(client, topic, { count: 10_000, signal: new AbortController().signal })
      return taken
        .toSorted((a, b) => a.partition - b.partition || a.record.offset - b.record.offset)
        .map(({ partition, record: { key, value, headers } }) => ({ partition, key, value, headers }))
    },
  }
}
