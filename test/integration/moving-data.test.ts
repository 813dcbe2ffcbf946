import { join } from 'node:path'
import * as fc from 'fast-check'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../broker-core/client/producer/producer.ts'
import { readAllRecords } from '../helpers/clients/read-records.ts'
import { newDataFolder, removeDataFolder } from '../helpers/app/serve-process.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'
import { type LocalWorkbench, openLocalWorkbench } from '../helpers/app/workbench-in-process.ts'

interface Cluster {
  readonly bench: LocalWorkbench
  readonly client: KafkaClient
}

const folder = newDataFolder()
const never = new AbortController().signal
let source: Cluster
let target: Cluster
/** The target's connection to the source. */
let connection: string

async function startCluster(name: string): Promise<Cluster> {
  const bench = await openLocalWorkbench(join(folder, name), { brokers: 1, port: 0, hasRegistry: true })
  await bench.start()
  await vi.waitFor(async () => expect((await fetch(`${bench.registryUrl}/subjects`)).ok).toBe(true), 30_000)
  const client = createClient({ bootstrap: bench.host.bootstrap, clientId: 'test' }, steadyEnv({ write: () => undefined }))
  return { bench, client }
}

beforeAll(async () => {
  ;[source, target] = await Promise.all([startCluster('source'), startCluster('target')])
  const { host, registryUrl = '' } = source.bench
  const settings = { name: 'source', bootstrap: [host.bootstrap], readOnly: true, registry: { url: registryUrl } }
  connection = (await target.bench.call('connections.add', settings)).id
})

afterAll(async () => {
  for (const { bench, client } of [source, target]) await client.close().then(() => bench.close())
  removeDataFolder(folder)
})

interface Schema {
  readonly schema: string
  readonly schemaType?: string
}

async function register({ bench }: Cluster, subject: string, schema: Schema): Promise<number> {
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(schema) }
  return ((await (await fetch(`${bench.registryUrl}/subjects/${subject}/versions`, request)).json()) as { id: number }).id
}

const avro = (schema: object): Schema => ({ schema: JSON.stringify(schema) })
const fixed = (name: string, size: number) => ({ type: 'fixed', name, size })
const framed = (id: number, payload: Uint8Array) => Uint8Array.of(0, 0, 0, 0, id, ...payload)
const bytesOfSize = (size: number) => fc.uint8Array({ minLength: size, maxLength: size })

/** Schemas of other topics, which accept many arbitrary bytes. */
const bystanders = (name: string): Record<string, Schema> => ({
  [`${name}-ids-key`]: avro({ type: 'record', name, fields: [{ name: 'id', type: 'long' }] }),
  [`${name}-codes-key`]: avro(fixed(`${name}Key`, 3)),
  [`${name}-blobs-value`]: avro({ type: 'bytes', title: name }),
  [`${name}-json-value`]: { schemaType: 'JSON', schema: JSON.stringify({ title: name }) },
  [`${name}.Event`]: { schemaType: 'PROTOBUF', schema: `syntax = "proto3"; package ${name}; message Event { int32 id = 1; }` },
})

const orderSchema = (name: string) => {
  const fields = [
    { name: 'id', type: fixed('Id', 20) },
    { name: 'quantity', type: 'int' },
  ]
  return avro({ type: 'record', name, fields })
}
const orderPayload = bytesOfSize(20).map(id => Uint8Array.of(...id, 1))

/** The values of one topic for each way of naming subjects. A `fixed` of 3 bytes matches any 64-bit key with its id. */
const topicsFor = (name: string) => [
  { topic: `${name}-by-topic`, subject: `${name}-by-topic-value`, schema: avro(fixed(name, 3)), payload: bytesOfSize(3) },
  { topic: `${name}-by-record`, subject: `${name}.Order`, schema: orderSchema(`${name}.Order`), payload: orderPayload },
  { topic: `${name}-dlt`, subject: `${name}-orders-value`, schema: orderSchema(`${name}.Failed`), payload: orderPayload },
]

/** Arbitrary bytes, most of which begin like one of the ids. Long ones end with 0xff, so that they are never a real order. */
function lookAlikes(ids: readonly number[]) {
  const short = fc.constantFrom(0, 1, 3, 3, 3, 11, 19).chain(bytesOfSize)
  const long = fc.uint8Array({ minLength: 20, maxLength: 40 }).map(bytes => Uint8Array.of(...bytes, 0xff))
  const withId = fc.tuple(fc.constantFrom(0, 250, ...ids), fc.oneof(short, short, long)).map(([id, rest]) => framed(id, rest))
  return fc.oneof(fc.constant(null), fc.uint8Array(), { arbitrary: withId, weight: 8 })
}

/** Each record is a function of the id that its value's schema has in a cluster. */
function recordsOf(ids: readonly number[], ownId: number, payload: fc.Arbitrary<Uint8Array>) {
  const names = fc.oneof(fc.string({ unit: 'binary' }), fc.constantFrom('schema_id', 'x__value_schema_id', '\uFEFFmarked'))
  const record = fc.record({
    key: lookAlikes(ids),
    headers: fc.array(fc.record({ key: names, value: lookAlikes(ids) }), { maxLength: 3 }),
    kind: fc.constantFrom('unframed', 'framed', 'header'),
    // A payload of the schema's size would be a real value.
    other: lookAlikes(ids).filter(bytes => bytes?.length !== 8 || bytes[4] !== ownId),
    payload,
  })
  return record.map(({ key, headers, kind, other, payload }) => (id: number) => {
    if (kind === 'unframed') return { key, headers, value: other }
    if (kind === 'framed') return { key, headers, value: framed(id, payload) }
    const idHeader = { key: '__value_schema_id', value: framed(id, Uint8Array.of()) }
    return { key, headers: [...headers, idHeader], value: framed(ownId, payload) }
  })
}

type Bytes = Uint8Array | null
const hex = (bytes: Bytes) => bytes && Buffer.from(bytes).toString('hex')
const inHex = (record: { key: Bytes; value: Bytes; headers: readonly { key: string; value: Bytes }[] }) =>
  JSON.stringify([hex(record.key), hex(record.value), ...record.headers.map(header => [header.key, hex(header.value)])])

async function fillSource(name: string) {
  const topics = topicsFor(name)
  const ids: number[] = []
  for (const { subject, schema } of topics) ids.push(await register(source, subject, schema))
  for (const [subject, schema] of Object.entries(bystanders(name))) ids.push(await register(source, subject, schema))
  const filled = topics.map((it, index) => {
    const id = ids[index] as number
    return { ...it, id, records: fc.sample(recordsOf(ids, id, it.payload), 250) }
  })
  const producer = new KafkaProducer({}, source.client)
  for (const { topic, id, records } of filled) {
    await source.bench.call('topics.create', { connection: 'local', topic, partitions: 1, replicationFactor: 1 })
    await Promise.all(records.map(record => producer.send({ topic, ...record(id) })))
  }
  await producer.close()
  return filled
}

async function drain(stream: AsyncIterable<unknown>): Promise<void> {
  for await (const _ of stream);
}

/** Moves the topics to the target in all three ways, as `slice.TOPIC`, `bundle.TOPIC` and `copy.TOPIC`. */
async function moveToTarget(topics: string[]): Promise<void> {
  const { bench } = target
  const namesFor = (way: string) => Object.fromEntries(topics.map(topic => [topic, `${way}.${topic}`]))
  const path = join(folder, `${topics[0]}.bundle`)
  await drain(bench.stream('slices.take', { connection, topics, target: { kind: 'local', names: namesFor('slice') } }, never))
  await drain(bench.stream('slices.take', { connection, topics, target: { kind: 'bundle', path } }, never))
  await drain(bench.stream('slices.open', { path, names: namesFor('bundle') }, never))
  for (const topic of topics) {
    const to = { connection: 'local', topic: `copy.${topic}` }
    await drain(bench.stream('transfer.copy', { connection, topic, to, createsTopic: true, run: topic }, never))
  }
}

async function schemaNameInTarget(id: number): Promise<unknown> {
  const { schema } = (await (await fetch(`${target.bench.registryUrl}/schemas/ids/${id}`)).json()) as Schema
  return (JSON.parse(schema) as { name: string }).name.split('.').at(-1)
}

it.each([
  { name: 'free', takenIds: 0 },
  { name: 'taken', takenIds: 20 },
])('copy, slice and bundle change nothing but real schema ids when those are $name', async ({ name, takenIds }) => {
  for (let index = 0; index < takenIds; index++) await register(target, `local${index}`, avro(fixed(`Local${index}`, 1)))
  const filled = await fillSource(name)
  await moveToTarget(filled.map(it => it.topic))

  for (const { topic, id, schema, records } of filled)
    for (const way of ['slice', 'bundle', 'copy']) {
      const moved = await readAllRecords(target.client, { topic: `${way}.${topic}`, partition: 0, offset: 0 })
      const localId = moved.flatMap(it => it.headers).find(it => it.key === '__value_schema_id')?.value?.[4] ?? 0
      expect(localId === id, `the id in ${way}.${topic}`).toBe(takenIds === 0)
      expect(schema.schema).toContain(`${String(await schemaNameInTarget(localId))}"`)
      const actual = moved.map(inHex)
      expect(actual).toHaveLength(records.length)
      for (const [offset, record] of records.entries())
        expect(actual[offset], `${way}.${topic} at ${offset}`).toBe(inHex(record(localId)))
    }
})
