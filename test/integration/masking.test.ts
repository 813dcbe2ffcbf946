import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import avro from 'avsc'
import protobuf from 'protobufjs'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { allowWrites } from '../../broker-core/client/write-guard.ts'
import { createTopics } from '../../broker-core/client/admin/topics.ts'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { partitionOfKey } from '../../broker-core/client/producer/partitioners.ts'
import { KafkaProducer } from '../../broker-core/client/producer/producer.ts'
import { compressionNames } from '../../broker-core/kafka/env/codec.ts'
import { readBatchHeader } from '../../broker-core/kafka/records/batch-header.ts'
import { batchesIn } from '../../broker-core/kafka/records/batch-iterator.ts'
import { openRecords } from '../../broker-core/kafka/records/record-reader.ts'
import type { InputOf } from '../../src-main/contract/contract.ts'
import { openBundle } from '../../src-main/transfer/slices/bundle/open-bundle.ts'
import { registryClient } from '../../src-main/connections/registry/client.ts'
import { readAllRecords } from '../helpers/clients/read-records.ts'
import { newDataFolder, removeDataFolder } from '../helpers/app/serve-process.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'
import { openLocalWorkbench, type LocalWorkbench } from '../helpers/app/workbench-in-process.ts'
import { runCli } from '../helpers/app/run-cli.ts'
import { listReadableFiles, moveDataDirectory } from '../helpers/system/platform.ts'

/** Every private value of the source has this word, and nothing else has. */
const canary = /canary/i
const folder = newDataFolder()
const overrides = {
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
}
let source: LocalWorkbench
let local: LocalWorkbench
let there: KafkaClient
let here: KafkaClient
let connection: string

const names = ['customer', 'email', 'note', 'city']
const avroSchema = { type: 'record', name: 'Order', fields: names.map(name => ({ name, type: 'string' })) }
const protoSchema = `syntax = "proto3"; message Order { ${names.map((name, at) => `string ${name} = ${at + 1};`).join(' ')} }`
const jsonSchema = '{"type":"object"}'
const avroType = avro.Type.forSchema(avroSchema as avro.Schema)
const protoType = protobuf.parse(protoSchema).root.lookupType('Order')
const framed = (id: number, ...parts: Uint8Array[]) => Buffer.concat([Uint8Array.of(0, 0, 0, 0, id), ...parts])
const json = (value: unknown) => Buffer.from(JSON.stringify(value))

const formats: Readonly<Record<string, (order: object) => Buffer>> = {
  json,
  connect: payload => json({ schema: { type: 'struct' }, payload }),
  avro: order => framed(1, avroType.toBuffer(order)),
  protobuf: order => framed(2, Uint8Array.of(0), protoType.encode(order).finish()),
  described: order => framed(3, json(order)),
}
const topics = Object.keys(formats)
const fields = ['key', 'value.customer', 'value.email', 'value.note', 'header.user']
const masking = { rules: fields.map(field => ({ field })) }
const flags = fields.flatMap(field => ['--mask', field])
const partitionsOf = (topic: string) => 2 + topics.indexOf(topic)

/** In each codec: four sound records, one cut short, one with an unknown schema, and one that is aborted. */
async function fill(topic: string, encode: (order: object) => Buffer): Promise<void> {
  const recordOf = (index: number, change = (bytes: Buffer) => bytes) => {
    const customer = `Canary-${index}`
    const value = change(encode({ customer, email: `canary${index}@shop.example`, note: 'a CANARY sings', city: 'Leeds' }))
    return { topic, key: Buffer.from(customer), value, headers: [{ key: 'user', value: Buffer.from(customer) }] }
  }
  for (const codec of compressionNames) {
    const producer = new KafkaProducer({ 'compression.type': codec, 'transactional.id': `filler-${topic}` }, there)
    await producer.initTransactions()
    producer.beginTransaction()
    const damaged = [recordOf(4, bytes => bytes.subarray(0, -2)), recordOf(5, bytes => framed(99, bytes))]
    await Promise.all([...[0, 1, 2, 3].map(index => recordOf(index)), ...damaged].map(record => producer.send(record)))
    await producer.commitTransaction()
    producer.beginTransaction()
    await producer.send(recordOf(6))
    await producer.abortTransaction()
    await producer.close()
  }
}

async function started(name: string): Promise<[LocalWorkbench, KafkaClient]> {
  const bench = await openLocalWorkbench(join(folder, name), { brokers: 1, port: 0, hasRegistry: true, overrides })
  await bench.start()
  return [bench, createClient({ bootstrap: bench.host.bootstrap, clientId: 'test' }, steadyEnv())]
}

beforeAll(async () => {
  ;[source, there] = await started('source')
  ;[local, here] = await started('local')
  await createTopics(
    there,
    topics.map(name => ({ name, partitions: partitionsOf(name) })),
  )
  await Promise.all(Object.entries(formats).map(([topic, encode]) => fill(topic, encode)))
  const registry = registryClient({ url: source.registryUrl ?? '', username: null, password: null, writeGuard: allowWrites })
  const schemas = {
    avro: ['AVRO', JSON.stringify(avroSchema)],
    protobuf: ['PROTOBUF', protoSchema],
    described: ['JSON', jsonSchema],
  }
  for (const [topic, [schemaType, schema]] of Object.entries(schemas))
    await registry.request(`/subjects/${topic}-value/versions`, { method: 'POST', body: { schemaType, schema } })
  const profile = {
    name: 'Production',
    bootstrap: source.host.bootstrap.split(','),
    readOnly: true,
    colour: null,
    security: null,
  }
  connection = (await local.call('connections.add', { ...profile, registry: { url: source.registryUrl ?? '', username: null } }))
    .id
}, 120_000)

afterAll(async () => {
  await Promise.all([there.close(), here.close()])
  await Promise.all([source.close(), local.close()])
  removeDataFolder(folder)
})

const latin1 = (bytes: Uint8Array | null) => Buffer.from(bytes ?? []).toString('latin1')

function unpacked(batches: Uint8Array): string {
  let text = ''
  for (let at = 0; at < batches.length; at += readBatchHeader(batches.subarray(at)).sizeBytes)
    text += latin1(openRecords(batches.subarray(at), 0, here.env.compression).bytes)
  return text
}

/** All bytes of a file, and those of its records after decompression. */
async function contentOf(path: string): Promise<string> {
  const bytes = readFileSync(path)
  if (/\d{20}\.log$/.test(path)) return latin1(bytes) + unpacked(bytes)
  if (!path.endsWith('.bundle')) return latin1(bytes)
  const slice = await openBundle(path)
  let text = latin1(bytes) + JSON.stringify(slice.contents)
  for (const { name, partitions } of slice.contents.topics)
    for (const partition of partitions.keys()) for await (const piece of slice.batchesOf(name, partition)) text += unpacked(piece)
  await slice.close()
  return text
}

async function filesWith(root: string, pattern: RegExp): Promise<string[]> {
  const found: string[] = []
  for (const path of listReadableFiles(root)) if (existsSync(path) && pattern.test(await contentOf(path))) found.push(path)
  return found
}

async function allOf<Item>(items: AsyncIterable<Item>, each?: (item: Item) => void): Promise<Item[]> {
  const all: Item[] = []
  for await (const item of items) {
    all.push(item)
    each?.(item)
  }
  return all
}

const never = new AbortController().signal
const take = (wish: Partial<InputOf<'slices.take'>>) =>
  local.stream('slices.take', { connection, topics, masking, target: { kind: 'local' }, ...wish }, never)

const command = (words: readonly string[], environment: Readonly<Record<string, string>> = {}) =>
  runCli([...words, '-b', source.host.bootstrap], '', {
    environment: name => ({ ...moveDataDirectory(local.folder).env, ...environment })[name],
  })

async function recordsOf(topic: string, partitions: number) {
  const read = (partition: number) => readAllRecords(here, { topic, partition, offset: 0, isolation: 'read_uncommitted' })
  const all = await Promise.all(Array.from({ length: partitions }, (_, partition) => read(partition)))
  return all.flatMap((records, partition) => records.flatMap(it => (it.headers.length > 0 ? [{ ...it, partition }] : [])))
}

const codecs = compressionNames.length

describe('masked data', () => {
  it('is searched in a way that finds the originals of every codec', async () => {
    const path = join(folder, 'plain.bundle')
    await allOf(take({ topics: ['avro'], masking: null, target: { kind: 'bundle', path } }))
    expect((await contentOf(path)).match(/a CANARY sings/g)?.length).toBeGreaterThanOrEqual(7 * codecs)
    expect((await filesWith(source.folder, canary)).length).toBeGreaterThanOrEqual(topics.length)
  })

  it('leaves no original in a bundle, in the staging folder, or anywhere in the local cluster', async () => {
    const staged: string[] = []
    await allOf(take({ target: { kind: 'bundle', path: 'masked.bundle' } }))
    const progress = await allOf(take({}), () => {
      const files = listReadableFiles(local.folder).filter(path => path.includes('staging'))
      staged.push(...files.map(path => latin1(readFileSync(path))))
    })
    const report = progress.at(-1)?.report
    expect(report).toMatchObject({ masked: fields, topics: topics.map(name => ({ name, records: 7 * codecs })) })
    expect(report?.leftOut).toEqual([])
    expect(staged.join('')).toContain('example.invalid')
    expect(staged.join('') + JSON.stringify([report, local.complaints])).not.toMatch(canary)
    expect(await filesWith(local.folder, canary)).toEqual([])
    expect((await filesWith(local.folder, /Leeds/)).length).toBeGreaterThan(topics.length)

    const secretFile = join(local.folder, 'masking-secret')
    const secret = new RegExp(readFileSync(secretFile, 'utf8').trim())
    expect(await filesWith(local.folder, secret)).toEqual([secretFile])
    expect(JSON.stringify(progress)).not.toMatch(secret)
    if (process.platform !== 'win32') expect(statSync(secretFile).mode & 0o777).toBe(0o600)
  })

  it('has the same customers in keys, values and headers of all topics, each in its partition', async () => {
    const customers = new Set<string>()
    for (const topic of topics)
      for (const { key, value, headers, partition } of await recordsOf(topic, partitionsOf(topic))) {
        customers.add(latin1(key))
        expect(partitionOfKey(key as Uint8Array, partitionsOf(topic))).toBe(partition)
        expect(latin1(headers[0]?.value ?? null)).toBe(latin1(key))
        if (latin1(value).includes('Leeds')) expect(latin1(value)).toContain(latin1(key))
      }
    expect(customers.size).toBe(7)
  })

  it('has no real timestamp when it is anonymized, not even in a transaction marker', async () => {
    const readTimestamps = async (name: string, given: InputOf<'slices.take'>['masking']) => {
      const path = join(folder, name)
      await allOf(take({ topics: ['json'], masking: given, target: { kind: 'bundle', path } }))
      const slice = await openBundle(path)
      const batches = (await allOf(slice.batchesOf('json', 0))).flatMap(piece => [...batchesIn(piece)])
      await slice.close()
      return batches.map(it => readBatchHeader(it)).flatMap(it => [it.baseTimestampMs, it.maxTimestampMs])
    }
    const originals = await readTimestamps('real.bundle', null)
    const shifted = await readTimestamps('shifted.bundle', { anonymize: true })
    const shifts = new Set(shifted.map((timeMs, at) => (originals[at] ?? 0) - timeMs))
    expect([...shifts].map(shiftMs => shiftMs > 30 * 86_400_000)).toEqual([true])
  })

  it('is refused, with nothing written, if a rule matches nothing', async () => {
    const refused = (rules: { field: string; topic?: string }[]) =>
      allOf(take({ masking: { rules }, topics: ['json'], target: { kind: 'local', names: { json: 'typo' } } }))
    await expect(refused([{ field: 'key' }, { field: 'value.emial' }])).rejects.toThrow('no record has the field value.emial')
    await expect(refused([{ field: 'key' }, { field: 'value.email', topic: 'jsno' }])).rejects.toThrow(
      'jsno, which does not exist',
    )
    await expect(refused([{ field: 'value.email', topic: 'avro' }])).rejects.toThrow('no masking rule applies to json')
    expect(await command(['copy', 'json', '--to-topic', 'typo', '--create', '--mask', 'value.emial'])).toMatchObject({
      status: 1,
    })
    for (const client of [here, there]) expect((await client.refresh(null)).topics.has('typo')).toBe(false)
    expect(await filesWith(local.folder, canary)).toEqual([])
  })

  it('is proposed from the chosen span, whose fields the newest records may lack', async () => {
    await createTopics(there, [{ name: 'changed', partitions: 1 }])
    const producer = new KafkaProducer({}, there)
    const valueAt = (offset: number) => json(offset >= 500 && offset < 510 ? { email: 'ada@shop.example' } : { total: 1 })
    await Promise.all(Array.from({ length: 1_500 }, (_, offset) => producer.send({ topic: 'changed', value: valueAt(offset) })))
    const span = { kind: 'offsets', first: 490, last: 520 } as const
    const { fields: found } = await local.call('masking.propose', { connection, topic: 'changed', span })
    expect(found.filter(it => it.privateBecause !== null).map(it => it.field)).toEqual(['value.email'])
    const words = ['--offsets', '490..520', '--mask-proposed', '--out', join(local.folder, 'changed.bundle')]
    expect((await command(['slice', '--topic', 'changed', ...words])).stdout).toContain('value.email')
  })

  it('is copied as the preview showed it', async () => {
    const { fields: found, unread } = await local.call('masking.propose', { connection, topic: 'protobuf' })
    expect(found.filter(it => it.privateBecause !== null).map(it => it.field)).toEqual(fields)
    expect(unread).toHaveLength(2)
    const preview = await local.call('masking.preview', { connection, topic: 'protobuf', masking, records: 20 })
    const keys = preview.records.map(it => it.fields[0]?.after)
    const to = { connection: 'local', topic: 'copied' }
    const progress = await allOf(
      local.stream(
        'transfer.copy',
        { connection, topic: 'protobuf', to, createsTopic: true, masking: { ...masking, unmaskable: 'skip' } },
        never,
      ),
    )
    expect(progress.at(-1)).toMatchObject({
      done: true,
      records: 4 * codecs,
      leftOut: [{ records: codecs }, { records: codecs }],
    })
    for (const { key } of await recordsOf('copied', partitionsOf('protobuf'))) expect(keys).toContain(latin1(key))
    expect(await filesWith(local.folder, canary)).toEqual([])
  })

  it('works in the CLI too, with the same pseudonyms for the same secret', async () => {
    const [rules, secretFile] = [join(folder, 'rules.json'), join(folder, 'team-secret')]
    expect((await command(['mask', 'avro', '--out', rules])).stdout).toMatch(/value\.email .* its name suggests an email address/)
    const emailsIn = async (name: string, words: readonly string[], environment = {}) => {
      const out = join(local.folder, `${name}.bundle`)
      expect(await command(['slice', '--topic', 'avro', '--out', out, ...words], environment)).toMatchObject({ status: 0 })
      return new Set((await contentOf(out)).match(/[a-z]{15}@example\.invalid/g))
    }
    writeFileSync(secretFile, '\uFEFFwhat the whole team knows\r\n')
    const shared = await emailsIn('a', flags, { BROKERBENCH_MASKING_SECRET: 'what the whole team knows' })
    expect(shared.size).toBe(5)
    expect(await emailsIn('b', ['--mask-file', rules], { BROKERBENCH_MASKING_SECRET_FILE: secretFile })).toEqual(shared)
    expect(await emailsIn('c', ['--mask-proposed'])).not.toEqual(shared)
    expect((await command(['mask', 'avro', ...flags], { BROKERBENCH_MASKING_SECRET: 'short' })).stderr).toContain('fewer than 16')
    const copied = await command([
      'copy',
      'json',
      '--to-bootstrap-server',
      local.host.bootstrap,
      '--to-topic',
      'again',
      '--create',
      '--unmaskable=skip',
      ...flags,
    ])
    expect(copied).toMatchObject({ status: 0, stdout: expect.stringContaining(`Copied ${4 * codecs} records`) })
    expect(await filesWith(local.folder, canary)).toEqual([])
  })
})
