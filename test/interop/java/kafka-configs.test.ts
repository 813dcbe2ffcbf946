import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { type ConfigResource, describeConfigs } from '../../../broker-core/client/admin/configs.ts'
import { createTopics } from '../../../broker-core/client/admin/topics.ts'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { apacheKafkaMissing, startApacheKafka } from '../../helpers/clusters/apache-kafka.ts'
import { freePortRun } from '../../helpers/system/free-ports.ts'
import { startCluster } from '../../helpers/clusters/in-process-cluster.ts'

const missing = apacheKafkaMissing()
if (missing !== undefined)
  process.stdout.write(`kafka-configs: ${missing}; what DescribeConfigs says is compared with a recording only\n`)

/** Set on both clusters, in addition to the settings of the helpers. */
const properties = {
  'default.replication.factor': '1',
  'group.initial.rebalance.delay.ms': '0',
  'share.coordinator.state.topic.min.isr': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'group.consumer.session.timeout.ms': '46000',
  'listener.name.plaintext.max.connections': '50',
  'log.flush.interval.ms': '777',
  'no.such.name': '5',
  'producer.id.expiration.check.interval.ms': '500000',
}
const ofOneSide = ['advertised.listeners', 'controller.quorum.voters', 'listeners', 'log.dirs']

const resources: readonly ConfigResource[] = [
  { type: 'broker', name: '1' },
  { type: 'broker', name: '' },
  { type: 'topic', name: 'orders' },
  { type: 'group', name: 'shop' },
]

/** `type name = value …` of every entry, in order. */
async function describedBy(bootstrap: string): Promise<readonly string[]> {
  const client = createClient({ bootstrap, clientId: 'comparer' }, nodeEnv())
  try {
    await createTopics(client, [{ name: 'orders', partitions: 1, replicationFactor: 1 }])
    const described = await describeConfigs(client, resources)
    return described
      .flatMap(({ configs, resource }) =>
        configs
          .filter(({ name }) => !ofOneSide.includes(name))
          .map(({ documentation: _documentation, name, ...rest }) => `${resource.type} ${name} = ${JSON.stringify(rest)}`),
      )
      .sort()
  } finally {
    await client.close()
  }
}

describe.runIf(missing === undefined)('DescribeConfigs on both clusters', () => {
  it('META-08: names, values, sources, types, flags and synonyms are the same', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'brokerbench-configs-'))
    const overrides = Object.entries(properties).map(([name, value]) => `${name}=${value}`)
    const kafka = await startApacheKafka(1, { folder, port: await freePortRun(101), overrides })
    const ours = await startCluster({ brokers: 1, properties, hasEarlyRetention: true })
    onTestFinished(async () => {
      kafka.close()
      await ours.close()
      rmSync(folder, { recursive: true, force: true })
    })
    const [theirs, own] = [await describedBy(kafka.bootstrap), await describedBy(`127.0.0.1:${ours.bootstrap[0]?.port}`)]
    expect(theirs.length).toBeGreaterThan(380)
    expect(own).toEqual(theirs)
  })
})
