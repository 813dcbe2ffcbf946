import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, expect, it, vi } from 'vitest'
import { alterConfigs, describeTopicConfigs } from '../../broker-core/client/admin/configs.ts'
import { deleteRecordsBefore } from '../../broker-core/client/admin/delete-records.ts'
import { createTopics, deleteTopics } from '../../broker-core/client/admin/topics.ts'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import { ColumnTypes } from '../../src-main/transfer/import/column-types.ts'
import { prepareContents } from '../../src-main/startup/contents/prepare-contents.ts'
import { freePortRun } from '../helpers/system/free-ports.ts'
import { batchAt, topicOf, writeBundle } from '../helpers/data/slices.ts'
import { orderSchema, prepareProject } from '../helpers/app/project-contents.ts'
import { newDataFolder, removeDataFolder } from '../helpers/app/serve-process.ts'
import { type LocalWorkbench, openLocalWorkbench } from '../helpers/app/workbench-in-process.ts'
import { applyChange } from '../helpers/app/apply-change.ts'

const folder = newDataFolder()
const nothing = { changes: [], skipped: [], differences: [], notes: [] }
let bench: LocalWorkbench

beforeAll(async () => {
  const overrides = { 'offsets.topic.num.partitions': '1', 'transaction.state.log.num.partitions': '1' }
  bench = await openLocalWorkbench(folder, { brokers: 1, port: await freePortRun(1), overrides, hasRegistry: true })
  await bench.start()
})
beforeEach(() => bench.host.reset())
afterAll(async () => {
  await bench.close()
  removeDataFolder(folder)
})

const target = () => ({ host: bench.host, registryUrl: bench.registryUrl, isEphemeral: false, isProject: true })
const up = async (...project: Parameters<typeof prepareProject>) => await (await prepareProject(...project)).apply(target())
const listDifferences = async (...project: Parameters<typeof prepareProject>) => (await up(...project)).differences

async function withClient<T>(use: (client: KafkaClient) => Promise<T>): Promise<T> {
  const client = createClient({ bootstrap: bench.host.bootstrap, clientId: 'test' }, nodeEnv())
  return await use(client).finally(() => client.close())
}

const setConfig = (topic: string, name: string, value: string) =>
  withClient(client => alterConfigs(client, { type: 'topic', name: topic }, [{ name, value, operation: 'set' }]))
const setDefaultRetention = (value: string) =>
  withClient(client =>
    alterConfigs(client, { type: 'broker', name: '' }, [{ name: 'log.retention.ms', value, operation: 'set' }]),
  )
const readRetention = (topic: string) =>
  withClient(async client => (await describeTopicConfigs(client, topic)).find(it => it.name === 'retention.ms')?.value)
const seed = (records: string, topic = 'prices') => [`topics: [${topic}]`, `seeds: [{topic: prices, records: [${records}]}]`]

it('compares the order of a key’s seed records within each partition', async () => {
  const project = seed('{key: k, value: a, partition: 1}, {key: k, value: b, partition: 0}', '{name: prices, partitions: 2}')
  await up(project)
  expect(await up(project)).toEqual(nothing)
})

it('names the seed records that have left the file, changed their order or key, or been deleted', async () => {
  const [a, b] = ['{key: k, value: a}', '{key: k, value: b}']
  const withTime = `${a}, ${b}, {value: '{{now}}'}`
  await up(seed(withTime))
  await bench.call('records.produce', { connection: 'local', topic: 'prices', value: { text: 'own', encoding: 'text' } })
  expect(await up(seed(withTime))).toEqual(nothing)
  expect(await listDifferences(seed(`${b}, ${a}`))).toEqual([
    'prices has 1 seed record that the file no longer declares.',
    'prices has the seed records of 1 key in another order.',
  ])
  expect(await listDifferences(['topics: [prices]'])).toEqual(['prices has 3 seed records that the file no longer declares.'])
  await withClient(client => deleteRecordsBefore(client, [{ topic: 'prices', partition: 0, beforeOffset: 1 }]))
  expect(await listDifferences(seed(withTime))).toEqual(['prices has lost 1 seed record to retention, compaction or deletion.'])

  await withClient(client => deleteTopics(client, ['prices']))
  const keyedBy = (field: string) => ['topics: [prices]', `seeds: [{topic: prices, file: a.csv, keyField: ${field}}]`]
  const files = { 'a.csv': 'id,name\n1,book' }
  await up(keyedBy('id'), files)
  expect(await up(keyedBy('name'), files)).toEqual({ ...nothing, skipped: [expect.stringContaining('with another key')] })
})

const tableProject = ['topics: [prices]', 'seeds: [{topic: prices, file: a.csv}]']

it.each([
  ['0.7.0', 'sku,weight\nS1,0.125', '{"sku":"S1","weight":"0.125"}'],
  ['0.8.0', 'sku,weight\nS1,1.125', '{"sku":"S1","weight":"1.125"}'],
  ['0.8.0', 'size,value\nM,10', '10'],
  ['0.8.0', 'size,value\nM,"{""a"":1}"', '{"a":1}'],
])('accepts the rows that %s has seeded from %j as %s', async (_release, text, value) => {
  const earlierReading = vi.spyOn(ColumnTypes.prototype, 'toJson').mockReturnValue(Buffer.from(value))
  await up(tableProject, { 'a.csv': text }).finally(() => earlierReading.mockRestore())
  expect(await up(tableProject, { 'a.csv': text })).toEqual({ ...nothing, notes: [expect.stringContaining('up --fresh')] })
})

it.each([
  ['key,size,message\nS1,M,10', 'Not imported: “size”'],
  ['size,value\n38,a\n40,b\nM,c', 'Not imported: “size”'],
  ['key,value\n1.2e+18,a', 'dropped its last digits'],
])('still seeds %j, with a note', async (text, note) => {
  expect(await up(tableProject, { 'a.csv': text })).toMatchObject({ skipped: [], notes: [expect.stringContaining(note)] })
})

it('does not accept seeded rows whose column has been renamed', async () => {
  await up(tableProject, { 'a.csv': 'sku,weight\nS1,5' })
  expect((await up(tableProject, { 'a.csv': 'sku,mass\nS1,5' })).skipped).toEqual([expect.stringContaining('another encoding')])
})

it('removes the configs that have left the file, and names other leftovers, but not what applications have created', async () => {
  await up(['topics: [old, {name: orders, partitions: 2, configs: {retention.ms: -1}}]'])
  await withClient(client => createTopics(client, [{ name: 'own' }]))
  await setConfig('orders', 'segment.ms', '9000')
  expect(await up(['topics: [orders]'])).toEqual({
    ...nothing,
    changes: ['Removed retention.ms from orders.'],
    differences: [
      'orders has segment.ms=9000, which the file does not declare.',
      'orders has 2 partitions instead of the default of 1.',
      'The topic old is no longer in the file.',
    ],
  })
  expect(await listDifferences([])).toEqual([
    'The topic old is no longer in the file.',
    'The topic orders is no longer in the file.',
  ])
  await withClient(client => deleteTopics(client, ['old', 'orders']))
  await withClient(client => createTopics(client, [{ name: 'old' }]))
  expect(await up([])).toEqual(nothing)
})

it('keeps a config that has left the file if removing it would lose records', async () => {
  const records = '{key: k, value: a}'
  await up(seed(records, '{name: prices, configs: {retention.ms: 9000000}}'))
  await setDefaultRetention('1')
  expect(await listDifferences(seed(records))).toEqual([expect.stringContaining('retention.ms was not removed from prices')])
})

it('lets no imported records expire when the config that kept them leaves the file', async () => {
  await up(['topics: [{name: a, configs: {cleanup.policy: compact}}, {name: b, configs: {retention.ms: -1}}]'])
  const part = { text: 'k', encoding: 'text' } as const
  for (const topic of ['a', 'b']) await bench.call('records.produce', { connection: 'local', topic, key: part, value: part })
  const expiry = expect.stringContaining('would then expire after seven days')
  expect(await up(['topics: [a, b]'])).toEqual({ ...nothing, differences: [expiry, expiry] })
})

it('accepts a seed record that compaction has replaced, unless another branch may have done that', async () => {
  const topic = '{name: prices, configs: {cleanup.policy: compact}}'
  const declared = '{key: a, value: first}, {key: b, tombstone: true}'
  const produce = (text: string) =>
    bench.call('records.produce', {
      connection: 'local',
      topic: 'prices',
      key: { text, encoding: 'text' },
      value: { text, encoding: 'text' },
    })
  const maintain = (action: 'roll' | 'compact') =>
    action === 'roll'
      ? bench.call('storage.roll', { connection: 'local', topic: 'prices', partition: 0 })
      : applyChange(bench, { kind: 'storage.compact', topic: 'prices', partition: 0 })
  await up(seed(declared, topic))
  for (const key of ['a', 'b']) await produce(key)
  await maintain('roll')
  await maintain('compact')
  expect(await up(seed(declared, topic))).toEqual(nothing)
  await up(seed('{key: a, value: other}', topic))
  expect((await listDifferences(seed(declared, topic))).at(-1)).toContain('has lost 1 seed record')
})

it('names a seeded topic of 0.5.0 that has left the file', async () => {
  await up(seed('{value: a}'))
  rmSync(join(folder, 'declared.json'))
  expect(await listDifferences([])).toEqual(['The topic prices is no longer in the file.'])
})

it('keeps large seeds out of the disk’s reserve', async () => {
  await up(['topics: [prices]'])
  const disk = { totalBytes: 1e9, freeBytes: 5e7, reserveBytes: 1e8, level: 'full' } as const
  const full = { ...target(), host: Object.create(bench.host, { measureDisk: { value: () => disk } }) as typeof bench.host }
  const seedFile = async (text: string) =>
    await (await prepareProject(['topics: [prices]', 'seeds: [{topic: prices, file: a.txt}]'], { 'a.txt': text })).apply(full)
  expect((await seedFile('x'.repeat(400_000).concat('\n').repeat(3))).skipped).toEqual([
    expect.stringContaining('the seed records need up to'),
  ])
  expect((await seedFile('small')).changes).toEqual(['Seeded prices with 1 record.'])
})

it('reports another branch’s schema, and applies whatever does not depend on it', async () => {
  const withTier = (type: string, fallback: unknown) => ({ 'order.avsc': orderSchema({ name: 'tier', type, default: fallback }) })
  const schemas = (options = '') => `schemas: [{subject: orders-value, file: order.avsc${options}}]`
  await up([schemas()])
  await up([schemas(', compatibility: FULL')], withTier('string', ''))
  const seeds = 'seeds: [{topic: orders, generate: 1}, {topic: plain, records: [{value: a}]}]'
  const { changes, skipped, differences } = await up(['topics: [orders, plain]', schemas(), seeds], withTier('int', 0))
  expect(changes).toEqual(
    expect.arrayContaining(['Removed the compatibility FULL from orders-value.', 'Seeded plain with 1 record.']),
  )
  expect(skipped).toEqual([
    expect.stringMatching(
      /:3: orders-value was not registered: it is incompatible \(BACKWARD\) with a version in this cluster: [^{]*$/,
    ),
    'orders needs a schema that is not registered, so the topic was not seeded.',
  ])
  expect(differences).toEqual(['orders-value has versions 1 and 2, which the file does not declare.'])
  expect(await listDifferences([])).toContain('The subject orders-value is no longer in the file.')
})

it('accepts the earlier versions of a schema that was edited in place, and the seed records that use them', async () => {
  const project = [
    'topics: [orders]',
    'schemas: [{subject: orders-value, file: order.avsc}]',
    'seeds: [{topic: orders, generate: 2}]',
  ]
  const edited = { 'order.avsc': orderSchema({ name: 'note', type: 'string', default: '' }) }
  await up(project)
  expect(await up(project, edited)).toEqual({ ...nothing, changes: ['Registered version 2 of orders-value.'] })
  expect(await up(project, edited)).toEqual(nothing)
  expect(await listDifferences(project)).toEqual(['orders-value has version 2, which the file does not declare.'])
})

it('does not accept seed records that use the schema of another subject', async () => {
  const files = { 'other.avsc': orderSchema().replace('Order', 'Other') }
  const seededWith = (subject: string) => [
    'topics: [orders]',
    'schemas: [{subject: a, file: order.avsc}, {subject: b, file: other.avsc}]',
    `seeds: [{topic: orders, records: [{value: {id: x}, valueEncoding: registry, valueSchema: ${subject}}]}]`,
  ]
  await up(seededWith('a'), files)
  expect((await up(seededWith('b'), files)).skipped).toEqual([expect.stringContaining('with another schema id')])
})

it('notices that the file’s last version is not the latest', async () => {
  const files = { 'next.avsc': orderSchema({ name: 'note', type: 'string', default: '' }) }
  const declare = (...names: string[]) => [`schemas: [${names.map(it => `{subject: s, file: ${it}.avsc}`).join()}]`]
  await up(declare('next'), files)
  expect(await listDifferences(declare('order', 'next'), files)).toEqual([expect.stringContaining('in another order')])
  expect(await up(declare('next', 'order'), files)).toEqual(nothing)
})

it('reports a colliding topic, another bundle and a damaged ledger, and fails only on a new cluster', async () => {
  await up(['topics: [a.b, prices]'])
  const collision = await up(['topics: [a_b, more]', 'seeds: [{topic: a_b, records: [{value: a}]}]'])
  expect(collision).toMatchObject({ changes: ['Created topic more.'], skipped: [expect.stringContaining('create topic a_b')] })

  const topics = ['prices', 'stock'].map(name => topicOf(name, [[0, 1]]))
  const batches = topics.map(({ name }): [string, number, Uint8Array[]] => [name, 0, [batchAt(0, ['a'])]])
  const bundle = await writeBundle(join(folder, 'a.bundle'), { topics }, batches)
  const contents = await prepareContents({ topics: [], schemas: [], seeds: [], bundle }, { brokers: 1 })
  expect(await contents.apply(target())).toMatchObject({
    changes: ['Imported topic stock from the bundle.'],
    skipped: ['prices was not imported from the bundle, because it already exists.'],
  })
  expect(await listDifferences(['topics: [stock]'])).toContain('stock came from a bundle that the file no longer names.')

  writeFileSync(join(folder, 'seeded.json'), '{')
  const { skipped } = await up(seed('{value: a}'))
  expect(skipped).toEqual([expect.stringMatching(/^Nothing was seeded: .*seeded.json is damaged/)])
  await bench.host.reset()
  await expect(up(seed('{value: a}'))).rejects.toThrow('seeded.json is damaged')
  rmSync(join(folder, 'seeded.json'))
})

it('keeps seed records unless a retention was chosen, and says so once', async () => {
  const project = (topics: string) => [
    `topics: [kept, {name: chosen, configs: {retention.ms: 9000000}}, ordinary, ${topics}]`,
    `seeds: [${['kept', 'chosen', 'later'].map(it => `{topic: ${it}, records: [{key: k, value: a}]}`).join()}]`,
  ]
  const { changes } = await up(project('{name: later, configs: {retention.ms: 9000000}}'))
  expect(changes).toContainEqual(
    expect.stringContaining('retention.ms=-1 was set on kept, so that the seed records do not expire'),
  )
  expect((await up(project('later'))).changes).toEqual([
    'Removed retention.ms from later.',
    expect.stringContaining('-1 was set on later,'),
  ])
  expect(await up(project('later'))).toEqual(nothing)
  expect(await Promise.all(['kept', 'chosen', 'ordinary'].map(readRetention))).toEqual(['-1', '9000000', '604800000'])

  await setDefaultRetention('8000000')
  await withClient(client => deleteTopics(client, ['later']))
  expect(await listDifferences(project('later'))).toEqual(['kept has retention.ms=-1, which the file does not declare.'])
  expect(await readRetention('later')).toBe('8000000')
})

it('forgets a cluster only when no snapshot can bring it back', async () => {
  const countRuns = () => (JSON.parse(readFileSync(join(folder, 'seeded.json'), 'utf8')) as { runs: unknown[] }).runs.length
  rmSync(join(folder, 'seeded.json'), { force: true })
  await up(seed('{value: a}'))
  const { name } = await bench.host.snapshots.startEmpty()
  expect(await listDifferences(seed('{value: b}'))).toEqual([])
  const { replaced } = await bench.host.snapshots.restore(name)
  expect(await listDifferences([])).toEqual(['The topic prices is no longer in the file.'])
  await bench.host.snapshots.remove(replaced.name)
  expect(countRuns()).toBe(2)
  await up([])
  expect(countRuns()).toBe(1)
})
