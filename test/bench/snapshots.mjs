// `npm run bench:snapshots -- GB`: how long it takes to save and to restore a cluster with so many gigabytes on its disks (default 1),
// and a small test cluster.
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { ensureBuild, ensureDependencies } from '../../src-main/setup/steps.mjs'
import { findLoad } from './cluster.mjs'
import { measureProduce, recordBytes } from './measure.mjs'

const gigabytes = Number(process.argv[2] ?? 1)
const turns = 7
const say = text => process.stdout.write(`${text}\n`)
if (!(gigabytes > 0)) throw new Error('the argument is a number of gigabytes')
ensureDependencies(say)
ensureBuild(say)
const load = findLoad()
if (load === undefined) process.exit(1)
const { startCluster } = await import(pathToFileURL(join(import.meta.dirname, '..', '..', 'out', 'main', 'library.js')).href)

say(
  `\n${`${turns} turns, with writes in between`.padEnd(40)}${['first', 'median', 'most', 'target'].map(it => it.padStart(9)).join('')}`,
)
await measure('1 broker, 1,000 records', { brokers: 1, records: 1_000, targetsMs: [100, 300] })
await measure(`3 brokers, ${gigabytes} GB`, {
  brokers: 3,
  records: Math.round((gigabytes * 1e9) / 3 / recordBytes),
  targetsMs: [1_000, 1_000],
})

async function measure(title, { brokers, records, targetsMs }) {
  const cluster = await startCluster({ brokers, topics: [{ name: 'orders', partitions: 6 }] })
  try {
    const write = count => measureProduce(load, { bootstrap: cluster.bootstrap, processIds: [process.pid] }, 'orders', count)
    write(records)
    // Brokers that stop wait for what the system has not written yet. That would measure the disk.
    if (process.platform !== 'win32') execFileSync('sync')
    const [saves, restores, memory] = [[], [], []]
    for (let turn = 0; turn < turns; turn += 1) {
      saves.push(await msOf(() => cluster.snapshot('seeded')))
      write(100)
      restores.push(await msOf(() => cluster.restore('seeded')))
      memory.push(process.memoryUsage.rss() / 1e6)
    }
    row(`${title}: save, ms`, saves, targetsMs[0])
    row(`${title}: restore, ms`, restores, targetsMs[1])
    row(`${title}: memory, MB`, memory, 'flat')
  } finally {
    await cluster.stop()
  }
}

async function msOf(work) {
  const startMs = performance.now()
  await work()
  return performance.now() - startMs
}

function row(title, values, target) {
  const sorted = values.toSorted((a, b) => a - b)
  const figures = [values[0], sorted[sorted.length >> 1], sorted.at(-1)].map(it => it.toFixed(0))
  say(`${title.padEnd(40)}${[...figures, String(target)].map(it => it.padStart(9)).join('')}`)
}
