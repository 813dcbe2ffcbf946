// How long it takes to save and restore a small test cluster and a large one.
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { observeProcesses } from './cluster.mjs'
import { measureProduce, recordBytes } from './load.mjs'
import { findMedians, prefixLabels, repeat, timeMs } from './measure.mjs'

export const parts = {
  small: run => measure(run, 'one broker, 1,000 records', 1, 1_000),
  large: run => measure(run, `three brokers, ${run.scale(10_000)} MB`, 3, run.scale(10e9 / 3 / recordBytes)),
}

async function measure(run, title, brokers, recordCount) {
  const { startCluster } = await import(pathToFileURL(join(run.checkout, 'out', 'main', 'library.js')).href)
  const cluster = await startCluster({ brokers, topics: [{ name: 'orders', partitions: 6 }] })
  const target = { bootstrap: cluster.bootstrap, ...observeProcesses(() => [process.pid]) }
  try {
    await measureProduce(target, 'orders', recordCount)
    // Stopping brokers wait for what the system has not written yet, which would measure the disk.
    execFileSync('sync')
    const rounds = await repeat(run.scale(7), async () => {
      const saveMs = await timeMs(() => cluster.snapshot('seeded'))
      await measureProduce(target, 'orders', 100)
      const restoreMs = await timeMs(() => cluster.restore('seeded'))
      return { 'save, ms': saveMs, 'restore, ms': restoreMs, 'memory, MB': process.memoryUsage.rss() / 1e6 }
    })
    return prefixLabels(title, findMedians(rounds))
  } finally {
    await cluster.stop()
  }
}
