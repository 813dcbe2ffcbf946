// `npm run bench:growth` prints what happens at ten times the usual size. It needs 11 GB of disk.
// --only topics,partitions,transactions,deletion chooses parts.
import { execFile } from 'node:child_process'
import { existsSync, mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { parseArgs, promisify } from 'node:util'
import { Kafka, logLevel, Partitioners } from 'kafkajs'
import { ensureBuild, ensureDependencies } from '../../src-main/setup/steps.mjs'
import { cpuSeconds, findLoad, residentMegabytes, startOurs } from './cluster.mjs'
import { createTopic, measureLatency, measureProduce } from './measure.mjs'
import { report } from './report.mjs'

const say = text => process.stdout.write(`${text}\n`)
const { only } = parseArgs({ options: { only: { type: 'string' } } }).values
ensureDependencies(say)
ensureBuild(say)

const load = findLoad()
const rows = []
for (const [name, part] of Object.entries({ topics, transactions, ...(load && { partitions, deletion }) }))
  if (only?.split(',').includes(name) ?? true) rows.push(...(await part()))
report('three brokers', new Map(rows))

function clientOf({ bootstrap }) {
  return new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.NOTHING, requestTimeout: 120_000 })
}

async function withAdmin(cluster, work) {
  const admin = clientOf(cluster).admin()
  await admin.connect()
  await work(admin).finally(() => admin.disconnect())
}

async function onNewCluster(measure) {
  const cluster = await startOurs()
  return await measure(cluster).finally(() => cluster.stop())
}

async function secondsOf(work) {
  const startMs = performance.now()
  await work()
  return (performance.now() - startMs) / 1000
}

async function cpuPercentOf(cluster, seconds) {
  const before = cpuSeconds(cluster.processIds)
  await wait(seconds * 1000)
  return ((cpuSeconds(cluster.processIds) - before) / seconds) * 100
}

/** Brokers open their logs after the controller has answered. Gives up after two minutes. */
async function untilQuiet(cluster) {
  for (let round = 0; round < 120 && (await cpuPercentOf(cluster, 1)) > 20; round++);
}

async function topics(count = 10_000) {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-bench-'))
  const cluster = await startOurs(folder)
  const thousand = from =>
    Array.from({ length: 1000 }, (_, at) => ({ topic: `t${from + at}`, numPartitions: 1, replicationFactor: 3 }))
  const createSeconds = await secondsOf(async () => {
    for (let from = 0; from < count; from += 1000)
      await withAdmin(cluster, admin => admin.createTopics({ topics: thousand(from), waitForLeaders: false, timeout: 100_000 }))
    await untilQuiet(cluster)
  })
  const stopSeconds = await secondsOf(() => cluster.stop({ keepsData: true }))
  const clean = [1, 2, 3].filter(id => existsSync(join(folder, `broker-${id}`, '.kafka_cleanshutdown')))
  const again = await startOurs(folder)
  await untilQuiet(again)
  const atRest = [await cpuPercentOf(again, 20), residentMegabytes(again.processIds)]
  await again.stop()
  return [
    ['10,000 topics: created and quiet, s', createSeconds],
    ['… stop, s', stopSeconds],
    ['… brokers that stopped cleanly', clean.length],
    ['… next start, s', again.startMs / 1000],
    ['… at rest: CPU, % of a core', atRest[0]],
    ['… at rest: memory, MB', atRest[1]],
  ]
}

function partitions() {
  return onNewCluster(async cluster => {
    await createTopic(cluster, 'wide', 1000)
    await untilQuiet(cluster)
    measureLatency(load, cluster, 'wide', 10)
    const { cpuMsPerRecord, p50Ms } = measureLatency(load, cluster, 'wide', 10)
    return [
      ['1,000 partitions, single records: CPU, ms each', cpuMsPerRecord],
      ['… acknowledged p50, ms', p50Ms],
    ]
  })
}

/** Twenty at a time: each connects, commits one transaction and leaves. */
function transactions(count = 1_000) {
  return onNewCluster(async cluster => {
    await createTopic(cluster, 'orders')
    const kafka = clientOf(cluster)
    let next = 0
    const runProducers = async () => {
      while (next < count) await commitOnce(kafka, `id-${next++}`)
    }
    await commitOnce(kafka, 'first')
    return [
      [
        '1,000 transactional ids, one commit each, s',
        await secondsOf(() => Promise.all(Array.from({ length: 20 }, runProducers))),
      ],
    ]
  })
}

async function commitOnce(kafka, transactionalId) {
  const producer = kafka.producer({ transactionalId, idempotent: true, createPartitioner: Partitioners.DefaultPartitioner })
  await producer.connect()
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'orders', messages: [{ value: 'order' }] })
  await transaction.commit()
  await producer.disconnect()
}

function deletion() {
  return onNewCluster(async cluster => {
    const large = { topic: 'large', numPartitions: 1, replicationFactor: 1 }
    const configEntries = [{ name: 'file.delete.delay.ms', value: '3000' }]
    await withAdmin(cluster, admin => admin.createTopics({ topics: [{ ...large, configEntries }] }))
    await createTopic(cluster, 'other')
    measureProduce(load, cluster, 'large', 10_000_000)
    const gap = promisify(execFile)(load, ['gap', cluster.bootstrap, 'other', '200', '15', 'acks=all'])
    await wait(2_000)
    await withAdmin(cluster, admin => admin.deleteTopics({ topics: ['large'] }))
    return [['delete 10 GB: longest pause of a producer, ms', JSON.parse((await gap).stdout).longest_gap_ms]]
  })
}
