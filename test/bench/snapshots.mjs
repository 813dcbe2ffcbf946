// How long it takes to save and restore a large test cluster.
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { measureProduce } from './generator.mjs'
import { findMedians, repeat, timeMs } from '../helpers/benchmarks/measure.mjs'

export const caption = 'uses three brokers with 10 GB in all.'
export const parts = { large }

/** With three replicas, and 300 bytes for an order. */
const recordCount = 10e9 / 3 / 300

async function large(run) {
  const { startCluster } = await import(pathToFileURL(join(run.checkout, 'out', 'main', 'library.js')).href)
  const cluster = await startCluster({ brokers: 3, topics: [{ name: 'orders', partitions: 6 }] })
  run.defer(() => cluster.stop())
  await measureProduce(run, cluster, 'orders', run.scale(recordCount))
  // Stopping brokers wait for what the system has not written yet, which would measure the disk.
  execFileSync('sync')
  const rounds = await repeat(run.scale(7), async () => {
    const saveMs = await timeMs(() => cluster.snapshot('seeded'))
    await measureProduce(run, cluster, 'orders', 100)
    return { 'save a snapshot, ms': saveMs, 'restore it, ms': await timeMs(() => cluster.restore('seeded')) }
  })
  return findMedians(rounds)
}
