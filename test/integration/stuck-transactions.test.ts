import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { alterConfigs } from '../../broker-core/client/admin/configs.ts'
import { createTopics } from '../../broker-core/client/admin/topics.ts'
import { KafkaClientError } from '../../broker-core/client/client-error.ts'
import { connectCluster } from '../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../broker-core/client/producer/producer.ts'
import { withSend } from '../../src-main/base/with-send.ts'
import { findStuckTransactions } from '../../src-main/records/transactions/stuck-transactions.ts'
import { runCli } from '../helpers/app/run-cli.ts'
import { newDataFolder, removeDataFolder } from '../helpers/app/serve-process.ts'
import { text } from '../helpers/clients/broker-requests.ts'
import { createUnannouncedProducer, openTransaction, writeUnannounced } from '../helpers/clients/unannounced-writes.ts'
import { type InProcessCluster, startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'

const dataDirectory = newDataFolder()
const { signal } = new AbortController()
let cluster: InProcessCluster
let client: KafkaClient
let bootstrap: string

beforeAll(async () => {
  cluster = await startCluster({ brokers: 1 })
  bootstrap = cluster.bootstrap.map(({ host, port }) => `${host}:${port}`).join(',')
  client = await connectCluster({ bootstrap, clientId: 'test' }, steadyEnv())
  const verification = { name: 'transaction.partition.verification.enable', operation: 'set', value: 'false' } as const
  await alterConfigs(client, { type: 'broker', name: '' }, [verification])
})

afterAll(async () => {
  await client.close()
  await cluster.close()
  removeDataFolder(dataDirectory)
})

const run = (line: string) => runCli([...line.split(' '), '-b', bootstrap], '', { dataDirectory })
const findStuck = async (topic: string, user = client) =>
  (await findStuckTransactions(user, [{ topic, partition: 0, lastStableOffset: 0, endOffset: 2 }], signal)).get(0)

async function createTopic(topic: string) {
  await createTopics(client, [{ name: topic, partitions: 1, replicationFactor: 1 }])
  await client.topic(topic)
  return { topic, partition: 0 }
}

async function createHangingTransaction(topic: string): Promise<void> {
  const at = await createTopic(topic)
  const producer = await createUnannouncedProducer(client, topic, false)
  await expect
    .poll(() => writeUnannounced(client, at, producer, 'hangs', Date.now() - 3_600_000), { timeout: 20_000 })
    .toBe('NONE')
}

it('a hanging transaction fails a read, until it is aborted as the advice says', async () => {
  await createHangingTransaction('blocked')
  const producer = new KafkaProducer({}, client)
  onTestFinished(() => producer.close())
  await producer.send({ topic: 'blocked', value: text('behind') })
  const { status, stderr } = await run('browse blocked --values')
  expect([status, stderr]).toEqual([1, expect.stringContaining('and is hanging')])
  expect(await run(/brokerbench (transactions abort .*)/.exec(stderr)?.[1] ?? '')).toMatchObject({ status: 0 })
  expect(await run('browse blocked --values')).toMatchObject({ status: 0, stdout: 'behind\n' })
})

it.each([
  ['DescribeProducers', 'TOPIC_AUTHORIZATION_FAILED'],
  ['DescribeTransactions', 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED'],
] as const)('a transaction counts as healthy for a user who is denied %s', async (deniedApi, code) => {
  await createHangingTransaction(deniedApi)
  const user = withSend(client, (api, ...rest) =>
    api.name === deniedApi ? Promise.reject(new KafkaClientError(code)) : client.send(api, ...rest),
  )
  expect([await findStuck(deniedApi), await findStuck(deniedApi, user)]).toEqual(['hanging', undefined])
})

it('an idle transaction is stuck only once it is close to its timeout of a minute', async () => {
  const producer = await openTransaction(client, await createTopic('slow'), 'open', 'slow')
  onTestFinished(() => producer.close())
  const startMs = client.env.clock.nowMs()
  const nowMs = vi.spyOn(client.env.clock, 'nowMs')
  onTestFinished(() => nowMs.mockRestore())
  nowMs.mockReturnValue(startMs + 30_000)
  expect(await findStuck('slow')).toBeUndefined()
  nowMs.mockReturnValue(startMs + 50_000)
  expect(await findStuck('slow')).toBe('close to its timeout')
})
