// Each program writes to `orders` with idempotence, writes to `invoices` in transactions, and reads `invoices` in a group. It prints a line
// when it has read something, and closes its clients on SIGTERM. HEALTHY_SECONDS sets the duration. HEALTHY_PROGRAMS adds programs of other
// libraries, as JSON: { "group": ["command", "argument"] }.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, it, onTestFinished } from 'vitest'
import type { Cluster, Finding } from '../../../src-main/library/test-cluster/index.ts'
import { startLibraryCluster } from '../../helpers/clusters/library-cluster.ts'
import { runCli } from '../../helpers/app/run-cli.ts'
import { pythonPath } from '../librdkafka/python.ts'
import { compileJava, kafkaToolsMissing } from '../../helpers/clients/kafka-jars.mjs'

const durationMs = Number(process.env.HEALTHY_SECONDS ?? 60) * 1_000
const source = (name: string): string => join(import.meta.dirname, 'healthy', name)
const patience = { timeout: 120_000, interval: 200 }

type Start = (...args: string[]) => { readonly lines: readonly string[]; end(): Promise<unknown> }

const starting =
  ([command = '', ...first]: readonly string[]): Start =>
  (...args) => {
    const child = spawn(command, [...first, ...args], { stdio: ['ignore', 'pipe', 'inherit'] })
    const [lines, ended] = [[] as string[], once(child, 'close')]
    createInterface({ input: child.stdout }).on('line', line => lines.push(line))
    return { lines, end: () => (child.kill('SIGTERM'), ended) }
  }

function programs(): readonly (readonly [string, Start])[] {
  const java = compileJava(source('Healthy.java'), 'Healthy')
  onTestFinished(java.remove)
  const commands = {
    librdkafka: [pythonPath, source('healthy.py')],
    kafkajs: [process.execPath, source('healthy.mjs')],
    ...(JSON.parse(process.env.HEALTHY_PROGRAMS ?? '{}') as Record<string, string[]>),
  }
  return [['java', java.start], ...Object.entries(commands).map(([group, command]) => [group, starting(command)] as const)]
}

/** Two instances of one program. */
function application(bootstrap: string, group: string, start: Start) {
  const instance = (index: number) => start(bootstrap, group, `${group}-${index}`)
  const instances = [instance(0), instance(1)]
  const end = () => Promise.all(instances.map(it => it.end())).then(() => undefined)
  onTestFinished(end)
  async function readsOn(): Promise<void> {
    const before = instances.map(it => it.lines.length)
    const reading = () => instances.filter((it, index) => it.lines.length > (before[index] ?? 0)).length
    await expect.poll(reading, { ...patience, message: `instances of ${group} that read` }).toBe(instances.length)
  }
  async function deploy(): Promise<void> {
    for (const [index, old] of instances.entries()) {
      await old.end()
      instances[index] = instance(index)
      await readsOn()
    }
  }
  return { readsOn, deploy, end }
}

/** Polls once a second, like a test and like the UI. Prints and keeps the first occurrence of each finding. */
function watchFindings(cluster: Cluster) {
  const seen = new Map<string, Finding>()
  const state = { during: 'start' }
  async function look(): Promise<void> {
    const recent = JSON.parse((await runCli(['doctor', '-b', cluster.bootstrap, '--recent', '--json'])).stdout) as Finding[]
    for (const found of [...(await cluster.findings()), ...recent]) {
      const key = JSON.stringify([found.id, found.level, found.clients])
      if (seen.has(key)) continue
      seen.set(key, found)
      process.stdout.write(`${state.during}: ${found.level} ${found.id}: ${found.sentence} ${found.evidence}\n`)
    }
  }
  const looking = (async () => {
    while (state.during !== 'over') await Promise.all([look(), sleep(1_000)])
  })()
  looking.catch(() => undefined)
  return {
    async during(name: string, work: () => Promise<unknown>, leastMs = durationMs / 4): Promise<void> {
      state.during = name
      await Promise.all([work(), sleep(leastMs)])
    },
    async end() {
      state.during = 'over'
      await looking.then(look)
      return [...seen.values()]
    },
  }
}

it('finds no problem in well-set clients, through a deployment and a rolling restart', { timeout: durationMs + 600_000 }, async ({
  skip,
}) => {
  skip(kafkaToolsMissing() !== undefined, kafkaToolsMissing())
  const topics = ['orders', 'invoices'].map(name => ({ name, partitions: 6, configs: { 'min.insync.replicas': 2 } }))
  const starts = programs()
  const cluster = await startLibraryCluster({ brokers: 3, topics })
  const findings = watchFindings(cluster)
  const applications = starts.map(([group, start]) => application(cluster.bootstrap, group, start))
  const allReadOn = () => Promise.all(applications.map(it => it.readsOn()))

  await findings.during('start', allReadOn)
  await findings.during('deployment', () => Promise.all(applications.map(it => it.deploy())))
  await findings.during('rolling restart', async () => {
    for (const id of [1, 2, 3]) {
      await cluster.restartBroker(id)
      const behind = () => runCli(['topics', '-b', cluster.bootstrap, '--describe', '--under-replicated-partitions'])
      await expect.poll(behind, patience).toMatchObject({ status: 0, stdout: '' })
      await allReadOn()
    }
  })
  await findings.during('calm', allReadOn)
  await findings.during('shutdown', () => Promise.all(applications.map(it => it.end())), 5_000)

  const seen = await findings.end()
  expect(seen.filter(it => it.level === 'problem')).toEqual([])
})
