import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { encode as toMessagePack } from '@msgpack/msgpack'
import avro from 'avsc'
import * as fc from 'fast-check'
import protobuf from 'protobufjs'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { CsvParser } from '../../src-main/shared/csv/csv-parser.ts'
import { type InProcessCluster, startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { mockRegistry } from '../helpers/fakes/mock-registry.ts'
import type { Sample } from '../helpers/data/recorded-dead-letters.ts'
import { readRecording, rows } from '../helpers/checks/serializers/table.ts'
import { createTopicClient } from '../helpers/clients/topic-client.ts'
import { runCli } from '../helpers/app/run-cli.ts'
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
  const flags = ['--bootstrap-server', bootstrap, '--registry', url]
  return { bench, connection, topics: createTopicClient(bootstrap), path: join(bench.folder, 'records'), flags }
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
  // Protobuf allows the fields in any order.
  fc.constant(frame(2, Buffer.from('001201620a0161', 'hex'))),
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
  const target = { connection, topic: `${topic}-restored`, format, path, encode: false }
  await Promise.all([topics.create(topic, 3), topics.create(target.topic, 3)])
  await topics.write(topic, samples)
  await readLast(bench.stream('transfer.export', { ...target, topic }, signal))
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

const toInteger = (bytes: number) => (number: number) => Buffer.from(number.toString(16).padStart(bytes * 2, '0'), 'hex')
const fromText = (texts: fc.Arbitrary<string>, charset: BufferEncoding = 'utf8') => texts.map(it => Buffer.from(it, charset))
const ids = fromText(fc.nat(50).map(id => `A-${id}`))
const json = fromText(shops.map(it => JSON.stringify(it)))
const windowStart = toInteger(8)(1_700_000_040_000)

/** The keys and values of topics that have one format, which is detected from a sample. */
const ordinaryTopics: Record<string, readonly [key: fc.Arbitrary<Uint8Array>, value: fc.Arbitrary<Uint8Array>]> = {
  json: [fc.nat().map(toInteger(8)), json],
  indented: [fc.nat().map(toInteger(4)), fromText(shops.map(it => JSON.stringify(it, null, 2)))],
  files: [
    fc.uuid({ version: 4 }).map(it => Buffer.from(it.replaceAll('-', ''), 'hex')),
    fc.uint8Array({ minLength: 40, maxLength: 90 }),
  ],
  latin1: [
    ids,
    fromText(
      fc.nat().map(it => `Grüße aus Köln ${it}`),
      'latin1',
    ),
  ],
  msgpack: [ids, shops.map(it => toMessagePack(it))],
  gzip: [ids, json.map(it => gzipSync(it))],
  windowed: [ids.map(it => Buffer.concat([it, windowStart])), fc.nat().map(toInteger(8))],
  avro: [ids.map(it => frame(4, [it.length * 2, ...it])), shops.map(it => frame(1, avroShop.toBuffer(it)))],
  protobuf: [ids, shops.map(it => frame(2, [0, ...protoShop.encode({ ...it, note: `${it.note}.` }).finish()]))],
  'json-schema': [
    ids,
    shops.chain(it => fc.constantFrom(0, 1).map(spaces => frame(3, Buffer.from(JSON.stringify(it, null, spaces))))),
  ],
}

/** Removes the record that starts in a line of the file, and returns its index. */
function removeRecord(path: string, format: string, line: number): number {
  const content = readFileSync(path, 'utf8')
  const isTable = format === 'csv'
  const rows = content.split(isTable ? /(?<=\n)(?=0,\d+,\d{4}-)/ : /(?<=\n)/)
  const index = isTable ? [...new CsvParser(',').take(content)].findIndex(row => row.number === line) : line - 1
  expect(rows[index]).toBeDefined()
  writeFileSync(path, rows.toSpliced(index, 1).join(''))
  return isTable ? index - 1 : index
}

/** Prints a topic and imports it again. Each line that is rejected is removed, and the import is repeated. */
async function printAndImport(topic: string, format: 'editable' | 'browse' | 'jsonl' | 'csv', samples: readonly Sample[]) {
  const { bench, connection, topics, flags } = await openBench()
  // An export is named after its topic, which tells the import whose schema ids to expect.
  const path = join(bench.folder, 'avro-protobuf-json.export')
  const target = { connection, topic: `${topic}-restored`, format: format === 'csv' ? 'csv' : 'jsonl', path } as const
  await Promise.all([topics.create(topic, 1), topics.create(target.topic, 1)])
  let kept = samples.map(it => ({ ...it, partition: 0 }))
  await topics.write(topic, kept)
  const style = format === 'editable' ? '--editable' : '--json'
  if (format === 'jsonl' || format === 'csv') await readLast(bench.stream('transfer.export', { ...target, topic }, signal))
  else writeFileSync(path, (await runCli(['browse', topic, '--from', 'earliest', style, ...flags])).stdout)
  const rejections: string[] = []
  while (kept.length > 0) {
    const rejection = await readLast(bench.stream('transfer.import', target, signal)).then(() => undefined, String)
    if (rejection === undefined) break
    rejections.push(rejection)
    kept = kept.toSpliced(removeRecord(path, format, Number(/\bline (\d+)/.exec(rejection)?.[1])), 1)
  }
  expect((await topics.read(target.topic)).map(toComparable)).toEqual(kept.map(toComparable))
  return rejections
}

describe.each(['editable', 'browse', 'jsonl', 'csv'] as const)('the unedited lines of %s', format => {
  it('restore a mix of any records', async () => {
    const samples = fc.sample(records, { seed: 2, numRuns: 100 })
    const rejections = await printAndImport(`mix.${format}`, format, samples)
    const reordered = rejections.filter(it => it.includes('does not give its original bytes'))
    const invalid = rejections.filter(it => /does not match its JSON schema|has schema ID/.test(it))
    const lossy = rejections.filter(it => it.includes('lacks the bytes'))
    expect(reordered.length).toBeGreaterThan(0)
    expect(rejections).toHaveLength(reordered.length + invalid.length + lossy.length)
    expect(rejections.length).toBeLessThan(samples.length / 2)
  })

  it.each(Object.entries(ordinaryTopics))(
    'restore a topic of %s, unless its text cannot be encoded',
    async (name, [key, value]) => {
      const header = fc.record({
        name: fc.constantFrom('trace', 'retries'),
        value: fc.option(fc.oneof(ids, fc.nat().map(toInteger(4)))),
      })
      const topicRecords = fc.record({
        partition: fc.constant(0),
        key,
        value: fc.option(value),
        headers: fc.array(header, { maxLength: 3 }),
      })
      const isLossy = name === 'windowed' && format !== 'editable'
      const rejections = await printAndImport(
        `${name}.${format}`,
        format,
        fc.sample(topicRecords, { seed: 3, numRuns: isLossy ? 12 : 60 }),
      )
      expect(rejections.filter(it => !it.includes('browse --editable'))).toEqual([])
      if (!isLossy) expect(rejections).toEqual([])
    },
  )
})

it('encodes an edited line with the schema that it names', async () => {
  const { topics, path, flags } = await openBench()
  await topics.create('edited', 1)
  const toSample = (id: number, note: string) => {
    return { partition: 0, key: toInteger(8)(id), value: frame(1, avroShop.toBuffer({ ...shop, note })), headers: [] }
  }
  await topics.write('edited', [toSample(682, 'EURO')])
  const { stdout } = await runCli(['browse', 'edited', '--json', ...flags])
  writeFileSync(path, stdout.replace('EURO', 'NOK').replace('"key":"682"', '"key":"683"'))
  expect(await runCli(['import', path, '--topic', 'edited', '--format', 'jsonl', ...flags])).toMatchObject({
    status: 0,
  })
  expect((await topics.read('edited')).map(toComparable)[1]).toEqual(toComparable(toSample(683, 'NOK')))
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
  const file = { connection, topic, format: 'csv', path } as const
  const { problem, warnings, reading } = await bench.call('transfer.preview', file)
  expect({ problem, warnings }).toEqual({ problem: null, warnings: [] })
  await readLast(bench.stream('transfer.import', { ...file, reading }, signal))
  const imported = (await topics.read(topic)).slice(-2)
  const otherColumns = topic === 'plain' ? { key: 1 } : {}
  expect(imported.map(it => decode(Buffer.from(it.value ?? [])))).toEqual([
    { ...otherColumns, ...shop },
    { ...otherColumns, zip: '20095', ...emptyFields },
  ])
  expect(toHex(imported[0]?.key ?? null)).toBe(topic === 'avro' ? '00000000040231' : '31')
})

it.each(['raw', 'jsonl', 'csv'] as const)('keeps the topics of a %s export apart, unless all are chosen', async format => {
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
  await readLast(bench.stream('transfer.import', { ...file, topic: orders }, signal))
  expect((await topics.read(orders)).map(it => Buffer.from(it.value ?? []).toString())).toEqual(['o1', 'o2', 'o1', 'o2'])
  const undecided = await bench.call('transfer.preview', { ...file, topic: unrelated, isInteractive: true })
  expect(undecided.topics).toEqual({ counts: preview.topics?.counts, isWhole: true })

  const importAll = (sourceTopic?: null) =>
    readLast(bench.stream('transfer.import', { ...file, topic: unrelated, sourceTopic }, signal))
  await expect(importAll()).rejects.toThrow(`but none of “${unrelated}”`)
  // Offsets that start again in the next topic are not out of order, so there is no note.
  const result = await importAll(null)
  expect([result?.records, result?.notes]).toEqual([5, undefined])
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

it('asks about a guessed format in the dialog, and does not announce skipping what the import would write', async () => {
  const { bench, connection, topics, path } = await openBench()
  await topics.create('guessed', 1)
  const toSample = (id: number) => ({ partition: 0, key: null, value: Buffer.from(`{"id":${id}}`), headers: [] })
  await topics.write(
    'guessed',
    Array.from({ length: 30 }, (_, id) => toSample(id)),
  )
  writeFileSync(path, '{"id":\n')
  const request = { connection, topic: 'guessed', format: 'text', path, skipsRefused: true } as const
  const preview = await bench.call('transfer.preview', { ...request, isInteractive: true })
  expect(preview.failure?.rejection).toEqual({ code: 'format-guess', canConfirm: true })
  expect(await readLast(bench.stream('transfer.import', request, signal))).toMatchObject({ records: 1 })
})

describe('browse --editable, edited by a tool that rounds numbers', () => {
  const id = 1234567890123456789n
  const fields = [
    { name: 'id', type: 'long' },
    { name: 'amount', type: { type: 'bytes', logicalType: 'decimal', precision: 30, scale: 2 } },
    { name: 'rate', type: ['long', 'double'] },
    { name: 'tags', type: { type: 'map', values: 'bytes' } },
    { name: 'currency', type: 'string' },
  ]
  const toAvro = (all: readonly object[]) => JSON.stringify({ type: 'record', name: 'Payment', fields: all })
  const toProto = (more: string) => `syntax = "proto3"; message Payment { int64 id = 1; string currency = 2; ${more} }`
  const toText = (text: string) => [text.length * 2, ...Buffer.from(text)]
  // The map has a block with its size in bytes, and Protobuf has the unknown field 9 first. Our encoders write both differently.
  const toAvroPayload = (map: string) => (currency: string) => [
    ...Buffer.from(['aa84ccde8fbd88a222', '10112210f47de98116', '02000000000000f03f', map, '00'].join(''), 'hex'),
    ...toText(currency),
  ]
  const toProtoPayload = (isReordered: boolean) => (currency: string) => {
    const known = [0x08, ...Buffer.from('9582a6efc79e849111', 'hex'), 0x12, currency.length, ...Buffer.from(currency)]
    const unknown = [0x48, ...Buffer.from('9582a6efc79e849111', 'hex')]
    return [0, ...(isReordered ? [...unknown, ...known] : [...known, ...unknown])]
  }
  const toJsonPayload = (currency: string) => Buffer.from(`{"id":${id},"total":1.10,"rate":1e2,"currency":"${currency}"}`)
  const formats = [
    {
      schemaType: 'AVRO',
      versions: [toAvro(fields), toAvro([...fields, { name: 'fee', type: 'int', default: 0 }])],
      original: toAvroPayload('0108026102ff'),
      encoded: toAvroPayload('02026102ff'),
    },
    {
      schemaType: 'PROTOBUF',
      versions: [toProto(''), toProto('int32 fee = 3;')],
      original: toProtoPayload(true),
      encoded: toProtoPayload(false),
    },
    { schemaType: 'JSON', versions: ['{"type":"object"}', '{}'], original: toJsonPayload, encoded: toJsonPayload },
  ] as const

  let otherCluster: InProcessCluster
  beforeAll(async () => {
    otherCluster = await startCluster({ brokers: 1 })
  })
  afterAll(() => otherCluster.close())

  it.each(formats)(
    'keeps the schema and the other values of $schemaType',
    async ({ schemaType, versions, original, encoded }) => {
      const topic = `piped-${schemaType}`
      const open = async ({ bootstrap }: InProcessCluster, ids: readonly number[]) => {
        const address = `127.0.0.1:${bootstrap[0]?.port}`
        const subject = `${topic}-value`
        const { url } = await mockRegistry(
          ids.map((id, at) => ({ id, subject, version: at + 1, schemaType, schema: versions[at] as string })),
        )
        return { topics: createTopicClient(address), flags: ['--bootstrap-server', address, '--registry', url] }
      }
      // In the other registry, the record's id is that of the newer version.
      const [own, other, withoutSchema] = await Promise.all([
        open(cluster, [1, 2]),
        open(otherCluster, [7, 1]),
        open(otherCluster, []),
      ])
      const headers = [Buffer.from(`{"id":${id}}`), toInteger(8)(682), null].map(value => ({ name: 'h', value }))
      const toSample = (value: Uint8Array) => ({ partition: 0, key: Buffer.from(`{"id": ${id}}`), value, headers })
      await Promise.all([own.topics.create(topic, 1), other.topics.create(topic, 1)])
      await own.topics.write(topic, [toSample(frame(1, original('EURO')))])
      const printed = (await runCli(['browse', topic, '--editable', ...own.flags])).stdout
      const line = printed.replace('"value":"lossy",', '')
      const parsed = JSON.parse(line) as { value: object }
      const edited = JSON.stringify({ ...parsed, value: { ...parsed.value, currency: 'EUR' } }, null, 2)
      const produce = async (input: string, { topics, flags }: typeof own) => {
        const { status, stderr } = await runCli(['produce', topic, ...flags], input)
        return status === 0 ? (await topics.read(topic)).map(toComparable).at(-1) : stderr
      }
      const expected = (schemaId: number, payload: Iterable<number>) => toComparable(toSample(frame(schemaId, payload)))
      if (schemaType !== 'JSON') expect(await produce(printed, own)).toMatch(/^(?![^]*--no-encode)[^]*delete .decodedAs.value/)
      expect(await produce(line, own)).toEqual(expected(1, encoded('EURO')))
      expect(await produce(edited, own)).toEqual(expected(1, encoded('EUR')))
      const schemaMissing = await produce(line, withoutSchema)
      expect(schemaMissing).toMatch(new RegExp(`Register it as ${topic}-value.*"schemaType":"${schemaType}"`))
      expect(schemaMissing).not.toMatch(/--no-encode|brokerbench copy/)
      expect(await produce(edited, other)).toEqual(expected(7, encoded('EUR')))
      expect(await produce(line, other)).toEqual(expected(7, encoded('EURO')))
      // The JSON schema accepts any field.
      if (schemaType === 'JSON') return
      const withNewField = JSON.stringify({ ...parsed, value: { ...parsed.value, fee: 1 } })
      const versionTooOld = await produce(withNewField, own)
      expect(versionTooOld).toMatch(new RegExp(`older version of ${topic}-value.*\nAdd --subject`))
      expect(versionTooOld).not.toContain('--no-encode')
      expect(await runCli(['produce', topic, ...own.flags, '--subject', `${topic}-value`], withNewField)).toMatchObject({
        status: 0,
      })
    },
  )

  it('lets --key and --subject replace the lossy parts of a line', async () => {
    const [{ versions, original, encoded }] = formats
    const open = async (keyId: number, valueId: number) => {
      const { url } = await mockRegistry([
        { id: keyId, subject: 'replaced-key', version: 1, schema: '{"type":"array","items":"string"}' },
        { id: valueId, subject: 'replaced-value', version: 1, schema: versions[0] },
      ])
      return ['--registry', url]
    }
    const [own, other] = [cluster, otherCluster].map(it => `127.0.0.1:${it.bootstrap[0]?.port}`) as [string, string]
    const [source, target] = [createTopicClient(own), createTopicClient(other)]
    await Promise.all([source.create('replaced', 1), target.create('replaced', 1)])
    // The key's block has its size in bytes, which the text does not show.
    const key = frame(1, [1, 4, ...toText('a'), 0])
    await source.write('replaced', [{ partition: 0, key, value: frame(2, original('EURO')), headers: [] }])
    const { stdout } = await runCli(['browse', 'replaced', '--editable', '-b', own, ...(await open(1, 2))])
    const produce = async (...flags: string[]) =>
      (await runCli(['produce', 'replaced', '-b', other, ...(await open(8, 9)), ...flags], stdout)).stderr
    expect([await produce('--key', '["b"]'), await produce('--subject', 'replaced-value')]).toEqual(['', ''])
    const toExpected = (text: string) =>
      toComparable({ partition: 0, key: frame(8, [2, ...toText(text), 0]), value: frame(9, encoded('EURO')), headers: [] })
    expect((await target.read('replaced')).map(toComparable)).toEqual(['b', 'a'].map(toExpected))
  })
})

it('adds the headers to the lines of browse, so that each can be told from the next', async () => {
  const { topics, flags } = await openBench()
  const headers = Object.entries({
    trace: Buffer.from('00-ab'),
    error: Buffer.from('no "id"\nat x=1'),
    offset: toInteger(8)(682),
    missing: null,
    word: Buffer.from('null'),
    blob: Buffer.alloc(21, '00ff80', 'hex'),
  }).map(([name, value]) => ({ name, value }))
  await topics.create('with-headers', 1)
  const record = { partition: 0, key: null, value: Buffer.from('v') }
  await topics.write('with-headers', [
    { ...record, headers },
    { ...record, headers: [] },
  ])
  const { stdout } = await runCli(['browse', 'with-headers', '--headers', ...flags])
  expect(stdout.split('\n').map(line => line.split('  null  ')[1])).toEqual([
    String.raw`v  headers: trace=00-ab error="no \"id\"\nat x=1" offset=682 missing=null word="null" blob=0x00ff8000ff8000ff8000ff8000ff8000… "................…" (21 bytes)`,
    'v',
    undefined,
  ])
})
