// `npm run bench:window`: measures every limit of the window on a real cluster, with a real Chromium. `--vs-kafka` then measures
// Apache Kafka too; `--on-kafka` measures only that. `--records N`, `--topics N`, `--groups N` and `--tail-minutes N` make it
// smaller or longer. `--only charts,start,records,stats,browse,export,values,tail,windows,wide,lists` selects parts. `--brief` takes a few
// minutes: it leaves out exports, large values, the live view, JavaScript filters and groups, and on Apache Kafka all but the scan.
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { ensureBuild, ensureDependencies } from '../../src-main/setup/steps.mjs'
import { buildTool } from './build-tool.mjs'
import { openBrowser, scratchFolder } from './window/browser.mjs'
import { measureCharts } from './window/charts.mjs'
import { startMeasured } from './window/clusters.mjs'
import { measureExport } from './window/exporting.mjs'
import { measureLists } from './window/lists.mjs'
import { newFigures } from './window/measured.mjs'
import { measureRecords, topic } from './window/records.mjs'
import { measureFirstPage } from './window/first-page.mjs'
import { measureBrowse, measureWide, measureWindows } from './window/growth.mjs'
import { measureStats } from './window/stats.mjs'
import { measureTail } from './window/tail.mjs'
import { measureCompacted, measureLargeValue } from './window/values.mjs'

/** Filling a JVM broker with millions of records takes time. Anything that takes longer than this is stuck. */
const loadedWithinMs = 1_800_000
const say = text => process.stdout.write(`${text}\n`)
const options = readOptions(process.argv.slice(2))
ensureDependencies(say)
ensureBuild(say)
const scratch = scratchFolder()
const loadFile = await buildTool('test/bench/window/load.ts', scratch.folder, 'load.mjs')
const load = async (...args) => {
  const bounds = { maxBuffer: 16_777_216, timeout: loadedWithinMs }
  return JSON.parse((await promisify(execFile)(process.execPath, [loadFile, ...args.map(String)], bounds)).stdout)
}
const figures = newFigures()
const fills = new Map()
const parts = {
  charts: browser => measureCharts(browser, figures),
  async records(browser, cluster) {
    await measureRecords(browser, cluster, figures, await filled(cluster), options.isBrief)
  },
  async stats(browser, cluster) {
    await measureStats(browser, cluster, figures, await filled(cluster))
  },
  start: browser => measureFirstPage(browser, figures, load),
  async browse(_browser, cluster) {
    await filled(cluster)
    await measureBrowse(cluster, figures)
  },
  async windows(browser, cluster) {
    await measureWindows(browser, cluster, figures, await filled(cluster))
  },
  async wide(browser, cluster) {
    const written = await load('records', cluster.bootstrap, 'wide', Math.min(options.records, 200_000), 1_000)
    await load('group', cluster.bootstrap, 'wide', 'wide')
    await measureWide(browser, cluster, figures, written)
  },
  async export(browser, cluster) {
    await measureExport(browser, cluster, figures, await filled(cluster))
  },
  async values(browser, cluster) {
    await load('compacted', cluster.bootstrap, 'compacted', 17)
    await load('values', cluster.bootstrap, 'values', 10)
    await measureCompacted(browser, cluster, figures, 'compacted')
    await measureLargeValue(browser, cluster, figures, 'values')
  },
  async tail(browser, cluster) {
    const about = { load, topic: 'tailed', perSecond: 50_000, minutes: options.tailMinutes }
    await measureTail(browser, cluster, figures, about)
  },
  // Runs last, so that the other parts are measured with few topics.
  async lists(browser, cluster) {
    const { topicCount, groupCount } = await load('lists', cluster.bootstrap, options.topics, options.groups)
    await measureLists(browser, cluster, figures, { topicCount, groupCount }, options.isBrief)
  },
}

try {
  if (!options.onKafka) await measure(false)
  if (options.onKafka || options.vsKafka) await measure(true)
} finally {
  scratch.remove()
}
figures.close()
say(`took ${Math.round(performance.now() / 1_000)} s`)

async function measure(isForeign) {
  const cluster = await startMeasured(isForeign)
  if (cluster === undefined) return
  const browser = await openBrowser()
  // When interrupted, leaves no JVM and no broker running.
  const leave = () => void Promise.allSettled([browser.close(), cluster.stop()]).then(() => process.exit(130))
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, leave)
  figures.heading(`== ${cluster.name}`)
  try {
    // Reports a part that fails, and continues with the others.
    for (const part of options.only.filter(it => !isForeign || (options.isBrief ? it === 'records' : it !== 'start'))) {
      await parts[part](browser, { ...cluster, isForeign }).catch(error => {
        process.exitCode = 1
        say(`${part} broke off: ${error.stack ?? error}`)
      })
      // A window that a broken part has left open would slow down the next ones.
      for (const context of browser.contexts()) await context.close()
    }
  } finally {
    for (const signal of ['SIGINT', 'SIGTERM']) process.off(signal, leave)
    await browser.close()
    await cluster.stop()
  }
}

async function filled(cluster) {
  fills.set(cluster.bootstrap, fills.get(cluster.bootstrap) ?? (await fill(cluster)))
  return fills.get(cluster.bootstrap)
}

async function fill(cluster) {
  say(`\nwriting ${options.records} records …`)
  const told = await load('records', cluster.bootstrap, topic, options.records)
  figures.plain('written', told.count / told.seconds, 'records/s')
  return told
}

function readOptions(args) {
  const value = (name, otherwise) => (args.includes(name) ? args[args.indexOf(name) + 1] : otherwise)
  const isBrief = args.includes('--brief')
  const usual = `charts,start,records,stats,browse,${isBrief ? '' : 'export,values,tail,'}windows,wide,lists`
  return {
    isBrief,
    onKafka: args.includes('--on-kafka'),
    vsKafka: args.includes('--vs-kafka'),
    records: Number(value('--records', 5_000_000)),
    topics: Number(value('--topics', 10_000)),
    groups: Number(value('--groups', isBrief ? 0 : 2_000)),
    tailMinutes: Number(value('--tail-minutes', 1)),
    only: value('--only', usual).split(','),
  }
}
