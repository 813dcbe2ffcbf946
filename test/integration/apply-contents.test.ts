import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { deleteRecordsBefore } from '../../broker-core/client/admin/delete-records.ts'
import { committedOffsets } from '../../broker-core/client/admin/group-offsets.ts'
import { deleteTopics, describeTopics } from '../../broker-core/client/admin/topics.ts'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import { partitionKey } from '../../broker-core/kafka/records/key-partitioners.ts'
import { keepRecords } from '../../src-main/local-cluster/keep-records.ts'
import { prepareContents } from '../../src-main/startup/contents/prepare-contents.ts'
import { freePortRun } from '../helpers/system/free-ports.ts'
import { batchAt, topicOf, writeBundle } from '../helpers/data/slices.ts'
import { orderSchema, prepareProject } from '../helpers/app/project-contents.ts'
import { readAllRecords } from '../helpers/clients/read-records.ts'
import { newDataFolder, removeDataFolder } from '../helpers/app/serve-process.ts'
import { type LocalWorkbench, openLocalWorkbench } from '../helpers/app/workbench-in-process.ts'

const folder = newDataFolder()
const ledgerPath = join(folder, 'seeded.json')
const nothing = { changes: [], skipped: [], differences: [], notes: [] }
let bench: LocalWorkbench

beforeAll(async () => {
  const overrides = { 'offsets.topic.num.partitions': '1', 'transaction.state.log.num.partitions': '1' }
  bench = await openLocalWorkbench(folder, { brokers: 1, port: await freePortRun(1), overrides, hasRegistry: true })
  await bench.start()
})
afterAll(async () => {
  await bench.close()
  removeDataFolder(folder)
})

const target = () => ({ host: bench.host, registryUrl: bench.registryUrl, isEphemeral: false })
const apply = async (...project: Parameters<typeof prepareProject>) => await (await prepareProject(...project)).apply(target())

async function withClient<T>(use: (client: KafkaClient) => Promise<T>): Promise<T> {
  const client = createClient({ bootstrap: bench.host.bootstrap, clientId: 'test' }, nodeEnv())
  return await use(client).finally(() => client.close())
}

const toText = (bytes: Uint8Array | null) => Buffer.from(bytes ?? []).toString('latin1')
const read = (topic: string, offset = 0) => withClient(client => readAllRecords(client, { topic, partition: 0, offset }))
const readValues = async (topic: string, offset = 0) => (await read(topic, offset)).map(it => toText(it.value))
const produce = (topic: string, text: string) =>
  bench.call('records.produce', { connection: 'local', topic, value: { text, encoding: 'text' } })
const seedLetters = (topic: string, letters: string) =>
  apply([`topics: [${topic}]`, `seeds: [{topic: ${topic}, records: [${letters.replace(/./g, '{value: $&},')}]}]`])

it('seeds only the added records, whatever their order, line endings and column types', async () => {
  await seedLetters('inline', 'aba')
  await seedLetters('inline', 'cbaaa')
  expect(await readValues('inline')).toEqual(['a', 'b', 'a', 'c', 'a'])
  const lines = ['topics: [table]', 'seeds: [{topic: table, file: a.csv, keyField: id}]']
  await apply(lines, { 'a.csv': 'id,value\n1,"x\ny"' })
  await apply(lines, { 'a.csv': 'id,value\r\n1,"x\r\ny"\r\nid,value\r\n"2",y\r\nB,z\r\n' })
  expect((await read('table')).map(it => `${toText(it.key)} ${toText(it.value)}`)).toEqual([
    '1 {"id":1,"value":"x\\ny"}',
    '2 {"id":"2","value":"y"}',
    'B {"id":"B","value":"z"}',
  ])
})

it('names the cell that would turn a column of a seed file into text', async () => {
  const applied = apply(['topics: [odd]', 'seeds: [{topic: odd, file: a.csv}]'], { 'a.csv': 'id,total\nA,5\nB,n/a' })
  await expect(applied).rejects.toThrow('a.csv: line 3: “n/a” would turn the column “total” into text')
})

it.each(['empty.jsonl', 'empty.txt'])('says that %s has no records', async name => {
  const { notes } = await apply(['topics: [empty]', `seeds: [{topic: empty, file: ${name}}]`], { [name]: '' })
  expect(notes).toEqual([`${name}: the file has no records`])
})

it('gives the records of an old export the current time', async () => {
  const startMs = Date.now()
  await apply(['topics: [old]', 'seeds: [{topic: old, file: a.jsonl}]'], { 'a.jsonl': '{"key":"k","value":"v","timestampMs":5}' })
  expect((await read('old')).map(it => [toText(it.value), it.timestampMs >= startMs])).toEqual([['v', true]])
})

it('generates the same records in steps as at once, and checks a new schema version before any change', async () => {
  const project = (count: number, topics = 'orders', options = '') => [
    `topics: [${topics}]`,
    `schemas: [{subject: orders-value, file: order.avsc${options}}]`,
    `seeds: [{topic: orders, records: [{value: {id: A}}]}, {topic: orders, generate: ${count}, keyField: id}]`,
  ]
  const files = { 'order.avsc': orderSchema({ name: 'total', type: 'int', default: 1 }) }
  await apply(project(2), files)
  expect((await apply(project(5), files)).changes).toEqual(['Seeded orders with 3 records.'])
  const values = await readValues('orders')
  expect([values[0], new Set(values).size]).toEqual(['\0\0\0\0\x01\x02A\x02', 6])
  await withClient(client => deleteTopics(client, ['orders']))
  await apply(project(5), files)
  expect(await readValues('orders')).toEqual(values)
  const incompatible = { 'order.avsc': orderSchema({ name: 'total', type: 'string', default: '' }) }
  await expect(apply(project(5, 'orders, more'), incompatible)).rejects.toThrow(/:3: the schema is incompatible/)
  expect(await withClient(client => describeTopics(client, ['more']))).toEqual([])
  const relaxed = project(5, 'orders', ', compatibility: NONE')
  expect((await apply(relaxed, incompatible)).changes).toEqual([
    'Set the compatibility of orders-value to NONE.',
    'Registered version 2 of orders-value.',
  ])
  expect(await apply(relaxed, incompatible)).toEqual(nothing)
})

it('seeds the text of an exported line, and not its original bytes with another registry’s schema id', async () => {
  const value = { id: 'A' }
  const line = JSON.stringify({
    key: 'k',
    value,
    valueEnvelope: { framing: 'confluent', id: { kind: 'id', value: '99' }, format: 'AVRO', schemaCrc: 1 },
    decodedAs: { value: { base64: btoa('\0\0\0\0\x63\x02A'), textCrc: crc32(JSON.stringify(value)) }, originals: [] },
  })
  await apply(
    [
      'topics: [exported, exported-dlt]',
      'schemas: [{subject: exported-value, file: order.avsc}]',
      'seeds: [{topic: exported, file: a.jsonl}, {topic: exported-dlt, file: a.jsonl}]',
    ],
    { 'a.jsonl': line },
  )
  const [encoded] = await readValues('exported')
  expect(encoded?.slice(5)).toBe('\x02A')
  expect(encoded?.charCodeAt(4)).not.toBe(99)
  expect(await readValues('exported-dlt')).toEqual(['{"id":"A"}'])
})

it('seeds a file’s raw bytes only if their schema id is right, and an inline record’s in any case', async () => {
  const schemas = 'schemas: [{subject: raw-value, file: raw.avsc}]'
  const files = { 'raw.avsc': '"string"' }
  await apply(['topics: [raw]', schemas, 'seeds: [{topic: raw, file: a.txt}]'], { ...files, 'a.txt': 'Ada' })
  const [own = ''] = await readValues('raw')
  const foreign = '\0\0\0\0\x63\x02A'
  const toLine = (bytes: string) => JSON.stringify({ key: 'k', valueBase64: btoa(bytes) })
  const seeds = [
    '{topic: archive, file: a.jsonl}',
    '{topic: raw-dlt, file: b.jsonl}',
    `{topic: raw-poison, records: [{value: "${btoa(foreign)}", valueEncoding: base64}]}`,
  ]
  const { skipped } = await apply(['topics: [archive, raw-dlt, raw-poison]', schemas, `seeds: [${seeds.join()}]`], {
    ...files,
    'a.jsonl': toLine(own),
    'b.jsonl': toLine(foreign),
  })
  expect(skipped).toEqual([
    expect.stringMatching(/b\.jsonl: line 1: .* schema ID 99, which the target’s registry does not have.*valueEncoding/),
  ])
  expect([await readValues('archive'), await readValues('raw-poison')]).toEqual([[own], [foreign]])
})

it('makes safe changes to topics, and reports the others', async () => {
  await seedLetters('full', 'a')
  await apply(['topics: [{name: empty, partitions: 2}]'])
  const { changes, skipped } = await apply([
    'topics:',
    '- {name: full, partitions: 2, configs: {cleanup.policy: compact, retention.ms: 1, max.message.bytes: 5000}}',
    '- {name: empty, partitions: 1, configs: {cleanup.policy: compact}}',
  ])
  expect(changes.join('\n')).toMatch(
    /^Set max.message.bytes=5000.*\nAdded 1 partition to full.*\nSet cleanup.policy=compact on empty.$/,
  )
  expect(skipped.join('\n')).toMatch(
    /:3: cleanup.policy=compact was not.*\n.*retention.ms=1 was not.*\n.*:4: empty keeps its 2 partitions/,
  )
})

it('completes an interrupted run, and does not replace expired records', async () => {
  const readLedger = () => JSON.parse(readFileSync(ledgerPath, 'utf8')) as { runs: { ids: string }[] }
  await seedLetters('cut', 'abcd')
  const ids = readLedger().runs.at(-1)?.ids
  await withClient(client => deleteTopics(client, ['cut']))
  await seedLetters('cut', 'ab')
  // What a crash after two of the four records leaves behind.
  const ledger = readLedger()
  Object.assign(ledger.runs.at(-1) as object, { ids, lastOffset: undefined })
  writeFileSync(ledgerPath, JSON.stringify(ledger))
  await produce('cut', 'x')
  await seedLetters('cut', 'abcd')
  expect((await readValues('cut')).join('')).toBe('abxcd')
  await withClient(client => deleteRecordsBefore(client, [{ topic: 'cut', partition: 0, beforeOffset: 5 }]))
  expect(await seedLetters('cut', 'abcd')).toEqual(nothing)
})

it('imports a bundle once, and appends it at a reseed', async () => {
  const groups = [
    { name: 'billing', kind: 'consumer' as const, positions: [{ topic: 'prices', partition: 0, offset: 11, metadata: '' }] },
  ]
  const batches = ['a', 'b'].map((value, epoch) =>
    batchAt(10 + epoch, [value], { producerId: 7, producerEpoch: epoch, baseSequence: 0 }),
  )
  const bundle = await writeBundle(join(folder, 'a.bundle'), { topics: [topicOf('prices', [[10, 12]])], groups }, [
    ['prices', 0, batches],
  ])
  const contents = await prepareContents({ topics: [], schemas: [], seeds: [], bundle }, { brokers: 1 })
  await contents.apply(target())
  expect(await contents.apply(target())).toEqual(nothing)
  await produce('prices', 'x')
  await contents.reseed(target())
  expect((await readValues('prices', 10)).join('')).toBe('abxab')
  expect(await withClient(client => committedOffsets(client, 'billing'))).toMatchObject([{ offset: 14 }])
  await withClient(client => deleteTopics(client, ['prices']))
  await seedLetters('prices', 'x')
  await expect(contents.apply(target())).rejects.toThrow('already has a topic prices')
})

it('seeds text with a schema that the file does not declare, unless it names an encoding', async () => {
  await apply(['topics: [typed]', 'schemas: [{subject: typed-value, file: a.avsc}]'], { 'a.avsc': '"int"' })
  const seed = (records: string) => apply(['topics: [typed]', `seeds: [{topic: typed, records: [${records}]}]`])
  expect((await seed('{value: 1}, {value: x}')).skipped).toEqual([
    expect.stringMatching(/:3: .* to typed: the value .* not seeded/),
  ])
  const contents = await prepareProject(['topics: [typed]', 'seeds: [{topic: typed, records: [{value: x}]}]'])
  await expect(contents.apply({ ...target(), isEphemeral: true })).rejects.toThrow('cannot be written to typed')
  await seed('{value: 1}, {value: x, valueEncoding: text}')
  const [encoded, plain] = await readValues('typed')
  expect([encoded?.[0], encoded?.slice(5), plain]).toEqual(['\0', '\x02', 'x'])
})

it('seeds a key where the topic’s producers put it', async () => {
  const keys = Array.from({ length: 40 }, (_, index) => `key-${index}`)
  const toPartition = (key: string) => partitionKey('crc32', Buffer.from(key), 3)
  const records = keys.map((key, index) => `{key: ${key}, value: x${index < 30 ? `, partition: ${toPartition(key)}` : ''}}`)
  const seed = (count: number) =>
    apply(['topics: [{name: keyed, partitions: 3}]', `seeds: [{topic: keyed, records: [${records.slice(0, count)}]}]`])
  await seed(30)
  await seed(40)
  expect((await read('keyed')).map(it => toText(it.key))).toEqual(keys.filter(key => toPartition(key) === 0))
  expect(JSON.parse(readFileSync(ledgerPath, 'utf8')).runs.at(-1)).toMatchObject({ followsTopic: true })
})

it('follows a restore in both directions', async () => {
  await seedLetters('restored', 'a')
  await bench.call('snapshots.save', { name: 'early' })
  await seedLetters('restored', 'ab')
  await bench.call('snapshots.restore', { name: 'early' })
  await produce('restored', 'x')
  await seedLetters('restored', 'ab')
  expect((await readValues('restored')).join('')).toBe('axb')
  await bench.call('snapshots.restore', { name: 'Before restore 1' })
  expect(await seedLetters('restored', 'ab')).toEqual(nothing)
})

it('sets the retention of many topics in one request', async () => {
  await apply(['topics: [kept-1, kept-2, kept-3]'])
  await withClient(async client => {
    const send = vi.spyOn(client, 'send')
    expect(await keepRecords(client, ['kept-1', 'kept-2', 'kept-3'], 'seed')).toMatch(/on kept-1, kept-2, kept-3,/)
    // The other request keeps the cluster's offsets.
    expect(send.mock.calls.filter(([api]) => api.name === 'IncrementalAlterConfigs')).toHaveLength(2)
    expect(await keepRecords(client, ['kept-1', 'kept-2', 'kept-3'], 'seed')).toBeUndefined()
  })
})
