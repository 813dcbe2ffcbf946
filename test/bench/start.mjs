// `npm run bench:start [-- DIR]`: measures how soon a test cluster is usable, beside the release that is built in DIR. Every run is a new
// process, as in a test suite. The first one fills V8's code cache and is not counted. `-- --starts 500` instead starts and stops that
// many clusters, eight at a time, and looks for what they leave behind.
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { request } from 'node:http'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { parseArgs, promisify } from 'node:util'
import { ensureBuild, ensureDependencies, projectFolder } from '../../src-main/setup/steps.mjs'

const say = text => process.stdout.write(`${text}\n`)
const runs = 7
const median = values => values.toSorted((a, b) => a - b)[values.length >> 1]

const program = `
  const now = () => [performance.now(), (process.cpuUsage().user + process.cpuUsage().system) / 1000]
  const figures = {}
  const note = (name, [wallMs, cpuMs]) => Object.assign(figures, { [name]: now()[0] - wallMs, [name + ', CPU']: now()[1] - cpuMs })
  const start = now()
  const [{ startCluster }, { Consumer, Producer }] = await Promise.all([import('brokerbench'), import('brokerbench/client')])
  const cluster = await startCluster({ topics: ['orders'] })
  const settings = { 'bootstrap.servers': cluster.bootstrap }
  for (const round of ['first', 'second', 'third']) {
    const producer = new Producer(settings)
    await producer.send({ topic: 'orders', value: round })
    if (round === 'first') note('from import to the first acknowledged record', start)
    const consumer = new Consumer({ ...settings, 'group.id': 'billing', 'auto.offset.reset': 'earliest' })
    consumer.subscribe(['orders'])
    while ((await consumer.poll(100)).length === 0);
    if (round === 'first') note('from import to the first record of a group', start)
    await Promise.all([producer.close(), consumer.close()])
    const beforeReset = now()
    await cluster.reset()
    if (round !== 'second') note(round + ' reset()', beforeReset)
  }
  await cluster.stop()
  console.log(JSON.stringify(figures))`

async function measureLibrary(cwd) {
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program], { cwd })
  return JSON.parse(stdout)
}

/** Does what the packages for Python and the JVM do. */
async function measureServe(env = process.env) {
  const startMs = performance.now()
  const args = [
    join(projectFolder, 'out', 'main', 'serve.js'),
    '--ephemeral',
    '--ready-json',
    '--brokers',
    '1',
    '--topic',
    'orders',
  ]
  const child = spawn(process.execPath, args, { env, stdio: ['pipe', 'pipe', 'inherit'] })
  const exited = once(child, 'exit')
  const { value: line } = await createInterface({ input: child.stdout })[Symbol.asyncIterator]().next()
  if (line === undefined) throw new Error('the cluster did not start')
  const ready = JSON.parse(line)
  const readyMs = performance.now() - startMs
  await call(ready, 'testCluster.produce', { topic: 'orders', records: [{ value: 'first' }] })
  await call(ready, 'testCluster.waitForRecords', { topic: 'orders', count: 1 })
  const consumedMs = performance.now() - startMs
  await call(ready, 'testCluster.stop', {})
  const [status] = await exited
  if (status !== 0) throw new Error(`the cluster exited with ${status}`)
  return { 'serve --ephemeral: to the ready line': readyMs, 'serve --ephemeral: to the first record read back': consumedMs }
}

async function call({ api, token }, name, input) {
  const sent = request(`${api}/${name}`, { method: 'POST', headers: { Authorization: `Bearer ${token}` } })
  const [response] = await once(sent.end(JSON.stringify(input)), 'response')
  const body = Buffer.concat(await response.toArray())
  if (response.statusCode !== 200) throw new Error(`${name}: ${body}`)
}

async function compare(otherFolder) {
  const ours = []
  const theirs = []
  for (let run = 0; run <= runs; run += 1) {
    ours.push({ ...(await measureLibrary(projectFolder)), ...(await measureServe()) })
    if (otherFolder !== undefined) theirs.push(await measureLibrary(resolve(otherFolder)))
  }
  say(
    `medians of ${runs} runs, in ms`.padEnd(52) +
      ['this', ...(theirs.length > 0 ? ['other', 'ratio'] : [])].map(it => it.padStart(8)).join(''),
  )
  for (const name of Object.keys(ours[0])) {
    const [mine, other] = [ours, theirs].map(all => median(all.slice(1).map(figures => figures[name])))
    const cells = [mine.toFixed(0), ...(other === undefined ? [] : [other.toFixed(0), (mine / other).toFixed(2)])]
    say(name.padEnd(52) + cells.map(it => it.padStart(8)).join(''))
  }
}

async function startMany(count) {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-bench-'))
  const env = { ...process.env, TMPDIR: folder, TEMP: folder }
  let started = 0
  let failures = 0
  const startInTurn = async () => {
    while (started < count) {
      started += 1
      await measureServe(env).catch(error => say(`failure ${(failures += 1)}: ${error.message}`))
    }
  }
  await Promise.all(Array.from({ length: 8 }, startInTurn))
  const left = readdirSync(folder)
  rmSync(folder, { recursive: true })
  say(`${count} starts, ${failures} failures, ${left.length} files left`)
  if (failures + left.length > 0) process.exitCode = 1
}

const { values, positionals } = parseArgs({ options: { starts: { type: 'string' } }, allowPositionals: true })
ensureDependencies(say)
ensureBuild(say)
await (values.starts === undefined ? compare(positionals[0]) : startMany(Number(values.starts)))
