import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { encode as toMessagePack } from '@msgpack/msgpack'
import avro from 'avsc'
import * as fc from 'fast-check'
import protobuf from 'protobufjs'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { type InProcessCluster, startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { mockRegistry } from '../helpers/fakes/mock-registry.ts'
import type { Sample } from '../helpers/data/recorded-dead-letters.ts'
import { readRecording, rows } from '../helpers/checks/serializers/table.ts'
import { createTopicClient } from '../helpers/clients/topic-client.ts'
import { openWorkbenchOn } from '../helpers/app/workbench-in-process.ts'

let cluster: InProcessCluster
const { signal } = new AbortController()

beforeAll(async () => {
  cluster = await startCluster({ brokers: 1 })
})
afterAll(() => cluster.close())

const avroSchema = JSON.stringify({
  type: 'record',
  name: 'Shop',
  fields: [
    { name: 'zip', type: 'string' },
    { name: 'note', type: 'string' },
    { name: 'floor', type: ['null', 'int'] },
    { name: 'area', type: 'double', default: 9 },
    { name: 'tags', type: { type: 'array', items: 'string' } },
  ],
})
const protoSchema =
  'syntax = "proto3"; message Shop { string zip = 1; string note = 2; int32 floor = 3; double area = 4; repeated string tags = 5; }'
const jsonSchema = JSON.stringify({
  definitions: { code: { type: 'string' } },
  properties: {
    zip: { $ref: '#/definitions/code' },
    note: { type: 'string' },
    floor: { anyOf: [{ type: 'null' }, { type: 'integer' }] },
    area: { type: 'number' },
    tags: { type: 'array' },
  },
  required: ['zip', 'note'],
  additionalProperties: false,
})
const avroShop = avro.Type.forSchema(JSON.parse(avroSchema) as avro.Schema)
const protoShop = protobuf.parse(protoSchema).root.lookupType('Shop')
const shop = { zip: '80331', note: '7', floor: 2, area: 1.125, tags: ['a'] }

async function openBench() {
  const { url } = await mockRegistry([
    { id: 1, subject: 'avro-value', version: 1, schema: avroSchema },
    { id: 2, subject: 'protobuf-value', version: 1, schema: protoSchema, schemaType: 'PROTOBUF' },
    { id: 3, subject: 'json-value', version: 1, schema: jsonSchema, schemaType: 'JSON' },
    { id: 4, subject: 'avro-key', version: 1, schema: '"string"' },
  ])
  const bootstrap = `127.0.0.1:${cluster.bootstrap[0]?.port}`
  const bench = openWorkbenchOn()
  onTestFinished(() => bench.close())
  const settings = { name: 'test', bootstrap: [bootstrap], readOnly: false, isKept: false, registry: { url } }
  const { id: connection } = await bench.call('connections.add', settings)
  return { bench, connection, topics: createTopicClient(bootstrap), path: join(bench.folder, 'records') }
}

async function readLast<Item>(stream: AsyncIterable<Item>): Promise<Item | undefined> {
  let last: Item | undefined
  for await (const item of stream) last = item
  return last
}

const toHex = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes).toString('hex')
const toComparable = ({ partition, key, value, headers }: Sample) => ({
  partition,
  key: toHex(key),
  value: toHex(value),
  headers: JSON.stringify(headers.map(it => [it.name, toHex(it.value)])),
})
const frame = (id: number, payload: Iterable<number>) => Buffer.from([0, 0, 0, 0, id, ...payload])

const text = fc.string({ unit: 'binary', maxLength: 8 })
const shops = text.map(note => ({ ...shop, note }))
const payloads: fc.Arbitrary<Uint8Array | null> = fc.oneof(
  fc.constantFrom(null, Buffer.alloc(0)),
  fc.uint8Array({ maxLength: 20 }),
  fc.nat().map(number => Buffer.from(number.toString(16).padStart(16, '0'), 'hex')),
  fc.oneof(text, fc.json({ maxDepth: 1 })).map(it => Buffer.from(it)),
  fc.constantFrom('{"id": 7}', '{ "$base64": "AA=="}', 'null', '<a> <b/></a>', '\uFEFFa\r\n').map(it => Buffer.from(it)),
  fc.constantFrom(Buffer.from('Köln', 'latin1'), Buffer.from('\uFEFFKöln', 'utf16le'), Buffer.from('a1616101', 'hex')),
  shops.map(it => frame(1, avroShop.toBuffer(it))),
  shops.map(it => frame(2, [0, ...protoShop.encode(it).finish()])),
  shops.map(it => frame(3, Buffer.from(JSON.stringify(it, null, 1)))),
  shops.map(it => toMessagePack(it)),
  shops.map(it => gzipSync(JSON.stringify(it))),
  fc.constantFrom(...rows.map(row => Buffer.from(readRecording(row).value, 'hex'))),
)
const headerNames = fc.oneof(fc.constantFrom('', 'trace', 'kafka_dlt-original-offset', 'a\u2028"\n'), text)
const records = fc.record({
  partition: fc.nat(2),
  key: payloads,
  value: payloads,
  headers: fc.array(fc.record({ name: headerNames, value: payloads }), { maxLength: 3 }),
})

async function reimport(topic: string, format: 'raw' | 'jsonl' | 'csv', samples: readonly Sample[]) {
  const { bench, connection, topics, path } = await openBench()
  const target = { connection, topic: `${topic}-restored`, format, path }
  await Promise.all([topics.create(topic, 3), topics.create(target.topic, 3)])
  await topics.write(topic, samples)
  await readLast(bench.stream('transfer.export', { ...target, topic, withEnvelopes: true }, signal))
  const preview = await bench.call('transfer.preview', target)
  const result = await readLast(bench.stream('transfer.import', target, signal))
  const before = samples.toSorted((a, b) => a.partition - b.partition).map(toComparable)
  return { path, preview, result, before, after: (await topics.read(target.topic)).map(toComparable) }
}

it('restores the bytes, partitions and order of any records from a raw export', async () => {
  const { before, after, preview } = await reimport('raw', 'raw', fc.sample(records, { seed: 1, numRuns: 400 }))
  expect(after).toEqual(before)
  expect(preview.notes).toEqual([])
})

it('marks exactly the parts that JSON lines cannot restore, and warns about them', async () => {
  const { before, after, path, preview, result } = await reimport('lines', 'jsonl', fc.sample(records, { seed: 2, numRuns: 400 }))
  const parts = ['key', 'value', 'headers'] as const
  const marked = readFileSync(path, 'utf8')
    .trim()
    .split('\n')
    .map(line => JSON.parse(line) as { partition: number; reformatted?: string[] })
    .toSorted((a, b) => a.partition - b.partition)
    .map(line => parts.filter(part => `${part}Envelope` in line || line.reformatted?.includes(part) === true))
  expect(marked).toEqual(before.map((record, at) => parts.filter(part => record[part] !== after[at]?.[part])))
  expect(preview.warnings).toContainEqual(expect.stringMatching(/headers .*instead of their original bytes/))
  expect(result?.notes).toContainEqual(expect.stringContaining('original bytes'))
})

it.each(['jsonl', 'csv'] as const)('only notes that a %s export of plain text is for reading', async format => {
  const value = Buffer.from('Köln')
  const { preview, result } = await reimport(format, format, [
    { partition: 0, key: value, value, headers: [{ name: 'city', value }] },
  ])
  expect(preview).toMatchObject({ warnings: [], notes: [expect.stringContaining('exported for reading')] })
  expect(result).not.toHaveProperty('notes')
})

it('imports records as large as the topic allows', async () => {
  const { bench, connection, topics, path } = await openBench()
  await topics.create('large', 1, { 'max.message.bytes': '2000000' })
  writeFileSync(path, JSON.stringify({ valueBase64: Buffer.alloc(1_200_000).toString('base64') }))
  const importing = bench.stream('transfer.import', { connection, topic: 'large', format: 'raw', path }, signal)
  expect(await readLast(importing)).toMatchObject({ records: 1, done: true })
})

const parseJson = (bytes: Buffer): unknown => JSON.parse(bytes.toString())

it.each([
  ['avro', (bytes: Buffer): unknown => avroShop.fromBuffer(bytes.subarray(5)), { note: '', floor: null, area: 9, tags: [] }],
  ['protobuf', (bytes: Buffer): unknown => protoShop.toObject(protoShop.decode(bytes.subarray(6))), {}],
  ['json', (bytes: Buffer) => parseJson(bytes.subarray(5)), { note: '', floor: null }],
  ['plain', parseJson, { note: null, floor: null, area: null, tags: null }],
])('gives CSV cells the types of the %s topic', async (topic, decode, emptyFields) => {
  const { bench, connection, topics, path } = await openBench()
  await topics.create(topic, 1)
  if (topic === 'plain')
    await topics.write(topic, [{ partition: 0, key: null, value: Buffer.from(JSON.stringify(shop)), headers: [] }])
  writeFileSync(path, 'key,zip,note,floor,area,tags,\n1,80331,7,2,1.125,"[""a""]",\n1,20095,,,,,\n')
  const file = { connection, topic, format: 'csv', path, encode: topic !== 'plain' } as const
  const { problem, warnings, reading } = await bench.call('transfer.preview', file)
  expect({ problem, warnings }).toEqual({ problem: null, warnings: [] })
  await readLast(bench.stream('transfer.import', { ...file, reading }, signal))
  const imported = (await topics.read(topic)).slice(-2)
  const otherColumns = topic === 'plain' ? { key: 1, 'column 7': null } : {}
  expect(imported.map(it => decode(Buffer.from(it.value ?? [])))).toEqual([
    { ...otherColumns, ...shop },
    { ...otherColumns, zip: '20095', ...emptyFields },
  ])
  expect(toHex(imported[0]?.key ?? null)).toBe(topic === 'avro' ? '00000000040231' : '31')
})

it.each(['raw', 'jsonl', 'csv'] as const)('keeps the topics of a %s export apart, or else warns', async format => {
  const { bench, connection, topics, path } = await openBench()
  const [orders, payments, unrelated] = [`${format}.orders`, `${format}.payments`, `${format}.unrelated`]
  const toSample = (value: string, partition = 0) => ({ partition, key: null, value: Buffer.from(value), headers: [] })
  await Promise.all([topics.create(orders, 1), topics.create(payments, 3), topics.create(unrelated, 3)])
  await topics.write(orders, [toSample('o1'), toSample('o2')])
  // The topic of the orders has no partition 2.
  await topics.write(payments, [toSample('p1'), toSample('p2'), toSample('p3', 2)])
  await readLast(
    bench.stream('topicSet.export', { connection, topics: { kind: 'names', names: [orders, payments] }, format, path }, signal),
  )
  const file = { connection, format, path }

  const preview = await bench.call('transfer.preview', { ...file, topic: orders, isInteractive: true })
  expect(preview).toMatchObject({ problem: null, counts: { records: 2 }, topics: { isWhole: true, selected: orders } })
  expect(preview.topics?.counts.map(it => `${it.topic} ${it.records}`).toSorted()).toEqual([`${orders} 2`, `${payments} 3`])
  await readLast(bench.stream('transfer.import', { ...file, topic: orders, sourceTopic: orders }, signal))
  expect((await topics.read(orders)).map(it => Buffer.from(it.value ?? []).toString())).toEqual(['o1', 'o2', 'o1', 'o2'])
  const undecided = await bench.call('transfer.preview', { ...file, topic: unrelated, isInteractive: true })
  expect(undecided.topics).toEqual({ counts: preview.topics?.counts, isWhole: true })

  // Offsets that start again in the next topic are not out of order, so this is the only warning.
  const warnings = [expect.stringContaining('records of several topics')]
  const released = await bench.call('transfer.preview', { ...file, topic: unrelated })
  expect(released).toMatchObject({ warnings, counts: { records: 5 } })
  expect(released).not.toHaveProperty('topics')
  const result = await readLast(bench.stream('transfer.import', { ...file, topic: unrelated }, signal))
  expect(result).toMatchObject({ records: 5, notes: warnings })
})

it('does not take the first topic of a large file for its only one', async () => {
  const { bench, connection, topics, path } = await openBench()
  await topics.create('late', 1)
  const early = `${JSON.stringify({ topic: 'early', value: 'x'.repeat(500_000) })}\n`
  writeFileSync(path, `${early.repeat(72)}{"topic":"late","value":"v"}\n`)
  const request = { connection, topic: 'late', format: 'jsonl', path, isInteractive: true } as const
  const preview = await bench.call('transfer.preview', request)
  expect(preview.topics).toEqual({ counts: [{ topic: 'early', records: expect.any(Number) }], isWhole: false })
  const whole = await bench.call('transfer.preview', { ...request, readsAll: true })
  expect(whole).toMatchObject({ topics: { isWhole: true, selected: 'late' }, counts: { records: 1 } })
})
