// Starts what is measured: our programs as a user would, and Apache Kafka. CPU time and memory come from Linux's /proc.
import { execFile, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { promisify } from 'node:util'
import { projectFolder } from '../../../src-main/setup/steps.mjs'
import { startBrokerProcesses } from '../clusters/broker-processes.mjs'
import { freePortRun } from '../system/free-ports.mjs'
import { waitUntil } from './measure.mjs'

const ticksPerSecond = 100
/** Enough for six JVMs that start one after the other, on a machine that may be busy. */
const kafkaStartTimeoutMs = 360_000
/** Kafka's controllers listen 100 ports above their brokers. */
const kafkaPortCount = 103

const formatOverrides = properties => Object.entries(properties).flatMap(([name, value]) => ['--override', `${name}=${value}`])

/** Starts one of the built programs, and returns the fields of its ready line. */
export const startProgram = (name, args, checkout = projectFolder, nodeOptions = []) =>
  startCommand(process.execPath, [...nodeOptions, join(checkout, 'out', 'main', `${name}.js`), ...args])

async function startCommand(executable, args) {
  const child = spawn(executable, args, { stdio: ['ignore', 'pipe', 'inherit'] })
  const exited = once(child, 'exit')
  const line = await new Promise((resolve, reject) => {
    createInterface({ input: child.stdout }).on('line', text => text.startsWith('ready') && resolve(text))
    child.once('exit', status => reject(new Error(`${args.join(' ')} exited with status ${status} before it was ready`)))
  })
  const fields = Object.fromEntries([...line.matchAll(/ (\w+)=(\S+)/g)].map(([, field, value]) => [field, value]))
  const stop = async () => {
    child.kill('SIGTERM')
    await exited
  }
  return { ...fields, ...observeProcesses(() => [child.pid]), stop }
}

/** Starts three of our brokers in one process. Their data is deleted at the end, unless the caller names its folder. */
export async function startOurs({ checkout, dataFolder, properties = {}, args = ['--no-ui'] } = {}) {
  const folder = dataFolder ?? mkdtempSync(join(tmpdir(), 'brokerbench-bench-'))
  const common = ['--brokers', '3', '--port', '0', '--data', folder, ...formatOverrides(properties)]
  const program = await startProgram('serve', [...common, ...args], checkout)
  const stop = async () => {
    await program.stop()
    if (dataFolder === undefined) rmSync(folder, { recursive: true, force: true })
  }
  return { ...program, name: 'brokerbench', dataFolder: folder, stop }
}

export async function startOurProcesses(properties) {
  const { bootstrap, nodes, processIds, stop } = await startBrokerProcesses({ properties })
  return {
    bootstrap,
    ...observeProcesses(processIds),
    stopBroker: (id, signal) => nodes[id - 1].end(signal),
    startBroker: id => nodes[id - 1].start(),
    stop,
  }
}

/** Starts three nodes of Apache Kafka. `properties` apply to each of them. */
export async function startKafka(properties = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-kafka-'))
  writeFileSync(join(folder, 'cluster-id'), createClusterId())
  const args = ['--dir', folder, '--port', String(await freePortRun(kafkaPortCount)), ...formatOverrides(properties)]
  const runScript = (name, words) =>
    promisify(execFile)(join(projectFolder, 'test', 'peers', 'kafka', name), words, { timeout: kafkaStartTimeoutMs })
  const stop = () => runScript('stop', [folder]).finally(() => rmSync(folder, { recursive: true, force: true }))
  const { stdout } = await runScript('start', args).catch(async error => {
    // A start that timed out leaves nodes running.
    await Promise.allSettled([stop()])
    throw error
  })
  const readProcessId = id => Number(readFileSync(join(folder, `node-${id}`, 'pid'), 'utf8'))
  return {
    name: 'apache-kafka',
    bootstrap: /bootstrap=(\S+)/.exec(stdout)[1],
    ...observeProcesses(() => [1, 2, 3].map(readProcessId)),
    async stopBroker(id, signal) {
      const processId = readProcessId(id)
      process.kill(processId, signal)
      await waitUntil(`broker ${id} has exited`, () => readProc(processId, 'cmdline') === '', 20)
    },
    // The script restarts whichever node is down.
    startBroker: () => runScript('start', args),
    stop,
  }
}

/** Kafka's tool takes an id that starts with a dash for an option. Clearing the first bit avoids this. */
function createClusterId() {
  const bytes = randomBytes(16)
  bytes[0] &= 0x7f
  return bytes.toString('base64url')
}

/** CPU time and memory of processes and their descendants, such as the app's record workers. */
export function observeProcesses(listRoots) {
  const processIds = () => listRoots().flatMap(listProcessTree)
  const sum = read => processIds().reduce((total, id) => total + read(id), 0)
  return {
    processIds,
    // Fields 13 and 14 count the children that have exited.
    cpuSeconds: () => sum(id => readCpuSeconds(id, [11, 12, 13, 14])),
    residentMb: () => sum(id => readKilobytes(id, 'status', 'VmRSS') / 1024),
  }
}

/** The CPU time of the JIT compilers in a cluster's JVMs. */
export function readCompilerCpuSeconds({ processIds }) {
  const threads = processIds().flatMap(id => (readProc(id, 'task', readdirSync) || []).map(thread => `${id}/task/${thread}`))
  const compilers = threads.filter(thread => /^C[12] Compiler/.test(readProc(thread, 'comm')))
  return compilers.reduce((seconds, thread) => seconds + readCpuSeconds(thread, [11, 12]), 0)
}

/** Counts memory that processes share in proportion. */
export const readProportionalMb = processId => (readKilobytes(processId, 'smaps_rollup', 'Pss') * 1024) / 1e6

/** The part of that memory which no file backs: heaps, stacks and buffers. */
export const readPrivateMb = processId => (readKilobytes(processId, 'smaps_rollup', 'Pss_Anon') * 1024) / 1e6

function listProcessTree(processId) {
  const threads = readProc(processId, 'task', readdirSync) || []
  const children = threads.flatMap(thread => readProc(processId, `task/${thread}/children`).match(/\d+/g) ?? [])
  return [processId, ...children.map(Number).flatMap(listProcessTree)]
}

function readCpuSeconds(processId, indexes) {
  const fields = readProc(processId, 'stat').split(') ')[1]?.split(' ') ?? []
  return indexes.reduce((ticks, index) => ticks + Number(fields[index] ?? 0), 0) / ticksPerSecond
}

const readKilobytes = (processId, file, name) =>
  Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(readProc(processId, file))?.[1] ?? 0)

/** Returns an empty string if the process has exited. */
export function readProc(processId, file, read = readFileSync) {
  try {
    return read(`/proc/${processId}/${file}`, 'utf8')
  } catch (error) {
    if (error.code === 'ENOENT' || error.code === 'ESRCH') return ''
    throw error
  }
}
