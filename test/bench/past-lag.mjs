// Compares rebuilt lag with what an independent sampler saw. The app connects only after the consumers have finished.
import { execFile } from 'node:child_process'
import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { findLibrdkafka } from '../setup/requirements.mjs'
import { importHelper } from '../helpers/project/build-tool.mjs'
import { startProgram } from '../helpers/benchmarks/cluster.mjs'
import { timeMs } from '../helpers/benchmarks/measure.mjs'
import { openSlowLink } from './slow-link.mjs'

export const caption =
  'runs ten kinds of consumer for an hour, connects only afterwards, and compares the rebuilt lag with an independent sampler.'
export const parts = { accuracy: compareWithSampler, 'slow-link': rebuildOverSlowLink }

/** As in consumer-patterns.py. */
const recordsPerSecond = 30

export async function prepare(run) {
  const { path, reason } = findLibrdkafka(() => undefined)
  if (path === undefined) throw new Error(reason)
  const { bootstrap } = await run.startCluster()
  const args = [join(import.meta.dirname, 'consumer-patterns.py'), bootstrap, String(run.scale(3_600, 60))]
  const running = promisify(execFile)(path, args, { maxBuffer: 1e8 })
  run.defer(() => running.child.kill())
  const lines = (await running).stdout.trim().split('\n')
  return { bootstrap, samples: lines.map(line => JSON.parse(line)) }
}

async function startApp(run, { bootstrap, samples }, route) {
  const { connectWorkbench } = await importHelper(run, 'app/workbench-call.ts')
  const { readGroupList } = await importHelper(run, 'app/watched-lists.ts')
  const app = await startProgram('open', [bootstrap, '--data', mkdtempSync(join(run.scratch, 'app-')), '--ui-port', '0'])
  run.defer(app.stop)
  const calls = await connectWorkbench(app.workbench)
  run.defer(() => calls.close())
  const { id } = await calls.call('connections.add', { name: 'late', bootstrap: bootstrap.split(','), route })
  const range = { fromMs: samples[0].atMs, toMs: samples.at(-1).atMs }
  return {
    listGroups: () => readGroupList({ ...calls, connection: id }),
    rebuild: (group, bytesMax) => calls.last('groups.watchPastLag', { connection: id, group, ...range, bytesMax }),
  }
}

/** A commit between two samples may have come before or after the point, so either committed offset is accepted. */
function findError({ atMs, lag }, samples) {
  const index = samples.findIndex(it => it.atMs >= atMs)
  if (index < 1) return []
  if (!['exact', 'estimated'].includes(lag.kind) || lag.isPartial) return [Infinity]
  const [before, after] = [samples[index - 1], samples[index]]
  const end = before.end + ((after.end - before.end) * (atMs - before.atMs)) / (after.atMs - before.atMs)
  return [Math.min(...[before, after].map(it => Math.abs(end - it.committed - lag.records)))]
}

async function compareWithSampler(run, subject) {
  const { rebuild } = await startApp(run, subject)
  const errorsByGroup = []
  for (const group of new Set(subject.samples.map(it => it.group))) {
    const { history } = await rebuild(group, 100_000_000)
    const samples = subject.samples.filter(it => it.group === group)
    errorsByGroup.push(history.samples.flatMap(point => findError(point, samples)))
  }
  const toPercent = errors => (100 * errors.filter(it => it <= recordsPerSecond).length) / errors.length
  return {
    'rebuilt points': errorsByGroup.flat().length,
    '… within one second of traffic, %': toPercent(errorsByGroup.flat()),
    '… in the worst group, %': Math.min(...errorsByGroup.map(toPercent)),
  }
}

async function rebuildOverSlowLink(run, subject) {
  const { link, mappings } = await openSlowLink(run, subject.bootstrap)
  const { listGroups, rebuild } = await startApp(run, subject, { mappings })
  const connectMs = await timeMs(listGroups)
  const startMs = performance.now()
  const { remainingBytes } = await rebuild('wide', null)
  if (remainingBytes !== null) throw new Error(`${remainingBytes} bytes did not fit into the budget`)
  return {
    'connecting at 50 ms and 10 Mbit/s, ms': connectMs,
    '… then an hour of 50 partitions, ms': performance.now() - startMs,
    '… requests, including polls': link.requests,
    '… kB received': link.down.bytes / 1_000,
    '… kB sent': link.up.bytes / 1_000,
  }
}
