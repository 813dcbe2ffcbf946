// `npm run bench:small` prints what small requests, a start and rest cost, and how near that is to the bare limits of the machine.
// --vs-kafka adds Apache Kafka; --only records,batches,transactions,rest,start chooses parts.
import { spawnSync } from 'node:child_process'
import { parseArgs } from 'node:util'
import { Kafka, logLevel } from 'kafkajs'
import { ensureBuild, ensureDependencies, projectFolder } from '../../src-main/setup/steps.mjs'
import { measureBareLimits, median } from './bare-limits.mjs'
import { cpuSeconds, findLoad, startKafka, startOurs } from './cluster.mjs'
import { measureTransactions, warmUp } from './coordinators.mjs'
import { createTopic, measureConsume, measureIdle, measureLatency, measureProduce, recordBytes } from './measure.mjs'
import { report } from './report.mjs'

const say = text => process.stdout.write(`${text}\n`)
const { values: options } = parseArgs({
  options: { 'vs-kafka': { type: 'boolean' }, 'kafka-port': { type: 'string' }, only: { type: 'string' } },
})
const isChosen = part => options.only?.split(',').includes(part) ?? true
ensureDependencies(say)
ensureBuild(say)

const recordCpu = 'single records: CPU, ms each'
const acknowledged = 'single records: acknowledged p50, ms'
const consumed = 'single records: consumed p50, ms'
const transactionCpu = 'transaction: CPU, ms each'
const started = brokers => `import to first record, ${brokers} broker${brokers > 1 ? 's' : ''}, ms`

const load = findLoad()
const parts = { rest, ...(load && { records, batches }), transactions }
const ours = new Map([...(await measure(await startOurs())), ...(isChosen('start') ? starts() : [])])
const kafka = options['vs-kafka'] ? startKafka() : undefined
report('three brokers, acks=all, RF 3', ours, kafka && new Map(await measure(kafka)))
reportShares(await measureBareLimits())

async function measure(cluster) {
  say(`measuring ${cluster.name} …`)
  const rows = []
  try {
    for (const [name, part] of Object.entries(parts)) if (isChosen(name)) rows.push(...(await part(cluster)))
    return rows
  } finally {
    await cluster.stop()
  }
}

async function rest(cluster) {
  const { cpuPercent, residentMb } = await measureIdle(cluster)
  return [
    ['at rest: CPU, % of a core', cpuPercent],
    ['at rest: memory, MB', residentMb],
  ]
}

/** At 1,000 records a second. The first ones also pay for compiling. */
async function records(cluster) {
  await createTopic(cluster, 'single')
  const fresh = measureLatency(load, cluster, 'single', 5)
  measureLatency(load, cluster, 'single', 20, { mode: 'e2e', perSecond: 3000 })
  const warm = measureLatency(load, cluster, 'single', 10)
  const toConsumer = measureLatency(load, cluster, 'single', 10, { mode: 'e2e' })
  return [
    ['the first 5,000 single records: CPU, ms each', fresh.cpuMsPerRecord],
    [recordCpu, warm.cpuMsPerRecord],
    [acknowledged, warm.p50Ms],
    ['single records: acknowledged p99, ms', warm.p99Ms],
    [consumed, toConsumer.p50Ms],
    ['single records: consumed p99, ms', toConsumer.p99Ms],
  ]
}

async function batches(cluster) {
  await createTopic(cluster, 'batches')
  const produced = Array.from({ length: 3 }, () => measureProduce(load, cluster, 'batches', 500_000)).at(-1)
  const reads = Array.from({ length: 5 }, () => measureConsume(load, cluster, 'batches', 1_500_000))
  return [
    ['produce 1 KiB in batches, records/s', produced.recordsPerSecond],
    ['… CPU outside the kernel, µs each', produced.userSecondsPerMillion],
    ['consume 1 KiB, GB/s', (median(reads.map(it => it.recordsPerSecond)) * recordBytes) / 1e9],
    ['… CPU, s per GB', (median(reads.map(it => it.cpuSecondsPerMillion)) * 1000) / recordBytes],
  ]
}

/** Fewer on Apache Kafka, where kafkajs takes about 200 ms for each. */
async function transactions(cluster, count = cluster.name === 'brokerbench' ? 500 : 50) {
  await createTopic(cluster, 'transactions', 4)
  const client = new Kafka({ brokers: cluster.bootstrap.split(','), logLevel: logLevel.NOTHING })
  await measureTransactions(client, 'transactions', count)
  const before = cpuSeconds(cluster.processIds)
  const { commitP50Ms } = await measureTransactions(client, 'transactions', count)
  return [
    [transactionCpu, ((cpuSeconds(cluster.processIds) - before) * 1000) / (count + warmUp)],
    ['transaction: commit p50, ms', commitP50Ms],
  ]
}

/** A new process each time, as in a test suite. */
function starts() {
  const program = brokers => `const startMs = performance.now()
    const [{ startCluster }, { Producer }] = await Promise.all([import('brokerbench'), import('brokerbench/client')])
    const cluster = await startCluster({ brokers: ${brokers}, topics: ['orders'] })
    const producer = new Producer({ 'bootstrap.servers': cluster.bootstrap })
    await producer.send({ topic: 'orders', value: 'first' })
    console.log(performance.now() - startMs)
    await Promise.all([producer.close(), cluster.stop()])`
  const once = brokers =>
    Number(spawnSync(process.execPath, ['--input-type=module', '-e', program(brokers)], { cwd: projectFolder }).stdout)
  return [1, 3].map(brokers => [started(brokers), median(Array.from({ length: 7 }, () => once(brokers)))])
}

/**
 * A record on three replicas needs five messages and three writes, and is acknowledged after two round trips. A transaction writes five
 * times: its start, the record, the decision, the marker and its end.
 */
function reportShares({ echoMs, echoCpuMs, writeMs, nodeStartMs }) {
  const recordCpuMs = 5 * echoCpuMs + 3 * writeMs
  const limits = [
    [recordCpu, recordCpuMs],
    [acknowledged, 2 * echoMs + 2 * writeMs],
    [consumed, 2 * echoMs + 2 * writeMs],
    [transactionCpu, 5 * recordCpuMs],
    [started(1), nodeStartMs],
    [started(3), nodeStartMs],
  ]
  say(`\nbare Node: an echo on loopback ${echoMs.toFixed(3)} ms with ${echoCpuMs.toFixed(3)} ms of the server's CPU,`)
  say(`a write ${writeMs.toFixed(3)} ms, node -e 0 ${nodeStartMs.toFixed(0)} ms`)
  for (const [name, limit] of limits.filter(([name]) => ours.has(name)))
    say(
      `${name.padEnd(48)}${limit.toFixed(2).padStart(14)}${`${Math.round((limit / ours.get(name)) * 100)} % of ours`.padStart(18)}`,
    )
}
