import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { brokerConfig } from '../../../broker-core/broker/config/broker-config.ts'
import { startBroker, type RunningBroker } from '../../../broker-core/broker/cluster/broker.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { alterPartitionReassignments } from '../../../broker-core/kafka/protocol/messages/45-alter-partition-reassignments.ts'
import { describeConfigs } from '../../../broker-core/kafka/protocol/messages/32-describe-configs.ts'
import { parseMetaProperties } from '../../../broker-core/broker/storage/directory/meta-properties.ts'
import { apacheKafkaMissing, startApacheKafka } from '../../helpers/clusters/apache-kafka.ts'
import {
  batchOf,
  createBrokerRequester,
  createTopic,
  describeTopic,
  fetchFrom,
  produceTo,
  type BrokerRequester,
} from '../../helpers/clients/broker-requests.ts'
import { eventually } from '../../helpers/waiting/eventually.ts'
import { freePortRun, freePorts } from '../../helpers/system/free-ports.ts'
import { recordingFolder } from '../../helpers/data/recorded-directories.ts'

const missing = apacheKafkaMissing()
if (missing !== undefined) process.stdout.write(`kafka-takes-over: ${missing}; our directories are not served by it\n`)

/** The start script puts the controllers on ports that are higher by this number. */
const controllerOffset = 100

describe.runIf(missing === undefined)('one data directory, served by both brokers in turn', () => {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-takes-over-'))
  afterAll(() => rmSync(folder, { recursive: true, force: true }))
  const metadataFiles = (suffix: string) =>
    readdirSync(join(folder, 'node-1', 'data', '__cluster_metadata-0')).filter(name => name.endsWith(suffix))

  async function startOurs(port: number): Promise<RunningBroker> {
    const properties = new Map([
      ['node.id', '1'],
      ['listeners', `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${port + controllerOffset}`],
      ['controller.quorum.voters', `1@127.0.0.1:${port + controllerOffset}`],
      ['log.dirs', join(folder, 'node-1', 'data')],
      ['metadata.log.max.record.bytes.between.snapshots', '1000'],
    ])
    const broker = await startBroker(
      brokerConfig(properties, () => {}),
      nodeEnv({ logger: { write() {} } }),
    )
    await broker.ready
    return broker
  }

  async function retentionOf(talk: BrokerRequester, port: number, topic: string): Promise<string | null | undefined> {
    const resources = [{ resourceType: 2, resourceName: topic, configurationKeys: ['retention.ms'] }]
    const request = { resources, includeSynonyms: false, includeDocumentation: false }
    return (await talk.call(port, describeConfigs, request)).results[0]?.configs[0]?.value
  }

  it('Apache Kafka starts from our metadata log, snapshot and segments, and our broker from those that it left', {
    timeout: 180_000,
  }, async () => {
    const [port = 0] = await freePorts(1)
    const talk = createBrokerRequester()
    const ours = await startOurs(port)
    for (let n = 0; n < 10; n++) {
      await createTopic(talk, port, {
        name: `ours-${n}`,
        partitions: 2,
        replicationFactor: 1,
        configs: { 'retention.ms': '86400001' },
      })
    }
    const topic = await eventually(() => describeTopic(talk, port, 'ours-9'), 'our topic')
    expect(await produceTo(talk, port, topic, batchOf(['by us']))).toMatchObject({ error: 'NONE' })
    const reordered = { name: 'ours-9', partitions: [{ partitionIndex: 1, replicas: [1] }] }
    await talk.call(port, alterPartitionReassignments, { ...alterPartitionReassignments.request.zero, topics: [reordered] })
    await ours.stop()
    expect(metadataFiles('.checkpoint')).toHaveLength(1)

    const kafka = await startApacheKafka(1, { folder, port })
    try {
      const found = await eventually(() => describeTopic(talk, port, 'ours-9'), 'our topic, at Kafka')
      expect(found.topicId).toBe(topic.topicId)
      expect((await fetchFrom(talk, port, found, 0)).values).toEqual(['by us'])
      expect(await retentionOf(talk, port, 'ours-0')).toBe('86400001')
      const theirs = await createTopic(talk, port, { name: 'theirs', partitions: 3, replicationFactor: 1 })
      expect(await produceTo(talk, port, theirs, batchOf(['by Kafka']))).toMatchObject({ error: 'NONE' })
    } finally {
      kafka.close()
    }

    const again = await startOurs(port)
    const back = await eventually(() => describeTopic(talk, port, 'theirs'), 'its topic, at ours')
    expect((await fetchFrom(talk, port, back, 0)).values).toEqual(['by Kafka'])
    const kept = await eventually(() => describeTopic(talk, port, 'ours-9'), 'our topic again')
    expect((await fetchFrom(talk, port, kept, 0)).values).toEqual(['by us'])
    talk.close()
    await again.stop()
  })
})

describe.runIf(missing === undefined)('a cluster of release 0.1.0, whose first control records have different timestamps', () => {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-released-'))
  afterAll(() => rmSync(folder, { recursive: true, force: true }))

  it('is served by Apache Kafka after it was started once with our broker', async () => {
    execFileSync('tar', ['-xzf', join(recordingFolder, 'release-0.1.0.tar.gz'), '-C', folder])
    const data = join(folder, 'node-1', 'data')
    mkdirSync(join(folder, 'node-1'))
    cpSync(join(folder, 'one', 'broker-1'), data, { recursive: true })
    const port = await freePortRun(controllerOffset + 1)
    const properties = new Map([
      ['node.id', '1'],
      ['listeners', `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${port + controllerOffset}`],
      ['controller.quorum.bootstrap.servers', `127.0.0.1:${port + controllerOffset}`],
      ['log.dirs', data],
    ])
    const ours = await startBroker(
      brokerConfig(properties, () => {}),
      nodeEnv({ logger: { write() {} } }),
    )
    await ours.ready
    await ours.stop()
    const { clusterId } = parseMetaProperties(readFileSync(join(data, 'meta.properties'), 'utf8'))
    writeFileSync(join(folder, 'cluster-id'), clusterId ?? '')
    const kafka = await startApacheKafka(1, { folder, port })
    const talk = createBrokerRequester()
    try {
      expect(await createTopic(talk, port, { name: 'theirs', partitions: 1, replicationFactor: 1 })).toMatchObject({
        name: 'theirs',
      })
    } finally {
      talk.close()
      kafka.close()
    }
  })
})
