import { expect, it, onTestFinished } from 'vitest'
import { Admin, Producer } from '../../broker-core/client/node/index.ts'
import { recordOf, type RegistryChange } from '../../src-main/schema-registry/storage/records.ts'
import { RegistryState } from '../../src-main/schema-registry/storage/registry-state.ts'
import { SchemaLog, schemasPartition } from '../../src-main/schema-registry/storage/schema-log.ts'
import { startCluster } from '../helpers/clusters/in-process-cluster.ts'

const modeOf = (subject: string): RegistryChange => ({ kind: 'mode', subject, mode: 'READONLY' })

/** Opens a log whose topic has one record for each subject. */
async function openLog(subjects: readonly string[], options?: ConstructorParameters<typeof SchemaLog>[2]) {
  const cluster = await startCluster({ brokers: 1 })
  const client = { 'bootstrap.servers': `127.0.0.1:${cluster.bootstrap[0]?.port}`, 'client.id': 'test' }
  const state = new RegistryState()
  const [log, admin] = [new SchemaLog(client, state, options), new Admin(client)]
  const producer = new Producer({ ...client, 'enable.idempotence': false })
  onTestFinished(() => Promise.all([log.close(), admin.close(), producer.close()]).then(() => cluster.close()))
  const produce = async (subject: string) => (await producer.send({ ...schemasPartition, ...recordOf(modeOf(subject)) })).offset
  const deleteTopic = async () => {
    await admin.deleteTopics([schemasPartition.topic])
    await expect.poll(() => admin.listTopics()).toEqual([])
  }
  await log.open()
  for (const subject of subjects) await produce(subject)
  await log.catchUp()
  return { cluster, log, state, admin, produce, deleteTopic }
}

it('keeps its state before a write, unless the topic was deleted', async () => {
  const { log, state, deleteTopic } = await openLog(['old'])
  await log.prepareWrite()
  expect(state.contents()).toEqual([modeOf('old')])
  await deleteTopic()
  await log.prepareWrite()
  expect(state.contents()).toEqual([])
})

it('reads a recreated topic before a write, although it has the same end offset', async () => {
  const { log, state, produce, deleteTopic } = await openLog(['old'])
  await deleteTopic()
  await produce('new')
  await log.prepareWrite()
  expect(state.contents()).toEqual([modeOf('new')])
})

it('applies a change whose topic was recreated during the write', async () => {
  const { log, state, produce, deleteTopic } = await openLog(['old'])
  await log.append([modeOf('new')], async () => {
    await deleteTopic()
    return [await produce('new')]
  })
  expect(state.contents()).toEqual([modeOf('new')])
})

it('follows a shorter recreated topic without a write', async () => {
  const { state, produce, deleteTopic } = await openLog(['old', 'older'])
  await deleteTopic()
  await produce('new')
  await expect.poll(() => state.contents()).toEqual([modeOf('new')])
})

it('lets the broker hold an empty fetch for seconds, instead of repeating it twice a second', async () => {
  const { cluster } = await openLog(['old'])
  expect(cluster.broker(1)?.traffic.activity('all').consumed).toMatchObject([{ maxWaitMs: 5_000 }])
})

it('reports and reverts a cleanup policy that would delete schemas', async () => {
  const warnings: string[] = []
  const { admin } = await openLog([], { warn: problem => void warnings.push(problem), policyCheckMs: 20 })
  const topic = { type: 'topic', name: schemasPartition.topic } as const
  await admin.incrementalAlterConfigs(topic, { 'cleanup.policy': 'delete' })
  await expect.poll(() => warnings[0]).toContain('_schemas had cleanup.policy=delete')
  await expect
    .poll(async () => (await admin.describeConfigs(topic)).find(it => it.name === 'cleanup.policy')?.value)
    .toBe('compact')
})
