// Thirty hours of a company's traffic: long topic names, CloudEvents, change events, Avro, Protobuf, log lines and PDFs.
import { createHash } from 'node:crypto'
import { pathToFileURL } from 'node:url'
import { join } from 'node:path'
import { createTopics, withAdmin } from '../../helpers/benchmarks/load.mjs'
import { createEncoder, createOrder, registerSchema } from '../orders.mjs'

export const topics = {
  orders: 'commerce.checkout.order-placed.v1',
  payments: 'commerce.payments.payment-events.v2',
  shipments: 'commerce.fulfilment.shipment-status.v1',
  emails: 'commerce.notifications.email-requests',
  changes: 'cdc.shopdb.public.orders',
  logs: 'platform.logs.app',
  invoices: 'documents.invoice-pdf',
}
const groups = { 'payment-service': 'orders', 'ledger-writer': 'payments', 'warehouse-sync': 'payments', mailer: 'emails' }
const periodMs = 30 * 3_600_000
const recordsPerSmallTopic = 20
const invoiceCount = 10

export const formatOrderId = index => `ORD-${100_000 + index}`
const createBytes = (seed, outputLength) => createHash('shake128', { outputLength }).update(seed).digest()

/** Returns the records of one order, which crosses every large topic. */
function listOrderRecords(index, timestamp, encoders) {
  const order = { ...createOrder(index), id: formatOrderId(index) }
  const { id, customer, status, total } = order
  const trace = createBytes(id, 16).toString('hex')
  const headers = { traceparent: `00-${trace}-${trace.slice(16)}-01`, 'x-source': 'checkout' }
  const time = new Date(timestamp).toISOString()
  const event = { specversion: '1.0', id: trace, source: '/checkout', type: 'com.acme.order.placed', time, data: order }
  const source = { connector: 'postgresql', ts_ms: timestamp, db: 'shopdb', schema: 'public', table: 'orders', lsn: index * 88 }
  const change = { before: null, after: { order_no: id, customer_id: customer.id, status, total }, source, op: 'c' }
  const email = { template: 'order-confirmation', to: customer.email, params: { orderId: id, total } }
  const payment = { topic: topics.payments, key: `pay_${index}`, headers, value: encoders.Avro(order) }
  const shipment = { topic: topics.shipments, key: `shp_${index}`, headers, value: encoders.Protobuf(order) }
  return [
    { topic: topics.orders, key: id, headers, value: JSON.stringify(event) },
    { topic: topics.changes, key: JSON.stringify({ id: index }), value: JSON.stringify(change) },
    { topic: topics.emails, key: customer.id, headers, value: JSON.stringify(email) },
    { topic: topics.logs, value: `${time} INFO [checkout,${trace}] c.a.checkout.OrderController : accepted ${id}` },
    { topic: topics.logs, value: `${time} INFO [payments,${trace}] c.a.pay.Gateway : pay_${index} authorized` },
    payment,
    payment,
    shipment,
    shipment,
  ].map(record => ({ ...record, timestamp }))
}

const createInvoice = index => ({
  topic: topics.invoices,
  key: formatOrderId(index),
  value: Buffer.concat([Buffer.from('%PDF-1.7\n'), createBytes(`invoice ${index}`, 40_000)]),
})

export async function openProducer(run, { bootstrap }) {
  const { Producer } = await import(pathToFileURL(join(run.checkout, 'out', 'main', 'client.js')).href)
  return new Producer({ 'bootstrap.servers': bootstrap, 'linger.ms': 20 })
}

export async function fillCompany(run, cluster, { orderCount, topicCount }) {
  const large = Object.values(topics)
  const small = Array.from({ length: topicCount - large.length }, (_, index) => `commerce.catalog.feed-${index}.v1`)
  await createTopics(cluster, large, { replicationFactor: 1 })
  await createTopics(cluster, small, { numPartitions: 1, replicationFactor: 1 })
  const encoders = {
    Avro: createEncoder('Avro', await registerSchema(cluster.registry, topics.payments, 'Avro')),
    Protobuf: createEncoder('Protobuf', await registerSchema(cluster.registry, topics.shipments, 'Protobuf')),
  }
  const startMs = Date.now() - periodMs
  const findTimestamp = index => startMs + Math.floor((periodMs * index) / orderCount)
  const toSmallRecords = topic => Array.from({ length: recordsPerSmallTopic }, (_, n) => ({ topic, value: `{"n":${n}}` }))
  const records = [
    ...Array.from({ length: orderCount }, (_, index) => listOrderRecords(index, findTimestamp(index), encoders)).flat(),
    ...Array.from({ length: invoiceCount }, (_, index) => createInvoice(index)),
    ...small.flatMap(toSmallRecords),
  ]
  const producer = await openProducer(run, cluster)
  try {
    for (let from = 0; from < records.length; from += 10_000)
      await Promise.all(records.slice(from, from + 10_000).map(record => producer.send(record)))
  } finally {
    await producer.close()
  }
  await withAdmin(cluster, async admin => {
    for (const [groupId, name] of Object.entries(groups)) {
      const ends = await admin.fetchTopicOffsets(topics[name])
      await admin.setOffsets({ groupId, topic: topics[name], partitions: ends })
    }
  })
}
