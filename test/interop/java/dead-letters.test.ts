import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { alterConfigs, describeTopicConfigs } from '../../../broker-core/client/admin/configs.ts'
import { shareOffsets } from '../../../broker-core/client/admin/share-offsets.ts'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import { batchesIn } from '../../../broker-core/kafka/records/batch-iterator.ts'
import { encodeBatch } from '../../../broker-core/kafka/records/batch-writer.ts'
import { recordsOf } from '../../../broker-core/kafka/records/record-reader.ts'
import { apacheKafkaMissing, startApacheKafka } from '../../helpers/clusters/apache-kafka.ts'
import {
  createBrokerRequester,
  createTopic,
  describeTopic,
  fetchFrom,
  leaderPort,
  produceTo,
  text,
  textOf,
} from '../../helpers/clients/broker-requests.ts'
import { eventually } from '../../helpers/waiting/eventually.ts'
import { freePortRun } from '../../helpers/system/free-ports.ts'
import { startCluster } from '../../helpers/clusters/in-process-cluster.ts'
import { shareWorker } from '../../helpers/clients/share-worker.ts'
import { steadyEnv } from '../../helpers/waiting/steady-env.ts'

const missing = apacheKafkaMissing()
if (missing !== undefined) process.stdout.write(`dead-letters: ${missing}\n`)

const env = steadyEnv()
const properties = {
  'errors.deadletterqueue.auto.create.topics.enable': 'true',
  'group.share.min.heartbeat.interval.ms': '200',
  'group.share.heartbeat.interval.ms': '200',
  'offsets.topic.num.partitions': '3',
  'share.coordinator.state.topic.num.partitions': '3',
}
const enabled = { 'errors.deadletterqueue.group.enable': 'true' }

interface Case {
  readonly copies: boolean
  /** Of the topic for dead letters; without them, nobody creates it. */
  readonly configs?: Readonly<Record<string, string>>
  /** What changes after the group has named the topic. */
  readonly later?: Readonly<Record<string, string>>
}

const cases: Readonly<Record<string, Case>> = {
  bare: { copies: false, configs: enabled },
  copied: { copies: true, configs: enabled },
  small: { copies: true, configs: { ...enabled, 'max.message.bytes': '1000' } },
  tiny: { copies: true, configs: { ...enabled, 'max.message.bytes': '100' } },
  compacted: { copies: false, configs: { ...enabled, 'cleanup.policy': 'compact' } },
  disabled: { copies: true, configs: enabled, later: { 'errors.deadletterqueue.group.enable': 'false' } },
  created: { copies: true },
}

const settingsOf = (values: Readonly<Record<string, string>>) =>
  Object.entries(values).map(([name, value]) => ({ name, operation: 'set', value }) as const)

/** In each case a group rejects two records of partition 3, and releases a third until its limit. */
async function play(port: number, replicationFactor: number) {
  const [talk, bootstrap] = [createBrokerRequester(), `127.0.0.1:${port}`]
  const client = createClient({ bootstrap, clientId: 'test' }, env)
  onTestFinished(() => talk.close())
  onTestFinished(() => client.close())
  const jobs = await createTopic(talk, port, { name: 'jobs', partitions: 4, replicationFactor })
  const headers = [{ key: 'trace', value: text('7') }]
  const records = ['first', 'x'.repeat(2_000), 'poison'].map(value => ({
    timestampMs: 1_000,
    key: text('key'),
    value: text(value),
    headers,
  }))
  await produceTo(talk, leaderPort(jobs, 3), jobs, encodeBatch({ records }, env), { partition: 3 })

  async function lettersIn(name: string) {
    const topic = (await describeTopic(talk, port, name))!
    const fetched = await Promise.all(
      topic.partitions.map((_, partition) => fetchFrom(talk, leaderPort(topic, partition), topic, 0, { partition })),
    )
    return fetched.map(({ bytes }) =>
      [...batchesIn(bytes)]
        .flatMap(batch => [...recordsOf(batch, env.compression)])
        .map(it => [
          it.key && textOf(it.key),
          it.value && textOf(it.value),
          it.timestampMs > 1_000,
          ...it.headers.map(one => `${one.key}=${textOf(one.value)}`),
        ])
        .toSorted((a, b) => String(a[5]).localeCompare(String(b[5]))),
    )
  }

  async function playCase([groupId, { configs, copies, later }]: [string, Case]) {
    const name = `dlq.${groupId}`
    if (configs !== undefined) await createTopic(talk, port, { name, partitions: 2, replicationFactor, configs })
    const settings = {
      'share.auto.offset.reset': 'earliest',
      'share.delivery.count.limit': '2',
      'errors.deadletterqueue.topic.name': name,
      'errors.deadletterqueue.copy.record.enable': String(copies),
    }
    expect(await alterConfigs(client, { type: 'group', name: groupId }, settingsOf(settings))).toMatchObject({ error: 'NONE' })
    if (later !== undefined) await alterConfigs(client, { type: 'topic', name }, settingsOf(later))
    const worker = shareWorker(bootstrap, groupId, 'jobs')
    await eventually(async () => {
      for (const { end, value } of await worker.poll(200)) end(value === 'poison' ? 'release' : 'reject')
      await worker.commit()
      return (await shareOffsets(client, groupId)).find(it => it.partition === 3 && it.startOffset >= 0 && it.lag === 0)
    }, `${groupId} has given up its records`)
    await worker.close()
    const own = (await describeTopicConfigs(client, name)).filter(it => it.source === 'topic').map(it => `${it.name}=${it.value}`)
    return [groupId, { letters: await lettersIn(name), configs: own.toSorted() }] as const
  }
  return Object.fromEntries(await Promise.all(Object.entries(cases).map(playCase)))
}

it.runIf(missing === undefined)('SH-07: three of our brokers write the same dead letters as Apache Kafka', async () => {
  const cluster = await startCluster({ properties })
  onTestFinished(() => cluster.close())
  const ours = await play(cluster.bootstrap[0]!.port, 3)
  const [folder, port] = [mkdtempSync(join(tmpdir(), 'brokerbench-dead-letters-')), await freePortRun(101)]
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const kafka = await startApacheKafka(1, { folder, port, overrides: Object.entries(properties).map(entry => entry.join('=')) })
  onTestFinished(() => kafka.close())
  expect(ours).toEqual(await play(port, 1))
  expect(Object.values(ours).map(({ letters }) => letters.flat().length)).toEqual([3, 3, 3, 0, 0, 0, 3])
  expect(new Set(cluster.complaints.map(line => /"reason":"(.*?)"/.exec(line)?.[1]))).toEqual(
    new Set(['MESSAGE_TOO_LARGE', 'INVALID_RECORD', 'not-enabled']),
  )
})
