// Resets a seeded cluster RESETS times under three applications with default settings. Each consumes `orders`, and produces every line of
// its stdin to that topic. Some tests end while all three are retrying.
import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { Cluster } from '../../../src-main/library/test-cluster/index.ts'
import { startLibraryCluster } from '../../helpers/clusters/library-cluster.ts'
import { pythonPath } from '../librdkafka/python.ts'
import { compileJava, kafkaToolsMissing } from '../../helpers/clients/kafka-jars.mjs'

const resetCount = Number(process.env.RESETS ?? 20)
const source = (name: string): string => join(import.meta.dirname, 'resets', name)
const polling = { timeout: 90_000, interval: 20 }

const troubles: readonly ((cluster: Cluster) => Promise<unknown>)[] = [
  cluster => cluster.faults.add({ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS' }),
  cluster => cluster.stopBroker(1),
  cluster => cluster.faults.add({ api: 'Produce', lose: 'request' }),
  cluster => cluster.killBroker(1),
]

function startApplication(name: string, command: string, args: readonly string[]) {
  const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'ignore'] })
  onTestFinished(() => void child.kill('SIGKILL'))
  const lines: string[] = []
  createInterface({ input: child.stdout }).on('line', line => lines.push(line))
  const waitFor = (line: string) => expect.poll(() => lines, { ...polling, message: name }).toContain(line)
  async function send(label: string): Promise<void> {
    child.stdin.write(`${label} ${name}\n`)
    await waitFor(`queued ${label} ${name}`)
  }
  return { name, lines, waitFor, send }
}

async function startAll() {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-resets-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'brokerbench.yaml')
  writeFileSync(file, 'format: 5\ntopics: [orders]\nseeds:\n  - {topic: orders, records: [{value: seed 1}, {value: seed 2}]}\n')
  const java = compileJava(source('Application.java'), 'Application')
  onTestFinished(java.remove)
  const cluster = await startLibraryCluster({ file })
  const apps = [
    startApplication('java', 'java', [...java.javaArguments, cluster.bootstrap]),
    startApplication('librdkafka', pythonPath, [source('application.py'), cluster.bootstrap]),
    startApplication('kafkajs', process.execPath, [source('application.mjs'), cluster.bootstrap]),
  ]
  const areAllReading = () =>
    cluster.produce('orders', [{ value: 'warm-up' }]).then(() => apps.every(app => app.lines.length > 0))
  await expect.poll(areAllReading, { ...polling, interval: 300 }).toBe(true)
  return { cluster, apps }
}

it('running applications get every seed, stay in their groups, and leak nothing unreported', async ({ skip }) => {
  skip(kafkaToolsMissing() !== undefined, kafkaToolsMissing())
  const stderr = vi.spyOn(process.stderr, 'write')
  onTestFinished(() => stderr.mockRestore())
  const readWarnings = () => stderr.mock.calls.map(([chunk]) => String(chunk)).join('')
  const { cluster, apps } = await startAll()
  const listMembers = () => Promise.all(apps.map(app => cluster.waitForAssignment(app.name, { timeoutMs: polling.timeout })))
  /** Returns what each application has read apart from this test's own records. */
  async function runTest(label: string): Promise<string[][]> {
    for (const app of apps) await app.send(label)
    for (const app of apps) for (const { name } of apps) await app.waitFor(`read ${label} ${name}`)
    for (const app of apps) await app.waitFor(`settled ${label} ${app.name}`)
    return apps.map(app => app.lines.splice(0).filter(line => line.startsWith('read') && !line.includes(label)))
  }
  await runTest('first')
  let leakCount = 0
  for (let round = 1; round <= resetCount; round += 1) {
    const trouble = round % 5 === 0 ? troubles[(round / 5) % troubles.length] : undefined
    const members = await listMembers()
    await trouble?.(cluster)
    if (trouble !== undefined) for (const app of apps) await app.send('stale')
    await expect
      .poll(async () => (await cluster.faults.list()).every(it => it.ended !== null || Number(it.hits) >= 9), polling)
      .toBe(true)
    stderr.mockClear()

    await cluster.reset()

    if (trouble !== undefined) for (const app of apps) await app.waitFor(`settled stale ${app.name}`)
    const reads = await runTest(`test-${round}`)
    for (const read of reads)
      expect(
        read.filter(line => !line.includes('stale')),
        `round ${round}`,
      ).toEqual(['read seed 1', 'read seed 2'])
    const leaking = apps.filter(app => reads.flat().includes(`read stale ${app.name}`))
    leakCount += leaking.length
    const listReported = () => apps.filter(app => readWarnings().includes(`Client "${app.name}"`))
    await expect.poll(listReported, { ...polling, message: `round ${round}` }).toEqual(leaking)
    if (trouble === undefined) expect(await listMembers()).toEqual(members)
  }
  process.stdout.write(`${resetCount} resets, ${leakCount} reported leaks\n`)
}, 1_200_000)
