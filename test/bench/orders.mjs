// The records that the benchmarks share: varied shop orders of about 290 bytes as JSON. An order depends only on its index, so
// every run and every format has the same data.
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import avro from 'avsc'
import protobuf from 'protobufjs'
import { createTopics } from '../helpers/benchmarks/load.mjs'

/** @typedef {'JSON' | 'Avro' | 'Protobuf'} Format */

/** @type {readonly Format[]} */
export const formats = ['JSON', 'Avro', 'Protobuf']
/** One order in this many has the word `needle` in its note, starting with the first. */
export const needleInterval = 100_000

const partitions = 6
const recordsAtOnce = 20_000
const firstOrderMs = Date.UTC(2025, 0, 1)
const statuses = ['NEW', 'PAID', 'SHIPPED', 'DELIVERED', 'RETURNED']
const cities = 'Berlin Lagos Osaka Lima York Pune Oslo Lyon Austin Kraków Toronto Nairobi Seoul Zürich Perth Porto'.split(' ')
const firstNames = 'Ada Bruno Chen Dalia Emeka Freya Goran Hana Ivan José Kiran Lena Mateo Noor Olga Priya'.split(' ')
const lastNames = 'Adams Becker Costa Dubois Eze Fischer García Haddad Ito Jensen Kim Larsen Müller Novak Okafor Patel'.split(' ')
const noteWords = 'leave ring call before after noon door garage gift wrap fragile back office floor please twice'.split(' ')

const toAvroRecord = (name, fields) => ({
  type: 'record',
  name,
  fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
})
const avroSchema = toAvroRecord('shop.Order', {
  id: 'string',
  createdAt: { type: 'long', logicalType: 'timestamp-millis' },
  status: { type: 'enum', name: 'Status', symbols: statuses },
  customer: toAvroRecord('Customer', { id: 'string', name: 'string', email: 'string', city: 'string' }),
  lines: { type: 'array', items: toAvroRecord('Line', { sku: 'string', quantity: 'int', price: 'double' }) },
  total: 'double',
  note: ['null', 'string'],
})
const protobufSchema = `syntax = "proto3";
package shop;
message Order {
  enum Status { UNSPECIFIED = 0; ${statuses.map((status, index) => `${status} = ${index + 1};`).join(' ')} }
  message Customer { string id = 1; string name = 2; string email = 3; string city = 4; }
  message Line { string sku = 1; int32 quantity = 2; double price = 3; }
  string id = 1;
  int64 createdAt = 2;
  Status status = 3;
  Customer customer = 4;
  repeated Line lines = 5;
  double total = 6;
  optional string note = 7;
}`
const avroType = avro.Type.forSchema(avroSchema)
const protobufType = protobuf.parse(protobufSchema).root.lookupType('shop.Order')
export const registrations = {
  Avro: { schemaType: 'AVRO', schema: JSON.stringify(avroSchema) },
  Protobuf: { schemaType: 'PROTOBUF', schema: protobufSchema },
}

/** Returns a function that draws whole numbers below its argument. Consecutive seeds give unrelated numbers. */
function createRandom(seed) {
  let state = Math.imul(seed, 0x2c1b3c6d)
  return below => {
    state = (state + 0x9e3779b9) | 0
    const once = Math.imul(state ^ (state >>> 16), 0x85ebca6b)
    const twice = Math.imul(once ^ (once >>> 13), 0xc2b2ae35)
    return ((twice ^ (twice >>> 16)) >>> 0) % below
  }
}

/** @param {number} index */
export const formatOrderId = index => `A-${String(index).padStart(7, '0')}`

/** @param {number} index */
export function createOrder(index) {
  const random = createRandom(index)
  const lines = Array.from({ length: 1 + random(3) }, () => ({
    sku: `SKU-${random(5_000)}`,
    quantity: 1 + random(3),
    price: (100 + random(25_000)) / 100,
  }))
  const note = random(3) === 0 ? null : Array.from({ length: 2 + random(3) }, () => noteWords[random(noteWords.length)]).join(' ')
  return {
    id: formatOrderId(index),
    createdAt: firstOrderMs + index * 700 + random(700),
    status: statuses[random(statuses.length)],
    customer: createCustomer(random(100_000)),
    lines,
    total: Math.round(lines.reduce((sum, { quantity, price }) => sum + quantity * price, 0) * 100) / 100,
    note: index % needleInterval === 0 ? 'needle' : note,
  }
}

function createCustomer(number) {
  const random = createRandom(~number)
  const pick = values => values[random(values.length)]
  return {
    id: `C-${number}`,
    name: `${pick(firstNames)} ${pick(lastNames)}`,
    email: `c${number}@shop.example`,
    city: pick(cities),
  }
}

/**
 * Avro and Protobuf get Confluent's framing.
 * @param {Format} format
 * @returns {(order: ReturnType<typeof createOrder>) => Buffer}
 */
export function createEncoder(format, schemaId = 1) {
  if (format === 'JSON') return order => Buffer.from(JSON.stringify(order))
  // Protobuf's extra byte selects the first message of the schema.
  const header = Buffer.alloc(format === 'Avro' ? 5 : 6)
  header.writeInt32BE(schemaId, 1)
  if (format === 'Avro') return order => Buffer.concat([header, avroType.toBuffer(order)])
  return order => Buffer.concat([header, protobufType.encode(protobufType.fromObject(order)).finish()])
}

export async function registerSchema(registry, topic, format) {
  const response = await fetch(`${registry}/subjects/${topic}-value/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/vnd.schemaregistry.v1+json' },
    body: JSON.stringify(registrations[format]),
  })
  if (!response.ok) throw new Error(`Registering the schema of ${topic} failed: ${await response.text()}`)
  return (await response.json()).id
}

/**
 * Creates a topic with six partitions and one replica, and produces `count` orders with lz4. Avro and Protobuf need a cluster with
 * a schema registry. `toRecord` can replace a record's order, key or timestamp. Returns the size of the keys and values.
 * @param {{ checkout: string }} run
 * @param {{ bootstrap: string, registry?: string }} cluster
 * @param {string} topic
 * @param {{ count: number, format?: Format, toRecord?: (index: number) => object }} options
 */
export async function fillOrders({ checkout }, cluster, topic, { count, format = 'JSON', toRecord }) {
  const { Producer } = await import(/* @vite-ignore */ pathToFileURL(join(checkout, 'out', 'main', 'client.js')).href)
  await createTopics(cluster, [topic], { numPartitions: partitions, replicationFactor: 1 })
  const encode = createEncoder(format, format === 'JSON' ? undefined : await registerSchema(cluster.registry, topic, format))
  const settings = { 'compression.type': 'lz4', 'batch.size': 131_072, 'linger.ms': 20 }
  const producer = new Producer({ 'bootstrap.servers': cluster.bootstrap, ...settings })
  let bytes = 0
  const send = index => {
    const { order = createOrder(index), key = order.id, timestamp } = toRecord?.(index) ?? {}
    const value = encode(order)
    bytes += key.length + value.length
    return producer.send({ topic, key, value, timestamp })
  }
  try {
    for (let from = 0; from < count; from += recordsAtOnce)
      await Promise.all(Array.from({ length: Math.min(recordsAtOnce, count - from) }, (_, index) => send(from + index)))
  } finally {
    await producer.close()
  }
  return { count, megabytes: bytes / 1e6 }
}
