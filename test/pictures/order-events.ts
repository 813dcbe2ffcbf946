// An invented retailer's orders, as its services would publish them: CloudEvents, Debezium's change events, Avro and Protobuf.
import { randomBytes, randomUUID } from 'node:crypto'
import avro from 'avsc'
import protobuf from 'protobufjs'
import { Consumer, Producer } from '../../broker-core/client/node/index.ts'
import type { Stage } from './stage.ts'

const followedNumber = 482_913
export const followedOrder = `ORD-${followedNumber}`
const orderCount = 2_400
/** The followed order is about 12 minutes old. */
const firstOrderNumber = followedNumber + 34 - orderCount
const orderIntervalMs = 21_347
const partitionCount = 3

const topics = {
  checkout: 'retail.checkout.order-placed.v1',
  table: 'cdc.salesdb.public.orders',
  stock: 'retail.inventory.stock-reserved.v1',
  risk: 'retail.risk.fraud-check.v1',
  payments: 'retail.billing.payment-status.v2',
  parcels: 'retail.logistics.parcel-tracking.v1',
  emails: 'retail.messaging.email-sent.v1',
}
const otherTopics = [
  'cdc.salesdb.public.customers',
  'cdc.salesdb.public.order_lines',
  'retail.billing.refund-issued.v1',
  'retail.checkout.basket-changed.v3',
  'retail.logistics.return-received.v1',
]

const paymentType = avro.Type.forSchema({
  type: 'record',
  name: 'retail.PaymentStatus',
  fields: [
    { name: 'status', type: 'string' },
    { name: 'order_ref', type: 'string' },
    { name: 'amount_cents', type: 'long' },
  ],
})
const parcelSchema = 'syntax = "proto3"; message Parcel { string state = 1; string order_id = 2; string carrier = 3; }'
const parcelType = protobuf.parse(parcelSchema).root.lookupType('Parcel')
const riskSchema = 'syntax = "proto3"; message FraudCheck { string result = 1; string order_id = 2; int32 score = 3; }'
const riskType = protobuf.parse(riskSchema).root.lookupType('FraudCheck')

/** What precedes a value in Confluent's wire format. */
interface SchemaPrefixes {
  readonly payment: Buffer
  readonly parcel: Buffer
  readonly risk: Buffer
}

export async function writeOrderEvents(stage: Stage): Promise<void> {
  for (const topic of [...Object.values(topics), ...otherTopics])
    await stage.call('topics.create', { connection: 'local', topic, partitions: partitionCount, replicationFactor: 3 })
  const firstMessageIndex = Buffer.of(0)
  const prefixes = {
    payment: await registerSchema(stage, topics.payments, 'AVRO', JSON.stringify(paymentType.schema())),
    parcel: Buffer.concat([await registerSchema(stage, topics.parcels, 'PROTOBUF', parcelSchema), firstMessageIndex]),
    risk: Buffer.concat([await registerSchema(stage, topics.risk, 'PROTOBUF', riskSchema), firstMessageIndex]),
  }
  const nowMs = Date.now()
  const startMs = nowMs - orderCount * orderIntervalMs
  const records = Array.from({ length: orderCount }, (_, index) =>
    createRecords(firstOrderNumber + index, startMs + index * orderIntervalMs, prefixes),
  )
  const producer = new Producer({ 'bootstrap.servers': stage.bootstrap, 'client.id': 'storefront', 'compression.type': 'lz4' })
  await Promise.all(
    records
      .flat()
      .filter(record => record.timestamp < nowMs)
      .sort((a, b) => a.timestamp - b.timestamp)
      .map(record => producer.send(record)),
  )
  await producer.close()
  await startStuckShipping(stage, startMs + (followedNumber - firstOrderNumber) * orderIntervalMs)
}

/** Commits the payments from before `stuckAtMs`, and then stays in its group without polling, like an application that hangs. */
async function startStuckShipping(stage: Stage, stuckAtMs: number): Promise<void> {
  const consumer = new Consumer({
    'bootstrap.servers': stage.bootstrap,
    'group.id': 'shipping',
    'client.id': 'shipping-1',
    'auto.offset.reset': 'earliest',
    'enable.auto.commit': false,
  })
  stage.atEnd(() => consumer.close())
  consumer.subscribe(topics.payments)
  const firstWaiting = new Map<number, number>()
  while (firstWaiting.size < partitionCount)
    for (const { partition, offset, timestamp } of await consumer.poll())
      if (timestamp >= stuckAtMs && !firstWaiting.has(partition)) firstWaiting.set(partition, offset)
  await consumer.commitSync([...firstWaiting].map(([partition, offset]) => ({ topic: topics.payments, partition, offset })))
}

async function registerSchema({ registry }: Stage, topic: string, schemaType: string, schema: string): Promise<Buffer> {
  const response = await fetch(`${registry}/subjects/${topic}-value/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schemaType, schema }),
  })
  if (!response.ok) throw new Error(`The schema of ${topic} was rejected: ${await response.text()}`)
  const prefix = Buffer.alloc(5)
  prefix.writeUInt32BE(((await response.json()) as { id: number }).id, 1)
  return prefix
}

function createRecords(orderNumber: number, placedMs: number, prefixes: SchemaPrefixes) {
  const orderId = `ORD-${orderNumber}`
  const cents = 1_990 + ((orderNumber * 7_919) % 30_000)
  const city = ['Ghent', 'Malmö', 'Graz', 'Bilbao'][orderNumber % 4]
  const sku = `LAMP-${100 + (orderNumber % 73)}`
  const customer = `C-${20_000 + (orderNumber % 911)}`
  const traceId = randomBytes(16).toString('hex')
  const keys = {
    [topics.checkout]: customer,
    [topics.stock]: sku,
    [topics.payments]: `PAY-${orderNumber + 231_467}`,
    [topics.parcels]: `PCL-${orderNumber - 170_852}`,
    [topics.emails]: customer,
  }
  const toRecord = (topic: string, afterMs: number, value: string | Buffer) => ({
    topic,
    key: keys[topic] ?? orderId,
    value,
    timestamp: placedMs + afterMs,
    headers: [{ key: 'traceparent', value: Buffer.from(`00-${traceId}-${randomBytes(8).toString('hex')}-01`) }],
  })
  const toCloudEvent = (topic: string, afterMs: number, data: object) => {
    const [, service, type] = topic.split('.')
    const time = new Date(placedMs + afterMs).toISOString()
    return toRecord(
      topic,
      afterMs,
      JSON.stringify({ specversion: '1.0', id: randomUUID(), source: `/${service}`, type, time, data }),
    )
  }
  const toChange = (afterMs: number, before: string | null, after: string) => {
    const toRow = (status: string | null) => status && { id: orderId, status, total_cents: cents }
    const source = { connector: 'postgresql', db: 'salesdb', table: 'orders' }
    const event = { before: toRow(before), after: toRow(after), source, op: before ? 'u' : 'c', ts_ms: placedMs + afterMs }
    return toRecord(topics.table, afterMs, JSON.stringify(event))
  }
  const toPayment = (afterMs: number, status: string) => {
    const payment = paymentType.toBuffer({ status, order_ref: orderId, amount_cents: cents })
    return toRecord(topics.payments, afterMs, Buffer.concat([prefixes.payment, payment]))
  }
  const toParcel = (afterMs: number, state: string) => {
    const parcel = parcelType.encode({ state, orderId, carrier: ['DHL', 'UPS'][orderNumber % 2] }).finish()
    return toRecord(topics.parcels, afterMs, Buffer.concat([prefixes.parcel, parcel]))
  }
  const email = `${customer.toLowerCase()}@example.com`
  const fraudCheck = riskType
    .encode({ result: orderNumber % 50 === 0 ? 'REVIEW' : 'APPROVED', orderId, score: orderNumber % 37 })
    .finish()
  return [
    toCloudEvent(topics.checkout, 0, {
      orderId,
      total: cents / 100,
      currency: 'EUR',
      customer: { id: customer, city },
      lines: [{ sku, quantity: 1 }],
    }),
    toChange(184, null, 'PLACED'),
    toCloudEvent(topics.stock, 431, { orderId, sku, warehouse: ['Venlo', 'Erfurt'][orderNumber % 2] }),
    toRecord(topics.risk, 1_105, Buffer.concat([prefixes.risk, fraudCheck])),
    toPayment(1_760, 'AUTHORIZED'),
    toChange(1_972, 'PLACED', 'PAID'),
    toCloudEvent(topics.emails, 4_310, { orderId, template: 'order-confirmed', to: email }),
    toParcel(2_462_310, 'SHIPPED'),
    toChange(2_462_548, 'PAID', 'SHIPPED'),
    toPayment(2_463_405, 'CAPTURED'),
    toCloudEvent(topics.emails, 2_466_820, { orderId, template: 'on-its-way', to: email }),
  ]
}
