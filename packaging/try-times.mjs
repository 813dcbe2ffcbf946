// The times that depend on a system's disk and cores. They are reported, and only a wrong result fails the trial.
import { appendFileSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { basename, join } from 'node:path'
import { expectEqual, run, withCluster, withFolder } from './try-process.mjs'

const snapshotTopics = Array.from({ length: 20 }, (_, index) => `topic-${index}`)
/** A scan adds a worker only for every 4 s of remaining work, so a small topic would never use them all. */
const scanRecordCount = 5_000_000

/**
 * Prints the times, and adds them to the summary of a GitHub job.
 * @param {string} subject The file under trial.
 * @param {import('./try-process.mjs').Cli} cli
 */
export async function reportTimes(subject, cli) {
  const cores = availableParallelism()
  report(`\n### ${basename(subject)} on ${process.platform} ${process.arch}, ${cores} cores\n`)
  await measureSnapshot(cli)
  if (cores >= 4) await measureScans(cli)
  else report('- Scans were not measured, because that needs four cores.')
}

function report(line) {
  process.stdout.write(`${line}\n`)
  if (process.env.GITHUB_STEP_SUMMARY) appendFileSync(process.env.GITHUB_STEP_SUMMARY, `${line}\n`)
}

function reportTime(label, action) {
  const startMs = performance.now()
  const result = action()
  report(`- ${label}: ${((performance.now() - startMs) / 1_000).toFixed(1)} s`)
  return result
}

/** Uses a lasting data directory, as the app does. */
function withStoredCluster(cli, args, use) {
  return withFolder(folder =>
    withCluster(cli, ['--data', join(folder, 'data'), '--port', '0', ...args], cluster => use(cluster, folder)),
  )
}

function produce(cli, { server }, topic, count, args) {
  run(cli, ['producer-perf-test', ...server, '--topic', topic, '--num-records', String(count), '--throughput', '-1', ...args])
}

/** A snapshot syncs the files of every replica. On macOS, each sync flushes the whole drive. */
function measureSnapshot(cli) {
  const topicOptions = snapshotTopics.flatMap(topic => ['--topic', `${topic}:6:3`])
  return withStoredCluster(cli, topicOptions, cluster => {
    const records = ['--record-size', '100', '--key-distribution', 'range', '--record-key-range', '100']
    for (const topic of snapshotTopics) produce(cli, cluster, topic, 100, records)
    const data = ['--data', cluster.dataDirectory]
    const label = `A snapshot of ${snapshotTopics.length} topics with 6 partitions on 3 brokers`
    reportTime(label, () => run(cli, ['snapshots', 'save', 'trial', ...data]))
    const listed = reportTime('Listing it, for comparison', () => run(cli, ['snapshots', 'list', '--json', ...data]))
    const usable = JSON.parse(listed).filter(({ problem }) => problem === null)
    expectEqual('the list of usable snapshots', usable.map(({ name }) => name).join(), 'trial')
  })
}

function measureScans(cli) {
  return withStoredCluster(cli, ['--brokers', '1', '--topic', 'orders:6:1'], (cluster, folder) => {
    const payloads = join(folder, 'orders.jsonl')
    writeFileSync(payloads, Array.from({ length: 100 }, (_, index) => JSON.stringify(createOrder(index))).join('\n'))
    const properties = ['--command-property', 'compression.type=lz4', 'batch.size=131072', 'linger.ms=20']
    produce(cli, cluster, 'orders', scanRecordCount, ['--payload-file', payloads, ...properties])
    const stats = ['stats', 'orders', ...cluster.server, '--field', 'items[*].price', '--json']
    const scan = (workers, limit) => {
      const label = `Statistics of ${scanRecordCount.toLocaleString('en')} records with ${workers}`
      const result = JSON.parse(reportTime(label, () => run(cli, stats, { env: { BROKERBENCH_SCAN_WORKERS: limit } })))
      expectEqual(`the number of records read with ${workers}`, result.recordsRead, scanRecordCount)
      return result.numbers.sum
    }
    const sumWithOne = scan('one worker', '1')
    // The variable can only lower the limit.
    expectEqual('the sum with all workers', scan('all workers', String(availableParallelism())), sumWithOne)
  })
}

function createOrder(index) {
  const items = Array.from({ length: 5 }, (_, item) => ({ sku: `SKU-${index}-${item}`, quantity: item + 1, price: index + item }))
  return { id: `A-${index}`, status: 'PAID', customer: { id: `C-${index}`, city: 'Lyon' }, items }
}
