// The cluster of the `remote-search` benchmark. Only the orders have distinct values, because repeating one is the cheapest way to fill it.
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import kafkajs from 'kafkajs'
import { createTopics, withAdmin } from '../helpers/benchmarks/load.mjs'

export const minuteMs = 60_000
const hourMs = 60 * minuteMs
const dayMs = 24 * hourMs
const partitionCount = 3
const recordsAtOnce = 20_000
const deniedTopic = 'small-6'
/** The only topic in which an order's status is FAILED. */
export const failedTopic = 'small-3'

/** When an order reaches each topic, relative to its time. */
const delaysMs = {
  clicks: -170_000,
  'small-0': 0,
  'small-1': 1_000,
  'small-2': 4_000,
  [failedTopic]: 20_000,
  'small-4': 45_000,
  'small-5': 60_000,
  logs: 30_000,
  audit: 170_000,
}

function listTopics(run) {
  const toLarge = (name, megabytes, spanMs) => ({ name, count: run.scale(megabytes * 1_000), recordBytes: 1_000, spanMs })
  const toSmall = (_, index) => ({ name: `small-${index}`, count: 330, recordBytes: 500, spanMs: 3 * dayMs })
  return [
    toLarge('clicks', 600, (600 / 180) * hourMs),
    toLarge('logs', 200, 3 * dayMs),
    toLarge('audit', 102, 3 * dayMs),
    ...Array.from({ length: run.scale(288, 7) }, toSmall),
  ]
}

/** Also returns the orders, oldest last, each with the topics that have a record of it. */
export async function startFilledCluster(run) {
  const properties = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
  }
  const cluster = await run.startCluster({ properties })
  const topics = listTopics(run)
  await createTopics(
    cluster,
    topics.map(it => it.name),
    { numPartitions: partitionCount, replicationFactor: 1 },
  )
  const nowMs = Date.now()
  const orders = Object.entries({ '10 minutes': 10 * minuteMs, '3 hours': 3 * hourMs, '2 days': 2 * dayMs }).map(
    ([age, ageMs], index) => ({
      id: `ORD-${7_001 + index}-A`,
      age,
      timeMs: nowMs - ageMs,
      topics: topics.filter(it => it.name in delaysMs && it.spanMs > ageMs).map(it => it.name),
    }),
  )
  const { Producer } = await import(pathToFileURL(join(run.checkout, 'out', 'main', 'client.js')).href)
  const producer = new Producer({ 'bootstrap.servers': cluster.bootstrap, 'batch.size': 16_384 })
  for (const topic of topics) {
    const records = createRecords(topic, orders, nowMs)
    while (records.length > 0) await Promise.all(records.splice(0, recordsAtOnce).map(record => producer.send(record)))
  }
  await producer.close()
  await denyReading(cluster, deniedTopic)
  return { bootstrap: cluster.bootstrap, orders }
}

function createRecords({ name: topic, count, recordBytes, spanMs }, orders, nowMs) {
  // The other fields and the record's framing take about 60 bytes.
  const encode = (id, status) => Buffer.from(JSON.stringify({ id, status, details: 'x'.repeat(recordBytes - 60) }))
  const value = encode('ORD-1000-A', 'OK')
  const traffic = Array.from({ length: count }, (_, index) => ({
    topic,
    partition: index % partitionCount,
    timestamp: nowMs - spanMs + Math.floor((index * spanMs) / count),
    value,
  }))
  const matches = orders
    .filter(it => it.topics.includes(topic))
    .map(({ id, timeMs }, index) => ({
      topic,
      partition: index % partitionCount,
      timestamp: timeMs + delaysMs[topic],
      value: encode(id, topic === failedTopic ? 'FAILED' : 'OK'),
    }))
  return [...traffic, ...matches].sort((a, b) => a.timestamp - b.timestamp)
}

function denyReading(cluster, topic) {
  const { AclResourceTypes, AclOperationTypes, AclPermissionTypes, ResourcePatternTypes } = kafkajs
  const allowed = {
    resourceType: AclResourceTypes.TOPIC,
    resourceName: topic,
    resourcePatternType: ResourcePatternTypes.LITERAL,
    principal: 'User:*',
    host: '*',
    operation: AclOperationTypes.ALL,
    permissionType: AclPermissionTypes.ALLOW,
  }
  const denied = { ...allowed, operation: AclOperationTypes.READ, permissionType: AclPermissionTypes.DENY }
  return withAdmin(cluster, admin => admin.createAcls({ acl: [allowed, denied] }))
}
