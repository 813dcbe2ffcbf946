import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { type AclBinding, addAcls, removeAcls } from '../../broker-core/client/admin/acls.ts'
import { describeConfigs } from '../../broker-core/client/admin/configs.ts'
import { createTopics } from '../../broker-core/client/admin/topics.ts'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { Admin, Consumer, type ConsumerProperties, type KafkaClientError, Producer } from '../../broker-core/client/node/index.ts'
import { KafkaProducer } from '../../broker-core/client/producer/producer.ts'
import { readRanges } from '../../broker-core/client/reading/read-ranges.ts'
import { toFailure } from '../../src-main/base/failures.ts'
import { createKafkaProbe } from '../../src-main/sampling/polling/kafka-probe.ts'
import { createPollingClient } from '../../src-main/sampling/polling/polling-client.ts'
import { createDenialCache } from '../../src-main/sampling/polling/denial-cache.ts'
import { createConfigPoll } from '../../src-main/monitoring/timeline/config-poll.ts'
import { type InProcessCluster, startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { freePorts } from '../helpers/system/free-ports.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'
import { runCli } from '../helpers/app/run-cli.ts'

let cluster: InProcessCluster
let operator: KafkaClient
let port: number

/** The user `app` may do everything that is not denied. */
beforeAll(async () => {
  const [plain, sasl = 0, controller] = await freePorts(3)
  port = sasl
  cluster = await startCluster({
    brokers: 1,
    properties: {
      listeners: `PLAINTEXT://127.0.0.1:${plain},SASL_PLAINTEXT://127.0.0.1:${sasl},CONTROLLER://127.0.0.1:${controller}`,
      'controller.quorum.voters': `1@127.0.0.1:${controller}`,
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.sasl_plaintext.plain.sasl.jaas.config':
        'org.apache.kafka.common.security.plain.PlainLoginModule required user_app="secret";',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
      'offsets.topic.num.partitions': '1',
    },
  })
  operator = createClient({ bootstrap: `127.0.0.1:${plain}`, clientId: 'operator' }, steadyEnv())
  await addAcls(operator, [acl(topic, '*', all, allow), acl(group, '*', all, allow)])
})
afterAll(async () => {
  await operator?.close()
  await cluster?.close()
})

const [topic, group] = [2, 3]
const [all, read, remove, describeSettings] = [2, 3, 6, 10]
const [deny, allow] = [2, 3]
const acl = (type: number, name: string, operation: number, permission: number): AclBinding => ({
  resource: { type, name, pattern: 3 },
  principal: 'User:app',
  host: '*',
  operation,
  permission,
})

const asApp = () =>
  ({
    'bootstrap.servers': `127.0.0.1:${port}`,
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'PLAIN',
    'sasl.username': 'app',
    'sasl.password': 'secret',
    'retry.backoff.max.ms': 100,
    logger: null,
  }) as const

/** Creates a topic with one record, and denies something about it or the group of the same name. Returns how to allow it. */
async function denied(name: string, type: number, operation: number): Promise<() => Promise<unknown>> {
  const denial = [acl(type, name, operation, deny)]
  await addAcls(operator, denial)
  await createTopics(operator, [{ name }])
  const producer = new KafkaProducer({}, operator)
  await producer.send({ topic: name, value: 'one' })
  await producer.close()
  return () => removeAcls(operator, denial)
}

function runAsApp(...words: string[]) {
  const settings = Object.entries(asApp()).flatMap(([key, value]) => (/^s(ecurity|asl)/.test(key) ? [`${key}=${value}`] : []))
  const server = ['--bootstrap-server', `127.0.0.1:${port}`, '--command-config', 'app.properties']
  return runCli([...words, ...server], '', { readFile: () => Buffer.from(settings.join('\n')) })
}

const codeOf = (error: KafkaClientError): string => error.code

it.each<[string, ConsumerProperties['group.protocol'] | 'assign', number, number]>([
  ['hidden-classic', 'classic', topic, all],
  ['hidden-consumer', 'consumer', topic, all],
  ['hidden-assigned', 'assign', topic, all],
  ['unreadable', 'classic', topic, read],
  ['group-classic', 'classic', group, all],
  ['group-consumer', 'consumer', group, all],
])('a consumer names the missing permission, and reads once it is given: %s', async (name, how, type, operation) => {
  const permit = await denied(name, type, operation)
  const membership = how === 'assign' ? {} : { 'group.id': name, 'group.protocol': how ?? 'classic' }
  const consumer = new Consumer({ ...asApp(), ...membership, 'auto.offset.reset': 'earliest', 'metadata.max.age.ms': 3_600_000 })
  onTestFinished(() => consumer.close())
  if (how === 'assign') consumer.assign([{ topic: name, partition: 0 }])
  else consumer.subscribe(name)
  const poll = () => consumer.poll(100).then(records => records.map(it => String(it.value)).join(), codeOf)
  await expect.poll(poll).toBe(type === topic ? 'TOPIC_AUTHORIZATION_FAILED' : 'GROUP_AUTHORIZATION_FAILED')
  await permit()
  await expect.poll(poll).toBe('one')
})

it('a producer and an admin client name the missing permission, and work once it is given', async () => {
  const permit = await denied('payments', topic, all)
  const [producer, admin] = [new Producer(asApp()), new Admin(asApp())]
  onTestFinished(() => Promise.all([producer.close(), admin.close()]).then(() => undefined))
  const calls = [
    () => producer.send({ topic: 'payments', value: 'two' }),
    () => producer.partitionsFor('payments'),
    () => admin.describeTopics(['payments']),
    () => admin.describeConfigs({ type: 'topic', name: 'payments' }),
    () => admin.listOffsets([{ topic: 'payments', partition: 0 }], 'latest'),
    () => admin.deleteRecords([{ topic: 'payments', partition: 0, offset: 0 }]),
  ]
  const outcomes = () => Promise.all(calls.map(call => call().then(() => 'done', codeOf)))
  expect(await outcomes()).toEqual(calls.map(() => 'TOPIC_AUTHORIZATION_FAILED'))
  await permit()
  await expect.poll(outcomes).toEqual(calls.map(() => 'done'))
})

function appClient(): KafkaClient {
  const sasl = { mechanism: 'PLAIN', username: 'app', password: 'secret' } as const
  const client = createClient({ bootstrap: `127.0.0.1:${port}`, clientId: 'app', sasl }, steadyEnv())
  onTestFinished(() => client.close())
  return client
}

it('a scan ends at the first refusal, which names the permission', async () => {
  await denied('scanned', topic, read)
  const client = appClient()
  await expect.poll(() => client.topic('scanned')).toBeDefined()
  const ranges = [{ partition: 0, from: 0, to: 1, next: 0, done: 0 }]
  const { signal } = new AbortController()
  const reading = { client, topic: 'scanned', ranges, known: { id: undefined }, signal, patienceMs: 3_600_000 }
  const failure = await readRanges({ ...reading, isolation: 'read_committed', onChunk: () => true }).catch(toFailure)
  expect(failure?.message).toBe('The user of this connection lacks the permission Read on the topic scanned.')
})

it('polling leaves out what was refused, and gets it after a pause once it is allowed', async () => {
  const permit = await denied('closed', topic, all)
  await createTopics(operator, [{ name: 'open' }])
  const client = appClient()
  await expect.poll(() => client.topic('open')).toBeDefined()
  let nowMs = 0
  const polling = createPollingClient(
    client,
    createDenialCache(() => nowMs),
  )
  const resources = ['closed', 'open'].map(name => ({ type: 'topic' as const, name }))
  const errors = async (asking: KafkaClient) => (await describeConfigs(asking, resources)).map(it => it.error)
  expect(await errors(polling)).toEqual(['NONE', 'TOPIC_AUTHORIZATION_FAILED'])
  await permit()
  await expect.poll(() => errors(client)).toEqual(['NONE', 'NONE'])
  expect(await errors(polling)).toEqual(['NONE', 'TOPIC_AUTHORIZATION_FAILED'])
  nowMs += 10_000
  expect(await errors(polling)).toEqual(['NONE', 'NONE'])
})

it('the sampler asks once for a refused quorum, and names no controller', async () => {
  const client = appClient()
  const send = vi.spyOn(client, 'send')
  const polling = createPollingClient(
    client,
    createDenialCache(() => 0),
  )
  const [limited, allowed] = [createKafkaProbe(() => polling), createKafkaProbe(() => operator)]
  const { signal } = new AbortController()
  expect([await limited.controllerId(signal), await limited.controllerId(signal)]).toEqual([-1, -1])
  expect(send.mock.calls.filter(([api]) => api.name === 'DescribeQuorum')).toHaveLength(1)
  await expect.poll(() => allowed.controllerId(signal)).toBe(1)
})

it('the timeline sees no change of settings when a permission is given', async () => {
  const permit = await denied('watched-a', topic, describeSettings)
  await createTopics(operator, [{ name: 'watched-b', configs: { 'retention.ms': '1000000' } }])
  const client = appClient()
  await expect.poll(() => client.topic('watched-b')).toBeDefined()
  const metadata = await client.refresh(['watched-a', 'watched-b'])
  const watch = createConfigPoll(client)
  const { signal } = new AbortController()
  await watch(metadata, 0, signal)
  await permit()
  await expect.poll(() => describeConfigs(client, [{ type: 'topic', name: 'watched-a' }])).toMatchObject([{ error: 'NONE' }])
  expect(await watch(metadata, 1, signal)).toEqual([])
})

it.each([
  ['topics --describe --topic', 'no-settings', topic, describeSettings, 'DescribeConfigs on the topic'],
  ['configs --alter --add-config retention.ms=5 --topic', 'not-missing', topic, all, 'Describe on the topic'],
  ['consumer-groups --delete --group', 'undeletable', group, remove, 'Delete on the group'],
])('%s names the missing permission after the error of Kafka’s tool', async (words, name, type, operation, permission) => {
  await denied(name, type, operation)
  const { stdout, stderr } = await runAsApp(...words.split(' '), name)
  expect(stdout).toBe('')
  expect(stderr).toContain(`authorization failed.\nThis user lacks the permission ${permission} ${name}.\n`)
})

it('browse --at reads the topics that the user may describe, and says that others may be hidden', async () => {
  await denied('seek-hidden', topic, all)
  await denied('seek-visible', topic, describeSettings)
  const { status, stdout, stderr } = await runAsApp(
    'browse',
    '--values',
    '--at',
    'seek-hidden-0@0 seek-visible-0@0 seek-visible-0@5',
  )
  expect([status, stdout]).toEqual([1, 'one\n'])
  expect(stderr).toContain(`no topic seek-hidden; checked the topics that this user may describe in 127.0.0.1:${port}`)
  expect(stderr).toMatch(/seek-visible-0 @ 5: .*not been written/)
})
