// Runs a benchmark on each side and prints the figures. One side runs at a time, since on two cores even an idle neighbour
// would affect them.
import { pathToFileURL } from 'node:url'
import { fail, projectFolder } from '../../src-main/setup/steps.mjs'
import { buildTool } from './build-tool.mjs'
import { startKafka, startOurs, startOurProcesses } from './cluster.mjs'

const say = text => process.stdout.write(`${text}\n`)
const cleanUps = []

/** Node 20 cannot load TypeScript, so such a module is built first. */
export async function importModule(path, scratch) {
  const file = path.endsWith('.ts') ? await buildTool(path, scratch, 'module.mjs') : path
  return await import(pathToFileURL(file).href)
}

export async function runBenchmark(path, options, scratch) {
  const { prepare, parts } = await importModule(path, scratch)
  const unknown = options.only?.find(name => !Object.hasOwn(parts, name))
  if (unknown !== undefined) fail(`There is no part "${unknown}". The parts are: ${Object.keys(parts).join(', ')}`)
  const selected = Object.entries(parts).filter(([name]) => options.only?.includes(name) ?? true)
  // Otherwise an interrupted run would leave JVMs running.
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void cleanUp().then(() => process.exit(130)))
  const columns = new Map()
  for (const side of listSides(options)) {
    const run = createRun(side, options, scratch)
    const figures = await measureSide(side.name, prepare, selected, run).catch(reportFailure)
    columns.set(side.name, figures ?? {})
    await cleanUp()
  }
  printTable(columns)
}

function listSides(options) {
  const sides = [{ name: 'Brokerbench', checkout: projectFolder, isKafka: false }]
  if (options['vs-release']) sides.push({ name: 'other release', checkout: options['vs-release'], isKafka: false })
  if (options['vs-kafka']) sides.push({ name: 'Apache Kafka', checkout: projectFolder, isKafka: true })
  return sides
}

/** @returns {import('./benchmark.d.ts').Run} */
function createRun({ isKafka, checkout }, options, scratch) {
  const defer = work => void cleanUps.push(work)
  const scale = (size, minimum = 1) => Math.max(minimum, Math.round(size * (options.scale ?? 1)))
  const startCluster = async ({ isSeparate = false, properties = {}, args = ['--no-ui'] } = {}) => {
    const start = () => (isSeparate ? startOurProcesses(properties) : startOurs({ checkout, properties, args }))
    const cluster = await (isKafka ? startKafka(properties) : start())
    defer(cluster.stop)
    return cluster
  }
  return { isKafka, checkout, options, scratch, scale, defer, startCluster }
}

/** A part that fails is reported, and the others still run. */
async function measureSide(sideName, prepare, parts, run) {
  const subject = await prepare?.(run)
  const figures = {}
  for (const [name, measure] of parts) {
    say(`Measuring ${sideName}: ${name} …`)
    try {
      Object.assign(figures, await measure(run, subject))
    } catch (error) {
      reportFailure(error)
    }
  }
  return figures
}

async function cleanUp() {
  while (cleanUps.length > 0) await Promise.resolve().then(cleanUps.pop()).catch(reportFailure)
}

function reportFailure(error) {
  process.exitCode = 1
  process.stderr.write(`${error.stack ?? error}\n`)
}

/** Every other side is followed by the ratio of our figure to its own. */
function printTable(columns) {
  const [ours, ...others] = columns.values()
  const [ourName, ...otherNames] = columns.keys()
  const labels = [...new Set([ours, ...others].flatMap(Object.keys))]
  const width = Math.max(0, ...labels.map(label => label.length))
  const printRow = (label, cells) => say(label.padEnd(width) + cells.map(cell => cell.padStart(15)).join(''))
  printRow('', [ourName, ...otherNames.flatMap(name => [name, 'ratio'])])
  for (const label of labels) {
    const values = [ours[label], ...others.flatMap(other => [other[label], ours[label] / other[label]])]
    printRow(label, values.map(formatNumber))
  }
}

function formatNumber(value) {
  if (!Number.isFinite(value)) return '–'
  return value.toLocaleString('en-US', { maximumFractionDigits: Math.abs(value) >= 100 ? 0 : 2 })
}
